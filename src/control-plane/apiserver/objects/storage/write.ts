/**
 * Writes one object in one transaction of the store. The transaction succeeds only if the object has not changed since
 * it was read, every new Service address is free, and the request's fence holds (its sender still has the lock or
 * leadership that it names). Otherwise the transaction's failure branch reads the keys that show the reason.
 */

import { assert } from '../../../../base/assert.ts';
import { ownBytes, utf8 } from '../../../../base/bytes.ts';
import { mark } from '../../../../base/marks.ts';
import { equalJson } from '../../../../kubernetes/api/json/json.ts';
import type { AnyObject } from '../../../../kubernetes/api/object-meta.ts';
import { treeOf } from '../../../../kubernetes/api/object-tree.ts';
import { StatusError } from '../../../../kubernetes/api/status.ts';
import type { Fence } from '../../../../kubernetes/protocol/apiserver.ts';
import { fenceLostReason } from '../../../../kubernetes/protocol/fence-refusal.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { singleKey } from '../../../../store/mvcc/key-range.ts';
import { type KeyValue, type LeaseId, noLease } from '../../../../store/mvcc/key-value.ts';
import {
  type Compare,
  type Operation,
  type OperationResult,
  putOperation,
  rangeQuery,
  type Transaction,
} from '../../../../store/mvcc/transaction.ts';
import type { CacheEntry } from '../cache/cache-entry.ts';
import { withResourceVersion } from '../cache/splice.ts';
import type { Call } from '../calls/call.ts';
import type { ObjectEnvironment } from '../environment.ts';
import { eventLeaseReuseMs, eventTtlSeconds } from '../limits.ts';
import { allocationsOf, usesPool } from './allocation.ts';
import { ipAddressBytes, ipAddressKey } from './ip-addresses.ts';
import { askStore, transact } from './store-client.ts';
import type { StoredResource } from './stored-resource.ts';
import { draftOf } from './write-history.ts';
import { assertNew, assertSuccessor } from './write-invariants.ts';

/** Without writes to these resources, the cluster would consider its nodes or leaders dead. */
const heartbeatResources: ReadonlySet<string> = new Set(['coordination.k8s.io/leases', '/nodes']);
/** Jobs and PodDisruptionBudgets must record a pod in their status before that pod can be deleted. */
const accountResources: ReadonlySet<string> = new Set(['batch/jobs', 'policy/poddisruptionbudgets']);
/** The users of the controllers, the scheduler and the kubelets. */
const componentUser = /^system:(kube-|node:)/;
/** The number of finalizers that a client can remove one at a time in a full store. */
const vitalFinalizersMax = 32;

export interface Write {
  readonly stored: StoredResource;
  readonly key: string;
  /** The version on which the change is based; null to create the object. */
  readonly previous: CacheEntry | null;
  /**
   * The stored bytes of `previous` if its own transaction is not answered yet, so that its revision is not known. Null:
   * the revision is known.
   */
  readonly draft?: Uint8Array | null;
  /** The new object in the stored version, without resourceVersion; null to remove the object. */
  readonly next: { readonly object: AnyObject; readonly bytes: Uint8Array } | null;
  readonly fence: Fence | null;
  /** Further conditions of the transaction. */
  readonly guards?: readonly Compare[];
  /** The request that led to the write; absent for writes that the API server makes itself. */
  readonly origin?: Call;
}

export type Written =
  /** `bytes`: the written or removed object with its resourceVersion. */
  | { readonly type: 'committed'; readonly revision: number; readonly bytes: Uint8Array }
  /** The object has changed since it was read. `current` is its current state; null if it does not exist. */
  | { readonly type: 'stale'; readonly current: KeyValue | null }
  /** Another object has an address that this object requests. */
  | { readonly type: 'addressTaken'; readonly key: string }
  /** A guard is false, or the definition of a new custom resource has been deleted. */
  | { readonly type: 'refused'; readonly current: KeyValue | null };

