/**
 * Decides what a kubelet outside of the cluster's process may do. Its certificate names the user `system:node:NAME`.
 * The kubelet may access its own node, the pods on this node, and the objects that these pods refer to. The cluster's
 * own kubelets are members of system:masters. Models kubernetes plugin/pkg/auth/authorizer/node.
 */

import { quoted } from '../../../kubernetes/api/json/json.ts';
import {
  parseFieldSelector,
  pinnedField,
  readFieldSelector,
} from '../../../kubernetes/api/selectors/field-selector.ts';
import { labelSelectorOfMap } from '../../../kubernetes/api/selectors/label-selector.ts';
import type { PersistentVolume } from '../../../kubernetes/kinds/persistentvolume/types.ts';
import { referencesOf } from '../../../kubernetes/kinds/pod/references.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import { claimNamesOf } from '../../../kubernetes/kinds/resourceclaim/pod-claim.ts';
import type { CacheEntry } from '../objects/cache/cache-entry.ts';
import { selectionOf } from '../objects/cache/selection.ts';
import type { User } from '../objects/calls/user.ts';
import type { AccessEnvironment } from './environment.ts';
import type { AccessDecision } from './rbac/rbac-authorizer.ts';
import { type Attributes, type ResourceAttributes, ruleAllows } from './rbac/rule.ts';

const nodesGroup = 'system:nodes';
const nodePrefix = 'system:node:';
export const nodeLeaseNamespace = 'kube-node-lease';

const reads = new Set(['get', 'list', 'watch']);
const changes = new Set(['create', 'update', 'patch']);
const ownWrites = new Set(['get', 'create', 'update', 'patch', 'delete']);
const allowed: AccessDecision = { isAllowed: true, reason: '' };

/**
 * Returns the name of the node if the user is a kubelet: empty if the user name contains no node; undefined for other
 * users.
 */
export function nodeOf({ name, groups }: User): string | undefined {
  if (!groups.includes(nodesGroup) || groups.includes('system:masters')) return undefined;
  return name.startsWith(nodePrefix) ? name.slice(nodePrefix.length) : '';
}

/**
 * Decides whether a kubelet may make a request. If this function refuses, the roles of the kubelet may still allow it.
 */
export function decideForNode(environment: AccessEnvironment, node: string, attributes: Attributes): AccessDecision {
  if (node === '') return refused('the user is a node that does not say which');
  const judge = attributes.type === 'resource' ? judges[`${attributes.group}/${attributes.resource}`] : undefined;
  if (judge !== undefined) return judge(environment, node, attributes as ResourceAttributes);
  const rules =
    environment.permissions.rulesOfRole({ apiGroup: '', kind: 'ClusterRole', name: 'system:node' }, '') ?? [];
  return rules.some((rule) => ruleAllows(rule, attributes)) ? allowed : refused('');
}

type Judge = (environment: AccessEnvironment, node: string, attributes: ResourceAttributes) => AccessDecision;

const judges: Readonly<Record<string, Judge>> = {
  '/secrets': readOf('secrets'),
  '/configmaps': readOf('configMaps'),
  '/persistentvolumeclaims': (environment, node, attributes) => {
    const { subresource, verb, namespace, name } = attributes;
    const isStatus = subresource === 'status' && (verb === 'update' || verb === 'patch');
    if (!isStatus && (subresource !== '' || verb !== 'get')) return refused(onlyGet);
    return related(node, refersTo(environment, node, 'claims', namespace, name));
  },
  '/persistentvolumes': (environment, node, attributes) =>
    gotten(node, attributes, () => holdsVolume(environment, node, attributes.name)),
  'storage.k8s.io/volumeattachments': (environment, node, attributes) =>
    gotten(node, attributes, () => {
      const entry = find(environment, 'storage.k8s.io', 'volumeattachments', '', attributes.name);
      return (entry?.object.spec as { readonly nodeName?: string } | undefined)?.nodeName === node;
    }),
  'resource.k8s.io/resourceclaims': (environment, node, attributes) =>
    gotten(node, attributes, () => {
      const { namespace, name } = attributes;
      return podsOf(environment, node, namespace).some((pod) => claimNamesOf(pod).includes(name));
    }),
  'resource.k8s.io/resourceslices': decideForSlices,
  '/serviceaccounts': (environment, node, { verb, subresource, namespace, name }) => {
    if (verb !== 'create' || name === '') return refused('can only create tokens for individual service accounts');
    if (subresource !== 'token') return refused('can only create token subresource of serviceaccount');
    const pods = podsOf(environment, node, namespace);
    return related(
      node,
      pods.some(({ spec }) => spec.serviceAccountName === name),
    );
  },
  'coordination.k8s.io/leases': (_environment, node, { verb, namespace, name }) => {
    if (!ownWrites.has(verb)) return refused('can only get, create, update, patch, or delete a node lease');
    if (namespace !== nodeLeaseNamespace) {
      return refused(`can only access leases in the ${quoted(nodeLeaseNamespace)} system namespace`);
    }
    // Admission checks the name of a new lease.
    if (verb === 'create' || name === node) return allowed;
    return refused('can only access node lease with the same name as the requesting node');
  },
  'storage.k8s.io/csinodes': (_environment, node, { verb, subresource, name }) => {
    if (!ownWrites.has(verb)) return refused('can only get, create, update, patch, or delete a CSINode');
    if (subresource !== '') return refused('cannot authorize CSINode subresources');
    if (verb === 'create' || name === node) return allowed;
    return refused('can only access CSINode with the same name as the requesting node');
  },
  '/nodes': (_environment, node, { verb, subresource, name }) => {
    if (subresource === 'status' && (verb === 'update' || verb === 'patch')) return allowed;
    if (subresource !== '') return refused('');
    if (changes.has(verb) || (reads.has(verb) && name === node)) return allowed;
    if (!reads.has(verb)) return refused('');
    const what = name === '' ? 'all nodes' : `'${name}'`;
    return refused(`node '${node}' cannot read ${what}, only its own Node object`);
  },
  '/pods': decideForPods,
};

