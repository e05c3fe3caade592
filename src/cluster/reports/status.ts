/**
 * Implements `cluster.status()` and the readiness check. The cluster is ready if every member that was not stopped on
 * purpose runs and serves, the store replicas have caught up with the leader, the controllers and the scheduler have a
 * leader, and each node is Ready. Nothing is cached between calls. Components that do not respond in time count as not
 * ready, so that there is a status even without a majority.
 */

import type { KubernetesObject } from '../../kubernetes/api/kubernetes-object.ts';
import type { ApiServerRef } from '../../kubernetes/protocol/apiserver.ts';
import { memberOf } from '../../runtime/actor/address.ts';
import { exitBackoffMaxMs } from '../../runtime/actor/supervision.ts';
import { withinTime } from '../../runtime/fabric/deadline.ts';
import type { Fabric } from '../../runtime/fabric/fabric.ts';
import type { ThreadDesign, Topology } from '../../runtime/fabric/topology.ts';
import { disturbedLinks } from '../../runtime/host/faults/disturbed-links.ts';
import type { HostReport } from '../../runtime/host/host-report.ts';
import { type StoreClient, textOf } from '../../store/client/store-client.ts';
import { membershipOf } from '../../store/raft/membership.ts';
import { areMajority, furthestAmong, hasCaughtUp, leaderAmong } from '../../store/replica/member-plan.ts';
import type { StoreStatus } from '../../store/replica/store-request.ts';
import type { StarvationClock } from '../../waiting/starvation-clock.ts';
import type { ApiClient } from '../api/api-client.ts';
import type { Bridge } from '../fabric/bridge.ts';
import type { Faults } from '../fabric/faults.ts';
import { timingNotes } from '../options/large-clusters.ts';
import { simulatesPods } from '../options/machines.ts';
import type { CheckedOptions } from '../options/options.ts';
import type { MemberList } from '../topology/member-list.ts';
import {
  apiServerPath,
  balancerPath,
  electionKeys,
  nameServerPath,
  registryPath,
  replicaIdOf,
  storePath,
} from '../topology/names.ts';
import { awaitsPromotion, usesOwnReplica, workingMasters } from '../topology/working-masters.ts';
import { balancerDelayMs, unusedByBalancer } from './balancer.ts';
import { rulesOfMembers, troubledControllers } from './controllers.ts';
import type { ClusterStatus } from './core/cluster-status.ts';
import { type CrashLoop, problemsOf } from './core/problems.ts';
import { reportDivergence } from './divergence.ts';
import { absentMachines, machinesOf, machineTrouble } from './machines.ts';
import { type MemberReports, memberStatuses, ownPart, waitOf } from './member-status.ts';
import { missingNodes, type NodeTroubles, nodeTrouble, troubleOf } from './node-readiness.ts';
import { noLeader, waitForLeader, waitForReady } from './status-waits.ts';

export interface StoreMemberStatus extends StoreStatus {
  /** Member name: `master-1`. */
  readonly name: string;
}

export interface StatusSources {
  readonly options: CheckedOptions;
  readonly fabric: Fabric;
  readonly bridge: Bridge;
  readonly store: StoreClient;
  readonly api: ApiClient;
  readonly faults: Faults;
  readonly topology: () => Topology;
  /** How long it can take until API servers have reconnected, and the Lease of a former leader has expired. */
  readonly takeoverMs: number;
  /** The name of the cluster. */
  readonly name: string;
  readonly roster: MemberList;
  readonly masters: () => readonly string[];
  /** Masters whose replicas run or should run, including masters that are joining or leaving. */
  readonly replicas: () => readonly string[];
  readonly nodes: () => readonly string[];
  /** The members of the etcd that has the data, or null if the masters have a store of their own. */
  readonly etcd: readonly string[] | null;
  /** Other machines can reach this one. */
  readonly hasMachines: boolean;
  /** When a store last made progress with reading its log. Timeouts start again from that time. */
  readonly progressAtMs: () => number;
  readonly deadLetters: () => number;
  readonly crashLoops: () => readonly CrashLoop[];
  /** The masters whose replicas refuse to start. */
  readonly refused: () => readonly string[];
  /** Why the replica of a master has stopped, if its disk has failed. */
  readonly diskFailure: (master: string) => string | undefined;
  /** Replaces the clock of the fabric for time limits. */
  readonly startClock?: StarvationClock;
}

/**
 * Replies of the cluster's parts. Each part is asked once, on first use, so that `missing` asks only the parts that it
 * needs.
 */
