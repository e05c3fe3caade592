/**
 * Changes one object: takes the version in the cache, computes the next version, and commits it if the object has not
 * changed in the meantime.
 *
 * The cache may be behind the store. So before the client learns that the object is missing, that a change is refused,
 * or that nothing changes, the object is read from the store and the decision is repeated. Models apiserver
 * pkg/storage/etcd3/store.go GuaranteedUpdate.
 */

import { equalBytes } from '../../../../base/bytes.ts';
import { equalJson } from '../../../../kubernetes/api/json/json.ts';
import type { AnyObject } from '../../../../kubernetes/api/object-meta.ts';
import { StatusError } from '../../../../kubernetes/api/status.ts';
import { notFound } from '../../../../kubernetes/api/status-errors.ts';
import type { Fence } from '../../../../kubernetes/protocol/apiserver.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { type KeyValue, noLease } from '../../../../store/mvcc/key-value.ts';
import type { Compare } from '../../../../store/mvcc/transaction.ts';
import { CacheEntry } from '../cache/cache-entry.ts';
import { lengthWithVersion, withResourceVersion } from '../cache/splice.ts';
import type { Call } from '../calls/call.ts';
import type { ObjectEnvironment } from '../environment.ts';
import { draftBytesMax } from '../limits.ts';
import { refusedAllocation } from '../storage/allocation.ts';
import { readKey, waitForCache } from '../storage/store-client.ts';
import { storedBytes } from '../storage/stored-bytes.ts';
import { withCurrentDefaults } from '../storage/stored-defaults.ts';
import { type ServedResource, storageKey } from '../storage/stored-resource.ts';
import { commit } from '../storage/write.ts';
import type { WriteTurn } from '../storage/write-queue.ts';

/**
 * The placeholder revision of a draft, which is a version whose transaction is still in flight. It sorts after every
 * known revision.
 */
const draftRevision = Number.MAX_SAFE_INTEGER;

export interface ChangeTarget {
  readonly served: ServedResource;
  readonly namespace: string;
  readonly name: string;
  readonly fence: Fence | null;
  readonly isDryRun: boolean;
  /**
   * Returns further conditions of the transaction. Called directly after the decision, so that both use the same state
   * of the cache.
   */
  readonly guards?: () => readonly Compare[];
  /**
   * The client's request, which policies and webhooks have to admit. Absent for changes that an API server makes
   * itself.
   */
  readonly call?: Call;
  /** The request that the change follows from, if it was admitted before. */
  readonly origin?: Call;
}

/** The action for the object. */
export type Decision =
  /** The object is in the stored version. Its resourceVersion is ignored. */
  | { readonly type: 'write'; readonly object: AnyObject }
  | { readonly type: 'remove' }
  /** Removes the object. `object` is its last state, which the client receives. */
  | { readonly type: 'finish'; readonly object: AnyObject }
  | { readonly type: 'keep' };

export type Changed =
  | { readonly type: 'written' | 'kept' | 'removed'; readonly bytes: Uint8Array }
  /** The object does not exist. Only `changeIfPresent` returns this. */
  | { readonly type: 'absent' };

/**
 * Decides from the current version of the object. Returns a flow if it has to wait for policies or webhooks. May throw
 * StatusError. Must not change `current.object`, which is shared: `current.decode()` returns a copy.
 */
export type Decide = (current: CacheEntry) => Decision | Flow<Decision>;

/** Changes an object that must exist. Throws StatusError NotFound, Conflict or the errors of `decide`. */
export function* change(environment: ObjectEnvironment, target: ChangeTarget, decide: Decide): Flow<Changed> {
  const changed = yield* changeIfPresent(environment, target, decide);
  if (changed.type === 'absent') throw notFound(target.served.info, target.name);
  return changed;
}

/** Changes an object like `change`, but returns `absent` if the object does not exist. */
export function* changeIfPresent(environment: ObjectEnvironment, target: ChangeTarget, decide: Decide): Flow<Changed> {
  const turn = environment.writeTurns.of(storageKey(target.served.stored, target.namespace, target.name));
  try {
    return yield* changeInTurn(environment, target, decide, turn);
  } finally {
    turn.end();
  }
}

