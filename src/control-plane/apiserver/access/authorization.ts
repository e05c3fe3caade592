/**
 * Decides what a user may do. Members of system:masters may do everything, other users may do what their roles allow.
 * Requests of other users wait until the default roles have been created.
 */

import type { StatusError } from '../../../kubernetes/api/status.ts';
import { forbidden } from '../../../kubernetes/api/status-errors.ts';
import type { ApiRequest, NonResourceRequest, ResourceRequest } from '../../../kubernetes/protocol/apiserver.ts';
import type { Flow } from '../../../runtime/actor/flow.ts';
import { requestedName } from '../objects/calls/requested-name.ts';
import type { User } from '../objects/calls/user.ts';
import { awaitPermissions } from '../objects/storage/await-bootstrap.ts';
import type { AccessEnvironment } from './environment.ts';
import { decideForNode, nodeOf } from './node-authorizer.ts';
import type { AccessDecision } from './rbac/rbac-authorizer.ts';
import type { Attributes, ResourceAttributes } from './rbac/rule.ts';

const mastersGroup = 'system:masters';
/** Paths that are answered without authentication; `--authorization-always-allow-paths` of kube-apiserver. */
const openPaths = /^\/(healthz|livez|readyz)\/?$/;
const allowed: AccessDecision = { isAllowed: true, reason: '' };

export function isMaster(user: User): boolean {
  return user.groups.includes(mastersGroup);
}

/** Waits until the default roles exist, then decides whether the user may make a request. */
export function* decide(environment: AccessEnvironment, user: User, attributes: Attributes): Flow<AccessDecision> {
  if (isMaster(user) || environment.settings.flags?.allowsAll === true) return allowed;
  yield* awaitPermissions(environment);
  return decideAtOnce(environment, user, attributes);
}

/** Decides without waiting. Only for requests that have been authorized already: the default roles exist then. */
export function decideAtOnce(environment: AccessEnvironment, user: User, attributes: Attributes): AccessDecision {
  if (isMaster(user) || environment.settings.flags?.allowsAll === true) return allowed;
  const node = nodeOf(user);
  const own = node === undefined ? undefined : decideForNode(environment, node, attributes);
  if (own?.isAllowed === true) return own;
  const verdict = environment.permissions.decide(user, attributes);
  return verdict.isAllowed || own === undefined || own.reason === '' ? verdict : own;
}

/** Throws StatusError Forbidden if the user may not make a request. */
export function* authorize(environment: AccessEnvironment, user: User, attributes: Attributes): Flow<void> {
  if (isMaster(user)) return;
  const { isAllowed, reason } = yield* decide(environment, user, attributes);
  if (!isAllowed) throw refusal(user, attributes, reason);
}

/** Returns the error for a user who may not make a request. */
export function refusal(user: User, attributes: Attributes, reason: string): StatusError {
  const suffix = reason === '' ? '' : `: ${reason}`;
  if (attributes.type === 'path') {
    const { verb, path } = attributes;
    return forbidden(
      undefined,
      '',
      `User ${JSON.stringify(user.name)} cannot ${verb} path ${JSON.stringify(path)}${suffix}`,
    );
  }
  const { group, resource, name } = attributes;
  return forbidden({ group, resource }, name, refusalOf(user, attributes) + suffix);
}

/** Throws StatusError Forbidden if the user may not make a resource request. */
export function* authorizeRequest(environment: AccessEnvironment, user: User, request: ResourceRequest): Flow<void> {
  if (isMaster(user) && environment.audit === null) return;
  yield* authorizeAudited(environment, user, request, attributesOf(request));
}

/** Throws StatusError Forbidden if the user may not request a path. */
export function* authorizePath(environment: AccessEnvironment, user: User, request: NonResourceRequest): Flow<void> {
  yield* authorizeAudited(environment, user, request, {
    type: 'path',
    verb: request.verb ?? 'get',
    path: request.path,
  });
}

function* authorizeAudited(
  environment: AccessEnvironment,
  user: User,
  request: ApiRequest,
  attributes: Attributes,
): Flow<void> {
  const { isAllowed, reason } = yield* decide(environment, user, attributes);
  environment.audit?.annotate(request, 'authorization.k8s.io/decision', isAllowed ? 'allow' : 'forbid');
  environment.audit?.annotate(request, 'authorization.k8s.io/reason', reason);
  if (!isAllowed) throw refusal(user, attributes, reason);
}

/** Returns whether everybody may request a path, even with wrong credentials. */
export function isOpenPath(path: string): boolean {
  return openPaths.test(path);
}

function refusalOf(user: User, { verb, group, resource, subresource, namespace }: ResourceAttributes): string {
  const path = subresource === '' ? resource : `${resource}/${subresource}`;
  const scope = namespace === '' ? 'at the cluster scope' : `in the namespace ${JSON.stringify(namespace)}`;
  return (
    `User ${JSON.stringify(user.name)} cannot ${verb} resource ${JSON.stringify(path)} ` +
    `in API group ${JSON.stringify(group)} ${scope}`
  );
}

/** Returns the attributes that are compared with the rules of roles. */
function attributesOf(request: ResourceRequest): ResourceAttributes {
  const { verb, group, resource, subresource, namespace, name, parameters } = request;
  const selector = name === '' ? parameters['fieldSelector'] : undefined;
  const target = { verb, group, resource, subresource, namespace, name: requestedName(request) };
  return { type: 'resource', ...target, ...(selector === undefined ? {} : { fieldSelector: selector }) };
}
