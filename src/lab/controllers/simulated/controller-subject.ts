/**
 * Adapts a user's controller test (setup, scenario and check) to the lab's engine. The engine runs trials, which are
 * single test runs with a seed and faults, and calls what they test the subject.
 */

import type { Cluster } from '../../../cluster/cluster.ts';
import { ClusterOptionsError } from '../../../cluster/options/options.ts';
import { clockOf, kindOf } from '../../common/attempt.ts';
import { untilSteady } from '../../common/steady.ts';
import type { Trial } from '../../engine/core/trial.ts';
import type { TrialSubject } from '../../engine/subject.ts';
import { controllerPath } from '../../replay/core/participants.ts';
import { errorText } from '../../reports/core/format.ts';
import { bareVerdict, type StressVerdict } from '../../stress/core/verdict.ts';
import { WorkloadInvariant } from '../../stress/core/workload-invariant.ts';
import { runInScope } from '../../user-code/test-scope.ts';
import { sourceOf } from '../../user-code/user-lines.ts';
import { crashGrammar } from '../core/crash-point.ts';
import type { CrashRun } from '../core/crash-report.ts';
import { type CrashOptions, completeOptions } from '../options.ts';
import { ControllerRun } from './controller-run.ts';
import { whileTakingUncaught } from './uncaught.ts';

type ScenarioResult = Pick<CrashRun, 'wrong' | 'source'> & { readonly isHit?: false };

/** A controller counts as settled after this time without a request. It is longer than the delay of a late watch. */
const quietMs = 2_000;
const checkRetryMs = 1_000;

/** Rejects with ClusterOptionsError for invalid options, and with RangeError for an invalid fault. */
export async function controllerSubject(trial: Trial): Promise<TrialSubject> {
  const options = await completeOptions(trial.module, trial.options);
  const isFunction = typeof options.controller === 'function';
  if (isFunction && (options.replicas ?? options.args) !== undefined)
    throw new ClusterOptionsError('replicas and args need a controller from defineController: remove them');
  const points = crashGrammar.faultsOf(trial);
  const errors: unknown[] = [];
  let running: ControllerRun | undefined;
  // An unhandled rejection counts as a failure of the controller, even if it comes from the code that loads its module.
  const onError = (error: unknown, rejected?: unknown): void =>
    rejected === undefined || running === undefined ? void errors.push(error) : running.fail(error);
  const explore: TrialSubject['run'] = async (cluster, { faults, addEvent }) => {
    const over = new AbortController();
    const failing = faults === null ? null : cluster.faults.run(faults, { signal: over.signal });
    // Its error is thrown after the run, and is not the controller's.
    failing?.catch(() => {});
    const controller = new ControllerRun(cluster, options, points, addEvent);
    await options.setup?.(cluster);
    // Replicas are actors, whose uncaught errors crash them.
    if (isFunction) running = controller;
    const runToEnd = (): Promise<ScenarioResult> => runScenario(options, cluster, controller);
    const result = await (isFunction ? whileTakingUncaught((error) => controller.fail(error), runToEnd) : runToEnd());
    // Must come before the stop of the cluster, which the controller would notice.
    controller.end();
    const { recorded: requests, isHit, steps } = controller;
    const run: CrashRun = { point: points[0] ?? null, points, isHit, steps, ...result };
    const verdict = crashVerdict(run, trial.seed ?? 0, cluster.nowMs());
    over.abort();
    await failing;
    if (errors.length > 0) throw errors[0];
    return { verdict, controller: { run, requests } };
  };
  return {
    cluster: { ...options.cluster, ...(options.bugs === undefined ? {} : { bugs: options.bugs }) },
    run: (cluster, context) =>
      runInScope(cluster, { ...context, fakeTimers: options.fakeTimers, accept: options.accept, onError }, () =>
        explore(cluster, context),
      ),
  };
}

/** Runs the scenario and the check. The check is repeated until it keeps passing. */
async function runScenario(
  options: CrashOptions,
  cluster: Cluster,
  controller: ControllerRun,
): Promise<ScenarioResult> {
  const { scenario, check, settleMs = 10_000 } = options;
  const resultOf = (run: (cluster: Cluster) => unknown): Promise<ScenarioResult & { readonly isTimeout?: boolean }> =>
    Promise.resolve(cluster)
      .then(run)
      .then(
        () => ({ wrong: null }),
        (error: unknown) => ({ wrong: errorText(error), source: sourceOf(error), isTimeout: kindOf(error) === 'late' }),
      );
  await controller.start();
  const { isTimeout, ...afterScenario } = await resultOf(scenario);
  // If the scenario failed during a long downtime, it needs the controller between its steps, so the fault does not
  // count. A takeover explains only a timeout.
  const isExcused = controller.lateMs > 0 && (controller.hasLongDowntime || isTimeout === true);
  if (afterScenario.wrong !== null && isExcused) return { wrong: null, isHit: false };
  if (afterScenario.wrong !== null) return { ...afterScenario, wrong: `the scenario failed: ${afterScenario.wrong}` };
  const deadlineMs = cluster.nowMs() + settleMs;
  const checkWhenSettled = async (): Promise<ScenarioResult> => {
    while ((controller.quietMs < quietMs && cluster.nowMs() < deadlineMs) || controller.lateMs > 0)
      // Rounds up to whole milliseconds. The clock has fractions, and a very short sleep would not advance it.
      await cluster.sleep(Math.ceil(Math.max(quietMs - controller.quietMs, controller.lateMs)));
    const { hotLoop } = controller;
    return hotLoop === null ? resultOf(check) : { wrong: hotLoop };
  };
  const pace = { withinMs: settleMs + controller.downtimeMs, pauseMs: checkRetryMs };
  return untilSteady(clockOf(cluster), checkWhenSettled, ({ wrong }) => wrong === null, pace);
}

/** Returns one run in the form of a stress run, which `replay` can explain. `endMs` is the time of the last check. */
function crashVerdict({ points, wrong, source }: CrashRun, seed: number, endMs: number): StressVerdict {
  const claim = points.length === 0 ? 'it works if nothing goes wrong' : `it survives '${crashGrammar.text(points)}'`;
  const invariant = new WorkloadInvariant('controller', claim, () => endMs);
  invariant.note(wrong, { names: [controllerPath], source });
  return bareVerdict([invariant.finding()], seed, endMs);
}
