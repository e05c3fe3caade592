/**
 * Starts the threads and actors of a topology (topology.ts) on a fabric (fabric.ts), and links the threads. The cluster
 * also kills, restarts and removes them through this class. It records which ones were killed deliberately, so that
 * only crashed ones are restarted automatically.
 */

import { assert, must } from '../../base/assert.ts';
import { memberOf } from '../actor/address.ts';
import type { ActorSpec } from '../host/cell.ts';
import type { FabricFaults, FabricThreads, ThreadSpec } from './fabric.ts';
import { RunningChildren } from './running-children.ts';
import { ThreadTable } from './thread-table.ts';
import {
  type ActorDesign,
  type AreLinked,
  linksBetween,
  pathsOf,
  spawnedEntry,
  startingReady,
  type ThreadDesign,
  type Topology,
} from './topology.ts';

export interface LauncherOptions {
  readonly fabric: FabricThreads & FabricFaults;
  readonly topology: Topology;
  readonly areLinked: AreLinked;
  readonly ownThread: string;
  readonly ownPaths: readonly string[];
}

export class Launcher {
  readonly children = new RunningChildren();
  readonly #options: LauncherOptions;
  /** The last incarnation of each actor, by path. The next incarnation has a higher number, also on another thread. */
  readonly #incarnations = new Map<string, number>();
  /** For each path that an earlier actor has used: the number of the current actor's first incarnation. */
  readonly #firstIncarnations = new Map<string, number>();
  readonly #up = new Set<string>();
  readonly #downOnPurpose = new Set<string>();
  /** Threads that are being started. */
  readonly #launching = new Map<string, Promise<void>>();
  /** Threads that are being removed. */
  readonly #removing = new Map<string, Promise<void>>();
  /** Actors that were killed or suspended while their thread continues. */
  readonly #actorsDown = new Map<string, 'killed' | 'suspended'>();
  /** Spawned actors that have ended for good or are about to. They do not start again with their thread. */
  readonly retired = new Set<string>();
  #table: ThreadTable;
  #isClosed = false;

  constructor(options: LauncherOptions) {
    this.#options = options;
    this.#table = new ThreadTable(options.topology.threads.values());
  }

