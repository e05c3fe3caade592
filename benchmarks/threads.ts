/** Looks into the threads of clusters in this process. Node.js 24 has the optional members; older versions do not. */
import type { HeapInfo } from 'node:v8';
import type { Worker } from 'node:worker_threads';

export interface MeasurableWorker extends Worker {
  readonly threadName?: string;
  getHeapStatistics?(): Promise<HeapInfo>;
  cpuUsage?(): Promise<NodeJS.CpuUsage>;
}

/** Returns a set that always has the running threads among those that start from now on. */
export function followWorkers(): ReadonlySet<MeasurableWorker> {
  const workers = new Set<MeasurableWorker>();
  process.on('worker', (worker) => workers.add(worker.once('exit', () => workers.delete(worker))));
  return workers;
}
