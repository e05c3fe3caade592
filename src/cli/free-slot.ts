/**
 * Finds a free name for a cluster that the user has not named, such as that of the demo or of envtest. A slot is such a
 * name with the lock on its folder.
 */
import { lockFolder, type ProcessLock } from '../platform/data-directory/process-lock.ts';
import type { Home } from './home.ts';

export interface Slot {
  readonly name: string;
  readonly lock: ProcessLock;
}

const namesMax = 100;

/**
 * Locks the first of the names `demo`, `demo-2`, `demo-3` that no cluster has, running or not. A cluster whose process
 * was killed does not count if its data are lost.
 */
export async function findSlot(home: Home, firstName: string): Promise<Slot> {
  for (let number = 1; number <= namesMax; number += 1) {
    const name = number === 1 ? firstName : `${firstName}-${number}`;
    if ((await home.names()).includes(name) && !(await isLost(home, name))) continue;
    const locked = await lockFolder(await home.makeFolder(name));
    if (locked.type === 'locked') return { name, lock: locked.lock };
  }
  throw new Error(`${namesMax} clusters with the name ${firstName} exist already`);
}

/** Removes what is left of a cluster that was killed and has no data directory. Returns false for other clusters. */
async function isLost(home: Home, name: string): Promise<boolean> {
  const record = await home.read(name).catch(() => null);
  if (record === null || record.options.dataDirectory !== null) return false;
  if (home.summaryOf(name, record).state !== 'crashed') return false;
  await home.clearAfterCrash(record);
  await home.remove(name);
  return true;
}

/** Frees the name, and removes all files of the cluster. */
export async function releaseSlot(home: Home, { name, lock }: Slot): Promise<void> {
  await lock.release();
  await home.remove(name);
}
