/** The options of `Cluster.start`, and the checks of them. */

import { isIPv4 } from 'node:net';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { BugName } from '../../../src/base/bugs.ts';
import { chooseControllers, defaultControllers } from '../../../src/control-plane/controllers/choose-controllers.ts';
import type { NodeGroup } from '../../../src/control-plane/controllers/nodeautoscaler/plan-nodes.ts';
import { mirrorProblem, type RegistryMirrors } from '../../../src/node/images/mirrors.ts';
import type { ReplicaSettings } from '../../../src/store/replica/replica-options.ts';
import { type RuntimeHandler, runtimeHandlers } from '../../kubelet/runtime-handlers.ts';
import type { LogEntry } from '../events.ts';
import { type ApiServerOptions, type CheckedApiServer, checkApiServerOptions } from './api-server-options.ts';
import { bugsOf } from './bug-options.ts';
import { type CniOptions, checkCniOptions } from './cni-options.ts';
import { type CheckedEtcd, checkEtcdOptions, type EtcdOptions } from './etcd-options.ts';
import { checkMachines, type MachineProfile } from './machines.ts';
import { checkNodeGroups, type NodeGroupOptions } from './node-group-options.ts';
import { ClusterOptionsError, integer } from './options-error.ts';
import { type CheckedScheduler, checkSchedulerOptions, type SchedulerOptions } from './scheduler-options.ts';
import { type CheckedStages, checkStages } from './stage-options.ts';
import { mastersMax, masterThreadsOf, nodesWithOwnThreads, startsAtOnceFor, threadsFor } from './thread-defaults.ts';
import { type ProfileName, type TimingOptions, type TimingProfile, timingOf, timingProfiles } from './timing.ts';

export { ClusterOptionsError };

