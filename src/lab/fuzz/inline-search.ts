/**
 * The search behind `fuzzTest` of `threemaster/vitest`. It first retries the test's saved failures, and then fuzzes.
 * The test's functions are written inline in a test file and cannot be sent to a worker, so all runs use this thread.
 */

import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { must } from '../../base/assert.ts';
import { Random } from '../../base/random.ts';
import { holdGlobals } from '../../platform/nodejs/scopes/simulated-globals.ts';
import type { Trial } from '../engine/core/trial.ts';
import { violationsOf } from '../engine/core/violation.ts';
import { readFailure } from '../engine/failure-file.ts';
import { type RecordedTrial, recordTrial, type TrialRunner } from '../engine/recorded-trial.ts';
import { rerunFailure } from '../engine/rerun.ts';
import { notDeterministic } from '../replay/core/divergence.ts';
import { traceOf } from '../replay/core/trace.ts';
import { recordedView } from '../replay/recorded-view.ts';
import { saveTracePage } from '../replay/trace-page.ts';
import { logPace } from '../reports/core/log-pace.ts';
import { clusterNote, type FuzzProgress, progressText, timeoutNote } from './core/report.ts';
import { coveredNote } from './core/single-fault-text.ts';
import { fuzzWith } from './fuzz.ts';
import { searchVariations } from './search-variations.ts';
import { generatorOf, type LabTest } from './setups.ts';

export interface InlineSearch extends Pick<Trial, 'vitest'> {
  readonly name: string;
  /** Is called for each run. */
  readonly makeTest: () => LabTest | Promise<LabTest>;
  readonly runs: number;
  readonly seed: number;
  /** The folder with the saved failures of this test. */
  readonly folder: string;
  /** Where the page of a failure is written, without the extension. */
  readonly page: string;
  readonly signal: AbortSignal;
  /** Is called with the progress of a long search, and with the remarks of a search that has passed. */
  readonly onNote?: (note: string) => void;
}

/** Variations of saved faults get half of the runs, but leave this many to the search, which must inject a fault. */
const searchRunsMin = 5;

/** Tries the saved failures, and then searches. Resolves with the report if the outcome is not `ok`, or with null. */
export function searchInline(inline: InlineSearch): Promise<string | null> {
  const release = holdGlobals();
  return runSearch(inline).finally(release);
}

async function runSearch({
  name,
  vitest,
  makeTest,
  runs,
  seed,
  folder,
  page,
  signal,
  onNote,
}: InlineSearch): Promise<string | null> {
  const runner: TrialRunner = {
    threads: 1,
    async run(task) {
      signal.throwIfAborted();
      return recordTrial(task, makeTest);
    },
  };
  const saved = (existsSync(folder) ? readdirSync(folder) : []).filter((file) =>
    /(?<!undecided-\d+)\.json$/.test(file),
  );
  const variations = Math.floor(Math.max(0, Math.min(runs / 2, runs - searchRunsMin)) / Math.max(1, saved.length));
  for (const file of saved.toSorted()) {
    const report = await trySaved(join(folder, file), variations, runner, page);
    if (report !== null) return report;
  }
  const generator = generatorOf(await makeTest(), { module: null, options: {} }, new Random(seed, 'hunt'));
  const number = 1 + Math.max(0, ...saved.map((file) => Number.parseInt(file, 10) || 0));
  const destination = { files: join(folder, String(number)), inline: name, ...(vitest && { vitest }) };
  const isDue = logPace();
  let effort = { runs: 0, seconds: 0 };
  const onProgress = (progress: FuzzProgress): void => {
    effort = progress;
    if (isDue(progress.seconds)) onNote?.(`${name}: ${progressText(progress)}`);
  };
  const onFound = (text: string): void => onNote?.(`${name}: ${text}`);
  const options = { runs: runs - saved.length * variations, failuresMax: 1, signal, onProgress, onFound };
  const report = await fuzzWith(generator, runner, destination, options);
  signal.throwIfAborted();
  const [failure] = [...report.failures, ...report.undecided];
  if (failure !== undefined) {
    const trial = await readFailure(failure.file);
    const recorded = await runner.run({ trial, record: 'messages' });
    return [report.text, ...(recorded.trace === trial.trace ? pageLines(page, recorded) : [])].join('\n');
  }
  if (!report.ok) return report.text;
  const divergence = report.warnings.filter((warning) => warning.startsWith(notDeterministic));
  const untried = report.longestFault?.timeoutsMs.length ? timeoutNote(report) : [];
  const covered = coveredNote(report, effort).map((note) => `${name}: ${note}`);
  for (const note of [...covered, ...clusterNote(report), ...untried, ...divergence]) onNote?.(note);
  return null;
}

/** Repeats the saved run, and if that passes, tries `runs` variations of its faults. */
async function trySaved(file: string, runs: number, runner: TrialRunner, page: string): Promise<string | null> {
  const failure = await readFailure(file);
  const saved = await runner.run({ trial: failure });
  const varied =
    saved.verdict.outcome === 'violated' ? null : await searchVariations(failure, null, runner, { runs }, saved);
  if (varied?.failing === null) return varied.undecided.length === 0 ? null : `${file}: ${varied.result.text}`;
  const trial = varied?.failing ?? failure;
  const { verdict, trace } = varied?.run ?? saved;
  const violation = must(violationsOf(verdict)[0], 'a run that has failed has a violation');
  const { failed, recorded, notes } = await rerunFailure({ trial, trace, violation }, runner);
  return [
    ...notes,
    recorded?.log === undefined ? violation.text : traceOf(recorded.log, failed.violation).text,
    `The saved failure ${file} still fails.`,
    ...(recorded === null ? [] : pageLines(page, recorded)),
  ].join('\n');
}

/** A run that did not end has no page. */
function pageLines(page: string, { log, verdict }: RecordedTrial): readonly string[] {
  return log === undefined ? [] : [saveTracePage(page, () => recordedView(log, verdict))];
}
