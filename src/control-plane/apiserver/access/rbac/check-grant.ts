/**
 * Prevents privilege escalation: a user who writes or binds a role must have all permissions of the role, or the right
 * to `escalate` or `bind` it. Models kubernetes
 * pkg/registry/rbac/{role,clusterrole,rolebinding,clusterrolebinding}/policybased.
 */
import { equalSemantic } from '../../../../kubernetes/api/json/json.ts';
import { type AnyObject, nameOf } from '../../../../kubernetes/api/object-meta.ts';
import { forbidden, notFound } from '../../../../kubernetes/api/status-errors.ts';
import {
  type Binding,
  type ClusterRole,
  type PolicyRule,
  type RoleRef,
  rbacGroup,
} from '../../../../kubernetes/kinds/role/strategy.ts';
import type { Call } from '../../objects/calls/call.ts';
import { isMaster } from '../authorization.ts';
import type { AccessEnvironment } from '../environment.ts';
import { formatList, formatRule, rulesNotHeld } from './escalation.ts';

const everything: readonly PolicyRule[] = [
  { verbs: ['*'], apiGroups: ['*'], resources: ['*'] },
  { verbs: ['*'], nonResourceURLs: ['*'] },
];

/**
 * Throws StatusError Forbidden if the user would grant permissions that the user does not have, and NotFound if a
 * binding names a role that does not exist. `old` is null for a new object. Must be called after authorization, which
 * waits for the default roles.
 */
export function checkGrant(environment: AccessEnvironment, call: Call, next: AnyObject, old: AnyObject | null): void {
  const { group, resource } = call.request;
  if (group !== rbacGroup || isMaster(call.user)) return;
  if (old !== null && !changesGrant(next, old)) return;
  if (resource === 'roles' || resource === 'clusterroles') checkRole(environment, call, next as ClusterRole);
  else checkBinding(environment, call, next as Binding);
}

/** Fields that grant no permissions. The garbage collector may change them. */
const harmlessFields: ReadonlySet<string> = new Set([
  'ownerReferences',
  'finalizers',
  'resourceVersion',
  'managedFields',
]);

function changesGrant(next: AnyObject, old: AnyObject): boolean {
  return !equalSemantic(withoutHolds(next), withoutHolds(old));
}

function withoutHolds(object: AnyObject): object {
  const kept = Object.entries(object.metadata).filter(([field]) => !harmlessFields.has(field));
  return { ...object, metadata: Object.fromEntries(kept) };
}

function checkRole(environment: AccessEnvironment, call: Call, role: ClusterRole): void {
  const name = call.request.name === '' ? nameOf(role) : call.request.name;
  if (isAllowed(environment, call, 'escalate', call.request.resource, name)) return;
  if (role.aggregationRule !== undefined) {
    const problem = missingRules(environment, call, everything);
    if (problem !== null) {
      throw forbidden(
        call.served.info,
        name,
        `must have cluster-admin privileges to use the aggregationRule: ${problem}`,
      );
    }
  }
  refuseExcess(environment, call, name, role.rules ?? []);
}

function checkBinding(environment: AccessEnvironment, call: Call, binding: Binding): void {
  const name = call.request.name === '' ? nameOf(binding) : call.request.name;
  const { roleRef } = binding;
  const resource = resourceOf(roleRef);
  if (isAllowed(environment, call, 'bind', resource, roleRef.name)) return;
  const rules = environment.permissions.rulesOfRole(roleRef, call.request.namespace);
  if (rules === undefined) throw notFound({ group: rbacGroup, resource }, roleRef.name);
  refuseExcess(environment, call, name, rules);
}

function resourceOf({ kind }: RoleRef): string {
  return kind === 'ClusterRole' ? 'clusterroles' : 'roles';
}

function isAllowed(environment: AccessEnvironment, call: Call, verb: string, resource: string, name: string): boolean {
  const { namespace } = call.request;
  const attributes = { type: 'resource', verb, group: rbacGroup, resource, subresource: '', namespace, name } as const;
  return environment.permissions.decide(call.user, attributes).isAllowed;
}

function refuseExcess(environment: AccessEnvironment, call: Call, name: string, rules: readonly PolicyRule[]): void {
  const problem = missingRules(environment, call, rules);
  if (problem !== null) throw forbidden(call.served.info, name, problem);
}

/** Returns a message with the rules that the user does not have; null if the user has all of them. */
function missingRules(
  environment: AccessEnvironment,
  { user, request }: Call,
  rules: readonly PolicyRule[],
): string | null {
  const held = environment.permissions.rulesOf(user, request.namespace);
  const missing = rulesNotHeld(held.rules, rules);
  if (missing.length === 0) return null;
  const texts = [...new Set(missing.map(formatRule))].sort();
  const errors = held.errors.length === 0 ? '' : `; resolution errors: [${held.errors.join(', ')}]`;
  return (
    `user ${JSON.stringify(user.name)} (groups=${formatList(user.groups)}) ` +
    `is attempting to grant RBAC permissions not currently held:\n${texts.join('\n')}${errors}`
  );
}
