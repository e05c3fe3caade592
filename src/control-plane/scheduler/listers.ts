/**
 * The interfaces through which scheduler plugins read objects other than nodes and pods, such as claims, volumes and
 * namespaces. The scheduler actor implements them with its informer caches, so the objects are shared, not copied.
 */

import type { StringMap } from '../../kubernetes/api/object-meta.ts';
import type { LabelSelector } from '../../kubernetes/api/selectors/label-selector.ts';
import type { CSINode } from '../../kubernetes/kinds/csinode/strategy.ts';
import type { DeviceClass } from '../../kubernetes/kinds/deviceclass/types.ts';
import type { PersistentVolume } from '../../kubernetes/kinds/persistentvolume/types.ts';
import type { PersistentVolumeClaim } from '../../kubernetes/kinds/persistentvolumeclaim/types.ts';
import type { PodDisruptionBudget } from '../../kubernetes/kinds/poddisruptionbudget/strategy.ts';
import type { ResourceClaim } from '../../kubernetes/kinds/resourceclaim/types.ts';
import type { ResourceSlice } from '../../kubernetes/kinds/resourceslice/types.ts';
import type { StorageClass } from '../../kubernetes/kinds/storageclass/strategy.ts';
import type { PodInfo } from './pod-info.ts';
import type { PodTerm } from './pod-term.ts';

export interface Storage {
  claim(namespace: string, name: string): PersistentVolumeClaim | undefined;
  volume(name: string): PersistentVolume | undefined;
  /** Returns the volumes of a class, sorted by name. */
  volumesOf(storageClassName: string): readonly PersistentVolume[];
  storageClass(name: string): StorageClass | undefined;
  csiNode(name: string): CSINode | undefined;
}

/** Objects for pods with claims for devices. */
export interface Devices {
  claim(namespace: string, name: string): ResourceClaim | undefined;
  deviceClass(name: string): DeviceClass | undefined;
  /** Returns the newest DeviceClass whose devices provide an extended resource. */
  classServing(resource: string): DeviceClass | undefined;
  /** Returns the claim that was created for the extended resources of a pod, by the pod's uid. */
  resourceClaim(podUid: string): ResourceClaim | undefined;
  /** All ResourceSlices. It is the same array as long as none of them has changed. */
  readonly slices: readonly ResourceSlice[];
  /** Returns the claims that have a device, by `driver/pool/device`, without those for admin access. */
  claimsWith(device: string): readonly ResourceClaim[];
}

export interface Listers {
  readonly storage: Storage;
  readonly devices: Devices;
  namespaceLabels(namespace: string): StringMap;
  /** Returns the namespaces of a term: those that it names, and those that its selector matches. */
  namespacesOf(term: PodTerm): readonly string[];
  /** Returns the combined selector of a pod's Services and controller; null if it has neither. */
  ownerSelector(pod: PodInfo): LabelSelector | null;
  /** Returns the PodDisruptionBudgets of a namespace. */
  budgets(namespace: string): readonly PodDisruptionBudget[];
}

export const emptyListers: Listers = {
  storage: {
    claim: () => undefined,
    volume: () => undefined,
    volumesOf: () => [],
    storageClass: () => undefined,
    csiNode: () => undefined,
  },
  devices: {
    claim: () => undefined,
    deviceClass: () => undefined,
    classServing: () => undefined,
    resourceClaim: () => undefined,
    slices: [],
    claimsWith: () => [],
  },
  namespaceLabels: () => ({}),
  namespacesOf: ({ namespaces }) => namespaces,
  ownerSelector: () => null,
  budgets: () => [],
};
