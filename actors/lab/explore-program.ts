/**
 * Checks whether a program in any language survives crashes, lost answers, dropped watch events, stale API servers and
 * failovers. Runs the program through a scenario without faults, to learn what it asks for and how it ends. Then
 * repeats the scenario with faults, each time in a new cluster.
 */

import { type Failure, replayAdvice } from '../../src/tools/lab/engine/failure.ts';
import { requestFaults, type Trial } from '../../src/tools/lab/engine/trial.ts';
import { chooseFaults, choosePairs, chooseStaleServers } from '../../src/tools/lab/programs/choose-faults.ts';
import { comparisonWith } from '../../src/tools/lab/programs/end-state.ts';
import { obstacleTo, type ProgramFault, programGrammar } from '../../src/tools/lab/programs/program-fault.ts';
import { type ProgramReport, type ProgramResult, programReport } from '../../src/tools/lab/programs/program-report.ts';
import { manifestText } from '../cluster/options/manifest.ts';
import { ClusterOptionsError } from '../cluster/options/options.ts';
import { system } from '../system/system.ts';
import { explore } from './engine/explore.ts';
import { checkSavable, testOf, writeFailure } from './engine/failure-file.ts';
import { runTrial } from './engine/run-trial.ts';
import { search } from './engine/search.ts';
import { checkArguments } from './lab-calls.ts';
import type { ProgramCrashOptions, ProgramModuleOptions } from './programs/options.ts';
import { programOptions } from './programs/options.ts';
import type { ProgramSetup } from './programs/program-subject.ts';
import { readStep } from './programs/scenario.ts';
import { withModule } from './test-module.ts';

type Faults = readonly ProgramFault[];
type Given = ProgramCrashOptions | ProgramModuleOptions;

/** A failure counts if it happens twice in this number of runs. */
const runsForFailure = 3;

/**
 * Resolves with the report. Rejects with ClusterOptionsError if the program cannot be run or fails without faults, and
 * with RangeError for an invalid `only`. `advice` returns the call or the command that repeats some faults.
 */
export async function exploreProgram(
  given: Given,
  advice = (faults: string): string => `exploreCrashes({ ..., only: '${faults}' })`,
): Promise<ProgramReport> {
  const options = await completeOptions(given);
  const { failureFile } = options;
  if (failureFile !== undefined) checkSavable(failureFile, given);
  const test = failureFile === undefined ? null : await savedTest(given);
  const { baseline, results, omitted } = await exploreWith(options, false);
  const report = programReport(baseline, results, omitted, advice);
  const [first] = report.failures;
  if (failureFile === undefined || test === null || first === undefined) return report;
  const trial: Trial = {
    seed: null,
    subject: 'program',
    ...test,
    steps: programGrammar.stepsOf(programGrammar.parse(first.faults)),
  };
  const violation = { claim: `program: it survives '${first.faults}'`, text: first.errors.join('; '), atMs: null };
  const file = writeFailure(failureFile, { trial, trace: null, violation: { ...violation, names: [] } });
  return { ...report, text: `${report.text}\n${replayAdvice(file)}` };
}

/** Runs the program of a failure file again, until it has failed twice or has run three times. */
export async function replayProgram(failure: Failure, again: string, signal: AbortSignal): Promise<ProgramReport> {
  const { module } = failure;
  const given = { ...failure.options, ...(module && { module }), only: requestFaults(failure).join(', then '), signal };
  const { baseline, results, omitted } = await exploreWith(await completeOptions(given as unknown as Given), true);
  const report = programReport(baseline, results, omitted, () => again);
  const counts = results.map(({ failed, runs }) => `It failed again in ${failed} of ${runs} runs.`);
  return { ...report, text: [report.text, ...counts].join('\n') };
}

async function completeOptions(given: Given): Promise<ProgramCrashOptions> {
  const form = { needed: ['scenario', 'prepare', 'check'], example: '{ scenario, check }' };
  const options = await withModule<ProgramCrashOptions>('module' in given ? given.module : null, given, form);
  checkArguments({ options: [options, programOptions] });
  return options;
}

/** Returns the test for a failure file, which has the manifests themselves and not their paths. */
async function savedTest({ signal: _signal, ...given }: Given): Promise<Pick<Trial, 'module' | 'options'>> {
  const texts = async (manifests: unknown): Promise<unknown> =>
    Array.isArray(manifests) ? Promise.all(manifests.map(async (each) => `${await manifestText(each)}\n`)) : undefined;
  return testOf({ ...given, scenario: await texts(given.scenario), prepare: await texts(given.prepare) } as object);
}

