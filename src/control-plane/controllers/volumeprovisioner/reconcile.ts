/**
 * The reconcile of the cluster's built-in volume provisioner. It creates a PersistentVolume for a claim that names one
 * of its provisioners, and deletes a released volume whose reclaim policy is Delete once it is detached.
 */

import { annotationsOf, isBeingDeleted, nameOf, namespaceOf } from '../../../kubernetes/api/object-meta.ts';
import type { Node } from '../../../kubernetes/kinds/node/strategy.ts';
import { selectedNodeAnnotation } from '../../../kubernetes/kinds/persistentvolume/matching.ts';
import type { PersistentVolume } from '../../../kubernetes/kinds/persistentvolume/types.ts';
import type { PersistentVolumeClaim } from '../../../kubernetes/kinds/persistentvolumeclaim/types.ts';
import type { StorageClass } from '../../../kubernetes/kinds/storageclass/strategy.ts';
import type { VolumeAttachment } from '../../../kubernetes/kinds/volumeattachment/strategy.ts';
import { create, type EventRecord, nothingToDo, type Plan, patch, plan, remove } from '../plan.ts';
import { persistentVolumeClaimResource, persistentVolumeResource } from '../resources.ts';
import { cloudProvisioner, isOurs, localProvisioner, provisionedByAnnotation } from '../storage.ts';
import { topologyFor, type VolumeTopology } from './topology.ts';
import { volumeFor } from './volume.ts';

export type ProvisionerObserved =
  | {
      readonly type: 'claim';
      readonly claim: PersistentVolumeClaim;
      readonly volumeName: string;
      readonly isMade: boolean;
      readonly storageClass: StorageClass | undefined;
      /** The node that the scheduler has chosen for the claim. It may be gone. */
      readonly selected: { readonly name: string; readonly node: Node | undefined } | undefined;
      readonly nodes: () => readonly Node[];
    }
  | {
      readonly type: 'volume';
      readonly volume: PersistentVolume;
      readonly attachments: readonly VolumeAttachment[];
    };

type ClaimObserved = Extract<ProvisionerObserved, { type: 'claim' }>;

/** Both kinds of volumes can be mounted by a single node at a time. */
const accessModes = ['ReadWriteOnce', 'ReadWriteOncePod'];

export function reconcileProvisioner(observed: ProvisionerObserved): Plan {
  return observed.type === 'claim' ? provision(observed) : deleteReleased(observed.volume, observed.attachments);
}

function provision(observed: ClaimObserved): Plan {
  const { claim, storageClass, isMade, volumeName, selected } = observed;
  if (isMade || isBeingDeleted(claim) || (claim.spec?.volumeName ?? '') !== '') return nothingToDo;
  if (storageClass === undefined || (storageClass.volumeBindingMode === 'WaitForFirstConsumer' && !selected)) {
    return nothingToDo;
  }
  const problem = problemWith(claim, storageClass);
  if (problem !== null) return refuse(claim, problem, false);
  const topology = topologyFor(claim, storageClass, selected, observed.nodes);
  if (topology.type === 'none') return refuse(claim, topology.message, selected !== undefined);
  return make(claim, storageClass, volumeName, topology);
}

function make(
  claim: PersistentVolumeClaim,
  storageClass: StorageClass,
  volumeName: string,
  topology: VolumeTopology,
): Plan {
  const volume = volumeFor(claim, storageClass, volumeName, topology);
  const key = JSON.stringify(`${namespaceOf(claim)}/${nameOf(claim)}`);
  const tell = (reason: string, message: string): EventRecord => ({ object: claim, type: 'Normal', reason, message });
  return plan([[create(persistentVolumeResource, volume, [409])]], {
    events: [
      tell('Provisioning', `External provisioner is provisioning volume for claim ${key}`),
      tell('ProvisioningSucceeded', `Successfully provisioned volume ${volumeName}`),
    ],
  });
}

/** Returns why a provisioner of this cluster cannot create the volume of a claim, or null. */
export function problemWith(
  { spec }: PersistentVolumeClaim,
  { provisioner, parameters = {} }: StorageClass,
): string | null {
  const mode = (spec.accessModes ?? []).find((each) => !accessModes.includes(each));
  if (mode !== undefined)
    return `access mode ${mode} is not supported: ${provisioner} supports ${accessModes.join(', ')}`;
  if ((spec.dataSource ?? spec.dataSourceRef) !== undefined) return 'data sources are not supported';
  if (provisioner === cloudProvisioner) return null;
  if (spec.volumeMode === 'Block') return 'block volume provisioning is not supported';
  // Provisioners of other clusters ignore parameters that they do not know.
  if (provisioner !== localProvisioner) return null;
  const [unknown] = Object.keys(parameters);
  return unknown === undefined ? null : `invalid option ${JSON.stringify(unknown)} in storage class`;
}

/** If the volume cannot be created on this node, the scheduler has to choose another. */
function refuse(claim: PersistentVolumeClaim, message: string, isCausedByNode: boolean): Plan {
  const text = `failed to provision volume with StorageClass ${JSON.stringify(claim.spec.storageClassName ?? '')}: ${message}`;
  const events: EventRecord[] = [{ object: claim, type: 'Warning', reason: 'ProvisioningFailed', message: text }];
  if (!isCausedByNode) return plan([], { events });
  const { uid, resourceVersion } = claim.metadata;
  const body = { metadata: { uid, resourceVersion, annotations: { [selectedNodeAnnotation]: null } } };
  return plan([[patch(persistentVolumeClaimResource, claim, body)]], { events });
}

/** The resourceVersion ensures that the volume is still released. */
function deleteReleased(volume: PersistentVolume, attachments: readonly VolumeAttachment[]): Plan {
  const { spec = {}, status, metadata } = volume;
  const maker = annotationsOf(volume)[provisionedByAnnotation] ?? '';
  if (!isOurs(maker) || isBeingDeleted(volume) || status?.phase !== 'Released') return nothingToDo;
  if (spec.persistentVolumeReclaimPolicy !== 'Delete') return nothingToDo;
  const [attachment] = attachments;
  if (attachment !== undefined) {
    const message = `persistentvolume ${nameOf(volume)} is still attached to node ${attachment.spec.nodeName}`;
    return plan([], { events: [{ object: volume, type: 'Warning', reason: 'VolumeFailedDelete', message }] });
  }
  const { resourceVersion = '' } = metadata;
  return plan([[remove(persistentVolumeResource, volume, { resourceVersion })]]);
}
