/**
 * Compares the replicas of the store, their replies and their watches with the committed log, the lab's record of every
 * change that the store has committed. `ModelCheck` calls these functions during a simulated run.
 */

import { compareBytes, equalBytes } from '../../../base/bytes.ts';
import type { Event } from '../../../store/mvcc/event.ts';
import { containsKey, everyKey } from '../../../store/mvcc/key-range.ts';
import type { KeyValue, Revision } from '../../../store/mvcc/key-value.ts';
import type { Keyspace } from '../../../store/mvcc/keyspace.ts';
import { pageBytes } from '../../../store/mvcc/limits.ts';
import { returnedBytes } from '../../../store/mvcc/reply-size.ts';
import type { Compare, RangeQuery, RangeResult, Transaction } from '../../../store/mvcc/transaction.ts';
import type { WatchOptions } from '../../../store/mvcc/watcher.ts';
import type { WatchItem } from '../../../store/protocol/store.ts';
import type { StoreReply, StoreRequest } from '../../../store/replica/store-request.ts';
import { type CommittedLog, WatchPosition } from './committed-log.ts';

/** A longer log forgets its history. Replies about the forgotten part are not judged. */
const changesMax = 100_000;

/** Fills the log from the replica that applies a revision first, and compares the other replicas with it. */
export class ReplicaFollower {
  readonly #log: CommittedLog;
  readonly #onChange: (change: Event) => void;
  /** A restart or a snapshot gives a replica another keyspace. */
  readonly #compared = new WeakMap<Keyspace, number>();

  constructor(log: CommittedLog, onChange: (change: Event) => void) {
    this.#log = log;
    this.#onChange = onChange;
  }

  /** Takes what a replica has applied since the last call. Returns how it differs from the log, or null. */
  follow(keyspace: Keyspace): string | null {
    const log = this.#log;
    const { revision, firstEventRevision } = keyspace;
    const compared = this.#compared.get(keyspace);
    if (compared === revision) return null;
    this.#compared.set(keyspace, revision);
    if (log.revision === 0 || log.revision + 1 < firstEventRevision) log.restart(revision, stateOf(keyspace));
    if (log.length > changesMax) log.restart(log.revision, log.range(everyKey, log.revision));
    let problem: string | null = null;
    for (
      let next = Math.max(compared ?? log.revision, log.base, firstEventRevision - 1) + 1;
      next <= revision;
      next += 1
    ) {
      const events = keyspace.eventsAt(next as Revision);
      if (next > log.revision) for (const event of events) problem = this.#append(event) ?? problem;
      else problem ??= difference(versionsIn(events), versionsIn(log.between(next - 1, next)));
    }
    if (compared !== undefined || revision < log.base) return problem;
    return problem ?? difference(stateOf(keyspace), log.range(everyKey, revision));
  }

  #append(event: Event): string | null {
    const change = this.#log.append(event);
    this.#onChange(change);
    const { key, version, createRevision, modRevision } = change.keyValue;
    const { previous } = change;
    const follows =
      change.type === 'delete'
        ? previous !== null
        : version === (previous?.version ?? 0) + 1 && createRevision === (previous?.createRevision ?? modRevision);
    return follows
      ? null
      : `has a ${change.type} of ${key} at revision ${modRevision} that is inconsistent with its history`;
  }
}

/** Returns what is wrong with a reply, or null. `known` was committed when the request was sent. */
export function storeReplyProblem(
  log: CommittedLog,
  request: StoreRequest,
  reply: StoreReply,
  known: number,
): string | null {
  if (reply.type !== 'range' && reply.type !== 'transaction' && reply.type !== 'revision') return null;
  const { revision } = reply;
  if (revision > log.revision) return `shows revision ${revision}, which is not committed`;
  if (revision < known && !(request.type === 'range' && request.serializable)) {
    const key = request.type === 'range' ? `${request.query.range.start} at ` : '';
    return `shows ${key}revision ${revision}, although ${known} was committed before the request`;
  }
  if (request.type === 'range' && reply.type === 'range')
    return rangeProblem(log, queryOfPage(request, reply), reply, revision, request.queuedAt);
  if (request.type !== 'transaction' || reply.type !== 'transaction' || revision <= log.base) return null;
  return transactionProblem(log, request.transaction, reply, known);
}

