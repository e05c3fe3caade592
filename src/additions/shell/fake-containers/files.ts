/**
 * Builds the in-memory file system that `kubectl exec` sees in a fake container, which has no image and runs no
 * process. It has a few empty standard folders, generated files such as /etc/hosts, and the pod's volumes at their
 * mount paths.
 */

import { utf8 } from '../../../base/bytes.ts';
import { textWithoutMachine } from '../../../kubernetes/ports/programs-port.ts';
import type { ContainerConfig, Mount, SandboxConfig } from '../../../kubernetes/protocol/runtime.ts';
import { containerFilesOf } from '../../../node/kubelet/pod/pod-files.ts';
import { attempt } from '../interpreter/files.ts';
import { MemoryFiles, type MemoryMount } from '../interpreter/memory-files.ts';
import {
  addFolder,
  type MemoryFolder,
  type MemoryNode,
  MemoryStore,
  memoryFolder,
} from '../interpreter/memory-tree.ts';
import { normalPath, partsOf } from '../interpreter/paths.ts';
import type { VolumeFiles } from './volume-files.ts';

const rootFolders = ['bin', 'dev', 'etc', 'home', 'proc', 'root', 'run', 'tmp', 'usr', 'var'];

/** The files of one container. `store` counts the memory of its root file system. */
export interface ContainerFiles {
  readonly files: MemoryFiles;
  readonly store: MemoryStore;
}

/** `nowMs` returns the modification time for written files. */
export function containerFiles(
  config: ContainerConfig,
  sandbox: SandboxConfig,
  volumes: VolumeFiles,
  nowMs: () => number,
): ContainerFiles {
  const store = new MemoryStore(volumes.store);
  const root = memoryFolder(store, nowMs());
  const mounts = new Map<string, MemoryMount>();
  const files = new MemoryFiles({ root, mounts, nowMs });
  for (const folder of rootFolders) files.mkdir(`/${folder}`, { recursive: true });
  for (const file of containerFilesOf(sandbox, config)) writeText(files, file.path, textWithoutMachine(file));
  const outerFirst = config.mounts.toSorted((left, right) => left.containerPath.length - right.containerPath.length);
  for (const mount of outerFirst) {
    const placed = placedMount(mount, sandbox.uid, volumes, nowMs());
    if (placed === undefined) continue;
    // Creates the mount point, unless it is in a read-only volume.
    attempt(() => files.mkdir(placed.path, { recursive: true }));
    mounts.set(placed.path, placed);
  }
  const folder = workingDirectoryOf(config);
  attempt(() => files.mkdir(folder, { recursive: true }));
  // If the working directory cannot be created, commands start in the root.
  const isFolder = attempt(() => files.stat(folder))?.type === 'folder';
  return { files: isFolder ? files.at(folder) : files, store };
}

function workingDirectoryOf({ workingDirectory }: ContainerConfig): string {
  return workingDirectory === '' ? '/' : workingDirectory;
}

function writeText(files: MemoryFiles, path: string, text: string): void {
  attempt(() => files.open(path, 'w').write(utf8(text)));
}

function placedMount(
  { volume, containerPath, subPath, isReadOnly }: Mount,
  podUid: string,
  volumes: VolumeFiles,
  nowMs: number,
): MemoryMount | undefined {
  const content = volumes.content(podUid, volume);
  const root = volumes.root(podUid, volume, nowMs);
  if (content === undefined || root === undefined) return undefined;
  const isFixed = content.type === 'files' || (content.type === 'persistent' && content.isReadOnly);
  const node = partOf(root, subPath, nowMs);
  return node && { path: normalPath(`/${containerPath}`), node, isReadOnly: isReadOnly || isFixed };
}

/**
 * Returns the file or folder at `subPath` in a volume. Creates missing folders. Returns undefined if that is not
 * possible.
 */
function partOf(root: MemoryFolder, subPath: string, nowMs: number): MemoryNode | undefined {
  let node: MemoryNode | undefined = root;
  for (const name of partsOf(subPath)) {
    if (node?.type !== 'folder') return undefined;
    node = node.children.get(name) ?? addFolder(node, name, nowMs);
  }
  return node;
}
