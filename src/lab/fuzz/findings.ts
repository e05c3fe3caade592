/** Collects the failed runs of a search. The first of each kind is reduced, and written to a file. */

import { must } from '../../base/assert.ts';
import type { Trial } from '../engine/core/trial.ts';
import { clusterFaults, layersOf } from '../engine/core/trial.ts';
import { isOfAudit, kindOfFailure, undecidedOf, violationsOf } from '../engine/core/violation.ts';
import { writeFailure } from '../engine/failure-file.ts';
import type { RecordedTrial, TrialRunner } from '../engine/recorded-trial.ts';
import { type FailedTrial, type ReducedTrial, type ReduceOptions, reduceTrial } from '../engine/reduce.ts';
import { rerunFailure } from '../engine/rerun.ts';
import { traceOf } from '../replay/core/trace.ts';
import { anchoredSteps } from './core/anchors.ts';
import { type Found, foundNote, shrinkingText } from './core/report.ts';

export interface FailureDestination extends Pick<Trial, 'inline' | 'vitest'> {
  /** The beginning of the paths of the files. */
  readonly files: string;
}

export interface FindingsOptions extends Pick<ReduceOptions, 'signal' | 'mayShorten'> {
  /** Takes the description of a new failure, as soon as its file exists. */
  readonly onFound?: ((text: string) => void) | undefined;
  /** Takes a line after each run that shrinks a failure, and whether that run has made it smaller. */
  readonly onShrinking?: ((line: string, isSmaller: boolean) => void) | undefined;
}

type Save = (failed: ReducedTrial, story?: readonly string[]) => Found;

/** A single fault has at most this many steps. Of more, some often only decide the moment at which another one hits. */
const plainStepsMax = 2;

export class Findings {
  /** By the kind of failure. */
  readonly violated = new Map<string, Found>();
  readonly undecided = new Map<string, Found>();
  readonly #destination: FailureDestination;
  readonly #runner: TrialRunner;
  readonly #options: FindingsOptions;
  /** By the kind of violation. */
  readonly #saves = new Map<string, Save>();
  #reduced: Promise<void> = Promise.resolve();

  constructor(destination: FailureDestination, runner: TrialRunner, options: FindingsOptions) {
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
    const failedRun = { trial, trace, violation, coverage };
    if (known !== undefined) {
      all.set(kind, { ...known, runs: known.runs + 1 });
      if (isViolated && known.runs === 1) this.#enqueue(() => this.#reduceSecond(kind, failedRun));
      return;
    }
    const { files, vitest, ...origin } = this.#destination;
    const wanted = `${files}-${isViolated ? '' : 'undecided-'}${all.size + 1}.json`;
    const save: Save = (failed, story = []) => {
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
      const found = {
        claim,
        runs,
        firstRun: run,
        placed,
        ...wrong,
        error: text,
        source,
        story,
        layers: layersOf(failed.trial),
        file,
        stoppedAfter: failed.stoppedAfter,
        ...origin,
      };
      all.set(kind, found);
      return found;
    };
    const found = save(failedRun);
    if (!isViolated) return;
    this.#saves.set(kind, save);
    this.#options.onFound?.(foundNote(found));
    this.#enqueue(() => this.#reduceFirst(failedRun, found, save));
  }

  #enqueue(reduction: () => Promise<void>): void {
    this.#reduced = this.#reduced.then(reduction);
    // The caller of `reduced` gets the error.
    this.#reduced.catch(() => {});
  }

  /** The file always has the smallest plan so far, because the process can end at any moment. */
  async #reduceFirst(first: FailedTrial, firstFound: Found, save: Save): Promise<void> {
    let saved = { failed: first, found: firstFound };
    const reduced = await this.#reduce(first, (runs, failed) => {
      const isSmaller = failed !== saved.failed;
      if (isSmaller) saved = { failed, found: save(failed) };
      this.#options.onShrinking?.(shrinkingText(saved.found, runs), isSmaller);
    });
    await this.#saveWithTrace(reduced, save);
  }

  /** If the first run has kept many steps within its budget, a second one replaces it if it needs fewer. */
  async #reduceSecond(kind: string, second: FailedTrial): Promise<void> {
    const found = must(this.violated.get(kind), 'a second run follows a first one');
    const steps = found.placed?.steps.length ?? 0;
    if (steps <= plainStepsMax || found.stoppedAfter !== undefined) return;
    const reduced = await this.#reduce(second, (runs) =>
      this.#options.onShrinking?.(shrinkingText(found, runs), false),
    );
    // Only the trace makes a failure readable, and an aborted search gets none.
    if (reduced.trial.steps.length >= steps || this.#options.signal?.aborted) return;
    await this.#saveWithTrace(reduced, must(this.#saves.get(kind), 'each violation has a file'));
  }

  #reduce(failed: FailedTrial, onRun: NonNullable<ReduceOptions['onRun']>): Promise<ReducedTrial> {
    const runner = this.#runner;
    const { signal, mayShorten } = this.#options;
    const trustsCluster = !isOfAudit(failed.violation);
    const run = (trial: Trial) => runner.run({ trial, record: 'coverage', trustsCluster });
    return reduceTrial(failed, run, { signal, mayShorten, threads: runner.threads, onRun });
  }

  async #saveWithTrace(reduced: ReducedTrial, save: Save): Promise<void> {
    const { signal } = this.#options;
    save(reduced);
    if (signal?.aborted || reduced.trace === null) return;
    const rerun = await rerunFailure(reduced, this.#runner).catch((error) =>
      signal?.aborted ? null : Promise.reject(error),
    );
    if (rerun === null || signal?.aborted) return;
    const { failed: shown, recorded, notes } = rerun;
    const lines = recorded?.log === undefined ? [] : traceOf(recorded.log, shown.violation).lines;
    save({ ...shown, stoppedAfter: reduced.stoppedAfter }, [...notes, ...lines]);
  }
}
