/**
 * The entry point for all fault injection: kills, pauses and restarts members or their components, and partitions and
 * disturbs the network. `Cluster` and fault plans call it, and it delegates to one class for each kind of target. A
 * member is a master or a node, a part is one of its actors, such as `master-0/store`, and a host is the runtime that
 * runs the actors of one thread.
 */

import { isWithin, memberOf } from '../../runtime/actor/address.ts';
import type { Launcher } from '../../runtime/fabric/launcher.ts';
import { type Slowness, type SlownessOptions, slowdown } from '../../runtime/fabric/slowdown.ts';
import { membersOf } from '../../runtime/fabric/topology.ts';
import { fullDisksOf } from '../../runtime/host/faults/faulty-disk.ts';
import type { HostFaults } from '../../runtime/host/faults/host-faults.ts';
import type { FaultRule } from '../../runtime/host/faults/link-faults.ts';
import { etcdMember } from '../../store/protocol/etcd-member.ts';
import { type FaultName, networkFaults } from '../faults/core/kinds.ts';
import type { InjectedFault, LastingFault } from '../faults/core/report.ts';
import { ClusterOptionsError } from '../options/options.ts';
import { replacedError } from '../topology/member-list.ts';
import { findTarget, type MemberTarget, pathsOfTarget, pathsOn } from '../topology/targets.ts';
import { ChildFaults } from './child-faults.ts';
import type { FaultExpiry } from './cluster-fabric.ts';
import { FaultReach } from './fault-reach.ts';
import type { LifecycleQueue } from './lifecycle-queue.ts';
import { LinkFaults } from './link-faults.ts';
import {
  type KillOptions,
  type MemberFaultSources,
  MemberFaults,
  type RestartOptions,
  wholeCluster,
  wholeProgram,
} from './member-faults.ts';
import { type PodFaultSources, PodFaults } from './pod-faults.ts';

export interface HealableFault extends LastingFault {
  /** Ends the fault early, and resolves with its report. The plan goes on. */
  readonly heal: () => Promise<InjectedFault>;
}

interface FaultSources extends PodFaultSources, MemberFaultSources {
  readonly tcpMembers: () => readonly string[];
  /** The names of the controllers that a leading master runs. */
  readonly controllers: readonly string[];
  readonly isSpawned: (name: string) => boolean;
  /** Returns the faults of plans that are in effect. */
  readonly planned: () => readonly HealableFault[];
}

/** The methods of `Faults` that neither begin nor end a fault. */
export type FaultView = Pick<
  Faults,
  | 'rules'
  | 'resolved'
  | 'target'
  | 'partsOf'
  | 'downParts'
  | 'isRunning'
  | 'isStopped'
  | 'isImpaired'
  | 'hasUselessDisk'
  | 'refusesWrites'
  | 'stopsClients'
  | 'isClusterPaused'
  | 'noteDelays'
  | 'lastArrivalMs'
>;

export class Faults {
  readonly children: ChildFaults;
  readonly pods: PodFaults;
  readonly links: LinkFaults;
  readonly reach: FaultReach;
  readonly #members: MemberFaults;
  readonly #queue: LifecycleQueue;
  readonly #fabric: FaultSources['fabric'];
  readonly #launcher: Launcher;
  readonly #nodes: FaultSources['nodes'];
  readonly #hasReplicas: boolean;
  readonly #roster: FaultSources['roster'];
  readonly #planned: FaultSources['planned'];
  readonly #hostFaults = new Set<Partial<HostFaults>>();
  readonly #shutdowns = new Set<{ readonly name: string; isCutShort: boolean }>();
  /** The end of a fault does not deliver the messages that it has delayed. The last of them arrives at this time. */
  #heldUntilMs = -Infinity;

