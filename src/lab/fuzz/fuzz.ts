/**
 * Searches for failures of a test with all processors. Each run has its own seed and faults, and ends at its first
 * violation. Each failure is reduced to the fewest faults that still cause it, and written to a file for `replay`.
 */

import { writeFile } from 'node:fs/promises';
import { join, parse } from 'node:path';
import type { Check } from '../../base/argument-checks.ts';
import {
  callback,
  either,
  exactly,
  numberFrom,
  options,
  pathOrUrl,
  text,
  trueOrFalse,
} from '../../base/argument-checks.ts';
import type { BugName } from '../../base/bugs.ts';
import { Random } from '../../base/random.ts';
import { signal } from '../../cluster/cluster-calls.ts';
import { prepareOutputFile, prepareOutputFolder } from '../../platform/io/files/output-file.ts';
import { performance } from '../../waiting/real-timers.ts';
import type { Fields } from '../common/argument-checks.ts';
import { bugs, checkArguments, file, positive, seed, threads } from '../common/argument-checks.ts';
import { attempt } from '../common/attempt.ts';
import { type Trial, withNeededLayers } from '../engine/core/trial.ts';
import type { RecordedTrial, TrialRunner } from '../engine/recorded-trial.ts';
import { search } from '../engine/search.ts';
import { TrialPool } from '../engine/trial-pool.ts';
import { reportHtml } from '../reports/report-html.ts';
import { hasHalted } from '../stress/core/leaks.ts';
import { bareVerdict, unknownFinding } from '../stress/core/verdict.ts';
import { pathOfModule } from '../user-code/test-module.ts';
import type { FuzzGenerator } from './core/feedback.ts';
import { fuzzPage } from './core/fuzz-page.ts';
import { Fuzzer } from './core/fuzzer.ts';
import type { FuzzProgress, FuzzReport } from './core/report.ts';
import { fuzzReport } from './core/report.ts';
import { checkDeterminism, type FinishedRun } from './determinism-check.ts';
import { type FailureDestination, Findings, type FindingsOptions } from './findings.ts';
import { generatorFor } from './setups.ts';

export interface FuzzOptions {
  /** The number of runs, however long they take. A search that ends earlier without a failure is undecided. */
  readonly runs?: number | undefined;
  /** How long to search, in real time. Default: 5, or no limit with `runs`. */
  readonly minutes?: number;
  /** Start no new run after this many. Default: no limit. */
  readonly runsMax?: number;
  /** Stop after this many distinct failures. Default: no limit. A failure without any fault always ends the search. */
  readonly failuresMax?: number;
  /** The number of threads. Default: one for each processor. */
  readonly threads?: number | undefined;
  /** The random seed of the search. With one thread, the search is deterministic. Default: 1. */
  readonly seed?: number;
  /** The folder for failure files. Default: the working directory. */
  readonly folder?: string;
  /** Where to write an HTML page with the report, and a grid of the single faults that were tried. */
  readonly reportFile?: string | undefined;
  /** Known bugs to plant in the clusters, to see whether the search finds them. */
  readonly bugs?: readonly BugName[];
  /**
   * Uses the whole cluster in each run, as the test option of the same name does. By default, a test that uses only the
   * store mostly runs on a single store replica.
   */
  readonly wholeCluster?: boolean;
  /** Called after each run. It must not throw. */
  readonly onProgress?: (progress: FuzzProgress) => void;
  /** @internal */
  readonly onFound?: FindingsOptions['onFound'];
  /** @internal */
  readonly onShrinking?: FindingsOptions['onShrinking'];
  /** Stops the search immediately. The report contains what was found until then. */
  readonly signal?: AbortSignal;
}

const fuzzOptions: Check = options({
  signal,
  minutes: positive,
  runs: numberFrom(1),
  runsMax: numberFrom(1),
  failuresMax: numberFrom(1),
  threads,
  seed,
  folder: text('the path of a folder'),
  reportFile: file,
  bugs,
  wholeCluster: trueOrFalse,
  onProgress: callback,
  onFound: callback,
  onShrinking: callback,
} satisfies Fields<FuzzOptions>);

/**
 * Runs a test with random faults in simulation, shrinks each failure, and saves it for `replay`. The default export of
 * `module` holds the options of the test, as for `stress` or for a controller in `exploreCrashes`. Pass null for the
 * built-in workloads. Rejects with ClusterOptionsError for invalid options.
 * @example console.log((await fuzz('seats.mjs', { runs: 10 })).text);
 */
