/**
 * Tracks a store replica's client writes until Raft has applied them. A write first waits for a leader. It is then
 * proposed and *in flight*, with a sequence number that is unique within this incarnation (*session*) of the replica.
 *
 * A waiting write was never proposed. So it can wait during an election, and its failure is definite. The outcome of a
 * write in flight is unknown until it is applied, or until a higher number of the session is applied before it. In that
 * case it is lost.
 */
import { assert } from '../../base/assert.ts';
import type { MonotonicMs } from '../../base/brand.ts';
import type { Space } from '../mvcc/space.ts';
import type { Term } from '../raft/message.ts';
import type { Origin, ProposalNumber } from './command.ts';
import { joinBatch } from './command-codec.ts';
import { entryBytesTarget } from './limits.ts';
import type { RequestHandle } from './store-request.ts';

export interface Proposal {
  /** Null for a command that the replica proposed itself. */
  readonly handle: RequestHandle | null;
  readonly encoded: Uint8Array;
  readonly deadlineMs: MonotonicMs;
  /** The term for a command that only the leader of that term may propose. Null for all other commands. */
  readonly leaderTerm: Term | null;
}

/** The next entry to propose. The queue changes only when `accepted` is called. */
export interface ProposedBatch {
  /** The number of the first command in `data`. */
  readonly firstNumber: ProposalNumber;
  readonly data: Uint8Array;
  readonly count: number;
}

export class ProposalQueue {
  readonly #origin: Origin;
  readonly #space: Space;
  #waiting: Proposal[] = [];
  #hasLeaderOnly = false;
  readonly #inFlight = new Map<ProposalNumber, Proposal>();
  #nextNumber = 1;

  constructor(origin: Origin, space: Space) {
    this.#space = space;
    this.#origin = origin;
  }

  get waitingCount(): number {
    return this.#waiting.length;
  }

  get inFlightCount(): number {
    return this.#inFlight.size;
  }

  /** The number of the next command that is proposed. */
  get nextNumber(): ProposalNumber {
    return this.#nextNumber as ProposalNumber;
  }

  /** True if a command may be waiting that only a leader may propose. */
  get hasLeaderOnly(): boolean {
    return this.#hasLeaderOnly;
  }

  add(proposal: Proposal): void {
    this.#waiting.push(proposal);
    this.#hasLeaderOnly ||= proposal.leaderTerm !== null;
  }

  /** Removes the commands of leaders in other terms than `term`. `term` is null if this replica does not lead. */
  dropForLeader(term: Term | null): void {
    this.#waiting = this.#waiting.filter(({ leaderTerm }) => leaderTerm === null || leaderTerm === term);
    this.#hasLeaderOnly = this.#waiting.some(({ leaderTerm }) => leaderTerm !== null);
  }

  /** Joins the waiting commands into the bytes of one entry, up to the target size. Returns null if there are none. */
  nextBatch(): ProposedBatch | null {
    if (this.#waiting.length === 0) return null;
    const encoded: Uint8Array[] = [];
    let bytes = 0;
    for (const proposal of this.#waiting) {
      if (encoded.length > 0 && bytes + proposal.encoded.length > entryBytesTarget) break;
      encoded.push(proposal.encoded);
      bytes += proposal.encoded.length;
    }
    return {
      firstNumber: this.#nextNumber as ProposalNumber,
      data: this.#join(encoded),
      count: encoded.length,
    };
  }

  /** Moves the commands of the batch from waiting to in flight, in order. */
  accepted(batch: ProposedBatch): void {
    const { count, firstNumber } = batch;
    assert(count > 0 && count <= this.#waiting.length, 'the batch waits', { count });
    assert(firstNumber === this.#nextNumber, 'no number was taken since the batch was made', { firstNumber });
    for (const proposal of this.#waiting.splice(0, batch.count)) {
      this.#inFlight.set(this.#nextNumber as ProposalNumber, proposal);
      this.#nextNumber += 1;
    }
  }

  /**
   * Returns a no-op entry and takes a number for it. Once it is applied, every write in flight with a lower number is
   * known to be lost.
   */
  noopEntry(): Uint8Array {
    const data = this.#join([]);
    this.#nextNumber += 1;
    return data;
  }

  /** Removes and returns the write that was applied under `number`, or null if it has expired. */
  complete(number: ProposalNumber): Proposal | null {
    assert(number < this.#nextNumber, 'what is applied was proposed', { number, next: this.#nextNumber });
    const proposal = this.#inFlight.get(number) ?? null;
    this.#inFlight.delete(number);
    return proposal;
  }

  /** Removes and returns the writes in flight below `number`, which can no longer be applied. */
  takeBelow(number: ProposalNumber): Proposal[] {
    assert(number <= this.#nextNumber, 'numbers are applied after they are taken', { number, next: this.#nextNumber });
    const taken: Proposal[] = [];
    for (const [candidate, proposal] of this.#inFlight) {
      if (candidate >= number) break;
      this.#inFlight.delete(candidate);
      taken.push(proposal);
    }
    return taken;
  }

  /** Removes and returns the writes whose deadline has passed. */
  expire(nowMs: MonotonicMs): { readonly neverProposed: Proposal[]; readonly unknown: Proposal[] } {
    const unknown: Proposal[] = [];
    for (const [number, proposal] of this.#inFlight) {
      if (proposal.deadlineMs > nowMs) continue;
      this.#inFlight.delete(number);
      unknown.push(proposal);
    }
    const neverProposed = this.#waiting.filter((proposal) => proposal.deadlineMs <= nowMs);
    if (neverProposed.length > 0) this.#waiting = this.#waiting.filter((proposal) => proposal.deadlineMs > nowMs);
    return { neverProposed, unknown };
  }

  /** Removes and returns all waiting commands. */
  takeWaiting(): Proposal[] {
    const waiting = this.#waiting;
    this.#waiting = [];
    return waiting;
  }

  #join(encoded: readonly Uint8Array[]): Uint8Array {
    return joinBatch(
      { origin: this.#origin, firstNumber: this.#nextNumber as ProposalNumber, ...this.#space },
      encoded,
    );
  }
}