  constructor(sources: FaultSources) {
    const { fabric, launcher, hasReplicas, roster } = sources;
    this.children = new ChildFaults({ ...sources, hosts: this });
    this.pods = new PodFaults(sources, (path) => this.isRunning(path));
    this.links = new LinkFaults(sources, this);
    this.reach = new FaultReach(launcher, this);
    this.#members = new MemberFaults(sources, this);
    this.#queue = sources.queue;
    this.#roster = roster;
    this.#planned = sources.planned;
    this.#fabric = fabric;
    this.#launcher = launcher;
    this.#nodes = sources.nodes;
    this.#hasReplicas = hasReplicas;
  }

  /** In a fork, copies the state of `former`, which belongs to the original cluster. */
  restoreFrom(former: Faults): void {
    this.children.restoreFrom(former.children);
    this.pods.restoreFrom(former.pods);
    this.links.restoreFrom(former.links);
    this.#members.restoreFrom(former.#members);
    this.#heldUntilMs = former.#heldUntilMs;
    for (const faults of former.#hostFaults) this.#hostFaults.add(faults);
  }

  /** Must be called before a fault that can delay messages ends. See `lastArrivalMs`. */
  noteDelays(otherMs = 0): void {
    this.#heldUntilMs = this.lastArrivalMs(otherMs);
  }

  /**
   * Returns the time by which all messages that faults have delayed so far have arrived. A message can have the delays
   * of all active faults of links and watches, and `otherMs` from a fault of its client or of itself alone.
   */
  lastArrivalMs(otherMs = 0): number {
    const lagMs = Math.max(0, ...this.hostFaults().lags.map(({ maxMs }) => maxMs));
    const delayMs = otherMs + lagMs + this.links.delayMaxMs();
    return Math.max(this.#heldUntilMs, delayMs > 0 ? this.#fabric.trueMs() + delayMs : -Infinity);
  }

  kill(name: string, options: KillOptions = {}): Promise<void> {
    return this.#unlessStopping('kill', name, () => this.#members.kill(name, options));
  }

  pause(name: string, options: { readonly forMs?: number } = {}): Promise<void> {
    return this.#unlessStopping('pause', name, () => this.#members.pause(name, options));
  }

  /** Ends a pause or a slowdown, whether a call or a plan has begun it. */
  resume(name: string): Promise<void> {
    const planned = this.#plannedOn(name, this.#isHeldByEachFault(name) ? ['slow', 'pause'] : ['slow']);
    return this.#withHealing(planned, this.resumeForPlan(name));
  }

  /** Resumes a member at the end of a plan's pause, without ending other faults of plans. */
  resumeForPlan(name: string): Promise<void> {
    return this.#resume(name, () => this.#members.resume(name));
  }

  /** Ends all network faults, whether a call or a plan has begun them. */
  heal(): Promise<void> {
    const planned = this.#planned().filter(({ fault }) => networkFaults.includes(fault));
    return this.#withHealing(planned, this.links.heal());
  }

  /** Returns whether a target stays killed or paused until each of its faults has ended. A member does not. */
  #isHeldByEachFault(name: string): boolean {
    return this.children.isChild(name) || this.pods.isPod(name);
  }

  #plannedOn(name: string, kinds: readonly FaultName[]): readonly HealableFault[] {
    return this.#planned().filter(({ fault, targets }) => kinds.includes(fault) && targets.includes(name));
  }

