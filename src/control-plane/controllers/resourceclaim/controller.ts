/**
 * Creates ResourceClaims for pods from templates, and releases devices that pods no longer need. Keys are
 * `pod/NAMESPACE/NAME` and `claim/NAMESPACE/NAME`. Pods are watched only if the cluster has claims or templates.
 * Models kubernetes pkg/controller/resourceclaim.
 */

import type { IndexFunction } from '../../../kubernetes/api/object-index.ts';
import { controllerOf, type KubeObject, namespaceOf, objectKey } from '../../../kubernetes/api/object-meta.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import { claimNamesOf, hasDeviceClaims } from '../../../kubernetes/kinds/resourceclaim/pod-claim.ts';
import type {
  AllocatedDevice,
  ResourceClaim,
  ResourceClaimTemplate,
} from '../../../kubernetes/kinds/resourceclaim/types.ts';
import type { ResourceSlice } from '../../../kubernetes/kinds/resourceslice/types.ts';
import { anyChangeOf, type CacheChange, type Caches, type Controller, sidesOf } from '../controller.ts';
import {
  podResource,
  resourceClaimResource,
  resourceClaimTemplateResource,
  resourceSliceResource,
} from '../resources.ts';
import { type ClaimMemory, type ClaimObserved, isPodDone, reconcileClaim } from './claim.ts';
import { taintsOf } from './eviction.ts';
import { reconcilePod } from './pod.ts';

export interface ResourceClaimKinds {
  readonly claims: ResourceClaim;
  readonly templates: ResourceClaimTemplate;
}

/** Caches that exist only when they are needed. */
interface LaterKinds {
  readonly pods: Pod;
  readonly slices: ResourceSlice;
}
type Later = Partial<Caches<LaterKinds>>;

/** The facts for the reconcile of a pod or a claim. */
export type ResourceClaimObserved =
  | {
      readonly type: 'pod';
      readonly pod: Pod;
      readonly templates: ReadonlyMap<string, ResourceClaimTemplate>;
      /** The claims that the pod names or owns, by name. */
      readonly claims: ReadonlyMap<string, ResourceClaim>;
    }
  | ({ readonly type: 'claim' } & ClaimObserved);

const byUse: IndexFunction<Pod> = (pod) => claimNamesOf(pod).map((name) => `${namespaceOf(pod)}/${name}`);
const byTemplate: IndexFunction<Pod> = (pod) =>
  (pod.spec.resourceClaims ?? []).flatMap(({ resourceClaimTemplateName: name }) =>
    name === undefined ? [] : [`${namespaceOf(pod)}/${name}`],
  );
const byOwner: IndexFunction<ResourceClaim> = (claim) => {
  const owner = controllerOf(claim);
  return owner?.kind === 'Pod' ? [owner.uid] : [];
};
const devicesOf = ({ status }: ResourceClaim): readonly AllocatedDevice[] => status?.allocation?.devices?.results ?? [];
const poolsOf: IndexFunction<ResourceClaim> = (claim) => [
  ...new Set(devicesOf(claim).map(({ driver, pool }) => `${driver}/${pool}`)),
];
const poolOf = ({ spec }: ResourceSlice): string => `${spec.driver}/${spec.pool.name}`;

export const resourceClaimController: Controller<ResourceClaimKinds, ResourceClaimObserved, ClaimMemory> = {
  name: 'resourceclaim-controller',
  watches: {
    claims: { resource: resourceClaimResource, output: 'object', indexes: { owner: byOwner, pool: poolsOf } },
    templates: { resource: resourceClaimTemplateResource, output: 'object', indexes: {} },
  },
  dynamic: {
    groupsOf: anyChangeOf('claims', 'templates'),
    watches({ claims, templates, pods }) {
      // Once the watch of pods exists, it stays, because claims are created and deleted with their pods.
      if (pods === undefined && (claims?.size ?? 0) + (templates?.size ?? 0) === 0) return {};
      const indexes = { use: byUse, template: byTemplate };
      return {
        pods: { resource: podResource, output: 'object', indexes, keep: withDeviceClaimsOnly },
        slices: {
          resource: resourceSliceResource,
          output: 'object',
          indexes: { pool: (slice: ResourceSlice) => [poolOf(slice)] },
          keep: withTaintsOnly,
        },
      };
    },
  },
  remember: () => ({ deallocated: new Set() }),
  keys: concernedKeys,
  observe,
  reconcile: (observed, context) =>
    observed.type === 'pod' ? reconcilePod(observed, context) : reconcileClaim(observed, context),
};

function podKey(pod: KubeObject): string {
  return `pod/${objectKey(pod)}`;
}

