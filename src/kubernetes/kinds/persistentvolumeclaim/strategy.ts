/**
 * The rules for creating and changing PersistentVolumeClaims.
 * Models kubernetes pkg/registry/core/persistentvolumeclaim and ValidatePersistentVolumeClaim{,Update}.
 */

import { at, child, type FieldError, forbiddenField, required } from '../../api/field-error.ts';
import { equalSemantic, type Mutable, setDefault } from '../../api/json/json.ts';
import { compareQuantities, parseQuantity } from '../../api/quantity.ts';
import { validateLabelSelector } from '../../api/selectors/label-selector.ts';
import type { KindBehaviour } from '../behaviour.ts';
import { checkedAccessModes, checkedClassName, checkedSize, checkedVolumeMode } from '../storage-checks.ts';
import { completeDataSources, validateDataSources, withDataSources } from './data-sources.ts';
import type { PersistentVolumeClaim, PersistentVolumeClaimSpec } from './types.ts';

export const persistentVolumeClaimBehaviour: KindBehaviour<PersistentVolumeClaim> = {
  setDefaults(claim: Mutable<PersistentVolumeClaim>) {
    if (claim.spec !== undefined) setDefault(claim.spec, 'volumeMode', 'Filesystem');
    claim.status ??= {};
    setDefault(claim.status, 'phase', 'Pending');
  },
  prepareForCreate(claim, _facts, features) {
    (claim as Mutable<PersistentVolumeClaim>).status = { phase: 'Pending' };
    if (claim.spec !== undefined) completeDataSources(claim.spec, null, features);
  },
  prepareForUpdate({ spec }, old, _wallMs, features) {
    if (spec !== undefined) completeDataSources(spec, old.spec, features);
  },
  validate: ({ spec }) => (spec === undefined ? [required('spec')] : validateClaimSpec(spec, 'spec')),
  validateUpdate: validateClaimUpdate,
};

/** Validates the spec of a claim. It is also used for the claim templates of a StatefulSet. */
export function validateClaimSpec(spec: PersistentVolumeClaimSpec, path: string): FieldError[] {
  const size = spec.resources?.requests?.['storage'];
  const place = at(child(path, 'resources'), 'storage');
  return [
    ...(spec.selector === undefined ? [] : validateLabelSelector(spec.selector, child(path, 'selector'))),
    ...checkedAccessModes(child(path, 'accessModes'), spec.accessModes ?? []),
    ...(size === undefined ? [required(place)] : checkedSize(place, size)),
    ...checkedClassName(child(path, 'storageClassName'), spec.storageClassName),
    ...checkedVolumeMode(child(path, 'volumeMode'), spec.volumeMode),
    ...validateDataSources(spec, path),
  ];
}

/**
 * Validates an update of a claim. A bound claim can request more storage. It can also reduce that request again, if it
 * remains above the present capacity. The other fields cannot change.
 */
function validateClaimUpdate(next: PersistentVolumeClaim, old: PersistentVolumeClaim): FieldError[] {
  const errors: FieldError[] = [];
  const isBound = old.status?.phase === 'Bound';
  if (!equalSemantic(fixedPart(next.spec, old.spec, isBound), fixedPart(old.spec, old.spec, isBound))) {
    const detail =
      'spec is immutable after creation except resources.requests and volumeAttributesClassName for bound claims';
    errors.push(forbiddenField('spec', detail));
  }
  const size = sizeIn(next.spec.resources?.requests?.['storage']);
  const former = sizeIn(old.spec.resources?.requests?.['storage']);
  const actual = sizeIn(old.status?.capacity?.['storage']);
  if (size === undefined || former === undefined || compareQuantities(size, former) >= 0) return errors;
  // A smaller request is allowed if it is above the present capacity. The user then cancels an expansion that has not
  // succeeded.
  if (actual === undefined || compareQuantities(size, actual) <= 0) {
    errors.push(forbiddenField('spec.resources.requests.storage', 'field can not be less than status.capacity'));
  }
  return errors;
}

function fixedPart(spec: PersistentVolumeClaimSpec, old: PersistentVolumeClaimSpec, isBound: boolean): unknown {
  const { volumeName, storageClassName, resources, volumeAttributesClassName, ...rest } = withDataSources(spec);
  return {
    ...rest,
    // These fields can be set once. The binder sets `volumeName`, and a claim without a class can get one.
    volumeName: (old.volumeName ?? '') === '' ? '' : volumeName,
    storageClassName: old.storageClassName === undefined && !isBound ? '' : storageClassName,
    resources: isBound ? { ...resources, requests: null } : resources,
    ...(isBound ? {} : { volumeAttributesClassName }),
  };
}

function sizeIn(text: string | undefined): ReturnType<typeof parseQuantity> {
  return text === undefined ? undefined : parseQuantity(text);
}
