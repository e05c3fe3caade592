/**
 * The data model of etcd v3 in memory: transactions on a multi-version keyspace, leases and watchers.
 *
 * It is deterministic: the same calls in the same order give the same state, results and revisions on every replica. It
 * has no clock and no I/O, so leases end only by revocation. A refused call changes nothing. Follows etcd
 * server/storage/mvcc and server/etcdserver/apply.
 */
import { must } from '../../base/assert.ts';
import { emptyBytes } from '../../base/bytes.ts';
import { RunningHash } from '../../base/hash.ts';
import type { MvccFailure } from './failure.ts';
import { everyKey, isSingleKey } from './key-range.ts';
import { type KeyValue, type LeaseId, noLease, noRevision, type Revision } from './key-value.ts';
import { Keyspace } from './keyspace.ts';
import { LeaseTable } from './lease-table.ts';
import { pageBytes, replyBytesMax } from './limits.ts';
import { ReplySize, returnedBytes } from './reply-size.ts';
import { keyValueOf, type StoredVersion } from './stored-version.ts';
import type {
  Operation,
  OperationResult,
  RangeQuery,
  RangeResult,
  Transaction,
  TransactionResult,
} from './transaction.ts';
import { findDuplicateKey } from './transaction-check.ts';
import {
  checkPlan,
  checkRevision,
  type PlanContext,
  planTransaction,
  type TransactionPlan,
} from './transaction-plan.ts';
import { WatchHub } from './watch-hub.ts';

export class Mvcc implements PlanContext {
  readonly leases = new LeaseTable();
  readonly watches: WatchHub;
  #keyspace = new Keyspace();

  constructor() {
    this.watches = new WatchHub(this.#keyspace);
  }

  get keyspace(): Keyspace {
    return this.#keyspace;
  }

  get revision(): Revision {
    return this.#keyspace.revision;
  }

  get compactRevision(): Revision {
    return this.#keyspace.compactRevision;
  }

  /**
   * Reads a range. Fails with `compacted` below the compaction revision, and with `futureRevision` above the current
   * one. Fails with `replyTooLarge` if the result has more than `bytesMax`.
   */
  range(query: RangeQuery, bytesMax: number = replyBytesMax): ({ readonly type: 'range' } & RangeResult) | MvccFailure {
    const failure =
      checkRevision(this.#keyspace, query.revision) ?? new ReplySize(this.#keyspace, bytesMax).addRange(query).excess;
    return failure ?? { type: 'range', ...this.#read(query) };
  }

  /** Like `range`, but the result ends with the key that makes it larger than `pageBytes`. */
  page(query: RangeQuery): ({ readonly type: 'range' } & RangeResult) | MvccFailure {
    return checkRevision(this.#keyspace, query.revision) ?? { type: 'range', ...this.#read(query, pageBytes) };
  }

  /** Returns the two keys of a range that were created last, up to `revision`, the newest first. */
  lastCreated({ range, keysOnly }: RangeQuery, revision: Revision): { readonly type: 'range' } & RangeResult {
    let last: StoredVersion | null = null;
    let before: StoredVersion | null = null;
    let count = 0;
    this.#keyspace.scanStored(range, null, (stored) => {
      const { createRevision } = stored;
      count += 1;
      if (createRevision > revision || createRevision <= (before?.createRevision ?? 0)) return true;
      const isLast = createRevision > (last?.createRevision ?? 0);
      before = isLast ? last : stored;
      if (isLast) last = stored;
      return true;
    });
    const keyValues = [last, before].flatMap((stored) =>
      stored === null ? [] : [keyValueOf(stored, keysOnly ? emptyBytes : undefined)],
    );
    return { type: 'range', keyValues, count, more: keyValues.length < count };
  }

  /**
   * Executes a transaction at one revision. If it fails, nothing changes. Without writes, the revision does not change.
   * `checkSpace` can refuse a plan that is otherwise possible. Fails with `replyTooLarge` if its results have more
   * than `resultBytesMax`. Without that number, neither its results nor its work have a limit.
   */
  transact(
    transaction: Transaction,
    checkSpace?: (plan: TransactionPlan) => MvccFailure | null,
    resultBytesMax?: number,
  ): TransactionResult | MvccFailure {
    const duplicate = findDuplicateKey(transaction);
    if (duplicate !== null) return { type: 'duplicateKey', key: duplicate };
    const size = resultBytesMax === undefined ? null : new ReplySize(this.#keyspace, resultBytesMax);
    const excess = size?.addCompares(transaction).excess ?? null;
    if (excess !== null) return excess;
    const plan = planTransaction(this, transaction);
    const failure = checkPlan(this, plan) ?? checkSpace?.(plan) ?? size?.addPlan(plan).excess ?? null;
    if (failure !== null) return failure;
    const results = this.#execute(plan);
    this.#commit();
    return { type: 'transaction', succeeded: plan.succeeded, results };
  }

  /** Creates a lease. Fails with `leaseExists`. */
  leaseGrant(id: LeaseId, ttlSeconds: number): { readonly type: 'leaseGranted' } | MvccFailure {
    if (this.leases.has(id)) return { type: 'leaseExists', lease: id };
    this.leases.add({ id, ttlSeconds, remainingTtlSeconds: 0 });
    return { type: 'leaseGranted' };
  }

  /** Ends a lease and deletes its keys in ascending order, at one revision. Fails with `leaseNotFound`. */
  leaseRevoke(id: LeaseId): { readonly type: 'leaseRevoked'; readonly deleted: number } | MvccFailure {
    if (!this.leases.has(id)) return { type: 'leaseNotFound', lease: id };
    const keys = this.leases.keysOf(id);
    for (const key of keys) this.#remove(key);
    this.leases.remove(id);
    this.#commit();
    return { type: 'leaseRevoked', deleted: keys.length };
  }

  /** Removes the history below `revision`. Fails with `compacted` or `futureRevision`. */
  compact(revision: Revision): { readonly type: 'compactionDone'; readonly revision: Revision } | MvccFailure {
    const { compactRevision } = this.#keyspace;
    if (revision <= compactRevision) return { type: 'compacted', compactRevision };
    if (revision > this.#keyspace.revision) return { type: 'futureRevision', revision: this.#keyspace.revision };
    this.watches.saveBefore(revision);
    this.#keyspace.compact(revision);
    return { type: 'compactionDone', revision };
  }

  /**
   * Returns a digest of the keys at `revision` (0 for the current one) with all their fields. Reads the whole keyspace.
   */
  hash(revision: Revision = noRevision): { readonly type: 'hash'; readonly digest: string } | MvccFailure {
    const failure = checkRevision(this.#keyspace, revision);
    if (failure !== null) return failure;
    const hash = new RunningHash();
    this.#keyspace.scan(everyKey, revision === 0 ? null : revision, (keyValue) => {
      hash.addText(keyValue.key);
      hash.addBytes(keyValue.value);
      hash.addText(`${keyValue.createRevision} ${keyValue.modRevision} ${keyValue.version} ${keyValue.lease}`);
      return true;
    });
    return { type: 'hash', digest: hash.digest() };
  }

  /** Replaces the keyspace with one from a snapshot. Watchers continue. The caller loads the leases. */
  replaceKeyspace(keyspace: Keyspace): void {
    this.#keyspace = keyspace;
    this.watches.replaceKeyspace(keyspace);
  }

  #read(query: RangeQuery, bytesMax = Number.POSITIVE_INFINITY): RangeResult {
    const keyValues: KeyValue[] = [];
    let bytes = 0;
    let count = 0;
    this.#keyspace.scanStored(query.range, query.revision === 0 ? null : query.revision, (stored) => {
      count += 1;
      if (!query.countOnly && (query.limit === 0 || count <= query.limit) && bytes <= bytesMax) {
        bytes += returnedBytes(stored.key, query.keysOnly ? 0 : stored.value.length);
        keyValues.push(query.keysOnly ? keyValueOf(stored, emptyBytes) : keyValueOf(stored));
      }
      return true;
    });
    return { keyValues, count, more: !query.countOnly && keyValues.length < count };
  }

