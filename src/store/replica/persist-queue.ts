/**
 * Holds back a store replica's work until its disk writes are durable, in order. Most items come from a Raft `Ready` (a
 * batch of entries to persist and messages to send afterwards), and the others are snapshot records in the log. A
 * `Ready` without writes still waits for the writes before it.
 */
import { assert } from '../../base/assert.ts';
import type { Entry, Membership, Message, SnapshotMetadata } from '../raft/message.ts';

/** An applied change of the members. */
export interface MembershipApplied {
  readonly entry: Entry;
  readonly membership: Membership;
}

/** The work to do when a write is durable. */
export interface Persisted {
  /** The number to report to Raft, or null for a write that does not come from Raft. */
  readonly ready: number | null;
  readonly messages: readonly Message[];
  /** The snapshot whose mark is now durable. */
  readonly mark: SnapshotMetadata | null;
  /** Changes of the members to report when they are durable. The list grows as changes are applied. */
  readonly memberships: readonly MembershipApplied[];
}

export class PersistQueue {
  #waiting: { readonly number: number; readonly persisted: Persisted }[] = [];
  #lastNumber = 0;
  #durableNumber = 0;

  /** True while writes are in progress. */
  get isBusy(): boolean {
    return this.#waiting.length > 0;
  }

  /** Adds a new write and returns its number. */
  begin(persisted: Persisted): number {
    this.#lastNumber += 1;
    this.#waiting.push({ number: this.#lastNumber, persisted });
    return this.#lastNumber;
  }

  /** Adds work that waits for the writes in progress. */
  follow(persisted: Persisted): void {
    assert(this.isBusy, 'there is a write to wait for');
    this.#waiting.push({ number: this.#lastNumber, persisted });
  }

  /** Returns the work that can be done now, in order, because everything up to `number` is durable. */
  complete(number: number): Persisted[] {
    assert(number <= this.#lastNumber, 'a completed write was begun', { number, last: this.#lastNumber });
    assert(number > this.#durableNumber, 'writes complete in order', { number, durable: this.#durableNumber });
    this.#durableNumber = number;
    let done = 0;
    while (done < this.#waiting.length && (this.#waiting[done]?.number ?? 0) <= number) done += 1;
    return this.#waiting.splice(0, done).map(({ persisted }) => persisted);
  }
}