export interface ClusterOptions {
  /**
   * The number of masters, 1 to 7. Each has a store replica, an API server, controllers and a scheduler. Default: 1, or
   * the number in the data directory.
   */
  readonly masters?: number;
  /**
   * The number of masters without a vote in the store: the last ones. They serve requests and can run the controllers.
   * Writes do not wait for them, and they never lead the store. Default: 0. In an existing data directory, the saved
   * members count instead.
   */
  readonly learners?: number;
  /** The number of worker nodes, 0 to 5,000. Default: 1. */
  readonly nodes?: number;
  /**
   * The number of worker threads of a master. 3: one for the store, one for the API server, one for controllers and
   * scheduler. 2: the store and the API server share a thread. This makes requests faster, but a long request can delay
   * the store. 1: all share one. Default: 3. On a machine with up to two processors: 2 for a single master, and 1 for
   * each of several. A simulated cluster always defaults to 3.
   */
  readonly threadsPerMaster?: 1 | 2 | 3;
  /**
   * The number of masters that share a worker thread, 1 to 7. The balancer is on the first of these threads. On a
   * machine with few processors, sharing halves the processor time of several masters. `kill` and `pause` always affect
   * a single master, but if the thread blocks or runs out of memory, all its masters fail. Default: 1.
   */
  readonly mastersPerThread?: number;
  /**
   * The number of nodes that share a worker thread. Default: 1 for up to 4 nodes, if the machine has more than two
   * processors. Otherwise the nodes are divided among as many threads as the machine has processors, less one, but at
   * most four. With more than 4,000 nodes, there is a thread for each 1,000. In a simulated cluster, up to 32 nodes
   * have a thread each, and more nodes share four threads.
   * `kill` and `pause` always affect a single node, but if a shared thread blocks or runs out of memory, all its nodes
   * fail.
   */
  readonly nodesPerThread?: number;
  /**
   * Properties of the nodes. `node-N` gets the profile at index N; after the last profile, the list starts again.
   * Default: 4 CPUs, 16 GiB, 110 pods.
   */
  readonly machines?: readonly MachineProfile[];
  /** The name of the cluster, in lower case. Default: `default`. */
  readonly name?: string;
  readonly profile?: ProfileName;
  /** Timings that decide how long a failover takes. They replace those of the profile. */
  readonly timing?: TimingOptions;
  /**
   * The folder for the cluster's files. With it, every acknowledged write is synced to disk and survives the process.
   * Without it, all data is lost when the cluster ends.
   */
  readonly dataDirectory?: string;
  /**
   * Starts the cluster even if the log of its only master is damaged. The log is cut at the damage. Writes after that
   * point are lost, but the old log is kept in the data directory. Default: the cluster does not start.
   */
  readonly cutDamagedLog?: boolean;
  /**
   * Known bugs of control planes, which all masters then have. So you see whether your own program would survive them.
   * `threemaster lab score` describes them.
   */
  readonly bugs?: readonly BugName[];
  /**
   * The port of the cluster's address on loopback, which stays the same when a master fails. Default: the port that is
   * saved in the data directory, or any free port.
   */
  readonly port?: number;
  /**
   * The bearer token of the administrator, 8 to 256 visible ASCII characters. Default: the token that is saved in the
   * data directory, or a random one.
   */
  readonly adminToken?: string;
  /**
   * An IPv4 address of this machine at which other machines can reach the cluster, in addition to the loopback address.
   * With `etcd`, other machines can also join the cluster. Default: only this machine can reach it.
   */
  readonly bind?: string;
  /** The seed of random choices, such as names and uids. Keys and tokens do not depend on it. */
  readonly seed?: number;
  /**
   * Settings of the store, such as its quota and how often it takes snapshots. The store keeps old revisions for at
   * least `historyMs`, by default five minutes.
   */
  readonly store?: StoreOptions;
  /**
   * The controllers that run, in the form of the flag --controllers of kube-controller-manager: `['*',
   * '-job-controller']` means all but one, `[]` none. Default: all. Without `serviceaccount-controller`, new namespaces
   * have no service account, and pods that name no service account are refused.
   */
  readonly controllers?: readonly string[];
  /**
   * The configuration of the scheduler: profiles as in KubeSchedulerConfiguration v1, and modules with your own
   * plugins. `false`: no scheduler runs.
   */
  readonly scheduler?: SchedulerOptions | false;
  /** What kube-apiserver takes as flags. Default: the settings of this project. */
  readonly apiServer?: ApiServerOptions;
  /** Groups of additional nodes. Nodes are added when pods cannot be scheduled, and removed when they are idle. */
  readonly nodeGroups?: readonly NodeGroupOptions[];
  /**
   * How pods without a RuntimeClass run: `simulated` (default), with a `worker` thread for each container, with a
   * `process` of this machine for each container, or with `containers` of Linux. See docs/runtimes.md.
   */
  readonly runtime?: RuntimeHandler;
  /**
   * Images for the runtime `worker`: the name of each image, with or without a tag, and the URL or path of its ES
   * module.
   */
  readonly images?: Readonly<Record<string, string | URL>>;
  /**
   * The behaviour of simulated pods, as Stage objects of KWOK (kwok.x-k8s.io/v1alpha1): YAML or objects. Default: pods
   * run simulated containers. See docs/simulated-containers.md.
   */
  readonly stages?: string | readonly object[];
  /**
   * Starts an image registry on loopback. `pushImage` and other registry clients can push to it, and pods with the
   * runtime `worker` can run its images. A data directory keeps the images.
   */
  readonly registry?: boolean | RegistryOptions;
  /**
   * Registries from which the images of others are pulled first: `{ 'docker.io': '127.0.0.1:5000' }`. They apply to the
   * runtimes `worker` and `containers`.
   */
  readonly registryMirrors?: RegistryMirrors;
  /**
   * Connects Linux containers to a network of your own, which plugins of the Container Network Interface set up.
   * Default: the built-in network. See docs/network.md.
   */
  readonly cni?: CniOptions;
  /**
   * Serves etcd's v3 API on loopback, one server for each master, which `access.etcd` names. Default false. See
   * docs/etcd.md.
   */
  readonly serveEtcd?: boolean;
  /**
   * Serves the kind FaultPlan (threemaster.dev/v1), with which clients in any language can run fault plans. Only users
   * with all rights in the cluster can create them. Default false. See docs/fault-plans.md.
   */
  readonly serveFaultPlans?: boolean;
  /**
   * An etcd that has the data of the cluster. Without it, the masters have a store of their own. See
   * docs/etcd-store.md.
   */
  readonly etcd?: EtcdOptions;
  /** Runs the cluster on a virtual clock, a simulated network and simulated disks, on the calling thread. */
  readonly simulated?: { readonly seed: number };
  /** Is called with each log entry of the actors, also during the start. It must not throw. */
  readonly log?: (entry: LogEntry) => void;
  /**
   * Is called with a line of text about the progress of the start, such as what the start waits for. It must not throw.
   */
  readonly progress?: (text: string) => void;
}