export async function fuzz(module: string | URL | null, options: FuzzOptions = {}): Promise<FuzzReport> {
  checkArguments({
    module: [module, either('a path, a URL or null', pathOrUrl, exactly(null))],
    options: [options, fuzzOptions],
  });
  const { seed = 1, folder = '', bugs = [], reportFile } = options;
  prepareOutputFolder(folder);
  if (reportFile !== undefined) prepareOutputFile(reportFile);
  const path = module === null ? null : pathOfModule(module);
  const generator = await generatorFor(path, bugs, new Random(seed, 'hunt'), options.wholeCluster);
  using pool = new TrialPool(options.threads, options.signal);
  return await fuzzWith(generator, pool, { files: join(folder, path === null ? 'hunt' : parse(path).name) }, options);
}

/** Runs the trials of a generator, and saves their failures. */
export async function fuzzWith(
  generator: FuzzGenerator,
  trials: TrialRunner,
  destination: FailureDestination,
  options: FuzzOptions,
): Promise<FuzzReport> {
  const { runs, runsMax = runs, failuresMax = Infinity, signal } = options;
  const { minutes = runs === undefined ? 5 : Infinity } = options;
  const runner = toleratingErrors(trials, signal);
  const { threads } = runner;
  const fuzzer = new Fuzzer(generator);
  const findings = new Findings(destination, runner, {
    ...options,
    mayShorten: generator.choosesLength,
    onShrunk: (planned, needed) => generator.blame?.(planned, needed),
  });
  const startedMs = performance.now();
  const counts = { runs: 0, endless: 0, situations: 0 };
  let newPointMs = startedMs;
  let first: FinishedRun | undefined;
  let isHalted = false;
  const progress = (): FuzzProgress => {
    const seconds = (performance.now() - startedMs) / 1_000;
    const quietSeconds = (performance.now() - newPointMs) / 1_000;
    return { seconds, quietSeconds, threads, ...counts, rare: fuzzer.rare, failures: findings.violated.size };
  };
  await search<Trial, RecordedTrial>(
    fuzzer,
    (trial) => runner.run({ trial, record: 'coverage', trustsCluster: true }),
    {
      threads,
      minutes,
      runsMax,
      signal,
      isOver: () => isHalted || findings.failsWithoutFaults || findings.violated.size >= failuresMax,
      onResult: (trial, result) => {
        if (fuzzer.points.size > counts.situations) newPointMs = performance.now();
        counts.situations = fuzzer.points.size;
        counts.runs += 1;
        isHalted ||= hasHalted(result.verdict);
        if (result.trace === null) counts.endless += 1;
        else first ??= { trial: withNeededLayers(trial, result), trace: result.trace };
        findings.add(withNeededLayers(trial, result), result, counts.runs);
        options.onProgress?.(progress());
      },
    },
  );
  const rerun: TrialRunner['run'] = async (task) => {
    const result = await runner.run(task);
    if (result.verdict.outcome === 'violated') findings.add(task.trial, result, counts.runs);
    return result;
  };
  // The determinism check is skipped after a failure, because shrinking reruns that trial anyway.
  const checked = findings.violated.size > 0 || isHalted || signal?.aborted ? undefined : first;
  const divergence = checked === undefined ? [] : await checkDeterminism(checked, rerun).catch(unlessAborted(signal));
  await findings.reduced();
  const gaps = fuzzer.gaps();
  const cutShort = counts.runs < (runs ?? 0) ? [`the search ended after ${counts.runs} of ${runs} runs`] : [];
  const doubts = [...gaps.doubts, ...cutShort];
  const warnings = [...gaps.warnings, ...divergence];
  const total = progress();
  const report = fuzzReport([...findings.violated.values()], [...findings.undecided.values()], total, {
    ...gaps,
    doubts,
    warnings,
  });
  if (options.reportFile !== undefined)
    await writeFile(options.reportFile, reportHtml(fuzzPage(report, total.seconds)));
  return report;
}

/** A search that is stopped still reports what it has found. */
function unlessAborted(signal: AbortSignal | undefined): (error: unknown) => readonly never[] {
  return (error) => {
    if (signal?.aborted === true) return [];
    throw error;
  };
}

/**
 * Wraps a runner so that an error counts as an undecided run once some run has worked. For example, `setup` can reject
 * with only some seeds.
 */
function toleratingErrors(runner: TrialRunner, signal: AbortSignal | undefined): TrialRunner {
  let hasWorked = false;
  const run: TrialRunner['run'] = async (task) => {
    const outcome = await attempt(() => runner.run(task));
    hasWorked ||= outcome.type === 'done';
    if (outcome.type === 'done') return outcome.value;
    if (!hasWorked || signal?.aborted === true) throw outcome.error;
    const finding = unknownFinding('test', 'it can be run', outcome.error.stack ?? outcome.error.message);
    return { verdict: bareVerdict([finding], task.trial.seed ?? 0, 0), trace: null };
  };
  return { threads: runner.threads, run };
}
