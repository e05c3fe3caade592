/**
 * Restricts kubelets outside of the cluster's process to their own node, their own pods and a few labels. Models
 * kubernetes plugin/pkg/admission/noderestriction.
 */

import { equalSemantic, quoted } from '../../../kubernetes/api/json/json.ts';
import { type AnyObject, annotationsOf, labelsOf, type StringMap, uidOf } from '../../../kubernetes/api/object-meta.ts';
import { forbidden } from '../../../kubernetes/api/status-errors.ts';
import { subjectOf } from '../../../kubernetes/kinds/certificatesigningrequest/subject.ts';
import type { CertificateSigningRequest } from '../../../kubernetes/kinds/certificatesigningrequest/types.ts';
import { referencesOf } from '../../../kubernetes/kinds/pod/references.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { ResourceSlice } from '../../../kubernetes/kinds/resourceslice/types.ts';
import type { Flow } from '../../../runtime/actor/flow.ts';
import { nodeLeaseNamespace } from '../access/node-authorizer.ts';
import { readThrough } from '../objects/storage/read-through.ts';
import type { AdmissionAttributes } from './attributes.ts';
import type { AdmissionEnvironment } from './environment.ts';
import { audienceProblem } from './node-audience.ts';
import { refusedName } from './refused-name.ts';

const mirrorAnnotation = 'kubernetes.io/config.mirror';
const nodeSigners = new Set(['kubernetes.io/kubelet-serving', 'kubernetes.io/kube-apiserver-client-kubelet']);
const versionFields = new Set(['resourceVersion', 'managedFields']);
const sizeFields = new Set(['capacity', 'conditions', 'allocatedResources', 'allocatedResourceStatuses']);
const pods = { group: '', version: 'v1', resource: 'pods' };
const kubeletLabels = new Set(
  (
    'kubernetes.io/hostname kubernetes.io/os kubernetes.io/arch node.kubernetes.io/instance-type topology.kubernetes.io/zone ' +
    'topology.kubernetes.io/region beta.kubernetes.io/os beta.kubernetes.io/arch beta.kubernetes.io/instance-type ' +
    'failure-domain.beta.kubernetes.io/zone failure-domain.beta.kubernetes.io/region'
  ).split(' '),
);

/** Throws StatusError Forbidden if a kubelet may not make this write. `node`: the result of `nodeOf`. */
export function* restrictNode(
  environment: AdmissionEnvironment,
  attributes: AdmissionAttributes,
  node: string,
): Flow<void> {
  const { info } = attributes.served;
  const problem =
    node === ''
      ? `could not determine node from user ${quoted(attributes.user.name)}`
      : yield* problemOf(environment, attributes, node);
  if (problem !== null) throw forbidden(info, refusedName(attributes), problem);
}

function* problemOf(
  environment: AdmissionEnvironment,
  attributes: AdmissionAttributes,
  node: string,
): Flow<string | null> {
  const { served, subresource, namespace, name } = attributes;
  switch (`${served.info.group}/${served.info.resource}`) {
    case '/pods':
      return yield* podProblem(environment, attributes, node);
    case '/nodes':
      return nodeProblem(attributes, node);
    case '/persistentvolumeclaims':
      return subresource === 'status' ? claimProblem(attributes, node) : 'may only update PVC status';
    case '/serviceaccounts':
      return subresource === 'token' ? yield* tokenProblem(environment, attributes, node) : null;
    case 'coordination.k8s.io/leases':
      if (namespace !== nodeLeaseNamespace) {
        return `can only access leases in the ${quoted(nodeLeaseNamespace)} system namespace`;
      }
      return name === node ? null : 'can only access node lease with the same name as the requesting node';
    case 'storage.k8s.io/csinodes':
      return name === node ? null : 'can only access CSINode with the same name as the requesting node';
    case 'resource.k8s.io/resourceslices':
      return sliceProblem(attributes, node);
    case 'certificates.k8s.io/certificatesigningrequests':
      return requestProblem(attributes, node);
    default:
      return null;
  }
}

