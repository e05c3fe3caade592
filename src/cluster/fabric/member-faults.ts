/**
 * Kills, pauses, throttles and restarts members (masters and nodes), their parts (single actors, such as
 * `master-0/store`) and the spawned actors that they host. `Faults` runs each of these calls as a step of the
 * `LifecycleQueue`, so the calls for one member never overlap.
 */

import { runtimeOf } from '../../kubernetes/protocol/runtime.ts';
import { memberOf } from '../../runtime/actor/address.ts';
import type { ClientLinks } from '../../runtime/fabric/client-links.ts';
import type { Launcher } from '../../runtime/fabric/launcher.ts';
import type { Slowness, SlownessOptions } from '../../runtime/fabric/slowdown.ts';
import { spawnedEntry } from '../../runtime/fabric/topology.ts';
import type { HostFaults } from '../../runtime/host/faults/host-faults.ts';
import type { ClusterEvent } from '../events.ts';
import { ClusterOptionsError } from '../options/options.ts';
import { type MemberList, replacedError } from '../topology/member-list.ts';
import { storePath } from '../topology/names.ts';
import { findTarget, frontsOf, type MemberTarget, pathsOfTarget, pathsOn } from '../topology/targets.ts';
import { unblockThread } from './blocked-threads.ts';
import type { ChildFaults } from './child-faults.ts';
import type { ClusterFabric, FaultExpiry } from './cluster-fabric.ts';
import type { LifecycleQueue } from './lifecycle-queue.ts';
import { pauseTargets, resumeTargets, sharedPauses, wholeThreadsOf } from './pauses.ts';
import type { PodFaults, PodPause } from './pod-faults.ts';

/** The name for pausing all members together, as if their machine were suspended. */
export const wholeCluster = 'cluster';
/** The name for pausing the program that uses the cluster. */
export const wholeProgram = 'program';

/** A client in this program. */
export interface FaultyClient {
  /** The site whose faults the client shares, if it is at one. */
  readonly site: string | undefined;
  readonly links: Pick<ClientLinks, 'begin' | 'end' | 'transitMs'>;
  pause(): void;
  resume(): void;
  cutOff(): void;
  reconnect(): void;
}

/** The program, and clients in it that can be paused or cut off by themselves, by name. */
export type FaultyClients = ReadonlyMap<string, FaultyClient>;

export interface MemberFaultSources {
  readonly fabric: ClusterFabric;
  readonly launcher: Launcher;
  readonly emit: (event: ClusterEvent) => void;
  /** True if the masters have a store of their own. */
  readonly hasReplicas: boolean;
  readonly clients: FaultyClients;
  readonly nodes: () => readonly string[];
  readonly roster: Pick<MemberList, 'isRetired'>;
  readonly queue: LifecycleQueue;
}

export interface KillOptions {
  /** Leaves the spawned actors that the member hosts running. */
  readonly sparesHostedActors?: boolean;
}

export interface RestartOptions extends KillOptions {
  /**
   * Ends the actors in a gentler way, before what is left of them is killed. It must do no more once another call has
   * cut it short.
   */
  readonly stop?: (isCutShort: () => boolean) => Promise<void>;
  /** The name in the event. Default: that of the target. */
  readonly reportedName?: string;
}

/** The parts of `Faults` (faults.ts) that this class uses. The methods are documented there. */
interface Others {
  readonly children: ChildFaults;
  readonly pods: PodFaults;
  target(name: string): MemberTarget;
  partsOf(name: string): readonly string[];
  hostedThreadsOf(member: string): readonly string[];
  nodesIn(names: readonly string[]): readonly string[];
  isRunning(name: string): boolean;
  hasEnded(path: string): Promise<boolean>;
  expire(expiry: FaultExpiry): void;
  slowdownOf(names: readonly string[], slowness: Slowness): Partial<HostFaults>;
  addToHosts(faults: Partial<HostFaults>): Promise<void>;
  endOnHosts(faults: Partial<HostFaults>): Promise<void>;
}

