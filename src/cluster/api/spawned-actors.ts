/** Actors of user code, on threads of their own or on shared ones. */

import type { Observable } from 'rxjs';
import { memberOf } from '../../runtime/actor/address.ts';
import { crashesKept } from '../../runtime/actor/limits.ts';
import type { Supervision } from '../../runtime/actor/supervision.ts';
import { reviveError } from '../../runtime/actor/thrown.ts';
import { withinTime } from '../../runtime/fabric/deadline.ts';
import type { Fabric } from '../../runtime/fabric/fabric.ts';
import type { Launcher } from '../../runtime/fabric/launcher.ts';
import type { ThreadSupervisor } from '../../runtime/fabric/thread-supervisor.ts';
import { spawnedEntry, type ThreadDesign } from '../../runtime/fabric/topology.ts';
import type { CompiledModule } from '../../runtime/ports/modules-port.ts';
import { awaitStart, type Messenger } from '../../runtime/spawned/actor-ref.ts';
import { type ActorDefinition, askTimeoutMs } from '../../runtime/spawned/define-actor.ts';
import { addressOf, type DefinitionAddress } from '../../runtime/spawned/definitions.ts';
import { encodePayload } from '../../runtime/spawned/payloads.ts';
import { type ChildOptions, nameProblem, policyOf, sharedThreadName } from '../../runtime/spawned/spawn-options.ts';
import { spawnedRoleName } from '../../runtime/spawned/spawned-args.ts';
import { notAnActor } from '../../runtime/spawned/spawned-code.ts';
import type { ClusterArgs } from '../actor-api/cluster-access.ts';
import type { ClusterEvent } from '../events.ts';
import type { Faults } from '../fabric/faults.ts';
import { ClusterOptionsError } from '../options/options.ts';
import { compileModule } from '../options/user-module.ts';
import type { MemberList } from '../topology/member-list.ts';
import { apiServerPath, storePath } from '../topology/names.ts';
import { findTarget } from '../topology/targets.ts';

export interface SpawnOptions<Args = unknown> extends ChildOptions<Args> {
  /**
   * The master or node that hosts the actor, so that faults on that member also hit the actor. Default: the actor is a
   * member of its own.
   */
  readonly member?: string;
}

export interface SpawnedActorsParts {
  readonly fabric: Fabric;
  readonly launcher: Launcher;
  readonly supervisor: Pick<ThreadSupervisor, 'forget'>;
  readonly roster: MemberList;
  readonly faults: Pick<Faults, 'isRunning' | 'rules' | 'links' | 'children'>;
  readonly events$: Observable<ClusterEvent>;
  /** Stops the actors of these threads gracefully. */
  readonly end: (threads: readonly ThreadDesign[]) => Promise<void>;
}

const machineForm = /^(master|node)-\d+$/;

const crashesMax = 100;

interface Spawned {
  readonly module: CompiledModule;
  readonly definition: DefinitionAddress | null;
  /** An encoded copy of the user's value. */
  readonly args: unknown;
  readonly supervision: Supervision;
  readonly member: string | undefined;
  readonly thread: string;
}

export class SpawnedActors {
  readonly #parts: SpawnedActorsParts;
  readonly #spawned = new Map<string, Spawned>();
  /** By the name of a spawned actor, and then by its path or that of a descendant. */
  readonly #crashes = new Map<string, Map<string, readonly Error[]>>();

