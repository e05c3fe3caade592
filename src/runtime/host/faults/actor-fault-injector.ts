/**
 * Carries out the injected faults of single actors on one thread: pauses, slowdowns, and kills of children. A slowed
 * actor alternates between running and resting, and an actor that is starting up rests in the same way.
 */

import type { Cell } from '../cell.ts';
import type { Kernel } from '../kernel.ts';
import type { HostedChildren } from '../supervision/hosted-children.ts';
import type { Lifecycle } from '../supervision/lifecycle.ts';
import type { ActorFaultRule, ActorFaultRules } from './actor-faults.ts';

export interface ActorFaultInjectorOptions {
  readonly kernel: Kernel;
  readonly lifecycle: Lifecycle;
  readonly actorFaults: ActorFaultRules;
  readonly children: HostedChildren;
}

export class ActorFaultInjector {
  readonly #options: ActorFaultInjectorOptions;
  /** The starting and slowed actors that wait for their turn, with the function that cancels their wait. */
  readonly #resting = new Map<Cell, () => void>();
  /** Until when each slowed actor runs after its last rest. It counts from the wake-up, which can be late. */
  #runsUntilMs = new WeakMap<Cell, number>();

  constructor(options: ActorFaultInjectorOptions) {
    this.#options = options;
  }

  /** Pauses an actor and its children, also across their crashes. */
  suspend(path: string): void {
    this.#options.actorFaults.suspended.add(path);
    this.#update(path);
  }

  /** Ends the pause of `suspend`. Returns false if there was none. */
  resume(path: string): boolean {
    if (!this.#options.actorFaults.suspended.delete(path)) return false;
    this.#update(path);
    return true;
  }

  /** Replaces the rules. */
  set(all: readonly ActorFaultRule[]): void {
    const { actorFaults, lifecycle, children } = this.#options;
    const hadPauses = actorFaults.hasPauses;
    if (!actorFaults.set(all)) return;
    this.#runsUntilMs = new WeakMap();
    for (const cell of this.#resting.keys()) this.#endRest(cell);
    // Parents come before their children.
    if (hadPauses || actorFaults.hasPauses) for (const cell of lifecycle.cells()) this.#setStatus(cell);
    children.apply(all);
  }

  /** Returns whether an actor is starting, or is slowed and has used up its share of time. It is then run later. */
  isThrottled(cell: Cell): boolean {
    const { kernel, actorFaults } = this.#options;
    const nowMs = kernel.stamp.monotonicMs;
    const isStarting = nowMs < cell.readyAtMs;
    const restMs = isStarting ? cell.readyAtMs - nowMs : actorFaults.restMs(cell.self.path, nowMs);
    if (restMs === 0 || nowMs < (this.#runsUntilMs.get(cell) ?? Number.NEGATIVE_INFINITY)) return false;
    if (!this.#resting.has(cell)) this.#beginRest(cell, restMs, isStarting ? 0 : actorFaults.runMs(cell.self.path));
    return true;
  }

  #beginRest(cell: Cell, restMs: number, runMs: number): void {
    const { kernel } = this.#options;
    const cancel = kernel.after(restMs, () => {
      this.#runsUntilMs.set(cell, kernel.stamp.monotonicMs + runMs);
      this.#endRest(cell);
    });
    this.#resting.set(cell, cancel);
  }

  #endRest(cell: Cell): void {
    this.#resting.get(cell)?.();
    this.#resting.delete(cell);
    this.#offer(cell);
  }

  #update(path: string): void {
    const cell = this.#options.kernel.cellAt(path);
    if (cell === undefined) return;
    this.#setStatus(cell);
    for (const child of cell.children.keys()) this.#update(child);
  }

  #setStatus(cell: Cell): void {
    cell.status = this.#options.lifecycle.isPaused(cell.spec) ? 'suspended' : 'running';
    this.#options.lifecycle.tellPorts(cell);
    this.#offer(cell);
  }

  #offer(cell: Cell): void {
    if (cell.status === 'running' && cell.mailbox.length > 0) this.#options.kernel.runnable.add(cell);
  }
}
