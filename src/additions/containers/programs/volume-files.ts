/** Writes the files of a volume such as a ConfigMap, while programs may be reading them. */

import { randomBytes } from 'node:crypto';
import { lstatSync, readdirSync, readlinkSync } from 'node:fs';
import { mkdir, rename, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ContainerPath } from '../../../platform/system/container-path.ts';
import { nameInContainer } from '../../../platform/system/file-names.ts';
import { removeTree, replaceFile } from '../../../platform/system/files.ts';
import { system } from '../../../platform/system/system.ts';

interface VolumeFile {
  readonly path: string;
  readonly bytes: Uint8Array;
  readonly mode: number;
}

/** Replaces the files of a folder. No reader sees a part of a file. */
export async function replaceFiles(folder: string, files: readonly VolumeFile[]): Promise<void> {
  await mkdir(folder, { recursive: true, mode: 0o755 });
  await (system.hasSymbolicLinks ? replaceAtOnce : replaceOneByOne)(folder, files);
}

/**
 * Writes the files to a new folder, and then changes the link `..data` to it.
 * Models kubernetes pkg/volume/util/atomic_writer.go.
 */
async function replaceAtOnce(folder: string, files: readonly VolumeFile[]): Promise<void> {
  const fresh = freshName();
  for (const { path, bytes, mode } of files) {
    const target = ContainerPath.of(path);
    await mkdir(target.parent.below(join(folder, fresh)), { recursive: true });
    await writeFile(target.below(join(folder, fresh)), bytes, { mode });
  }
  await mkdir(join(folder, fresh), { recursive: true });
  const data = join(folder, '..data');
  const former = lstatSync(data, { throwIfNoEntry: false }) === undefined ? null : readlinkSync(data);
  await symlink(fresh, join(folder, '..data_tmp'));
  await rename(join(folder, '..data_tmp'), data);
  const names = new Set(files.map(({ path }) => ContainerPath.of(path).parts[0] ?? ''));
  for (const name of names) {
    const link = join(folder, name);
    if (lstatSync(link, { throwIfNoEntry: false }) === undefined) await symlink(join('..data', name), link);
  }
  for (const name of readdirSync(folder)) {
    if (!name.startsWith('..') && !names.has(name)) await removeTree(join(folder, name));
  }
  if (former !== null) await removeTree(join(folder, former));
}

/** Works without links. Modes are ignored, because Windows could not replace a read-only file. */
async function replaceOneByOne(folder: string, files: readonly VolumeFile[]): Promise<void> {
  const paths = files.map(({ path }) => ContainerPath.of(path));
  await removeOthers(folder, ContainerPath.root, paths);
  for (const { path, bytes } of files) {
    const target = ContainerPath.of(path);
    const draft = join(folder, freshName());
    await mkdir(target.parent.below(folder), { recursive: true });
    await writeFile(draft, bytes);
    await replaceFile(draft, target.below(folder));
  }
}

/** Removes everything in `at` that is neither one of these files nor a folder on the way to one. */
async function removeOthers(folder: string, at: ContainerPath, kept: readonly ContainerPath[]): Promise<void> {
  for (const entry of readdirSync(at.below(folder), { withFileTypes: true })) {
    const path = at.join(nameInContainer(entry.name));
    const isKept = kept.some((each) => each.isWithin(path) && each.equals(path) !== entry.isDirectory());
    if (!isKept) await removeTree(path.below(folder));
    else if (entry.isDirectory()) await removeOthers(folder, path, kept);
  }
}

function freshName(): string {
  return `..${randomBytes(8).toString('hex')}`;
}
