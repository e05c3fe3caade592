/**
 * The API server's client of the store. Its functions are flows (generators that request handlers call with `yield*`).
 * Each request goes to a replica that responds, and a request that certainly had no effect is retried until the
 * deadline of the calling flow.
 */

import { must } from '../../../../base/assert.ts';
import { hasBug } from '../../../../base/bugs.ts';
import { ownBytes } from '../../../../base/bytes.ts';
import { hasShortcut } from '../../../../base/shortcuts.ts';
import { storeFailure } from '../../../../kubernetes/api/store-failures.ts';
import { ask, type Flow, sleep, waitFor } from '../../../../runtime/actor/flow.ts';
import { singleKey } from '../../../../store/mvcc/key-range.ts';
import type { KeyValue, Revision } from '../../../../store/mvcc/key-value.ts';
import { isReadOnly, type RangeQuery, rangeQuery, type Transaction } from '../../../../store/mvcc/transaction.ts';
import type { StoreRef } from '../../../../store/protocol/store.ts';
import type { StoreReply, StoreRequest } from '../../../../store/replica/store-request.ts';
import type { ObjectEnvironment } from '../environment.ts';
import { healthTimeoutMs, storeReadTimeoutMs, storeRetryMs, storeWriteTimeoutMs } from '../limits.ts';
import { interpretSendFailure, interpretSingleWrite, interpretStoreError } from './interpret-store-error.ts';

/** The signal that the cache has reached a higher revision, or is complete again. */
export const cacheSignal = 'cache';

type ReplyOfType<Type extends StoreReply['type']> = Extract<StoreReply, { readonly type: Type }>;

/**
 * Sends a request until it is answered. Throws StatusError if the store refuses the request, or if it is unknown
 * whether a write took effect.
 */
export function* askStore<Type extends StoreReply['type']>(
  environment: ObjectEnvironment,
  request: StoreRequest,
  expected: Type,
  roundRobin = environment.roundRobin,
): Flow<ReplyOfType<Type>> {
  const { contact, replicas, settings } = environment;
  if (environment.hasOnlyLearner) throw storeFailure('learner');
  const isRead = changesNothing(request);
  const isSingleWrite = !isRead && !hasShortcut(settings, 'repeatedWrites');
  const timeoutMs = isRead ? storeReadTimeoutMs : (settings.writeTimeoutMs ?? storeWriteTimeoutMs);
  for (;;) {
    const replica = roundRobin?.next(clientOf(request)) ?? replicas.current(environment.stamp.monotonicMs);
    if (!replicas.isConnected(replica, environment.stamp.monotonicMs)) {
      yield* sleep(storeRetryMs);
      continue;
    }
    const outcome = yield* roundRobin?.ask(replica, request, isRead) ?? ask(replica, 'request', request, timeoutMs);
    if (outcome.type === 'reply' && outcome.reply.type === expected) {
      contact.recordReply(environment.stamp.monotonicMs);
      if (outcome.reply.type === 'revision') replicas.noteLeader(replica, outcome.reply.isLeader);
      return outcome.reply as ReplyOfType<Type>;
    }
    const failure =
      outcome.type === 'failed'
        ? outcome.failure
        : must(outcome.reply.type === 'failed' ? outcome.reply.error : null, expected);
    const verdict =
      (isSingleWrite ? interpretSingleWrite(failure) : null) ??
      ('message' in failure ? interpretStoreError(failure, isRead) : interpretSendFailure(failure, isRead));
    if (verdict.type === 'refuse') throw verdict.error;
    if (verdict.isReplicaSuspect) replicas.suspect(replica, environment.stamp.monotonicMs);
    yield* sleep(storeRetryMs);
  }
}

/** Executes a transaction. With `isVital`, the store accepts it even if its space quota is exceeded. */
export function* transact(
  environment: ObjectEnvironment,
  transaction: Transaction,
  isVital = false,
): Flow<ReplyOfType<'transaction'>> {
  return yield* askStore(environment, { type: 'transaction', transaction, isVital }, 'transaction');
}