export interface RegistryOptions {
  /** Default: the port that is saved in the data directory, or any free port. */
  readonly port?: number;
  /**
   * Passwords by user name. With users, every request needs a password. Without users, everybody on this machine can
   * pull, and only the administrator can push, with the name `admin` and the administrator's token.
   */
  readonly users?: Readonly<Record<string, string>>;
}

export interface CheckedOptions {
  readonly masters: number;
  readonly learners: number;
  readonly nodes: number;
  readonly threadsPerMaster: number;
  readonly mastersPerThread: number;
  readonly nodesPerThread: number;
  /** How many containers of a node can start at the same time. */
  readonly startsAtOnce: number;
  readonly machines: readonly MachineProfile[];
  readonly name: string;
  readonly profile: ProfileName;
  readonly timing: TimingProfile;
  readonly dataDirectory: string | null;
  readonly cutDamagedLog: boolean;
  readonly bugs: readonly BugName[];
  readonly port: number | null;
  readonly adminToken: string | null;
  readonly bind: string | null;
  /** The number of this machine in its cluster. The first one has 0. */
  readonly machine: number;
  readonly seed: number | null;
  readonly store: StoreOptions;
  /** The names of the controllers that run. */
  readonly controllers: readonly string[];
  /** Null if no scheduler runs. */
  readonly scheduler: CheckedScheduler | null;
  readonly apiServer: CheckedApiServer;
  readonly nodeGroups: readonly NodeGroup[];
  readonly runtime: RuntimeHandler;
  /** `file:` URLs by image name. */
  readonly images: Readonly<Record<string, string>>;
  readonly stages: CheckedStages;
  /** Null if there is no registry. Port 0 means any free port. */
  readonly registry: { readonly port: number; readonly users: Readonly<Record<string, string>> } | null;
  readonly registryMirrors: RegistryMirrors;
  /** Null for the built-in network. */
  readonly cni: CniOptions | null;
  readonly serveEtcd: boolean;
  readonly serveFaultPlans: boolean;
  /** Null if the masters have a store of their own. */
  readonly etcd: CheckedEtcd | null;
  readonly simulatedSeed: number | null;
  readonly log: ((entry: LogEntry) => void) | null;
  readonly progress: (text: string) => void;
}

const nodesMax = 5_000;

const known = new Set([
  'masters',
  'learners',
  'nodes',
  'threadsPerMaster',
  'mastersPerThread',
  'nodesPerThread',
  'machines',
  'name',
  'profile',
  'timing',
  'dataDirectory',
  'cutDamagedLog',
  'bugs',
  'port',
  'adminToken',
  'bind',
  'seed',
  'store',
  'controllers',
  'scheduler',
  'apiServer',
  'nodeGroups',
  'runtime',
  'images',
  'stages',
  'registry',
  'registryMirrors',
  'cni',
  'serveEtcd',
  'serveFaultPlans',
  'etcd',
  'simulated',
  'log',
  'progress',
]);

