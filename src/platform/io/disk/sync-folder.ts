/**
 * Syncs a folder. Otherwise a crash can undo the creation, renaming or deletion of a file. Windows does not support
 * this.
 */

import { open } from 'node:fs/promises';
import { system } from '../../system/system.ts';

export async function syncFolder(path: string): Promise<void> {
  if (!system.canSyncFolders) return;
  const folder = await open(path, 'r');
  try {
    await folder.sync();
  } finally {
    await folder.close();
  }
}