function sliceProblem({ operation, object, oldObject }: AdmissionAttributes, node: string): string | null {
  if (operation !== 'CREATE' && operation !== 'DELETE') return null;
  const slice = (operation === 'CREATE' ? object : oldObject) as ResourceSlice | null;
  const verb = operation.toLowerCase();
  return slice?.spec.nodeName === node
    ? null
    : `can only ${verb} ResourceSlice with the same NodeName as the requesting node`;
}

/** Returns the error if a kubelet requests a client or serving certificate for another node. */
function requestProblem({ operation, object }: AdmissionAttributes, node: string): string | null {
  if (operation !== 'CREATE') return null;
  const { signerName = '', request = '' } = (object as CertificateSigningRequest).spec;
  if (!nodeSigners.has(signerName)) return null;
  const subject = subjectOf(request);
  if (subject === null) return 'unable to parse csr: PEM block type must be CERTIFICATE REQUEST';
  const wanted = `system:node:${node}`;
  return subject.commonName === wanted ? null : `can only create a node CSR with CN=${wanted}`;
}

function claimProblem({ object, oldObject }: AdmissionAttributes, node: string): string | null {
  if (equalSemantic(fixedPartOfClaim(object), fixedPartOfClaim(oldObject))) return null;
  return `node ${quoted(node)} is not allowed to update fields other than status.quantity and status.conditions`;
}

/** Returns a claim without the fields that a kubelet may change. */
function fixedPartOfClaim(claim: AnyObject | null): unknown {
  const without = (fields: object | undefined, names: ReadonlySet<string>): object =>
    Object.fromEntries(Object.entries(fields ?? {}).filter(([name]) => !names.has(name)));
  return {
    ...claim,
    metadata: without(claim?.metadata, versionFields),
    status: without(claim?.status as object | undefined, sizeFields),
  };
}

function* podProblem(
  environment: AdmissionEnvironment,
  { operation, subresource, object, oldObject, namespace, name }: AdmissionAttributes,
  node: string,
): Flow<string | null> {
  if (subresource === 'eviction') {
    const pod = yield* readThrough(environment, pods, namespace, name);
    const isOwn = pod === undefined || nodeNameOf(pod) === node;
    return isOwn ? null : `node ${node} can only evict pods with spec.nodeName set to itself`;
  }
  if (subresource !== '' && subresource !== 'status') return `unexpected pod subresource ${quoted(subresource)}`;
  const only = 'pods with spec.nodeName set to itself';
  if (operation === 'CREATE') return newPodProblem(object as Pod, node);
  if (nodeNameOf(oldObject) === node) {
    if (operation === 'DELETE') return null;
    if (subresource === 'status') return statusProblem(object, oldObject, node);
  }
  if (operation === 'DELETE') return `node ${quoted(node)} can only delete ${only}`;
  if (subresource === 'status') return `node ${quoted(node)} can only update pod status for ${only}`;
  return `unexpected operation ${quoted(operation)}`;
}

function statusProblem(next: AnyObject | null, old: AnyObject | null, node: string): string | null {
  const [after, before] = [next, old].map((pod) => (pod?.status ?? {}) as PodClaimStatus) as [
    PodClaimStatus,
    PodClaimStatus,
  ];
  const subject = `node ${quoted(node)} cannot update`;
  if (!equalSemantic(next?.metadata.labels ?? {}, old?.metadata.labels ?? {}))
    return `${subject} labels through pod status`;
  // Kubernetes spells the message in this way.
  if (!equalSemantic(after.resourceClaimStatuses, before.resourceClaimStatuses)) {
    return `${subject} resource claim statues`;
  }
  const isSame = equalSemantic(after.extendedResourceClaimStatus, before.extendedResourceClaimStatus);
  return isSame ? null : `${subject} extended resource claim status`;
}

/**
 * Returns the error of a new pod. A kubelet may create only mirror pods of its static pods, and these must not refer to
 * other objects.
 */
