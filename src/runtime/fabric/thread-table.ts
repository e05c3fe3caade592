/**
 * The current topology of a cluster (topology.ts), which the `Launcher` keeps up to date: its threads and their actors,
 * with indexes by path and by member. A cluster can have tens of thousands of actors, so adding, removing or finding
 * one must not take longer when there are more.
 */
import { must } from '../../base/assert.ts';
import { memberOf } from '../actor/address.ts';
import { type ActorDesign, type AreLinked, spawnedEntry, type ThreadDesign, type Topology } from './topology.ts';

/** The actors of one thread. */
class ThreadActors {
  readonly #designs = new Map<string, ActorDesign>();
  #list: readonly ActorDesign[] | null = null;

  get size(): number {
    return this.#designs.size;
  }

  list(): readonly ActorDesign[] {
    this.#list ??= [...this.#designs.values()];
    return this.#list;
  }

  set(actor: ActorDesign): void {
    this.#designs.set(actor.path, actor);
    this.#list = null;
  }

  delete(path: string): void {
    this.#designs.delete(path);
    this.#list = null;
  }
}

/** Sets of names by a key, each in the order of insertion. */
class Groups {
  readonly #groups = new Map<string, Set<string>>();

  get(key: string): readonly string[] {
    return [...(this.#groups.get(key) ?? [])];
  }

  add(key: string, name: string): void {
    this.#groups.set(key, (this.#groups.get(key) ?? new Set<string>()).add(name));
  }

  delete(key: string, name: string): void {
    const group = this.#groups.get(key);
    if (group?.delete(name) === true && group.size === 0) this.#groups.delete(key);
  }
}

export interface PlacedActor {
  readonly thread: ThreadDesign;
  readonly actor: ActorDesign;
}

export class ThreadTable implements Topology {
  readonly #threads = new Map<string, ThreadDesign>();
  /** The threads that are not for spawned actors. */
  readonly #builtIn = new Map<string, ThreadDesign>();
  readonly #actorsByThread = new Map<string, ThreadActors>();
  readonly #actors = new Map<string, PlacedActor>();
  readonly #pathsByMember = new Groups();
  readonly #threadsByMember = new Groups();
  readonly #threadsByHome = new Groups();

  constructor(designs: Iterable<ThreadDesign>) {
    for (const design of designs) this.add(design);
  }

  /** The `actors` of these designs are always the current ones. */
  get threads(): ReadonlyMap<string, ThreadDesign> {
    return this.#threads;
  }

  thread(name: string): ThreadDesign {
    return must(this.#threads.get(name), `no thread ${name}`);
  }

  actorAt(path: string): PlacedActor | undefined {
    return this.#actors.get(path);
  }

  /** Returns the number of actors on a thread. */
  countOn(thread: string): number {
    return this.#actorsByThread.get(thread)?.size ?? 0;
  }

  /** Returns the actors whose paths begin with `member`. */
  actorsOf(member: string): readonly PlacedActor[] {
    return this.#pathsByMember.get(member).map((path) => must(this.#actors.get(path), 'an indexed actor'));
  }

  /** Returns the threads whose names begin with `member`. */
  threadsOf(member: string): readonly ThreadDesign[] {
    return this.#threadsByMember.get(member).map((name) => this.thread(name));
  }

  /** Returns the names of the threads of spawned actors that live on `member`. */
  residentsOf(member: string): readonly string[] {
    return this.#threadsByHome.get(member);
  }

  /** Returns the links of a thread to other threads of this table. In each pair, the older thread comes first. */
  linksOf(name: string, areLinked: AreLinked): (readonly [string, string])[] {
    const { entry } = this.thread(name);
    const links: (readonly [string, string])[] = [];
    const others = entry === spawnedEntry ? this.#builtIn : this.#threads;
    let isOlder = true;
    for (const other of others.values()) {
      if (other.name === name) isOlder = false;
      else if (areLinked(entry, other.entry)) links.push(isOlder ? [other.name, name] : [name, other.name]);
    }
    return links;
  }

  /** Adds the actors of a design, with its thread if that is new. Replaces actors that have the same path. */
  add(design: ThreadDesign): void {
    const thread = this.#threads.get(design.name) ?? this.#addThread(design);
    for (const actor of design.actors) {
      this.#actorsByThread.get(thread.name)?.set(actor);
      this.#actors.set(actor.path, { thread, actor });
      this.#pathsByMember.add(memberOf(actor.path), actor.path);
    }
  }

  /** Ignores paths that are not on this thread. */
  removeActors(thread: string, paths: readonly string[]): void {
    for (const path of paths) {
      if (this.#actors.get(path)?.thread.name !== thread) continue;
      this.#actorsByThread.get(thread)?.delete(path);
      this.#actors.delete(path);
      this.#pathsByMember.delete(memberOf(path), path);
    }
  }

  removeThread(name: string): void {
    const design = this.#threads.get(name);
    if (design === undefined) return;
    const paths = design.actors.map(({ path }) => path);
    this.removeActors(name, paths);
    for (const map of [this.#threads, this.#builtIn, this.#actorsByThread]) map.delete(name);
    this.#threadsByMember.delete(memberOf(name), name);
    if (design.home !== undefined) this.#threadsByHome.delete(design.home, name);
  }

  #addThread(design: ThreadDesign): ThreadDesign {
    const { name, entry, home } = design;
    const threadActors = new ThreadActors();
    const thread: ThreadDesign = {
      ...design,
      get actors() {
        return threadActors.list();
      },
    };
    this.#actorsByThread.set(name, threadActors);
    this.#threads.set(name, thread);
    if (entry !== spawnedEntry) this.#builtIn.set(name, thread);
    this.#threadsByMember.add(memberOf(name), name);
    if (home !== undefined) this.#threadsByHome.add(home, name);
    return thread;
  }
}
