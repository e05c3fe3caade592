/**
 * The reconcile of the volume expander for one bound claim. If the claim requests more storage, the volume's capacity
 * is raised first, and then the claim's status shows the new size. Nothing has to be done on the node.
 */
import { annotationsOf, isBeingDeleted, nameOf } from '../../../kubernetes/api/object-meta.ts';
import { compareQuantities, parseQuantity } from '../../../kubernetes/api/quantity.ts';
import type { Condition } from '../../../kubernetes/kinds/condition.ts';
import { capacityOf, sizeOf } from '../../../kubernetes/kinds/persistentvolume/matching.ts';
import type { PersistentVolume } from '../../../kubernetes/kinds/persistentvolume/types.ts';
import type { PersistentVolumeClaim } from '../../../kubernetes/kinds/persistentvolumeclaim/types.ts';
import { type ApiCall, type EventRecord, nothingToDo, type Plan, patch, plan } from '../plan.ts';
import { persistentVolumeClaimResource, persistentVolumeResource } from '../resources.ts';
import { isOurs, provisionedByAnnotation } from '../storage.ts';

export interface ExpanderObserved {
  readonly claim: PersistentVolumeClaim;
  /** The volume that is bound to the claim. */
  readonly volume: PersistentVolume;
}

export function reconcileExpansion({ claim, volume }: ExpanderObserved): Plan {
  if (isBeingDeleted(claim)) return nothingToDo;
  const maker = annotationsOf(volume)[provisionedByAnnotation] ?? '';
  const isTooSmall = compareQuantities(sizeOf(claim), capacityOf(volume)) > 0;
  if (isTooSmall && isOurs(maker)) return expand(claim, volume);
  if (isTooSmall) {
    const message = 'waiting for an external controller to expand this PVC';
    return plan([], { events: [tell(claim, 'ExternalExpanding', message)] });
  }
  return isOurs(maker) && isBehind(claim, volume) ? finish(claim, volume) : nothingToDo;
}

function expand(claim: PersistentVolumeClaim, volume: PersistentVolume): Plan {
  const storage = claim.spec.resources?.requests?.['storage'] ?? '0';
  const { uid, resourceVersion } = volume.metadata;
  const body = { metadata: { uid, resourceVersion }, spec: { capacity: { storage } } };
  const marks = {
    conditions: [...otherConditions(claim), { type: 'Resizing', status: 'True' }],
    allocatedResources: { storage },
    allocatedResourceStatuses: { storage: 'ControllerResizeInProgress' },
  };
  return plan([[claimStatus(claim, marks)], [patch(persistentVolumeResource, volume, body)]], {
    events: [tell(claim, 'Resizing', `External resizer is resizing volume ${nameOf(volume)}`)],
  });
}

/** The claim's status shows a smaller size than the volume has. */
function isBehind({ status }: PersistentVolumeClaim, volume: PersistentVolume): boolean {
  const reported = parseQuantity(status?.capacity?.['storage'] ?? '');
  return reported !== undefined && compareQuantities(reported, capacityOf(volume)) < 0;
}

function finish(claim: PersistentVolumeClaim, volume: PersistentVolume): Plan {
  const status = {
    capacity: volume.spec?.capacity ?? {},
    conditions: otherConditions(claim),
    allocatedResourceStatuses: null,
  };
  return plan([[claimStatus(claim, status)]], {
    events: [tell(claim, 'VolumeResizeSuccessful', 'Resize volume succeeded')],
  });
}

function otherConditions({ status }: PersistentVolumeClaim): readonly Condition[] {
  return (status?.conditions ?? []).filter(({ type }) => type !== 'Resizing');
}

function claimStatus(claim: PersistentVolumeClaim, status: object): ApiCall {
  const { uid, resourceVersion } = claim.metadata;
  const body = { metadata: { uid, resourceVersion }, status };
  return patch(persistentVolumeClaimResource, claim, body, { subresource: 'status' });
}

function tell(claim: PersistentVolumeClaim, reason: string, message: string): EventRecord {
  return { object: claim, type: 'Normal', reason, message };
}
