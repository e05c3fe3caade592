/** Locks a kubeconfig file as kubectl and kind do: the process that has created FILE.lock may change FILE. */
import { rm, writeFile } from 'node:fs/promises';
import { ClusterOptionsError } from '../../cluster/options/options.ts';
import { Deadline, realTime } from '../../waiting/deadline.ts';
import { waitUntil } from '../../waiting/wait-until.ts';
import { system } from '../system/system.ts';

/** A change takes milliseconds, so a lock that stays this long is stale. */
const lockTimeoutMs = 10_000;

/** Calls `change` while holding the lock of the file. Throws ClusterOptionsError if the lock stays taken. */
export async function withLock(path: string, change: () => Promise<void>, timeoutMs = lockTimeoutMs): Promise<void> {
  const lock = `${path}.lock`;
  const outcome = await waitUntil(new Deadline(realTime, timeoutMs), () => tryLock(path, lock));
  if (outcome === null) {
    throw new ClusterOptionsError(
      `${path} cannot be changed: it is still locked after ${timeoutMs / 1_000} s. If no kubectl or other program is changing it, remove the stale lock ${lock} and try again`,
    );
  }
  try {
    await change();
  } finally {
    if (outcome === 'held') await rm(lock, { force: true });
  }
}

/** Resolves with null if another process holds the lock. */
async function tryLock(path: string, lock: string): Promise<'held' | 'unlockable' | null> {
  try {
    await writeFile(lock, '', { flag: 'wx', mode: 0o600 });
    return 'held';
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException;
    // Windows returns EPERM while the lock of the last holder is being removed.
    if (code === 'EEXIST' || (code === 'EPERM' && !system.canReplaceOpenFiles)) return null;
    // The folder is missing, or read-only around a writable file, as with a file that is mounted into a container.
    if (['ENOENT', 'EACCES', 'EPERM', 'EROFS'].includes(code)) return 'unlockable';
    throw new ClusterOptionsError(`${path} cannot be locked: ${message}`);
  }
}
