/**
 * An election with any number of candidates. They wait in a queue like that of a lock, and only the first one watches
 * the leader's key (election.ts), so a change of leader wakes two of them. The key alone decides who leads, so
 * candidates that do not queue can take part, too.
 */
import { singleKey } from '../../mvcc/key-range.ts';
import type { LeaseId } from '../../mvcc/key-value.ts';
import type { Operation, OperationResult, Transaction } from '../../mvcc/transaction.ts';
import { campaign } from './election.ts';
import { enqueue, isEmpty, type QueueEntry, queueRange, readQueueEntry, release } from './lock.ts';

/** Takes the leadership if there is neither a leader nor a queue. Otherwise reads the leader's key, and queues. */
export function campaignOrEnqueue(key: string, queue: string, name: Uint8Array, lease: LeaseId): Transaction {
  const { compares, success, failure } = campaign(key, name, lease);
  const joining = enqueue(queue, lease);
  const leadsNot = { type: 'lease', range: singleKey(key), operator: '!=', operand: lease } as const;
  const join: Operation = {
    type: 'transaction',
    transaction: { ...joining, compares: [leadsNot, ...joining.compares] },
  };
  return { compares: [...compares, isEmpty(queueRange(queue))], success, failure: [...failure, join] };
}

/** Reads the result of `campaignOrEnqueue`. Returns null if the candidate leads. */
export function readCandidateEntry({ results }: { readonly results: readonly OperationResult[] }): QueueEntry | null {
  const joined = results.at(-1);
  return joined?.type === 'transaction' ? readQueueEntry(joined.results) : null;
}

/** Takes the leadership if there is no leader, and then leaves the queue. Otherwise reads the leader's key. */
export function campaignFromQueue(key: string, queue: string, name: Uint8Array, lease: LeaseId): Transaction {
  const { compares, success, failure } = campaign(key, name, lease);
  return { compares, success: [...success, ...release(queue, lease).success], failure };
}
