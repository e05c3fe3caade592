/** Operations on files that differ between systems. */
import { existsSync, rmSync, type Stats } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { Deadline, realTime } from '../../waiting/deadline.ts';
import { retry } from '../../waiting/retry.ts';
import { system } from './system.ts';

const busyCodes: ReadonlySet<string> = new Set(['EACCES', 'EBUSY', 'EPERM']);
const attemptsMax = 120;
const retryMs = 25;

/** Renames a draft to its file. On Windows, waits up to 3 seconds while a reader or a virus scanner has one open. */
export function replaceFile(draft: string, path: string): Promise<void> {
  return retried(() => rename(draft, path), isBusy);
}

/**
 * Removes a file or folder, if it exists. Waits up to 3 seconds for what was just killed: a thread can still be
 * writing, and on Windows a process keeps its files and its working directory until it is gone.
 */
export function removeTree(path: string): Promise<void> {
  return retried(() => rm(path, { recursive: true, force: true }), isInUse);
}

/** As `removeTree`. The option `maxRetries` of `rmSync` does not wait for a working directory. */
export function removeTreeSync(path: string): void {
  for (let attempt = 1; ; attempt += 1) {
    try {
      rmSync(path, { recursive: true, force: true });
      // It silently stops at a file that another process has just removed.
      if (!existsSync(path) || attempt === attemptsMax) return;
    } catch (error) {
      if (!isInUse(error as NodeJS.ErrnoException) || attempt === attemptsMax) throw error;
    }
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, retryMs);
  }
}

function retried(change: () => Promise<void>, isTransient: (error: NodeJS.ErrnoException) => boolean): Promise<void> {
  return retry(new Deadline(realTime, Infinity), change, {
    isRetryable: (error, attempts) => isTransient(error as NodeJS.ErrnoException) && attempts < attemptsMax,
    minMs: retryMs,
  });
}

function isBusy({ code = '' }: NodeJS.ErrnoException): boolean {
  return !system.canReplaceOpenFiles && busyCodes.has(code);
}

function isInUse(error: NodeJS.ErrnoException): boolean {
  return error.code === 'ENOTEMPTY' || isBusy(error);
}

/** Returns the permission bits. Windows only knows whether a file is read-only, so each is executable, as in Docker. */
export function permissionsOf({ mode }: Pick<Stats, 'mode'>): number {
  return system.hasFileModes ? mode & 0o7777 : (mode & 0o200) | 0o555;
}