const onlyGet = 'can only get individual resources of this type';

function decideForPods(environment: AccessEnvironment, node: string, attributes: ResourceAttributes): AccessDecision {
  const { verb, subresource, namespace, name, fieldSelector } = attributes;
  if (subresource === 'status') return verb === 'update' || verb === 'patch' ? allowed : refused('');
  if (subresource === 'eviction') return verb === 'create' ? allowed : refused('');
  if (subresource !== '') return refused('');
  // Admission checks which pods are created and deleted.
  if (verb === 'create' || verb === 'delete') return allowed;
  if (!reads.has(verb)) return refused('');
  if (verb !== 'get' && selectedNode(fieldSelector) === node) return allowed;
  if (name === '') return refused('can only list/watch pods with spec.nodeName field selector');
  return related(node, find(environment, '', 'pods', namespace, name)?.facts.fields[nodeField] === node);
}

/**
 * Returns the only node that a field selector selects. A SubjectAccessReview may contain an invalid selector, which
 * selects no node.
 */
function selectedNode(fieldSelector: string | undefined): string | undefined {
  return fieldSelector === undefined ? undefined : pinnedField(readFieldSelector(fieldSelector), nodeField);
}

function decideForSlices(environment: AccessEnvironment, node: string, attributes: ResourceAttributes): AccessDecision {
  const { verb, subresource, name, fieldSelector } = attributes;
  if (subresource !== '') return refused('cannot authorize ResourceSlice subresources');
  // Admission checks the node of a new ResourceSlice.
  if (verb === 'create') return allowed;
  if (verb === 'list' || verb === 'watch' || verb === 'deletecollection') {
    if (selectedNode(fieldSelector) === node) return allowed;
    return refused('can only list/watch/deletecollection resourceslices with nodeName field selector');
  }
  const entry = find(environment, 'resource.k8s.io', 'resourceslices', '', name);
  return related(node, entry?.facts.fields[nodeField] === node);
}

/** Allows a kubelet to read the secrets or ConfigMaps that its pods refer to, one by one. */
function readOf(what: 'secrets' | 'configMaps'): Judge {
  return (environment, node, { verb, subresource, namespace, name }) => {
    if (!reads.has(verb)) return refused('can only read resources of this type');
    if (subresource !== '') return refused('cannot read subresource');
    if (namespace === '') return refused('can only read namespaced object of this type');
    if (name === '') return refused('No Object name found');
    return related(node, refersTo(environment, node, what, namespace, name));
  };
}

function gotten(node: string, { verb, subresource }: ResourceAttributes, isRelated: () => boolean): AccessDecision {
  if (verb !== 'get') return refused(onlyGet);
  return subresource === '' ? related(node, isRelated()) : refused('cannot get subresource');
}

function related(node: string, isRelated: boolean): AccessDecision {
  return isRelated ? allowed : refused(`no relationship found between node '${node}' and this object`);
}

function refused(reason: string): AccessDecision {
  return { isAllowed: false, reason };
}

const nodeField = 'spec.nodeName';

function podsOf({ catalog, cache }: AccessEnvironment, node: string, namespace: string): readonly Pod[] {
  const { stored } = catalog.mustServe({ group: '', version: 'v1', resource: 'pods' });
  const fields = parseFieldSelector(`${nodeField}=${node}`);
  const found: Pod[] = [];
  cache.scan(stored, selectionOf(namespace, '', labelSelectorOfMap({}), fields), null, (entry) => {
    found.push(entry.object as Pod);
    return true;
  });
  return found;
}

function refersTo(
  environment: AccessEnvironment,
  node: string,
  what: 'secrets' | 'configMaps' | 'claims',
  namespace: string,
  name: string,
): boolean {
  return podsOf(environment, node, namespace).some((pod) => referencesOf(pod)[what].has(name));
}

/** Returns whether a pod on the node uses the claim that the volume is bound to. */
function holdsVolume(environment: AccessEnvironment, node: string, name: string): boolean {
  const entry = find(environment, '', 'persistentvolumes', '', name);
  const { claimRef } = (entry?.object as PersistentVolume | undefined)?.spec ?? {};
  if (claimRef?.namespace === undefined || claimRef.name === undefined) return false;
  return refersTo(environment, node, 'claims', claimRef.namespace, claimRef.name);
}

function find(
  { catalog, cache }: AccessEnvironment,
  group: string,
  resource: string,
  namespace: string,
  name: string,
): CacheEntry | undefined {
  return cache.get(catalog.mustServe({ group, version: 'v1', resource }).stored, namespace, name);
}
