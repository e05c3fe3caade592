/**
 * The identity of a StatefulSet's pod: its name, labels, host name and claims all follow from its ordinal.
 * Models kubernetes pkg/controller/statefulset/stateful_set_utils.go.
 */
import {
  controllerReference,
  type KubeObject,
  labelsOf,
  nameOf,
  namespaceOf,
  type OwnerReference,
  uidOf,
} from '../../../kubernetes/api/object-meta.ts';
import type { ControllerRevision } from '../../../kubernetes/kinds/controllerrevision/strategy.ts';
import type { PersistentVolumeClaim } from '../../../kubernetes/kinds/persistentvolumeclaim/types.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { StatefulSet } from '../../../kubernetes/kinds/statefulset/strategy.ts';
import { podFromTemplate } from '../pod-control.ts';
import { templateOf } from '../revision-history.ts';

const revisionLabel = 'controller-revision-hash';
const podNameLabel = 'statefulset.kubernetes.io/pod-name';
const podIndexLabel = 'apps.kubernetes.io/pod-index';

/** Returns the ordinal in a pod's name; undefined if the name is not one of this StatefulSet. */
export function ordinalOf(set: StatefulSet, pod: KubeObject): number | undefined {
  const prefix = `${nameOf(set)}-`;
  const name = nameOf(pod);
  const digits = name.startsWith(prefix) ? name.slice(prefix.length) : '';
  return /^(0|[1-9]\d{0,9})$/.test(digits) ? Number(digits) : undefined;
}

export function podName(set: StatefulSet, ordinal: number): string {
  return `${nameOf(set)}-${ordinal}`;
}

/** Returns the name of the revision that a pod was created from. */
export function revisionOf(pod: Pod): string | undefined {
  return labelsOf(pod)[revisionLabel];
}

/** Returns the pod of `ordinal` as `revision` has it. */
export function podOf(set: StatefulSet, revision: ControllerRevision, ordinal: number): Pod {
  const name = podName(set, ordinal);
  const pod = podFromTemplate(set, templateOf(revision) ?? set.spec.template, name, `${nameOf(set)}-`);
  const { serviceName = '' } = set.spec;
  const claimed = claimTemplatesOf(set).map((template) => ({
    name: nameOf(template),
    persistentVolumeClaim: { claimName: claimName(template, set, ordinal) },
  }));
  const others = (pod.spec.volumes ?? []).filter((volume) => !claimed.some((each) => each.name === volume.name));
  const volumes = [...claimed, ...others];
  return {
    ...pod,
    metadata: {
      ...pod.metadata,
      labels: { ...labelsOf(pod), ...identityLabels(set, ordinal), [revisionLabel]: nameOf(revision) },
    },
    spec: {
      ...pod.spec,
      hostname: name,
      ...(serviceName === '' ? {} : { subdomain: serviceName }),
      ...(volumes.length === 0 ? {} : { volumes }),
    },
  };
}

export function identityLabels(set: StatefulSet, ordinal: number): Readonly<Record<string, string>> {
  return { [podNameLabel]: podName(set, ordinal), [podIndexLabel]: String(ordinal) };
}

export function claimTemplatesOf({ spec }: StatefulSet): readonly PersistentVolumeClaim[] {
  return spec.volumeClaimTemplates ?? [];
}

export function claimName(template: PersistentVolumeClaim, set: StatefulSet, ordinal: number): string {
  return `${nameOf(template)}-${nameOf(set)}-${ordinal}`;
}

/**
 * Returns the claim of `ordinal`. It stays when the pod or the StatefulSet is deleted, unless the retention policy says
 * otherwise.
 */
export function claimOf(template: PersistentVolumeClaim, set: StatefulSet, ordinal: number): PersistentVolumeClaim {
  const { annotations, labels, finalizers } = template.metadata;
  const owner = isDeletedWithSet(set) ? { ownerReferences: [controllerReference(set)] } : {};
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: {
      name: claimName(template, set, ordinal),
      namespace: namespaceOf(set),
      labels: { ...labels, ...set.spec.selector?.matchLabels },
      ...(annotations === undefined ? {} : { annotations }),
      ...(finalizers === undefined ? {} : { finalizers }),
      ...owner,
    },
    spec: template.spec,
  };
}

/**
 * Returns the owner references that the StatefulSet wants on a claim: the StatefulSet if the claim is deleted with it,
 * or the pod if the pod is being scaled down and the claim is deleted with that.
 */
export function claimOwners(set: StatefulSet, pod: Pod, isCondemned: boolean): readonly OwnerReference[] {
  const isScaledAway = isCondemned && set.spec.persistentVolumeClaimRetentionPolicy?.whenScaled === 'Delete';
  if (isScaledAway) return [controllerReference(pod)];
  return isDeletedWithSet(set) ? [controllerReference(set)] : [];
}

/**
 * Tells whether a claim is being deleted, or will be deleted with an earlier pod of the same name. No new pod may use
 * it.
 */
export function isStaleClaim(claim: KubeObject, name: string, uid: string | undefined): boolean {
  if (claim.metadata.deletionTimestamp !== undefined) return true;
  return (claim.metadata.ownerReferences ?? []).some(
    (owner) => owner.kind === 'Pod' && owner.name === name && owner.uid !== uid,
  );
}

/** Returns the corrected owner references of a claim; null if they are correct. References to other owners stay. */
export function correctedOwners(
  claim: KubeObject,
  set: StatefulSet,
  pod: Pod,
  wanted: readonly OwnerReference[],
): readonly OwnerReference[] | null {
  const present = claim.metadata.ownerReferences ?? [];
  const ours = new Set([uidOf(set), uidOf(pod)]);
  const known = present.filter(({ uid }) => ours.has(uid));
  const isRight =
    known.length === wanted.length &&
    wanted.every(({ uid, controller }) => known.some((each) => each.uid === uid && each.controller === controller));
  if (isRight) return null;
  const strangers = present.filter(({ uid }) => !ours.has(uid));
  return strangers.some(({ controller }) => controller === true) ? null : [...strangers, ...wanted];
}

function isDeletedWithSet({ spec }: StatefulSet): boolean {
  return spec.persistentVolumeClaimRetentionPolicy?.whenDeleted === 'Delete';
}
