/** Workloads as the subject of a trial. */

import type { Trial } from '../../../src/tools/lab/engine/trial.ts';
import { clusterOptions } from '../../../src/tools/options/table.ts';
import type { ClusterOptions } from '../../cluster/options/options.ts';
import type { TrialSubject } from '../subject.ts';
import type { ModuleForm } from '../test-module.ts';
import { importOptions } from '../test-module.ts';
import type { StressOptions } from './options.ts';
import { checkOptions } from './options.ts';
import { StressRun } from './run.ts';

interface SearchOptions {
  /** The run ends at its first violation, and leaves its objects behind. For `fuzz` and `score`. */
  readonly endsEarly?: boolean;
}

export type TestOptions = StressOptions & ClusterOptions & SearchOptions;

const stressModule: ModuleForm = { needed: ['workloads'], example: '{ masters: 3, workloads: [buy] }' };

/** Rejects with ClusterOptionsError for invalid options, and with FaultPlanError for an invalid plan. */
export async function workloadsSubject(trial: Trial): Promise<TrialSubject> {
  const options = await completeTest(trial.module, trial.options);
  checkOptions(options);
  return {
    cluster: clusterOptionsOf(options),
    run: async (cluster, { faults, signal }) => {
      const run = new StressRun(cluster, options, { placed: faults, endsEarly: options.endsEarly ?? false });
      signal.addEventListener('abort', () => run.end());
      return { verdict: await run.run() };
    },
  };
}

export function clusterOptionsOf(test: TestOptions): ClusterOptions {
  return Object.fromEntries(Object.entries(test).filter(([name]) => name in clusterOptions));
}

/** Adds the options of a module to the given ones, which take precedence. Rejects with ClusterOptionsError. */
export async function completeTest(module: string | URL | null, given: Partial<TestOptions>): Promise<TestOptions> {
  const others = module === null ? {} : await importOptions<TestOptions>(module, stressModule);
  const { faults, ...merged } = { workloads: [], ...others, ...given };
  // A search replaces the faults of a module by none. In a file, only null can say so.
  return faults === undefined || faults === null ? merged : { ...merged, faults };
}
