/**
 * Checks whether a controller survives its own crashes. Runs a scenario once without faults. Then runs it again for
 * each request of the controller, with a crash or a failure at that request. Each run has a new simulated cluster with
 * the same seed, and ends with the user's check. It can also try pairs of faults.
 */

import { object } from '../../src/base/argument-checks.ts';
import { Random } from '../../src/base/random.ts';
import { type CrashPoint, crashGrammar, crashPoints, pointsAfter } from '../../src/tools/lab/crashes/crash-point.ts';
import { type CrashReport, crashReport } from '../../src/tools/lab/crashes/crash-report.ts';
import { replayAdvice } from '../../src/tools/lab/engine/failure.ts';
import type { Trial } from '../../src/tools/lab/engine/trial.ts';
import { violationsOf } from '../../src/tools/lab/engine/violation.ts';
import type { ProgramReport } from '../../src/tools/lab/programs/program-report.ts';
import { type CrashModuleOptions, type CrashOptions, completeOptions, givenCrashOptions } from './crashes/options.ts';
import { explore } from './engine/explore.ts';
import { checkSavable, testOf, writeFailure } from './engine/failure-file.ts';
import type { TrialResult } from './engine/run-trial.ts';
import { runTrial } from './engine/run-trial.ts';
import { exploreProgram } from './explore-program.ts';
import { checkArguments } from './lab-calls.ts';
import type { ProgramCrashOptions, ProgramModuleOptions } from './programs/options.ts';

const pairsMaxUsual = 500;

/**
 * Resolves with the report. Rejects with ClusterOptionsError for invalid options of the cluster, and with RangeError
 * for an invalid `only`. With `program`, tests a program in any language on real threads, instead of a controller in
 * simulation.
 * @example await exploreCrashes({ program: ['./manager'], scenario: ['create.yaml', 'delete.yaml'] });
 */
export function exploreCrashes(options: ProgramCrashOptions | ProgramModuleOptions): Promise<ProgramReport>;
export function exploreCrashes(options: CrashModuleOptions): Promise<CrashReport>;
export function exploreCrashes(options: CrashOptions): Promise<CrashReport>;
export async function exploreCrashes(
  options: CrashOptions | CrashModuleOptions | ProgramCrashOptions | ProgramModuleOptions,
): Promise<CrashReport | ProgramReport> {
  checkArguments({ options: [options, object()] });
  if ('program' in options) return exploreProgram(options);
  return exploreController(options);
}

type ControllerResult = NonNullable<TrialResult['controller']>;

async function exploreController(given: CrashOptions | CrashModuleOptions): Promise<CrashReport> {
  checkArguments({ options: [given, givenCrashOptions] });
  const { failureFile } = given;
  if (failureFile !== undefined) checkSavable(failureFile, given);
  const options = await completeOptions('module' in given ? given.module : null, given);
  const seed = options.cluster?.simulated?.seed ?? 1;
  const warnings = new Set<string>();
  const explored = await exploreWith(options, seed, (warning) => warnings.add(`warning: ${warning}`));
  const report = { ...explored, text: [explored.text, ...warnings].join('\n') };
  const [shortest] = report.failures;
  if (failureFile === undefined || shortest === undefined || !('module' in given)) return report;
  // The file needs the trace of a run with a new instance of the module.
  const trial: Trial = { seed, subject: 'controller', ...testOf(given), steps: crashGrammar.stepsOf(shortest.points) };
  const { verdict, trace } = await runTrial(trial);
  const [violation] = violationsOf(verdict);
  if (violation === undefined) return report;
  return { ...report, text: `${report.text}\n${replayAdvice(writeFailure(failureFile, { trial, trace, violation }))}` };
}

async function exploreWith(options: CrashOptions, seed: number, warn: (text: string) => void): Promise<CrashReport> {
  const { faultsPerRun = 1, pairsMax = pairsMaxUsual, only, onProgress } = options;
  const runOne = async (points: readonly CrashPoint[]): Promise<ControllerResult> => {
    const trial: Trial = {
      seed,
      subject: 'controller',
      module: null,
      options: { ...options },
      steps: crashGrammar.stepsOf(points),
    };
    const { controller, verdict } = await runTrial(trial);
    if (verdict.warning !== undefined) warn(verdict.warning);
    const run = { point: points[0] ?? null, points, isHit: true, steps: [], wrong: verdict.text };
    // A flood of messages ends a run before the controller is judged.
    return controller ?? { run, requests: { requests: [], watches: [] } };
  };
  if (only !== undefined) return crashReport([(await runOne(crashGrammar.parse(only))).run], seed);
  const plain = await runOne([]);
  const pairs = (singles: readonly ControllerResult[]): readonly (readonly CrashPoint[])[] =>
    singles.flatMap(({ run: { points, isHit }, requests }) =>
      isHit ? pointsAfter(points, plain.requests, requests).map((second) => [...points, second]) : [],
    );
  const { results, omitted } = await explore({
    run: runOne,
    hasFailed: ({ run }) => run.wrong !== null,
    // A scenario that fails without faults says nothing about crashes.
    singles: plain.run.wrong === null ? crashPoints(plain.requests).map((point) => [point]) : [],
    pairs: faultsPerRun === 2 ? pairs : null,
    choose: (all, done) =>
      done === 0 || all.length <= pairsMax ? all : new Random(seed, 'pairs').shuffle(all).slice(0, pairsMax),
    onProgress,
  });
  return crashReport(
    [plain, ...results].map(({ run }) => run),
    seed,
    omitted,
  );
}
