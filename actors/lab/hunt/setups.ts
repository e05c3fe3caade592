/** The set-ups of a hunt: options that replace those of the test, so that a run is short. */
import type { BugName } from '../../../src/base/bugs.ts';
import type { Setup } from '../../../src/tools/lab/hunt/draw-test.ts';
import type { TestOptions } from '../stress/new-cluster.ts';
import { bareCluster, paced, wholeCluster } from '../stress/paced.ts';

const secondsUsual = 4;

/** Each group of workloads has only the parts of a cluster that it needs. The cheap ones come first. */
const builtIn: readonly TestOptions[] = [
  {
    ...bareCluster,
    threadsPerMaster: 1,
    workloads: paced(['registers', 'transfers', 'locks', 'elections', 'leases', 'replicas']),
  },
  { ...bareCluster, workloads: paced(['objects', 'counters', 'pages', 'finalizers', 'races', 'watchers']) },
  // With little load, the same processor time is enough for many more elections.
  { ...bareCluster, threadsPerMaster: 1, seconds: 12, workloads: [{ run: 'registers', clients: 4, rate: 20 }] },
  {
    ...bareCluster,
    controllers: ['garbage-collector', 'resourcequota-controller'],
    workloads: paced(['owners', 'quotas']),
  },
  { ...wholeCluster, workloads: paced(['rollouts', 'jobs', 'ordinals']) },
  { ...wholeCluster, workloads: paced(['pods', 'placements', 'evictions']) },
];

/** Returns the set-up of the test in a module. Without a module, returns those of the built-in workloads. */
export function setupsOf(
  given: { readonly module: string; readonly options: TestOptions } | null,
  bugs: readonly BugName[],
): readonly Setup[] {
  // The hunt chooses the faults itself.
  const common = { ...(bugs.length === 0 ? {} : { bugs }), faults: null, endsEarly: true };
  if (given !== null) return [{ module: given.module, options: common, ...sizeOf(given.options) }];
  return builtIn.map((options) => ({ module: null, options: { ...options, ...common }, ...sizeOf(options) }));
}

function sizeOf({ masters = 1, nodes = 1, seconds = secondsUsual }: TestOptions): Pick<Setup, 'members' | 'seconds'> {
  const named = (kind: string, count: number): readonly string[] =>
    Array.from({ length: count }, (_, index) => `${kind}-${index}`);
  // Nodes are less interesting, and there can be many.
  return { members: [...named('master', masters), ...named('node', Math.min(nodes, 1))], seconds };
}
