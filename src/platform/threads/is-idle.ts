/**
 * Checks whether a worker thread has released everything after its cluster has stopped, so that it can be reused for
 * the next cluster (spare-workers.ts).
 */
import { memoryUsage } from 'node:process';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { sleep } from '../../waiting/real-timers.ts';

/** Sockets and files need some turns to close. */
const attempts = 50;
const pauseMs = 2;
/** A thread with more than this has the garbage of a large cluster, which is collected first. */
const heapMaxBytes = 64 * 1024 * 1024;

/** What a thread without work has: the connections to its creator. */
const always: ReadonlySet<string> = new Set(['MessagePort']);

/** Resolves with true as soon as nothing keeps the thread busy, or with false if that takes too long. */
export async function isIdle(): Promise<boolean> {
  for (let attempt = 0; attempt < attempts; attempt += 1) {
    // Also waits before the first check, because the stack of the caller still refers to the cluster.
    await sleep(pauseMs);
    if (process.getActiveResourcesInfo().every((resource) => always.has(resource))) return isLight();
  }
  return false;
}

/** Returns whether the thread has little memory. Otherwise it is not worth keeping. */
function isLight(): boolean {
  if (memoryUsage().heapUsed <= heapMaxBytes) return true;
  setFlagsFromString('--expose-gc');
  const collectGarbage = runInNewContext('gc') as () => void;
  collectGarbage();
  return memoryUsage().heapUsed <= heapMaxBytes;
}
