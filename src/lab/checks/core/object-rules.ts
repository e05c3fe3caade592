/**
 * Rules of the convergence check for deleted objects and their dependents, and for objects that are derived from pods,
 * such as Endpoints. Each rule gets a snapshot of the cluster and returns the work that its controller has left undone,
 * or null.
 */

import {
  finalizersOf,
  generationOf,
  hasFinalizer,
  isBeingDeleted,
  type KubeObject,
  nameOf,
  namespaceOf,
  objectKey,
  ownerReferencesOf,
  uidOf,
} from '../../../kubernetes/api/object-meta.ts';
import type { Endpoints } from '../../../kubernetes/kinds/endpoints/types.ts';
import type { EndpointSlice } from '../../../kubernetes/kinds/endpointslice/types.ts';
import type { PersistentVolume } from '../../../kubernetes/kinds/persistentvolume/types.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { PodDisruptionBudget } from '../../../kubernetes/kinds/poddisruptionbudget/strategy.ts';
import { builtInRegistry } from '../../../kubernetes/kinds/registry.ts';
import type { Service } from '../../../kubernetes/kinds/service/types.ts';
import type { VolumeAttachment } from '../../../kubernetes/kinds/volumeattachment/strategy.ts';
import { type ClusterState, countProblem, isActive, isReady, kindOf, type Rule } from './cluster-state.ts';

/** An Endpoints object is cut off at this size. */
const endpointsMax = 1_000;

export const deletionRules: readonly Rule[] = [
  { kind: '*', component: 'garbage-collector', check: garbageProblem },
  { kind: '*', component: 'garbage-collector', check: propagationProblem },
  { kind: 'Namespace', component: 'namespace-controller', check: namespaceProblem },
  { kind: 'PersistentVolumeClaim', component: 'persistentvolumeclaim-protection', check: protectionProblem },
  { kind: 'PersistentVolume', component: 'persistentvolume-binder', check: releaseProblem },
  { kind: 'PersistentVolume', component: 'persistentvolume-provisioner', check: reclaimProblem },
];

export const followerRules: readonly Rule[] = [
  { kind: 'Service', component: 'endpointslice-controller', check: sliceProblem },
  { kind: 'Service', component: 'endpoint-controller', check: endpointsProblem },
  { kind: 'storage.k8s.io/VolumeAttachment', component: 'attachdetach-controller', check: attachmentProblem },
  { kind: 'policy/PodDisruptionBudget', component: 'disruption-controller', check: budgetProblem },
];

/** An owner of a kind that the cluster does not serve cannot be looked up, and neither can one in no namespace. */
function garbageProblem(object: KubeObject, state: ClusterState): string | null {
  const owners = ownerReferencesOf(object);
  if (owners.length === 0 || isBeingDeleted(object) || namespaceOf(object) === '' || object.kind === 'Event')
    return null;
  const isGone = ({ uid, apiVersion, kind }: (typeof owners)[number]): boolean => {
    const [version = '', group = ''] = apiVersion.split('/').toReversed();
    const verbs = builtInRegistry().kind({ group, version, kind })?.verbs ?? [];
    const isServed =
      verbs.includes('watch') || state.all(kindOf({ apiVersion, kind })).some((each) => each.apiVersion === apiVersion);
    return state.withUid(uid) === undefined && isServed;
  };
  return owners.every(isGone) ? `outlives its owner ${owners[0]?.name}` : null;
}

function propagationProblem(object: KubeObject, state: ClusterState): string | null {
  if (!isBeingDeleted(object)) return null;
  if (hasFinalizer(object, 'orphan')) return 'keeps the finalizer orphan';
  if (!hasFinalizer(object, 'foregroundDeletion')) return null;
  return state.dependents(object).some(isBeingDeleted) ? null : 'is stuck in foreground deletion';
}

function namespaceProblem(
  namespace: KubeObject & { spec?: { finalizers?: string[] } },
  state: ClusterState,
): string | null {
  if (!isBeingDeleted(namespace) || !namespace.spec?.finalizers?.includes('kubernetes')) return null;
  const hasExtensions = state.all<KubeObject & { spec?: { service?: object } }>('apiregistration.k8s.io/APIService');
  const waits = state.all('*').some((each) => namespaceOf(each) === nameOf(namespace) && isBeingDeleted(each));
  return waits || hasExtensions.some(({ spec }) => spec?.service) ? null : 'is stuck terminating';
}

function protectionProblem(claim: KubeObject, state: ClusterState): string | null {
  if (!isBeingDeleted(claim) || !finalizersOf(claim).includes('kubernetes.io/pvc-protection')) return null;
  const uses = ({ spec }: Pod): boolean =>
    spec.volumes?.some((volume) => volume.ephemeral || volume.persistentVolumeClaim?.claimName === nameOf(claim)) ??
    false;
  return state.beside<Pod>(claim, 'Pod').some(uses) ? null : 'is stuck terminating, although no pod uses it';
}

