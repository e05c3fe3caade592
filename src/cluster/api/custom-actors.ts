/** Actors of user code, on threads of their own or on shared ones. */

import type { Observable } from 'rxjs';
import { restartByDefault, type Supervision } from '../../runtime/actor/supervision.ts';
import { reviveError } from '../../runtime/actor/thrown.ts';
import type { CompiledModule } from '../../runtime/ports/modules-port.ts';
import type { ActorDefinition } from '../actor-api/define-actor.ts';
import { type CustomArgs } from '../actor-api/host-actor.ts';
import { encodePayload } from '../actor-api/payloads.ts';
import type { ClusterEvent } from '../events.ts';
import type { Fabric } from '../fabric/fabric.ts';
import type { Faults } from '../fabric/faults.ts';
import type { Launcher } from '../fabric/launcher.ts';
import type { ThreadSupervisor } from '../fabric/thread-supervisor.ts';
import { ClusterOptionsError } from '../options/options.ts';
import { type CheckedModule, checkModule } from '../options/user-module.ts';
import type { MemberList } from '../topology/member-list.ts';
import { apiServerPath, storePath } from '../topology/names.ts';
import { findTarget } from '../topology/targets.ts';
import { sharedThreadName, spawnedEntry, type ThreadDesign } from '../topology/topology.ts';

export interface SpawnOptions<Args = unknown> {
  /** The value of `context.args` in the actor. It must be plain data, because it is copied. */
  readonly args?: Args;
  /**
   * The supervision strategy after a crash. The default is `restart`; pass an object to tune its backoff and limits.
   */
  readonly supervision?: 'restart' | 'stop' | 'escalate' | RestartOptions;
  /**
   * The master or node that hosts the actor, so that faults on that member also hit the actor. Default: the actor is a
   * member of its own.
   */
  readonly member?: string;
  /**
   * The name of a thread that the actor shares with all actors that give the same name and the same `member`. Default:
   * the actor has a thread of its own.
   */
  readonly thread?: string;
}

export interface RestartOptions {
  /** The delay of the first restart. It doubles with each crash. Default: 20. */
  readonly backoffMinMs?: number;
  /** Default: 5,000. */
  readonly backoffMaxMs?: number;
  /** The randomized fraction of the delay, from 0 to 1. Default: 0.2. */
  readonly jitter?: number;
  /** After this time without a crash, the delay is reset to its minimum. Default: 30,000. */
  readonly resetAfterMs?: number;
  /** After more restarts than this within `windowMs`, the crash is escalated. Default: 10. */
  readonly restartsMax?: number;
  /** Default: 60,000. */
  readonly windowMs?: number;
}

export interface CustomActorsParts {
  readonly fabric: Fabric;
  readonly launcher: Launcher;
  readonly supervisor: Pick<ThreadSupervisor, 'forget'>;
  readonly roster: MemberList;
  readonly faults: Pick<Faults, 'isRunning' | 'rules' | 'refreshRules' | 'children'>;
  readonly events$: Observable<ClusterEvent>;
  /** Stops the actors of these threads gracefully. */
  readonly end: (threads: readonly ThreadDesign[]) => Promise<void>;
}

const machineForm = /^(master|node)-\d+$/;
const nameForm = /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/;

const crashesMax = 100;

interface Spawned {
  readonly module: CompiledModule;
  /** An encoded copy of the user's value. */
  readonly args: unknown;
  readonly supervision: Supervision;
  readonly member: string | undefined;
  readonly thread: string;
}

export class CustomActors {
  readonly #parts: CustomActorsParts;
  readonly #spawned = new Map<string, Spawned>();
  readonly #crashes = new Map<string, readonly Error[]>();
  /** The callers that wait for each crashed actor. */
  readonly #restarts = new Map<string, (() => void)[]>();