/** Reads a range. With a limit, the reply is a page, which has fewer keys than that if they are large. */
export function* readRange(environment: ObjectEnvironment, query: RangeQuery): Flow<ReplyOfType<'range'>> {
  const request = { type: 'range', query, serializable: false } as const;
  return yield* askStore(environment, query.limit > 0 ? { isPage: true, ...request } : request, 'range');
}

/** Reads one key linearizably. The caller owns the value. */
export function* readKey(environment: ObjectEnvironment, key: string): Flow<KeyValue | null> {
  const reply = yield* readRange(environment, rangeQuery(singleKey(key)));
  const found = reply.keyValues[0];
  return found === undefined ? null : { ...found, value: ownBytes(found.value) };
}

/** Waits until the cache is complete and has reached `revision`. */
export function* waitForCache(environment: ObjectEnvironment, revision: number): Flow<void> {
  const { cache } = environment;
  while (!cache.isSynced || cache.revision < revision) yield* waitFor(cacheSignal);
}

/**
 * Returns the store's current revision. It is at least as high as that of every write that was acknowledged before this
 * call.
 */
export function* readRevision(environment: ObjectEnvironment): Flow<Revision> {
  const reply = yield* askStore(environment, { type: 'readRevision' }, 'revision');
  return reply.revision;
}

/** Waits until the cache shows every write that was acknowledged before this call. */
export function* awaitBarrier(environment: ObjectEnvironment): Flow<void> {
  const batch = environment.barrier.join();
  while (batch.outcome === null) yield* waitFor(batch.signal);
  if (batch.outcome.type === 'failed') throw batch.outcome.error;
}

/** Reads the store's revision for a whole batch, then waits until the cache has reached it. */
export function* passBarrier(environment: ObjectEnvironment): Flow<void> {
  BUG: if (hasBug('stale-api')) return;
  const revision = yield* readRevision(environment);
  yield* waitForCache(environment, revision);
}

/**
 * Checks whether the replica in use still responds. If another replica than the preferred one is in use, checks whether
 * the preferred one responds again. Returns the revision of the store.
 */
export function* probeReplicas(environment: ObjectEnvironment): Flow<Revision> {
  const { replicas } = environment;
  const { preferred } = replicas;
  const request: StoreRequest = { type: 'readRevision' };
  if (replicas.current(environment.stamp.monotonicMs) !== preferred) {
    const outcome = yield* ask(preferred, 'request', request, storeReadTimeoutMs);
    if (outcome.type === 'reply' && outcome.reply.type === 'revision') {
      replicas.restore();
      return outcome.reply.revision;
    }
  }
  return (yield* askStore(environment, request, 'revision', null)).revision;
}

/** Returns whether a majority of the store confirms a read within the time of a health check. Begins at `first`. */
export function* isStoreHealthy(environment: ObjectEnvironment, first: StoreRef | undefined): Flow<boolean> {
  if (environment.hasOnlyLearner) return false;
  const endMs = environment.stamp.monotonicMs + healthTimeoutMs;
  let chosen = first;
  for (let nowMs = environment.stamp.monotonicMs; nowMs < endMs; nowMs = environment.stamp.monotonicMs) {
    const replica = chosen ?? environment.replicas.current(nowMs);
    chosen = environment.roundRobin?.next('health');
    if (environment.replicas.isConnected(replica, nowMs)) {
      const outcome = yield* ask(replica, 'request', { type: 'readRevision' }, endMs - nowMs);
      if (outcome.type === 'reply' && outcome.reply.type === 'revision') return true;
    }
    yield* sleep(storeRetryMs);
  }
  return false;
}

/** Returns the resource that a write is about, such as `leases`. All reads count as one resource. */
function clientOf(request: StoreRequest): string {
  return request.type === 'transaction' ? (request.transaction.compares[0]?.range.start.split('/')[2] ?? '') : '';
}

function changesNothing(request: StoreRequest): boolean {
  if (request.type === 'transaction') return isReadOnly(request.transaction);
  return request.type === 'range' || request.type === 'readRevision' || request.type === 'status';
}
