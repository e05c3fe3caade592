/**
 * Checks that a user who sets owner references could cause their effects directly: delete the object, or keep its owner
 * from being deleted. Models kubernetes plugin/pkg/admission/gc, the plugin OwnerReferencesPermissionEnforcement.
 */
import { parseApiVersion } from '../../../kubernetes/api/group-version.ts';
import { equalSemantic } from '../../../kubernetes/api/json/json.ts';
import type { OwnerReference } from '../../../kubernetes/api/object-meta.ts';
import { forbidden } from '../../../kubernetes/api/status-errors.ts';
import { decideAtOnce } from '../access/authorization.ts';
import type { ResourceAttributes } from '../access/rbac/rule.ts';
import type { AdmissionAttributes } from './attributes.ts';
import type { AdmissionEnvironment } from './environment.ts';
import { refusedName } from './refused-name.ts';

/** Throws StatusError Forbidden if the user lacks a permission. */
export function checkOwnerPermissions(environment: AdmissionEnvironment, attributes: AdmissionAttributes): void {
  const problem = ownerProblem(environment, attributes);
  if (problem !== null) throw forbidden(attributes.served.info, refusedName(attributes), problem);
}

function ownerProblem(environment: AdmissionEnvironment, attributes: AdmissionAttributes): string | null {
  const { operation, served, subresource, namespace, name, object, oldObject, user } = attributes;
  const { group, resource } = served.info;
  // A write to the status of a pod cannot change its owners.
  if (object === null || (group === '' && resource === 'pods' && subresource === 'status')) return null;
  const owners = object.metadata?.ownerReferences ?? [];
  const former = oldObject?.metadata.ownerReferences ?? [];
  if (equalSemantic(owners, former)) return null;
  /** Returns the reason of the authorizer as Kubernetes shows it, or null if the user has the permission. */
  const denial = (permission: Omit<ResourceAttributes, 'type'>): string | null => {
    const { isAllowed, reason } = decideAtOnce(environment, user, { type: 'resource', ...permission });
    return isAllowed ? null : `${reason}, <nil>`;
  };
  const cannotDelete =
    operation === 'CREATE' ? null : denial({ verb: 'delete', group, resource, subresource, namespace, name });
  if (cannotDelete !== null) return `cannot set an ownerRef on a resource you can't delete: ${cannotDelete}`;
  const finalizing = { verb: 'update', subresource: 'finalizers' };
  const blocked = newlyBlocked(owners, former);
  if (blocked.length === 0 || denial({ ...finalizing, group: '*', resource: '*', namespace: '', name: '*' }) === null) {
    return null;
  }
  for (const { apiVersion, kind, name: owner } of blocked) {
    const version = parseApiVersion(apiVersion);
    const info = version && environment.catalog.registry.kind({ ...version, kind });
    if (info === undefined) {
      const cause = `cannot find RESTMapping for APIVersion ${apiVersion} Kind ${kind}`;
      return `cannot set blockOwnerDeletion in this case because ${cause}: no matches for kind "${kind}" in version "${apiVersion}"`;
    }
    const target = { group: info.group, resource: info.resource, namespace: info.isNamespaced ? namespace : '' };
    const cannotBlock = denial({ ...finalizing, ...target, name: owner });
    if (cannotBlock === null) continue;
    const cause = "an ownerReference refers to a resource you can't set finalizers on";
    return `cannot set blockOwnerDeletion if ${cause}: ${cannotBlock}`;
  }
  return null;
}

function newlyBlocked(owners: readonly OwnerReference[], former: readonly OwnerReference[]): readonly OwnerReference[] {
  const known = new Set(former.filter(({ blockOwnerDeletion }) => blockOwnerDeletion === true).map(({ uid }) => uid));
  return owners.filter(({ blockOwnerDeletion, uid }) => blockOwnerDeletion === true && !known.has(uid));
}
