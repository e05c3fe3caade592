/**
 * Mounts the parts of volumes that Linux containers ask for with a `subPath`. Other containers can change a volume at
 * any time, so the part is opened once and the open file is mounted, without resolving its path a second time. Models
 * kubernetes pkg/volume/util/subpath doBindSubPath.
 */

import { spawn } from 'node:child_process';
import { closeSync, fstatSync, mkdirSync, writeFileSync } from 'node:fs';
import { release } from 'node:os';
import { join } from 'node:path';
import { withPathAsText } from '../../../platform/system/container-path.ts';
import type { BindMount } from '../oci/specification.ts';
import type { VolumeMount } from '../programs/folders.ts';
import { openWithin } from '../programs/open-within.ts';
import { type NodeNamespaces, toolPath } from './node-namespaces.ts';

/** The arguments are the mount points. The open files begin at descriptor 3, in the same order. */
const bindScript = `
file=3
for place; do
  mount --no-canonicalize --rbind "/proc/self/fd/$file" "$place"
  file=$((file + 1))
done
`;
const errorCharactersMax = 1_000;

/**
 * Returns the mounts with a source that no container can change. Missing folders are created. `folder` is for the
 * mounts, which end when it is removed. Rejects with a message for users.
 */
export async function bindParts(
  node: NodeNamespaces,
  folder: string,
  mounts: readonly VolumeMount[],
): Promise<readonly BindMount[]> {
  const files: number[] = [];
  const mountPoints: string[] = [];
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  try {
    const binds = mounts.map(withPathAsText).map(({ subPath, source, readOnlyBelow, ...rest }): BindMount => {
      const mount = { ...rest, isReadOnlyBelow: isReadOnlyBelow(rest.containerPath, readOnlyBelow) };
      if (subPath === '') return { ...mount, source };
      const file = openWithin(source, subPath, { makes: true, root: node.pathOf('') });
      if (file === null) throw new Error(`subPath "${subPath}" leads out of its volume`);
      files.push(file);
      const path = join(folder, String(mountPoints.length));
      mountPoints.push(path);
      if (fstatSync(file).isDirectory()) mkdirSync(path);
      else writeFileSync(path, '');
      return { ...mount, source: path };
    });
    if (mountPoints.length > 0) await bind(node, files, mountPoints);
    return binds;
  } finally {
    for (const file of files) closeSync(file);
  }
}

/** Models kubernetes pkg/kubelet resolveRecursiveReadOnly. */
function isReadOnlyBelow(path: string, asked: VolumeMount['readOnlyBelow']): boolean {
  const [major = 0, minor = 0] = release().split('.').map(Number);
  const isPossible = major > 5 || (major === 5 && minor >= 12);
  if (asked !== 'always' || isPossible) return asked !== undefined && isPossible;
  throw new Error(`the mount at ${path} asks for recursiveReadOnly, which needs Linux 5.12, not ${release()}`);
}

function bind(node: NodeNamespaces, files: readonly number[], mountPoints: readonly string[]): Promise<void> {
  const [program = '', ...args] = node.enter(['sh', '-ec', bindScript, 'threemaster', ...mountPoints]);
  const child = spawn(program, args, { env: { PATH: toolPath() }, stdio: ['ignore', 'ignore', 'pipe', ...files] });
  let errors = '';
  child.stderr?.on('data', (bytes: Buffer) => (errors = (errors + bytes.toString()).slice(0, errorCharactersMax)));
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('close', (code) => {
      if (code === 0) resolve();
      else reject(new Error(`a subPath cannot be mounted: ${errors.trim()}`));
    });
  });
}
