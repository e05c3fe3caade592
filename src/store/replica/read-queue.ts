/**
 * Batches linearizable reads for Raft's ReadIndex. The reads of one actor turn form a *round*, for which the leader
 * confirms a commit index. They are served when the state has applied that index. An index is also good for all earlier
 * rounds, because it was asked for after their reads had arrived. So if no reply comes, a new round begins and the old
 * ones stay open: on a slow link, their replies are still under way.
 */
import { assert } from '../../base/assert.ts';
import type { MonotonicMs } from '../../base/brand.ts';
import type { LogIndex } from '../raft/message.ts';
import { firstAskNumber } from './ask-numbers.ts';

export interface PendingRead<Read> {
  readonly read: Read;
  readonly deadlineMs: MonotonicMs;
}

export class ReadQueue<Read> {
  #collected: PendingRead<Read>[] = [];
  /** The unanswered rounds by number, the oldest first. */
  readonly #rounds = new Map<number, readonly PendingRead<Read>[]>();
  #confirmed: { readonly index: LogIndex; readonly reads: readonly PendingRead<Read>[] }[] = [];
  #nextRound: number;
  #askedAtMs = Number.NEGATIVE_INFINITY;
  #mustAskAgain = false;
  #count = 0;

  /** `session` numbers this incarnation of the replica, which keeps round numbers unique across restarts. */
  constructor(session: number) {
    this.#nextRound = firstAskNumber(session);
  }

  /** The number of reads that were not served yet. */
  get length(): number {
    return this.#count;
  }

  add(read: Read, deadlineMs: MonotonicMs): void {
    this.#collected.push({ read, deadlineMs });
    this.#count += 1;
  }

  /** Starts a round for all collected reads and returns its number, or null if there is nothing to ask for. */
  startRound(nowMs: MonotonicMs): number | null {
    if (this.#collected.length === 0 && !this.#mustAskAgain) return null;
    assert(this.#collected.length <= this.#count, 'collected reads are counted', { count: this.#count });
    const number = this.#nextRound;
    this.#nextRound += 1;
    if (this.#collected.length > 0) this.#rounds.set(number, this.#collected);
    this.#collected = [];
    this.#askedAtMs = nowMs;
    this.#mustAskAgain = false;
    return number;
  }

  /** Takes the index for a round and all earlier ones. Ignores the rounds of other starts. */
  confirm(round: number, index: LogIndex): void {
    if (round >= this.#nextRound) return;
    for (const [number, reads] of this.#rounds) {
      if (number > round) return;
      this.#rounds.delete(number);
      this.#confirmed.push({ index, reads });
    }
  }

  /** Removes and returns the reads that can be served by a state that has applied `applied`. */
  takeServable(applied: LogIndex): Read[] {
    if (this.#confirmed.length === 0) return [];
    const served: Read[] = [];
    const waiting = this.#confirmed.filter(({ index, reads }) => {
      if (index > applied) return true;
      for (const { read } of reads) served.push(read);
      return false;
    });
    this.#confirmed = waiting;
    this.#count -= served.length;
    assert(this.#count >= 0, 'served reads were counted', { count: this.#count });
    return served;
  }

  /** Makes another round due if some are unanswered, and the last one was asked at or before `askedAtMs`. */
  retry(askedAtMs: number): void {
    if (this.#rounds.size > 0 && this.#askedAtMs <= askedAtMs) this.#mustAskAgain = true;
  }

  /** Removes and returns the reads whose deadline has passed. */
  expire(nowMs: MonotonicMs): Read[] {
    const expired: Read[] = [];
    const keep = (pending: PendingRead<Read>): boolean => {
      if (pending.deadlineMs > nowMs) return true;
      expired.push(pending.read);
      return false;
    };
    this.#collected = this.#collected.filter(keep);
    for (const [number, round] of this.#rounds) {
      const reads = round.filter(keep);
      if (reads.length === 0) this.#rounds.delete(number);
      else if (reads.length < round.length) this.#rounds.set(number, reads);
    }
    this.#confirmed = this.#confirmed.map(({ index, reads }) => ({ index, reads: reads.filter(keep) }));
    this.#count -= expired.length;
    assert(this.#count >= 0, 'expired reads were counted', { count: this.#count });
    return expired;
  }
}
