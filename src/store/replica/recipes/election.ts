/**
 * Leader election, as pure functions that build transactions. Each election has one key, and the candidate that creates
 * it leads. The key is attached to the leader's lease, so it is deleted when the leader stops renewing the lease. Its
 * createRevision is the fencing token. Every write of the leader contains `heldCompare`, so the store refuses writes of
 * a former leader that does not know yet that it was replaced.
 *
 * In etcd's client/v3/concurrency, the oldest key of a queue leads. Here the leader always has the same key, so that
 * others can read it. Many candidates wait for it in a queue (queued-election.ts), and a few simply watch the key.
 */

import { assert } from '../../../base/assert.ts';
import { singleKey } from '../../mvcc/key-range.ts';
import { type KeyValue, type LeaseId, noLease, type Revision } from '../../mvcc/key-value.ts';
import {
  type Compare,
  type OperationResult,
  putOperation,
  rangeQuery,
  type Transaction,
  type TransactionResult,
} from '../../mvcc/transaction.ts';

/** A fencing token for a lock or leadership. It is valid while the key has this createRevision. */
export interface Fence {
  readonly key: string;
  readonly createRevision: Revision;
}

/**
 * The result of a campaign. `held` means that this candidate leads. `occupied` means that another candidate leads,
 * whose key is `holder`.
 */
export type CampaignOutcome =
  { readonly type: 'held'; readonly fence: Fence } | { readonly type: 'occupied'; readonly holder: KeyValue };

/**
 * Takes the leadership if there is no leader. Otherwise reads the leader's key. `name` is the candidate's name, for
 * others to see.
 */
export function campaign(key: string, name: Uint8Array, lease: LeaseId): Transaction {
  assert(lease !== noLease, 'leadership needs a lease', { key });
  return {
    compares: [{ type: 'createRevision', range: singleKey(key), operator: '=', operand: 0 }],
    success: [putOperation(key, name, { lease })],
    failure: [{ type: 'range', query: rangeQuery(singleKey(key)) }],
  };
}

/**
 * Reads the result of `campaign`. If the key has the candidate's own lease, the candidate leads already, and the reply
 * to an earlier campaign was lost.
 */
export function readCampaign(
  key: string,
  lease: LeaseId,
  result: {
    readonly revision: Revision;
    readonly succeeded: boolean;
    readonly results: readonly OperationResult[];
  },
): CampaignOutcome {
  if (result.succeeded) return { type: 'held', fence: { key, createRevision: result.revision } };
  const [first] = result.results;
  const holder = first?.type === 'range' ? first.range.keyValues[0] : undefined;
  assert(holder !== undefined, 'a campaign is lost to somebody', { key });
  if (holder.lease === lease) return { type: 'held', fence: { key, createRevision: holder.createRevision } };
  return { type: 'occupied', holder };
}

/** Returns the compare that every write of the leader must contain. */
export function heldCompare(fence: Fence): Compare {
  return { type: 'createRevision', range: singleKey(fence.key), operator: '=', operand: fence.createRevision };
}

/** Adds the fence to a transaction. Its success branch is executed only while the fence is valid. */
export function fenced(fence: Fence, transaction: Transaction): Transaction {
  return { ...transaction, compares: [heldCompare(fence), ...transaction.compares] };
}

/** Wraps a transaction, so that neither of its branches runs once the fence is invalid. */
export function whileHeld(fence: Fence, transaction: Partial<Transaction>): Transaction {
  const inner: Transaction = { compares: [], success: [], failure: [], ...transaction };
  return { compares: [heldCompare(fence)], success: [{ type: 'transaction', transaction: inner }], failure: [] };
}

/** Returns the result of the transaction inside `whileHeld`, or null if the fence was invalid. */
export function readWhileHeld({
  results: [result],
}: {
  readonly results: readonly OperationResult[];
}): { readonly succeeded: boolean; readonly results: readonly OperationResult[] } | null {
  return result?.type === 'transaction' ? { succeeded: result.succeeded, results: result.results } : null;
}

/**
 * Moves the holder's key from one lease to another, without an interruption. The fence stays valid. A late repeat has
 * no effect, so it cannot take the key back from a later lease.
 */
export function attach(fence: Fence, name: Uint8Array, from: LeaseId, to: LeaseId): Transaction {
  assert(to !== noLease, 'leadership needs a lease', { key: fence.key });
  const range = singleKey(fence.key);
  return fenced(fence, {
    compares: [{ type: 'lease', range, operator: '=', operand: from }],
    success: [putOperation(fence.key, name, { lease: to })],
    failure: [{ type: 'range', query: rangeQuery(range, { keysOnly: true }) }],
  });
}

/** Returns whether `attach` or an earlier attempt at it has moved the key to the lease `to`. */
export function isAttached(to: LeaseId, { succeeded, results: [read] }: Omit<TransactionResult, 'type'>): boolean {
  return succeeded || (read?.type === 'range' && read.range.keyValues[0]?.lease === to);
}

/** Gives up the leadership. Has no effect if it is already lost. */
export function resign(fence: Fence): Transaction {
  return fenced(fence, {
    compares: [],
    success: [{ type: 'deleteRange', range: singleKey(fence.key), previous: false }],
    failure: [],
  });
}
