/** Collects the failed runs of a search. The first of each kind is reduced, and written to a file. */

import type { Trial } from '../engine/core/trial.ts';
import { clusterFaults, layersOf } from '../engine/core/trial.ts';
import { isOfAudit, kindOfFailure, undecidedOf, violationsOf } from '../engine/core/violation.ts';
import { writeFailure } from '../engine/failure-file.ts';
import type { RecordedTrial, TrialRunner } from '../engine/recorded-trial.ts';
import { type FailedTrial, type ReduceOptions, reduceTrial } from '../engine/reduce.ts';
import { rerunFailure } from '../engine/rerun.ts';
import { traceOf } from '../replay/core/trace.ts';
import { anchoredSteps } from './core/anchors.ts';
import type { Found } from './core/report.ts';

export interface FailureDestination extends Pick<Trial, 'inline' | 'vitest'> {
  /** The beginning of the paths of the files. */
  readonly files: string;
}

export class Findings {
  /** By the kind of failure. */
  readonly violated = new Map<string, Found>();
  readonly undecided = new Map<string, Found>();
  readonly #destination: FailureDestination;
  readonly #runner: TrialRunner;
  readonly #options: ReduceOptions;
  #reduced: Promise<void> = Promise.resolve();

  constructor(destination: FailureDestination, runner: TrialRunner, options: ReduceOptions) {
    this.#destination = destination;
    this.#runner = runner;
    this.#options = options;
  }

  /** Resolves when all failures so far are reduced. Rejects like a run. */
  reduced(): Promise<void> {
    return this.#reduced;
  }

  /** Takes the result of the run with this number. New failures are reduced one after another, beside the search. */
  add(trial: Trial, { verdict, trace, coverage }: RecordedTrial, run: number): void {
    const isViolated = verdict.outcome === 'violated';
    const [violation] = isViolated ? violationsOf(verdict) : undecidedOf(verdict);
    if (violation === undefined) return;
    const all = isViolated ? this.violated : this.undecided;
    const kind = kindOfFailure(trial, violation);
    const known = all.get(kind);
    if (known !== undefined) return void all.set(kind, { ...known, runs: known.runs + 1 });
    const { files, vitest, ...origin } = this.#destination;
    const wanted = `${files}-${isViolated ? '' : 'undecided-'}${all.size + 1}.json`;
    const save = (failed: FailedTrial, story: readonly string[] = []): void => {
      const { claim, text, source } = failed.violation;
      const wrong = isViolated && trial.subject === 'workloads' ? {} : { wrong: text };
      const placed = clusterFaults(failed.trial);
      const anchored = anchoredSteps(placed?.steps ?? [], failed.coverage?.hits ?? []);
      const file = writeFailure(wanted, {
        ...failed,
        servers: verdict.servers,
        trial: { ...failed.trial, ...origin, ...(vitest && { vitest }), ...(anchored && { anchored }) },
      });
      const runs = all.get(kind)?.runs ?? 1;
      all.set(kind, {
        claim,
        runs,
        firstRun: run,
        placed,
        ...wrong,
        error: text,
        source,
        story,
        layers: layersOf(trial),
        file,
        ...origin,
      });
    };
    // The file exists even if the process ends during the reduction.
    const first = { trial, trace, violation, coverage };
    save(first);
    if (!isViolated) return;
    this.#reduced = this.#reduced.then(async () => save(...(await this.#reduce(first))));
    // The caller of `reduced` gets the error.
    this.#reduced.catch(() => {});
  }

  async #reduce(failed: FailedTrial): Promise<readonly [FailedTrial, story: readonly string[]]> {
    const runner = this.#runner;
    const trustsCluster = !isOfAudit(failed.violation);
    const run = (trial: Trial) => runner.run({ trial, record: 'coverage', trustsCluster });
    const reduced = await reduceTrial(failed, run, this.#options);
    const isAborted = (): boolean => this.#options.signal?.aborted === true;
    if (isAborted() || reduced.trace === null) return [reduced, []];
    const { failed: shown, recorded, notes } = await rerunFailure(reduced, runner);
    if (isAborted()) return [reduced, []];
    return [shown, [...notes, ...(recorded?.log === undefined ? [] : traceOf(recorded.log, shown.violation).lines)]];
  }
}
