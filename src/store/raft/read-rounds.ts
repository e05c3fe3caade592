/**
 * Linearizable reads of a leader (dissertation §6.4). Each heartbeat of a round has its number, and the reply returns
 * it. This proves that the follower still accepted the leader when the round began. When a quorum has returned
 * a round, all reads that waited for this round or an earlier one can be answered at the commit index from the start of
 * the round.
 *
 * Rounds also provide the read lease (§6.4.1). A quorum that answered a heartbeat of tick t grants no vote before t +
 * electionTicks. etcd-io/raft identifies rounds by requests, and bases leases only on check-quorum. Here one increasing
 * number serves both. The confirmed round is the quorum value of the returned numbers.
 */
import { assert } from '../../base/assert.ts';
import type { LogIndex, ReadContext, ReplicaId } from './message.ts';

/** The number in a heartbeat that belongs to no round. It needs no reply. */
export const noRound = 0;

export interface PendingRound {
  readonly round: number;
  readonly index: LogIndex;
  readonly contexts: readonly ReadContext[];
}

interface SentRound {
  readonly round: number;
  readonly tick: number;
}

export class ReadRounds {
  #latest = 0;
  #latestTick: number | null = null;
  #confirmed = 0;
  #confirmedTick: number | null = null;
  #pendingCount = 0;
  #batch: ReadContext[] = [];
  #pending: PendingRound[] = [];
  #sent: SentRound[] = [];
  readonly #returned = new Map<ReplicaId, number>();

  /** The number of reads that wait for a round or its confirmation. */
  get waitingCount(): number {
    return this.#batch.length + this.#pendingCount;
  }

  /** The tick at which the newest confirmed round began. Null before the first one. */
  get confirmedTick(): number | null {
    return this.#confirmedTick;
  }

  hasBatch(): boolean {
    return this.#batch.length > 0;
  }

  /** Adds a read to the batch for the next round. */
  add(context: ReadContext): void {
    this.#batch.push(context);
  }

  /** Starts a round at `tick` and returns its number, which every heartbeat of the round has. */
  begin(tick: number): number {
    this.#latest += 1;
    this.#latestTick = tick;
    this.#sent.push({ round: this.#latest, tick });
    return this.#latest;
  }

  /** Assigns the collected batch to the latest round. The reads see at least `index`, the current commit index. */
  bindBatch(index: LogIndex): void {
    assert(this.#latest > 0, 'a batch of reads needs a round');
    this.#pending.push({ round: this.#latest, index, contexts: this.#batch });
    this.#pendingCount += this.#batch.length;
    this.#batch = [];
  }

  /** Returns the collected batch, to respond to it without a round. */
  takeBatch(): readonly ReadContext[] {
    const batch = this.#batch;
    this.#batch = [];
    return batch;
  }

  /** Notes that `peer` returned `round`. Returns false if this was already known. */
  returned(peer: ReplicaId, round: number): boolean {
    assert(round <= this.#latest, 'a round that never began was returned', { round, latest: this.#latest, peer });
    if (round <= (this.#returned.get(peer) ?? 0)) return false;
    this.#returned.set(peer, round);
    return true;
  }

  /** Returns the newest round that `peer` returned. */
  returnedBy(peer: ReplicaId): number {
    return this.#returned.get(peer) ?? 0;
  }

  /** The newest round that was started. The leader itself counts as having returned it. */
  get latest(): number {
    return this.#latest;
  }

  /** The tick at which the newest round was started. Null before the first one. */
  get latestTick(): number | null {
    return this.#latestTick;
  }

  /** Notes that a quorum has returned `round`. Returns the pending rounds that this confirms, the oldest first. */
  confirm(round: number): readonly PendingRound[] {
    if (round <= this.#confirmed) return [];
    assert(round <= this.#latest, 'confirmed a round that never began', { round, latest: this.#latest });
    this.#confirmed = round;
    let sent = 0;
    for (; this.#sent[sent] !== undefined && (this.#sent[sent] as SentRound).round <= round; sent += 1) {
      this.#confirmedTick = (this.#sent[sent] as SentRound).tick;
    }
    if (sent > 0) this.#sent = this.#sent.slice(sent);
    const later = this.#pending.findIndex((pending) => pending.round > round);
    const done = this.#pending.splice(0, later === -1 ? this.#pending.length : later);
    for (const pending of done) this.#pendingCount -= pending.contexts.length;
    return done;
  }

  /** Drops rounds that began before `tick`. They are too old for a lease, and would accumulate without a quorum. */
  forgetBefore(tick: number): void {
    const kept = this.#sent.findIndex((sent) => sent.tick >= tick);
    if (kept !== 0) this.#sent = kept === -1 ? [] : this.#sent.slice(kept);
  }
}
