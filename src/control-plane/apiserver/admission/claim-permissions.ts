/**
 * Checks the additional permissions that a user needs to write the status of a ResourceClaim. To allocate devices, the
 * user needs the permission to `resourceclaims/binding`. To report the state of a device, the user needs the permission
 * to `resourceclaims/driver` for the driver of the device. Models kubernetes pkg/registry/resource/utils.go
 * AuthorizedForBinding and AuthorizedForDeviceStatus.
 */

import { type FieldError, forbiddenField } from '../../../kubernetes/api/field-error.ts';
import { equalSemantic } from '../../../kubernetes/api/json/json.ts';
import type { AnyObject } from '../../../kubernetes/api/object-meta.ts';
import { shareKey } from '../../../kubernetes/kinds/devices/device-key.ts';
import type { Allocation, ResourceClaim, ResourceClaimStatus } from '../../../kubernetes/kinds/resourceclaim/types.ts';
import type { Flow } from '../../../runtime/actor/flow.ts';
import { decide, refusal } from '../access/authorization.ts';
import type { ResourceAttributes } from '../access/rbac/rule.ts';
import type { Call } from '../objects/calls/call.ts';
import type { User } from '../objects/calls/user.ts';
import type { ServedResource } from '../objects/storage/stored-resource.ts';
import { adminDevicesProblems } from './admin-access.ts';
import type { AdmissionEnvironment } from './environment.ts';

/**
 * Returns the reasons why a user may not change the status of an object. `call` is absent for writes that the API
 * server makes itself.
 */
export function* statusProblems(
  environment: AdmissionEnvironment,
  { stored }: ServedResource,
  call: Call | undefined,
  next: AnyObject,
  old: AnyObject,
): Flow<readonly FieldError[]> {
  const { group, kind } = stored.info;
  if (group !== 'resource.k8s.io' || kind !== 'ResourceClaim') return [];
  const claim = next as ResourceClaim;
  const former = old as ResourceClaim;
  const problems = yield* adminDevicesProblems(environment, claim, former);
  if (call === undefined) return problems;
  const status = claim.status ?? {};
  const before = former.status ?? {};
  return [
    ...problems,
    ...(yield* checkedBinding(environment, call, status, before)),
    ...(yield* checkedDrivers(environment, call, status, before)),
  ];
}

function* checkedBinding(
  environment: AdmissionEnvironment,
  call: Call,
  next: ResourceClaimStatus,
  old: ResourceClaimStatus,
): Flow<readonly FieldError[]> {
  if (equalSemantic(next.allocation, old.allocation) && equalSemantic(next.reservedFor, old.reservedFor)) return [];
  const { verb } = call.request;
  const refused = yield* refusalOfAll(environment, call.user, [attributes('binding', verb, '', '')]);
  if (refused === null) return [];
  const needed = `resource="resourceclaims/binding", verb="${verb}" permission`;
  const detail = `changing status.allocation or status.reservedFor requires ${needed}: ${refused}`;
  return [forbiddenField('status.allocation', detail)];
}

function* checkedDrivers(
  environment: AdmissionEnvironment,
  { user, request }: Call,
  next: ResourceClaimStatus,
  old: ResourceClaimStatus,
): Flow<readonly FieldError[]> {
  if (next.allocation === undefined) return [];
  const isAtHome = nodeOfAccount(user) === nodeOfDevices(next.allocation);
  const verbs = [...(isAtHome ? ['associated-node'] : []), 'arbitrary-node'].map((mode) => `${mode}:${request.verb}`);
  const problems: FieldError[] = [];
  for (const driver of changedDrivers(next, old)) {
    const permissions = verbs.map((verb) => attributes('driver', verb, request.namespace, driver));
    const refused = yield* refusalOfAll(environment, user, permissions);
    if (refused === null) continue;
    const needed = `resource="resourceclaims/driver", verb="[${verbs.join(' ')}]" permission`;
    problems.push(forbiddenField('status.devices', `changing status.devices requires ${needed}: ${refused}`));
  }
  return problems;
}

/** Returns the names of the drivers whose devices have a new or changed status, sorted. */
function changedDrivers(next: ResourceClaimStatus, old: ResourceClaimStatus): readonly string[] {
  const before = new Map((old.devices ?? []).map((device) => [shareKey(device), device]));
  const drivers = new Set<string>();
  for (const device of next.devices ?? []) {
    if (!equalSemantic(device, before.get(shareKey(device)))) drivers.add(device.driver);
    before.delete(shareKey(device));
  }
  for (const { driver } of before.values()) drivers.add(driver);
  return [...drivers].sort();
}

/**
 * Returns null if the user has one of the permissions, otherwise the reason why the user does not have the first one.
 */
function* refusalOfAll(
  environment: AdmissionEnvironment,
  user: User,
  permissions: readonly ResourceAttributes[],
): Flow<string | null> {
  let first: string | null = null;
  for (const permission of permissions) {
    const { isAllowed, reason } = yield* decide(environment, user, permission);
    if (isAllowed) return null;
    first ??= refusal(user, permission, reason).message;
  }
  return first;
}

function attributes(subresource: string, verb: string, namespace: string, name: string): ResourceAttributes {
  return { type: 'resource', verb, group: 'resource.k8s.io', resource: 'resourceclaims', subresource, namespace, name };
}

/** Returns the node of the pod that a service account's token is bound to; null for other users. */
function nodeOfAccount({ name, extra = {} }: User): string | null {
  const [node, ...others] = extra['authentication.kubernetes.io/node-name'] ?? [];
  return name.startsWith('system:serviceaccount:') && others.length === 0 ? (node ?? null) : null;
}

/** Returns the only node that can use the devices; undefined if other nodes can use them, too. */
function nodeOfDevices({ nodeSelector }: Allocation): string | undefined {
  const [term, ...otherTerms] = nodeSelector?.nodeSelectorTerms ?? [];
  const [field, ...otherFields] = term?.matchFields ?? [];
  if (otherTerms.length > 0 || otherFields.length > 0 || (term?.matchExpressions ?? []).length > 0) return undefined;
  const isOne = field?.key === 'metadata.name' && field.operator === 'In' && field.values?.length === 1;
  return isOne ? field.values?.[0] : undefined;
}
