/** A controller with its scenario as the subject of a trial. */

import { pointsOf } from '../../../src/tools/lab/crashes/crash-point.ts';
import type { CrashRun } from '../../../src/tools/lab/crashes/crash-report.ts';
import { crashVerdict } from '../../../src/tools/lab/crashes/crash-verdict.ts';
import type { Trial } from '../../../src/tools/lab/engine/trial.ts';
import { Cluster } from '../../cluster/cluster.ts';
import type { TrialSubject } from '../subject.ts';
import { withTimers } from '../timers/with-timers.ts';
import { ControllerRun } from './controller-run.ts';
import type { CrashOptions } from './options.ts';
import { completeOptions } from './options.ts';
import { inTurn, whileTakingUncaught } from './uncaught.ts';

/** A controller without requests for this time is done. It is longer than the delay of a late watch. */
const quietMs = 2_000;
const checkAgainMs = 1_000;

/** Rejects with ClusterOptionsError for invalid options, and with RangeError for an invalid fault. */
export async function controllerSubject(trial: Trial): Promise<TrialSubject> {
  const { module, seed } = trial;
  const given = trial.options as Partial<CrashOptions>;
  const options = await completeOptions(module === null ? (given as CrashOptions) : { ...given, module });
  const points = pointsOf(trial);
  const explore: TrialSubject['run'] = async (cluster, { faults, tell }) => {
    const over = new AbortController();
    const failing = faults === null ? null : cluster.faults.run(faults, { signal: over.signal });
    // Its error is thrown after the run, and is not the controller's.
    failing?.catch(() => {});
    const controller = new ControllerRun(cluster, options.controller, points, tell);
    const wrong = await inTurn(() => runScenario(options, cluster, controller));
    const { requests, isHit, steps } = controller;
    const run: CrashRun = { point: points[0] ?? null, points, isHit, steps, wrong };
    const verdict = crashVerdict(run, seed ?? 0, cluster.nowMs());
    over.abort();
    await failing;
    return { verdict, controller: { run, requests } };
  };
  return {
    cluster: { ...options.cluster, ...(options.bugs === undefined ? {} : { bugs: options.bugs }) },
    run: (cluster, context) => withTimers(cluster, options.fakeTimers ?? false, () => explore(cluster, context)),
  };
}

/** Resolves with the error of the scenario or of the check, or null. */
async function runScenario(options: CrashOptions, cluster: Cluster, controller: ControllerRun): Promise<string | null> {
  await options.prepare?.(cluster);
  const wrong = await whileTakingUncaught(
    (error) => controller.fail(error),
    async () => {
      controller.start();
      const failure = await failureOf('the scenario failed: ', () => options.scenario(cluster));
      return failure ?? judge(options, cluster, controller);
    },
  );
  // Must come before the stop of the cluster, which the controller would notice.
  controller.end();
  return wrong;
}

/**
 * Waits until the controller is done, and returns the error of the check, or null. While the check fails, the
 * controller gets more time.
 */
async function judge(
  { check, settleMs = 10_000 }: CrashOptions,
  cluster: Cluster,
  controller: ControllerRun,
): Promise<string | null> {
  const deadlineMs = cluster.nowMs() + settleMs;
  for (;;) {
    while (controller.quietMs < quietMs && cluster.nowMs() < deadlineMs)
      // Rounds up to whole milliseconds. The clock has fractions, and a very short sleep would not advance it.
      await cluster.sleep(Math.ceil(quietMs - controller.quietMs));
    const wrong = await failureOf('', () => check(cluster));
    if (wrong === null || cluster.nowMs() >= deadlineMs) return wrong;
    await cluster.sleep(checkAgainMs);
  }
}

async function failureOf(prefix: string, run: () => unknown): Promise<string | null> {
  try {
    await run();
    return null;
  } catch (error: unknown) {
    return `${prefix}${error instanceof Error ? error.message : String(error)}`;
  }
}
