/**
 * Manages leases while this replica leads: renews them, proposes to revoke due ones, and writes the remaining time of
 * long ones to the log. It does nothing on a follower. Follows etcd server/lease/lessor.go.
 */
import { assert } from '../../base/assert.ts';
import type { MonotonicMs } from '../../base/brand.ts';
import { mark } from '../../base/marks.ts';
import type { LeaseId } from '../mvcc/key-value.ts';
import type { Mvcc } from '../mvcc/mvcc.ts';
import type { Term } from '../raft/message.ts';
import type { Command, LeaseCheckpoint } from './command.ts';
import { LeaseClock } from './lease-clock.ts';
import { leaseRevocationsPerTurn } from './limits.ts';
import type { Proposer } from './proposer.ts';
import type { Leadership } from './replicated-log.ts';
import { leaderReply } from './reply.ts';
import type { CommandOutcome } from './state-machine.ts';
import type { LeaderAsk, StoreReply } from './store-request.ts';

export interface LessorOptions {
  /** The time that a new leader adds to each lease, because leases could not be renewed during the election. */
  readonly electionMs: number;
  readonly requestTimeoutMs: number;
  readonly leaseCheckpointMs: number;
}

export class Lessor {
  readonly #mvcc: Mvcc;
  readonly #proposer: Proposer;
  readonly #options: LessorOptions;
  readonly #clock: LeaseClock;
  /** The last proposed checkpoint of each lease, in seconds, until it is applied. */
  readonly #proposed = new Map<LeaseId, number>();
  /** The term in which this replica leads, or null if it does not lead. */
  #term: Term | null = null;

  constructor(mvcc: Mvcc, proposer: Proposer, options: LessorOptions) {
    this.#mvcc = mvcc;
    this.#proposer = proposer;
    this.#options = options;
    this.#clock = new LeaseClock(options.leaseCheckpointMs);
  }

  leadershipChanged({ role, term }: Leadership, nowMs: MonotonicMs): void {
    const isLeader = role === 'leader';
    if (!isLeader) this.#clock.stop();
    else if (this.#term === null) this.#clock.start(this.#mvcc.leases.all(), nowMs, this.#options.electionMs);
    this.#proposed.clear();
    this.#term = isLeader ? term : null;
  }

  /** Notes the leases that an applied batch granted and revoked. */
  applied(outcomes: readonly CommandOutcome[], nowMs: MonotonicMs): void {
    if (this.#term === null) return;
    for (const { result } of outcomes) {
      if (result.type === 'leaseGranted') this.#clock.granted(result.id, result.ttlSeconds, nowMs);
      else if (result.type === 'leaseRevoked') this.#clock.revoked(result.id);
      else if (result.type === 'leaseCheckpointed') this.#checkpointed(result.checkpoints);
    }
    const { size } = this.#mvcc.leases;
    assert(this.#clock.size === size, 'the clock runs for every lease', { clock: this.#clock.size, leases: size });
  }

  /** Proposes to revoke due leases, and to record the remaining time of long ones. */
  tick(nowMs: MonotonicMs): void {
    if (this.#term === null) return;
    for (const id of this.#clock.takeDue(nowMs, leaseRevocationsPerTurn)) {
      mark('leaseExpired');
      this.#propose({ type: 'leaseRevoke', id }, this.#term, nowMs);
    }
    const checkpoints = this.#clock.takeCheckpoints(nowMs);
    if (checkpoints.length > 0) this.#checkpoint(checkpoints, this.#term, nowMs);
  }

  /**
   * Renews a lease or describes it. Returns null if the request must be asked again. That is the case if this replica
   * does not lead, or if a checkpoint still contains a shorter remaining time. A renewal is acknowledged only when the
   * next leader would also give the lease its full time.
   */
  respond(ask: LeaderAsk, nowMs: MonotonicMs): StoreReply | null {
    if (this.#term === null) return null;
    const remaining = this.#mvcc.leases.get(ask.id)?.remainingTtlSeconds ?? 0;
    const reply = leaderReply(this.#mvcc, this.#clock, ask, nowMs);
    if (reply.type !== 'leaseKept' || (remaining === 0 && !this.#proposed.has(ask.id))) return reply;
    this.#checkpoint([{ id: ask.id, remainingTtlSeconds: 0 }], this.#term, nowMs);
    return null;
  }

  #checkpoint(checkpoints: readonly LeaseCheckpoint[], term: Term, nowMs: MonotonicMs): void {
    for (const { id, remainingTtlSeconds } of checkpoints) this.#proposed.set(id, remainingTtlSeconds);
    this.#propose({ type: 'leaseCheckpoint', checkpoints }, term, nowMs);
  }

  /**
   * Commands are applied in the order of their proposals or not at all. So no earlier checkpoint of the lease can
   * follow.
   */
  #checkpointed(checkpoints: readonly LeaseCheckpoint[]): void {
    for (const { id, remainingTtlSeconds } of checkpoints) {
      if (this.#proposed.get(id) === remainingTtlSeconds) this.#proposed.delete(id);
    }
  }

  #propose(command: Command, term: Term, nowMs: MonotonicMs): void {
    this.#proposer.proposeAsLeader(command, term, (nowMs + this.#options.requestTimeoutMs) as MonotonicMs);
  }
}
