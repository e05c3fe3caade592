/** Workloads as the subject of a trial. */

import { Cluster } from '../../cluster/cluster.ts';
import { clusterOptions } from '../../cluster/core/options/table.ts';
import type { ClusterOptions } from '../../cluster/options/options.ts';
import type { Trial } from '../core/engine/trial.ts';
import type { SubjectResult, TrialSubject } from '../subject.ts';
import type { ModuleForm } from '../test-module.ts';
import { withModule } from '../test-module.ts';
import { withTimers } from '../timers/with-timers.ts';
import type { StressOptions } from './options.ts';
import { checkOptions } from './options.ts';
import { StressRun } from './run.ts';

interface SearchOptions {
  /** The run ends at its first violation, and leaves its objects behind. For `fuzz` and `score`. */
  readonly endsEarly?: boolean;
}

export type TestOptions = StressOptions & ClusterOptions & SearchOptions;

const stressModule: ModuleForm = { needed: ['workloads', 'setup'], example: '{ masters: 3, workloads: [buy] }' };

/** Rejects with ClusterOptionsError for invalid options, and with FaultPlanError for an invalid plan. */
export async function workloadsSubject(trial: Trial): Promise<TrialSubject> {
  const options = await completeTest(trial.module, trial.options);
  checkOptions(options);
  return {
    cluster: clusterOptionsOf(options),
    run: (cluster, { faults, signal }) => {
      const run = new StressRun(cluster, options, { placed: faults, endsEarly: options.endsEarly ?? false });
      signal.addEventListener('abort', () => run.end());
      return runWorkloads(cluster, options, run);
    },
  };
}

export function runWorkloads(cluster: Cluster, options: StressOptions, run: StressRun): Promise<SubjectResult> {
  const work = async (): Promise<SubjectResult> => ({ verdict: await run.run() });
  const hasOwnCode =
    options.setup !== undefined ||
    options.workloads.some((each) => typeof (typeof each === 'object' ? each.run : each) === 'function');
  return hasOwnCode ? withTimers(cluster, options.fakeTimers ?? false, work) : work();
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
