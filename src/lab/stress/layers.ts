/**
 * Lets `fuzz` run a user's test on fewer layers of the cluster, which is much faster: only the store, or only one store
 * replica, without Kubernetes. It also notices if the test uses more than that, so that the run can be repeated on the
 * whole cluster.
 */

import { noApiServer } from '../../cluster/actor-api/cluster-access.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { ClusterOptions } from '../../cluster/options/options.ts';
import { operation } from '../../runtime/host/delivery/envelope.ts';
import type { SentMessage } from '../../runtime/host/inspector.ts';
import { containsKey, type KeyRange } from '../../store/mvcc/key-range.ts';
import type { Layers } from '../engine/core/trial.ts';
import { isApiServer, isProgram, isSpawned, isStore } from '../replay/core/participants.ts';
import type { StressOptions } from './options.ts';
import type { OwnWorkload } from './workloads/own.ts';

/** These work in the same way without Kubernetes, and with any number of masters. */
const storeCalls: ReadonlySet<PropertyKey> = new Set<keyof Cluster>([
  'store',
  'acquireLock',
  'tryLock',
  'winElection',
  'leaderOf$',
  'spawn',
  'actor',
  'sleep',
  'nowMs',
  'name',
  'inspection',
]);

/** The cluster options that allow fewer layers. A test that sets any other one needs the cluster as it describes it. */
const storeOptions: ReadonlySet<string> = new Set<keyof ClusterOptions>([
  'kubernetes',
  'masters',
  'nodes',
  'controllers',
  'scheduler',
  'threadsPerMaster',
  'profile',
  'timing',
  'store',
  'name',
  'seed',
  'simulated',
  'log',
  'progress',
]);

const objectsPrefix = '/registry/';

/** Returns whether the options of a test allow runs on the store alone. Built-in workloads test the cluster itself. */
export function mayLeaveOutLayers(
  cluster: ClusterOptions,
  test: StressOptions & { readonly wholeCluster?: boolean },
): boolean {
  const { outageMaxMs, wholeCluster = false } = test;
  if (wholeCluster) return false;
  return (
    !hasBuiltInWorkloads(test) &&
    outageMaxMs === undefined &&
    Object.keys(cluster).every((name) => storeOptions.has(name))
  );
}

export function hasBuiltInWorkloads({ workloads = [] }: Partial<StressOptions>): boolean {
  return workloads.some((each) => typeof (typeof each === 'object' ? each.run : each) !== 'function');
}

export function withLayers(cluster: ClusterOptions, layers: Layers): ClusterOptions {
  if (layers === 'all') return cluster;
  const masters = layers === 'store' ? (cluster.masters ?? 1) : 1;
  return { ...cluster, masters, kubernetes: false, nodes: 0, controllers: [], scheduler: false };
}

/**
 * Returns the same test, which calls `onUse` whenever it or one of its actors uses Kubernetes or names a master or
 * node, which a smaller cluster may lack. That does not change its run.
 */
export function noticingUse(test: StressOptions, cluster: Cluster, onUse: () => void): StressOptions {
  const { universe, logs$, events$ } = cluster.inspection;
  universe?.messages.listeners.add((message) => usesKubernetes(message) && onUse());
  logs$.subscribe(({ message }) => message === noApiServer && onUse());
  events$.subscribe((event) => event.type === 'actorFailed' && event.fault.error.message === noApiServer && onUse());
  const spies = new Map<Cluster, Cluster>();
  const spied = (real: Cluster): Cluster => {
    const spy = spies.get(real) ?? spyOnCluster(real, onUse);
    spies.set(real, spy);
    return spy;
  };
  const { setup, teardown, check, invariants } = test;
  return {
    ...test,
    ...(setup && { setup: (real) => setup.call(test, spied(real)) }),
    ...(teardown && { teardown: (real) => teardown.call(test, spied(real)) }),
    ...(check && { check: (real) => check(spied(real)) }),
    ...(invariants && { invariants: (real) => invariants.call(test, spied(real)) }),
    workloads: test.workloads.map((each) => {
      const { run, ...options } = typeof each === 'object' ? each : { run: each };
      if (typeof run !== 'function') return each;
      const spying: OwnWorkload = (context) => run({ ...context, cluster: spied(context.cluster) });
      return { ...options, run: Object.defineProperty(spying, 'name', { value: run.name }) };
    }),
  };
}

function spyOnCluster(cluster: Cluster, onUse: () => void): Cluster {
  const store = new Proxy(cluster.store, { get: (real, name) => spiedProperty(real, name, onUse) });
  return new Proxy(cluster, {
    get(real, name) {
      if (typeof name === 'string' && name in real && !storeCalls.has(name)) onUse();
      return name === 'store' ? store : spiedProperty(real, name, onUse);
    },
  });
}

/** Returns a property of `real`. A method calls `onUse` if its options name a store replica, a master or a node. */
function spiedProperty(real: object, name: string | symbol, onUse: () => void): unknown {
  const value: unknown = Reflect.get(real, name);
  if (typeof value !== 'function' || name === 'constructor') return value;
  return (...args: readonly ({ readonly replica?: unknown; readonly member?: unknown } | undefined)[]): unknown => {
    if (args.some((each) => (each?.replica ?? each?.member) !== undefined)) onUse();
    return value.apply(real, args);
  };
}

/** Finds the requests of actors to API servers, and reads and watches of the keys of objects. */
function usesKubernetes({ from, to, envelope }: SentMessage): boolean {
  // An envelope is a tuple that begins with the operation, and has the message at index 6.
  if (envelope[0] !== operation.ask && envelope[0] !== operation.subscribe) return false;
  if (isApiServer(to)) return isSpawned(from);
  if (!isStore(to) || !(isProgram(from) || isSpawned(from))) return false;
  const { query, options } = (envelope[6].request ?? {}) as Readonly<Record<string, { readonly range?: KeyRange }>>;
  const range = (query ?? options)?.range;
  return range !== undefined && (range.start.startsWith(objectsPrefix) || containsKey(range, objectsPrefix));
}
