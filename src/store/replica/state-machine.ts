/**
 * The replicated state machine of the store: applies committed Raft entries to the MVCC keyspace. It is deterministic,
 * so the same entries give the same state and outcomes on every replica. To skip duplicate entries, it also stores the
 * last applied command number of each replica's newest session (incarnation); see command.ts.
 */
import { assert, must } from '../../base/assert.ts';
import type { MvccFailure } from '../mvcc/failure.ts';
import type { LeaseId, Revision } from '../mvcc/key-value.ts';
import { quotaBytesDefault } from '../mvcc/limits.ts';
import { Mvcc } from '../mvcc/mvcc.ts';
import { addedBytes, checkSpace, leaseBytes, usedBytes } from '../mvcc/space.ts';
import type { TransactionResult } from '../mvcc/transaction.ts';
import { neededQuota, type TransactionPlan } from '../mvcc/transaction-plan.ts';
import type { ReplicaId } from '../raft/message.ts';
import {
  type Command,
  type CommandBatch,
  type LeaseCheckpoint,
  lastNumberOf,
  type Origin,
  type ProposalNumber,
  type Session,
} from './command.ts';
import { decodeBatch } from './command-codec.ts';

export type CommandResult =
  | TransactionResult
  | { readonly type: 'leaseGranted'; readonly id: LeaseId; readonly ttlSeconds: number }
  | { readonly type: 'leaseRevoked'; readonly id: LeaseId; readonly deleted: number }
  | { readonly type: 'leaseCheckpointed'; readonly checkpoints: readonly LeaseCheckpoint[] }
  | { readonly type: 'compactionDone'; readonly revision: Revision }
  | MvccFailure;

/** The result of a command, and the revision of the store directly after it. */
export interface CommandOutcome {
  readonly revision: Revision;
  readonly result: CommandResult;
}

/**
 * `stale` means that the batch was skipped, because it is a duplicate or a later batch of its session was applied
 * before.
 */
export type AppliedBatch =
  | {
      readonly type: 'applied';
      readonly batch: CommandBatch;
      readonly revisionBefore: Revision;
      readonly outcomes: readonly CommandOutcome[];
    }
  | { readonly type: 'stale'; readonly batch: CommandBatch };

export interface SessionState {
  readonly replica: ReplicaId;
  readonly session: Session;
  readonly lastNumber: ProposalNumber;
}

export class StateMachine {
  readonly mvcc = new Mvcc();
  readonly #formerQuotaBytes: number;
  #sessions = new Map<ReplicaId, SessionState>();

  /** `formerQuotaBytes` completes the entries of format 1. It never changes for a cluster. */
  constructor(formerQuotaBytes: number = quotaBytesDefault) {
    this.#formerQuotaBytes = formerQuotaBytes;
  }

  /**
   * Applies the bytes of one entry. Throws InvariantError if they are malformed, which is a bug of the replica that
   * proposed them. `observe` is called before each command that is carried out.
   */
  apply(data: Uint8Array, observe?: (command: Command, batch: CommandBatch) => void): AppliedBatch {
    const batch = must(decodeBatch(data), 'a committed entry is well-formed');
    const { replica, session } = batch.origin;
    assert(session > 0 && batch.firstNumber > 0, 'sessions and numbers count from 1', { replica, session });
    const known = this.#sessions.get(replica);
    if (known !== undefined && isStale(known, batch)) return { type: 'stale', batch };
    this.#sessions.set(replica, { replica, session, lastNumber: lastNumberOf(batch) });
    const revisionBefore = this.mvcc.revision;
    const outcomes = batch.commands.map((command): CommandOutcome => {
      const before = this.mvcc.revision;
      observe?.(command, batch);
      const result = this.#applyCommand(command, batch);
      const { revision } = this.mvcc;
      assert(revision === before || revision === before + 1, 'a command takes one revision at most', { before });
      return { revision, result };
    });
    return { type: 'applied', batch, revisionBefore, outcomes };
  }

  /** Returns the last applied number of a session, or 0. */
  lastNumberOf(origin: Origin): number {
    const known = this.#sessions.get(origin.replica);
    return known?.session === origin.session ? known.lastNumber : 0;
  }

  /** Returns the sessions in ascending order of replicas, for a snapshot. */
  sessions(): SessionState[] {
    return [...this.#sessions.values()].sort((left, right) => left.replica - right.replica);
  }

  /** Replaces the sessions with those of a snapshot. */
  restoreSessions(sessions: readonly SessionState[]): void {
    this.#sessions = new Map(sessions.map((state) => [state.replica, state]));
    assert(this.#sessions.size === sessions.length, 'a replica has one session', { sessions: sessions.length });
  }

  #applyCommand(command: Command, batch: CommandBatch): CommandResult {
    switch (command.type) {
      case 'transaction':
        return this.mvcc.transact(
          command.transaction,
          command.isVital === true ? undefined : (plan) => this.#checkPlanSpace(plan, batch),
          command.replyBytesMax,
        );
      case 'leaseGrant': {
        const refusal = command.isVital === true ? null : this.#checkSpace(leaseBytes, batch);
        const result = refusal ?? this.mvcc.leaseGrant(command.id, command.ttlSeconds);
        return result.type === 'leaseGranted' ? { ...result, id: command.id, ttlSeconds: command.ttlSeconds } : result;
      }
      case 'leaseRevoke': {
        const result = this.mvcc.leaseRevoke(command.id);
        return result.type === 'leaseRevoked' ? { ...result, id: command.id } : result;
      }
      case 'leaseCheckpoint':
        for (const { id, remainingTtlSeconds } of command.checkpoints) {
          this.mvcc.leases.checkpoint(id, remainingTtlSeconds);
        }
        return { type: 'leaseCheckpointed', checkpoints: command.checkpoints };
      case 'compact':
        return this.mvcc.compact(command.revision);
    }
  }

  #checkPlanSpace(plan: TransactionPlan, batch: CommandBatch): MvccFailure | null {
    if (batch.reserveBytes !== null) return this.#checkSpace(addedBytes(this.mvcc, plan), batch);
    const quotaBytes = batch.quotaBytes ?? this.#formerQuotaBytes;
    const { bytes } = this.mvcc.keyspace;
    const needed = neededQuota(this.mvcc, plan);
    return needed <= quotaBytes ? null : { type: 'noSpace', bytes, neededBytes: needed - bytes, quotaBytes };
  }

  #checkSpace(neededBytes: number, { quotaBytes, reserveBytes }: CommandBatch): MvccFailure | null {
    if (quotaBytes === null || reserveBytes === null) return null;
    return checkSpace(usedBytes(this.mvcc), neededBytes, { quotaBytes, reserveBytes });
  }
}

function isStale(known: SessionState, batch: CommandBatch): boolean {
  const { session } = batch.origin;
  return session < known.session || (session === known.session && batch.firstNumber <= known.lastNumber);
}