function releaseProblem({ spec, status }: PersistentVolume, state: ClusterState): string | null {
  const { uid } = spec?.claimRef ?? {};
  return status?.phase === 'Bound' && uid && state.withUid(uid) === undefined
    ? 'is bound to a claim that is gone'
    : null;
}

function reclaimProblem(volume: PersistentVolume, state: ClusterState): string | null {
  const { spec, status } = volume;
  const isOurs = nameOf(volume) === `pvc-${spec?.claimRef?.uid}` && spec?.storageClassName === 'cloud';
  const isDue = isOurs && status?.phase === 'Released' && spec.persistentVolumeReclaimPolicy === 'Delete';
  const isAttached = state
    .all<KubeObject & { spec: { source: { persistentVolumeName?: string } } }>('storage.k8s.io/VolumeAttachment')
    .some((each) => each.spec.source.persistentVolumeName === nameOf(volume));
  return isDue && !isAttached && !isBeingDeleted(volume) ? 'outlives its claim' : null;
}

function attachmentProblem(attachment: KubeObject & VolumeAttachment, state: ClusterState): string | null {
  const { nodeName, source } = attachment.spec;
  const volume = state.get<PersistentVolume>('PersistentVolume', source.persistentVolumeName ?? '');
  if (volume?.spec?.storageClassName !== 'cloud' || state.healthOf(nodeName) !== 'live') return null;
  const claim = volume.spec.claimRef?.name;
  const uses = (pod: Pod): boolean =>
    pod.spec.volumes?.some(
      ({ name, persistentVolumeClaim }) => (persistentVolumeClaim?.claimName ?? `${nameOf(pod)}-${name}`) === claim,
    ) ?? false;
  return state.podsOn(nodeName).some(uses) ? null : `stays attached to ${nodeName}, where no pod uses it`;
}

function sliceProblem(service: Service, state: ClusterState): string | null {
  const slices = state.controlled<EndpointSlice>(service, 'discovery.k8s.io/EndpointSlice');
  const all = slices.flatMap(({ endpoints }) => endpoints ?? []);
  const isOutdated = ({ targetRef, addresses }: (typeof all)[number]): boolean =>
    addresses[0] !== (state.withUid(targetRef?.uid) as Pod | undefined)?.status?.podIP;
  const ready = all.filter((endpoint) => endpoint.conditions?.ready || isOutdated(endpoint));
  const listed = ready.map((each) => (isOutdated(each) ? {} : each));
  return readyProblem(service, listed, 'EndpointSlices', state);
}

function endpointsProblem(service: Service, state: ClusterState): string | null {
  const subsets = state.get<Endpoints>('Endpoints', objectKey(service))?.subsets ?? [];
  const listed = subsets.flatMap(({ addresses = [] }) => addresses);
  return readyProblem(service, listed, 'Endpoints', state);
}

/** Compares the ready endpoints of a usual Service with its pods. */
function readyProblem(
  service: Service,
  endpoints: readonly { readonly targetRef?: { readonly uid?: string } }[],
  where: string,
  state: ClusterState,
): string | null {
  const { selector, type, ipFamilies = [], publishNotReadyAddresses, ports = [] } = service.spec ?? {};
  if (!selector || type === 'ExternalName' || publishNotReadyAddresses || isBeingDeleted(service)) return null;
  if (ipFamilies.join() !== 'IPv4' || ports.some(({ targetPort }) => typeof targetPort === 'string')) return null;
  const pods = state.selectedBy(service, { matchLabels: selector });
  if (pods.length > endpointsMax || pods.some(({ spec }) => spec.nodeName && !state.get('Node', spec.nodeName)))
    return null;
  const ready = pods.filter((pod) => isActive(pod) && isReady(pod) && pod.status?.podIP);
  const listed = new Set(endpoints.map(({ targetRef }) => targetRef?.uid));
  const missing = ready.find((pod) => !listed.has(uidOf(pod)));
  if (missing !== undefined) return `lacks ${nameOf(missing)} in its ${where}`;
  return listed.size === ready.length ? null : `has a pod in its ${where} that is not ready, or has another address`;
}

/** A budget whose pods have no known number, or lose their controller, keeps its old status. */
function budgetProblem(budget: PodDisruptionBudget, state: ClusterState): string | null {
  const pods = state.selectedBy(budget, budget.spec?.selector);
  const isCounted = (pod: Pod): boolean =>
    ['ReplicaSet', 'StatefulSet'].includes(state.withUid(ownerReferencesOf(pod)[0]?.uid)?.kind ?? '');
  const { disruptedPods = {}, conditions = [] } = budget.status ?? {};
  if (!pods.every(isCounted) || conditions.some(({ reason }) => reason === 'SyncFailed')) return null;
  // An eviction that was granted, and whose deletion then failed, counts as done for two minutes.
  const healthy = pods.filter(
    (pod) => isReady(pod) && !isBeingDeleted(pod) && !Object.hasOwn(disruptedPods, nameOf(pod)),
  );
  return countProblem(budget.status, { observedGeneration: generationOf(budget), currentHealthy: healthy.length });
}
