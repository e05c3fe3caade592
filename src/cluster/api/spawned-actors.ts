/**
 * Starts, stops and restarts the actors that the user spawns with `cluster.spawn`, and records their crashes. They run
 * on threads of their own or on shared ones. Their children are supervised by the host of their thread, and not here.
 */

import type { Observable } from 'rxjs';
import { memberOf } from '../../runtime/actor/address.ts';
import { stopRequest } from '../../runtime/actor/control.ts';
import { crashesKept, stopGraceMs } from '../../runtime/actor/limits.ts';
import { encodePayload } from '../../runtime/actor/payloads.ts';
import { type AnyProtocol, actorAt } from '../../runtime/actor/protocol.ts';
import type { Supervision } from '../../runtime/actor/supervision.ts';
import { reviveError } from '../../runtime/actor/thrown.ts';
import { waitAtMost, withinTime } from '../../runtime/fabric/deadline.ts';
import type { Fabric } from '../../runtime/fabric/fabric.ts';
import type { Launcher } from '../../runtime/fabric/launcher.ts';
import { ThreadDrains } from '../../runtime/fabric/thread-drains.ts';
import type { ThreadSupervisor } from '../../runtime/fabric/thread-supervisor.ts';
import { spawnedEntry, type ThreadDesign } from '../../runtime/fabric/topology.ts';
import type { ThreadEvent } from '../../runtime/host/thread-event.ts';
import type { CompiledModule } from '../../runtime/ports/modules-port.ts';
import { askStart, type Messenger, startErrorOf } from '../../runtime/spawned/actor-ref.ts';
import { type ActorDefinition, askTimeoutMs } from '../../runtime/spawned/define-actor.ts';
import { addressOf } from '../../runtime/spawned/definitions.ts';
import {
  type ChildOptions,
  nameProblem,
  sharedThreadName,
  topLevelPolicyOf,
} from '../../runtime/spawned/spawn-options.ts';
import { type DefinitionAddress, spawnedRoleName } from '../../runtime/spawned/spawned-args.ts';
import { notAnActor } from '../../runtime/spawned/spawned-code.ts';
import type { ClusterArgs } from '../actor-api/cluster-access.ts';
import type { ClusterEvent } from '../events.ts';
import type { Bridge } from '../fabric/bridge.ts';
import type { Faults } from '../fabric/faults.ts';
import type { LifecycleQueue } from '../fabric/lifecycle-queue.ts';
import { type CheckedOptions, ClusterOptionsError } from '../options/options.ts';
import { compileModule } from '../options/user-module.ts';
import type { MemberList } from '../topology/member-list.ts';
import { apiServerPath, storePath } from '../topology/names.ts';
import { findTarget } from '../topology/targets.ts';
import { workingMasters } from '../topology/working-masters.ts';

export interface SpawnOptions<Args = unknown> extends ChildOptions<Args> {
  /**
   * The master or node that hosts the actor, so that faults on that member also hit the actor. Default: the actor is a
   * member of its own.
   */
  readonly member?: string;
}

export interface SpawnedActorsParts {
  readonly fabric: Fabric;
  readonly bridge: Bridge;
  readonly launcher: Launcher;
  readonly queue: LifecycleQueue;
  readonly supervisor: Pick<ThreadSupervisor, 'forget'>;
  readonly roster: MemberList;
  readonly options: Pick<CheckedOptions, 'timing' | 'fence'>;
  readonly faults: Pick<Faults, 'isRunning' | 'isClusterPaused' | 'rules' | 'links' | 'children'>;
  readonly events$: Observable<ClusterEvent>;
}

const machineForm = /^(master|node)-\d+$/;

const crashesMax = 100;
/** The host of a thread ends an actor after the grace period, so a stop takes longer only if the thread is blocked. */
const stopTimeoutMs = stopGraceMs + 1_000;

interface Spawned {
  readonly module: CompiledModule;
  readonly definition: DefinitionAddress | null;
  /** An encoded copy of the user's value. */
  readonly args: unknown;
  readonly supervision: Supervision;
  readonly member: string | undefined;
  readonly thread: string;
}

interface Crash {
  readonly atMs: number;
  readonly isOfThread: boolean;
}

