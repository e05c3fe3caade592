/**
 * Checks whether a controller survives its own crashes. Runs a scenario once without faults. Then runs it again for
 * each request of the controller, with a crash or a failure at that request. Each run has a new simulated cluster with
 * the same seed, and ends with the user's check. It can also try pairs of faults.
 */

import { object } from '../../../src/base/argument-checks.ts';
import { Random } from '../../../src/base/random.ts';
import {
  type CrashPoint,
  crashPoints,
  parseSchedule,
  pointsAfter,
} from '../../../src/tools/lab/crashes/crash-point.ts';
import { type CrashReport, crashReport } from '../../../src/tools/lab/crashes/crash-report.ts';
import { replayAdvice } from '../../../src/tools/lab/engine/failure.ts';
import type { ProgramReport } from '../../../src/tools/lab/programs/program-report.ts';
import { prepareOutputFile } from '../../io/output-file.ts';
import { checkPlain, plainOptions } from '../engine/failure-file.ts';
import { checkArguments, givenCrashOptions } from '../lab-calls.ts';
import { exploreProgram, type ProgramCrashOptions } from '../programs/explore-program.ts';
import { type CrashModuleOptions, type CrashOptions, completeOptions } from './options.ts';
import { saveCrashes } from './repeat-crashes.ts';
import { type Outcome, runOnce } from './run-once.ts';
import { inTurn } from './uncaught.ts';

const pairsMaxUsual = 500;

/**
 * Resolves with the report. Rejects with ClusterOptionsError for invalid options of the cluster, and with RangeError
 * for an invalid `only`. With `program`, tests a program in any language on real threads, instead of a controller in
 * simulation.
 */
export function exploreCrashes(options: ProgramCrashOptions): Promise<ProgramReport>;
export function exploreCrashes(options: CrashModuleOptions): Promise<CrashReport>;
export function exploreCrashes(options: CrashOptions): Promise<CrashReport>;
export async function exploreCrashes(
  options: CrashOptions | CrashModuleOptions | ProgramCrashOptions,
): Promise<CrashReport | ProgramReport> {
  checkArguments({ options: [options, object()] });
  if ('program' in options) return exploreProgram(options);
  return inTurn(() => exploreAndSave(options));
}

async function exploreAndSave(given: CrashOptions | CrashModuleOptions): Promise<CrashReport> {
  checkArguments({ options: [given, givenCrashOptions] });
  const { failureFile } = given;
  if (failureFile !== undefined) {
    checkPlain(plainOptions(given));
    prepareOutputFile(failureFile);
  }
  const options = await completeOptions(given);
  const seed = options.cluster?.simulated?.seed ?? 1;
  const report = await explore(options, seed);
  const [shortest] = report.failures;
  if (failureFile === undefined || shortest === undefined || !('module' in given)) return report;
  const file = await saveCrashes(failureFile, given, shortest.points, seed);
  return { ...report, text: `${report.text}\n${replayAdvice(file)}` };
}

async function explore(options: CrashOptions, seed: number): Promise<CrashReport> {
  const { faultsPerRun = 1, pairsMax = pairsMaxUsual } = options;
  if (options.only !== undefined) {
    return crashReport([(await runOnce(options, parseSchedule(options.only), seed)).run], seed);
  }
  const plain = await runOnce(options, [], seed);
  // A scenario that fails without faults says nothing about crashes.
  const points = plain.run.wrong === null ? crashPoints(plain.asked) : [];
  const singles = await runAll(
    options,
    points.map((point) => [point]),
    seed,
  );
  const runs = [plain, ...singles].map(({ run }) => run);
  // The shortest failing schedule is found. Longer ones would fail for the same reason.
  if (faultsPerRun === 1 || runs.some(({ wrong }) => wrong !== null)) return crashReport(runs, seed);
  const pairs = singles.flatMap(({ run: { point, isHit }, asked }) =>
    point === null || !isHit ? [] : pointsAfter([point], plain.asked, asked).map((second) => [point, second]),
  );
  const chosen = pairs.length <= pairsMax ? pairs : new Random(seed, 'pairs').shuffle(pairs).slice(0, pairsMax);
  const doubles = await runAll(options, chosen, seed);
  return crashReport([...runs, ...doubles.map(({ run }) => run)], seed, pairs.length - chosen.length);
}

async function runAll(
  options: CrashOptions,
  schedules: readonly (readonly CrashPoint[])[],
  seed: number,
): Promise<readonly Outcome[]> {
  const outcomes: Outcome[] = [];
  for (const schedule of schedules) {
    options.onProgress?.({ done: outcomes.length, points: schedules.length });
    outcomes.push(await runOnce(options, schedule, seed));
  }
  return outcomes;
}
