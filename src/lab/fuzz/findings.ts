/**
 * Collects the failed runs of a `fuzz` search. The first failure of each kind is shrunk, rerun to get its trace, and
 * saved as a failure file.
 */

import type { Trial } from '../engine/core/trial.ts';
import { clusterFaults, layersOf } from '../engine/core/trial.ts';
import { isAuditViolation, kindOfFailure, undecidedOf, violationsOf } from '../engine/core/violation.ts';
import { spareFailurePath, writeFailure } from '../engine/failure-file.ts';
import type { RecordedTrial, TrialRunner } from '../engine/recorded-trial.ts';
import { type FailedTrial, type ReducedTrial, type ReduceOptions, reduceTrial } from '../engine/reduce.ts';
import { type Rerun, rerunFailure } from '../engine/rerun.ts';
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
  /** Takes the steps of a failed run, and those that shrinking has left of them so far. */
  readonly onShrunk?: (planned: Trial['steps'], needed: Trial['steps']) => void;
}

type Save = (failed: ReducedTrial, story?: readonly string[]) => Found;

/** The most steps that one kind of fault needs. In a longer plan, some steps often only shift the timing of another. */
const plainStepsMax = 2;

export class Findings {
  /** By the kind of failure. */
  readonly violated = new Map<string, Found>();
  readonly undecided = new Map<string, Found>();
  readonly #destination: FailureDestination;
  readonly #runner: TrialRunner;
  readonly #options: FindingsOptions;
  /**
   * The violations whose shrunk plan still has many steps, by kind. A second failure replaces one if it needs fewer.
   */
  readonly #replaceable = new Map<string, { readonly found: Found; readonly steps: number; readonly save: Save }>();
  #reduced: Promise<void> = Promise.resolve();
  #failsWithoutFaults = false;

  constructor(destination: FailureDestination, runner: TrialRunner, options: FindingsOptions) {
    this.#destination = destination;
    this.#runner = runner;
    this.#options = options;
  }

  /** True once a violation has happened with an empty plan, in the search or while it was shrunk. */
  get failsWithoutFaults(): boolean {
    return this.#failsWithoutFaults;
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
    // An earlier report that blames a fault must not hide that the same violation needs none.
    const kind = kindOfFailure(trial, violation) + (isViolated && trial.steps.length === 0 ? ' without faults' : '');
    const known = all.get(kind);
    const failedRun = { trial, trace, violation, coverage };
    if (known !== undefined) {
      all.set(kind, { ...known, runs: known.runs + 1 });
      if (isViolated && known.runs === 1) this.#enqueue(() => this.#reduceSecond(kind, failedRun));
      return;
    }
    const { files, vitest, ...origin } = this.#destination;
    const wanted = spareFailurePath(`${files}-${isViolated ? '' : 'undecided-'}${all.size + 1}.json`);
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
      this.#failsWithoutFaults ||= isViolated && failed.trial.steps.length === 0;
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
        firstFaultMs: failed.coverage?.firstFaultMs,
        ...origin,
      };
      all.set(kind, found);
      return found;
    };
    const found = save(failedRun);
    if (!isViolated) return;
    this.#options.onFound?.(foundNote(found));
    this.#enqueue(() => this.#reduceFirst(kind, failedRun, found, save));
  }

  #enqueue(reduction: () => Promise<void>): void {
    this.#reduced = this.#reduced.then(reduction);
    // The caller of `reduced` gets the error.
    this.#reduced.catch(() => {});
  }

  /**
   * Shrinks the first failure of a kind. Each smaller plan is saved at once, because the process can end at any moment.
   */
  async #reduceFirst(kind: string, first: FailedTrial, firstFound: Found, save: Save): Promise<void> {
    let saved = { failed: first, found: firstFound };
    const reduced = await this.#reduce(first, (runs, failed) => {
      const isSmaller = failed !== saved.failed;
      if (isSmaller) {
        saved = { failed, found: save(failed) };
        this.#options.onShrunk?.(first.trial.steps, failed.trial.steps);
      }
      this.#options.onShrinking?.(shrinkingText(saved.found, runs), isSmaller);
    });
    save(reduced);
    const rerun = await this.#rerun(reduced);
    if (rerun === null) return;
    const found = save({ ...rerun.failed, stoppedAfter: reduced.stoppedAfter }, traceLinesOf(rerun));
    const steps = found.placed?.steps.length ?? 0;
    if (steps > plainStepsMax && isSettled(kind, reduced, rerun)) this.#replaceable.set(kind, { found, steps, save });
  }

  async #reduceSecond(kind: string, second: FailedTrial): Promise<void> {
    const first = this.#replaceable.get(kind);
    if (first === undefined) return;
    const reduced = await this.#reduce(second, (runs) =>
      this.#options.onShrinking?.(shrinkingText(first.found, runs), false),
    );
    const rerun = reduced.trial.steps.length < first.steps ? await this.#rerun(reduced) : null;
    if (rerun !== null && isSettled(kind, reduced, rerun)) first.save(rerun.failed, traceLinesOf(rerun));
  }

  #reduce(failed: FailedTrial, onRun: NonNullable<ReduceOptions['onRun']>): Promise<ReducedTrial> {
    const runner = this.#runner;
    const { signal, mayShorten } = this.#options;
    const trustsCluster = !isAuditViolation(failed.violation);
    const run = (trial: Trial) => runner.run({ trial, record: 'coverage', trustsCluster });
    return reduceTrial(failed, run, { signal, mayShorten, threads: runner.threads, onRun });
  }

  /** Resolves with null if the search is aborted, or the failed run did not end. */
  async #rerun(failed: FailedTrial): Promise<Rerun | null> {
    const { signal } = this.#options;
    if (signal?.aborted || failed.trace === null) return null;
    const rerun = await rerunFailure(failed, this.#runner).catch((error) =>
      signal?.aborted ? null : Promise.reject(error),
    );
    return signal?.aborted ? null : rerun;
  }
}

/** Returns whether a reduction has come to its end, and its rerun has failed in the same way. */
function isSettled(kind: string, { stoppedAfter }: ReducedTrial, { failed, notes }: Rerun): boolean {
  return stoppedAfter === undefined && notes.length === 0 && kindOfFailure(failed.trial, failed.violation) === kind;
}

function traceLinesOf({ failed, recorded, notes }: Rerun): readonly string[] {
  return [...notes, ...(recorded?.log === undefined ? [] : traceOf(recorded.log, failed.violation).lines)];
}
