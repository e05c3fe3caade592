/**
 * Maps the `hostPath` volumes of a node to folders of this machine. Each node has its own folder as its disk, except
 * for the paths that the user shares with the option `shareWithPods`. Models kubernetes pkg/volume/hostpath.
 */
import { statSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { Shares } from '../../../kubernetes/ports/programs-port.ts';
import { asShellPath } from '../../../platform/nodejs/project-paths.ts';
import { ContainerPath, type MountPoint, mountAt } from '../../../platform/system/container-path.ts';
import { throughLinks } from './root-files.ts';

/** Every node has these, so manifests mount them with the type `Directory`. */
const usualFolders = ['etc', 'home', 'mnt', 'opt', 'run', 'srv', 'tmp', 'var/lib', 'var/log', 'var/run', 'var/tmp'];

export class HostPaths {
  readonly #root: string;
  readonly #shared: readonly MountPoint[];

  /** `root` is the folder of the machine that the node sees as `/`. */
  constructor(root: string, shared: Shares['paths'] = []) {
    this.#root = root;
    this.#shared = shared.map(({ source, nodePath }) => ({ source, containerPath: pathOnNode(nodePath) }));
  }

  /** Resolves with the path of a volume on the machine, which then exists. Rejects with a message for users. */
  async open(path: string, type: string): Promise<string> {
    const location = await this.#locate(pathOnNode(path));
    if (statSync(location, { throwIfNoEntry: false }) === undefined) {
      if (type === '' || type === 'DirectoryOrCreate') await mkdir(location, { recursive: true });
      if (type === 'FileOrCreate') await writeFile(location, '');
    }
    if (hasType(location, type)) return location;
    throw new Error(
      `hostPath type check failed: ${path} is not a ${type.replace('OrCreate', '')}. A node has its own files, unless the option shareWithPods gives it those of your machine`,
    );
  }

  async #locate(asked: ContainerPath): Promise<string> {
    // A pod can have made a link, which must not lead out of the node.
    const path = mountAt(asked, this.#shared) ? asked : throughLinks(this.#root, asked);
    const shared = mountAt(path, this.#shared);
    if (shared !== undefined) return path.from(shared.containerPath).below(shared.source);
    await mkdir(dirname(this.#root), { recursive: true, mode: 0o700 });
    if ((await mkdir(this.#root, { recursive: true })) !== undefined)
      for (const folder of usualFolders) await mkdir(ContainerPath.of(folder).below(this.#root), { recursive: true });
    return path.below(this.#root);
  }
}

function pathOnNode(path: string): ContainerPath {
  return ContainerPath.of(asShellPath(path));
}

function hasType(location: string, type: string): boolean {
  const stats = statSync(location, { throwIfNoEntry: false });
  return (
    stats !== undefined &&
    (type === '' ||
      (type.startsWith('Directory') && stats.isDirectory()) ||
      (type.startsWith('File') && stats.isFile()) ||
      (type === 'Socket' && stats.isSocket()) ||
      (type === 'CharDevice' && stats.isCharacterDevice()) ||
      (type === 'BlockDevice' && stats.isBlockDevice()))
  );
}