function* changeInTurn(
  environment: ObjectEnvironment,
  target: ChangeTarget,
  decide: Decide,
  turn: WriteTurn,
): Flow<Changed> {
  const { stored } = target.served;
  const key = storageKey(stored, target.namespace, target.name);
  let entry: CacheEntry | null = null;
  let isFresh = false;
  // An attempt fails only if another write has succeeded. The deadline of the request ends the loop.
  for (;;) {
    if (!target.isDryRun && (yield* turn.take())) {
      entry = newest(entry, turn.latest?.entry ?? null);
      isFresh = false;
    }
    if (!isFresh) entry = newest(entry, environment.cache.get(stored, target.namespace, target.name) ?? null);
    const conclusion = yield* conclude(entry, decide, isFresh, turn);
    if (conclusion.type === 'lookAgain') {
      const found = entryOf(environment, target, yield* readKey(environment, key));
      isFresh = true;
      if (found !== null && found.revision === entry?.revision) {
        if (conclusion.refusal !== null) throw conclusion.refusal;
        return kept(found);
      }
      entry = found;
      continue;
    }
    if (conclusion.type === 'absent') return conclusion;
    const current = entry as CacheEntry;
    if (conclusion.type === 'keep') return kept(current);
    if (target.isDryRun) return dryRun(current, conclusion);
    const next = conclusion.type === 'write' ? conclusion.next : null;
    const draft = turn.latest?.entry === current ? turn.latest.draft : null;
    if (next === null && draft !== null) {
      // Only an object that is certainly stored is removed.
      entry = entryOf(environment, target, yield* readKey(environment, key));
      isFresh = true;
      continue;
    }
    const guards = target.guards?.();
    const origin = target.call ?? target.origin;
    if (next !== null && next.bytes.length <= draftBytesMax) {
      turn.pass(() => ({ entry: writtenEntry(current, next, draftRevision), draft: next.bytes }));
    }
    const written = yield* commit(environment, {
      stored,
      key,
      previous: current,
      draft,
      next,
      fence: target.fence,
      ...(guards === undefined ? {} : { guards }),
      ...(origin === undefined ? {} : { origin }),
    });
    if (written.type === 'committed') {
      if (conclusion.type === 'finish') return finished(conclusion.object, origin, current.revision, written.revision);
      turn.written(() => (next === null ? null : writtenEntry(current, next, written.revision)));
      return { type: next === null ? 'removed' : 'written', bytes: written.bytes };
    }
    turn.failed();
    if (written.type === 'addressTaken') throw refusedAllocation((next as Encoded).object, written.key);
    // The guards were computed from a cache that is behind. Wait for the next change.
    if (written.type === 'refused') {
      turn.end();
      yield* waitForCache(environment, environment.cache.revision + 1);
    }
    entry = entryOf(environment, target, written.current);
    isFresh = true;
  }
}

/**
 * Returns the last state of a removed object. For external clients, it has its previous resourceVersion, as in
 * Kubernetes. The cluster's own actors get the revision of the removal, so that they can wait for their caches to see
 * it.
 */
function finished(object: AnyObject, origin: Call | undefined, former: number, removal: number): Changed {
  const revision = (origin?.request.credentials.type ?? 'component') === 'component' ? removal : former;
  return { type: 'removed', bytes: withResourceVersion(encoded(object).bytes, revision) };
}

type Conclusion =
  | Exclude<Decision, { readonly type: 'write' }>
  | { readonly type: 'write'; readonly next: Encoded }
  | { readonly type: 'absent' }
  /**
   * Read the object from the store, and decide again if it has another version. Otherwise `refusal` is final. Null:
   * nothing changes.
   */
  | { readonly type: 'lookAgain'; readonly refusal: StatusError | null };

