/**
 * Injects faults into child actors, which are actors that other actors spawn: single controllers, and the children of
 * spawned actors. Children come and go, so a fault belongs to a path, and applies to each actor at that path until it
 * is ended. `Faults` in faults.ts owns this class.
 */

import { isWithin, memberOf, parentOf } from '../../runtime/actor/address.ts';
import type { Fabric } from '../../runtime/fabric/fabric.ts';
import type { Launcher } from '../../runtime/fabric/launcher.ts';
import { spawnedEntry } from '../../runtime/fabric/topology.ts';
import type { ActorFaultRule } from '../../runtime/host/faults/actor-faults.ts';
import type { HostFaults } from '../../runtime/host/faults/host-faults.ts';
import type { ClusterEvent } from '../events.ts';
import { ClusterOptionsError } from '../options/options.ts';
import { controllersPath } from '../topology/names.ts';
import type { MemberTarget } from '../topology/targets.ts';
import { unblockThread } from './blocked-threads.ts';

export interface ChildFaultSources {
  readonly fabric: Fabric;
  readonly launcher: Launcher;
  readonly emit: (event: ClusterEvent) => void;
  /** The names of the controllers that a leading master runs. */
  readonly controllers: readonly string[];
  readonly isSpawned: (name: string) => boolean;
  readonly hosts: {
    addToHosts(faults: Partial<HostFaults>): Promise<void>;
    endOnHosts(faults: Partial<HostFaults>): Promise<void>;
    hostFaults(): Required<HostFaults>;
  };
}

/** One injected fault: the name of its target, and the rules with which hosts keep its actors killed or paused. */
interface Holds {
  readonly name: string;
  readonly actors: readonly ActorFaultRule[];
}

/** How many children an error message lists. */
const namesShown = 10;

export class ChildFaults {
  readonly #sources: ChildFaultSources;
  /** The faults of calls such as `cluster.pause`. A fault plan ends its own faults. */
  readonly #called = new Set<Holds>();

  constructor(sources: ChildFaultSources) {
    this.#sources = sources;
  }

