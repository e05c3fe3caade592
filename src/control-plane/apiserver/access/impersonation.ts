/**
 * Impersonation: a request is made as another user. The sender needs the permission to `impersonate` that user and each
 * of the groups and extras. Models apiserver pkg/endpoints/filters/impersonation.
 */

import { badRequest } from '../../../kubernetes/api/status-errors.ts';
import type { ApiRequest, Impersonation } from '../../../kubernetes/protocol/apiserver.ts';
import type { Flow } from '../../../runtime/actor/flow.ts';
import { anonymousName, authenticatedGroup, type User, unauthenticatedGroup } from '../objects/calls/user.ts';
import { authenticate } from './authentication.ts';
import { authorize } from './authorization.ts';
import type { AccessEnvironment } from './environment.ts';
import type { ResourceAttributes } from './rbac/rule.ts';
import { serviceAccountGroups, splitServiceAccountUser } from './tokens/claims.ts';

const authenticationGroup = 'authentication.k8s.io';

/** Returns the user that a request is made as. Throws StatusError Unauthorized, Forbidden or BadRequest. */
export function* identify(environment: AccessEnvironment, request: ApiRequest): Flow<User> {
  const user = yield* authenticate(environment, request.credentials);
  environment.audit?.authenticated(request, user);
  if (request.impersonation === undefined) return user;
  const other = yield* impersonate(environment, user, request.impersonation);
  environment.audit?.impersonated(request, other);
  return other;
}

function* impersonate(environment: AccessEnvironment, user: User, other: Impersonation): Flow<User> {
  if (other.user === '') throw badRequest('requested groups, uid or extra without impersonating a user');
  for (const attributes of permissionsFor(other)) yield* authorize(environment, user, attributes);
  const account = splitServiceAccountUser(other.user);
  const given =
    other.groups.length === 0 && account !== undefined ? serviceAccountGroups(account.namespace) : other.groups;
  return {
    name: other.user,
    groups: withAuthenticationGroup(other.user, given),
    ...(other.uid === '' ? {} : { uid: other.uid }),
    ...(Object.keys(other.extra).length === 0 ? {} : { extra: other.extra }),
  };
}

/**
 * Adds the group `system:authenticated`, or `system:unauthenticated` for the anonymous user, unless the request names
 * one of them.
 */
function withAuthenticationGroup(name: string, groups: readonly string[]): readonly string[] {
  if (groups.includes(authenticatedGroup) || groups.includes(unauthenticatedGroup)) return groups;
  return [...groups, name === anonymousName ? unauthenticatedGroup : authenticatedGroup];
}

function permissionsFor({ user, groups, uid, extra }: Impersonation): readonly ResourceAttributes[] {
  const account = splitServiceAccountUser(user);
  const who =
    account === undefined
      ? permission('', 'users', user)
      : { ...permission('', 'serviceaccounts', account.name), namespace: account.namespace };
  const extras = Object.entries(extra).flatMap(([key, values]) =>
    values.map((value) => ({ ...permission(authenticationGroup, 'userextras', value), subresource: key })),
  );
  return [
    who,
    ...groups.map((group) => permission('', 'groups', group)),
    ...extras,
    ...(uid === '' ? [] : [permission(authenticationGroup, 'uids', uid)]),
  ];
}

function permission(group: string, resource: string, name: string): ResourceAttributes {
  return { type: 'resource', verb: 'impersonate', group, resource, subresource: '', namespace: '', name };
}