/** Commits a write. Throws StatusError Conflict if the fence does not hold any more, and the errors of the store. */
export function* commit(environment: ObjectEnvironment, write: Write): Flow<Written> {
  const { key, previous, next, fence } = write;
  if (next !== null) {
    if (previous === null) assertNew(write.stored, key, next.object);
    else assertSuccessor(key, previous.object, next.object);
  }
  const held = previous === null ? [] : heldBy(write.stored, previous);
  const wanted = next === null ? [] : allocationsOf(write.stored, next.object);
  const added = wanted.filter((each) => !held.includes(each));
  const freed = held.filter((each) => !wanted.includes(each));
  const lease = next === null ? noLease : yield* leaseOf(environment, write.stored);
  const transaction: Transaction = {
    compares: comparesOf(write, added),
    success: [
      next === null ? deletion(key) : putOperation(key, next.bytes, { lease }),
      ...added.map((each) => putOperation(each, utf8(key))),
      ...freed.map(deletion),
      ...ipAddressOperations(environment, next?.object ?? null, added, freed),
    ],
    failure: [key, ...(fence === null ? [] : [fence.key]), ...added].map(reading),
  };
  const description = draftOf({
    info: write.stored.info,
    previous,
    next: next?.object ?? null,
    ...(write.origin === undefined ? {} : { origin: write.origin }),
  });
  const reply = yield* transact(environment, transaction, isVital(write));
  if (!reply.succeeded) return reasonNotCommitted(write, added, reply.results);
  const isNewer = isDraft(write) || reply.revision > (previous?.revision ?? 0);
  assert(isNewer, 'a write is newer than what it replaces', { key, revision: reply.revision });
  if (description !== null) environment.memory.remember(description, reply.revision, environment.stamp.wallMs);
  const bytes = next === null ? (previous as CacheEntry).bytes : next.bytes;
  return { type: 'committed', revision: reply.revision, bytes: withResourceVersion(bytes, reply.revision) };
}

/** Returns the writes of the IPAddresses for the keys of allocations that a Service gains and loses. */
function ipAddressOperations(
  environment: ObjectEnvironment,
  service: AnyObject | null,
  added: readonly string[],
  freed: readonly string[],
): readonly Operation[] {
  return [...added, ...freed].flatMap((allocation) => {
    const key = ipAddressKey(environment, allocation);
    if (key === null) return [];
    const isAdded = service !== null && added.includes(allocation);
    return isAdded ? putOperation(key, ipAddressBytes(environment, allocation, service)) : deletion(key);
  });
}

/** Returns whether the write must be possible in a full store, because it is a heartbeat or advances a deletion. */
function isVital({ stored: { info }, previous, next, origin }: Write): boolean {
  if (next === null) return true;
  const isDeleted = next.object.metadata.deletionTimestamp !== undefined;
  if (origin === undefined || componentUser.test(origin.user.name)) {
    const resource = `${info.group}/${info.resource}`;
    if (isDeleted || heartbeatResources.has(resource) || (previous !== null && accountResources.has(resource)))
      return true;
  }
  if (previous === null) return false;
  // An eviction notes itself in the status of the pod and of its budget before it deletes the pod.
  const isEviction = origin?.request.subresource === 'eviction';
  if (isEviction && !equalJson(treeOf(previous.object)['status'], treeOf(next.object)['status'])) return true;
  return isDeleted && isDeletionStep(previous, next);
}

/**
 * Returns whether a client's write advances a deletion: it sets the deletionTimestamp, at least halves the grace
 * period, or removes a finalizer. Such writes bypass the store's space quota, so each object must allow only a few.
 */
function isDeletionStep(previous: CacheEntry, next: NonNullable<Write['next']>): boolean {
  const before = previous.object.metadata;
  const { deletionGracePeriodSeconds: graceSeconds = 0, finalizers = [] } = next.object.metadata;
  if (before.deletionTimestamp === undefined) return true;
  const formerSeconds = before.deletionGracePeriodSeconds ?? 0;
  if (graceSeconds < formerSeconds) return graceSeconds <= formerSeconds / 2;
  const hasFewer = finalizers.length < Math.min(before.finalizers?.length ?? 0, vitalFinalizersMax);
  return hasFewer && next.bytes.length <= previous.bytes.length;
}

