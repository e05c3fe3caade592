/**
 * Proposes Raft membership changes for one replica and replies when they are applied. Each entry is tagged with the
 * proposing replica, its session and a number, so that the replica can match the applied entry to the waiting request.
 * If the leader drops a change, the proposer is not told, so the request times out with an unknown outcome.
 */
import { assert } from '../../base/assert.ts';
import type { MonotonicMs } from '../../base/brand.ts';
import { ByteReader } from '../../base/byte-reader.ts';
import { ByteWriter } from '../../base/byte-writer.ts';
import { changeMembership, membersOf } from '../raft/membership.ts';
import type { MembershipChange, MembershipStep } from '../raft/membership-change.ts';
import { decodeMembershipChange } from '../raft/membership-change.ts';
import type { Entry, Membership } from '../raft/message.ts';
import type { Origin } from './command.ts';
import type { EffectQueue } from './effect-queue.ts';
import type { ReplicatedLog } from './replicated-log.ts';
import { definiteError, indefiniteError, type StoreError } from './store-error.ts';
import type { MemberRequest, RequestHandle } from './store-request.ts';

export class MemberChanges {
  readonly #origin: Origin;
  readonly #log: ReplicatedLog;
  readonly #effects: EffectQueue;
  readonly #pending = new Map<number, { readonly handle: RequestHandle; readonly deadlineMs: MonotonicMs }>();
  #nextNumber = 1;

  constructor(origin: Origin, log: ReplicatedLog, effects: EffectQueue) {
    this.#origin = origin;
    this.#log = log;
    this.#effects = effects;
  }

  /** The number of unanswered changes. */
  get length(): number {
    return this.#pending.size;
  }

  /** Proposes the change, or refuses the request. */
  propose(request: MemberRequest, handle: RequestHandle, deadlineMs: MonotonicMs): void {
    if (!this.#log.isOpen) {
      this.#effects.fail(handle, definiteError('noLeader', `replica ${this.#origin.replica} is starting`));
      return;
    }
    const change = this.#plan(request);
    if ('code' in change) {
      this.#effects.fail(handle, change);
      return;
    }
    const outcome = this.#log.raft.proposeMembership(change);
    if (outcome !== 'accepted') {
      this.#effects.fail(handle, definiteError('noLeader', outcome.dropped));
      return;
    }
    this.#pending.set(this.#nextNumber, { handle, deadlineMs });
    this.#nextNumber += 1;
  }

  /** Responds to the request for an applied change, if this replica requested it. */
  applied(entry: Entry, membership: Membership): void {
    const handle = this.#takePending(entry);
    if (membersOf(membership).includes(this.#origin.replica)) {
      this.#effects.reply(handle, { type: 'members', membership });
      return;
    }
    // A replica that is no longer a member cannot know the current members. Its client must ask a member.
    const removed = `replica ${this.#origin.replica} was removed by this change`;
    this.#effects.fail(handle, indefiniteError('outcomeUnknown', removed));
  }

  /** Fails the requests whose deadline has passed. */
  expire(nowMs: MonotonicMs): void {
    for (const [number, { handle, deadlineMs }] of this.#pending) {
      if (deadlineMs > nowMs) continue;
      this.#pending.delete(number);
      this.#effects.fail(handle, indefiniteError('timeout', 'the change was proposed, and its outcome is unknown'));
    }
  }

  /** Returns the change to propose, or the reason why it is impossible. */
  #plan(request: MemberRequest): MembershipChange | StoreError {
    const { membership } = this.#log;
    const writer = new ByteWriter(32);
    writer.varint(this.#origin.replica);
    writer.varint(this.#origin.session);
    writer.varint(this.#nextNumber);
    const change: MembershipChange = { ...stepOf(request), context: writer.finish() };
    if (request.type === 'memberPromote' && !membership.learners.includes(request.replica)) {
      return definiteError('invalidMembership', `replica ${request.replica} is not a learner`);
    }
    const outcome = changeMembership(membership, change);
    return outcome.type === 'invalid' ? definiteError('invalidMembership', outcome.reason) : change;
  }

  /**
   * Removes the request for the change in `entry` and returns its handle. Returns null if another replica made it, or
   * if it has expired.
   */
  #takePending(entry: Entry): RequestHandle | null {
    const reader = new ByteReader(decodeMembershipChange(entry.data).context);
    const replica = reader.varint();
    const session = reader.varint();
    const number = reader.varint();
    if (!reader.isComplete || replica !== this.#origin.replica || session !== this.#origin.session) return null;
    assert(number < this.#nextNumber, 'an applied change was proposed', { number, next: this.#nextNumber });
    const pending = this.#pending.get(number);
    this.#pending.delete(number);
    return pending?.handle ?? null;
  }
}

function stepOf(request: MemberRequest): MembershipStep {
  const { replica } = request;
  switch (request.type) {
    case 'memberRemove':
      return { type: 'remove', replica };
    case 'memberPromote':
      return { type: 'promoteLearner', replica };
    case 'memberAdd':
      return { type: request.learner ? 'introduceLearner' : 'addVoter', replica };
  }
}
