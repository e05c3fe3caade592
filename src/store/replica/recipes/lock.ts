/**
 * A fair lock, as pure functions that build transactions. Each contender puts a key under the prefix of the lock, with
 * its own lease. The key with the lowest createRevision holds the lock. A waiter watches only the key directly before
 * its own, so a release wakes only one waiter.
 *
 * When that key is deleted, the waiter looks ahead again. The key may have belonged to another waiter that gave up.
 * The waiter's own key may also be gone, if its lease expired while it waited (the flaw that Jepsen found in etcd 3.4).
 * The fence of the holder is its own key; see election.ts. Follows etcd client/v3/concurrency/mutex.go.
 */
import { assert } from '../../../base/assert.ts';
import { emptyBytes } from '../../../base/bytes.ts';
import { type KeyRange, prefixRange, singleKey } from '../../mvcc/key-range.ts';
import { type KeyValue, type LeaseId, noLease } from '../../mvcc/key-value.ts';
import {
  type Compare,
  type Operation,
  type OperationResult,
  putOperation,
  rangeQuery,
  type Transaction,
} from '../../mvcc/transaction.ts';
import type { StoreRequest } from '../store-request.ts';
import type { Fence } from './election.ts';

/** The key of a contender in a queue. */
export interface QueueEntry {
  readonly fence: Fence;
  /** True if the queue has no other key. Otherwise only `lookAhead` tells who is first. */
  readonly isAlone: boolean;
}

/**
 * The result of `lookAhead`.
 * - `waiting`: watch `ahead` from the revision of the reply, and look again when it is deleted.
 * - `lost`: the contender's own key is gone.
 */
export type QueueOutcome =
  { readonly type: 'first' } | { readonly type: 'waiting'; readonly ahead: KeyValue } | { readonly type: 'lost' };

/** Returns the key of a contender: the prefix and its lease, which no other contender has. */
export function lockKey(prefix: string, lease: LeaseId): string {
  assert(lease !== noLease, 'a lock needs a lease', { prefix });
  return `${prefix}/${lease.toString(16)}`;
}

/** Joins the queue or finds the existing place in it. The size of the reply does not depend on the queue. */
export function enqueue(prefix: string, lease: LeaseId): Transaction {
  const key = lockKey(prefix, lease);
  const place: readonly Operation[] = [
    { type: 'range', query: rangeQuery(singleKey(key), { keysOnly: true }) },
    { type: 'range', query: rangeQuery(queueRange(prefix), { countOnly: true }) },
  ];
  return {
    compares: [isEmpty(singleKey(key))],
    success: [putOperation(key, emptyBytes, { lease }), ...place],
    failure: place,
  };
}

/** Joins the queue only if it is empty, or finds the existing place in it. */
export function enqueueIfFree(prefix: string, lease: LeaseId): Transaction {
  return { ...enqueue(prefix, lease), compares: [isEmpty(queueRange(prefix))] };
}

/** Reads the result of `enqueue`. Returns null if the contender has not joined. */
export function readQueueEntry(results: readonly OperationResult[]): QueueEntry | null {
  const [own, queue] = results.slice(-2);
  assert(own?.type === 'range' && queue?.type === 'range', 'the place is read last');
  const [found] = own.range.keyValues;
  if (found === undefined) return null;
  return { fence: { key: found.key, createRevision: found.createRevision }, isAlone: queue.range.count === 1 };
}

/**
 * Reads a contender's key and the one ahead of it. No key can get ahead of it later, so the read can be serializable if
 * the replica has applied the contender's key.
 */
export function lookAhead(prefix: string, own: Fence, serializable: boolean): StoreRequest {
  const query = rangeQuery(queueRange(prefix), { keysOnly: true });
  return { type: 'range', query, serializable, queuedAt: own.createRevision };
}

/** Reads the result of `lookAhead`. */
export function readAhead(own: Fence, [last, ahead]: readonly KeyValue[]): QueueOutcome {
  if (last?.createRevision !== own.createRevision) return { type: 'lost' };
  return ahead === undefined ? { type: 'first' } : { type: 'waiting', ahead };
}

export function queueRange(prefix: string): KeyRange {
  return prefixRange(`${prefix}/`);
}

export function isEmpty(range: KeyRange): Compare {
  return { type: 'createRevision', range, operator: '=', operand: 0 };
}

/** Leaves the queue, or releases the lock. */
export function release(prefix: string, lease: LeaseId): Transaction {
  return {
    compares: [],
    success: [{ type: 'deleteRange', range: singleKey(lockKey(prefix, lease)), previous: false }],
    failure: [],
  };
}
