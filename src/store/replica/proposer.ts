/**
 * Writes the commands of one replica to the log. Proposes them to Raft in batches, and responds to each one when it is
 * applied, lost or timed out.
 *
 * A change of leader can lose proposals in flight. To find out which ones, the proposer then proposes an entry without
 * commands (a no-op). Once it is applied, every command with a lower number was either applied before or is lost (see
 * command.ts).
 */
import { assert } from '../../base/assert.ts';
import type { MonotonicMs } from '../../base/brand.ts';
import { mark } from '../../base/marks.ts';
import type { Space } from '../mvcc/space.ts';
import type { Term } from '../raft/message.ts';
import type { RaftNode } from '../raft/node.ts';
import type { Command, Origin, ProposalNumber } from './command.ts';
import { encodeCommand } from './command-codec.ts';
import type { EffectQueue } from './effect-queue.ts';
import { askRetryMs } from './limits.ts';
import { type Proposal, ProposalQueue } from './proposal-queue.ts';
import { outcomeReply } from './reply.ts';
import type { AppliedBatch } from './state-machine.ts';
import { definiteError, indefiniteError, type StoreError } from './store-error.ts';
import type { RequestHandle } from './store-request.ts';

export interface ProposerOptions {
  readonly origin: Origin;
  readonly space: Space;
  readonly raft: RaftNode;
  readonly effects: EffectQueue;
  /** With false, a lost command waits for its deadline and has an unknown outcome, as in etcd. */
  readonly reportsLosses: boolean;
}

/** A request for the revision before the first entry with at least this number. */
interface Barrier {
  readonly handle: RequestHandle;
  readonly number: ProposalNumber;
  readonly deadlineMs: MonotonicMs;
}

const emptyCommand: Command = { type: 'transaction', transaction: { compares: [], success: [], failure: [] } };

export class Proposer {
  readonly #origin: Origin;
  readonly #raft: RaftNode;
  readonly #effects: EffectQueue;
  readonly #queue: ProposalQueue;
  readonly #reportsLosses: boolean;
  #barriers: Barrier[] = [];
  /** True if a no-op must be proposed. Other commands make it unnecessary. */
  #isNoopDue = false;
  #proposedAtMs: MonotonicMs;

  constructor({ origin, space, raft, effects, reportsLosses }: ProposerOptions, nowMs: MonotonicMs) {
    this.#reportsLosses = reportsLosses;
    this.#origin = origin;
    this.#raft = raft;
    this.#effects = effects;
    this.#queue = new ProposalQueue(origin, space);
    this.#proposedAtMs = nowMs;
  }

  /** The number of commands that wait to be proposed or applied. */
  get length(): number {
    return this.#queue.waitingCount + this.#queue.inFlightCount;
  }

  get hasBarriers(): boolean {
    return this.#barriers.length > 0;
  }

  /** Queues a client's command for the next `flush`. */
  propose(command: Command, handle: RequestHandle, deadlineMs: MonotonicMs): void {
    this.#queue.add({ handle, encoded: encodeCommand(command), deadlineMs, leaderTerm: null });
  }

