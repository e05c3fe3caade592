/**
 * Chooses the search strategy of `fuzz` for a user's test or for the built-in workloads, and defines its setups. A
 * setup is a cluster with a group of workloads, and its options override those of the test.
 */

import type { BugName } from '../../base/bugs.ts';
import type { Random } from '../../base/random.ts';
import type { FaultName } from '../../cluster/faults/core/kinds.ts';
import { mastersOf } from '../../cluster/options/core/control-plane.ts';
import { checkArguments } from '../common/argument-checks.ts';
import type { CrashOptions } from '../controllers/options.ts';
import type { Layers, Trial } from '../engine/core/trial.ts';
import { bareCluster, clusterWithNodes, paced } from '../stress/catalog.ts';
import { hasBuiltInWorkloads, mayLeaveOutLayers } from '../stress/layers.ts';
import { faultKindList } from '../stress/options.ts';
import { clusterOptionsOf, type TestOptions } from '../stress/workloads-subject.ts';
import { importOptions, type ModuleForm } from '../user-code/test-module.ts';
import { ControllerGenerator } from './core/controller-generator.ts';
import { hasChosenParts } from './core/draw-cluster.ts';
import type { FuzzGenerator } from './core/feedback.ts';
import { TableSearch } from './core/table-search.ts';
import { type Setup, WorkloadGenerator } from './core/workload-generator.ts';

/** A test of your own: workloads as for `stress`, or a controller as for `exploreCrashes`. */
export type LabTest = TestOptions | CrashOptions;

const secondsUsual = 4;
/** The search chooses the faults itself. */
const searched = { faults: null, endsEarly: true };
/** Store options with so little watch history that caches and informers must relist after they were cut off. */
const forgetful = { ...clusterWithNodes.store, historyMs: 500 };

/** Controllers, scheduler and kubelets need no replication to be tested. Faults of the API server stand in for it. */
const oneMaster = { masters: 1, nodes: 3, store: { historyMs: forgetful.historyMs } };
const ofPods = [
  { run: 'rollouts', rate: 1 },
  { run: 'pods', rate: 3 },
  ...paced(['jobs', 'ordinals', 'placements', 'evictions']),
] as const;
const ofReplication: readonly FaultName[] = ['partition', 'duplicate', 'reorder', 'addMasters', 'removeMasters'];
const ofKubernetes: readonly FaultName[] = ['refuseWrites', 'delayWatches', 'addMasters'];

/** Each group of workloads has only the parts of a cluster that it needs. The most useful come first. */
const builtIn: readonly (TestOptions & Pick<Setup, 'share'>)[] = [
  {
    ...bareCluster,
    threadsPerMaster: 1,
    // The runs are long, because leases take seconds to expire.
    seconds: 10,
    workloads: paced(['registers', 'transfers', 'locks', 'elections', 'leases', 'replicas', 'ranges']),
  },
  { ...bareCluster, workloads: paced(['objects', 'counters', 'pages', 'finalizers', 'races', 'watchers', 'reads']) },
  // Starting a cluster and the final checks cost the same for any load, so a short, dense run gives the most races.
  { ...oneMaster, share: 2.5, seconds: 1.5, workloads: [{ run: 'apps', clients: 16, rate: 100 }] },
  // The runs are longer, because it takes seconds until a silent node counts as lost.
  { ...oneMaster, seconds: 6, workloads: [{ run: 'apps', clients: 4, rate: 12 }] },
  {
    ...bareCluster,
    controllers: ['garbage-collector', 'resourcequota-controller'],
    store: forgetful,
    workloads: paced(['owners', 'quotas', 'reads']),
  },
  { ...oneMaster, nodes: 2, share: 0.5, workloads: ofPods },
  // Only a replicated control plane has deposed controller leaders, and API servers whose caches disagree.
  { ...clusterWithNodes, share: 0.7, nodes: 3, store: forgetful, seconds: 8, workloads: paced(['apps', 'reads']) },
  { ...clusterWithNodes, share: 0.3, workloads: ofPods },
  // With little load, the same processor time is enough for many more elections.
  {
    ...bareCluster,
    threadsPerMaster: 1,
    seconds: 12,
    workloads: [{ run: 'registers', clients: 4, rate: 20 }, ...paced(['handovers'])],
  },
  // A run of the full length starts each conformance spec once.
  { ...oneMaster, nodes: 5, seconds: 1.5, workloads: paced(['conformance']) },
  { ...clusterWithNodes, share: 0.3, seconds: 6, workloads: paced(['service']) },
  { ...bareCluster, threadsPerMaster: 1, share: 0.2, workloads: paced(['masters', 'registers']) },
  { kubernetes: false, masters: 1, share: 0.3, seconds: 2, workloads: paced(['actors']) },
];

