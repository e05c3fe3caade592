/**
 * Starts the threads and actors of a topology on a fabric and links them. It records which were killed deliberately, so
 * that only crashed ones are restarted automatically.
 */

import { assert, must } from '../../base/assert.ts';
import { memberOf } from '../../runtime/actor/address.ts';
import type { ActorSpec } from '../../runtime/host/cell.ts';
import {
  type ActorPlan,
  actorsOf,
  joined,
  linksBetween,
  type MemberList,
  type ThreadDesign,
  type Topology,
} from '../topology/topology.ts';
import type { Fabric, ThreadPlan } from './fabric.ts';

export interface LauncherOptions {
  readonly fabric: Fabric;
  readonly topology: Topology;
  readonly ownThread: string;
  readonly ownPaths: readonly string[];
}

export class Launcher {
  readonly #options: LauncherOptions;
  /** The last incarnation of each actor, by path. The next incarnation has a higher number, also on another thread. */
  readonly #incarnations = new Map<string, number>();
  readonly #up = new Set<string>();
  readonly #downOnPurpose = new Set<string>();
  /** Threads that are being started. */
  readonly #launching = new Map<string, Promise<void>>();
  /** Actors that were killed or suspended while their thread continues. */
  readonly #actorsDown = new Map<string, 'killed' | 'suspended'>();
  #threads: Map<string, ThreadDesign>;
  #links: readonly (readonly [string, string])[];

  constructor(options: LauncherOptions) {
    this.#options = options;
    this.#threads = new Map(options.topology.threads);
    this.#links = options.topology.links;
  }

