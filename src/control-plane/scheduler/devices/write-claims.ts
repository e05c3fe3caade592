/**
 * Writes the allocations and reservations of ResourceClaims.
 * Models kubernetes pkg/scheduler/framework/plugins/dynamicresources/dynamicresources.go bindClaim and
 * isClaimReadyForBinding.
 */

import { nextBackoffMs } from '../../../base/backoff.ts';
import { timestampSeconds } from '../../../base/time.ts';
import type { GroupVersionResource } from '../../../kubernetes/api/group-version.ts';
import { equalSemantic } from '../../../kubernetes/api/json/json.ts';
import {
  controllerOf,
  finalizersOf,
  isBeingDeleted,
  nameOf,
  namespaceOf,
  uidOf,
} from '../../../kubernetes/api/object-meta.ts';
import { findCondition, isConditionTrue } from '../../../kubernetes/kinds/condition.ts';
import { deviceKey, shareKey } from '../../../kubernetes/kinds/devices/device-key.ts';
import { claimFinalizer, isReservedFor } from '../../../kubernetes/kinds/resourceclaim/pod-claim.ts';
import type { Allocation, ResourceClaim, ResourceClaimStatus } from '../../../kubernetes/kinds/resourceclaim/types.ts';
import { isFenceRefusal } from '../../../kubernetes/protocol/fence-refusal.ts';
import { type Flow, sleep } from '../../../runtime/actor/flow.ts';
import { type PluginStatus, success, unschedulable } from '../plugin-status.ts';
import type { PodInfo } from '../pod-info.ts';
import type { Snapshot } from '../snapshot.ts';
import type { Writer } from '../writer.ts';
import { patchStatus, persist } from '../writes.ts';
import type { ResourceDemand } from './resource-claim.ts';

const resource: GroupVersionResource = { group: 'resource.k8s.io', version: 'v1', resource: 'resourceclaims' };
/**
 * The bounds of the exponential backoff with which the cache of claims is polled. It starts short because the cache
 * lags only by a moment, and grows because drivers may take minutes.
 */
const lookMinMs = 10;
const lookMaxMs = 1_000;
const attemptsMax = 5;

/** The written claim, or an error message. */
type Written = ResourceClaim | string;

export interface ClaimsToBind {
  readonly claims: readonly ResourceClaim[];
  /** The claim for `demand`; null if it has not been created. */
  readonly claim: ResourceClaim | null;
  /** The pod's extended resources that devices provide. */
  readonly demand: ResourceDemand | null;
}

/**
 * Reserves the claims for the pod, after allocating those with a plan. Then waits until the drivers report that the
 * devices are ready.
 */
export function* bindClaims(
  pod: PodInfo,
  { claims: known, claim: former, demand }: ClaimsToBind,
  snapshot: Snapshot,
  writer: Writer,
  timeoutMs: number,
): Flow<PluginStatus> {
  const plans = new Map<string, Allocation | undefined>();
  for (const { claim, allocation } of snapshot.devicePlans.get(pod.uid)) plans.set(uidOf(claim), allocation);
  const made = demand === null || former !== null ? null : yield* makeClaim(demand.claim, writer);
  if (typeof made === 'string') return unschedulable(made);
  if (made !== null) plans.set(uidOf(made), plans.get(pod.uid));
  const claims = made === null ? known : [...known, made];
  for (const claim of claims) {
    const written = yield* bindClaim(claim, pod, plans.get(uidOf(claim)), writer);
    if (typeof written === 'string') return unschedulable(written);
  }
  const own = made ?? former;
  if (own !== null && demand !== null) {
    const extendedResourceClaimStatus = { requestMappings: demand.mappings, resourceClaimName: nameOf(own) };
    const reported = yield* patchStatus(writer, pod.pod, { extendedResourceClaimStatus });
    if (reported.type !== 'done') return unschedulable(`could not record claim ${wordOf(own)} in the pod status`);
  }
  // This waits until the cache shows the claims. Otherwise, when the plan is deleted, their devices would seem to be
  // free.
  let waitedMs = 0;
  for (let pauseMs = lookMinMs; waitedMs < timeoutMs; pauseMs = nextBackoffMs(pauseMs, lookMinMs, lookMaxMs)) {
    const verdict = look(pod, claims, snapshot, made);
    if (verdict !== null) return verdict;
    yield* sleep(pauseMs);
    waitedMs += pauseMs;
  }
  for (const claim of claims.flatMap((each) => cached(each, snapshot) ?? [])) {
    // If the drivers did not prepare the devices in time, other devices may work. The claims are deallocated unless
    // other pods use them.
    const isOnlyUser = claim.status?.reservedFor?.length === 1 && isReservedFor(claim, pod.uid);
    if (isOnlyUser && readinessOf(claim) === false) yield* deallocate(claim, writer);
  }
  return unschedulable('device binding timeout');
}

