/**
 * Finds what a Linux container has changed in the files of its image. The image builder uses it to make a new layer
 * from the result of a RUN instruction.
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { removedPaths } from '../images/layer-changes.ts';
import { withRoot } from './container-root.ts';
import type { NodeNamespaces } from './node-namespaces.ts';

export interface ContainerChanges {
  /** The paths that the container has removed. */
  readonly removed: readonly string[];
  /** An archive with the new and changed files. */
  readonly archive: string;
}

/**
 * Arguments: the folder of the container, the root of its image, and the paths at which something was mounted. runc
 * creates an empty file or folder for each mount, which does not belong to the image. Files are new or changed if their
 * attributes are newer than the start. So this also works for roots that are copies.
 */
const changesScript = `
folder=$1 image=$2; shift 2
cd "$folder/root"
for path; do
  # A link of the image could lead to a file of the machine.
  if [ -e "$image/$path" ] || [ "$(realpath -m "./$path")" != "$(pwd -P)/$path" ]; then continue; fi
  if [ -d "./$path" ]; then rmdir "./$path" 2>/dev/null || true
  elif [ -e "./$path" ] && [ ! -s "./$path" ]; then rm "./$path"; fi
done
find . -mindepth 1 -printf '%P\\0' > "$folder/now"
find "$image" -mindepth 1 -printf '%P\\0' > "$folder/before"
find . -mindepth 1 -cnewer "$folder/started" ! -type s -printf '%P\\0' > "$folder/changed"
tar --create --file "$folder/changes.tar" --numeric-owner --format posix --xattrs --xattrs-include '*' \\
  --pax-option 'exthdr.name=%d/PaxHeaders/%f,delete=atime,delete=ctime' \\
  --no-recursion --null --files-from "$folder/changed"
`;

/** The container must have ended. `mounted` are the paths of mounts in it. */
export async function changesOf(
  node: NodeNamespaces,
  folder: string,
  imageRoot: string,
  mounted: readonly string[],
): Promise<ContainerChanges> {
  const paths = mounted.map((path) => path.replace(/^\/+/, '')).toSorted((left, right) => right.length - left.length);
  const line = ['sh', '-ec', changesScript, 'threemaster', folder, imageRoot, ...paths];
  await node.run('"$@"', withRoot(folder, imageRoot, line));
  const [before, now] = await Promise.all(['before', 'now'].map((name) => namesIn(join(folder, name))));
  return { removed: removedPaths(before ?? [], now ?? []), archive: join(folder, 'changes.tar') };
}

async function namesIn(file: string): Promise<readonly string[]> {
  return (await readFile(file, 'utf8')).split('\0').filter((name) => name !== '');
}
