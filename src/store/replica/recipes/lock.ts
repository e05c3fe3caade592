/**
 * A fair lock, as pure functions that build transactions. Each contender puts a key under the prefix of the lock, with
 * its own lease. The key with the lowest createRevision holds the lock. A waiter watches only the key directly before
 * its own, so a release wakes only one waiter.
 *
 * When that key is deleted, the waiter reads the queue again. The key may have belonged to another waiter that gave up.
 * The waiter's own key may also be gone, if its lease expired while it waited (the flaw that Jepsen found in etcd 3.4).
 * The fence of the holder is its own key; see election.ts. Follows etcd client/v3/concurrency/mutex.go.
 */
import { assert } from '../../../base/assert.ts';
import { emptyBytes } from '../../../base/bytes.ts';
import { prefixRange, singleKey } from '../../mvcc/key-range.ts';
import { type KeyValue, type LeaseId, noLease } from '../../mvcc/key-value.ts';
import { type OperationResult, putOperation, rangeQuery, type Transaction } from '../../mvcc/transaction.ts';
import type { Fence } from './election.ts';

/**
 * The result of a transaction.
 * - `waiting`: watch `behind` from the revision of the reply, and ask again when it is deleted.
 * - `lost`: the contender's own key is gone.
 */
export type LockOutcome =
  | { readonly type: 'held'; readonly fence: Fence }
  | { readonly type: 'waiting'; readonly behind: KeyValue }
  | { readonly type: 'lost' };

/** Returns the key of a contender: the prefix and its lease, which no other contender has. */
export function lockKey(prefix: string, lease: LeaseId): string {
  assert(lease !== noLease, 'a lock needs a lease', { prefix });
  return `${prefix}/${lease.toString(16)}`;
}

/** Joins the queue or finds the existing place in it, and reads the queue. */
export function enqueue(prefix: string, lease: LeaseId): Transaction {
  const key = lockKey(prefix, lease);
  const queue = { type: 'range', query: rangeQuery(prefixRange(`${prefix}/`), { keysOnly: true }) } as const;
  return {
    compares: [{ type: 'createRevision', range: singleKey(key), operator: '=', operand: 0 }],
    success: [putOperation(key, emptyBytes, { lease }), queue],
    failure: [queue],
  };
}

/** Joins the queue only if it is empty, or finds the existing place in it, and reads the queue. */
export function enqueueIfFree(prefix: string, lease: LeaseId): Transaction {
  const { success, failure } = enqueue(prefix, lease);
  const range = prefixRange(`${prefix}/`);
  return { compares: [{ type: 'createRevision', range, operator: '=', operand: 0 }], success, failure };
}

/** Reads the result of `enqueue`. */
export function readQueue(prefix: string, lease: LeaseId, results: readonly OperationResult[]): LockOutcome {
  const last = results[results.length - 1];
  assert(last?.type === 'range', 'the queue is read last', { prefix });
  const own = last.range.keyValues.find((keyValue) => keyValue.key === lockKey(prefix, lease));
  if (own === undefined) return { type: 'lost' };
  let behind: KeyValue | null = null;
  for (const other of last.range.keyValues) {
    if (other.createRevision >= own.createRevision) continue;
    if (behind === null || other.createRevision > behind.createRevision) behind = other;
  }
  if (behind !== null) return { type: 'waiting', behind };
  return { type: 'held', fence: { key: own.key, createRevision: own.createRevision } };
}

/** Leaves the queue, or releases the lock. */
export function release(prefix: string, lease: LeaseId): Transaction {
  return {
    compares: [],
    success: [{ type: 'deleteRange', range: singleKey(lockKey(prefix, lease)), previous: false }],
    failure: [],
  };
}