  /**
   * Takes over the state of `former`, when this cluster is a fork of its cluster. `designs` has all its actors, with
   * args for this cluster.
   */
  inherit(former: Launcher, designs: readonly ThreadDesign[]): void {
    const actorDesigns = new Map(designs.flatMap(({ actors }) => actors.map((actor) => [actor.path, actor])));
    const own = ({ path }: ActorDesign): ActorDesign => must(actorDesigns.get(path), `no design of ${path}`);
    const formerDesigns = [...former.#table.threads.values()];
    this.#table = new ThreadTable(formerDesigns.map((design) => ({ ...design, actors: design.actors.map(own) })));
    for (const [path, incarnation] of former.#incarnations) this.#incarnations.set(path, incarnation);
    for (const [path, state] of former.#actorsDown) this.#actorsDown.set(path, state);
    for (const [path, incarnation] of former.#firstIncarnations) this.#firstIncarnations.set(path, incarnation);
    this.children.inherit(former.children);
    for (const path of former.retired) this.retired.add(path);
    for (const name of former.#up) this.#up.add(name);
    for (const name of former.#downOnPurpose) this.#downOnPurpose.add(name);
  }

  get topology(): ThreadTable {
    return this.#table;
  }

  /** Returns whether a thread is running. A very recent crash may not have been noticed yet. */
  isUp(thread: string): boolean {
    return this.#up.has(thread);
  }

  /** Returns whether a thread is running or starting. Children can start on it before its own actors do. */
  isAlive(thread: string): boolean {
    return this.#up.has(thread) || (this.#launching.has(thread) && !this.#downOnPurpose.has(thread));
  }

  isDownOnPurpose(thread: string): boolean {
    return this.#downOnPurpose.has(thread);
  }

  /** Returns whether a thread was killed and remains in the topology. */
  isKilled(thread: string): boolean {
    return this.#downOnPurpose.has(thread) && !this.#removing.has(thread);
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
    const actor = this.#table.actorAt(path);
    return actor !== undefined && !this.isActorKilled(path) && this.#up.has(actor.thread.name);
  }

  /** Returns whether the topology has actors at all these paths, whether they run or not. */
  holds(...paths: readonly string[]): boolean {
    return paths.every((path) => this.#table.actorAt(path) !== undefined);
  }

  /** Returns a design with the name of the thread that has its actors, which may be shared with others. */
  located(design: ThreadDesign): ThreadDesign {
    const [holder] = design.actors.flatMap(({ path }) => this.#table.actorAt(path)?.thread ?? []);
    return holder === undefined ? design : { ...design, name: holder.name };
  }

  /** Returns the number of the last incarnation that has started at a path, or 0. */
  incarnationAt(path: string): number {
    return this.#incarnations.get(path) ?? 0;
  }

  firstIncarnationAt(path: string): number {
    return this.#firstIncarnations.get(path) ?? 1;
  }

  noteStarted(path: string, incarnation: number): void {
    this.#incarnations.set(path, Math.max(incarnation, this.incarnationAt(path)));
  }

  /**
   * Starts all threads at once, links them, then starts their actors. Those of the members `heldBack` count as killed
   * until `startMembers`. Rejects at the first error.
   */
  async start(heldBack: readonly string[] = []): Promise<void> {
    const { fabric, ownThread, areLinked } = this.#options;
    const designs = [...this.#table.threads.values()];
    for (const design of designs) for (const path of pathsOf(design, heldBack)) this.leaveDown(path);
    await Promise.all(designs.map((design) => fabric.startThread(threadSpecOf(design))));
    for (const { name } of designs) this.#up.add(name);
    await Promise.all(linksBetween(designs, ownThread, areLinked).map(([left, right]) => this.#link(left, right)));
    await Promise.all(
      designs.map((design) => fabric.startActors(design.name, this.#specs(design, 'first').map(startingReady))),
    );
  }

  /** Starts the actors of members that were held back. */
  async startMembers(members: readonly string[]): Promise<void> {
    const starts = [...this.#table.threads.values()].flatMap((design) => {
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
    if (this.#launching.has(name) && !this.#downOnPurpose.has(name)) return this.#launching.get(name);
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
    const design = this.#table.thread(name);
    this.#downOnPurpose.delete(name);
    const paths = design.entry === spawnedEntry && start === 'again' ? design.actors.map(({ path }) => path) : [];
    const expected = paths.filter((path) => !this.isActorKilled(path) && !this.retired.has(path));
    this.#assertOpen(name);
    await fabric.startThread({ expected, ...threadSpecOf(design) });
    this.#assertOpen(name);
    this.#up.add(name);
    try {
      const open = this.#linksOf(design).filter((pair) => pair.every((end) => this.#isThere(end)));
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
      this.#addRoutes(design);
      this.#assertOpen(name);
      const specs = this.#specs(design, start);
      await fabric.startActors(name, specs);
      const started = new Set(specs.map(({ path }) => path));
      for (const path of expected) if (!started.has(path)) await fabric.killActor(name, path);
    } catch (error) {
      this.#up.delete(name);
      throw error;
    }
  }

  /** From now on, no thread or actor starts. */
  close(): void {
    this.#isClosed = true;
  }

  #assertOpen(thread: string): void {
    if (this.#isClosed) throw new Error(`${thread} starts nothing, because the cluster has been stopped`);
  }

  /** Starts killed actors again. If their whole thread was killed, its other actors stay down. */
  async startActorsAgain(thread: string, paths: readonly string[], start: 'first' | 'again' = 'again'): Promise<void> {
    const design = this.#table.thread(thread);
    this.#assertOpen(thread);
    this.forgetDown(paths);
    if (this.#up.has(thread)) {
      const placed = paths.flatMap((path) => this.#table.actorAt(path) ?? []);
      const actors = placed.filter((each) => each.thread === design).map(({ actor }) => actor);
      return this.#options.fabric.startActors(thread, this.#specs({ actors }, start));
    }
    if (this.#downOnPurpose.has(thread)) {
      for (const { path } of design.actors) if (!paths.includes(path)) this.#actorsDown.set(path, 'killed');
    }
    return this.startAgain(thread);
  }

  /** Replaces actors by new ones from another topology, which has the same threads and paths. */
  async replaceActors({ threads }: Topology, isSelected: (actor: ActorDesign) => boolean): Promise<void> {
    const changed = [...threads.values()].flatMap(({ name, actors }) => {
      const existing = this.#table.thread(name);
      const actorDesigns = actors.filter(
        (actor) => isSelected(actor) && this.#table.actorAt(actor.path)?.thread === existing,
      );
      this.#table.add({ ...existing, actors: actorDesigns });
      return actorDesigns.length === 0 ? [] : [{ name, paths: actorDesigns.map(({ path }) => path) }];
    });
    await Promise.all(changed.map(({ name, paths }) => this.killActors(name, paths)));
    await Promise.all(changed.map(({ name, paths }) => this.startActorsAgain(name, paths, 'first')));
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
    // A later actor with the same name can be paused on another thread.
    const present = paths.filter((path) => this.#table.actorAt(path)?.thread.name === thread);
    const suspended = present.filter((path) => this.#actorsDown.get(path) === 'suspended');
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
    this.noteCrash(name);
    await this.#options.fabric.killThread(name);
  }

  /** Records that a thread ended unexpectedly. */
  noteCrash(name: string): void {
    this.#up.delete(name);
    this.children.threadEnded(name);
  }

  /**
   * Adds a thread with its actors to the topology and starts it. If the topology already has the thread, adds only the
   * actors. Does nothing for a thread without actors.
   */
  async add(design: ThreadDesign): Promise<void> {
    const { name } = design;
    if (design.actors.length === 0) return;
    // A start that is under way does not include the new actors, and a removal would take them along.
    while (this.#changeOf(name) !== undefined) await this.#changeOf(name)?.catch(() => {});
    for (const { path } of design.actors)
      if (this.#incarnations.has(path)) this.#firstIncarnations.set(path, this.incarnationAt(path) + 1);
    const isNew = !this.#table.threads.has(name);
    this.#table.add(design);
    if (isNew) return this.#launch(name, 'first');
    if (this.#up.has(name)) return this.#startAdded(design);
    // The actors start together with their thread. A spawned actor must not wait for the backoff after a crash.
    if (design.entry === spawnedEntry && !this.#downOnPurpose.has(name)) await this.startAgain(name);
  }

  /** Adds a thread for children of actors and starts it, unless the topology has it. */
  async addEmpty(design: Omit<ThreadDesign, 'actors'>): Promise<void> {
    await this.#removing.get(design.name);
    if (this.#table.threads.has(design.name)) return;
    this.#table.add({ ...design, actors: [] });
    await this.#launch(design.name, 'first');
  }

  /** Adds actors to the topology as if their thread had been killed, so that they can be started later. */
  addAsKilled(design: ThreadDesign): void {
    if (design.actors.length === 0) return;
    assert(!this.#up.has(design.name), 'a planned thread does not run', { thread: design.name });
    this.#table.add(design);
    this.#downOnPurpose.add(design.name);
  }

  /** Resolves when a thread is neither being started nor removed. */
  async whenSettled(thread: string): Promise<void> {
    while (this.#changeOf(thread) !== undefined) await this.#changeOf(thread)?.catch(() => {});
  }

  #changeOf(thread: string): Promise<void> | undefined {
    return this.#launching.get(thread) ?? this.#removing.get(thread);
  }

  async #startAdded(design: ThreadDesign): Promise<void> {
    const { fabric } = this.#options;
    this.#addRoutes(design);
    const started = fabric.startActors(design.name, this.#specs(design, 'first'));
    // A paused thread starts the actors only when it resumes, so the caller must not wait for that.
    if (!fabric.isPaused(design.name)) return started;
    void started.catch(() => {});
  }

  /**
   * Sends new args to the running actors whose args depend on the `changed` lists. Other actors get them when they
   * start.
   */
  async reconfigure(...changed: readonly string[]): Promise<void> {
    await this.#reconfigure(({ follows }) => follows !== undefined && changed.includes(follows));
  }

  /** Does the same as `reconfigure`, for the actors at `paths`. */
  async reconfigureAt(paths: readonly string[]): Promise<void> {
    await this.#reconfigure(({ path }) => paths.includes(path));
  }

  async #reconfigure(isSelected: (actor: ActorDesign) => boolean): Promise<void> {
    const running = [...this.#table.threads.values()].filter(({ name }) => this.#up.has(name));
    await Promise.all(
      running.flatMap(({ name, actors }) =>
        actors
          .filter(isSelected)
          .map(({ path, args }) => this.#options.fabric.reconfigureActor(name, path, args('again')).catch(() => {})),
      ),
    );
  }

  /** Kills threads and removes them from the topology. */
  async remove(names: readonly string[]): Promise<void> {
    for (const name of names) {
      const removing = this.#removing.get(name) ?? this.#removeThread(name).finally(() => this.#removing.delete(name));
      this.#removing.set(name, removing);
      await removing;
    }
  }

  async #removeThread(name: string): Promise<void> {
    await this.kill(name);
    this.#downOnPurpose.delete(name);
    const design = this.#table.threads.get(name);
    if (design === undefined) return;
    const paths = design.actors.map(({ path }) => path);
    this.forgetDown(paths);
    this.#removeRoutes(design, paths);
    this.#table.removeThread(name);
  }

  /**
   * Kills the actors of these designs and removes them from the topology. When a thread has no actors left, it is
   * removed, too.
   */
  async removeDesigns(designs: readonly ThreadDesign[]): Promise<void> {
    for (const { name, actors } of designs) {
      if (!this.#table.threads.has(name)) continue;
      await this.removeActors(
        name,
        actors.map(({ path }) => path),
      );
    }
  }

  /** Kills actors and removes them from the topology, with their thread if it has no others. */
  async removeActors(thread: string, paths: readonly string[]): Promise<void> {
    const design = this.#table.thread(thread);
    const present = paths.filter((path) => this.#table.actorAt(path)?.thread === design);
    const isLast = present.length === this.#table.countOn(thread);
    if (!isLast || !this.children.areAllWithin(thread, paths)) return this.takeOut(thread, paths);
    this.forgetDown(paths);
    await this.remove([thread]);
  }

  /** Kills actors and removes them from the topology, but not their thread. If that is paused, they end later. */
  async takeOut(thread: string, paths: readonly string[]): Promise<void> {
    const design = this.#table.thread(thread);
    const present = paths.filter((path) => this.#table.actorAt(path)?.thread === design);
    this.forgetDown(paths);
    this.#table.removeActors(thread, present);
    this.#removeRoutes(design, present);
    const { fabric } = this.#options;
    const killed = this.#onThread(thread, paths, (path) => fabric.killActor(thread, path));
    if (!fabric.isPaused(thread)) return killed;
    void killed.catch(() => {});
  }

  #isThere(thread: string): boolean {
    return thread === this.#options.ownThread || this.#up.has(thread);
  }

  #linksOf({ name, entry }: ThreadDesign): readonly (readonly [string, string])[] {
    const { areLinked, ownThread } = this.#options;
    const links = this.#table.linksOf(name, areLinked);
    return areLinked(entry, 'main') ? [...links, [name, ownThread]] : links;
  }

  /** Spawned actors come and go, so their routes are in the fabric's directory, and not in the links of a thread. */
  #addRoutes({ name, entry, actors }: ThreadDesign): void {
    if (entry === spawnedEntry)
      this.#options.fabric.addRoutes(
        name,
        actors.map(({ path }) => path),
      );
  }

  #removeRoutes({ entry }: ThreadDesign, paths: readonly string[]): void {
    if (entry === spawnedEntry) this.#options.fabric.removeRoutes(paths);
  }

  async #link(left: string, right: string): Promise<void> {
    await this.#options.fabric.link(
      { thread: left, paths: this.#pathsOn(left) },
      { thread: right, paths: this.#pathsOn(right) },
    );
  }

  #pathsOn(thread: string): readonly string[] {
    if (thread === this.#options.ownThread) return this.#options.ownPaths;
    const design = this.#table.thread(thread);
    if (design.entry === spawnedEntry) return [];
    const { actors, reservedPaths = [] } = design;
    return [...new Set([...actors.map(({ path }) => path), ...reservedPaths])];
  }

  /** Leaves out the actors that are to stay down. */
  #specs({ actors }: Pick<ThreadDesign, 'actors'>, start: 'first' | 'again'): ActorSpec[] {
    const due = actors.filter(({ path }) => !this.#actorsDown.has(path) && !this.retired.has(path));
    return due.map(({ path, role, args, supervision, process: traits }) => ({
      path,
      role,
      args: args(start),
      incarnation: this.incarnationAt(path) + 1,
      ...(supervision === undefined ? {} : { supervision }),
      ...traits,
    }));
  }
}

function threadSpecOf({ name, entry, actors }: ThreadDesign): ThreadSpec {
  return { name, entry, members: new Set(actors.map(({ path }) => memberOf(path))).size };
}