export class MemberFaults {
  readonly #sources: MemberFaultSources;
  readonly #faults: Others;
  readonly #fabric: ClusterFabric;
  readonly #launcher: Launcher;
  /** The pauses of pods that calls have begun. A fault plan ends its own. */
  readonly #podPauses = new Set<PodPause>();
  /**
   * The threads or actors that were paused, by the name that was used. The same name can mean other threads or actors
   * when it is resumed, because masters join and leave.
   */
  readonly #paused = new Map<string, readonly MemberTarget[]>();
  /**
   * The actors that may have ended by themselves. This cannot be checked while they are paused, so it is checked after
   * the resume.
   */
  readonly #pendingRevivals = new Set<string>();
  /** The members that `slow` made slow. */
  readonly #slow = new Map<string, Partial<HostFaults>>();
  /** For each name, the timer that will end its fault. A later fault of the same kind replaces it. */
  readonly #timers = { pause: new Map<string, number>(), slow: new Map<string, number>() };
  #lastTimer = 0;

  constructor(sources: MemberFaultSources, faults: Others) {
    this.#sources = sources;
    this.#faults = faults;
    this.#fabric = sources.fabric;
    this.#launcher = sources.launcher;
  }

  /** In a fork, copies the state of `former`, which belongs to the original cluster. */
  restoreFrom(former: MemberFaults): void {
    for (const [name, targets] of former.#paused)
      if (!former.#sources.clients.has(name)) this.#paused.set(name, targets);
    for (const [name, faults] of former.#slow) this.#slow.set(name, faults);
    for (const path of former.#pendingRevivals) this.#pendingRevivals.add(path);
    for (const pause of former.#podPauses) this.#podPauses.add(pause);
    for (const fault of ['pause', 'slow'] as const)
      for (const [name, timer] of former.#timers[fault]) this.#timers[fault].set(name, timer);
    this.#lastTimer = former.#lastTimer;
  }

  /** Returns whether a pause by this name has not been resumed. */
  isPaused(name: string): boolean {
    return this.#paused.has(name);
  }

  async kill(name: string, { sparesHostedActors = false }: KillOptions = {}): Promise<void> {
    if (this.#faults.children.isChild(name)) return this.#faults.children.kill(name);
    if (this.#faults.pods.isPod(name)) return this.#killPods(name);
    this.#assertReplica(name);
    const target = this.#faults.pods.sparingSockets(this.#faults.target(name));
    this.#announce('killed', name);
    if (this.#paused.has(name)) await resumeTargets(this.#fabric, this.#launcher, this.#frontsOf(name));
    if (!sparesHostedActors) for (const actor of this.#faults.hostedThreadsOf(name)) await this.kill(actor);
    if (target.type === 'actors') {
      await this.#killActors(name, target);
      return;
    }
    await Promise.all(target.threads.map((thread) => this.#launcher.kill(thread.name)));
  }

  async #killActors(name: string, { thread, paths }: Extract<MemberTarget, { type: 'actors' }>): Promise<void> {
    const whole = this.#faults.target(name);
    // If only the actors of a thread are killed, the thread must be resumed, because its host has to end them.
    if (whole.type === 'threads') await resumeTargets(this.#fabric, this.#launcher, [whole]);
    await this.#launcher.killActors(thread.name, paths);
    if (thread.entry === spawnedEntry) await unblockThread(this.#fabric, this.#launcher, thread.name, name);
  }

  async #killPods(name: string): Promise<void> {
    await this.#faults.pods.bind(name);
    await this.#faults.pods.kill(name);
    this.#announce('killed', name);
  }

  async pause(name: string, { forMs }: { readonly forMs?: number } = {}): Promise<void> {
    const client = this.#sources.clients.get(name);
    if (client !== undefined) return this.#pauseClient(name, client, forMs);
    if (name === wholeCluster) await this.#pauseAll();
    else if (this.#faults.pods.isPod(name)) await this.#pausePods(name);
    else await (this.#faults.children.isChild(name) ? this.#faults.children.pause(name) : this.#pauseMember(name));
    this.#faults.pods.warn(
      `the pause of ${name}`,
      this.#faults.pods.missesOf({ type: 'pause', of: this.#faults.nodesIn([name]) }),
    );
    this.#endAfter('pause', name, forMs);
  }

  async #pausePods(name: string): Promise<void> {
    await this.#faults.pods.bind(name);
    this.#podPauses.add(await this.#faults.pods.pause(name));
    this.#announce('paused', name);
  }

  async #resumePods(name: string): Promise<void> {
    const isMeant = (pause: PodPause): boolean => pause.name === name || pause.pods.every((pod) => pod.name === name);
    for (const pause of [...this.#podPauses].filter(isMeant)) {
      this.#podPauses.delete(pause);
      await this.#faults.pods.end(pause);
      this.#announce('resumed', pause.name);
    }
  }

  async #pauseMember(name: string): Promise<void> {
    this.#assertReplica(name);
    const target = this.#faults.target(name);
    for (const actor of this.#faults.hostedThreadsOf(name)) await this.pause(actor);
    const targets = [...this.#frontsOf(name), target];
    this.#paused.set(name, [...(this.#paused.get(name) ?? []), ...targets]);
    // A paused thread could not pause the programs of its nodes.
    await this.#faults.pods.setPaused(this.#faults.nodesIn([name]), 'node', true);
    await pauseTargets(this.#fabric, this.#launcher, targets);
    const remote = sharedPauses(this.#launcher, target, this.#faults.children.elsewhere(target));
    if (remote.length > 0) await this.#faults.children.hold(name, remote);
    if (this.#fabric.whenThreadsPaused !== undefined) await this.#fabric.whenThreadsPaused(wholeThreadsOf(targets));
    this.#announce('paused', name);
  }

  #endAfter(fault: FaultExpiry['fault'], name: string, forMs: number | undefined): void {
    this.#timers[fault].delete(name);
    if (forMs === undefined) return;
    this.#lastTimer += 1;
    this.#timers[fault].set(name, this.#lastTimer);
    const expiry = { type: 'expireFault', fault, member: name, timer: this.#lastTimer } as const;
    // Forks do not get the task of a client, because the program stays with the original.
    const task = this.#sources.clients.has(name) ? undefined : expiry;
    this.#sources.queue.after(forMs, () => this.#faults.expire(expiry), task);
  }

  /** Ends a fault, unless it has been ended or replaced since its call. */
  async expire({ fault, member, timer }: FaultExpiry): Promise<void> {
    if (this.#timers[fault].get(member) !== timer) return;
    if (fault === 'pause') return this.#endPause(member);
    await this.#endSlowness(member);
    if (!this.#paused.has(member)) this.#announce('resumed', member);
  }

  async resume(name: string): Promise<void> {
    for (const each of [...this.#faults.hostedThreadsOf(name), name]) await this.#endSlowness(each);
    await this.#endPause(name);
  }

  async #endPause(name: string): Promise<void> {
    this.#timers.pause.delete(name);
    if (name === wholeCluster) {
      this.#paused.delete(name);
      this.#fabric.resumeAll();
      await this.#faults.pods.setPaused(this.#sources.nodes(), 'cluster', false);
      this.#announce('resumed', name);
      return;
    }
    const client = this.#sources.clients.get(name);
    if (client !== undefined) {
      this.#paused.delete(name);
      client.resume();
      this.#announce('resumed', name);
      return;
    }
    if (this.#faults.pods.isPod(name)) return this.#resumePods(name);
    const hosted = this.#faults.hostedThreadsOf(name);
    for (const actor of hosted) await this.#endPause(actor);
    // The actors of a removed member are still resumed by its name.
    const isRemoved = hosted.length > 0 && findTarget(this.#launcher.topology, name) === undefined;
    const own = isRemoved || this.#faults.children.isChild(name) ? [] : [this.#faults.target(name)];
    const targets = [...(this.#paused.get(name) ?? []), ...own];
    this.#paused.delete(name);
    await this.#faults.children.resume(name);
    await resumeTargets(this.#fabric, this.#launcher, targets);
    await this.#resumePrograms(targets);
    this.#announce('resumed', name);
  }

  /** Ends the pause of the programs whose runtime has been resumed or replaced. */
  #resumePrograms(targets: readonly MemberTarget[]): Promise<void> {
    const runtimes = targets.flatMap(pathsOfTarget).filter((path) => path === runtimeOf(memberOf(path)));
    return this.#faults.pods.resumeNodes(runtimes.map(memberOf));
  }

  #frontsOf(name: string): readonly MemberTarget[] {
    return frontsOf(this.#launcher.topology, this.#faults.partsOf(name));
  }

  async slow(name: string, { runMs, ofMs, forMs }: SlownessOptions): Promise<void> {
    if (!(runMs > 0 && runMs < ofMs))
      throw new ClusterOptionsError(`runMs must be above 0 and below ofMs, not ${runMs} of ${ofMs}`);
    this.#assertReplica(name);
    if (this.#faults.children.isChild(name)) await this.#faults.children.assertExists(name);
    const faults = this.#faults.slowdownOf([name], { runMs, ofMs });
    await this.#endSlowness(name);
    this.#slow.set(name, faults);
    await this.#faults.addToHosts(faults);
    const nodes = this.#faults.nodesIn([name]);
    if (nodes.length > 0) await this.#faults.pods.inspect();
    this.#faults.pods.warn(`the slowdown of ${name}`, this.#faults.pods.missesOf({ type: 'slow', of: nodes }));
    this.#announce('slowed', name);
    this.#endAfter('slow', name, forMs);
  }

  async #endSlowness(name: string): Promise<void> {
    this.#timers.slow.delete(name);
    const faults = this.#slow.get(name);
    if (faults === undefined) return;
    this.#slow.delete(name);
    await this.#faults.endOnHosts(faults);
  }

  #pauseClient(name: string, client: FaultyClient, forMs: number | undefined): void {
    this.#paused.set(name, []);
    client.pause();
    this.#announce('paused', name);
    this.#endAfter('pause', name, forMs);
  }

  async #pauseAll(): Promise<void> {
    this.#paused.set(wholeCluster, []);
    await this.#faults.pods.setPaused(this.#sources.nodes(), 'cluster', true);
    // A cluster that is stopping must not be paused, because its shutdown needs the clock to advance.
    this.#sources.queue.assertOpen('pause');
    this.#fabric.pauseAll();
    if (this.#fabric.whenThreadsPaused !== undefined) await this.#fabric.whenThreadsPaused(this.#fabric.threads());
    this.#announce('paused', wholeCluster);
  }

  /** Throws if a member or part cannot be restarted. Otherwise lets its sockets work, so that they can be closed. */
  async prepareRestart(name: string): Promise<void> {
    this.#assertNotRetired(name);
    this.#assertReplica(name);
    this.#faults.target(name);
    if (this.#paused.has(name)) await resumeTargets(this.#fabric, this.#launcher, this.#frontsOf(name));
  }

  /**
   * Kills and starts the target again. The caller has already run `options.stop`, unless the target is a child or a
   * pod.
   */
  async restart(name: string, options: RestartOptions = {}): Promise<void> {
    const { stop, reportedName = name, sparesHostedActors = false } = options;
    this.#assertNotRetired(name);
    if (this.#faults.children.isChild(name)) return this.#faults.children.restart(name, stop !== undefined);
    if (this.#faults.pods.isPod(name)) return this.#killPods(name);
    await this.prepareRestart(name);
    const target = this.#faults.pods.sparingSockets(this.#faults.target(name));
    for (const path of pathsOfTarget(target)) this.#pendingRevivals.delete(path);
    await this.#faults.children.release([name, ...this.#faults.partsOf(name)]);
    if (target.type === 'actors') {
      await this.#killActors(name, target);
      await this.#launcher.startActorsAgain(target.thread.name, target.paths);
    } else {
      const running = target.threads.filter((thread) => this.#launcher.isUp(thread.name));
      await Promise.all(running.map((thread) => this.#launcher.kill(thread.name)));
      this.#launcher.forgetDown(pathsOn(target.threads));
      await Promise.all(target.threads.map((thread) => this.#launcher.startAgain(thread.name)));
    }
    await this.#resumePrograms([target]);
    if (!sparesHostedActors) for (const actor of this.#faults.hostedThreadsOf(name)) await this.restart(actor);
    this.#announce('restarted', reportedName);
  }

  /**
   * Restarts an actor if it has ended by itself. If it is paused, this is postponed, and `pendingRevivals` returns it.
   */
  async revive(path: string): Promise<void> {
    this.#pendingRevivals.delete(path);
    // Its master has been removed.
    if (!this.#launcher.holds(path)) return;
    if (this.isPaused(wholeCluster) || !this.#faults.isRunning(path)) this.#pendingRevivals.add(path);
    else if (await this.#faults.hasEnded(path)) await this.restart(path);
  }

  pendingRevivals(): readonly string[] {
    return [...this.#pendingRevivals];
  }

  #assertNotRetired(name: string): void {
    if (this.#sources.roster.isRetired(memberOf(name))) throw replacedError(memberOf(name));
  }

  /** Throws ClusterOptionsError if `name` means the store of a master, but an etcd has the data. */
  #assertReplica(name: string): void {
    if (this.#sources.hasReplicas || name !== storePath(memberOf(name))) return;
    throw new ClusterOptionsError(
      `${name} has no data to lose, because the cluster uses an external etcd. Stop or pause an etcd member instead`,
    );
  }

  #announce(type: 'killed' | 'paused' | 'slowed' | 'resumed' | 'restarted', name: string): void {
    this.#sources.emit({ type, wallMs: this.#fabric.wallMs(), name });
  }
}