/** The revision of a compaction can still be read. Returns what is wrong with a refusal, or null. */
export function compactionProblem(request: StoreRequest, reply: StoreReply, compactRevision: number): string | null {
  if (request.type !== 'range' || reply.type !== 'failed' || reply.error.code !== 'compacted') return null;
  const { revision } = request.query;
  return revision < compactRevision ? null : `refuses to read revision ${revision}, which it has not compacted`;
}

/**
 * Returns a function that checks each item of one watch. `isNew` is true if it sees all items from the first one on.
 */
export function storeWatchJudge(
  log: CommittedLog,
  options: WatchOptions,
  isNew: boolean,
): (item: WatchItem) => string | null {
  const { range, startRevision, noPut = false, noDelete = false, valuesOf = everyKey } = options;
  const isSelected = ({ type, keyValue }: Event): boolean =>
    containsKey(range, keyValue.key) && !(type === 'put' ? noPut : noDelete);
  const after = (revision: number): WatchPosition =>
    new WatchPosition(log, revision, (from, upTo) => log.between(from, upTo).filter(isSelected));
  let position = after(isNew ? startRevision - 1 : -1);
  return (item) => {
    if (item.type === 'watching' && startRevision === 0) position = after(item.revision);
    if (item.type === 'progress' && item.nextBytes === undefined) return position.progress(item.revision);
    if (item.type !== 'events') return null;
    for (const { type, keyValue, previous } of item.events) {
      const due = position.event(keyValue.key, keyValue.modRevision);
      if (typeof due === 'string') return due;
      if (due === null) continue;
      const hasValue = containsKey(valuesOf, keyValue.key);
      const isPreviousRight = previous === null || (due.previous !== null && isSame(previous, due.previous, hasValue));
      if (type !== due.type || !isPreviousRight || !isSame(keyValue, due.keyValue, hasValue))
        return `shows a ${type} of ${keyValue.key} at revision ${keyValue.modRevision} that differs from the log`;
    }
    return item.fragment ? null : position.progress(item.throughRevision);
  };
}

/** A page can end before the limit of its query. */
function queryOfPage({ query, isPage }: StoreRequest & { readonly type: 'range' }, page: RangeResult): RangeQuery {
  const bytes = page.keyValues.reduce((sum, { key, value }) => sum + returnedBytes(key, value.length), 0);
  return isPage === true && bytes > pageBytes ? { ...query, limit: page.keyValues.length } : query;
}

function rangeProblem(
  log: CommittedLog,
  query: RangeQuery,
  result: RangeResult,
  newest: number,
  queuedAt?: number,
): string | null {
  const revision = query.revision || newest;
  if (revision < log.base) return null;
  const all = log.range(query.range, revision);
  const listed = query.countOnly ? [] : all.slice(0, query.limit || all.length);
  const wanted = queuedAt === undefined ? listed : lastCreated(all, queuedAt);
  const problem = difference(result.keyValues, wanted, !query.keysOnly);
  if (problem !== null) return `${problem}, in a read at revision ${revision}`;
  const isCounted = result.count === all.length && (query.countOnly || result.more === wanted.length < all.length);
  return isCounted ? null : `miscounts the ${all.length} keys from ${query.range.start} on at revision ${revision}`;
}

function lastCreated(keyValues: readonly KeyValue[], upTo: number): readonly KeyValue[] {
  const created = keyValues.filter(({ createRevision }) => createRevision <= upTo);
  return created.toSorted((one, other) => other.createRevision - one.createRevision).slice(0, 2);
}

