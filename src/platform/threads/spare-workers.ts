/**
 * A pool of worker threads whose cluster has stopped. They have compiled and optimized their code, which is most of the
 * work of a start, so the next cluster of the process starts on them. Nothing else remains of the former cluster.
 */
import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import { type ResourceLimits, SHARE_ENV, Worker } from 'node:worker_threads';
import { type Remote, releaseProxy, transfer, wrap } from 'comlink';
import nodeEndpoint from 'comlink/dist/esm/node-adapter.mjs';
import { clearTimeout, setTimeout } from '../../waiting/real-timers.ts';
import type { ThreadAssignment, ThreadStartup, WorkerControl } from './thread-control.ts';

export interface WorkerShape {
  /** The bundle in `#workers/` that the thread runs. */
  readonly entry: string;
  readonly resourceLimits: ResourceLimits;
}

/** A worker thread and its control interface. */
export interface ControlledWorker {
  readonly worker: Worker;
  readonly control: Remote<WorkerControl>;
  /** Equal for workers that can take each other's place. */
  readonly fingerprint: string;
}

interface Spare extends ControlledWorker {
  /** The name of the thread that it was. Its code is optimized for that work, such as that of a leader. */
  readonly thread: string;
  /** Takes the worker out of the spare ones. */
  readonly remove: () => void;
  /** Restarts the idle timer after which the worker ends. */
  readonly renew: () => void;
}

/** The bundles whose threads are reused. Threads of users' actors are not, because their modules stay loaded. */
const reusable: ReadonlySet<string> = new Set([
  'api',
  'balancer',
  'control',
  'master',
  'masters',
  'node',
  'serving-master',
  'store',
]);

/** Enough for the threads of three masters and some nodes. */
const sparesMax = 12;
/** How long a spare worker is kept: longer than the pause between two tests, but not for good, to free its memory. */
const idleMs = 10_000;

const require = createRequire(import.meta.url);
const spares: Spare[] = [];
/** True while the process only waits for its next cluster. */
let isHolding = false;
let sharesEnvironment = false;

/**
 * Keeps all spare workers until `releaseWorkers`, for a process that waits for a command. That command brings its own
 * environment variables, so new workers use those of the process instead of a copy.
 */
export function holdWorkers(): void {
  isHolding = true;
  sharesEnvironment = true;
}

/** Lets the spare workers end that the next cluster does not need. */
export function releaseWorkers(): void {
  isHolding = false;
  for (const spare of spares) spare.renew();
}

/** Returns a spare worker or a new one, which works for the cluster that `assignment` describes. */
export function acquireWorker(shape: WorkerShape, assignment: ThreadAssignment): ControlledWorker {
  const fingerprint = fingerprintOf(shape);
  const alike = spares.filter((candidate) => candidate.fingerprint === fingerprint);
  const spare = alike.find(({ thread }) => thread === assignment.thread) ?? alike[0];
  if (spare === undefined) return newWorker(shape, assignment, fingerprint);
  spare.remove();
  spare.worker.ref();
  // If the worker ends now, each later call fails, too.
  spare.control.begin(transfer(assignment, [assignment.reports.port as never])).catch(() => {});
  return { worker: spare.worker, control: spare.control, fingerprint };
}

/** Keeps a worker for the next cluster. Returns false if it is not wanted. */
export function keepWorker(kept: ControlledWorker, entry: string, thread: string): boolean {
  if (!reusable.has(entry) || (spares.length >= sparesMax && !isHolding)) return false;
  const { worker } = kept;
  const expiry = setTimeout(() => {
    if (isHolding) return;
    remove();
    void worker.terminate();
  }, idleMs);
  const remove = (): void => {
    clearTimeout(expiry);
    worker.off('exit', remove);
    spares.splice(spares.indexOf(spare), 1);
  };
  const spare: Spare = { ...kept, thread, remove, renew: () => void expiry.refresh() };
  // Neither the timer nor the worker keeps the process from ending.
  expiry.unref();
  worker.unref();
  worker.on('exit', remove);
  spares.push(spare);
  return true;
}

function newWorker(
  { entry, resourceLimits }: WorkerShape,
  assignment: ThreadAssignment,
  fingerprint: string,
): ControlledWorker {
  const workerData: ThreadStartup = { bundle: entry, assignment };
  const worker = new Worker(pathToFileURL(require.resolve('#workers/worker-entry')), {
    name: assignment.thread,
    workerData,
    transferList: [assignment.reports.port],
    resourceLimits,
    ...(sharesEnvironment ? { env: SHARE_ENV } : {}),
  });
  const control = wrap<WorkerControl>(nodeEndpoint(worker));
  worker.once('exit', () => control[releaseProxy]());
  // The worker's user also listens for errors. If a spare worker fails, it merely leaves the pool.
  worker.on('error', () => {});
  return { worker, control, fingerprint };
}

/** A worker keeps the environment variables that it was started with, unless it shares those of the process. */
function fingerprintOf(shape: WorkerShape): string {
  return JSON.stringify([shape, sharesEnvironment ? null : process.env]);
}