  /** Heals faults of plans during a call. Rejects with ClusterOptionsError if one of them may still be in effect. */
  async #withHealing(planned: readonly HealableFault[], call?: Promise<void>): Promise<void> {
    if (planned.length === 0) return call;
    const [reports] = await this.#fabric.drive(Promise.all([Promise.all(planned.map(({ heal }) => heal())), call]));
    const stuck = reports.find(({ healError }) => healError !== undefined);
    if (stuck !== undefined)
      throw new ClusterOptionsError(`${stuck.fault} of ${stuck.targets.join(', ')} was not healed: ${stuck.healError}`);
  }

  /** Ends the pause or slowdown of a call whose `forMs` is over. */
  expire(expiry: FaultExpiry): void {
    // The member may have been removed since.
    void this.#resume(expiry.member, () => this.#members.expire(expiry)).catch(() => {});
  }

  async #resume(name: string, work: () => Promise<void>): Promise<void> {
    await this.#unlessStopping('resume', name, work);
    for (const path of this.#members.pendingRevivals()) await this.revive(path);
  }

  /** Restarts an actor if it has ended by itself. For a paused actor, this happens at the end of the pause. */
  revive(path: string): Promise<void> {
    return this.#unlessStopping('restart', path, () => this.#members.revive(path));
  }

  /** Makes a member slow until `resume`. Replaces an earlier slowness. */
  slow(name: string, options: SlownessOptions): Promise<void> {
    return this.#unlessStopping('slow', name, () => this.#members.slow(name, options));
  }

  async restart(name: string, options: RestartOptions = {}): Promise<void> {
    if (this.#isHeldByEachFault(name)) {
      const planned = this.#plannedOn(name, ['kill', 'pause']);
      if (planned.length > 0) await this.#withHealing(planned);
    } else if (options.stop !== undefined) {
      await this.#step('restart', name, () => this.#members.prepareRestart(name));
      const { stop } = options;
      const shutdown = { name, isCutShort: false };
      this.#shutdowns.add(shutdown);
      // A graceful stop waits for the cluster, so it must not run as a step of the `LifecycleQueue`.
      await this.#queue
        .run('restart', () => stop(() => shutdown.isCutShort))
        .finally(() => this.#shutdowns.delete(shutdown));
      if (shutdown.isCutShort) return;
    } else this.#cutShutdownsShort(name);
    await this.#step('restart', name, () => this.#members.restart(name, options));
  }

  /** A restart takes the place of the graceful ones that it covers, which would stop its actors again. */
  #cutShutdownsShort(name: string): void {
    for (const shutdown of this.#shutdowns) shutdown.isCutShort ||= isWithin(shutdown.name, name);
  }

  /** True while a graceful restart waits for actors to end. */
  get isShuttingDown(): boolean {
    return this.#shutdowns.size > 0;
  }

  /** Runs a step, and ignores its error if the cluster is stopping, because the call then has nothing left to do. */
  #unlessStopping(call: string, name: string, work: () => Promise<void>): Promise<void> {
    return this.#step(call, name, work).catch((error: unknown) => {
      if (!this.#queue.isClosed) throw error;
    });
  }

  /**
   * Runs `work` as a step of the `LifecycleQueue`, for all members and spawned actors that a fault of `name` affects.
   */
  #step(call: string, name: string, work: () => Promise<void>): Promise<void> {
    // Only the API knows the pods, and a step must not wait for it.
    if (this.pods.isPod(name)) return this.#queue.run(call, work);
    const names = [name, ...this.hostedThreadsOf(name)];
    const targets = names.flatMap((each) => findTarget(this.#launcher.topology, each) ?? []);
    return this.#queue.step(call, [...names, ...targets.flatMap(pathsOfTarget)].map(memberOf), work);
  }

  /** Returns the faults that make some members, parts or children slow. */
  slowdownOf(names: readonly string[], slowness: Slowness): Partial<HostFaults> {
    return slowdown(names, slowness, (name) => {
      if (this.children.isChild(name)) return { threads: [], actors: [name] };
      const target = this.target(name);
      const hosted = this.hostedThreadsOf(name).map((actor) => this.target(actor));
      const all = [target, ...hosted];
      return {
        threads: all.flatMap((each) => (each.type === 'threads' ? each.threads.map((thread) => thread.name) : [])),
        actors: all.flatMap((each) => (each.type === 'threads' ? this.children.elsewhere(each) : each.paths)),
      };
    });
  }

  /** Returns the active faults of hosts. */
  hostFaults(): Required<HostFaults> {
    const all = [...this.#hostFaults];
    return {
      actors: all.flatMap(({ actors = [] }) => actors),
      clocks: all.flatMap(({ clocks = [] }) => clocks),
      disks: all.flatMap(({ disks = [] }) => disks),
      processors: all.flatMap(({ processors = [] }) => processors),
      lags: all.flatMap(({ lags = [] }) => lags),
      refusals: all.flatMap(({ refusals = [] }) => refusals),
    };
  }

  /** Adds faults of clocks, disks, processors and actors. `endOnHosts` ends them. */
  async addToHosts(faults: Partial<HostFaults>): Promise<void> {
    for (const { of } of faults.disks ?? []) this.#assertDisk(of);
    this.#hostFaults.add(faults);
    await this.#applyToHosts();
  }

  async endOnHosts(faults: Partial<HostFaults>): Promise<void> {
    this.noteDelays();
    this.#hostFaults.delete(faults);
    await this.#applyToHosts();
  }

  /**
   * Returns the threads of the spawned actors that a member hosts. A thread that is not shared has its actor's name.
   */
  hostedThreadsOf(member: string): readonly string[] {
    return this.#launcher.topology.residentsOf(member);
  }

  /** Returns whether a member hosts a spawned actor, or a thread of such actors. */
  isHostedOn(name: string, member: string): boolean {
    const { topology } = this.#launcher;
    return (topology.actorAt(memberOf(name))?.thread ?? topology.threads.get(name))?.home === member;
  }

  /** Returns all active rules of links. */
  rules(): readonly FaultRule[] {
    return this.links.rules();
  }

  /** Returns the rules with their names resolved to actor paths, which is the form that `isCut` needs. */
  resolved(rules?: readonly FaultRule[]): readonly FaultRule[] {
    return this.links.resolved(rules);
  }

  /** Returns the nodes that lie wholly within members or threads. */
  nodesIn(names: readonly string[]): readonly string[] {
    if (names.includes(wholeCluster)) return this.#nodes();
    const targets = names.flatMap((name) => findTarget(this.#launcher.topology, name) ?? []);
    return this.pods.nodesWithin(targets.flatMap(pathsOfTarget));
  }

  /**
   * Returns the paths of the actors of a member or part that do not run, because the actors or their threads were
   * killed or have crashed.
   */
  downParts(name: string): readonly string[] {
    const target = this.target(name);
    const threads = target.type === 'actors' ? [target.thread] : target.threads;
    const down = new Set(pathsOn(threads.filter((thread) => !this.#launcher.isUp(thread.name))));
    return this.partsOf(name).filter((path) => this.#launcher.isActorKilled(path) || down.has(path));
  }

  /** Returns the paths of the actors with a given name: of a member, a part or a thread. */
  partsOf(name: string): readonly string[] {
    return pathsOfTarget(this.target(name));
  }

  /** Returns whether all actors of a member or part are running. A very recent crash may not have been noticed yet. */
  isRunning(name: string): boolean {
    const target = this.target(name);
    const threads = target.type === 'actors' ? [target.thread] : target.threads;
    const isUp = threads.every((thread) => this.#launcher.isUp(thread.name) && !this.#fabric.isPaused(thread.name));
    return isUp && !this.partsOf(name).some((path) => this.#launcher.isActorDown(path));
  }

  /** Returns whether an actor is killed or paused on purpose. A crash does not count. */
  isStopped(path: string): boolean {
    const target = this.target(path);
    const threads = target.type === 'actors' ? [target.thread] : target.threads;
    return !this.isRunning(path) && !threads.some(({ name }) => this.isMissing(name));
  }

  /** Returns whether a part of a member is stopped on purpose, or has a fault of a disk, clock, processor or actor. */
  isImpaired(member: string): boolean {
    const isHit = (name: string): boolean => this.partsOf(name).some((path) => memberOf(path) === member);
    const threads = this.#launcher.topology.threads;
    return (
      this.partsOf(member).some((path) => this.isStopped(path)) ||
      [...this.#hostFaults].some(
        ({ disks = [], clocks = [], processors = [], actors = [] }) =>
          [...disks.map(({ of }) => of), ...actors.map(({ path }) => path)].some((of) => memberOf(of) === member) ||
          [...clocks, ...processors].some(({ thread }) => threads.has(thread) && isHit(thread)),
      )
    );
  }

  /**
   * True while a fault makes an API server refuse writes. Its clients treat the refusal as a normal reply, and do not
   * fail over.
   */
  get refusesWrites(): boolean {
    return [...this.#hostFaults].some(({ refusals = [] }) => refusals.length > 0);
  }

  /** Returns the masters whose disks are full. */
  fullDisks(): readonly string[] {
    return fullDisksOf([...this.#hostFaults].flatMap(({ disks = [] }) => disks));
  }

  /** Returns whether the disk of a store is full or fails. */
  hasUselessDisk(store: string): boolean {
    const disks = [...this.#hostFaults].flatMap((faults) => faults.disks ?? []);
    return disks.some(({ of, isFull, failure = 0 }) => of === store && (isFull || failure > 0));
  }

  get isClusterPaused(): boolean {
    return this.#members.isPaused(wholeCluster);
  }

  /** True while the whole cluster, or the program that uses it, is paused. */
  get stopsClients(): boolean {
    return this.isClusterPaused || this.#members.isPaused(wholeProgram);
  }

  /** Resolves with true if an actor has ended permanently, without being killed, while its thread runs. */
  async hasEnded(path: string): Promise<boolean> {
    const target = this.target(path);
    const thread = target.type === 'actors' ? target.thread : target.threads[0];
    if (thread === undefined || !this.#launcher.isUp(thread.name) || this.#launcher.isActorDown(path)) return false;
    const report = await this.#fabric.inspect(thread.name);
    return report !== null && !report.actors.some((actor) => actor.path === path);
  }

  /** Returns whether a thread has crashed and is not running again yet. */
  isMissing(thread: string): boolean {
    return !this.#launcher.isUp(thread) && !this.#launcher.isDownOnPurpose(thread);
  }

  /** Returns the threads or actors with a given name. Throws ClusterOptionsError, with a list of the existing names. */
  target(name: string): MemberTarget {
    const { topology } = this.#launcher;
    const target = findTarget(topology, name);
    if (target !== undefined) return target;
    if (this.#roster.isRetired(memberOf(name))) throw replacedError(memberOf(name));
    this.children.assertNoChild(name);
    if (this.pods.isPod(name))
      throw new ClusterOptionsError(`${name} can be the target of kill, pause and the network faults only`);
    const members = membersOf(topology);
    if (members.includes(memberOf(name)))
      throw new ClusterOptionsError(`no member ${name}; the components are ${this.partsOf(memberOf(name)).join(', ')}`);
    throw new ClusterOptionsError(
      `no member ${name}; the members are ${members.join(', ')}, with components such as ${members[0]}/store`,
    );
  }

  /** Throws ClusterOptionsError if `name` cannot be one side of a network link. An external etcd can be one. */
  assertEnd(name: string): void {
    if (name !== etcdMember || this.#hasReplicas) this.assertKnown(name);
  }

  /** Throws ClusterOptionsError if `name` means no member, part, thread, child or pod. */
  assertKnown(name: string): void {
    if (!this.children.isChild(name) && !this.pods.isPod(name)) this.target(name);
  }

  #assertDisk(store: string): void {
    if (this.#hasReplicas) return;
    throw new ClusterOptionsError(
      `${store} has no disk, because the cluster uses an external etcd. Inject the disk fault into that etcd instead`,
    );
  }

  async #applyToHosts(): Promise<void> {
    await this.#fabric.setHostFaults(this.hostFaults());
  }
}
