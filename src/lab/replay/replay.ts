/**
 * The public function `replay` and its result `Run`. It reruns a failed simulated run from its failure file while
 * recording all messages, so that the user can read the trace, fork the cluster at any moment, or rerun it with
 * changes.
 */

import { existsSync } from 'node:fs';
import {
  accepting,
  type Check,
  callback,
  either,
  exactFields,
  listOf,
  numberFrom,
  options,
  text,
  wholeNumber,
} from '../../base/argument-checks.ts';
import { quoted } from '../../base/shell-word.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { ClusterOptionsError } from '../../cluster/options/options.ts';
import { checkArguments, positive } from '../common/argument-checks.ts';
import { attempt } from '../common/attempt.ts';
import { type Failure, FailureFileError } from '../engine/core/failure.ts';
import { withNeededLayers } from '../engine/core/trial.ts';
import { hasViolation, type RunViolation, violationsOf } from '../engine/core/violation.ts';
import { readFailure } from '../engine/failure-file.ts';
import type { RecordedTrial, RunLog, TrialRunner, TrialTask } from '../engine/recorded-trial.ts';
import { divergenceOf } from '../engine/rerun.ts';
import { runEach } from '../engine/search.ts';
import { TrialPool } from '../engine/trial-pool.ts';
import { titlePattern, VitestRunner } from '../engine/vitest-runner.ts';
import { type ReplayOptions, type ReplaySearch, searchVariations } from '../fuzz/search-variations.ts';
import { importTest } from '../fuzz/setups.ts';
import type { LabReport } from '../reports/core/report.ts';
import type { StressVerdict } from '../stress/core/verdict.ts';
import { clusterAt } from './cluster-at.ts';
import { changedTrial, positionOfChange, type RunChange } from './core/changed-trial.ts';
import { type Comparison, comparisonOf } from './core/comparison.ts';
import { type FoundMoment, findMoment } from './core/moment.ts';
import { endOfSetup } from './core/participants.ts';
import { changesToTry, type Preventing, type Prevention, preventionOf } from './core/preventions.ts';
import type { RunMessage } from './core/run-message.ts';
import { Topic } from './core/topic.ts';
import { namesOf, type Trace, traceAbout, traceOf, traceUntil } from './core/trace.ts';
import { quietly } from './quiet-runs.ts';
import { recordedView } from './recorded-view.ts';
import { tracePage } from './trace-page.ts';

export interface PreventionOptions {
  /** The maximum number of runs. Default: 40. */
  readonly runsMax?: number;
  /** Called after each run. It must not throw. */
  readonly onProgress?: (progress: { readonly done: number; readonly runs: number }) => void;
}

type Runner = TrialRunner & Disposable;

const preventionOptions: Check = options({ runsMax: numberFrom(0), onProgress: callback });

const replayOptions: Check = options({ runs: numberFrom(0), onProgress: callback });
const message = wholeNumber(0, Number.MAX_SAFE_INTEGER);

const runChange: Check = either(
  'one of { lose }, { late, byMs }, { first } and { kill: { member, at, forMs } }',
  exactFields({ lose: message }),
  exactFields({ late: message, byMs: numberFrom(0) }),
  exactFields({ first: message }),
  exactFields({ kill: exactFields({ member: text(), at: message }, { forMs: positive }) }),
);

/**
 * Replays a failure file that `stress`, `fuzz`, `fuzzTest` or `exploreCrashes` has written. Rejects with
 * FailureFileError if the file cannot be used. If the run no longer fails because the release or the test has changed,
 * tries variations of its faults: see `isSame` and `search`.
 * @example using run = await replay('failure.json');
 */