  /**
   * Replies with a revision that is at least that of every write acknowledged so far, and below that of every write
   * that this replica proposes later. A linearizable read cannot provide this, because later writes may commit while it
   * is being confirmed. So the reply is the revision just before this replica's next applied entry.
   */
  barrier(handle: RequestHandle, deadlineMs: MonotonicMs): void {
    this.#barriers.push({ handle, number: this.#queue.nextNumber, deadlineMs });
    if (this.#queue.waitingCount > 0) return;
    this.#queue.add({ handle: null, encoded: encodeCommand(emptyCommand), deadlineMs, leaderTerm: null });
  }

  /**
   * Queues a command that only the leader of `leaderTerm` may propose. It is never forwarded. Otherwise a leader that
   * was paused could revoke leases that its successor has renewed, before it learns that it was replaced.
   */
  proposeAsLeader(command: Command, leaderTerm: Term, deadlineMs: MonotonicMs): void {
    this.#queue.add({ handle: null, encoded: encodeCommand(command), deadlineMs, leaderTerm });
  }

  /** Drops the commands of a leadership that has ended. */
  dropDeposed(): void {
    if (!this.#queue.hasLeaderOnly) return;
    // Raft may have stepped down in this turn, before the replica is informed.
    const { role, term } = this.#raft.status();
    this.#queue.dropForLeader(role === 'leader' ? term : null);
  }

  /** Proposes all waiting commands. There must be a leader. */
  flush(nowMs: MonotonicMs): void {
    for (let batch = this.#queue.nextBatch(); batch !== null; batch = this.#queue.nextBatch()) {
      const outcome = this.#raft.propose(batch.data);
      if (outcome !== 'accepted') {
        if (outcome.dropped === 'removed') this.#refuseWaiting();
        return;
      }
      this.#queue.accepted(batch);
      this.#proposedAtMs = nowMs;
      this.#isNoopDue = false;
    }
    if (!this.#isNoopDue || !this.#reportsLosses) return;
    this.#isNoopDue = false;
    this.#proposedAtMs = nowMs;
    if (this.#queue.inFlightCount > 0) this.#raft.propose(this.#queue.noopEntry());
  }

  /** Starts to find out which commands in flight the former leader has lost. */
  leaderChanged(): void {
    this.#isNoopDue = this.#queue.inFlightCount > 0;
    if (this.#isNoopDue) mark('proposalsInDoubt');
  }

  /** Starts to find out what happened to commands that have been in flight for long. */
  retry(nowMs: MonotonicMs): void {
    if (this.#queue.inFlightCount > 0 && nowMs - this.#proposedAtMs >= askRetryMs) this.#isNoopDue = true;
  }

  /**
   * Responds to the commands of an applied batch if they came from this replica, and commands that are known to be lost
   * after this batch.
   */
  applied({ batch, revisionBefore, outcomes }: AppliedBatch & { readonly type: 'applied' }): void {
    const { origin, firstNumber } = batch;
    if (origin.replica !== this.#origin.replica || origin.session !== this.#origin.session) return;
    assert(outcomes.length === batch.commands.length, 'every command has an outcome', { firstNumber });
    for (const { handle } of this.#takeBarriers(({ number }) => number <= firstNumber))
      this.#effects.reply(handle, { type: 'revision', revision: revisionBefore, isLeader: false });
    const lost = definiteError('proposalDropped', 'the proposal was lost and will never be applied');
    if (this.#reportsLosses) this.#failAll(this.#queue.takeBelow(firstNumber), lost);
    for (const [index, outcome] of outcomes.entries()) {
      const handle = this.#queue.complete((firstNumber + index) as ProposalNumber)?.handle ?? null;
      if (handle !== null) this.#effects.reply(handle, outcomeReply(outcome));
    }
  }

  /**
   * Fails the commands up to `last`. An installed snapshot covers them, but does not contain which of them were
   * applied.
   */
  snapshotInstalled(last: number): void {
    const unknown = indefiniteError(
      'outcomeUnknown',
      'the outcome of the proposal is unknown, because a snapshot covers it',
    );
    this.#failAll(this.#queue.takeBelow((last + 1) as ProposalNumber), unknown);
  }

  /** Fails the commands whose deadline has passed. */
  expire(nowMs: MonotonicMs): void {
    const { neverProposed, unknown } = this.#queue.expire(nowMs);
    this.#failAll(neverProposed, definiteError('noLeader', 'no leader took the request in time'));
    this.#failAll(unknown, indefiniteError('timeout', 'the request was proposed, and its outcome is unknown'));
    for (const { handle } of this.#takeBarriers(({ deadlineMs }) => deadlineMs <= nowMs))
      this.#effects.fail(handle, definiteError('noLeader', 'no leader took the request in time'));
  }

  #takeBarriers(isDue: (barrier: Barrier) => boolean): readonly Barrier[] {
    if (this.#barriers.length === 0) return this.#barriers;
    const due = this.#barriers.filter(isDue);
    this.#barriers = this.#barriers.filter((barrier) => !isDue(barrier));
    return due;
  }

  #refuseWaiting(): void {
    this.#failAll(this.#queue.takeWaiting(), definiteError('notMember', `replica ${this.#origin.replica} was removed`));
  }

  #failAll(proposals: readonly Proposal[], error: StoreError): void {
    for (const { handle } of proposals) this.#effects.fail(handle, error);
  }
}