  #execute(plan: TransactionPlan): OperationResult[] {
    return plan.operations.map((operation): OperationResult => {
      if (operation.type === 'put') return this.#put(operation);
      if (operation.type === 'range') return { type: 'range', range: this.#read(operation.query) };
      if (operation.type === 'deleteRange') return this.#deleteRange(operation);
      return { type: 'transaction', succeeded: operation.succeeded, results: this.#execute(operation) };
    });
  }

  #put(operation: Operation & { readonly type: 'put' }): OperationResult {
    const { key } = operation;
    const { ignoreValue, ignoreLease } = operation;
    // The plan has already checked that the key exists.
    const kept = ignoreValue || ignoreLease ? must(this.#keyspace.latest(key), 'a key that is kept exists') : null;
    const value = ignoreValue && kept !== null ? kept.value : operation.value;
    const lease = ignoreLease && kept !== null ? kept.lease : operation.lease;
    const event = this.#keyspace.put(key, value, lease);
    this.leases.reattach(event.keyValue.key, event.previous === null ? noLease : event.previous.lease, lease);
    return { type: 'put', previous: operation.previous ? event.previous : null };
  }

  #deleteRange(operation: Operation & { readonly type: 'deleteRange' }): OperationResult {
    const found: KeyValue[] = [];
    if (isSingleKey(operation.range)) {
      const only = this.#keyspace.latest(operation.range.start);
      if (only !== null) found.push(only);
    } else {
      this.#keyspace.scan(operation.range, null, (keyValue) => {
        found.push(keyValue);
        return true;
      });
    }
    for (const keyValue of found) this.#remove(keyValue.key);
    return { type: 'deleteRange', deleted: found.length, previous: operation.previous ? found : [] };
  }

  #remove(key: string): void {
    const event = this.#keyspace.remove(key);
    if (event?.previous) this.leases.reattach(key, event.previous.lease, noLease);
  }

  #commit(): void {
    const events = this.#keyspace.commit();
    if (events.length > 0) this.watches.dispatch(events);
  }
}