/** Fills in defaults. Throws ClusterOptionsError for anything that is not allowed. */
export function checkOptions(options: ClusterOptions): CheckedOptions {
  for (const key of Object.keys(options)) {
    if (!known.has(key))
      throw new ClusterOptionsError(`unknown option ${key}; the options are ${[...known].join(', ')}`);
  }
  const profile = options.profile ?? 'fast';
  if (!(profile in timingProfiles)) {
    throw new ClusterOptionsError(
      `profile must be one of ${Object.keys(timingProfiles).join(', ')}, not ${String(profile)}`,
    );
  }
  const name = options.name ?? 'default';
  if (!/^[a-z0-9]([a-z0-9-]{0,38}[a-z0-9])?$/.test(name)) {
    throw new ClusterOptionsError(
      `name must be 1 to 40 lower-case letters, digits or dashes, not ${JSON.stringify(name)}`,
    );
  }
  if (options.adminToken !== undefined && !/^[!-~]{8,256}$/.test(options.adminToken)) {
    throw new ClusterOptionsError('adminToken must be 8 to 256 visible ASCII characters');
  }
  if (options.simulated !== undefined && options.dataDirectory !== undefined) {
    throw new ClusterOptionsError('a simulated cluster has no dataDirectory: its disks are simulated too');
  }
  const nodes = integer('nodes', options.nodes ?? 1, 0, nodesMax);
  const shared = nodes <= nodesWithOwnThreads(options) ? 1 : Math.ceil(nodes / threadsFor(nodes, options));
  const masters = integer('masters', options.masters ?? 1, 1, mastersMax);
  return {
    masters,
    learners: integer('learners', options.learners ?? 0, 0, masters - 1),
    nodes,
    ...masterThreadsOf(options),
    machines: machinesOf(options),
    nodesPerThread: integer('nodesPerThread', options.nodesPerThread ?? shared, 1, nodesMax),
    startsAtOnce: startsAtOnceFor(nodes),
    name,
    profile,
    timing: checkedTiming(profile, options.timing ?? {}),
    dataDirectory: options.dataDirectory ?? null,
    cutDamagedLog: options.cutDamagedLog ?? false,
    bugs: bugsOf(options),
    port: options.port === undefined ? null : integer('port', options.port, 1, 65_535),
    adminToken: options.adminToken ?? null,
    bind: bindOf(options),
    machine: 0,
    seed: options.seed === undefined ? null : integer('seed', options.seed, 0, Number.MAX_SAFE_INTEGER),
    store: checkedStore(options.store ?? {}),
    controllers: controllersOf(options.controllers ?? defaultControllers),
    scheduler: schedulerOf(options.scheduler ?? {}),
    apiServer: apiServerOf(options),
    nodeGroups: groupsOf(options.nodeGroups ?? []),
    runtime: runtimeOf(options),
    images: imagesOf(options.images ?? {}),
    stages: stagesOf(options.stages ?? []),
    registry: registryOf(options),
    registryMirrors: mirrorsOf(options.registryMirrors ?? {}),
    cni: cniOf(options),
    serveEtcd: servesEtcd(options),
    serveFaultPlans: servesFaultPlans(options),
    etcd: etcdOf(options),
    log: options.log ?? null,
    progress: options.progress ?? (() => {}),
    simulatedSeed:
      options.simulated === undefined
        ? null
        : integer('simulated.seed', options.simulated.seed, 0, Number.MAX_SAFE_INTEGER),
  };
}

function checkedTiming(profile: ProfileName, asked: TimingOptions): TimingProfile {
  const timing = timingOf(profile, asked);
  if (typeof timing === 'string') throw new ClusterOptionsError(timing);
  return timing;
}

function groupsOf(asked: readonly NodeGroupOptions[]): CheckedOptions['nodeGroups'] {
  const groups = checkNodeGroups(asked);
  if (typeof groups === 'string') throw new ClusterOptionsError(groups);
  return groups;
}

function machinesOf({ machines = [], simulated }: ClusterOptions): readonly MachineProfile[] {
  const problem = checkMachines(machines);
  if (problem !== null) throw new ClusterOptionsError(problem);
  for (const { runtime } of machines) if (runtime !== undefined) checkRuntime(runtime, simulated);
  return machines;
}

function controllersOf(asked: readonly string[]): readonly string[] {
  const isList = Array.isArray(asked) && asked.every((each) => typeof each === 'string');
  const chosen = isList ? chooseControllers(asked) : 'controllers must be a list of strings';
  if (typeof chosen === 'string') throw new ClusterOptionsError(chosen);
  return chosen;
}

function schedulerOf(asked: SchedulerOptions | false): CheckedOptions['scheduler'] {
  const scheduler = asked === false ? null : checkSchedulerOptions(asked);
  if (typeof scheduler === 'string') throw new ClusterOptionsError(scheduler);
  return scheduler;
}

function apiServerOf({ apiServer = {} }: ClusterOptions): CheckedApiServer {
  const checked = checkApiServerOptions(apiServer);
  if (typeof checked === 'string') throw new ClusterOptionsError(checked);
  return checked;
}

function runtimeOf({ runtime = 'simulated', simulated }: ClusterOptions): RuntimeHandler {
  if (!runtimeHandlers.includes(runtime)) {
    throw new ClusterOptionsError(`runtime must be one of ${runtimeHandlers.join(', ')}, not ${String(runtime)}`);
  }
  checkRuntime(runtime, simulated);
  return runtime;
}