function newPodProblem(pod: Pod, node: string): string | null {
  const subject = `node ${quoted(node)}`;
  if (annotationsOf(pod)[mirrorAnnotation] === undefined) {
    return `pod does not have ${quoted(mirrorAnnotation)} annotation, ${subject} can only create mirror pods`;
  }
  if (pod.spec.nodeName !== node) return `${subject} can only create pods with spec.nodeName set to itself`;
  const { secrets, configMaps, claims } = referencesOf(pod);
  const named: Readonly<Record<string, boolean>> = {
    'a service account': (pod.spec.serviceAccountName ?? '') !== '',
    secrets: secrets.size > 0,
    configmaps: configMaps.size > 0,
    persistentvolumeclaims: claims.size > 0,
    resourceclaims: (pod.spec.resourceClaims ?? []).length > 0,
  };
  const found = Object.keys(named).find((what) => named[what]);
  return found === undefined ? null : `${subject} can not create pods that reference ${found}`;
}

function nodeProblem({ operation, object, oldObject, name }: AdmissionAttributes, node: string): string | null {
  if (name !== node) return `node ${quoted(node)} is not allowed to modify node ${quoted(name)}`;
  if (object === null) return null;
  const labels = foreignLabels(labelsOf(object), oldObject === null ? {} : labelsOf(oldObject));
  if (operation === 'CREATE') {
    const list = labels.join(', ');
    return list === '' ? null : `node ${quoted(node)} is not allowed to set the following labels: ${list}`;
  }
  const subject = `node ${quoted(node)} is not allowed to modify`;
  if (!equalSemantic(taintsOf(object), taintsOf(oldObject))) return `${subject} taints`;
  // If a node had an owner that does not exist, the garbage collector would delete the node. The kubelet would then
  // register the node again, without its taints.
  if (!equalSemantic(object.metadata.ownerReferences, oldObject?.metadata.ownerReferences)) {
    return `${subject} ownerReferences`;
  }
  return labels.length === 0 ? null : `is not allowed to modify labels: ${labels.join(', ')}`;
}

/** Returns the changed labels that a kubelet may not set, sorted. */
function foreignLabels(next: StringMap, old: StringMap): readonly string[] {
  const keys = [...new Set([...Object.keys(next), ...Object.keys(old)])].sort();
  return keys.filter((key) => next[key] !== old[key] && !isOfKubelet(key));
}

function isOfKubelet(key: string): boolean {
  const domain = key.includes('/') ? key.slice(0, key.indexOf('/')) : '';
  const isWithin = (outer: string): boolean => domain === outer || domain.endsWith(`.${outer}`);
  if (isWithin('node-restriction.kubernetes.io')) return false;
  if (!isWithin('kubernetes.io') && !isWithin('k8s.io')) return true;
  return kubeletLabels.has(key) || isWithin('kubelet.kubernetes.io') || isWithin('node.kubernetes.io');
}

interface PodClaimStatus {
  readonly resourceClaimStatuses?: unknown;
  readonly extendedResourceClaimStatus?: unknown;
}

interface TokenSpec {
  readonly audiences?: readonly string[];
  readonly boundObjectRef?: {
    readonly apiVersion?: string;
    readonly kind?: string;
    readonly name?: string;
    readonly uid?: string;
  };
}

function* tokenProblem(
  environment: AdmissionEnvironment,
  attributes: AdmissionAttributes,
  node: string,
): Flow<string | null> {
  const { object, namespace } = attributes;
  const {
    apiVersion = '',
    kind = '',
    name = '',
    uid = '',
  } = (object?.spec as TokenSpec | undefined)?.boundObjectRef ?? {};
  if (apiVersion !== 'v1' || kind !== 'Pod' || name === '') return 'node requested token not bound to a pod';
  if (uid === '') return 'node requested token with a pod binding without a uid';
  const pod = yield* readThrough(environment, pods, namespace, name);
  if (pod === undefined) return `pod ${quoted(name)} not found`;
  if (uidOf(pod) !== uid) {
    return `the UID in the bound object reference (${uid}) does not match the UID in record. The object might have been deleted and then recreated`;
  }
  if (nodeNameOf(pod) !== node) return 'node requested token bound to a pod scheduled on a different node';
  return yield* audienceProblem(environment, attributes, pod as Pod);
}

function nodeNameOf(pod: AnyObject | null): string {
  return (pod as Pod | null)?.spec.nodeName ?? '';
}

function taintsOf(node: AnyObject | null): unknown {
  return (node?.spec as { readonly taints?: unknown } | undefined)?.taints ?? [];
}
