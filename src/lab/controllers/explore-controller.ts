/**
 * Checks whether a controller survives its own crashes. Runs a scenario once without faults. Then runs it again for
 * each request of the controller, with a crash or a failure at that request. Each run has a new simulated cluster with
 * the same seed, and ends with the user's check. It can also try pairs of faults.
 */

import { Random } from '../../base/random.ts';
import { replayAdvice } from '../engine/core/failure.ts';
import type { Trial } from '../engine/core/trial.ts';
import { violationsOf } from '../engine/core/violation.ts';
import { explore } from '../engine/explore.ts';
import { checkSavable, testOf, writeFailure } from '../engine/failure-file.ts';
import { runTrial, type TrialResult } from '../engine/run-trial.ts';
import { profileNote } from '../reports/core/format.ts';
import { escapesOf } from '../stress/core/leaks.ts';
import { type CrashPoint, crashGrammar, crashPoints, pointsAfter } from './core/crash-point.ts';
import { type CrashReport, crashReport } from './core/crash-report.ts';
import { type CrashModuleOptions, type CrashOptions, completeOptions } from './options.ts';

type Points = readonly CrashPoint[];
type ControllerResult = TrialResult & NonNullable<TrialResult['controller']> & { readonly trial: Trial };

/** See `exploreCrashes`. */
export async function exploreController(given: CrashOptions | CrashModuleOptions): Promise<CrashReport> {
  const test = testOf(given as CrashModuleOptions);
  const options = await completeOptions(test.module, given);
  const { cluster, faultsPerRun = 1, pairsMax = 500, only, onProgress } = options;
  const { failureFile } = given;
  if (failureFile !== undefined) checkSavable(failureFile, given);
  const seed = cluster?.simulated?.seed ?? 1;
  const runWith = (points: Points): Promise<ControllerResult> => runController({ seed, ...test }, points);
  const first = await runWith(only === undefined ? [] : crashGrammar.parse(only));
  const pairs = (singles: readonly ControllerResult[]): readonly Points[] =>
    singles.flatMap(({ run: { points, isHit }, requests }) =>
      isHit ? pointsAfter(points, first.requests, requests).map((second) => [...points, second]) : [],
    );
  const { results, omitted } = await explore({
    run: runWith,
    hasFailed: ({ run }) => run.wrong !== null,
    // If the scenario fails even without faults, injecting faults would show nothing.
    singles: only === undefined && first.run.wrong === null ? crashPoints(first.requests).map((point) => [point]) : [],
    pairs: faultsPerRun === 2 ? pairs : null,
    choose: (all, done) =>
      done === 0 || all.length <= pairsMax ? all : new Random(seed, 'pairs').shuffle(all).slice(0, pairsMax),
    onProgress,
  });
  const byRun = new Map([first, ...results].map((result) => [result.run, result]));
  const escapes = new Set([...byRun.values()].flatMap(({ verdict }) => escapesOf(verdict)));
  const report = crashReport([...byRun.keys()], seed, omitted, [...escapes]);
  const lines = [report.text, profileNote([first.verdict.profile])];
  const shortest = report.failures[0] && byRun.get(report.failures[0]);
  const violation = shortest && violationsOf(shortest.verdict)[0];
  if (failureFile !== undefined && shortest !== undefined && violation !== undefined)
    lines.push(replayAdvice(writeFailure(failureFile, { violation, ...shortest })));
  return { ...report, text: lines.join('\n') };
}

async function runController(test: Omit<Trial, 'subject' | 'steps'>, points: Points): Promise<ControllerResult> {
  const trial: Trial = { ...test, subject: 'controller', steps: crashGrammar.stepsOf(points) };
  const result = await runTrial(trial);
  // A flood of messages ends a run before the controller is judged.
  const run = { point: points[0] ?? null, points, isHit: true, steps: [], wrong: result.verdict.text };
  return { trial, ...result, ...(result.controller ?? { run, requests: { requests: [], watches: [] } }) };
}