export async function replay(file: string, given: ReplayOptions = {}): Promise<Run> {
  checkArguments({ file: [file, text('the path of a failure file')], options: [given, replayOptions] });
  const failure = await readFailure(file);
  if (failure.subject === 'program')
    throw new FailureFileError(
      `${file} is from an operator test, which records no messages: use \`threemaster lab replay\``,
    );
  const pool = runnerFor(failure, file);
  const task: TrialTask = { trial: failure, record: 'messages' };
  const saved = await pool.run(task);
  const second = [failure.trace, null].includes(saved.trace) ? saved : await quietly(pool).run(task);
  const divergence = second.trace === saved.trace ? [] : divergenceOf([saved, second]);
  const runOf = (ran: TrialTask, recorded: RecordedTrial, search?: ReplaySearch): Run =>
    Object.assign(new Run(pool, ran, recorded, ran === task ? failure.trace : null, search), { divergence });
  // A run that was saved as undecided is returned as it is, so that the user can inspect it.
  const isUndecidedAgain = saved.verdict.outcome === 'unknown' && [failure.trace, null].includes(saved.trace);
  if (saved.verdict.outcome === 'violated' || isUndecidedAgain) return runOf(task, saved);
  const test = failure.module === null ? null : await importTest(failure.module);
  const { result, failing } = await searchVariations(failure, test, quietly(pool), given, saved);
  if (failing === null) return runOf(task, saved, result);
  const found = { ...task, trial: failing };
  return runOf(found, await pool.run(found), result);
}

function runnerFor({ inline, vitest }: Failure, file: string): Runner {
  if (inline === undefined) return new TrialPool();
  if (vitest !== undefined && existsSync(vitest.file)) return new VitestRunner(vitest);
  const problem =
    vitest === undefined ? 'is too old to name its test file' : `is from ${vitest.file}, which does not exist`;
  const command = `npx vitest run -t ${quoted(titlePattern(inline))}`;
  throw new FailureFileError(`${file} ${problem}. The test "${inline}" replays it and prints the trace: ${command}`);
}

/** A replayed run with all its messages, which you can inspect, fork, and rerun with changes. */
export class Run implements LabReport, Disposable {
  readonly verdict: StressVerdict;
  /** The hash of all messages between threads. Identical runs have the same hash. */
  readonly trace: string;
  /** Whether this is the run that failed. Always false for changed runs. */
  readonly isSame: boolean;
  /**
   * The search through variations of the saved faults, or null if none was needed. If it found a failure, this is that
   * run.
   */
  readonly search: ReplaySearch | null;
  /** The first violation, or null. */
  readonly violation: RunViolation | null;
  readonly violations: readonly RunViolation[];
  /** The lines that say that the test is not deterministic. Empty if no reruns have differed. @internal */
  readonly divergence: readonly string[] = [];
  readonly #pool: Runner;
  readonly #task: TrialTask;
  readonly #log: RunLog;

  /** Throws FailureFileError for a run that did not end. */
  constructor(
    pool: Runner,
    task: TrialTask,
    { verdict, trace, log, ...result }: RecordedTrial,
    expected: string | null,
    search: ReplaySearch | null = null,
  ) {
    if (log === undefined || trace === null) throw new FailureFileError(verdict.findings[0]?.details[0] ?? '');
    this.#pool = pool;
    this.#task = { ...task, trial: withNeededLayers(task.trial, result) };
    this.#log = log;
    this.verdict = verdict;
    this.trace = trace;
    this.search = search;
    this.isSame = trace === expected;
    this.violations = violationsOf(verdict);
    this.violation = this.violations[0] ?? null;
  }

  /** The outcome of the search if there was one, and otherwise that of the verdict. */
  get outcome(): StressVerdict['outcome'] {
    return (this.search ?? this.verdict).outcome;
  }

  /** The result of the search, if there was one, and the trace that led to the first violation. */
  get text(): string {
    const { search, violation } = this;
    const trace = search !== null && violation === null ? [] : [this.before(violation).text];
    return [...this.divergence, ...(search === null ? [] : [search.text]), ...trace].join('\n');
  }

  /** All messages, in the order in which they were sent. */
  get messages(): readonly RunMessage[] {
    return this.#log.messages;
  }

