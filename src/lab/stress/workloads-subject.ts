/**
 * Adapts a stress test (workloads and their options) to the lab's engine. The engine runs trials, which are single test
 * runs with a seed and faults, and calls what they test the subject. A trial may start only some layers of the cluster,
 * such as the store without Kubernetes.
 */

import { Cluster } from '../../cluster/cluster.ts';
import type { FaultName } from '../../cluster/faults/core/kinds.ts';
import { clusterOptions } from '../../cluster/options/core/table.ts';
import { type ClusterOptions, simulatesNetwork } from '../../cluster/options/options.ts';
import { type Layers, type Trial, withoutFaults } from '../engine/core/trial.ts';
import type { SubjectContext, SubjectResult, TrialSubject } from '../engine/subject.ts';
import type { ModuleForm } from '../user-code/test-module.ts';
import { withModule } from '../user-code/test-module.ts';
import { runInScope, type TestScope } from '../user-code/test-scope.ts';
import { bareVerdict } from './core/verdict.ts';
import { hasBuiltInWorkloads, mayLeaveOutLayers, noticingUse, withLayers } from './layers.ts';
import type { StressOptions } from './options.ts';
import { checkOptions } from './options.ts';
import { StressRun } from './run.ts';

interface SearchOptions {
  /** The run ends at its first violation, and leaves its objects behind. For `fuzz` and `score`. */
  readonly endsEarly?: boolean;
  /** The part of the cluster that runs. With this option, the result tells whether the test needs more. For `fuzz`. */
  readonly layers?: Layers;
  /**
   * Makes `fuzz` use the whole cluster in each run. By default, a test that uses only the store mostly runs on a single
   * store replica, whatever its `masters`.
   */
  readonly wholeCluster?: boolean;
  /**
   * The kinds of faults that `fuzz` must not inject, such as `['duplicate', 'reorder']` for actors that rely on
   * at-most-once, ordered delivery. `powerFailure` leaves out the kills of nodes, and keeps those of processes.
   */
  readonly excludeFaults?: readonly (FaultName | 'powerFailure')[];
}

export type TestOptions = StressOptions & ClusterOptions & SearchOptions;

const stressModule: ModuleForm = { needed: ['workloads', 'setup'], example: '{ masters: 3, workloads: [buy] }' };

/** Rejects with ClusterOptionsError for invalid options, and with FaultPlanError for an invalid plan. */
export async function workloadsSubject(trial: Trial): Promise<TrialSubject> {
  const options = await completeTest(trial.module, trial.options);
  checkOptions(options);
  const whole = clusterOptionsOf(options);
  const { layers } = options;
  if (layers === undefined || !mayLeaveOutLayers(whole, options))
    return { cluster: whole, run: (cluster, context) => runTest(cluster, options, context) };
  return { cluster: withLayers(whole, layers), run: (cluster, context) => runInLayers(cluster, options, context) };
}

function runTest(
  cluster: Cluster,
  test: TestOptions,
  { faults, signal, onFaultTime, onOperation, changesMessages, scope, moduleErrors$, trustsCluster }: SubjectContext,
): Promise<SubjectResult> {
  // A saved failure can have faults that the test has excluded since.
  const allowed = faults && withoutFaults(faults, test.excludeFaults, cluster.nodes());
  const trialFaults = allowed?.steps.length ? allowed : null;
  const run = new StressRun(cluster, test, {
    trialFaults,
    onFaultTime,
    onOperation,
    changesMessages,
    endsEarly: test.endsEarly ?? false,
    skipsAudit: trustsCluster === true && isOnlyAboutServices(test, cluster),
  });
  signal.addEventListener('abort', () => run.end());
  moduleErrors$?.subscribe((error) => run.takeUncaught(error));
  return runWorkloads(cluster, test, run, scope);
}

/** A test that plants bugs, or changes how the cluster decides, is about the cluster, too. */
function isOnlyAboutServices(test: TestOptions, { inspection }: Cluster): boolean {
  const { wholeCluster, bugs, readMode, scheduler, stages } = test;
  const isAboutCluster = [wholeCluster, bugs?.length, readMode, scheduler, stages].some(Boolean);
  return simulatesNetwork(inspection.options) && !isAboutCluster && !hasBuiltInWorkloads(test);
}

/** Ends the run as soon as the test uses a layer that is missing. */
async function runInLayers(cluster: Cluster, test: TestOptions, context: SubjectContext): Promise<SubjectResult> {
  const ended = new AbortController();
  context.signal.addEventListener('abort', () => ended.abort());
  let needsAllLayers = false;
  const spying = noticingUse(test, cluster, () => {
    needsAllLayers = true;
    if (test.layers !== 'all') ended.abort();
  });
  const result = await runTest(cluster, spying, { ...context, signal: ended.signal }).catch((error: unknown) => {
    if (!ended.signal.aborted) throw error;
    return { verdict: bareVerdict([], 0, 0) };
  });
  return { ...result, needsAllLayers };
}

export function runWorkloads(
  cluster: Cluster,
  options: StressOptions,
  run: StressRun,
  scope?: TestScope,
): Promise<SubjectResult> {
  const work = async (): Promise<SubjectResult> => ({ verdict: await run.run() });
  const hasOwnCode =
    scope !== undefined ||
    options.setup !== undefined ||
    options.workloads.some((each) => typeof (typeof each === 'object' ? each.run : each) === 'function');
  return hasOwnCode
    ? runInScope(
        cluster,
        { fakeTimers: options.fakeTimers, accept: options.accept, scope, onError: (error) => run.takeUncaught(error) },
        work,
      )
    : work();
}

export function clusterOptionsOf(test: TestOptions): ClusterOptions {
  return Object.fromEntries(Object.entries(test).filter(([name]) => name in clusterOptions));
}

/** Adds the options of a module to the given ones, which take precedence. Rejects with ClusterOptionsError. */
export async function completeTest(module: string | URL | null, given: Partial<TestOptions>): Promise<TestOptions> {
  const { faults, workloads = [], ...others } = await withModule<TestOptions>(module, given, stressModule);
  const merged = { workloads, ...others };
  // A search replaces the faults of a module by none. In a file, only null can say so.
  return faults === undefined || faults === null ? merged : { ...merged, faults };
}
