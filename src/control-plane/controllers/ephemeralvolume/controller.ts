/**
 * Creates the claims of ephemeral volumes. Keys are pods. The pod owns the claim, so the claim is deleted with it.
 * Models kubernetes pkg/controller/volume/ephemeral.
 */
import {
  controllerReference,
  isBeingDeleted,
  nameOf,
  namespaceOf,
  objectKey,
} from '../../../kubernetes/api/object-meta.ts';
import type { PersistentVolumeClaim } from '../../../kubernetes/kinds/persistentvolumeclaim/types.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import { type Controller, type ReconcileContext, sidesOf } from '../controller.ts';
import { freedNameKeys } from '../owner-keys.ts';
import { create, type EventRecord, type Plan, plan } from '../plan.ts';
import { withClaimsOnly } from '../pod-claims.ts';
import { persistentVolumeClaimResource, podResource } from '../resources.ts';

export interface EphemeralKinds {
  readonly pods: Pod;
  readonly claims: PersistentVolumeClaim;
}

export interface EphemeralObserved {
  readonly pod: Pod;
  /** The missing claims of the pod's ephemeral volumes. */
  readonly missing: readonly PersistentVolumeClaim[];
}

export const ephemeralVolumeController: Controller<EphemeralKinds, EphemeralObserved> = {
  name: 'ephemeral-volume-controller',
  watches: {
    pods: { resource: podResource, output: 'object', indexes: {}, keep: withClaimsOnly },
    claims: { resource: persistentVolumeClaimResource, output: 'metadata', indexes: {} },
  },
  remember: () => null,
  keys(change, { pods }) {
    if (change.cache === 'pods') return sidesOf(change).slice(0, 1).filter(hasEphemeral).map(objectKey);
    // A deleted claim may have to be created again.
    return freedNameKeys(change, pods);
  },
  observe(key, { pods, claims }) {
    const pod = pods.get(key);
    if (pod === undefined || isBeingDeleted(pod)) return null;
    const missing = claimsOf(pod).filter((claim) => claims.get(objectKey(claim)) === undefined);
    return missing.length === 0 ? null : { pod, missing };
  },
  reconcile: makeClaims,
};

function hasEphemeral({ spec }: Pod): boolean {
  return (spec.volumes ?? []).some(({ ephemeral }) => ephemeral !== undefined);
}

/**
 * A claim of that name that does not belong to the pod stays as it is. The pod waits, and the scheduler reports why.
 */
function makeClaims({ pod, missing }: EphemeralObserved, { failure }: ReconcileContext): Plan {
  const creations = missing.map((claim) => create(persistentVolumeClaimResource, claim, [409]));
  const message = `ephemeral volume creation failed: ${failure?.status.message ?? ''}`;
  const event: EventRecord = { object: pod, type: 'Warning', reason: 'FailedBinding', message, isOfFailure: true };
  return plan([creations], { events: failure === null ? [] : [event] });
}

function claimsOf(pod: Pod): readonly PersistentVolumeClaim[] {
  return (pod.spec.volumes ?? []).flatMap(({ name, ephemeral }): readonly PersistentVolumeClaim[] => {
    const template = ephemeral?.volumeClaimTemplate;
    if (template?.spec === undefined) return [];
    const { labels, annotations } = template.metadata ?? {};
    const metadata = {
      name: `${nameOf(pod)}-${name}`,
      namespace: namespaceOf(pod),
      ...(labels === undefined ? {} : { labels }),
      ...(annotations === undefined ? {} : { annotations }),
      ownerReferences: [controllerReference(pod)],
    };
    return [{ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata, spec: template.spec }];
  });
}
