/**
 * Drops the fields of features that are off in a kube-apiserver 1.36 with default settings. An object that already has
 * such a field keeps it, and can change it. Models the DropDisabledFields functions of kubernetes pkg/api and
 * pkg/registry, and the defaults in pkg/features/kube_features.go.
 */

import { isJsonObject, type Json, type JsonObject } from '../api/json/json.ts';
import type { AnyObject } from '../api/object-meta.ts';
import { treeOf } from '../api/object-tree.ts';
import type { ResourceInfo } from './registry.ts';

/** The path of a field. `*` stands for all items of a list and all values of a map. */
type Path = readonly string[];

interface Feature {
  readonly paths: readonly Path[];
  /** Whether the struct that contained the field is also dropped if it has become empty. */
  readonly dropsEmpty?: boolean;
}

const containerLists = ['containers', 'initContainers', 'ephemeralContainers'];

const podSpecFeatures: readonly Feature[] = [
  // ContainerStopSignals
  { paths: containerLists.map((list) => [list, '*', 'lifecycle', 'stopSignal']), dropsEmpty: true },
  // ClusterTrustBundleProjection
  { paths: [['volumes', '*', 'projected', 'sources', '*', 'clusterTrustBundle']] },
  // PodCertificateRequest
  { paths: [['volumes', '*', 'projected', 'sources', '*', 'podCertificate']] },
  // GenericWorkload
  { paths: [['schedulingGroup']] },
];

const podStatusFeatures: readonly Feature[] = [
  // DRANodeAllocatableResources
  { paths: [['status', 'nodeAllocatableResourceClaimStatuses']] },
  // ImageVolumeWithDigest
  {
    paths: ['containerStatuses', 'initContainerStatuses', 'ephemeralContainerStatuses'].map((list) => {
      return ['status', list, '*', 'volumeMounts', '*', 'volumeStatus'];
    }),
  },
];

const features: Readonly<Record<string, readonly Feature[]>> = {
  '/pods': [...podSpecIn('spec'), ...podStatusFeatures],
  '/podtemplates': podSpecIn('template', 'spec'),
  '/replicationcontrollers': podSpecIn('spec', 'template', 'spec'),
  'apps/deployments': podSpecIn('spec', 'template', 'spec'),
  'apps/replicasets': podSpecIn('spec', 'template', 'spec'),
  'apps/daemonsets': podSpecIn('spec', 'template', 'spec'),
  'apps/statefulsets': [
    ...podSpecIn('spec', 'template', 'spec'),
    // MaxUnavailableStatefulSet
    { paths: [['spec', 'updateStrategy', 'rollingUpdate', 'maxUnavailable']] },
  ],
  'batch/jobs': podSpecIn('spec', 'template', 'spec'),
  'batch/cronjobs': podSpecIn('spec', 'jobTemplate', 'spec', 'template', 'spec'),
  // CoordinatedLeaderElection
  'coordination.k8s.io/leases': [{ paths: [['spec', 'strategy']] }, { paths: [['spec', 'preferredHolder']] }],
  // VolumeLimitScaling
  'storage.k8s.io/csidrivers': [{ paths: [['spec', 'preventPodSchedulingIfMissing']] }],
  'resource.k8s.io/resourceslices': [
    // DRANodeAllocatableResources
    { paths: [['spec', 'devices', '*', 'nodeAllocatableResourceMappings']] },
    // DRAListTypeAttributes
    {
      paths: ['bools', 'ints', 'strings', 'versions'].map((name) => ['spec', 'devices', '*', 'attributes', '*', name]),
    },
  ],
};

function podSpecIn(...place: Path): readonly Feature[] {
  return podSpecFeatures.map((feature) => ({ ...feature, paths: feature.paths.map((path) => [...place, ...path]) }));
}

/** Drops the fields that `old` does not have either. `old` is null for a new object. Changes `object`. */
export function dropDisabledFields({ group, resource }: ResourceInfo, object: AnyObject, old: AnyObject | null): void {
  for (const { paths, dropsEmpty = false } of features[`${group}/${resource}`] ?? []) {
    const used = paths.filter((path) => holdersOf(object, path).length > 0);
    if (used.length === 0 || (old !== null && paths.some((path) => holdersOf(old, path).length > 0))) continue;
    for (const path of used) {
      const name = path.at(-1) as string;
      for (const holder of holdersOf(object, path)) delete holder[name];
      if (dropsEmpty) dropEmpty(object, path.slice(0, -1));
    }
  }
}

function dropEmpty(object: AnyObject, path: Path): void {
  const name = path.at(-1) as string;
  for (const holder of holdersOf(object, path)) {
    if (Object.keys(holder[name] as JsonObject).length === 0) delete holder[name];
  }
}

/** Returns the structs that have the field at the end of the path. */
function holdersOf(object: AnyObject, path: Path): readonly JsonObject[] {
  const holders: JsonObject[] = [];
  collectHolders(treeOf(object), path, 0, holders);
  return holders;
}

function collectHolders(value: Json | undefined, path: Path, depth: number, holders: JsonObject[]): void {
  if (typeof value !== 'object' || value === null) return;
  const name = path[depth] as string;
  if (name === '*') for (const item of Object.values(value)) collectHolders(item, path, depth + 1, holders);
  else if (!isJsonObject(value)) return;
  else if (depth < path.length - 1) collectHolders(value[name], path, depth + 1, holders);
  else if ((value[name] ?? null) !== null) holders.push(value);
}