export class SpawnedActors {
  readonly #parts: SpawnedActorsParts;
  readonly #spawned = new Map<string, Spawned>();
  readonly #drains: ThreadDrains;
  readonly #removals = new Map<string, Promise<void>>();
  /**
   * The most recent actors that were stopped by an actor, and not by the program. The program may not know that yet, so
   * it can still get their handles.
   */
  readonly #stopped = new Map<string, Spawned>();
  /**
   * The recent crashes of the actors that stay down at their restart limit. They are counted here, because a host loses
   * its count when its thread dies.
   */
  readonly #recentCrashes = new Map<string, readonly Crash[]>();
  /**
   * The errors that have crashed actors: by the name of the top-level actor, and then by its own path or that of a
   * descendant.
   */
  readonly #crashes = new Map<string, Map<string, readonly Error[]>>();

  constructor(parts: SpawnedActorsParts) {
    this.#parts = parts;
    this.#drains = new ThreadDrains(parts.fabric, parts.launcher);
    parts.events$.subscribe((event) => this.#follow(event));
  }

  /** Resolves when the actor has started. If its start fails, the actor is removed again. */
  async spawn(
    name: string,
    actor: string | Pick<ActorDefinition, 'module'>,
    options: SpawnOptions,
    messenger: Messenger,
  ): Promise<void> {
    const { supervision, member } = options;
    const { fabric } = this.#parts;
    const args = asOptionsError(() => encodePayload(options.args, 'spawn: options.args'));
    const definition = typeof actor === 'string' ? null : asOptionsError(() => addressOf(actor));
    const module = await fabric.whileStill(() =>
      compileModule(fabric.environment, typeof actor === 'string' ? actor : actor.module),
    );
    if (this.#spawned.has(name)) await this.#vacate(name, messenger);
    this.#checkName(name);
    if (member !== undefined) this.#checkMember(member);
    const thread = options.thread === undefined ? name : this.#checkedThread(options.thread, member);
    const spawned = { module, definition, args, supervision: topLevelPolicyOf(supervision), member, thread };
    this.#crashes.delete(name);
    await this.#add(name, spawned);
    // The deadlines of requests stand still while the whole cluster is paused.
    const error = startErrorOf(await withinTime(fabric, askStart(messenger, name), askTimeoutMs, undefined));
    if (error === null) return;
    if (this.#spawned.get(name) === spawned) await this.stop(name);
    throw 'code' in error && error.code === notAnActor ? new ClusterOptionsError(error.message) : error;
  }

  /** Stops an actor for the program, and resolves when its name is free. */
  async stop(name: string): Promise<void> {
    await this.#parts.fabric.drive(this.#remove(name));
    if (!this.#spawned.has(name)) this.#stopped.delete(name);
  }

  /**
   * Stops an actor at its own request or at that of another actor. Unlike `stop`, it does not let simulated time pass.
   */
  retire(name: string): Promise<void> {
    const spawned = this.#spawned.get(name);
    if (spawned !== undefined && !this.#removals.has(name)) this.#stopped.set(name, spawned);
    const [oldest = ''] = this.#stopped.keys();
    if (this.#stopped.size > crashesKept) this.#stopped.delete(oldest);
    return this.#remove(name);
  }

  /**
   * Restarts an actor, even one that has been stopped. The callback `restart` is used for an actor that is still in the
   * topology.
   */
  async restart(name: string, restart: () => Promise<void>): Promise<void> {
    const { fabric, launcher } = this.#parts;
    const removal = this.#removals.get(name);
    if (removal !== undefined) await fabric.drive(removal);
    const stopped = this.#stopped.get(name);
    launcher.retired.delete(name);
    this.#recentCrashes.delete(name);
    await (stopped === undefined ? restart() : this.#add(name, stopped));
  }

  take(thread: string, event: ThreadEvent): void {
    const { launcher } = this.#parts;
    if (event.type === 'drained') this.#drains.drained(thread);
    // On threads, the report of a former actor with this name can come late.
    if (
      event.type !== 'retired' ||
      !this.has(event.path) ||
      event.incarnation < launcher.firstIncarnationAt(event.path)
    )
      return;
    launcher.retired.add(event.path);
    if (event.reason === 'stopped') void this.retire(event.path);
  }

  has(name: string): boolean {
    return this.#spawned.has(name);
  }

  /** Like `has`, but also true for an actor that was recently stopped by an actor. */
  knows(name: string): boolean {
    return this.#spawned.has(name) || this.#stopped.has(name);
  }

  names(): readonly string[] {
    return [...this.#spawned.keys()];
  }

  /** Returns the last errors that have ended incarnations of an actor, the oldest first. */
  crashesOf(path: string): readonly Error[] {
    return this.#crashes.get(memberOf(path))?.get(path) ?? [];
  }

  /** Counts the death of a thread, as by `process.exit`, as a crash of each spawned actor on it. */
  onThreadCrash(thread: string, reason: string): void {
    for (const [name, spawned] of this.#spawned) {
      if (spawned.thread !== thread || this.#parts.launcher.retired.has(name)) continue;
      this.#noteCrash(name, new Error(`the thread ${thread} has ended: ${reason}`));
      this.#countCrash(name, spawned, true);
    }
  }

  /** Takes over the actors of `former`, when this cluster is a fork of its cluster. */
  restoreFrom(former: SpawnedActors): void {
    for (const [name, source] of former.#spawned) this.#spawned.set(name, source);
    for (const [name, crashes] of former.#crashes) this.#crashes.set(name, new Map(crashes));
    for (const [name, spawned] of former.#stopped) this.#stopped.set(name, spawned);
    for (const [name, crashes] of former.#recentCrashes) this.#recentCrashes.set(name, crashes);
    for (const name of former.#removals.keys()) void this.#remove(name);
  }

  /** Returns the threads of all actors. */
  designs(): readonly ThreadDesign[] {
    return [...this.#spawned].map(([name, source]) => this.#design(name, source));
  }

  /** Throws ClusterOptionsError if there is no spawned actor with this name, or with this descendant. */
  mustKnow(name: string): void {
    if (this.knows(memberOf(name))) return;
    const names = this.names().join(', ');
    throw new ClusterOptionsError(
      `no actor ${name} was spawned; ${names === '' ? 'call cluster.spawn first' : `the actors are ${names}`}`,
    );
  }

  async #add(name: string, spawned: Spawned): Promise<void> {
    const { fabric, launcher, queue } = this.#parts;
    const members = spawned.member === undefined ? [name] : [name, spawned.member];
    this.#spawned.set(name, spawned);
    this.#stopped.delete(name);
    const add = (): Promise<unknown> =>
      Promise.all([launcher.add(this.#design(name, spawned)), this.#refreshHomes(spawned)]);
    await fabric.drive(queue.step('spawn', members, add));
  }

  /** Frees a name whose actor has ended or is stopping. */
  async #vacate(name: string, messenger: Messenger): Promise<void> {
    const { fabric, launcher } = this.#parts;
    const holder = this.#spawned.get(name);
    if (!launcher.retired.has(name) && this.#isReachable(name))
      await withinTime(fabric, askStart(messenger, name), stopTimeoutMs, undefined);
    if (this.#spawned.get(name) === holder && launcher.retired.has(name)) await fabric.drive(this.#remove(name));
  }

  #remove(name: string): Promise<void> {
    const spawned = this.#spawned.get(name);
    if (spawned === undefined) return Promise.resolve();
    const removal = this.#removals.get(name) ?? this.#stopAndRemove(name, spawned);
    this.#removals.set(name, removal);
    return removal;
  }

  /** An actor that is killed or paused is not waited for. */
  async #stopAndRemove(name: string, spawned: Spawned): Promise<void> {
    const { fabric, bridge, launcher, supervisor, faults } = this.#parts;
    // A program that stops an actor of a paused cluster may never resume it.
    const wasPaused = faults.isClusterPaused;
    const outlastsPause = (): boolean => !wasPaused && !bridge.isClosed;
    // In simulation, this can be called in the turn of a host, or before a fork has its threads.
    await Promise.resolve();
    launcher.retired.add(name);
    if (this.#isReachable(name)) {
      const asked = bridge.ask(actorAt<AnyProtocol>(name), stopRequest(name, true), stopTimeoutMs);
      await waitAtMost(fabric, asked, stopTimeoutMs, outlastsPause);
    }
    await launcher.whenSettled(spawned.thread);
    if (!bridge.isClosed && launcher.holds(name)) await launcher.takeOut(spawned.thread, [name]);
    if (!bridge.isClosed) await this.#drains.removeIfUnused(spawned.thread, [name], outlastsPause);
    if (!bridge.isClosed) await faults.children.release([name]);
    for (const table of [this.#spawned, this.#removals, this.#recentCrashes, launcher.retired]) table.delete(name);
    supervisor.forget(name);
    if (!bridge.isClosed) await this.#refreshHomes(spawned);
  }

  #isReachable(name: string): boolean {
    return this.#parts.launcher.holds(name) && this.#parts.faults.isRunning(name);
  }

  /**
   * Counts a crash, and keeps the actor down if its own crashes and those of its thread together exceed its restart
   * limit.
   */
  #countCrash(name: string, { supervision, thread }: Spawned, isOfThread: boolean): void {
    const { fabric, launcher } = this.#parts;
    if (supervision.type === 'stop' && isOfThread) launcher.retired.add(name);
    if (supervision.type !== 'restart' || supervision.stopsAtLimit !== true) return;
    const atMs = fabric.monotonicMs();
    const earlier = (this.#recentCrashes.get(name) ?? []).filter((crash) => atMs - crash.atMs < supervision.windowMs);
    const recent = [...earlier, { atMs, isOfThread }];
    this.#recentCrashes.set(name, recent);
    if (recent.length <= supervision.restartsMax || !recent.some((crash) => crash.isOfThread)) return;
    launcher.retired.add(name);
    if (!isOfThread) fabric.killActor(thread, name).catch(() => {});
  }

  /**
   * Updates the active network faults, because a fault of a member also applies to the spawned actors that it hosts.
   */
  async #refreshHomes({ member }: Spawned): Promise<void> {
    const { faults } = this.#parts;
    if (member !== undefined && faults.rules().length > 0) await faults.links.refresh();
  }

  #follow(event: ClusterEvent): void {
    if (event.type !== 'actorFailed') return;
    const { path, error } = event.fault;
    const spawned = this.#spawned.get(path);
    if (this.#spawned.has(memberOf(path))) this.#noteCrash(path, reviveError(error));
    if (spawned !== undefined) this.#countCrash(path, spawned, false);
  }

  #noteCrash(path: string, error: Error): void {
    const name = memberOf(path);
    const byPath = this.#crashes.get(name) ?? new Map<string, readonly Error[]>([[name, []]]);
    this.#crashes.set(name, byPath.set(path, [...this.crashesOf(path), error].slice(-crashesMax)));
    const [, oldestDescendant = ''] = byPath.keys();
    if (byPath.size > crashesKept) byPath.delete(oldestDescendant);
  }

  #design(name: string, { module, definition, args, supervision, member, thread }: Spawned): ThreadDesign {
    const { bridge, options } = this.#parts;
    const spawnedArgs = (): ClusterArgs => ({
      modules: [module],
      definition,
      args,
      member,
      supervisor: bridge.path,
      apiServers: workingMasters(this.#parts, 'apiserver').map(apiServerPath),
      replicas: workingMasters(this.#parts, 'store').map(storePath),
      electionTimeoutMs: options.timing.raft.electionTicks * options.timing.tickMs,
      roleLeaseSeconds: options.timing.roleLeaseSeconds,
      withoutShortcuts: options.timing.withoutShortcuts,
      isUnfenced: !options.fence,
    });
    const actor = { path: name, role: spawnedRoleName, args: spawnedArgs, follows: 'masters', supervision } as const;
    return { name: thread, entry: spawnedEntry, actors: [actor], home: member };
  }

  #checkMember(member: string): void {
    if (!machineForm.test(member))
      throw new ClusterOptionsError(`member must be a master or a node, such as node-0, not ${JSON.stringify(member)}`);
    if (!this.#parts.faults.isRunning(member))
      throw new ClusterOptionsError(`${member} is not running: restart or resume it before you spawn an actor there`);
  }

  /** Returns the full name of a shared thread. */
  #checkedThread(thread: string, member: string | undefined): string {
    const { fabric, launcher } = this.#parts;
    const problem = nameProblem('a thread', thread);
    if (problem !== null) throw new ClusterOptionsError(problem);
    const name = sharedThreadName(thread, member);
    if (fabric.isPaused(name) || launcher.isKilled(name))
      throw new ClusterOptionsError(`${name} is not running: restart or resume it before you spawn an actor there`);
    return name;
  }

  #checkName(name: string): void {
    const problem = nameProblem('an actor', name);
    if (problem !== null) throw new ClusterOptionsError(problem);
    if (
      this.#spawned.has(name) ||
      findTarget(this.#parts.launcher.topology, name) !== undefined ||
      machineForm.test(name)
    ) {
      throw new ClusterOptionsError(`the name ${name} is already in use in this cluster: choose another one`);
    }
  }
}

function asOptionsError<T>(make: () => T): T {
  try {
    return make();
  } catch (error) {
    throw error instanceof TypeError ? new ClusterOptionsError(error.message) : error;
  }
}