/** Runs the transaction on the state before it. Nested transactions are not judged. */
function transactionProblem(
  log: CommittedLog,
  { compares, success, failure }: Transaction,
  { revision, succeeded, results }: Extract<StoreReply, { type: 'transaction' }>,
  known: number,
): string | null {
  if (results.some(({ type }) => type === 'transaction')) return null;
  const hasWritten = results.some(
    (result) => result.type === 'put' || (result.type === 'deleteRange' && result.deleted > 0),
  );
  const before = hasWritten ? revision - 1 : revision;
  if (before < known) return `acknowledges a write at revision ${revision}, which was committed before the request`;
  const failed = compares.find((compare) => !holds(log, compare, before));
  const changes = new Map(log.between(before, revision).map((change) => [change.keyValue.key, change]));
  if (succeeded !== (failed === undefined)) {
    const effect = hasWritten ? `, and writes ${[...changes.keys()].join(', ')}` : '';
    return `wrongly evaluates the compare of ${(failed ?? compares[0])?.range.start} at revision ${before}${effect}`;
  }
  const written = new Set<string>();
  for (const [index, operation] of (succeeded ? success : failure).entries()) {
    const result = results[index];
    if (operation.type === 'put') {
      const { key, value, lease, ignoreValue, ignoreLease } = operation;
      const { keyValue, previous } = changes.get(key) ?? {};
      const isStored = keyValue !== undefined && keyValue.lease === (ignoreLease ? previous?.lease : lease);
      if (!isStored || !equalBytes(keyValue.value, ignoreValue ? (previous?.value ?? value) : value))
        return `acknowledges a write of ${key} at revision ${revision}, which the log does not have`;
      const reported = result?.type === 'put' && result.previous ? [result.previous] : [];
      const problem = operation.previous ? difference(reported, previous ? [previous] : []) : null;
      if (problem !== null) return `${problem}, as the previous value of a write at revision ${revision}`;
      written.add(key);
    } else if (operation.type === 'deleteRange') {
      const deleted = log.range(operation.range, before).filter(({ key }) => !written.has(key));
      if (result?.type === 'deleteRange' && result.deleted !== deleted.length)
        return `miscounts the ${deleted.length} keys that it deletes at revision ${revision}`;
      for (const { key } of deleted) written.add(key);
    } else if (operation.type === 'range' && result?.type === 'range' && !hasWritten) {
      const problem = rangeProblem(log, operation.query, result.range, revision);
      if (problem !== null) return problem;
    }
  }
  const odd = [...written, ...changes.keys()].find((key) => written.has(key) !== changes.has(key));
  return odd === undefined ? null : `acknowledges a transaction at revision ${revision}, and the log differs in ${odd}`;
}

function holds(log: CommittedLog, compare: Compare, revision: number): boolean {
  const found = log.range(compare.range, revision);
  return (found.length === 0 ? [null] : found).every((keyValue) => {
    if (compare.type === 'value' && keyValue === null) return false;
    const order =
      compare.type === 'value'
        ? compareBytes((keyValue as KeyValue).value, compare.operand)
        : (keyValue?.[compare.type] ?? 0) - compare.operand;
    return { '=': order === 0, '!=': order !== 0, '<': order < 0, '>': order > 0 }[compare.operator];
  });
}

function difference(shown: readonly KeyValue[], wanted: readonly KeyValue[], withValues = true): string | null {
  const text = (keyValue?: KeyValue): string =>
    keyValue === undefined ? 'nothing' : `${keyValue.key} of revision ${keyValue.modRevision}`;
  for (let index = 0; index < Math.max(shown.length, wanted.length); index += 1) {
    const one = shown[index];
    const other = wanted[index];
    if (one !== undefined && other !== undefined && isSame(one, other, withValues)) continue;
    return `has ${text(one)} where the log has ${text(one) === text(other) ? 'different content' : text(other)}`;
  }
  return null;
}

function isSame(one: KeyValue, other: KeyValue, withValues: boolean): boolean {
  if (one === other) return true;
  const isSameVersion = one.key === other.key && one.modRevision === other.modRevision && one.version === other.version;
  if (!isSameVersion || one.createRevision !== other.createRevision || one.lease !== other.lease) return false;
  return !withValues || equalBytes(one.value, other.value);
}

function versionsIn(events: readonly Event[]): readonly KeyValue[] {
  return events.map(({ keyValue }) => keyValue);
}

function stateOf(keyspace: Keyspace): readonly KeyValue[] {
  const keyValues: KeyValue[] = [];
  keyspace.scan(everyKey, keyspace.revision, (keyValue) => keyValues.push(keyValue) > 0);
  return keyValues;
}
