/** Operations on files that differ between systems. */
import type { Stats } from 'node:fs';
import { rename } from 'node:fs/promises';
import { setTimeout as delay } from 'node:timers/promises';
import { system } from './system.ts';

const busyCodes: ReadonlySet<string> = new Set(['EACCES', 'EBUSY', 'EPERM']);
const attemptsMax = 40;
const retryMs = 25;

/** Renames a draft to its file. On Windows, waits up to a second while a reader or a virus scanner has one open. */
export async function replaceFile(draft: string, path: string): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await rename(draft, path);
    } catch (error) {
      const isBusy = !system.canReplaceOpenFiles && busyCodes.has((error as NodeJS.ErrnoException).code ?? '');
      if (!isBusy || attempt === attemptsMax) throw error;
    }
    await delay(retryMs);
  }
}

/** Returns the permission bits. Windows only knows whether a file is read-only, so each is executable, as in Docker. */
export function permissionsOf({ mode }: Pick<Stats, 'mode'>): number {
  return system.hasFileModes ? mode & 0o7777 : (mode & 0o200) | 0o555;
}