export interface Observation {
  readonly stores: () => Promise<readonly StoreMemberStatus[]>;
  /** Paths of API servers that are ready. */
  readonly servers: () => Promise<ReadonlySet<string>>;
  readonly holders: () => Promise<Readonly<Record<keyof typeof electionKeys, string | null>>>;
  readonly nodes: () => Promise<NodeTroubles>;
  /** Resolves with a master whose API server is ready, but gets no connections from the load balancer. */
  readonly unused?: (servers: ReadonlySet<string>) => Promise<string | undefined>;
}

interface MembersView extends Pick<MemberReports, 'masters' | 'designs' | 'reports'> {
  readonly nodes: readonly string[];
  /** The masters whose replicas have no thread yet, or none after a crash. */
  readonly starting: readonly string[];
}

/** The members that serve the programs of this machine. */
const machineMembers = [balancerPath, registryPath, memberOf(nameServerPath)];
/** A part that does not respond within this time counts as not ready. */
const replyTimeoutMs = 1_000;
const storeReplyTimeoutMs = 300;
/** Additional time for each reply, because the threads of a large cluster take longer turns. */
const replyTimeoutMsPerNode = 1;
/** Additional time for API servers, which have to read a large store, too. */
const readyTimeoutMsPerMegabyte = 200;

export class StatusReader {
  readonly #sources: StatusSources;

  constructor(sources: StatusSources) {
    this.#sources = sources;
  }

