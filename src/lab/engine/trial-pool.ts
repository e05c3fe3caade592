/**
 * Runs simulated trials (individual test runs) on worker threads for `fuzz` and `score`, by default as many at a time
 * as there are processors.
 */

import { availableParallelism } from 'node:os';
import { FaultPlanError } from '../../cluster/faults/core/plan-error.ts';
import { ClusterOptionsError } from '../../cluster/options/options-error.ts';
import { WorkerPool } from '../../platform/io/pools/worker-pool.ts';
import { bareVerdict, unknownFinding } from '../stress/core/verdict.ts';
import type { RecordedTrial, TrialTask } from './recorded-trial.ts';

/** The real-time limit of a run, in case a workload never ends. Normal runs take at most a tenth of this time. */
const runMaxMs = 120_000;

export class TrialPool implements Disposable {
  readonly threads: number;
  readonly #pool: WorkerPool;

  /** `signal` ends the running trials. Their results are then meaningless. */
  constructor(threads = availableParallelism(), signal?: AbortSignal) {
    this.threads = threads;
    this.#pool = new WorkerPool('#workers/lab', threads);
    signal?.addEventListener('abort', () => this.#pool.close(), { once: true });
  }

  /** Rejects with the error of the test. A run that does not end is undecided, and has no trace. */
  async run(task: TrialTask): Promise<RecordedTrial> {
    try {
      return await this.#pool.run<TrialTask, RecordedTrial>('recordTrial', task, runMaxMs);
    } catch (caught: unknown) {
      if ((caught as Error).name !== 'AbortError') rethrowTyped(caught as Error);
      const reason = 'the run timed out after two minutes; the test may contain an infinite loop';
      const verdict = bareVerdict([unknownFinding('cluster', 'a run ends', reason)], task.trial.seed ?? 0, 0);
      return { verdict, trace: null };
    }
  }

  [Symbol.dispose](): void {
    this.#pool.close();
  }
}

/** An error from another thread has lost its class, and has its name only in its stack. */
export function rethrowTyped(error: Error): never {
  if (error.stack?.startsWith('ClusterOptionsError:') === true) throw new ClusterOptionsError(error.message);
  if (error.stack?.startsWith('FaultPlanError:') === true) Object.setPrototypeOf(error, FaultPlanError.prototype);
  throw error;
}
