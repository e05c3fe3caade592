/** Replaces a file so that a kill, a power failure or a full disk leaves either the old content or the new one. */
import { open, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { replaceFile } from '../../system/files.ts';
import { syncFolder } from './sync-folder.ts';

/**
 * Writes a file that only its owner can read. Resolves when the content is durable. `draft` is overwritten, so a file
 * in a folder of the user needs one from `draftPath`.
 */
export async function writeDurably(path: string, content: string | Uint8Array, draft = `${path}.draft`): Promise<void> {
  try {
    const file = await open(draft, 'w', 0o600);
    try {
      await file.writeFile(content);
      await file.sync();
    } finally {
      await file.close();
    }
    await replaceFile(draft, path);
  } catch (error) {
    await rm(draft, { force: true }).catch(() => {});
    throw error;
  }
  await syncFolder(dirname(path));
}
