/** Repeats simulated runs on other threads, as many at a time as there are processors. */

import { availableParallelism } from 'node:os';
import type { Trial } from '../../../src/tools/lab/engine/failure.ts';
import type { TriedOut } from '../../../src/tools/lab/fuzz/search.ts';
import { ClusterOptionsError } from '../../cluster/options/options-error.ts';
import { WorkerPool } from '../../io/worker-pool.ts';
import type { Repeated, RepeatTask } from '../replay/repeat.ts';

/** A run can take for ever, for example if a workload does not end. Others take a tenth of this time. */
const runMaxMs = 120_000;

/** Turns the error of a run that does not end into null. */
export function unlessEndless(error: Error): null {
  if (error.name === 'AbortError') return null;
  throw error;
}

/** An error from another thread has lost its class, and has its name only in its stack. */
function rethrowTyped(error: Error): never {
  throw error.stack?.startsWith('ClusterOptionsError:') ? new ClusterOptionsError(error.message) : error;
}

export class Runner {
  readonly #pool: WorkerPool;

  constructor(threads = availableParallelism()) {
    this.#pool = new WorkerPool('#workers/lab', threads);
  }

  /** Rejects with the error of the test, or with an AbortError if the run does not end. */
  repeat(task: RepeatTask): Promise<Repeated> {
    return this.#pool.run<RepeatTask, Repeated>('repeat', task, runMaxMs).catch(rethrowTyped);
  }

  /** Resolves with null if the run does not end. Rejects with the error of the test. */
  tryOut(test: Trial): Promise<TriedOut | null> {
    return this.#pool.run<Trial, TriedOut>('tryOut', test, runMaxMs).catch(rethrowTyped).catch(unlessEndless);
  }

  close(): void {
    this.#pool.close();
  }
}
