/** Actors of user code. Each has its own thread, which is restarted after a crash like the threads of the cluster. */

import type { ModulesEvent } from '../../runtime/ports/modules-port.ts';
import { actorOf, type CustomArgs } from '../actor-api/host-actor.ts';
import type { Fabric } from '../fabric/fabric.ts';
import type { Launcher } from '../fabric/launcher.ts';
import { ClusterOptionsError } from '../options/options.ts';
import type { MemberList } from '../topology/member-list.ts';
import { apiServerPath, storePath } from '../topology/names.ts';
import { findTarget, type ThreadDesign } from '../topology/topology.ts';

export interface SpawnOptions<Args = unknown> {
  /** The value of `context.args` in the actor. It must be plain data, because it is copied. */
  readonly args?: Args;
}

export interface CustomActorsParts {
  readonly fabric: Fabric;
  readonly launcher: Launcher;
  readonly roster: MemberList;
  /** Receives the imported modules of actors that are simulated on this thread. */
  readonly importedModules: Map<string, ModulesEvent>;
  /** Stops the actors of these threads gracefully. */
  readonly end: (threads: readonly ThreadDesign[]) => Promise<void>;
}

const nameForm = /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/;

interface SpawnedModule {
  readonly url: string;
  /** A copy of the user's value. */
  readonly args: unknown;
}

export class CustomActors {
  readonly #parts: CustomActorsParts;
  readonly #spawned = new Map<string, SpawnedModule>();

  constructor(parts: CustomActorsParts) {
    this.#parts = parts;
  }

  async spawn(name: string, module: string | URL, { args }: SpawnOptions): Promise<void> {
    const { fabric, launcher, importedModules } = this.#parts;
    this.#checkName(name);
    const url = String(module);
    const imported = await fabric.environment.importModules([url]);
    const copied = checkedArgs(args);
    checkActor(imported);
    importedModules.set(url, imported);
    this.#spawned.set(name, { url, args: copied });
    await fabric.drive(launcher.add(this.#design(name, { url, args: copied })));
  }

  /** Takes over the actors of `former`, when this cluster is a fork of its cluster. */
  inherit(former: CustomActors): void {
    for (const [name, source] of former.#spawned) this.#spawned.set(name, source);
  }

  /** Returns the threads of all actors. */
  designs(): readonly ThreadDesign[] {
    return [...this.#spawned].map(([name, source]) => this.#design(name, source));
  }

  /** Throws ClusterOptionsError if there is no spawned actor with this name. */
  mustKnow(name: string): void {
    if (this.#spawned.has(name)) return;
    const names = [...this.#spawned.keys()].join(', ');
    throw new ClusterOptionsError(`no actor ${name} was spawned; there ${names === '' ? 'is none' : `are ${names}`}`);
  }

  /** Stops an actor and removes it from the list. */
  async remove(name: string): Promise<void> {
    const { fabric, launcher, end } = this.#parts;
    const design = launcher.topology.threads.get(name);
    if (design === undefined) return;
    await end([design]);
    await fabric.drive(launcher.remove([name]));
    this.#spawned.delete(name);
  }

  #design(name: string, { url, args }: SpawnedModule): ThreadDesign {
    const { roster } = this.#parts;
    const customArgs = (): CustomArgs => ({
      modules: [url],
      args,
      apiServers: roster.withPart('apiserver').map(apiServerPath),
      replicas: roster.withPart('store').map(storePath),
    });
    return { name, entry: 'custom', actors: [{ path: name, role: 'custom', args: customArgs, follows: 'masters' }] };
  }

  #checkName(name: string): void {
    if (!nameForm.test(name)) {
      throw new ClusterOptionsError(
        `the name of an actor must be of lower-case letters, digits and hyphens, not ${JSON.stringify(name)}`,
      );
    }
    if (findTarget(this.#parts.launcher.topology, name) !== undefined || /^(master|node)-\d+$/.test(name)) {
      throw new ClusterOptionsError(`${name} is the name of something else in the cluster`);
    }
  }
}

function checkActor(imported: ModulesEvent): void {
  try {
    actorOf(imported);
  } catch (error: unknown) {
    throw new ClusterOptionsError((error as TypeError).message);
  }
}

function checkedArgs(args: unknown): unknown {
  try {
    return structuredClone(args);
  } catch (error: unknown) {
    throw new ClusterOptionsError(`args of an actor must be plain data: ${(error as Error).message}`);
  }
}