function checkRuntime(runtime: RuntimeHandler, simulated: ClusterOptions['simulated']): void {
  if (simulated !== undefined && runtime !== 'simulated') {
    throw new ClusterOptionsError('a simulated cluster runs simulated containers only');
  }
  if (runtime === 'containers' && process.platform !== 'linux') {
    throw new ClusterOptionsError(
      'the runtime "containers" needs Linux: use "worker", which runs JavaScript images and stand-ins for common images',
    );
  }
}

function cniOf({ cni }: ClusterOptions): CniOptions | null {
  const checked = cni === undefined ? null : checkCniOptions(cni);
  if (typeof checked === 'string') throw new ClusterOptionsError(checked);
  return checked;
}

function stagesOf(given: NonNullable<ClusterOptions['stages']>): CheckedStages {
  const stages = checkStages(given);
  if (typeof stages === 'string') throw new ClusterOptionsError(stages);
  return stages;
}

function imagesOf(images: Readonly<Record<string, string | URL>>): Readonly<Record<string, string>> {
  return Object.fromEntries(
    Object.entries(images).map(([name, place]) => {
      const text = String(place);
      return [name, text.startsWith('file:') ? text : pathToFileURL(resolve(text)).href];
    }),
  );
}

function servesFaultPlans({ serveFaultPlans = false, simulated }: ClusterOptions): boolean {
  if (serveFaultPlans && simulated !== undefined)
    throw new ClusterOptionsError('a simulated cluster cannot have serveFaultPlans: call cluster.faults.run');
  return serveFaultPlans;
}

function servesEtcd({ serveEtcd = false, simulated }: ClusterOptions): boolean {
  if (serveEtcd && simulated !== undefined) {
    throw new ClusterOptionsError("a simulated cluster has no sockets: it cannot serve etcd's API");
  }
  return serveEtcd;
}

type StoreOptions = Partial<ReplicaSettings> & { readonly historyMs?: number };

function checkedStore(store: StoreOptions): StoreOptions {
  const { historyMs = 1 } = store;
  if (typeof historyMs === 'number' && historyMs > 0) return store;
  throw new ClusterOptionsError(`store.historyMs must be a number above 0, not ${String(historyMs)}`);
}

/** The options that concern the store of the masters themselves. */
const ownStoreOptions = ['learners', 'store', 'cutDamagedLog', 'serveEtcd', 'simulated'] as const;

function etcdOf(options: ClusterOptions): CheckedEtcd | null {
  if (options.etcd === undefined) return null;
  const etcd = checkEtcdOptions(options.etcd);
  if (typeof etcd === 'string') throw new ClusterOptionsError(etcd);
  const other = ownStoreOptions.find((name) => Boolean(options[name]));
  if (other === undefined) return etcd;
  throw new ClusterOptionsError(
    `${other} and etcd exclude each other: with an etcd, the masters have no store of their own`,
  );
}

function bindOf({ bind, simulated }: ClusterOptions): string | null {
  if (bind === undefined) return null;
  if (simulated !== undefined) throw new ClusterOptionsError('a simulated cluster has no sockets, and so no bind');
  // The cluster itself listens at 127.0.0.1.
  if (isIPv4(bind) && bind !== '0.0.0.0' && bind !== '127.0.0.1') return bind;
  const wanted = 'an IPv4 address at which other machines reach this one, such as 10.0.0.1';
  throw new ClusterOptionsError(`bind must be ${wanted}, not ${bind}`);
}

function registryOf({ registry = false, simulated }: ClusterOptions): CheckedOptions['registry'] {
  if (registry === false) return null;
  if (simulated !== undefined) throw new ClusterOptionsError('a simulated cluster has no HTTP, and so no registry');
  const { port = 0, users = {} } = registry === true ? {} : registry;
  for (const [name, password] of Object.entries(users)) {
    if (name === '' || name.includes(':') || typeof password !== 'string' || password === '') {
      throw new ClusterOptionsError(
        'registry.users must map user names without colons to passwords that are not empty',
      );
    }
  }
  return { port: integer('registry.port', port, 0, 65_535), users };
}

function mirrorsOf(mirrors: RegistryMirrors): RegistryMirrors {
  const problem = mirrorProblem(mirrors);
  if (problem !== null) throw new ClusterOptionsError(`registryMirrors: ${problem}`);
  return mirrors;
}