  /** Returns the trace of a violation: the messages that led to it, and the faults and elections between them. */
  before(violation: RunViolation | null): Trace {
    if (violation !== null) return traceOf(this.#log, violation);
    return { messages: [], events: [], remarks: [], lines: [], text: this.#withoutViolation() };
  }

  /**
   * Returns the trace up to a moment, written as for `at`. It follows the key or object that the moment names, or else
   * those of the violation. Throws ClusterOptionsError if the run has no such moment.
   */
  until(moment: string): Trace {
    const found = this.#find(moment);
    return traceUntil(this.#log, found, found.names.length > 0 ? found.names : namesOf(this.violation, this.#log));
  }

  /**
   * Returns all messages about a key, an object or a value, and the faults and elections between them. With `until`,
   * only those up to this moment.
   */
  about(name: string, until?: string): Trace {
    checkArguments({ name: [name, text('a key, an object or a value')] });
    return traceAbout(this.#log, name, until === undefined ? undefined : this.#find(until).number);
  }

  /**
   * Resolves with a simulated cluster in the state at a moment: `3.040 s`, `message 4711`, `pod/web-1 deleted` or
   * `master-0 killed`. It is a fork, in which fault plans continue but the test's clients do not. Rejects with
   * ClusterOptionsError if the run has no such moment, and with ForkError.
   */
  async at(moment: string): Promise<Cluster> {
    if (this.#pool instanceof VitestRunner)
      throw new FailureFileError(
        'the run of a fuzzTest is in another process, so it cannot be forked: use until instead',
      );
    return clusterAt(this.#task.trial, this.#task.delays ?? null, this.#find(moment).atMs);
  }

  /** Returns the trace viewer for this run, as one HTML file. It opens on the first violation. */
  toHtml(): string {
    return tracePage(recordedView(this.#log, this.verdict, this.outcome));
  }

  /**
   * Resolves with the same run after one or more changes. It has the same random delays, so it differs only where the
   * changes have an effect. Rejects with ClusterOptionsError if there is no message with that number.
   */
  async change(...changes: readonly RunChange[]): Promise<Run> {
    checkArguments({ changes: [changes, listOf(runChange)] });
    const { length } = this.messages;
    const unknown = changes.map(positionOfChange).find((number) => number < 1 || number > length);
    if (unknown !== undefined)
      throw new ClusterOptionsError(`there is no message ${unknown}: this run has messages 1 to ${length}`);
    const task: TrialTask = { ...this.#changed(changes), record: 'messages' };
    return new Run(this.#pool, task, await this.#pool.run(task), null);
  }

  /** Returns the first difference between two runs, and what followed in each. */
  compare(other: Run): Comparison {
    checkArguments({ other: [other, accepting('a Run', (value) => value instanceof Run)] });
    const names = namesOf(this.violation ?? other.violation, this.#log);
    return comparisonOf({ ...this.#log, outcome: this.outcome }, { ...other.#log, outcome: other.outcome }, names);
  }

  /**
   * Searches for single messages that prevent the first violation if they are dropped or delivered at a different time.
   * This takes a few dozen runs, on all CPUs.
   */
  async preventions(options: PreventionOptions = {}): Promise<Prevention> {
    checkArguments({ options: [options, preventionOptions] });
    const { violation } = this;
    if (violation === null) return { changes: [], runs: 0, text: this.#withoutViolation() };
    const causes = this.before(violation);
    const tries = changesToTry(causes, endOfSetup(this.messages)).slice(0, options.runsMax ?? 40);
    let done = 0;
    const tryOne = async (changes: Preventing['changes']): Promise<readonly Preventing[]> => {
      const ran = await attempt(() => quietly(this.#pool).run(this.#changed(changes)));
      done += 1;
      options.onProgress?.({ done, runs: tries.length });
      if (ran.type !== 'done' && ran.error instanceof FailureFileError) throw ran.error;
      // A change prevents nothing if it breaks the test itself, such as its `setup`, or if the run does not end.
      if (ran.type !== 'done') return [];
      const { verdict, trace } = ran.value;
      return trace === null || hasViolation(verdict, violation) ? [] : [{ changes, isOk: verdict.ok }];
    };
    const found = await runEach(tries, tryOne, { threads: this.#pool.threads });
    return preventionOf(found.flat(), causes, new Topic(namesOf(violation, this.#log), causes.messages), tries.length);
  }

  /** Stops the worker threads for changed runs. They also exit on their own when idle. */
  [Symbol.dispose](): void {
    this.#pool[Symbol.dispose]();
  }

  #changed(changes: readonly RunChange[]): TrialTask {
    return { trial: changedTrial(this.#task.trial, changes, this.messages), delays: this.#log.delays };
  }

  #withoutViolation(): string {
    return this.verdict.ok ? 'Nothing was violated.' : this.verdict.text;
  }

  #find(moment: string): FoundMoment {
    const found = findMoment(this.#log, String(moment));
    if (typeof found === 'string') throw new ClusterOptionsError(found);
    return found;
  }
}