async function exploreWith(
  options: ProgramCrashOptions,
  isReplay: boolean,
): Promise<{ baseline: ProgramResult; results: readonly ProgramResult[]; omitted: number }> {
  const { only, signal, runsMax = 100, minutesMax = 10, minutes = minutesMax, faultsPerRun = 1, onProgress } = options;
  const endMs = performance.now() + minutes * 60_000;
  const first = await firstSetup(options);
  const obstacle = (fault: ProgramFault): string | null =>
    obstacleTo(fault, first.replicas, first.cluster.masters ?? 1, system.hasSignals);
  const chosen = only === undefined ? null : programGrammar.parse(only);
  const impossible = chosen?.find((fault) => obstacle(fault) !== null);
  if (impossible !== undefined)
    throw new ClusterOptionsError(`'${programGrammar.text([impossible])}' ${obstacle(impossible)}`);
  const { baseline, setup } = await learn(first, options.check !== undefined);
  const { record } = baseline;
  const possible = (all: readonly Faults[]): readonly Faults[] =>
    all.filter((faults) => faults.every((fault) => obstacle(fault) === null));
  const pairs = (results: readonly ProgramResult[]): readonly Faults[] => {
    const singles = results.flatMap((result) =>
      result.isTriggered ? programGrammar.parse(result.faults).map((fault) => ({ fault, record: result.record })) : [],
    );
    return possible([...chooseStaleServers(record).map((fault) => [fault]), ...choosePairs(singles)]);
  };
  // Without a check, the objects are all that can go wrong.
  const isTestable = record.writes.length > 0 || options.check !== undefined;
  const explored = await explore({
    run: (faults: Faults) => runRepeatedly(setup, faults, isReplay),
    hasFailed: ({ failed }) => failed > 0,
    singles: isTestable ? possible(chosen === null ? chooseFaults(record).map((fault) => [fault]) : [chosen]) : [],
    pairs: faultsPerRun === 2 && chosen === null ? pairs : null,
    choose: (all, done) => all.slice(0, Math.max(0, runsMax - done)),
    // A failure that was being repeated at the signal is still reported.
    isOver: () => signal?.aborted === true || (chosen === null && performance.now() >= endMs),
    onProgress,
  });
  return { baseline, ...explored };
}

/** Returns the setup of the first run, which gives each step all the time that the program may take. */
async function firstSetup(options: ProgramCrashOptions): Promise<ProgramSetup> {
  const { program, replicas = 1, quietMs = 700, settleMs = 10_000, prepare = [], check, signal } = options;
  if (program.length === 0) throw new ClusterOptionsError('program must name a program, and not be empty');
  if (options.scenario.length === 0) throw new ClusterOptionsError('scenario must have at least one step');
  if (options.cluster?.simulated !== undefined)
    throw new ClusterOptionsError('a program needs a cluster on threads: remove `simulated` from `cluster`');
  const scenario = await Promise.all(options.scenario.map(readStep));
  const { makeCertificates } = await import('../cluster/folder/certificates.ts');
  const certificates = await makeCertificates();
  const cluster = { ...options.cluster, masters: options.cluster?.masters ?? (replicas === 1 ? 1 : 3) };
  const busyMs = [0, ...scenario.map(() => settleMs)];
  const judge: ProgramSetup['judge'] = (_changes, started) =>
    Promise.resolve(started)
      .then(check)
      .then(() => []);
  return { program, replicas, scenario, prepare, quietMs, settleMs, signal, certificates, cluster, busyMs, judge };
}

/** Runs the scenario without faults, to learn how long its steps take and, without a check, how it should end. */
async function learn(
  first: ProgramSetup,
  hasCheck: boolean,
): Promise<{ baseline: ProgramResult; setup: ProgramSetup }> {
  const baseline = await runWithoutFaults(first);
  const paced = { ...first, busyMs: baseline.busyMs };
  if (hasCheck) return { baseline, setup: paced };
  const judging = (other: ProgramResult): ProgramSetup => {
    const compare = comparisonWith(baseline.changes, other.changes);
    return { ...paced, judge: async (changes) => compare(changes) };
  };
  // The second run gets time to catch up, because each difference that remains is ignored from now on.
  return { baseline, setup: judging(await runWithoutFaults({ ...judging(baseline), isLenient: true })) };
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

async function runOnce(setup: ProgramSetup, faults: Faults): Promise<ProgramResult> {
  const trial: Trial = {
    seed: null,
    subject: 'program',
    module: null,
    options: { ...setup },
    steps: programGrammar.stepsOf(faults),
  };
  return (await runTrial(trial)).program as ProgramResult;
}
