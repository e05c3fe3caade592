/** Runs an operator in new clusters, several at a time. */

import { availableParallelism } from 'node:os';
import { runWork } from '../../engine/run-trial.ts';
import type { OperatorFault } from '../core/process/operator-fault.ts';
import { combined, type OperatorResult } from '../core/process/operator-report.ts';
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

  /** Makes a run without faults. `beside` is called when the operator has started, which stays up until its end. */
  async once(setup: OperatorSetup, beside?: () => Promise<unknown>): Promise<RunResult> {
    return run(setup, [], await this.#turn(), beside);
  }

  /**
   * Replays a run that has failed, or whose faults have not happened, because processes never run twice in the same
   * way. Resolves with null if the signal has ended the first run.
   */
  async repeatedly(setup: OperatorSetup, faults: Faults, isReplay: boolean): Promise<OperatorResult | null> {
    const runs: OperatorResult[] = [];
    const isDecided = (result: OperatorResult | null): boolean =>
      result !== null && (result.failed > 1 || (result.failed === 0 && !isReplay && (result.isHit || result.runs > 1)));
    while (runs.length < runsForFailure && !isDecided(combined(runs))) {
      const started = await this.#turn();
      const made = setup.signal?.aborted ? started() : await run(setup, faults, started);
      if (made === undefined || setup.signal?.aborted) break;
      runs.push(made.result);
    }
    return combined(runs);
  }

  /** Resolves when a run may start, with the function that ends its start. */
  async #turn(): Promise<() => void> {
    let started = (): void => {};
    const start = new Promise<void>((resolve) => {
      started = resolve;
    });
    this.#starts.push(start);
    await this.#starts.shift();
    return started;
  }
}

function run(setup: OperatorSetup, faults: Faults, started: () => void, beside?: () => unknown): Promise<RunResult> {
  const onStarted = (): unknown => {
    started();
    return beside?.();
  };
  return runWork(setup.cluster, (cluster) => new OperatorRun(setup, cluster, faults).run(onStarted)).finally(started);
}
