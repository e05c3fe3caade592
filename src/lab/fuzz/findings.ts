/** Collects the failed runs of a search. The first of each kind is reduced, and written to a file. */

import type { Trial } from '../core/engine/trial.ts';
import { clusterFaults } from '../core/engine/trial.ts';
import { kindOfFailure, undecidedOf, violationsOf } from '../core/engine/violation.ts';
import type { FuzzFailure } from '../core/fuzz/report.ts';
import { writeFailure } from '../engine/failure-file.ts';
import type { FailedTrial } from '../engine/reduce.ts';
import type { TrialResult } from '../engine/run-trial.ts';

export class Findings {
  /** By the kind of failure. */
  readonly violated = new Map<string, Omit<FuzzFailure, 'text'>>();
  readonly undecided = new Map<string, Omit<FuzzFailure, 'text'>>();
  readonly #files: string;
  readonly #reduce: (failed: FailedTrial) => Promise<FailedTrial>;

  /** `files` is the beginning of the paths of the files. */
  constructor(files: string, reduce: (failed: FailedTrial) => Promise<FailedTrial>) {
    this.#files = files;
    this.#reduce = reduce;
  }

  /** Takes the result of the run with this number. Resolves when a new failure is reduced. */
  async add(trial: Trial, { verdict, trace }: TrialResult, run: number): Promise<void> {
    const isViolated = verdict.outcome === 'violated';
    const [violation] = isViolated ? violationsOf(verdict) : undecidedOf(verdict);
    if (violation === undefined) return;
    const all = isViolated ? this.violated : this.undecided;
    const kind = kindOfFailure(trial, violation);
    const known = all.get(kind);
    if (known !== undefined) return void all.set(kind, { ...known, runs: known.runs + 1 });
    const wanted = `${this.#files}-${isViolated ? '' : 'undecided-'}${all.size + 1}.json`;
    const save = (failed: FailedTrial): void => {
      const { claim, text } = failed.violation;
      const wrong = isViolated && trial.subject === 'workloads' ? {} : { wrong: text };
      const file = writeFailure(wanted, failed);
      const runs = all.get(kind)?.runs ?? 1;
      all.set(kind, { claim, runs, firstRun: run, placed: clusterFaults(failed.trial), ...wrong, file });
    };
    // The file exists even if the process ends during the reduction.
    save({ trial, trace, violation });
    if (isViolated) save(await this.#reduce({ trial, trace, violation }));
  }
}
