/** Finds what the owners and modes of a Dockerfile forbid before a service runs: an install, or reading its code. */
import type { ProjectPlace } from '../../../kubernetes/ports/container-thread.ts';
import type { FileOwner, PodUser } from '../../../kubernetes/ports/image-facts.ts';
import type { DockerfileImage } from '../../containers/images/dockerfile-image.ts';
import { ImageEntries, type ImageEntry } from '../../containers/images/image-entries.ts';
import { joinPath, partsOf } from '../../shell/interpreter/paths.ts';
import { imageFilesOf } from '../container/image-files.ts';
import { manifestIn, readIfFile } from './project-view.ts';

const read = 0o4;
const write = 0o2;
const search = 0o1;

/** Throws an error with a message for users if a RUN installs packages as a user who cannot write them. */
export function verifyInstalls({ stages }: DockerfileImage, place: ProjectPlace): void {
  const files = imageFilesOf(place);
  if (files === null) return;
  const { facts } = files;
  for (const [target, changes] of facts.stages.entries())
    for (const [index, change] of changes.entries()) {
      if (change.type !== 'build' || !change.installs || change.owner.uid === 0 || !stages[target]?.isKnown) continue;
      const { path, owner, line } = change;
      const before = { stages: facts.stages.with(target, changes.slice(0, index)), target };
      const entries = new ImageEntries(before, files.inContext);
      const entry = entries.find(joinPath(path, 'node_modules'), null) ?? entries.find(path, null);
      const name = stages[target].accounts.users.find(({ uid }) => uid === owner.uid)?.name ?? '';
      const groups = stages[target].accounts.groups.filter(({ members }) => members.includes(name));
      if (!forbids(entry, { groups: groups.map(({ gid }) => gid), ...owner }, write)) continue;
      // Without a package, the install creates nothing.
      if (Object.keys(manifestIn(place.folder, readIfFile)?.dependencies ?? {}).length === 0) return;
      throw new Error(
        `${facts.file}, line ${line}: the build fails with EACCES, because the user ${owner.uid} cannot write ${path}/node_modules: give it ${path} with RUN chown before USER`,
      );
    }
}

/** Returns why a user cannot read a file of the project, or enter a folder. Returns null if that may be allowed. */
export function readProblemOf(place: ProjectPlace, user: PodUser, path: string): string | null {
  const files = imageFilesOf(place);
  if (files === null || user.uid === 0) return null;
  const barriers = files.imagePathsOf(path).map((imagePath) =>
    partsOf(imagePath)
      .map((_, index, parts) => joinPath('/', ...parts.slice(0, index + 1)))
      .find((each) => {
        const entry = files.entryAt(each);
        return forbids(entry, user, entry?.isFolder ? search : read);
      }),
  );
  if (barriers.length === 0 || barriers.includes(undefined)) return null;
  return `EACCES: the user ${user.uid} cannot read ${barriers[0]}: change its owner or its mode in ${files.facts.file}, or use another folder`;
}

/** Is true only if the owner and the mode are certain. */
function forbids(entry: ImageEntry | null, user: FileOwner & Pick<PodUser, 'groups'>, permission: number): boolean {
  if (entry === null || entry.origin === 'build' || entry.doubtedAt !== undefined) return false;
  const shift = entry.uid === user.uid ? 6 : entry.gid === user.gid || user.groups.includes(entry.gid) ? 3 : 0;
  return ((entry.mode >> shift) & permission) === 0;
}
