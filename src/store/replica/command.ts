/**
 * The commands that store replicas replicate through the Raft log. All writes that a replica takes in one turn of its
 * actor form a batch, which is one log entry.
 *
 * A batch has an origin: the replica, its session, and the number of the batch's first command. Each start of a replica
 * has a higher session, and numbers increase within a session. A replica applies a batch only if its number is above
 * the last applied number of that session. So a duplicated batch has no effect. When the origin sees that a higher
 * number was applied, it knows that waiting commands with lower numbers can never be applied.
 */
import type { Brand } from '../../base/brand.ts';
import type { LeaseId, Revision } from '../mvcc/key-value.ts';
import { replyBytesMax } from '../mvcc/limits.ts';
import { readsKeys, type Transaction } from '../mvcc/transaction.ts';
import type { ReplicaId } from '../raft/message.ts';

/** Identifies a start of a replica. Every start has a higher session. */
export type Session = Brand<number, 'Session'>;

/** Numbers the commands of a session: 1, 2, 3. */
export type ProposalNumber = Brand<number, 'ProposalNumber'>;

export interface LeaseCheckpoint {
  readonly id: LeaseId;
  readonly remainingTtlSeconds: number;
}

/** The quota does not apply to a vital command, which the cluster needs to continue or to free space. */
export type Command =
  /**
   * Every replica refuses the transaction if its results exceed `replyBytesMax`. The limit is absent if it reads
   * no keys, and in entries of versions up to 0.8.0, which had none.
   */
  | {
      readonly type: 'transaction';
      readonly transaction: Transaction;
      readonly replyBytesMax?: number;
      readonly isVital?: boolean;
    }
  | { readonly type: 'leaseGrant'; readonly id: LeaseId; readonly ttlSeconds: number; readonly isVital?: boolean }
  | { readonly type: 'leaseRevoke'; readonly id: LeaseId }
  | { readonly type: 'leaseCheckpoint'; readonly checkpoints: readonly LeaseCheckpoint[] }
  | { readonly type: 'compact'; readonly revision: Revision };

export interface Origin {
  readonly replica: ReplicaId;
  readonly session: Session;
}

/**
 * One log entry. A batch without commands also takes a number. Once it is applied, all lower numbers are applied or
 * lost.
 */
export interface CommandBatch {
  readonly origin: Origin;
  readonly firstNumber: ProposalNumber;
  /**
   * The quota of the proposer, by which every replica decides whether the commands fit. Null in entries of format 1;
   * see former-quota.ts.
   */
  readonly quotaBytes: number | null;
  /**
   * The part of the quota that only vital commands may use. Null in entries of the formats 1 and 2, where the quota
   * applies to all puts and to no lease.
   */
  readonly reserveBytes: number | null;
  readonly commands: readonly Command[];
}

/** Returns the command for the request of a transaction that writes. */
export function commandOf(request: Command & { readonly type: 'transaction' }): Command {
  const { replyBytesMax: limit = replyBytesMax, ...command } = request;
  return readsKeys(command.transaction) ? { replyBytesMax: limit, ...command } : command;
}

/** Returns the highest number of the batch. */
export function lastNumberOf(batch: CommandBatch): ProposalNumber {
  return (batch.firstNumber + Math.max(batch.commands.length, 1) - 1) as ProposalNumber;
}