const fuzzModule: ModuleForm = {
  needed: ['workloads', 'controller', 'setup'],
  example: '{ masters: 3, workloads: [buy] } or { controller, scenario, check }',
};

/** Without a module, the search has the built-in workloads. Rejects with ClusterOptionsError for an unusable module. */
export async function generatorFor(
  module: string | null,
  bugs: readonly BugName[],
  random: Random,
  wholeCluster = false,
): Promise<FuzzGenerator> {
  const planted = bugs.length === 0 ? {} : { bugs };
  if (module !== null) {
    const test = await importTest(module);
    const options = wholeCluster && !('controller' in test) ? { ...planted, wholeCluster } : planted;
    return generatorOf(test, { module, options }, random);
  }
  const setups = builtIn.map(({ share = 1, ...options }) => {
    const { without = [] } = sizeOf(options);
    const hasApi = options.kubernetes !== false;
    return {
      module,
      options: { ...options, ...planted, ...searched },
      ...sizeOf(options),
      share,
      ...(options.masters === 1
        ? { hasApiFaults: hasApi, without: [...ofReplication, ...without] }
        : { masters: null }),
    };
  });
  return new WorkloadGenerator(setups, random);
}

/** Rejects with ClusterOptionsError for an unusable module. */
export function importTest(module: string): Promise<LabTest> {
  return importOptions(module, fuzzModule);
}

/** Returns the generator for a test of the user. Each trial has the module and the options of `base`. */
export function generatorOf(test: LabTest, base: Pick<Trial, 'module' | 'options'>, random: Random): FuzzGenerator {
  const { module, options } = base;
  if ('controller' in test) return new ControllerGenerator({ module, options }, random);
  checkArguments({ excludeFaults: [test.excludeFaults ?? [], faultKindList] });
  const whole = { module, isOwn: true, options: { ...options, ...searched }, ...sizeOf(test) };
  const hasSockets =
    test.serveEtcd === true || [test, ...(test.machines ?? [])].some(({ runtime }) => runtime === 'worker');
  const isLayered =
    !hasSockets && mayLeaveOutLayers(clusterOptionsOf({ ...test, ...options }), { ...test, ...options });
  const setups = isLayered ? layered(whole) : [whole];
  const cheapest = {
    ...(setups.at(-1) ?? whole),
    replicatedOptions: setups.findLast(({ masters }) => masters !== 1)?.options,
    hasSockets,
    mayLastLonger: test.seconds === undefined,
    testsCluster: hasBuiltInWorkloads(test),
    zeroDowntime: test.zeroDowntime === true,
    excluded: test.excludeFaults,
  };
  return new TableSearch(new WorkloadGenerator(setups, random), cheapest, random.copy().fork('aims'));
}

/**
 * Returns setups with the whole cluster, only the store, and only one replica. One replica is enough for faults of
 * clients and actors, whereas elections need several.
 */
function layered(whole: Setup): readonly Setup[] {
  const isWhole = (layers: Layers): boolean =>
    !whole.parts.includes('apiserver') && (layers === 'store' || whole.masters === 1);
  const on = (layers: Layers): Setup => ({
    ...whole,
    options: { ...whole.options, layers: isWhole(layers) ? 'all' : layers },
  });
  const storeOnly = { isStoreOnly: true, nodes: 0, parts: ['store'] };
  const ofLinks = ['isolate', 'delay', 'drop'] as const;
  return [
    on('all'),
    ...(whole.masters === 1 ? [] : [{ ...on('store'), ...storeOnly, share: 6, without: ofKubernetes }]),
    { ...on('replica'), ...storeOnly, share: 12, masters: 1, without: [...ofKubernetes, ...ofReplication, ...ofLinks] },
  ];
}

function sizeOf(test: TestOptions): Omit<Setup, 'module' | 'options'> {
  const { nodes = 1, seconds = secondsUsual, controllers, scheduler = true } = test;
  if (test.kubernetes === false)
    return { masters: test.masters ?? 1, nodes: 0, parts: ['store'], seconds, without: ofKubernetes };
  const hasControllers = !Array.isArray(controllers) || controllers.length > 0;
  const roles = [...(hasControllers ? ['controllers'] : []), ...(scheduler === false ? [] : ['scheduler'])];
  const masters = mastersOf(test).length;
  return { masters, hasChosenParts: hasChosenParts(test), nodes, parts: ['store', 'apiserver', ...roles], seconds };
}
