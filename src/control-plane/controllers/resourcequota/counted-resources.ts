/**
 * Finds the resources whose objects a ResourceQuota counts, so that the quota controller can watch them. For example,
 * `count/deployments.apps` in `spec.hard` needs a watch of Deployments.
 */
import type { GroupResource } from '../../../kubernetes/api/group-version.ts';
import type { KubeObject } from '../../../kubernetes/api/object-meta.ts';
import { devicesSuffix } from '../../../kubernetes/kinds/resourcequota/device-usage.ts';
import type { ResourceQuota } from '../../../kubernetes/kinds/resourcequota/types.ts';
import { persistentVolumeClaimResource, podResource, resourceQuotaResource, serviceResource } from '../resources.ts';

/** The resources that are always watched, by the name of their cache. */
export const fixedCaches: Readonly<Record<string, GroupResource>> = {
  quotas: resourceQuotaResource,
  pods: podResource,
  services: serviceResource,
  claims: persistentVolumeClaimResource,
};

const countPrefix = 'count/';
/** ResourceClaims are also counted by their devices. */
export const deviceClaims = 'resourceclaims.resource.k8s.io';
/** Resources that can be counted without the prefix `count/`, too. */
const bareCounts: ReadonlySet<string> = new Set(['secrets', 'configmaps', 'replicationcontrollers']);
const isFixed = ({ group, resource }: GroupResource): boolean =>
  Object.values(fixedCaches).some((each) => each.group === group && each.resource === resource);

/** Returns the name of the resource as it follows `count/`; empty if a resource that is always watched is counted. */
function countedBy(name: string): string {
  if (name.startsWith(countPrefix)) return name.slice(countPrefix.length);
  if (name.endsWith(devicesSuffix)) return deviceClaims;
  return bareCounts.has(name) ? name : '';
}

/** Returns the resources whose objects quotas count, without those that are always watched. */
export function countedResources(quotas: Iterable<KubeObject>): readonly GroupResource[] {
  const found = new Map<string, GroupResource>();
  for (const quota of quotas) {
    for (const name of Object.keys((quota as ResourceQuota).spec?.hard ?? {})) {
      const text = countedBy(name);
      if (text === '') continue;
      const [resource = '', ...group] = text.split('.');
      const named = { group: group.join('.'), resource };
      if (!isFixed(named)) found.set(text, named);
    }
  }
  return [...found.values()];
}
