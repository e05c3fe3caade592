/** The search for a module or for the built-in workloads. Its options replace those of the test. */
import type { BugName } from '../../../src/base/bugs.ts';
import type { Random } from '../../../src/base/random.ts';
import { ControllerGenerator } from '../../../src/tools/lab/fuzz/controller-generator.ts';
import { rareSituations } from '../../../src/tools/lab/fuzz/rare-situations.ts';
import { Search } from '../../../src/tools/lab/fuzz/search.ts';
import { type Setup, WorkloadGenerator } from '../../../src/tools/lab/fuzz/workload-generator.ts';
import type { CrashOptions } from '../crashes/options.ts';
import type { TestOptions } from '../stress/new-cluster.ts';
import { bareCluster, paced, wholeCluster } from '../stress/paced.ts';
import { importOptions, type ModuleForm } from '../test-module.ts';

const secondsUsual = 4;

/** Each group of workloads has only the parts of a cluster that it needs. The most useful come first. */
const builtIn: readonly TestOptions[] = [
  {
    ...bareCluster,
    threadsPerMaster: 1,
    // Leases take seconds to end.
    seconds: 10,
    workloads: paced(['registers', 'transfers', 'locks', 'elections', 'leases', 'replicas']),
  },
  { ...bareCluster, workloads: paced(['objects', 'counters', 'pages', 'finalizers', 'races', 'watchers']) },
  {
    ...bareCluster,
    controllers: ['garbage-collector', 'resourcequota-controller'],
    workloads: paced(['owners', 'quotas']),
  },
  { ...wholeCluster, workloads: paced(['rollouts', 'jobs', 'ordinals']) },
  { ...wholeCluster, workloads: paced(['pods', 'placements', 'evictions']) },
  // With little load, the same processor time is enough for many more elections.
  { ...bareCluster, threadsPerMaster: 1, seconds: 12, workloads: [{ run: 'registers', clients: 4, rate: 20 }] },
];

const huntModule: ModuleForm = {
  needed: ['workloads', 'controller'],
  example: '{ masters: 3, workloads: [buy] } or { controller, scenario, check }',
};

/** Without a module, the search has the built-in workloads. Rejects with ClusterOptionsError for an unusable module. */
export async function searchFor(module: string | null, bugs: readonly BugName[], random: Random): Promise<Search> {
  const planted = bugs.length === 0 ? {} : { bugs };
  const given = module === null ? null : await importOptions<TestOptions | CrashOptions>(module, huntModule);
  if (given !== null && 'controller' in given)
    return new Search(new ControllerGenerator({ module, options: planted }, random), []);
  // The hunt chooses the faults itself.
  const common = { ...planted, faults: null, endsEarly: true };
  const setups =
    given === null
      ? builtIn.map((options) => ({ module, options: { ...options, ...common }, ...sizeOf(options) }))
      : [{ module, options: common, ...sizeOf(given) }];
  return new Search(new WorkloadGenerator(setups, random), rareSituations);
}

function sizeOf({ masters = 1, nodes = 1, seconds = secondsUsual }: TestOptions): Pick<Setup, 'members' | 'seconds'> {
  const named = (kind: string, count: number): readonly string[] =>
    Array.from({ length: count }, (_, index) => `${kind}-${index}`);
  // Nodes are less interesting, and there can be many.
  return { members: [...named('master', masters), ...named('node', Math.min(nodes, 1))], seconds };
}
