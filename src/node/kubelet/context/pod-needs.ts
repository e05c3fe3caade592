/**
 * Finds the API objects that a kubelet must watch to run a pod, such as its ConfigMaps, Secrets, PersistentVolumeClaims
 * and Services. Each of these is a *need*, which the kubelet registers in its object cache.
 */
import { namespaceOf } from '../../../kubernetes/api/object-meta.ts';
import type { PersistentVolume } from '../../../kubernetes/kinds/persistentvolume/types.ts';
import type { PersistentVolumeClaim } from '../../../kubernetes/kinds/persistentvolumeclaim/types.ts';
import { referencesOf } from '../../../kubernetes/kinds/pod/references.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import { neededClaimsOf } from './device-claims.ts';
import { keyOfNeed, type NeededResource, type ObjectNeed, type ObjectSource } from './object-cache.ts';

/** The namespace of the service `kubernetes`, whose address every container gets in its environment. */
export const masterNamespace = 'default';

/**
 * Returns each need once. A claim names its volume, and a volume its driver, so there are more needs when these are
 * found in `objects`.
 */
export function needsOf(pod: Pod, objects: ObjectSource): readonly ObjectNeed[] {
  const namespace = namespaceOf(pod);
  const needs = new Map<string, ObjectNeed>();
  const add = (resource: NeededResource, name: string | undefined, within = namespace): void => {
    if (name === undefined || name === '') return;
    const need = { resource, namespace: within, name };
    needs.set(keyOfNeed(need), need);
  };
  const { configMaps, secrets, claims } = referencesOf(pod);
  for (const name of configMaps) add('configmaps', name);
  for (const name of secrets) add('secrets', name);
  for (const claim of claims) {
    add('persistentvolumeclaims', claim);
    const found = objects.find<PersistentVolumeClaim>('persistentvolumeclaims', namespace, claim);
    const volumeName = found?.spec.volumeName;
    add('persistentvolumes', volumeName, '');
    if (volumeName === undefined) continue;
    const volume = objects.find<PersistentVolume>('persistentvolumes', '', volumeName);
    add('csidrivers', volume?.spec?.csi?.driver, '');
  }
  for (const claim of neededClaimsOf(pod)) add('resourceclaims', claim);
  const linked = pod.spec.enableServiceLinks === false ? [masterNamespace] : [masterNamespace, namespace];
  for (const each of linked) needs.set(`services/${each}`, { resource: 'services', namespace: each, name: '' });
  return [...needs.values()];
}
