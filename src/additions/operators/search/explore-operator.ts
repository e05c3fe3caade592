/**
 * The entry point of an operator test, for `exploreCrashes` and the CLI. It checks whether an operator in any language
 * survives crashes, refused requests, lost replies, dropped watch events, stale API servers and failovers. However the
 * search for such faults ends, its report and its files are written.
 */

import { writeFileSync } from 'node:fs';
import { timerDelayMs } from '../../../base/timer-limit.ts';
import { callWith } from '../../../lab/controllers/core/crash-report.ts';
import { type Failure, replayAdvice } from '../../../lab/engine/core/failure.ts';
import { requestFaults, type Trial } from '../../../lab/engine/core/trial.ts';
import { checkSavable, testOf, writeFailure } from '../../../lab/engine/failure-file.ts';
import { saveTracePage, tracePage } from '../../../lab/replay/trace-page.ts';
import { countText, errorText } from '../../../lab/reports/core/format.ts';
import type { LabReport } from '../../../lab/reports/core/report.ts';
import { prepareOutputFile } from '../../../platform/io/files/output-file.ts';
import { clearTimeout, setTimeout } from '../../../waiting/real-timers.ts';
import { junitText } from '../core/junit.ts';
import { type OperatorResult, operatorReport, type ProgramReport, type Searched } from '../core/operator-report.ts';
import { operatorView } from '../core/operator-view.ts';
import type { OperatorSetup } from '../process/run-context.ts';
import { scenarioItems } from '../process/scenario.ts';
import { setupOf } from '../process/setup.ts';
import { completeProgramOptions, type ProgramCrashOptions, type ProgramModuleOptions } from '../program-options.ts';
import { OperatorSearch } from './operator-search.ts';

type Given = ProgramCrashOptions | ProgramModuleOptions;

/** What the library and the CLI do differently. */
export interface Presenter {
  /** Returns the call or the command that repeats some faults, or null if only the failure file can. */
  readonly repeat: (faults: string) => string | null;
  /** Returns the line that says how to replay a failure file. */
  readonly replay: (file: string) => string;
  /** Gets the report before the clusters have ended, because a kill can follow a signal within seconds. */
  readonly show?: (report: ProgramReport) => void;
}

/** Options that concern a whole search, and not the run of one failure. Files of 0.3.0 have `minutesMax`. */
const ofSearch = Object.fromEntries(
  ['signal', 'junitFile', 'searchFile', 'resume', 'shard', 'runsMax', 'minutes', 'minutesMax'].map((name) => [
    name,
    undefined,
  ]),
);

/**
 * Resolves with the report. Rejects with ClusterOptionsError if the operator cannot be run or fails without faults, and
 * with RangeError for an invalid `only`.
 */
export async function exploreOperator(
  given: Given,
  presenter: Presenter = { repeat: callWith, replay: replayAdvice },
): Promise<ProgramReport> {
  const options = await completeProgramOptions('module' in given ? given.module : null, given);
  const { failureFile, junitFile } = options;
  if (junitFile !== undefined) prepareOutputFile(junitFile);
  const writeJunit = (...parts: Parameters<typeof junitText>): void => {
    if (junitFile !== undefined) writeFileSync(junitFile, junitText(...parts));
  };
  // After a kill, CI must not find the file of an earlier search.
  writeJunit(['The search has not finished: it is still running, or its process was killed.']);
  let isReported = false;
  const conclude = (searched: Searched, setup: OperatorSetup): ProgramReport => {
    const { results } = searched.explored;
    const first = results.find(({ failed }) => failed > 1);
    const file =
      failureFile === undefined || first === undefined ? null : saveFailure(failureFile, first, given, setup);
    const plain = operatorReport(searched, presenter.repeat);
    const view = first === undefined ? null : operatorView(first);
    const advice =
      file === null ? [] : [...(view === null ? [] : [saveTracePage(file, () => view)]), presenter.replay(file)];
    const report = { ...plain, text: [plain.text, ...advice].join('\n') };
    writeJunit(report.doubts, results, searched.untried);
    isReported = true;
    presenter.show?.(report);
    return report;
  };
  try {
    if (failureFile !== undefined) checkSavable(failureFile, given);
    return await searchWith(options, testOf(given as object).module, false, conclude);
  } catch (error) {
    if (!isReported) writeJunit([errorText(error)]);
    throw error;
  }
}

/**
 * Runs the operator of a failure file again, until it has failed twice or has run three times. The report has a page if
 * a run has failed.
 */
export async function replayProgram(
  failure: Failure,
  again: string,
  signal: AbortSignal,
): Promise<ProgramReport & LabReport> {
  const kept = Object.entries(failure.options).filter(([name]) => !(name in ofSearch));
  const given = { ...Object.fromEntries(kept), only: requestFaults(failure).join(', then '), signal };
  const options = await completeProgramOptions(failure.module, given);
  return searchWith(options, failure.module, true, (searched) => {
    const report = operatorReport(searched, () => again);
    const counts = searched.explored.results.map(({ failed, runs }) => `It failed again in ${failed} of ${runs} runs.`);
    const [view] = searched.explored.results.map(operatorView);
    return { ...report, text: [report.text, ...counts].join('\n'), ...(view && { toHtml: () => tracePage(view) }) };
  });
}

/** Runs a search within its time limit. `conclude` is called before the clusters have ended. */
async function searchWith(
  options: ProgramCrashOptions,
  module: string | null,
  isReplay: boolean,
  conclude: (searched: Searched, setup: OperatorSetup) => ProgramReport,
): Promise<ProgramReport> {
  const { minutes = 60 } = options;
  const limit = new AbortController();
  const reason = `at its time limit of ${countText(minutes, 'minute')}`;
  const timer = setTimeout(() => limit.abort(reason), timerDelayMs(minutes * 60_000));
  const signal = AbortSignal.any([limit.signal, ...(options.signal ? [options.signal] : [])]);
  let search: OperatorSearch | null = null;
  try {
    const setup = await setupOf({ ...options, signal });
    search = new OperatorSearch(options, setup, module, isReplay);
    const report = conclude(await search.run(), setup);
    if (report.doubts.length === 0) search.forget();
    return report;
  } finally {
    clearTimeout(timer);
    await search?.close();
  }
}

/** The file has the manifests themselves, and not their paths. */
function saveFailure(file: string, { faults, errors }: OperatorResult, given: Given, setup: OperatorSetup): string {
  const read = {
    scenario: given.scenario && scenarioItems(setup.scenario),
    prepare: given.prepare && setup.prepare,
    manifests: given.manifests && setup.manifests,
  };
  const trial: Trial = {
    seed: null,
    subject: 'program',
    ...testOf({ ...given, ...ofSearch, ...read } as object),
    steps: [{ request: faults }],
  };
  const violation = { claim: `program: it survives '${faults}'`, text: errors.join('; '), atMs: null, names: [] };
  return writeFailure(file, { trial, trace: null, violation });
}
