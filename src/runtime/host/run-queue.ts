/**
 * The run queue of a host: the actors of one thread that have waiting inputs. They are served round-robin, each for a
 * limited number of inputs. A `Cell` is the state of one actor, and a turn is one pass of the host's loop.
 */
import type { InputBody } from '../actor/input.ts';
import { inputsPerShare, sliceMs } from '../actor/limits.ts';
import type { Cell } from './cell.ts';
import { noteConsumed } from './delivery/mailbox.ts';
import type { HostWorld } from './host-world.ts';

export interface Runner {
  step(cell: Cell, input: InputBody): void;
  /** Returns whether an actor is throttled or still starting up. In that case, the runner queues it again later. */
  isThrottled(cell: Cell): boolean;
}

export class RunQueue {
  readonly #world: Pick<HostWorld, 'turnMs'>;
  #cells: Cell[] = [];
  /** The actors that wait for the next turn; see Role.mustYield. */
  #yielding: Cell[] = [];
  #turn = 1;

  constructor(world: Pick<HostWorld, 'turnMs'>) {
    this.#world = world;
  }

  get isEmpty(): boolean {
    return this.#cells.length === 0;
  }

  get needsNextTurn(): boolean {
    return this.#cells.length > 0 || this.#yielding.length > 0;
  }

  beginTurn(): void {
    this.#turn += 1;
    if (this.#yielding.length === 0) return;
    this.#cells = [...this.#yielding, ...this.#cells];
    this.#yielding = [];
  }

  add(cell: Cell): void {
    if (cell.isRunnable) return;
    cell.isRunnable = true;
    this.#cells.push(cell);
  }

  /**
   * Runs rounds, in which each actor has its share, until `budget` inputs are handled or the time of the turn is over.
   * Returns what is left of the budget, or 0 in both of these cases.
   */
  drain(budget: number, runner: Runner): number {
    let left = budget;
    while (this.#cells.length > 0 && left > 0) {
      const cells = this.#cells;
      this.#cells = [];
      for (const cell of cells) left -= this.#runShare(cell, runner);
      if (this.#world.turnMs() >= sliceMs) return 0;
    }
    return Math.max(0, left);
  }

  /** Returns the number of handled inputs. */
  #runShare(cell: Cell, runner: Runner): number {
    cell.isRunnable = false;
    if (runner.isThrottled(cell)) return 0;
    const endMs = cell.mailbox.length > 1 ? this.#world.turnMs() + sliceMs : Number.POSITIVE_INFINITY;
    let handled = 0;
    while (handled < inputsPerShare && cell.status === 'running') {
      const queued = cell.mailbox.peek();
      if (queued === undefined || this.#yields(cell, queued.input)) return handled;
      cell.mailbox.remove(queued);
      handled += 1;
      if (queued.link !== null) noteConsumed(queued.link, queued.bytes);
      if (!isWithdrawn(cell, queued.input)) runner.step(cell, queued.input);
      if (cell.mailbox.length > 0 && this.#world.turnMs() >= endMs) break;
    }
    if (cell.status === 'running' && cell.mailbox.length > 0) this.add(cell);
    return handled;
  }

  /** Returns whether an input has to wait for the next turn, and keeps its actor for that turn. */
  #yields(cell: Cell, { type }: InputBody): boolean {
    const { mustYield } = cell.role;
    if (mustYield === undefined || type === 'io' || type === 'timer') return false;
    if (cell.lastArrivalTurn === this.#turn && mustYield(cell.lastArrival, type)) {
      if (!cell.isRunnable) this.#yielding.push(cell);
      cell.isRunnable = true;
      return true;
    }
    cell.lastArrival = type;
    cell.lastArrivalTurn = this.#turn;
    return false;
  }
}

function isWithdrawn({ spec, requests }: Cell, input: InputBody): boolean {
  return input.type === 'ask' && spec.usesTcp === true && !requests.has(input.request);
}