function* conclude(entry: CacheEntry | null, decide: Decide, isFresh: boolean, turn: WriteTurn): Flow<Conclusion> {
  if (entry === null) return isFresh ? { type: 'absent' } : { type: 'lookAgain', refusal: null };
  let decision: Decision;
  try {
    decision = yield* decidedInTurn(decide(entry), turn);
  } catch (error: unknown) {
    // The refusal may be based on an old version of the object. Other errors are bugs, and are thrown at once.
    if (isFresh || !(error instanceof StatusError)) throw error;
    return { type: 'lookAgain', refusal: error };
  }
  if (decision.type === 'write') {
    const next = encoded(decision.object);
    if (!isSame(next, entry)) return { type: 'write', next };
    decision = { type: 'keep' };
  }
  return decision.type === 'keep' && !isFresh ? { type: 'lookAgain', refusal: null } : decision;
}

/**
 * Returns the decision, after its flow has finished if it is a flow. If the flow has to wait, this change gives up its
 * place in the object's write queue, because webhooks may take long and may change the same object.
 */
function* decidedInTurn(decision: Decision | Flow<Decision>, turn: WriteTurn): Flow<Decision> {
  if ('type' in decision) return decision;
  let step = decision.next();
  if (step.done !== true) turn.end();
  try {
    while (step.done !== true) step = decision.next(yield step.value);
    return step.value;
  } finally {
    // A cancelled flow ends here. This has no effect on a flow that has finished.
    decision.return(undefined as never);
  }
}

/** Returns the decision, after its flow has finished if it is a flow. */
export function* decided(decision: Decision | Flow<Decision>): Flow<Decision> {
  return 'type' in decision ? decision : yield* decision;
}

export interface Encoded {
  readonly object: AnyObject;
  readonly bytes: Uint8Array;
}

/** Returns an object as it is stored: JSON without resourceVersion. */
export function encoded(object: AnyObject): Encoded {
  const stored = withoutResourceVersion(object);
  return { object: stored, bytes: storedBytes(stored) };
}

function withoutResourceVersion(object: AnyObject): AnyObject {
  const { resourceVersion, ...metadata } = object.metadata;
  return resourceVersion === undefined ? object : { ...object, metadata };
}

/**
 * Returns whether an object equals the stored one. The order of fields does not matter: a default that the server sets
 * is the last field, but a client may send it back in another place. Objects that differ only in their order consist of
 * the same bytes, so the trees are compared only if the sums of the bytes are equal.
 */
function isSame({ object, bytes: stored }: Encoded, entry: CacheEntry): boolean {
  if (lengthWithVersion(stored, entry.revision) !== entry.byteLength) return false;
  const bytes = withResourceVersion(stored, entry.revision);
  const { bytes: present } = entry;
  if (equalBytes(bytes, present)) return true;
  if (sumOf(bytes) !== sumOf(present)) return false;
  return equalJson(object, withoutResourceVersion(entry.object));
}

function sumOf(bytes: Uint8Array): number {
  let sum = 0;
  for (let index = 0; index < bytes.length; index += 1) sum += bytes[index] as number;
  return sum;
}

function writtenEntry(
  { stored, namespace, name, key, createRevision }: CacheEntry,
  next: Encoded,
  revision: number,
): CacheEntry {
  const keyValue = { key, value: next.bytes, createRevision, modRevision: revision, version: 0, lease: noLease };
  return new CacheEntry({ stored, namespace, name }, keyValue as KeyValue);
}

function newest(left: CacheEntry | null, right: CacheEntry | null): CacheEntry | null {
  return left !== null && left.revision > (right?.revision ?? 0) ? left : right;
}

function kept(entry: CacheEntry): Changed {
  return { type: 'kept', bytes: entry.bytes };
}

function dryRun(current: CacheEntry, decision: Exclude<Conclusion, { type: 'absent' | 'lookAgain' }>): Changed {
  if (decision.type === 'remove' || decision.type === 'keep') return { type: 'removed', bytes: current.bytes };
  const next = decision.type === 'write' ? decision.next : encoded(decision.object);
  const bytes = withResourceVersion(next.bytes, current.revision);
  return { type: decision.type === 'finish' ? 'removed' : 'written', bytes };
}

function entryOf(
  environment: ObjectEnvironment,
  { served, namespace, name }: ChangeTarget,
  keyValue: KeyValue | null,
): CacheEntry | null {
  if (keyValue === null) return null;
  return new CacheEntry({ stored: served.stored, namespace, name }, withCurrentDefaults(environment, keyValue));
}