function concernedKeys(
  change: CacheChange<ResourceClaimKinds & LaterKinds>,
  caches: Caches<ResourceClaimKinds>,
): readonly string[] {
  const { pods } = caches as Later;
  const [latest] = sidesOf(change);
  if (latest === undefined) return [];
  const key = objectKey(latest);
  if (change.cache === 'slices') {
    const pools = sidesOf(change).slice(0, 1).map(poolOf);
    return pools.flatMap((pool) => caches.claims.by('pool', pool)).map((claim) => `claim/${objectKey(claim)}`);
  }
  if (change.cache === 'templates') return (pods?.by('template', key) ?? []).map(podKey);
  if (change.cache === 'claims') {
    const owner = controllerOf(latest);
    const owned = owner?.kind === 'Pod' ? [`pod/${namespaceOf(latest)}/${owner.name}`] : [];
    const users = (pods?.by('use', key) ?? []).map(podKey);
    return [...new Set([`claim/${key}`, ...owned, ...users])];
  }
  const [pod] = sidesOf(change);
  if (pod === undefined || !hasDeviceClaims(pod)) return [];
  const isOver = change.object === null || isPodDone(pod);
  const owned = isOver ? caches.claims.by('owner', pod.metadata.uid ?? '').map(objectKey) : [];
  const used = isOver ? byUse(pod) : [];
  return [podKey(pod), ...new Set([...used, ...owned].map((name) => `claim/${name}`))];
}

function observe(key: string, caches: Caches<ResourceClaimKinds>): ResourceClaimObserved | null {
  const { pods, slices } = caches as Later;
  const [type, namespace, name] = key.split('/');
  const label = `${namespace}/${name}`;
  if (type === 'claim') {
    const claim = caches.claims.get(label);
    if (claim === undefined) return null;
    const own = poolsOf(claim).flatMap((pool) => slices?.by('pool', pool) ?? []);
    return { type: 'claim', claim, pods: podsOf(claim, pods), taints: taintsOf(devicesOf(claim), own) };
  }
  const pod = pods?.get(label);
  if (pod?.spec.resourceClaims === undefined) return null;
  const named = claimNamesOf(pod).flatMap((each) => caches.claims.get(`${namespace}/${each}`) ?? []);
  const claims = [...caches.claims.by('owner', pod.metadata.uid ?? ''), ...named];
  const templates = byTemplate(pod).flatMap((each) => caches.templates.get(each) ?? []);
  return { type: 'pod', pod, templates: byName(templates), claims: byName(claims) };
}

/** Returns the pods that a claim is reserved for, and its owner, if they exist. */
function podsOf(claim: ResourceClaim, pods: Later['pods']): ReadonlyMap<string, Pod> {
  const owner = controllerOf(claim);
  const names = (claim.status?.reservedFor ?? []).map(({ name }) => name);
  if (owner?.kind === 'Pod') names.push(owner.name);
  return byName(names.flatMap((name) => pods?.get(`${namespaceOf(claim)}/${name}`) ?? []));
}

function byName<T extends KubeObject>(objects: readonly T[]): ReadonlyMap<string, T> {
  return new Map(objects.map((object) => [object.metadata.name ?? '', object]));
}

/** Returns the part of a ResourceSlice that the cache keeps: devices with taints. */
function withTaintsOnly({ apiVersion, kind, metadata, spec }: ResourceSlice): ResourceSlice {
  const devices = (spec.devices ?? []).filter(({ taints = [] }) => taints.length > 0);
  return {
    apiVersion,
    kind,
    metadata: { name: metadata.name ?? '', resourceVersion: metadata.resourceVersion ?? '' },
    spec: {
      driver: spec.driver,
      pool: spec.pool,
      devices: devices.map(({ name, taints }) => ({ name, taints: taints ?? [] })),
    },
  };
}

/**
 * Returns the part of a pod that the cache keeps. Pods without claims for devices are kept with little more than their
 * name.
 */
export function withDeviceClaimsOnly(pod: Pod): Pod {
  const { apiVersion, kind, metadata, spec, status } = pod;
  const { nodeName, resourceClaims } = spec;
  const { name, namespace, uid, resourceVersion, deletionTimestamp } = metadata;
  return {
    apiVersion,
    kind,
    metadata: {
      name: name ?? '',
      namespace: namespace ?? '',
      uid: uid ?? '',
      resourceVersion: resourceVersion ?? '',
      ...(deletionTimestamp === undefined ? {} : { deletionTimestamp }),
    },
    spec: {
      containers: [],
      ...(nodeName === undefined ? {} : { nodeName }),
      ...(resourceClaims === undefined ? {} : { resourceClaims }),
    },
    ...(hasDeviceClaims(pod) ? { status: claimStatusOf(status) } : {}),
  };
}

function claimStatusOf(status: NonNullable<Pod['status']> = {}): NonNullable<Pod['status']> {
  const { phase, resourceClaimStatuses, extendedResourceClaimStatus } = status;
  return {
    ...(phase === undefined ? {} : { phase }),
    ...(resourceClaimStatuses === undefined ? {} : { resourceClaimStatuses }),
    ...(extendedResourceClaimStatus === undefined ? {} : { extendedResourceClaimStatus }),
  };
}
