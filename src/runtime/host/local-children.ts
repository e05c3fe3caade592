/**
 * The children that run on this thread, wherever their parents are. A child that a fault has killed remains the child
 * of its parent, and starts again with its latest arguments when the fault ends.
 */
import type { ActorHold, ActorHolds } from './actor-holds.ts';
import type { ActorSpec } from './cell.ts';
import { copyArgs } from './codec.ts';
import type { Lifecycle } from './lifecycle.ts';

export interface LocalChildrenOptions {
  readonly lifecycle: Lifecycle;
  readonly holds: ActorHolds;
  /** Passes the error of a start to the parent. */
  readonly failParent: (spec: ActorSpec, error: unknown) => void;
  /** Is called when a child has ended for good. */
  readonly onGone: (spec: ActorSpec) => void;
}

export class LocalChildren {
  readonly #options: LocalChildrenOptions;
  /** The next incarnation of each killed child. */
  readonly #killed = new Map<string, ActorSpec>();

  constructor(options: LocalChildrenOptions) {
    this.#options = options;
  }

  killed(): Iterable<ActorSpec> {
    return this.#killed.values();
  }

  /** Throws like Lifecycle.start. */
  start(spec: ActorSpec): void {
    if (this.#options.holds.isKilled(spec.path)) this.#keep({ ...spec, args: copyArgs(spec.args) });
    else this.#options.lifecycle.start(spec);
  }

  /** Starts a child outside of a step of its parent. */
  startOrEscalate(spec: ActorSpec): void {
    try {
      this.start(spec);
    } catch (error) {
      this.#options.failParent(spec, error);
      this.#options.onGone(spec);
    }
  }

  reconfigure(path: string, args: unknown): void {
    const killed = this.#killed.get(path);
    if (killed === undefined) this.#options.lifecycle.reconfigure(path, args);
    else this.#killed.set(path, { ...killed, args: copyArgs(args) });
  }

  stop(path: string): void {
    if (!this.forget(path)) this.#options.lifecycle.stop(path);
  }

  /** Ends a child at once, as its parent's end does. */
  end(path: string, isKilled: boolean): void {
    const { lifecycle } = this.#options;
    const cell = lifecycle.cellAt(path);
    if (cell !== undefined) lifecycle.end(cell, 'parentEnded', isKilled);
    else if (!this.forget(path)) lifecycle.kill(path);
  }

  /** Gives up a killed child. Returns false if there is none at this path. */
  forget(path: string): boolean {
    const killed = this.#killed.get(path);
    if (killed === undefined) return false;
    this.#killed.delete(path);
    this.#options.onGone(killed);
    return true;
  }

  /** Must be called when the lifecycle is done with a child. */
  ended(spec: ActorSpec): void {
    if (!this.#killed.has(spec.path)) this.#options.onGone(spec);
  }

  /** Kills the children that are held now, and starts those that are not held any more. */
  apply(all: readonly ActorHold[]): void {
    const { lifecycle, holds } = this.#options;
    for (const { type, path } of all) {
      const cell = lifecycle.cellAt(path) ?? lifecycle.restartingAt(path);
      if (type !== 'kill' || cell?.spec.parent === undefined) continue;
      if (!cell.isStopping) this.#keep({ ...cell.spec, incarnation: cell.self.incarnation + 1 });
      lifecycle.kill(path);
    }
    for (const [path, spec] of this.#killed) {
      if (holds.isKilled(path)) continue;
      this.#killed.delete(path);
      this.startOrEscalate(spec);
    }
  }

  #keep(spec: ActorSpec): void {
    this.#killed.set(spec.path, spec);
    this.#options.lifecycle.cellAt(spec.parent ?? '')?.children.add(spec.path);
  }
}
