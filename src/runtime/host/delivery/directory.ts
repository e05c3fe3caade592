/**
 * The directory is the routing table for spawned actors, which are the actors of users: it maps their paths to their
 * threads. Unlike the routes that come with a link, these change while a cluster runs. The cluster enters the top-level
 * actors, and hosts enter the children that do not run on their parent's thread. Each real thread has a copy, and all
 * simulated threads share one. A thread sees a change before any message that was sent after it.
 */
import { parentOf } from '../../actor/address.ts';

/** The thread of a child, which need not have started yet. `owner` is the thread of its parent. */
export interface Placement {
  /** See ChildOrder. */
  readonly id: string;
  readonly thread: string;
  readonly owner: string;
}

/** An id alone withdraws that placement, unless another one has replaced it. */
export type PlacementChange = Placement | Pick<Placement, 'id'>;

/** The placements of an actor and of its ancestors. */
export type Lineage = readonly (readonly [path: string, id: string])[];

export interface DirectoryView {
  threadOf(path: string): string | undefined;
  placementOf(path: string): Placement | undefined;
  /** Returns whether a thread is restarted if it ends, so that messages can wait for it. A killed one is not. */
  isSupervised(thread: string): boolean;
  /** Calls `listener` when the entry of `path` or of an ancestor is set or withdrawn, until the result is called. */
  follow(path: string, listener: () => void): () => void;
}

/** Returns false if an actor or an ancestor has been replaced, so that the order to end it is on its way. */
export function isCurrent(directory: DirectoryView, lineage: Lineage = []): boolean {
  return lineage.every(([path, id]) => directory.placementOf(path)?.id === id);
}

export class Directory implements DirectoryView {
  /** See `isSupervised`. */
  readonly supervised = new Set<string>();
  readonly #threads = new Map<string, string>();
  readonly #placements = new Map<string, Placement>();
  readonly #listeners = new Map<string, Set<() => void>>();

  threadOf(path: string): string | undefined {
    return this.#threads.get(path) ?? this.#placements.get(path)?.thread;
  }

  placementOf(path: string): Placement | undefined {
    return this.#placements.size === 0 ? undefined : this.#placements.get(path);
  }

  isSupervised(thread: string): boolean {
    return this.supervised.has(thread);
  }

  placements(): readonly (readonly [path: string, placement: Placement])[] {
    return [...this.#placements];
  }

  /** Returns whether a child runs on a thread, or is on its way to it. */
  hasChildrenOn(thread: string): boolean {
    return this.placements().some(([, placement]) => placement.thread === thread);
  }

  /** Returns the changes for the death of a thread, which takes along the children that its actors have placed. */
  withdrawalsFor(name: string): readonly (readonly [path: string, change: PlacementChange])[] {
    const ended = this.placements().filter(([, { owner }]) => owner === name);
    return ended.map(([path, { id }]) => [path, { id }]);
  }

  /** Returns the paths of the top-level actors of each thread. */
  paths(): ReadonlyMap<string, readonly string[]> {
    const paths = new Map<string, string[]>();
    for (const [path, thread] of this.#threads) {
      const known = paths.get(thread);
      if (known === undefined) paths.set(thread, [path]);
      else known.push(path);
    }
    return paths;
  }

  /** Sets the thread of some top-level actors. Null removes them. */
  set(thread: string | null, paths: readonly string[]): void {
    for (const path of paths) {
      if (thread === null) this.#threads.delete(path);
      else this.#threads.set(path, thread);
    }
    for (const path of paths) this.#notify(path);
  }

  place(path: string, change: PlacementChange): void {
    if ('thread' in change) this.#placements.set(path, change);
    else if (this.#placements.get(path)?.id === change.id) this.#placements.delete(path);
    // An outdated withdrawal changes a route too: until now, the host of the replaced child has routed to itself.
    this.#notify(path);
  }

  follow(path: string, listener: () => void): () => void {
    const listeners = this.#listeners.get(path) ?? new Set();
    this.#listeners.set(path, listeners.add(listener));
    const parent = parentOf(path);
    const leaveParent = parent === undefined ? undefined : this.follow(parent, listener);
    return () => {
      if (listeners.delete(listener) && listeners.size === 0) this.#listeners.delete(path);
      leaveParent?.();
    };
  }

  #notify(path: string): void {
    for (const listener of this.#listeners.get(path) ?? []) listener();
  }
}
