/**
 * Removes threads of spawned actors (the actors of users) that are no longer needed. A thread is drained first, so that
 * no message from or to it is lost; see host/delivery/drain.ts.
 */
import { stopGraceMs } from '../actor/limits.ts';
import { waitAtMost } from './deadline.ts';
import type { Fabric } from './fabric.ts';
import type { Launcher } from './launcher.ts';

export class ThreadDrains {
  readonly #fabric: Fabric;
  readonly #launcher: Launcher;
  readonly #drains = new Map<string, { readonly done: Promise<void>; readonly finish: () => void }>();

  constructor(fabric: Fabric, launcher: Launcher) {
    this.#fabric = fabric;
    this.#launcher = launcher;
  }

  /** Handles the event `drained` of a thread. */
  drained(thread: string): void {
    this.#drains.get(thread)?.finish();
  }

  /**
   * Removes a thread that has no top-level actors, unless it has children or gets an actor in the meantime. `ended` are
   * the actors that were just taken out of it, whose children end with them. Does not let simulated time pass.
   */
  async removeIfUnused(thread: string, ended: readonly string[], outlastsPause: () => boolean): Promise<void> {
    const launcher = this.#launcher;
    const isEmpty = (): boolean => launcher.topology.threads.has(thread) && launcher.topology.countOn(thread) === 0;
    if (!isEmpty() || !launcher.children.areAllWithin(thread, ended)) return;
    if (launcher.isUp(thread)) await this.#drain(thread, outlastsPause);
    if (isEmpty() && (!launcher.isAlive(thread) || this.#fabric.unlinkThread(thread))) await launcher.remove([thread]);
  }

  /** A blocked thread never responds, so the wait is limited. */
  async #drain(thread: string, outlastsPause: () => boolean): Promise<void> {
    // Waits for an earlier drain and then starts its own, because the earlier one does not cover the messages that were
    // sent since it began.
    while (this.#drains.has(thread)) await this.#drains.get(thread)?.done;
    const fabric = this.#fabric;
    if (!this.#launcher.isUp(thread)) return;
    const { promise: reported, resolve: finish } = Promise.withResolvers<void>();
    const done = waitAtMost(fabric, reported, stopGraceMs, outlastsPause).then(() => void this.#drains.delete(thread));
    this.#drains.set(thread, { done, finish });
    fabric.resumeThread(thread);
    fabric.drainThread(thread);
    await done;
  }
}
