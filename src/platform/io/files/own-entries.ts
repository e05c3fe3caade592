/**
 * Removes the files that Threemaster has written from a folder, such as a data directory, and leaves the user's files
 * there alone. An `OwnEntry` has a pattern for names to remove and, for a subfolder, the entries to remove inside it.
 */
import { readdir, rmdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { OwnEntry } from '../../../base/data-layout.ts';
import { removeTree } from '../../system/files.ts';

/** Resolves with no names if the path is not a folder. */
export function namesIn(folder: string): Promise<readonly string[]> {
  return readdir(folder).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT' || error.code === 'ENOTDIR') return [];
    throw error;
  });
}

/** Removes what `entries` describe, in their order. A subfolder remains if it has other files. */
export async function removeOwnEntries(folder: string, entries: readonly OwnEntry[]): Promise<void> {
  const names = await namesIn(folder);
  for (const { name, inside } of entries) {
    for (const path of names.filter((each) => name.test(each)).map((each) => join(folder, each))) {
      await (inside === undefined ? removeTree(path) : removeOwnFolder(path, inside));
    }
  }
}

/** Removes what `entries` describe, and then the folder itself if it is empty. */
export async function removeOwnFolder(folder: string, entries: readonly OwnEntry[]): Promise<void> {
  await removeOwnEntries(folder, entries);
  // `rmdir` refuses a folder with files, a symbolic link and a mount point, all of which must stay.
  await rmdir(folder).catch(() => {});
}
