/**
 * Flow control for a stream that a server relays from another actor to a network client. The sending actor needs one
 * credit for each item, and gets it back when the client has taken the item.
 *
 * That bounds the number of items, but not their size. So the sender first announces a large item with an empty one,
 * and sends it only when all its credit is back. The credit of the announcement returns when the server's `ReplyBudget`
 * has room for the item.
 */
import type { Effect } from './effect.ts';
import type { ReplyBudget, Reservation } from './reply-budget.ts';

export class StreamCredit {
  readonly #budget: ReplyBudget;
  readonly #call: number;
  readonly #credit: Effect;
  #sent = 0;
  #taken = 0;
  /** The size of the announced item, until its room is requested. */
  #announced: number | null = null;
  #reservation: Reservation | null = null;

  constructor(budget: ReplyBudget, call: number, subscription: number) {
    this.#budget = budget;
    this.#call = call;
    this.#credit = { type: 'credit', id: subscription, messages: 1 };
  }

  /** The number of items that have arrived. */
  get arrived(): number {
    return this.#sent;
  }

  /** The number of items that the client has taken. */
  get taken(): number {
    return this.#taken;
  }

  /** Whether the sender holds back a large item. */
  get isAwaited(): boolean {
    return this.#announced !== null || (this.#reservation !== null && this.#reservation.state !== 'sending');
  }

  announced(bytes: number): readonly Effect[] {
    this.#announced = bytes;
    return this.#reserve();
  }

  /** Notes that an item is on its way to the client. */
  sent(): void {
    this.#sent += 1;
    if (this.#reservation?.state === 'granted') this.#reservation.state = 'sending';
  }

  /** Notes that the client has taken the oldest item. */
  written(): readonly Effect[] {
    this.#taken += 1;
    this.#budget.progressed(this.#call);
    if (this.#reservation === null && this.#announced === null) return [this.#credit];
    return [this.#credit, ...this.#release(), ...this.#reserve()];
  }

  /** Gives up the item that has not arrived yet, because the subscription has ended. */
  cancel(): readonly Effect[] {
    this.#announced = null;
    return this.#reservation?.state === 'sending' ? [] : this.#release();
  }

  #release(): readonly Effect[] {
    const reservation = this.#reservation;
    this.#reservation = null;
    return reservation === null ? [] : this.#budget.release(reservation);
  }

  /** A client that has not even taken the earlier items gets no room. */
  #reserve(): readonly Effect[] {
    const bytes = this.#announced;
    if (bytes === null || this.#sent > this.#taken) return [];
    this.#announced = null;
    const keep = (reservation: Reservation): void => {
      this.#reservation = reservation;
    };
    return this.#budget.reserve(this.#call, bytes, () => [this.#credit], keep);
  }
}
