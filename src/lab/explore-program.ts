/**
 * Checks whether a program in any language survives crashes, lost answers, dropped watch events, stale API servers and
 * failovers. Runs the program through a scenario without faults, to learn what it asks for and how it ends. Then
 * repeats the scenario with faults, each time in a new cluster.
 */

import { manifestText } from '../cluster/options/manifest.ts';
import { ClusterOptionsError } from '../cluster/options/options.ts';
import { nodeSystem } from '../platform/cluster/node-system.ts';
import { system } from '../platform/system/system.ts';
import { callWith } from './core/crashes/crash-report.ts';
import { type Failure, replayAdvice } from './core/engine/failure.ts';
import { requestFaults, type Trial } from './core/engine/trial.ts';
import { chooseFaults, choosePairs } from './core/programs/choose-faults.ts';
import { comparisonWith } from './core/programs/end-state.ts';
import { obstacleTo, type ProgramFault, programGrammar } from './core/programs/program-fault.ts';
import { type ProgramReport, type ProgramResult, programReport } from './core/programs/program-report.ts';
import { completeOptions, type ProgramCrashOptions, type ProgramModuleOptions } from './crashes/options.ts';
import { explore } from './engine/explore.ts';
import { checkSavable, testOf, writeFailure } from './engine/failure-file.ts';
import { runWork } from './engine/run-trial.ts';
import { search } from './engine/search.ts';
import { ProgramRun } from './programs/program-run.ts';
import type { ProgramSetup } from './programs/run-context.ts';
import { readStep } from './programs/scenario.ts';

type Faults = readonly ProgramFault[];
type Given = ProgramCrashOptions | ProgramModuleOptions;
/** Returns the call or the command that repeats some faults. */
type Advice = (faults: string) => string;

/** A failure counts if it happens twice in this number of runs. */
const runsForFailure = 3;

/**
 * Resolves with the report. Rejects with ClusterOptionsError if the program cannot be run or fails without faults, and
 * with RangeError for an invalid `only`.
 */
export async function exploreProgram(given: Given, advice: Advice = callWith): Promise<ProgramReport> {
  const options = await completeOptions<ProgramCrashOptions>('program', 'module' in given ? given.module : null, given);
  const { failureFile } = options;
  if (failureFile === undefined) return exploreWith(options, advice, false);
  checkSavable(failureFile, given);
  const test = await savedTest(given);
  const report = await exploreWith(options, advice, false);
  if (report.failures[0] === undefined) return report;
  const { faults, errors } = report.failures[0];
  const trial: Trial = { seed: null, subject: 'program', ...test, steps: [{ request: faults }] };
  const violation = { claim: `program: it survives '${faults}'`, text: errors.join('; '), atMs: null, names: [] };
  const file = writeFailure(failureFile, { trial, trace: null, violation });
  return { ...report, text: `${report.text}\n${replayAdvice(file)}` };
}

/** Runs the program of a failure file again, until it has failed twice or has run three times. */
export async function replayProgram(failure: Failure, again: string, signal: AbortSignal): Promise<ProgramReport> {
  const given = { ...failure.options, only: requestFaults(failure).join(', then '), signal };
  return exploreWith(await completeOptions('program', failure.module, given), () => again, true);
}

/** Returns the test for a failure file, which has the manifests themselves and not their paths. */
async function savedTest({ signal: _signal, ...given }: Given): Promise<Pick<Trial, 'module' | 'options'>> {
  const texts = async (manifests: unknown): Promise<unknown> =>
    Array.isArray(manifests)
      ? Promise.all(manifests.map(async (each) => `${await manifestText(each, nodeSystem)}\n`))
      : undefined;
  return testOf({ ...given, scenario: await texts(given.scenario), prepare: await texts(given.prepare) } as object);
}