  constructor(parts: CustomActorsParts) {
    this.#parts = parts;
    parts.events$.subscribe((event) => this.#follow(event));
  }

  async spawn(name: string, specifier: string, options: SpawnOptions): Promise<void> {
    const { args, supervision = 'restart', member } = options;
    const { fabric, launcher } = this.#parts;
    const copied = checkedArgs(args);
    const module = actorIn(await fabric.whileStill(() => checkModule(fabric.environment, specifier)));
    this.#checkName(name);
    if (member !== undefined) this.#checkMember(member);
    const thread = options.thread === undefined ? name : this.#checkedThread(options.thread, member);
    const spawned = { module, args: copied, supervision: policyOf(supervision), member, thread };
    this.#spawned.set(name, spawned);
    this.#crashes.delete(name);
    await fabric.drive(Promise.all([launcher.add(this.#design(name, spawned)), this.#refreshHomes(spawned)]));
  }

  has(name: string): boolean {
    return this.#spawned.has(name);
  }

  names(): readonly string[] {
    return [...this.#spawned.keys()];
  }

  /** Returns the last errors that have ended incarnations of an actor, the oldest first. */
  crashesOf(name: string): readonly Error[] {
    return this.#crashes.get(name) ?? [];
  }

  /** Resolves when a crashed actor runs again. Returns null if the actor does not wait for a restart. */
  restartOf(name: string): Promise<void> | null {
    const waiting = this.#restarts.get(name);
    return waiting === undefined ? null : new Promise((resolve) => void waiting.push(resolve));
  }

  /** Takes over the actors of `former`, when this cluster is a fork of its cluster. */
  inherit(former: CustomActors): void {
    for (const [name, source] of former.#spawned) this.#spawned.set(name, source);
    for (const [name, crashes] of former.#crashes) this.#crashes.set(name, crashes);
    for (const name of former.#restarts.keys()) this.#restarts.set(name, []);
  }

  /** Returns the threads of all actors. */
  designs(): readonly ThreadDesign[] {
    return [...this.#spawned].map(([name, source]) => this.#design(name, source));
  }

  /** Throws ClusterOptionsError if there is no spawned actor with this name. */
  mustKnow(name: string): void {
    if (this.#spawned.has(name)) return;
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
    this.#endRestart(name);
  }

  /** Active link faults have to know the member of each actor. */
  async #refreshHomes({ member }: Spawned): Promise<void> {
    const { faults } = this.#parts;
    if (member !== undefined && faults.rules().length > 0) await faults.refreshRules();
  }

  #follow(event: ClusterEvent): void {
    if (event.type === 'actorStarted') this.#endRestart(event.path);
    if (event.type === 'killed') this.#endRestart(event.name);
    if (event.type !== 'actorFailed' || !this.#spawned.has(event.fault.path)) return;
    const { path, error, decision } = event.fault;
    this.#crashes.set(path, [...this.crashesOf(path), reviveError(error)].slice(-crashesMax));
    if (decision === 'restart') this.#restarts.set(path, []);
  }

  #endRestart(name: string): void {
    for (const resume of this.#restarts.get(name) ?? []) resume();
    this.#restarts.delete(name);
  }

  #design(name: string, { module, args, supervision, member, thread }: Spawned): ThreadDesign {
    const { roster } = this.#parts;
    const customArgs = (): CustomArgs => ({
      modules: [module],
      args,
      apiServers: roster.withPart('apiserver').map(apiServerPath),
      replicas: roster.withPart('store').map(storePath),
    });
    const actor = { path: name, role: 'custom', args: customArgs, follows: 'masters', supervision } as const;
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
    if (!nameForm.test(thread)) {
      throw new ClusterOptionsError(
        `the name of a thread must consist of lower-case letters, digits and hyphens, not ${JSON.stringify(thread)}`,
      );
    }
    const name = sharedThreadName(thread, member);
    if (fabric.isPaused(name) || launcher.isKilled(name))
      throw new ClusterOptionsError(`${name} is not running: restart or resume it before you spawn an actor there`);
    return name;
  }

  #checkName(name: string): void {
    if (!nameForm.test(name)) {
      throw new ClusterOptionsError(
        `the name of an actor must consist of lower-case letters, digits and hyphens, not ${JSON.stringify(name)}`,
      );
    }
    if (
      this.#spawned.has(name) ||
      findTarget(this.#parts.launcher.topology, name) !== undefined ||
      machineForm.test(name)
    ) {
      throw new ClusterOptionsError(`the name ${name} is already in use in this cluster: choose another one`);
    }
  }
}

function actorIn({ exports: { default: actor }, ...compiled }: CheckedModule): CompiledModule {
  if (typeof actor === 'function' || typeof (actor as Partial<ActorDefinition> | null)?.start === 'function')
    return compiled;
  throw new ClusterOptionsError(
    `the default export of ${compiled.url} must be a function or the result of defineActor, but is ${typeof actor}`,
  );
}

function policyOf(supervision: NonNullable<SpawnOptions['supervision']>): Supervision {
  if (supervision === 'restart') return restartByDefault;
  if (typeof supervision === 'string') return { type: supervision };
  const given = Object.entries(supervision).filter(([, value]) => value !== undefined);
  return { ...restartByDefault, ...Object.fromEntries(given) };
}

function checkedArgs(args: unknown): unknown {
  try {
    return encodePayload(structuredClone(args));
  } catch (error: unknown) {
    throw new ClusterOptionsError(`args of an actor must be plain data: ${(error as Error).message}`);
  }
}
