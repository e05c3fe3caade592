/**
 * Tracks the running child actors of a cluster from the events that their threads report. The `Launcher` needs this in
 * addition to the topology, which has only the actors that the cluster starts itself.
 */

import { isWithin, parentOf } from '../actor/address.ts';
import type { ThreadEvent } from '../host/thread-event.ts';

export interface RunningChild {
  readonly path: string;
  readonly thread: string;
  readonly incarnation: number;
}

export class RunningChildren {
  readonly #children = new Map<string, RunningChild>();

  /** Takes over the state of `former`, when this cluster is a fork of its cluster. */
  inherit(former: RunningChildren): void {
    for (const child of former.all()) this.#children.set(child.path, child);
  }

  at(path: string): RunningChild | undefined {
    return this.#children.get(path);
  }

  all(): readonly RunningChild[] {
    return [...this.#children.values()];
  }

  /** Returns the descendants of some actors. */
  below(paths: readonly string[]): readonly RunningChild[] {
    const ancestors = new Set(paths);
    const isBelow = (path: string): boolean => {
      const parent = parentOf(path);
      return parent !== undefined && (ancestors.has(parent) || isBelow(parent));
    };
    return this.all().filter(({ path }) => isBelow(path));
  }

  /** Returns whether a thread has no children other than these actors and their descendants. */
  areAllWithin(thread: string, paths: readonly string[]): boolean {
    return this.all().every((child) => child.thread !== thread || paths.some((path) => isWithin(child.path, path)));
  }

  take(thread: string, event: ThreadEvent): void {
    if (event.type === 'ended') this.#ended(thread, event.path);
    if (event.type === 'started' && event.isChild === true)
      this.#children.set(event.path, { path: event.path, thread, incarnation: event.incarnation });
  }

  threadEnded(thread: string): void {
    for (const path of this.#children.keys()) this.#ended(thread, path);
  }

  /** Checks the thread, because the start of a successor on another thread can be reported before this end. */
  #ended(thread: string, path: string): void {
    if (this.at(path)?.thread === thread) this.#children.delete(path);
  }
}
