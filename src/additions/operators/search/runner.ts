/**
 * Starts the runs of an operator test, each in a new cluster and several at a time, and repeats a run until its result
 * is confirmed. operator-search.ts decides which faults to run.
 */

import { availableParallelism } from 'node:os';
import { runWork } from '../../../lab/engine/run-trial.ts';
import type { OperatorFault } from '../core/operator-fault.ts';
import { combined, type OperatorResult } from '../core/operator-report.ts';
import { OperatorRun, type RunResult } from '../process/operator-run.ts';
import type { OperatorSetup } from '../process/run-context.ts';

type Faults = readonly OperatorFault[];

/** A failure counts if it happens twice in this number of runs. */
const runsForFailure = 3;

export class Runner {
  /**
   * A run needs most of its CPU time until the operator has started. Only one run for each CPU is in this phase, so
   * fewer runs overlap on a busy machine.
   */
  readonly #starts: Promise<void>[] = Array.from({ length: availableParallelism() }, () => Promise.resolve());
  readonly #running = new Set<Promise<unknown>>();

  /**
   * Makes a run without faults. `beside` is called when the operator has started, and the operator stays up until its
   * Promise settles. Rejects as soon as the signal is aborted.
   */
  once(setup: OperatorSetup, beside?: () => Promise<unknown>): Promise<RunResult> {
    return this.#run(setup, [], beside);
  }

  /**
   * Runs the scenario with some faults, and repeats it if it has failed or if its faults were not triggered, because
   * real processes are not deterministic. After the signal, or if a run cannot be made, the result is that of the runs
   * so far, or null if they are inconclusive.
   */
  async repeatedly(
    setup: OperatorSetup,
    faults: Faults,
    isReplay: boolean,
    onError: (error: unknown) => void,
  ): Promise<OperatorResult | null> {
    const runs: OperatorResult[] = [];
    const isDecided = (result: OperatorResult | null): boolean =>
      result !== null && (result.failed > 1 || (result.failed === 0 && !isReplay && (result.isHit || result.runs > 1)));
    while (runs.length < runsForFailure && !isDecided(combined(runs))) {
      const made = await this.#run(setup, faults).catch(onError);
      if (made === undefined) return runs.some(({ isHit, failed }) => isHit || failed > 0) ? combined(runs) : null;
      runs.push(made.result);
    }
    return combined(runs);
  }

  /** Resolves when all runs have ended, also those that the signal has abandoned. */
  async drained(): Promise<void> {
    await Promise.allSettled(this.#running);
  }

  /** The result of a run that was under way at the signal says nothing: the signal can have hit its processes, too. */
  #run(setup: OperatorSetup, faults: Faults, beside?: () => unknown): Promise<RunResult> {
    const { signal } = setup;
    return new Promise((resolve, reject) => {
      signal?.throwIfAborted();
      const abandon = (): void => reject(signal?.reason);
      signal?.addEventListener('abort', abandon);
      const running = this.#acquireStartSlot()
        .then((started) => run(setup, faults, started, beside).finally(started))
        .then(resolve, reject)
        .finally(() => {
          signal?.removeEventListener('abort', abandon);
          this.#running.delete(running);
        });
      this.#running.add(running);
    });
  }

  /** Resolves when a run may start, with a function that frees its slot once the operator has started. */
  async #acquireStartSlot(): Promise<() => void> {
    const { promise: start, resolve: started } = Promise.withResolvers<void>();
    this.#starts.push(start);
    await this.#starts.shift();
    return started;
  }
}

async function run(
  setup: OperatorSetup,
  faults: Faults,
  started: () => void,
  beside?: () => unknown,
): Promise<RunResult> {
  setup.signal?.throwIfAborted();
  const onStarted = (): unknown => {
    started();
    return beside?.();
  };
  return runWork(setup.cluster, (cluster) => new OperatorRun(setup, cluster, faults).run(onStarted));
}