  constructor(parts: SpawnedActorsParts) {
    this.#parts = parts;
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
    const { fabric, launcher } = this.#parts;
    const args = asOptionsError(() => encodePayload(options.args, 'spawn: options.args'));
    const definition = typeof actor === 'string' ? null : asOptionsError(() => addressOf(actor));
    const module = await fabric.whileStill(() =>
      compileModule(fabric.environment, typeof actor === 'string' ? actor : actor.module),
    );
    this.#checkName(name);
    if (member !== undefined) this.#checkMember(member);
    const thread = options.thread === undefined ? name : this.#checkedThread(options.thread, member);
    const spawned = { module, definition, args, supervision: policyOf(supervision), member, thread };
    this.#spawned.set(name, spawned);
    this.#crashes.delete(name);
    await fabric.drive(Promise.all([launcher.add(this.#design(name, spawned)), this.#refreshHomes(spawned)]));
    try {
      // The deadlines of requests stand still while the whole cluster is paused.
      await withinTime(fabric, awaitStart(messenger, name), askTimeoutMs, undefined);
    } catch (error) {
      await this.remove(name);
      const { code, message } = error as Error & { readonly code?: unknown };
      throw code === notAnActor ? new ClusterOptionsError(message) : error;
    }
  }

  has(name: string): boolean {
    return this.#spawned.has(name);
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
      if (spawned.thread !== thread) continue;
      this.#noteCrash(name, new Error(`the thread ${thread} has ended: ${reason}`));
      if (spawned.supervision.type === 'stop') this.#parts.launcher.leaveDown(name);
    }
  }

  /** Takes over the actors of `former`, when this cluster is a fork of its cluster. */
  inherit(former: SpawnedActors): void {
    for (const [name, source] of former.#spawned) this.#spawned.set(name, source);
    for (const [name, crashes] of former.#crashes) this.#crashes.set(name, new Map(crashes));
  }

  /** Returns the threads of all actors. */
  designs(): readonly ThreadDesign[] {
    return [...this.#spawned].map(([name, source]) => this.#design(name, source));
  }

  /** Throws ClusterOptionsError if there is no spawned actor with this name, or with this descendant. */
  mustKnow(name: string): void {
    if (this.#spawned.has(memberOf(name))) return;
    const names = this.names().join(', ');
    throw new ClusterOptionsError(
      `no actor ${name} was spawned; ${names === '' ? 'call cluster.spawn first' : `the actors are ${names}`}`,
    );
  }

  /** Stops an actor and removes it from the list. */
  async remove(name: string): Promise<void> {
    const { fabric, launcher, supervisor, end } = this.#parts;
    const spawned = this.#spawned.get(name);
    if (spawned === undefined) return;
    const design = this.#design(name, spawned);
    await end([design]);
    // A second call can have removed the actor in the meantime, and its name can be in use again.
    if (this.#spawned.get(name) === spawned) await fabric.drive(launcher.removeDesigns([design]));
    if (this.#spawned.get(name) !== spawned) return;
    this.#spawned.delete(name);
    supervisor.forget(name);
    await fabric.drive(this.#refreshHomes(spawned));
    await this.#parts.faults.children.release([name]);
  }

  /** Active link faults have to know the member of each actor. */
  async #refreshHomes({ member }: Spawned): Promise<void> {
    const { faults } = this.#parts;
    if (member !== undefined && faults.rules().length > 0) await faults.links.refresh();
  }

  #follow(event: ClusterEvent): void {
    if (event.type === 'actorFailed' && this.#spawned.has(memberOf(event.fault.path)))
      this.#noteCrash(event.fault.path, reviveError(event.fault.error));
  }

  #noteCrash(path: string, error: Error): void {
    const name = memberOf(path);
    const byPath = this.#crashes.get(name) ?? new Map<string, readonly Error[]>([[name, []]]);
    this.#crashes.set(name, byPath.set(path, [...this.crashesOf(path), error].slice(-crashesMax)));
    const [, oldestDescendant = ''] = byPath.keys();
    if (byPath.size > crashesKept) byPath.delete(oldestDescendant);
  }

  #design(name: string, { module, definition, args, supervision, member, thread }: Spawned): ThreadDesign {
    const { roster } = this.#parts;
    const spawnedArgs = (): ClusterArgs => ({
      modules: [module],
      definition,
      args,
      member,
      apiServers: roster.withPart('apiserver').map(apiServerPath),
      replicas: roster.withPart('store').map(storePath),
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
