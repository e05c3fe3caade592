/** Looks into the threads of clusters in this process. */
import type { Worker } from 'node:worker_threads';

/** Returns a set that always has the running threads among those that start from now on. */
export function followWorkers(): ReadonlySet<Worker> {
  const workers = new Set<Worker>();
  process.on('worker', (worker) => workers.add(worker.once('exit', () => workers.delete(worker))));
  return workers;
}
