/**
 * Translates etcd `Range` requests into store queries. The store only returns keys in ascending order, so other sort
 * orders and revision filters such as `min_mod_revision` are applied here, to its result. Models etcd
 * server/etcdserver/txn/range.go.
 */
import { compareBytes, emptyBytes } from '../../base/bytes.ts';
import { type KeyRange, singleKey } from '../mvcc/key-range.ts';
import type { KeyValue, Revision } from '../mvcc/key-value.ts';
import { type RangeQuery, type RangeResult, rangeQuery } from '../mvcc/transaction.ts';
import { withoutBook } from './auth/auth-store.ts';
import { type EtcdFailure, failures } from './failure.ts';
import { type RangeRequest, sortOrders, sortTargets } from './messages.ts';

type Order = (left: KeyValue, right: KeyValue) => number;

/** The fields to sort by, in the order of `sortTarget`. */
const orders: readonly Order[] = [
  (left, right) => (left.key < right.key ? -1 : Number(left.key > right.key)),
  (left, right) => left.version - right.version,
  (left, right) => left.createRevision - right.createRevision,
  (left, right) => left.modRevision - right.modRevision,
  (left, right) => compareBytes(left.value, right.value),
];

/**
 * Returns the range that etcd means: without an end a single key, and with one zero byte as its end all keys from the
 * first one on. Some clients send an empty end, which is the same to etcd as the zero byte. The reserved key that
 * stores users and roles is excluded.
 */
export function keyRangeOf({ key, rangeEnd }: { readonly key: string; readonly rangeEnd: string | null }): KeyRange {
  if (rangeEnd === null) return withoutBook(singleKey(key));
  return withoutBook({ start: key, end: rangeEnd === '' || rangeEnd === '\0' ? null : rangeEnd });
}

export function checkRange({ key, sortOrder, sortTarget }: RangeRequest): EtcdFailure | null {
  if (key === '') return failures.emptyKey;
  const isKnown = Object.values<number>(sortOrders).includes(sortOrder) && orders[sortTarget] !== undefined;
  return isKnown ? null : failures.invalidSortOption;
}

/** Returns the query for the store. `rangeReply` applies the remaining options to its result. */
export function queryOf(request: RangeRequest): RangeQuery {
  const isByKey = isStoresOrder(request) && !hasRevisionLimits(request);
  return rangeQuery(keyRangeOf(request), {
    revision: revisionOf(request.revision),
    limit: isByKey ? Math.max(0, request.limit) : 0,
    keysOnly: request.keysOnly && request.sortTarget !== sortTargets.value,
    countOnly: request.countOnly,
  });
}

/**
 * Recognizes the request with which a waiter of etcd's client/v3/concurrency finds the key ahead of it. Returns the
 * option with which the store sends only the end of that queue.
 */
export function queueOption(request: RangeRequest): { readonly queuedAt?: Revision } {
  const { sortTarget, sortOrder, limit, maxCreateRevision, revision, countOnly } = request;
  const isLast = sortTarget === sortTargets.createRevision && sortOrder === sortOrders.descending && limit === 1;
  const hasOthers = revision > 0 || countOnly || hasRevisionLimits({ ...request, maxCreateRevision: 0 });
  const isRevision = maxCreateRevision > 0 && Number.isSafeInteger(maxCreateRevision);
  return isLast && isRevision && !hasOthers ? { queuedAt: maxCreateRevision as Revision } : {};
}

/** Returns the reply without its header. `result` is the result of the query. */
export function rangeReply(request: RangeRequest, { keyValues, count, more }: RangeResult): RangeResult {
  if (isStoresOrder(request) && !hasRevisionLimits(request)) return { keyValues, count, more };
  const kept = hasRevisionLimits(request) ? keyValues.filter((each) => isWithin(request, each)) : [...keyValues];
  const order = orders[request.sortTarget] as Order;
  if (!isStoresOrder(request)) {
    kept.sort(request.sortOrder === sortOrders.descending ? (left, right) => order(right, left) : order);
  }
  const isCut = request.limit > 0 && kept.length > request.limit;
  const shown = isCut ? kept.slice(0, request.limit) : kept;
  const values = request.keysOnly ? shown.map((each) => ({ ...each, value: emptyBytes })) : shown;
  return { keyValues: values, count, more: isCut };
}

/** Returns the revision to read. A value below 1 means the current one. */
export function revisionOf(revision: number): Revision {
  return Math.max(0, revision) as Revision;
}

function isStoresOrder({ sortOrder, sortTarget }: RangeRequest): boolean {
  return sortTarget === sortTargets.key && sortOrder !== sortOrders.descending;
}

function hasRevisionLimits(request: RangeRequest): boolean {
  const { minModRevision, maxModRevision, minCreateRevision, maxCreateRevision } = request;
  return [minModRevision, maxModRevision, minCreateRevision, maxCreateRevision].some((limit) => limit !== 0);
}

function isWithin(request: RangeRequest, { modRevision, createRevision }: KeyValue): boolean {
  return (
    modRevision >= request.minModRevision &&
    createRevision >= request.minCreateRevision &&
    (request.maxModRevision === 0 || modRevision <= request.maxModRevision) &&
    (request.maxCreateRevision === 0 || createRevision <= request.maxCreateRevision)
  );
}