async function exploreWith(options: ProgramCrashOptions, advice: Advice, isReplay: boolean): Promise<ProgramReport> {
  const { only, signal, runsMax = 100, minutesMax = 10, minutes = minutesMax, faultsPerRun = 1, onProgress } = options;
  const endMs = performance.now() + minutes * 60_000;
  const first = await firstSetup(options);
  const obstacle = (fault: ProgramFault): string | null =>
    obstacleTo(fault, first.replicas, first.cluster.masters ?? 1, system.hasSignals);
  const chosen = only === undefined ? null : programGrammar.parse(only);
  const impossible = chosen?.find(obstacle);
  if (impossible !== undefined)
    throw new ClusterOptionsError(`'${programGrammar.text([impossible])}' ${obstacle(impossible)}`);
  const baseline = await runWithoutFaults(first);
  const paced = { ...first, busyMs: baseline.busyMs };
  const setup = options.check === undefined ? await withComparison(paced, baseline) : paced;
  const possible = (all: readonly Faults[]): readonly Faults[] => all.filter((faults) => !faults.some(obstacle));
  const pairs = (results: readonly ProgramResult[]): readonly Faults[] => {
    const singles = results.flatMap(({ isHit, faults, record }) =>
      isHit ? programGrammar.parse(faults).map((fault) => ({ fault, record })) : [],
    );
    return possible(choosePairs(singles));
  };
  // Without a check, the objects are all that can go wrong.
  const isTestable = baseline.record.writes.length > 0 || options.check !== undefined;
  const singles = chosen === null ? chooseFaults(baseline.record).map((fault) => [fault]) : [chosen];
  const explored = await explore({
    run: (faults: Faults) => runRepeatedly(setup, faults, isReplay),
    hasFailed: ({ failed }) => failed > 0,
    singles: isTestable ? possible(singles) : [],
    pairs: faultsPerRun === 2 && chosen === null ? pairs : null,
    choose: (all, done) => all.slice(0, Math.max(0, runsMax - done)),
    // A failure that was being repeated at the signal is still reported.
    isOver: () => signal?.aborted === true || (chosen === null && performance.now() >= endMs),
    onProgress,
  });
  const report = programReport(baseline, { ...explored, isAborted: baseline.failed > 0 }, advice);
  const counts = explored.results.map(({ failed, runs }) => `It failed again in ${failed} of ${runs} runs.`);
  return isReplay ? { ...report, text: [report.text, ...counts].join('\n') } : report;
}

/** Returns the setup of the first run, which gives each step all the time that the program may take. */
async function firstSetup(options: ProgramCrashOptions): Promise<ProgramSetup> {
  const { program, replicas = 1, quietMs = 700, settleMs = 10_000, prepare = [], check, signal } = options;
  if (program.length === 0) throw new ClusterOptionsError('program must name a program, and not be empty');
  if (options.scenario.length === 0) throw new ClusterOptionsError('scenario must have at least one step');
  if (options.cluster?.simulated !== undefined)
    throw new ClusterOptionsError('a program needs a cluster on threads: remove `simulated` from `cluster`');
  const scenario = await Promise.all(options.scenario.map(readStep));
  const { makeCertificates } = await import('../platform/data-directory/certificates.ts');
  const certificates = await makeCertificates();
  const cluster = { ...options.cluster, masters: options.cluster?.masters ?? (replicas === 1 ? 1 : 3) };
  const busyMs = [0, ...scenario.map(() => settleMs)];
  const judge: ProgramSetup['judge'] = async (_changes, started) => {
    await check?.(started);
    return [];
  };
  return { program, replicas, scenario, prepare, quietMs, settleMs, signal, certificates, cluster, busyMs, judge };
}

/** Runs the scenario without faults a second time. Returns a setup whose runs must end as these two. */
async function withComparison(setup: ProgramSetup, baseline: ProgramResult): Promise<ProgramSetup> {
  const judging = (other: ProgramResult): ProgramSetup => {
    const compare = comparisonWith(baseline.changes, other.changes);
    return { ...setup, judge: async (changes) => compare(changes) };
  };
  // The second run gets time to catch up, because each difference that remains is ignored from now on.
  return judging(await runWithoutFaults({ ...judging(baseline), isLenient: true }));
}

async function runWithoutFaults(setup: ProgramSetup): Promise<ProgramResult> {
  const result = await runOnce(setup, []);
  const { errors, output, exits } = result;
  if (errors.length === 0 || setup.signal?.aborted === true) return result;
  const hint = 'If each replica needs a port of its own, write {replica} in an argument, as in :808{replica}.';
  const hints = setup.replicas > 1 && exits.length > 0 ? [hint] : [];
  const lines = [errors[0], ...output.map((line) => `  ${line}`), ...hints];
  throw new ClusterOptionsError(`without any fault, the run already fails: ${lines.join('\n')}`);
}

/**
 * Repeats a run that has failed, because processes never run twice in the same way. Resolves with null if the signal
 * has ended the first run.
 */
async function runRepeatedly(setup: ProgramSetup, faults: Faults, isReplay: boolean): Promise<ProgramResult | null> {
  const runs: ProgramResult[] = [];
  const failures = (): readonly ProgramResult[] => runs.filter(({ failed }) => failed > 0);
  await search({ next: () => faults }, (same) => runOnce(setup, same), {
    runsMax: runsForFailure,
    signal: setup.signal,
    isOver: () => failures().length > 1 || (runs[0]?.failed === 0 && !isReplay),
    onResult: (_faults, result) => runs.push(result),
  });
  const shown = failures()[0] ?? runs[0];
  return shown === undefined ? null : { ...shown, failed: failures().length, runs: runs.length };
}

function runOnce(setup: ProgramSetup, faults: Faults): Promise<ProgramResult> {
  return runWork(setup.cluster, (cluster) => new ProgramRun(setup, cluster, faults).run());
}
