/**
 * Builds the PersistentVolume that the built-in provisioner creates for a claim: a local directory on one node, or a
 * simulated cloud disk. Its claimRef names the claim from the beginning, so no other claim can bind it.
 */
import { nameOf, namespaceOf, uidOf } from '../../../kubernetes/api/object-meta.ts';
import type {
  PersistentVolume,
  PersistentVolumeSpec,
  VolumeNodeAffinity,
} from '../../../kubernetes/kinds/persistentvolume/types.ts';
import type { PersistentVolumeClaim } from '../../../kubernetes/kinds/persistentvolumeclaim/types.ts';
import type { StorageClass } from '../../../kubernetes/kinds/storageclass/strategy.ts';
import { cloudDriver, provisionedByAnnotation } from '../storage.ts';
import { hostnameLabel, type VolumeTopology, zoneLabel } from './topology.ts';

/** The folder in which kubelets keep the directories of local volumes. */
const localFolder = '/var/lib/threemaster/volumes';

export function volumeFor(
  claim: PersistentVolumeClaim,
  storageClass: StorageClass,
  name: string,
  topology: VolumeTopology,
): PersistentVolume {
  const { provisioner, reclaimPolicy = 'Delete', mountOptions } = storageClass;
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: {
      name,
      annotations: { [provisionedByAnnotation]: provisioner },
      ...(topology.type === 'zone' ? { labels: { [zoneLabel]: topology.zone } } : {}),
    },
    spec: {
      capacity: { storage: claim.spec.resources?.requests?.['storage'] ?? '0' },
      accessModes: claim.spec.accessModes ?? [],
      claimRef: {
        kind: 'PersistentVolumeClaim',
        apiVersion: 'v1',
        namespace: namespaceOf(claim),
        name: nameOf(claim),
        uid: uidOf(claim),
      },
      persistentVolumeReclaimPolicy: reclaimPolicy,
      storageClassName: nameOf(storageClass),
      volumeMode: claim.spec.volumeMode ?? 'Filesystem',
      ...(mountOptions === undefined ? {} : { mountOptions }),
      ...sourceOf(claim, storageClass, name, topology),
    },
  };
}

function sourceOf(
  claim: PersistentVolumeClaim,
  { parameters }: StorageClass,
  name: string,
  topology: VolumeTopology,
): PersistentVolumeSpec {
  if (topology.type === 'node') {
    const path = `${localFolder}/${name}_${namespaceOf(claim)}_${nameOf(claim)}`;
    return { local: { path }, nodeAffinity: onlyWhere(hostnameLabel, topology.hostname) };
  }
  const attributes = parameters === undefined ? {} : { volumeAttributes: parameters };
  const csi = { driver: cloudDriver, volumeHandle: name, ...attributes };
  return topology.type === 'zone' ? { csi, nodeAffinity: onlyWhere(zoneLabel, topology.zone) } : { csi };
}

function onlyWhere(key: string, value: string): VolumeNodeAffinity {
  return { required: { nodeSelectorTerms: [{ matchExpressions: [{ key, operator: 'In', values: [value] }] }] } };
}