/** Returns the lease for an object. Only Events have one; for other objects, returns `noLease`. */
function* leaseOf(environment: ObjectEnvironment, { info }: StoredResource): Flow<LeaseId> {
  if (info.group !== '' || info.resource !== 'events') return noLease;
  const { eventLease } = environment;
  const known = eventLease.take(environment.stamp.monotonicMs);
  if (known !== null) return known;
  const ttlSeconds = eventTtlSeconds + eventLeaseReuseMs / 1000;
  const grant = { type: 'leaseGrant', id: noLease, ttlSeconds, isReserved: true } as const;
  const { id } = yield* askStore(environment, grant, 'leaseGranted');
  eventLease.granted(id, environment.stamp.monotonicMs);
  return id;
}

/**
 * Returns the keys of the addresses that an object has. Only Services have addresses, so other objects are not decoded.
 */
function heldBy(stored: StoredResource, entry: CacheEntry): readonly string[] {
  return usesPool(stored) ? allocationsOf(stored, entry.object) : [];
}

/** Returns whether the write is based on a version whose revision is not known yet. */
function isDraft({ draft = null }: Write): boolean {
  return draft !== null;
}

function comparesOf(write: Write, added: readonly string[]): readonly Compare[] {
  const { stored, key, previous, draft = null, fence, guards } = write;
  const range = singleKey(key);
  const compares: Compare[] = [
    draft === null
      ? { type: 'modRevision', range, operator: '=', operand: previous?.revision ?? 0 }
      : { type: 'value', range, operator: '=', operand: draft },
  ];
  if (guards !== undefined) compares.push(...guards);
  if (stored.custom !== null && previous === null) {
    const { definitionKey, definitionRevision: operand } = stored.custom;
    compares.push({ type: 'createRevision', range: singleKey(definitionKey), operator: '=', operand });
  }
  if (fence !== null) {
    compares.push({
      type: 'createRevision',
      range: singleKey(fence.key),
      operator: '=',
      operand: fence.createRevision,
    });
  }
  for (const each of added)
    compares.push({ type: 'createRevision', range: singleKey(each), operator: '=', operand: 0 });
  return compares;
}

function deletion(key: string): Operation {
  return { type: 'deleteRange', range: singleKey(key), previous: false };
}

function reading(key: string): Operation {
  return { type: 'range', query: rangeQuery(singleKey(key)) };
}

/**
 * Returns the reason why the transaction has failed. `results`: the results of the `reading` operations, in their
 * order.
 */
function reasonNotCommitted(write: Write, added: readonly string[], results: readonly OperationResult[]): Written {
  const found = results.map((result) => {
    assert(result.type === 'range', 'a failed write reads');
    return result.range.keyValues[0] ?? null;
  });
  const current = found.shift() ?? null;
  if (write.fence !== null) {
    const holder = found.shift() ?? null;
    if ((holder?.createRevision ?? 0) !== write.fence.createRevision) throw fenceError(write.fence);
  }
  const owned = current === null ? null : { ...current, value: ownBytes(current.value) };
  if ((current?.modRevision ?? 0) !== (write.previous?.revision ?? 0)) return { type: 'stale', current: owned };
  const taken = added[found.findIndex((keyValue) => keyValue !== null)];
  if (taken === undefined && (write.guards !== undefined || write.stored.custom !== null)) {
    return { type: 'refused', current: owned };
  }
  assert(taken !== undefined, 'a transaction that failed has a reason', { key: write.key });
  return { type: 'addressTaken', key: taken };
}

function fenceError(fence: Fence): StatusError {
  mark('writeFenced');
  const message = `the election ${JSON.stringify(fence.key)} was lost: the request is fenced by another holder`;
  return new StatusError(409, 'Conflict', message, {
    causes: [{ reason: fenceLostReason, message, field: fence.key }],
  });
}