  /**
   * Takes over the state of `former`, when this cluster is a fork of its cluster. `designs` has all its actors, with
   * args for this cluster.
   */
  inherit(former: Launcher, designs: readonly ThreadDesign[]): void {
    const plans = new Map(designs.flatMap(({ actors }) => actors.map((plan) => [plan.path, plan])));
    const own = ({ path }: ActorPlan): ActorPlan => must(plans.get(path), `no design of ${path}`);
    this.#threads = new Map(
      [...former.#threads].map(([name, design]) => [name, { ...design, actors: design.actors.map(own) }]),
    );
    this.#links = former.#links;
    for (const [path, incarnation] of former.#incarnations) this.#incarnations.set(path, incarnation);
    for (const [path, state] of former.#actorsDown) this.#actorsDown.set(path, state);
    for (const name of former.#up) this.#up.add(name);
    for (const name of former.#downOnPurpose) this.#downOnPurpose.add(name);
  }

  get topology(): Topology {
    return { threads: this.#threads, links: this.#links };
  }

  /** Returns whether a thread is running. A very recent crash may not have been noticed yet. */
  isUp(thread: string): boolean {
    return this.#up.has(thread);
  }

  isDownOnPurpose(thread: string): boolean {
    return this.#downOnPurpose.has(thread);
  }

  /** Returns whether an actor was killed or suspended while its thread continues. */
  isActorDown(path: string): boolean {
    return this.#actorsDown.has(path);
  }

  /** Returns whether an actor was killed while its thread continues. */
  isActorKilled(path: string): boolean {
    return this.#actorsDown.get(path) === 'killed';
  }

  /** Returns false if a connection to an actor would be refused. One that is paused or cut off still accepts it. */
  isListening(path: string): boolean {
    if (this.isActorKilled(path)) return false;
    for (const design of this.#threads.values())
      if (actorsOf(design, memberOf(path)).some((actor) => actor.path === path)) return this.#up.has(design.name);
    return false;
  }

  /** Returns whether the topology has actors at all these paths, whether they run or not. */
  holds(...paths: readonly string[]): boolean {
    const planned = new Set([...this.#threads.values()].flatMap(({ actors }) => actors.map(({ path }) => path)));
    return paths.every((path) => planned.has(path));
  }

  /** Returns a design with the name of the thread that has its actors, which may be shared with others. */
  located(design: ThreadDesign): ThreadDesign {
    const paths = new Set(design.actors.map(({ path }) => path));
    const holder = [...this.#threads.values()].find(({ actors }) => actors.some(({ path }) => paths.has(path)));
    return holder === undefined ? design : { ...design, name: holder.name };
  }

  noteStarted(path: string, incarnation: number): void {
    this.#incarnations.set(path, Math.max(incarnation, this.#incarnations.get(path) ?? 0));
  }

  /**
   * Starts all threads at once, links them, then starts their actors. Those of the members `heldBack` count as killed
   * until `startMembers`. Rejects at the first error.
   */
  async start(heldBack: readonly string[] = []): Promise<void> {
    const { fabric } = this.#options;
    const designs = [...this.#threads.values()];
    for (const design of designs) for (const path of pathsOf(design, heldBack)) this.leaveDown(path);
    await Promise.all(designs.map((design) => fabric.startThread(planOf(design))));
    for (const { name } of designs) this.#up.add(name);
    await Promise.all(this.#links.map(([left, right]) => this.#link(left, right)));
    await Promise.all(designs.map((design) => fabric.startActors(design.name, this.#specs(design, 'first'))));
  }

  /** Starts the actors of members that were held back. */
  async startMembers(members: readonly string[]): Promise<void> {
    const starts = [...this.#threads.values()].flatMap((design) => {
      const paths = pathsOf(design, members);
      return paths.length === 0 ? [] : [this.startActorsAgain(design.name, paths)];
    });
    await Promise.all(starts);
  }

  /**
   * Starts a thread that is down, with its actors, except for those that were killed separately. Does nothing if the
   * thread is running.
   */
  startAgain(name: string): Promise<void> {
    return this.#launch(name, 'again');
  }

  async #launch(name: string, start: 'first' | 'again'): Promise<void> {
    if (this.#up.has(name)) return;
    const launching = this.#startThread(name, start);
    this.#launching.set(name, launching);
    try {
      await launching;
    } finally {
      if (this.#launching.get(name) === launching) this.#launching.delete(name);
    }
  }

  async #startThread(name: string, start: 'first' | 'again'): Promise<void> {
    const { fabric } = this.#options;
    const design = must(this.#threads.get(name), `no thread ${name}`);
    this.#downOnPurpose.delete(name);
    await fabric.startThread(planOf(design));
    this.#up.add(name);
    try {
      const links = this.#links.filter(([left, right]) => left === name || right === name);
      const open = links.filter((pair) => pair.every((end) => this.#isThere(end)));
      // If the other thread dies before they are linked, it gets the link when it starts again.
      const isLost = (pair: readonly string[]): boolean => pair.some((end) => end !== name && !this.#isThere(end));
      await Promise.all(
        open.map((pair) =>
          this.#link(...pair).catch((error: unknown) => {
            if (!isLost(pair)) throw error;
          }),
        ),
      );
      for (const { path } of design.actors)
        if (this.#actorsDown.get(path) === 'suspended') this.#actorsDown.delete(path);
      await fabric.startActors(name, this.#specs(design, start));
    } catch (error) {
      this.#up.delete(name);
      throw error;
    }
  }

  /** Starts killed actors again. If their whole thread was killed, its other actors stay down. */
  async startActorsAgain(thread: string, paths: readonly string[]): Promise<void> {
    const design = must(this.#threads.get(thread), `no thread ${thread}`);
    this.forgetDown(paths);
    if (this.#up.has(thread)) {
      const meant = new Set(paths);
      const actors = design.actors.filter(({ path }) => meant.has(path));
      return this.#options.fabric.startActors(thread, this.#specs({ actors }, 'again'));
    }
    if (this.#downOnPurpose.has(thread)) {
      for (const { path } of design.actors) if (!paths.includes(path)) this.#actorsDown.set(path, 'killed');
    }
    return this.startAgain(thread);
  }

  /** Ends actors, and starts them with the arguments of another topology, which has the same threads and paths. */
  async replaceActors({ threads }: Topology, isMeant: (plan: ActorPlan) => boolean): Promise<void> {
    const changed = [...threads.values()].flatMap(({ name, actors }) => {
      const plans = new Map(actors.filter(isMeant).map((plan) => [plan.path, plan]));
      const standing = must(this.#threads.get(name), `no thread ${name}`);
      this.#threads.set(name, { ...standing, actors: standing.actors.map((plan) => plans.get(plan.path) ?? plan) });
      return plans.size === 0 ? [] : [{ name, paths: [...plans.keys()] }];
    });
    await Promise.all(changed.map(({ name, paths }) => this.killActors(name, paths)));
    await Promise.all(changed.map(({ name, paths }) => this.startActorsAgain(name, paths)));
  }

  /** Marks an actor that has ended as killed, so that it does not start again with its thread. */
  leaveDown(path: string): void {
    this.#actorsDown.set(path, 'killed');
  }

  /** Kills actors of a thread. They do not start again with the thread, but only through `startActorsAgain`. */
  async killActors(thread: string, paths: readonly string[]): Promise<void> {
    for (const path of paths) this.#actorsDown.set(path, 'killed');
    await this.#onThread(thread, paths, (path) => this.#options.fabric.killActor(thread, path));
  }

  /** Suspends actors of a thread. Does nothing if the thread is down. */
  async suspendActors(thread: string, paths: readonly string[]): Promise<void> {
    if (!this.#up.has(thread)) return;
    const running = paths.filter((path) => !this.#actorsDown.has(path));
    for (const path of running) this.#actorsDown.set(path, 'suspended');
    await this.#onThread(thread, running, (path) => this.#options.fabric.suspendActor(thread, path));
  }

  async resumeActors(thread: string, paths: readonly string[]): Promise<void> {
    const suspended = paths.filter((path) => this.#actorsDown.get(path) === 'suspended');
    this.forgetDown(suspended);
    await this.#onThread(thread, suspended, (path) => this.#options.fabric.resumeActor(thread, path));
  }

  /** Calls `act` for each actor. Ignores errors if the thread is down or dies before the end. */
  async #onThread(thread: string, paths: readonly string[], act: (path: string) => Promise<void>): Promise<void> {
    if (!this.#up.has(thread)) return;
    try {
      await Promise.all(paths.map(act));
    } catch (error) {
      if (this.#up.has(thread)) throw error;
    }
  }

  /** Lets the actors at these paths start again with their thread. */
  forgetDown(paths: readonly string[]): void {
    for (const path of paths) this.#actorsDown.delete(path);
  }

  async kill(name: string): Promise<void> {
    this.#downOnPurpose.add(name);
    this.#up.delete(name);
    await this.#options.fabric.killThread(name);
  }

  /** Records that a thread ended unexpectedly. */
  noteCrash(name: string): void {
    this.#up.delete(name);
  }

  /**
   * Adds a thread with its actors to the topology and starts it. If the topology already has the thread, adds only the
   * actors. Does nothing for a thread without actors.
   */
  async add(design: ThreadDesign): Promise<void> {
    if (design.actors.length === 0) return;
    if (this.#threads.has(design.name)) return this.#addActors(design);
    this.#threads.set(design.name, design);
    this.#links = linksBetween([...this.#threads.values()], this.#options.ownThread);
    await this.#launch(design.name, 'first');
  }

  /** Adds actors to the topology as if their thread had been killed, so that they can be started later. */
  plan(design: ThreadDesign): void {
    if (design.actors.length === 0) return;
    const standing = this.#threads.get(design.name);
    assert(!this.#up.has(design.name), 'a planned thread does not run', { thread: design.name });
    this.#threads.set(design.name, standing === undefined ? design : joined(standing, design.actors));
    this.#downOnPurpose.add(design.name);
    this.#links = linksBetween([...this.#threads.values()], this.#options.ownThread);
  }

  async #addActors(design: ThreadDesign): Promise<void> {
    const { fabric } = this.#options;
    // If the thread is just being started, that start does not include the new actors.
    await this.#launching.get(design.name)?.catch(() => {});
    const standing = must(this.#threads.get(design.name), `no thread ${design.name}`);
    this.#threads.set(design.name, joined(standing, design.actors));
    // If the thread is down, the actors start together with it later.
    if (!this.#up.has(design.name)) return;
    const started = fabric.startActors(design.name, this.#specs(design, 'first'));
    // A paused thread starts the actors when it resumes.
    if (!fabric.isPaused(design.name)) return started;
    void started.catch(() => {});
  }

  /**
   * Sends new args to the running actors whose args depend on the `changed` lists. Other actors get them when they
   * start.
   */
  async reconfigure(...changed: readonly MemberList[]): Promise<void> {
    await this.#reconfigure(({ follows }) => follows !== undefined && changed.includes(follows));
  }

  /** Does the same as `reconfigure`, for the actors at `paths`. */
  async reconfigureAt(paths: readonly string[]): Promise<void> {
    await this.#reconfigure(({ path }) => paths.includes(path));
  }

  async #reconfigure(isMeant: (plan: ActorPlan) => boolean): Promise<void> {
    const running = [...this.#threads.values()].filter(({ name }) => this.#up.has(name));
    await Promise.all(
      running.flatMap(({ name, actors }) =>
        actors
          .filter(isMeant)
          .map(({ path, args }) => this.#options.fabric.reconfigureActor(name, path, args('again')).catch(() => {})),
      ),
    );
  }

  /** Kills threads and removes them from the topology. */
  async remove(names: readonly string[]): Promise<void> {
    for (const name of names) {
      await this.kill(name);
      this.forgetDown(this.#threads.get(name)?.actors.map(({ path }) => path) ?? []);
      this.#threads.delete(name);
      this.#downOnPurpose.delete(name);
    }
    this.#links = this.#links.filter((pair) => !pair.some((end) => names.includes(end)));
  }

  /**
   * Kills the actors of these designs and removes them from the topology. When a thread has no actors left, it is
   * removed, too.
   */
  async removeDesigns(designs: readonly ThreadDesign[]): Promise<void> {
    for (const { name, actors } of designs) {
      if (!this.#threads.has(name)) continue;
      await this.removeActors(
        name,
        actors.map(({ path }) => path),
      );
    }
  }

  /**
   * Kills actors and removes them from the topology, with their thread if it has no others. On a paused thread they end
   * when it resumes.
   */
  async removeActors(thread: string, paths: readonly string[]): Promise<void> {
    const design = must(this.#threads.get(thread), `no thread ${thread}`);
    const actors = design.actors.filter(({ path }) => !paths.includes(path));
    this.forgetDown(paths);
    if (actors.length === 0) return this.remove([thread]);
    this.#threads.set(thread, { ...design, actors });
    const { fabric } = this.#options;
    const killed = this.#onThread(thread, paths, (path) => fabric.killActor(thread, path));
    if (!fabric.isPaused(thread)) return killed;
    void killed.catch(() => {});
  }

  #isThere(thread: string): boolean {
    return thread === this.#options.ownThread || this.#up.has(thread);
  }

  async #link(left: string, right: string): Promise<void> {
    await this.#options.fabric.link(
      { thread: left, paths: this.#pathsOn(left) },
      { thread: right, paths: this.#pathsOn(right) },
    );
  }

  #pathsOn(thread: string): readonly string[] {
    if (thread === this.#options.ownThread) return this.#options.ownPaths;
    const { actors, mayHold = [] } = must(this.#threads.get(thread), `no thread ${thread}`);
    return [...new Set([...actors.map(({ path }) => path), ...mayHold])];
  }

  /** Leaves out the actors that are to stay down. */
  #specs({ actors }: Pick<ThreadDesign, 'actors'>, start: 'first' | 'again'): ActorSpec[] {
    const due = actors.filter(({ path }) => !this.#actorsDown.has(path));
    return due.map(({ path, role, args, supervision }) => ({
      path,
      role,
      args: args(start),
      incarnation: (this.#incarnations.get(path) ?? 0) + 1,
      ...(supervision === undefined ? {} : { supervision }),
    }));
  }
}

function planOf({ name, entry, actors }: ThreadDesign): ThreadPlan {
  return { name, entry, members: new Set(actors.map(({ path }) => memberOf(path))).size };
}

function pathsOf(design: ThreadDesign, members: readonly string[]): readonly string[] {
  return members.flatMap((member) => actorsOf(design, member).map(({ path }) => path));
}