/** Creates a claim, or returns the one that an earlier attempt created. */
function* makeClaim(claim: ResourceClaim, writer: Writer): Flow<Written> {
  const { api, fence } = writer;
  const request = { resource, namespace: namespaceOf(claim), verb: 'create', fence } as const;
  const response = yield* persist(() => api.call({ ...request, body: claim }));
  if (response.type === 'done') return response.object as ResourceClaim;
  const cause = response.type === 'refused' ? response.status : undefined;
  const former = cause?.reason === 'AlreadyExists' ? yield* read(claim, writer) : undefined;
  if (typeof former === 'object' && controllerOf(former)?.uid === controllerOf(claim)?.uid) return former;
  return `create claim for extended resources ${wordOf(claim)}: ${cause?.message ?? 'no API server responds'}`;
}

/**
 * Reserves a claim, and allocates it if it has a plan. After a conflict, the claim is read and tried again, because the
 * change may not matter.
 */
function* bindClaim(
  claim: ResourceClaim,
  pod: PodInfo,
  allocation: Allocation | undefined,
  writer: Writer,
): Flow<Written> {
  let current: Written = claim;
  for (let attempt = 0; attempt < attemptsMax && typeof current !== 'string'; attempt += 1) {
    const word = wordOf(claim);
    if (uidOf(current) !== uidOf(claim) || isBeingDeleted(current)) return `claim ${word} got deleted in the meantime`;
    const { status = {} } = current;
    const isAsPlanned = allocation === undefined || isSameChoice(status.allocation, allocation);
    if (isReservedFor(current, pod.uid) && isAsPlanned) return current;
    if (allocation !== undefined && status.allocation !== undefined) {
      return `claim ${word} got allocated elsewhere in the meantime`;
    }
    const allocationTimestamp = timestampSeconds(writer.now().wallMs);
    const { reservedFor = [] } = status;
    const consumer = { resource: 'pods', name: nameOf(pod.pod), uid: pod.uid };
    const next = {
      ...status,
      ...(allocation === undefined ? {} : { allocation: { ...allocation, allocationTimestamp } }),
      reservedFor: [...reservedFor, consumer],
    };
    const written = yield* settle(current, next, writer);
    if (written !== null) return written;
    current = yield* read(claim, writer);
  }
  return typeof current === 'string' ? current : `claim ${wordOf(claim)} keeps changing`;
}

/** Tells whether a claim has the planned devices for the same nodes, because an earlier attempt wrote them. */
function isSameChoice(left: Allocation | undefined, right: Allocation): boolean {
  const keysOf = ({ devices }: Allocation): string => (devices?.results ?? []).map(deviceKey).join();
  return left !== undefined && keysOf(left) === keysOf(right) && equalSemantic(left.nodeSelector, right.nodeSelector);
}

/** Writes the status of a claim, with its finalizer first; null if the claim has changed. */
function* settle(claim: ResourceClaim, status: ResourceClaimStatus, writer: Writer): Flow<Written | null> {
  const held = yield* protect(claim, writer);
  return held === null || typeof held === 'string' ? held : yield* writeStatus(held, status, writer);
}

