/**
 * Functions for claims and volumes that the scheduler and the binder share.
 * Models kubernetes component-helpers/storage/volume/{helpers,pv_helpers}.go.
 */
import { annotationsOf, isBeingDeleted, nameOf, namespaceOf, uidOf } from '../../api/object-meta.ts';
import { compareQuantities, parseQuantity, type Quantity } from '../../api/quantity.ts';
import type { PersistentVolumeClaim } from '../persistentvolumeclaim/types.ts';
import type { PersistentVolume } from './types.ts';

/**
 * Names the node for which a volume must be provisioned. The scheduler sets this annotation. A provisioner removes it
 * if it cannot provision the volume there.
 */
export const selectedNodeAnnotation = 'volume.kubernetes.io/selected-node';
/** Marks a claim whose binding is complete. It remains, even if the volume changes later. */
export const bindCompletedAnnotation = 'pv.kubernetes.io/bind-completed';
/** Marks a claim or volume whose reference to the other was written by the binder or the scheduler, not by a user. */
export const boundByControllerAnnotation = 'pv.kubernetes.io/bound-by-controller';
/** The annotation that named the class of a claim or volume before the field `storageClassName` existed. */
const classAnnotation = 'volume.beta.kubernetes.io/storage-class';

const nothing: Quantity = { nanos: 0n, format: 'decimal' };

/** Returns the class of a claim or volume, or an empty string if it has none. */
export function classNameOf(object: PersistentVolumeClaim | PersistentVolume): string {
  return annotationsOf(object)[classAnnotation] ?? object.spec?.storageClassName ?? '';
}

/** Returns whether the class of a claim is not set yet. An empty name means that the claim wants no class. */
export function isClassOpen(claim: PersistentVolumeClaim): boolean {
  return annotationsOf(claim)[classAnnotation] === undefined && claim.spec?.storageClassName === undefined;
}

export function sizeOf({ spec }: PersistentVolumeClaim): Quantity {
  return parseQuantity(spec?.resources?.requests?.['storage'] ?? '') ?? nothing;
}

export function capacityOf({ spec }: PersistentVolume): Quantity {
  return parseQuantity(spec?.capacity?.['storage'] ?? '') ?? nothing;
}

/** Returns whether a volume is reserved for this claim. */
export function isKeptFor({ spec }: PersistentVolume, claim: PersistentVolumeClaim): boolean {
  const { name, namespace, uid = '' } = spec?.claimRef ?? {};
  const isNamed = name === nameOf(claim) && namespace === namespaceOf(claim);
  return isNamed && (uid === '' || uid === uidOf(claim));
}

export function isVolumeModeEqual(volume: PersistentVolume, claim: PersistentVolumeClaim): boolean {
  return (volume.spec?.volumeMode ?? 'Filesystem') === (claim.spec?.volumeMode ?? 'Filesystem');
}

function hasAccessModes(volume: PersistentVolume, claim: PersistentVolumeClaim): boolean {
  const modes = volume.spec?.accessModes ?? [];
  return (claim.spec?.accessModes ?? []).every((mode) => modes.includes(mode));
}

function isLargeEnough(volume: PersistentVolume, claim: PersistentVolumeClaim): boolean {
  return compareQuantities(capacityOf(volume), sizeOf(claim)) >= 0;
}

/**
 * Returns whether a volume fulfils a claim by its size, access modes, volume mode and attributes class. Does not check
 * its StorageClass and labels, and for which claim it is reserved.
 */
export function suits(volume: PersistentVolume, claim: PersistentVolumeClaim): boolean {
  if (isBeingDeleted(volume) || !isLargeEnough(volume, claim)) return false;
  if (!hasAccessModes(volume, claim) || !isVolumeModeEqual(volume, claim)) return false;
  return (volume.spec?.volumeAttributesClassName ?? '') === (claim.spec?.volumeAttributesClassName ?? '');
}

/** Returns why a claim cannot be bound to the volume that it names, or null. */
export function mismatchOf(claim: PersistentVolumeClaim, volume: PersistentVolume): string | null {
  if (!isLargeEnough(volume, claim)) return 'requested PV is too small';
  if (classNameOf(volume) !== classNameOf(claim)) return 'storageClassName does not match';
  if (!isVolumeModeEqual(volume, claim)) return 'incompatible volumeMode';
  return hasAccessModes(volume, claim) ? null : 'incompatible accessMode';
}
