/**
 * Reads the build context for `threemaster image build`: the files of the build folder, without those that
 * `.dockerignore` leaves out. They belong to root in the image.
 */

import { lstat, readdir, readFile, readlink } from 'node:fs/promises';
import { join } from 'node:path';
import { permissionsOf } from '../../../platform/system/files.ts';
import { millisecondsPerSecond } from '../image-store/image-archive.ts';
import { type IgnoreRules, ignoreRules } from '../images/dockerignore.ts';
import { FileTree } from '../images/file-tree.ts';
import type { NewEntry } from './layer-writer.ts';

const nothing = new Uint8Array(0);

/** As in Docker, the rules can also be in a file beside the Dockerfile, which then takes precedence. */
export async function readBuildFolder(directory: string, dockerfile: string): Promise<FileTree<NewEntry>> {
  const read = (path: string): Promise<string | null> => readFile(path, 'utf8').catch(() => null);
  const text = (await read(`${dockerfile}.dockerignore`)) ?? (await read(join(directory, '.dockerignore')));
  return new FileTree(await filesIn(directory, '', ignoreRules(text ?? '')));
}

async function filesIn(folder: string, at: string, rules: IgnoreRules): Promise<readonly NewEntry[]> {
  const files: NewEntry[] = [];
  for (const name of (await readdir(folder)).sort()) {
    const path = `${at}${name}`;
    const isIgnored = rules.isIgnored(path);
    if (isIgnored && !rules.hasExceptions) continue;
    const file = join(folder, name);
    const stats = await lstat(file);
    const modifiedAt = Math.floor(stats.mtimeMs / millisecondsPerSecond);
    const shared = { path, mode: permissionsOf(stats), uid: 0, gid: 0, modifiedAt, target: '', content: nothing };
    if (stats.isDirectory()) {
      const inside = await filesIn(file, `${path}/`, rules);
      if (!isIgnored || inside.length > 0) files.push({ ...shared, type: 'directory' }, ...inside);
    } else if (isIgnored) continue;
    else if (stats.isSymbolicLink()) files.push({ ...shared, type: 'symlink', target: await readlink(file) });
    else if (stats.isFile()) {
      const inode = stats.nlink > 1 ? { inode: `${stats.dev}:${stats.ino}` } : {};
      files.push({ ...shared, type: 'file', content: { file, sizeBytes: stats.size }, ...inode });
    }
  }
  return files;
}
