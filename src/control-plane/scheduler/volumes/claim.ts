/**
 * Sorts a pod's PersistentVolumeClaims by their binding state, for the scheduler's volume plugins. Models kubernetes
 * component-helpers/storage/volume and plugins/volumebinding/binder.go.
 */

import { nameOf, namespaceOf } from '../../../kubernetes/api/object-meta.ts';
import { compareQuantities } from '../../../kubernetes/api/quantity.ts';
import { bindCompletedAnnotation, classNameOf, sizeOf } from '../../../kubernetes/kinds/persistentvolume/matching.ts';
import type { PersistentVolume } from '../../../kubernetes/kinds/persistentvolume/types.ts';
import type { PersistentVolumeClaim } from '../../../kubernetes/kinds/persistentvolumeclaim/types.ts';
import { selectedNodes } from '../../../kubernetes/kinds/pod/node-selector.ts';
import type { Storage } from '../listers.ts';
import type { NodeInfo } from '../node-info.ts';
import type { PodInfo } from '../pod-info.ts';

/** The existing claims of a pod, by their state. */
export interface PodClaims {
  readonly bound: readonly PersistentVolumeClaim[];
  /**
   * Claims that are bound when their pod is scheduled. Smaller ones come first, so that they do not take large volumes.
   */
  readonly delayed: readonly PersistentVolumeClaim[];
  /** Unbound claims that the volume binder binds without waiting for a pod. */
  readonly immediate: readonly PersistentVolumeClaim[];
}

export function claimKey(claim: PersistentVolumeClaim): string {
  return `${namespaceOf(claim)}/${nameOf(claim)}`;
}

export function isBound({ metadata, spec, status }: PersistentVolumeClaim): boolean {
  if ((spec?.volumeName ?? '') === '') return false;
  return metadata.annotations?.[bindCompletedAnnotation] !== undefined || status?.phase === 'Bound';
}

/** Returns the existing claims of a pod, by their state. */
export function claimsOfPod(pod: PodInfo, storage: Storage): PodClaims {
  const bound: PersistentVolumeClaim[] = [];
  const delayed: PersistentVolumeClaim[] = [];
  const immediate: PersistentVolumeClaim[] = [];
  for (const name of pod.claims) {
    const claim = storage.claim(pod.namespace, name);
    if (claim === undefined) continue;
    const waits = storage.storageClass(classNameOf(claim))?.volumeBindingMode === 'WaitForFirstConsumer';
    if (isBound(claim)) bound.push(claim);
    else if (waits && (claim.spec?.volumeName ?? '') === '') delayed.push(claim);
    else immediate.push(claim);
  }
  delayed.sort((left, right) => compareQuantities(sizeOf(left), sizeOf(right)));
  return { bound, delayed, immediate };
}

/** Tells whether a volume can be used on a node. */
export function isReachable(volume: PersistentVolume, node: NodeInfo): boolean {
  return selectedNodes(volume.spec?.nodeAffinity?.required)?.(node) ?? true;
}
