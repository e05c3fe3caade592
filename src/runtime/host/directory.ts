/**
 * The threads of spawned actors, by path. Unlike the routes that come with a link, these change while a cluster runs.
 * Each real thread has a copy, and all simulated threads share one.
 */
import { parentOf } from '../actor/address.ts';

export interface DirectoryView {
  threadOf(path: string): string | undefined;
  /** Calls `listener` when the entry of `path` or of an ancestor is set or removed, until the result is called. */
  follow(path: string, listener: () => void): () => void;
}

export class Directory implements DirectoryView {
  readonly #threads = new Map<string, string>();
  readonly #listeners = new Map<string, Set<() => void>>();

  threadOf(path: string): string | undefined {
    return this.#threads.get(path);
  }

  /** Returns the paths of each thread. */
  paths(): ReadonlyMap<string, readonly string[]> {
    const paths = new Map<string, string[]>();
    for (const [path, thread] of this.#threads) {
      const known = paths.get(thread);
      if (known === undefined) paths.set(thread, [path]);
      else known.push(path);
    }
    return paths;
  }

  /** Sets the thread of some paths. Null removes them. */
  set(thread: string | null, paths: readonly string[]): void {
    for (const path of paths) {
      if (thread === null) this.#threads.delete(path);
      else this.#threads.set(path, thread);
    }
    for (const path of paths) for (const listener of this.#listeners.get(path) ?? []) listener();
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
}