  /** The additional time for each reply. */
  get #extraMs(): number {
    const { options, startClock } = this.#sources;
    const slowdown = startClock?.slowdown ?? 1;
    return replyTimeoutMsPerNode * options.nodes + Math.round((slowdown - 1) * storeReplyTimeoutMs);
  }

  /** Returns a reader whose time limits allow for an overloaded machine. */
  forStart(startClock: StarvationClock): StatusReader {
    return new StatusReader({ ...this.#sources, startClock });
  }

  /** Returns a reader that looks only at masters, because thousands of nodes take long to read. */
  withoutNodes(): StatusReader {
    return new StatusReader({ ...this.#sources, nodes: () => [] });
  }

  /** Resolves with the state of each replica that responds, in the order of masters. */
  async storeStatuses(): Promise<StoreMemberStatus[]> {
    const { replicas, faults, store } = this.#sources;
    const running = replicas().filter((master) => faults.isRunning(storePath(master)));
    const statuses = running.map(async (name) => {
      const options = { replica: storePath(name), timeoutMs: storeReplyTimeoutMs + this.#extraMs };
      const reply = await store.request({ type: 'status' }, 'status', options).catch(() => null);
      return reply === null ? [] : [{ ...reply.status, name }];
    });
    return (await Promise.all(statuses)).flat();
  }

  /** Resolves with the name of the master whose replica leads the store, or null. */
  async leader(): Promise<string | null> {
    return (await this.leading())?.name ?? null;
  }

  /** Resolves with the state of the replica that leads the store, or undefined if no replica leads. */
  async leading(): Promise<StoreMemberStatus | undefined> {
    return leaderAmong(await this.storeStatuses());
  }

  /**
   * Resolves with the masters that lead the controllers and the scheduler. A role is null if it has no leader or the
   * store does not respond.
   */
  holders(): Promise<Omit<ClusterStatus['leaders'], 'store'>> {
    return this.#observe().holders();
  }

  /**
   * Resolves with the masters whose replicas run, or are about to after a crash, and with whether they are a majority.
   * `stores` are the states of the replicas that respond.
   */
  async survivors(stores: readonly StoreMemberStatus[]): Promise<{ names: string[]; areMajority: boolean }> {
    const { replicas, roster, faults } = this.#sources;
    const ifRunning = async (name: string): Promise<string[]> =>
      faults.isStopped(storePath(name)) || (await faults.hasEnded(storePath(name))) ? [] : [name];
    const names = (await Promise.all(replicas().map(ifRunning))).flat();
    const membership = furthestAmong(stores)?.membership ?? membershipOf(roster.withPart('store').map(replicaIdOf));
    return { names, areMajority: areMajority(names.map(replicaIdOf), membership) };
  }

  /** Resolves with what the user can do if no majority of the masters runs. */
  async #majorityNotes(stores: readonly StoreMemberStatus[]): Promise<string[]> {
    const { etcd, replicas, name } = this.#sources;
    if (etcd !== null || leaderAmong(stores) !== undefined) return [];
    const { names, areMajority: areEnough } = await this.survivors(stores);
    if (areEnough) return [];
    const lost = replicas().filter((master) => !names.includes(master));
    const furthest = furthestAmong(stores);
    const kept = furthest === undefined ? '' : ` ${furthest.name} has the data up to revision ${furthest.revision}.`;
    return [
      `No majority of the masters is running, so the cluster serves no requests.${kept} Restart or resume ${lost.join(' or ')}. If that is not possible: threemaster recover --name ${name}`,
    ];
  }

  /** Resolves with the leader of the store as soon as there is one other than `former`. Rejects after a timeout. */
  untilLeader(former?: string): Promise<string> {
    return waitForLeader(this, this.#sources, former);
  }

  /**
   * Resolves when the cluster is ready. Rejects after a timeout, with the reason why it is not ready. Calls `progress`
   * whenever that reason changes.
   */
  untilReady(progress: (text: string) => void): Promise<void> {
    return waitForReady(this, this.#sources, progress);
  }

  /**
   * Resolves with how much longer than an empty cluster this one may take until it serves, by the size of its store and
   * the backoff of its processes.
   */
  async maxWaitMs(): Promise<number> {
    const bytes = (await this.leading())?.bytes ?? 0;
    const { options, startClock } = this.#sources;
    const backoffMs = startClock === undefined ? exitBackoffMaxMs(options.timing.restartBackoffMs ?? 0) : 0;
    return Math.round((bytes / 1e6) * readyTimeoutMsPerMegabyte) + balancerDelayMs(options) + backoffMs;
  }

  /** Resolves with the first reason why the cluster is not ready, or null if it is. */
  async missing(): Promise<string | null> {
    return this.#missingOf(this.#observe({ needsStore: true }));
  }

  /** Returns the API servers that run, without those whose only replica does not, or refuses them as a learner. */
  runningServers(): readonly ApiServerRef[] {
    const { faults } = this.#sources;
    const hasReplica = (name: string) => !usesOwnReplica(this.#sources, name) || faults.isRunning(storePath(name));
    const paths = workingMasters(this.#sources, 'apiserver').filter(hasReplica).map(apiServerPath);
    return paths.filter((path) => faults.isRunning(path));
  }

  /** Resolves with whether the API server of a master is ready. */
  async isServing(master: string): Promise<boolean> {
    return this.#isReady(apiServerPath(master));
  }

  /** Resolves with how long requests wait on average at each slow master, in milliseconds. */
  async slowMasters(): Promise<ReadonlyMap<string, number>> {
    const { topology, masters } = this.#sources;
    const designs = [...topology().threads.values()];
    const own = new Map(masters().map((name) => [name, designs.flatMap((design) => ownPart(design, name))]));
    const reports = await this.#inspect([...own.values()].flat());
    return new Map(
      [...own].flatMap(([name, parts]) => {
        const waitMs = waitOf(parts, reports);
        return waitMs === null ? [] : [[name, waitMs] as const];
      }),
    );
  }

  async status(observation: Observation = this.#observe()): Promise<ClusterStatus> {
    const { topology, masters, faults, etcd, options, fabric } = this.#sources;
    const [stores, servers, holders, nodeTroubles, firstView, allNodes, controllers] = await Promise.all([
      observation.stores(),
      observation.servers(),
      observation.holders(),
      observation.nodes(),
      this.#viewMembers(),
      this.#sources.hasMachines ? this.#listNodes() : null,
      troubledControllers(fabric, faults, topology()),
    ]);
    const machines = allNodes === null ? null : machinesOf(allNodes);
    const leader = leaderAmong(stores);
    const furthest = leader ?? furthestAmong(stores);
    const divergence = reportDivergence(stores, this.#sources.name);
    // A store without space is the reason for much else, such as nodes that cannot report.
    const missing =
      divergence?.trouble ?? storeTrouble(stores) ?? (await this.#missingOf(observation)) ?? machineTrouble(machines);
    const majorityNotes = await this.#majorityNotes(stores);
    let view = firstView;
    // A master that has joined meanwhile needs reports too, or it would be shown without any components.
    while (masters().some((name) => !view.masters.includes(name))) view = await this.#viewMembers();
    const { nodes, designs, reports } = view;
    const links = disturbedLinks(rulesOfMembers(faults), [...masters(), ...nodes]);
    const memberStatus = memberStatuses({ fabric, designs, reports, stores, links, masters: masters() });
    const masterStatuses = masters().map((name) => {
      if (divergence?.masters.includes(name)) return memberStatus(name, 'its data has diverged');
      const isFull = stores.some((store) => store.name === name && store.isFull);
      const refusal = leader === undefined ? noLeader : isFull ? 'refuses writes' : null;
      return memberStatus(name, this.#masterTrouble(name, stores, servers) ?? refusal ?? this.#learnerTrouble(name));
    });
    // The store can need the vote of a master that is joining or leaving, so it is listed while its replica is stopped.
    for (const name of this.#sources.replicas().filter((each) => !masters().includes(each))) {
      const status = memberStatus(name, null);
      const isStopped = status.parts.some(({ path, state }) => path === storePath(name) && state !== 'running');
      if (isStopped && !view.starting.includes(name)) masterStatuses.push(status);
    }
    const nodeStatuses = nodes.map((name) => memberStatus(name, nodeTrouble(nodeTroubles, name)));
    const services = machineMembers.map((name) => memberStatus(name, null)).filter(({ parts }) => parts.length > 0);
    return {
      ready: missing === null,
      missing,
      leader: leader?.name ?? null,
      ...(etcd === null ? {} : { etcdServers: etcd }),
      leaders: { store: leader?.name ?? null, ...holders },
      term: furthest?.term ?? 0,
      commitIndex: furthest?.commit ?? 0,
      revision: furthest?.revision ?? 0,
      notes: [
        ...(divergence === null ? [] : [divergence.advice]),
        ...majorityNotes,
        ...timingNotes(options.profile, options.timing),
      ],
      deadLetters: this.#sources.deadLetters(),
      problems: problemsOf({
        controllers,
        members: [...masterStatuses, ...nodeStatuses, ...services],
        threadOf: new Map(designs.flatMap(({ name, actors }) => actors.map(({ path }) => [path, name]))),
        crashLoops: this.#sources.crashLoops(),
        machines: absentMachines(allNodes ?? [], new Set([...masters(), ...nodes])),
        refused: this.#sources.refused(),
        fullDisks: faults.fullDisks(),
        fullStores: stores.filter(({ isFull }) => isFull),
      }),
      masters: masterStatuses,
      nodes: nodeStatuses,
      simulatesPods: nodes.length > 0 && simulatesPods(options),
      ...(machines === null ? {} : { machines }),
    };
  }

  /** Resolves with the members at the time of the call, and with the reports of their threads. */
  async #viewMembers(): Promise<MembersView> {
    const { topology, replicas, faults } = this.#sources;
    const masters = this.#sources.masters();
    const nodes = this.#sources.nodes();
    const shown = new Set([...masters, ...replicas(), ...nodes, ...machineMembers]);
    const designs = [...topology().threads.values()].filter(({ actors }) =>
      actors.some(({ path }) => shown.has(memberOf(path))),
    );
    const starting = replicas().filter(
      (name) => !faults.isRunning(storePath(name)) && !faults.isStopped(storePath(name)),
    );
    return { masters, nodes, starting, designs, reports: await this.#inspect(designs) };
  }

  #observe({ needsStore = false } = {}): Observation {
    const { store } = this.#sources;
    const holderOf = async (key: string): Promise<string | null> => {
      const held = await store.get(key, { timeoutMs: replyTimeoutMs + this.#extraMs }).catch(() => undefined);
      return held === undefined ? null : textOf(held);
    };
    return {
      stores: once(() => this.storeStatuses()),
      unused: (servers) => unusedByBalancer(this.#sources, servers),
      servers: once(async () => {
        const running = this.runningServers();
        const ready = await Promise.all(
          running.map(async (path) => ((await this.#isReady(path, needsStore)) ? [path] : [])),
        );
        return new Set(ready.flat());
      }),
      holders: once(async () => {
        const [controllers, scheduler] = await Promise.all([
          holderOf(electionKeys.controllers),
          holderOf(electionKeys.scheduler),
        ]);
        return { controllers, scheduler };
      }),
      nodes: once(async () => {
        if (this.#sources.nodes().length === 0) return new Map();
        const nodes = await this.#listNodes();
        return nodes === null ? null : new Map(nodes.map((node) => [node.metadata.name ?? '', troubleOf(node)]));
      }),
    };
  }

  async #missingOf(observation: Observation): Promise<string | null> {
    const { faults, topology, masters, nodes, etcd } = this.#sources;
    const down = [...topology().threads.keys()].find((thread) => faults.isMissing(thread));
    if (down !== undefined) return `${down} is down`;
    const stores = await observation.stores();
    if (leaderAmong(stores) === undefined) {
      if (etcd === null) return noLeader;
      return `no etcd with a leader is reachable at ${etcd.join(', ')}${await this.#etcdProblem()}`;
    }
    const servers = await observation.servers();
    for (const master of masters()) {
      const trouble = this.#masterTrouble(master, stores, servers);
      if (trouble !== null) return trouble;
    }
    const unused = await observation.unused?.(servers);
    if (unused !== undefined) return `the load balancer does not use ${unused} yet`;
    const roles = new Set([...topology().threads.values()].flatMap(({ actors }) => actors.map(({ role }) => role)));
    for (const [role, holder] of Object.entries(await observation.holders()))
      if (holder === null && roles.has(role)) return `no master leads the ${role}`;
    const troubles = await observation.nodes();
    return missingNodes(
      nodes().filter((name) => faults.isRunning(name)),
      troubles,
    );
  }

  /** Resolves with why no etcd responds, as the end of a sentence. The text is empty if the reason is not known. */
  async #etcdProblem(): Promise<string> {
    const asked = this.#sources.store.request({ type: 'status' }, 'status', { timeoutMs: replyTimeoutMs });
    return asked.then(
      () => '',
      ({ message }: Error) => `: ${message}`,
    );
  }

  /** Returns why a master does not serve, or null if it does. Parts that were stopped on purpose do not count. */
  #masterTrouble(master: string, stores: readonly StoreMemberStatus[], servers: ReadonlySet<string>): string | null {
    const { faults, roster, diskFailure } = this.#sources;
    const needsReplica = roster.has(master, 'store') && faults.isRunning(storePath(master));
    const failure = needsReplica ? diskFailure(master) : undefined;
    if (failure !== undefined) return failure;
    const server = apiServerPath(master);
    if (this.runningServers().includes(server) && !servers.has(server)) return `${server} is not ready`;
    if (!needsReplica) return null;
    const leader = leaderAmong(stores);
    const replica = stores.find(({ name }) => name === master);
    if (replica === undefined && this.#sources.etcd !== null) return 'etcd is not responding';
    const isCaughtUp = replica !== undefined && (leader === undefined || hasCaughtUp(replica, leader));
    return isCaughtUp ? null : `${storePath(master)} has not caught up`;
  }

  /** The cluster is ready without such a master. */
  #learnerTrouble(master: string): string | null {
    const waits = this.#sources.roster.has(master, 'apiserver') && awaitsPromotion(this.#sources, master, 'apiserver');
    return waits ? 'its API server does not serve until this learner is promoted' : null;
  }

  async #isReady(path: ApiServerRef, needsStore = false): Promise<boolean> {
    const { bridge, fabric } = this.#sources;
    const outcome = await fabric.drive(
      bridge.ask(path, { type: 'readiness', request: null }, replyTimeoutMs + this.#extraMs),
    );
    if (outcome.type !== 'reply' || !outcome.reply.isReady) return false;
    // While network faults are active, an API server counts as ready even if it cannot reach the store.
    return !needsStore || outcome.reply.hasStore || this.#sources.faults.rules().length > 0;
  }

  async #inspect(designs: readonly ThreadDesign[]): Promise<ReadonlyMap<string, HostReport | null>> {
    const { fabric } = this.#sources;
    return new Map(
      await Promise.all(designs.map(async ({ name }) => [name, await fabric.inspect(name, this.#extraMs)] as const)),
    );
  }

  /** Resolves with null if the request fails or takes too long. */
  #listNodes(): Promise<KubernetesObject[] | null> {
    const { api, fabric } = this.#sources;
    const answered = api.list('nodes').catch(() => null);
    return withinTime(fabric, answered, replyTimeoutMs + this.#extraMs, null);
  }
}

/**
 * Returns the first trouble of a replica, or null. A cluster can start without space, because its user must be able to
 * delete something.
 */
function storeTrouble(stores: readonly StoreMemberStatus[]): string | null {
  return stores.find(({ trouble }) => trouble !== null)?.trouble ?? null;
}

/** Returns a function that calls `ask` once, and always returns that promise. */
function once<Reply>(ask: () => Promise<Reply>): () => Promise<Reply> {
  let asked: Promise<Reply> | undefined;
  return () => {
    asked ??= ask();
    return asked;
  };
}