  /** In a fork, copies the state of `former`, which belongs to the original cluster. */
  restoreFrom(former: ChildFaults): void {
    for (const holds of former.#called) this.#called.add(holds);
  }

  /** Returns whether a name is that of a controller, or lies below a spawned actor. The actor need not run. */
  isChild(name: string): boolean {
    const { launcher, controllers, isSpawned } = this.#sources;
    const parent = parentOf(name);
    if (parent === undefined) return false;
    if (parent !== controllersPath(memberOf(name))) return isSpawned(memberOf(name));
    return controllers.includes(name.slice(parent.length + 1)) && launcher.holds(parent);
  }

  /** Rejects with ClusterOptionsError if a spawned actor has no child at this path. */
  async assertExists(path: string): Promise<void> {
    const { fabric, launcher, isSpawned, hosts } = this.#sources;
    const root = memberOf(path);
    const isHeld = hosts.hostFaults().actors.some((hold) => hold.path === path);
    if (!isSpawned(root) || launcher.children.at(path) || isHeld) return;
    // Only the hosts know the children that wait for their start or restart.
    const designs = [...launcher.topology.threads.values()].filter(({ entry }) => entry === spawnedEntry);
    const reports = await Promise.all(designs.map(({ name }) => fabric.inspect(name)));
    const paths = reports.flatMap((report) => (report ? [...report.actors, ...report.absent, ...report.remote] : []));
    const children = [...new Set(paths.map((each) => each.path))].filter((each) => each.startsWith(`${root}/`));
    if (children.includes(path)) return;
    const shown = children.slice(0, namesShown).join(', ') + (children.length > namesShown ? ' and others' : '');
    throw new ClusterOptionsError(`no actor ${path}; ${root} has ${shown === '' ? 'no children' : shown}`);
  }

  /**
   * Throws a ClusterOptionsError with an explanation if a name refers to a child actor, or to an unknown controller,
   * where a member or component is required.
   */
  assertNoChild(name: string): void {
    if (this.isChild(name))
      throw new ClusterOptionsError(`${name} is the child of another actor, and has no clock or disk of its own`);
    const { launcher, controllers } = this.#sources;
    const parent = controllersPath(memberOf(name));
    if (isWithin(name, parent) && launcher.holds(parent))
      throw new ClusterOptionsError(`no controller ${name}; the controllers are ${controllers.join(', ')}`);
  }

  async kill(path: string): Promise<void> {
    this.#called.add(await this.begin('kill', path));
  }

  async pause(path: string): Promise<void> {
    this.#called.add(await this.begin('pause', path));
  }

  async restart(path: string, isGraceful: boolean): Promise<void> {
    if (isGraceful)
      throw new ClusterOptionsError(`only the parent of ${path} can stop it: restart it without graceful`);
    await this.assertExists(path);
    await this.hold(path, [{ type: 'kill', path }]);
    await this.release([path]);
    this.#announce('restarted', path);
  }

  /** Kills or pauses a child until `end` is called with the result. */
  async begin(type: 'kill' | 'pause', path: string): Promise<Holds> {
    await this.assertExists(path);
    const holds = { name: path, actors: [{ type, path }] };
    if (type === 'kill') this.#announce('killed', path);
    await this.#inject(holds);
    if (type === 'pause') this.#announce('paused', path);
    return holds;
  }

  async end(holds: Holds): Promise<void> {
    await this.#sources.hosts.endOnHosts(holds);
    for (const { type, path } of holds.actors) this.#announce(type === 'kill' ? 'restarted' : 'resumed', path);
  }

  /** Injects faults until `resume` or `release` is called for `name`. */
  async hold(name: string, actors: readonly ActorFaultRule[]): Promise<void> {
    const holds = { name, actors };
    this.#called.add(holds);
    await this.#inject(holds);
  }

  /** Ends the pauses that `cluster.pause` has begun for `name`. */
  resume(name: string): Promise<void> {
    return this.#release((holds) => holds.name === name && holds.actors.every(({ type }) => type === 'pause'));
  }

  /** Ends the kills and pauses that direct calls have begun for these names and for the paths below them. */
  release(scopes: readonly string[]): Promise<void> {
    return this.#release(({ name }) => scopes.some((scope) => isWithin(name, scope)));
  }

  /**
   * Returns the children of a target that run on other threads, which a fault of the target's own threads does not
   * reach.
   */
  elsewhere(target: MemberTarget): readonly string[] {
    const designs = target.type === 'threads' ? target.threads : [target.thread];
    const paths =
      target.type === 'threads' ? designs.flatMap(({ actors }) => actors.map(({ path }) => path)) : target.paths;
    const below = this.#sources.launcher.children.below(paths);
    return below.flatMap(({ path, thread }) => (designs.some(({ name }) => name === thread) ? [] : [path]));
  }

  async #inject(holds: Holds): Promise<void> {
    await this.#sources.hosts.addToHosts(holds);
    for (const { type, path } of holds.actors) if (type === 'kill') await this.#unblock(path);
  }

  #announce(type: 'killed' | 'paused' | 'restarted' | 'resumed', name: string): void {
    this.#sources.emit({ type, wallMs: this.#sources.fabric.wallMs(), name });
  }

  async #release(isOver: (holds: Holds) => boolean): Promise<void> {
    const over = [...this.#called].filter(isOver);
    for (const holds of over) this.#called.delete(holds);
    await Promise.all(over.map((holds) => this.#sources.hosts.endOnHosts(holds)));
  }

  async #unblock(path: string): Promise<void> {
    const thread = this.#sources.launcher.children.at(path)?.thread;
    if (thread !== undefined) await unblockThread(this.#sources.fabric, this.#sources.launcher, thread, path);
  }
}