/** Adds the finalizer to a claim before it is allocated; null if the claim has changed. */
function* protect(claim: ResourceClaim, writer: Writer): Flow<Written | null> {
  const finalizers = finalizersOf(claim);
  if (finalizers.includes(claimFinalizer)) return claim;
  const { uid, resourceVersion } = claim.metadata;
  const body = { metadata: { uid, resourceVersion, finalizers: [...finalizers, claimFinalizer] } };
  return yield* write(claim, { verb: 'patch', patch: 'merge', body }, writer);
}

function writeStatus(claim: ResourceClaim, status: ResourceClaimStatus, writer: Writer): Flow<Written | null> {
  return write(claim, { verb: 'update', subresource: 'status', body: { ...claim, status } }, writer);
}

type Change = {
  readonly verb: 'patch' | 'update';
  readonly patch?: 'merge';
  readonly subresource?: string;
  readonly body: object;
};

function* write(claim: ResourceClaim, change: Change, { api, fence }: Writer): Flow<Written | null> {
  const target = { resource, namespace: namespaceOf(claim), name: nameOf(claim) };
  const response = yield* persist(() => api.call({ ...target, ...change, fence }));
  if (response.type === 'done') return response.object as ResourceClaim;
  if (response.type === 'unanswered') return `claim ${wordOf(claim)}: no API server responds`;
  if (response.status.code === 409 && !isFenceRefusal(response.status)) return null;
  return `claim ${wordOf(claim)}: ${response.status.message ?? ''}`;
}

function* read(claim: ResourceClaim, { api }: Writer): Flow<Written> {
  const target = { resource, namespace: namespaceOf(claim), name: nameOf(claim) };
  const response = yield* persist(() => api.call({ ...target, verb: 'get' }));
  if (response.type === 'done') return response.object as ResourceClaim;
  const cause = response.type === 'refused' ? (response.status.message ?? '') : 'no API server responds';
  return `get updated claim ${wordOf(claim)} after conflict: ${cause}`;
}

/** Returns a claim as the cache has it. */
function cached(claim: ResourceClaim, { surroundings }: Snapshot): ResourceClaim | undefined {
  return surroundings.devices.claim(namespaceOf(claim), nameOf(claim));
}

/**
 * Returns success when the cache shows that all claims are reserved for the pod and ready; null while it does not.
 * `made` is a new claim that the cache may not have yet.
 */
function look(
  pod: PodInfo,
  claims: readonly ResourceClaim[],
  snapshot: Snapshot,
  made: ResourceClaim | null,
): PluginStatus | null {
  let isReady = true;
  for (const each of claims) {
    const claim = cached(each, snapshot);
    if (claim === undefined && each === made) return null;
    if (claim === undefined) return unschedulable(`claim ${wordOf(each)} got deleted in the meantime`);
    const readiness = isReservedFor(claim, pod.uid) ? readinessOf(claim) : false;
    if (typeof readiness === 'string') return unschedulable(readiness);
    isReady &&= readiness;
  }
  return isReady ? success : null;
}

/** Tells whether the drivers have reported all binding conditions; returns an error message if one of them failed. */
export function readinessOf({ metadata, status = {} }: ResourceClaim): boolean | string {
  let isReady = true;
  for (const device of status.allocation?.devices?.results ?? []) {
    const { bindingConditions = [], bindingFailureConditions = [] } = device;
    if (bindingConditions.length === 0) continue;
    const conditions = status.devices?.find((each) => shareKey(each) === shareKey(device))?.conditions;
    const failed = bindingFailureConditions.find((type) => isConditionTrue(conditions, type));
    if (failed !== undefined) {
      const { reason = '', message = '' } = findCondition(conditions, failed) ?? {};
      return `claim ${metadata.name} binding failed: reason=${reason}, message=${JSON.stringify(message)}`;
    }
    isReady &&= bindingConditions.every((type) => isConditionTrue(conditions, type));
  }
  return isReady;
}

/** Deallocates an unused claim, so that other devices can be chosen. */
export function* deallocate(claim: ResourceClaim, writer: Writer): Flow<void> {
  yield* writeStatus(claim, {}, writer);
}

function wordOf(claim: ResourceClaim): string {
  return `${namespaceOf(claim)}/${nameOf(claim)}`;
}
