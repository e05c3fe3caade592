/**
 * The rules for creating and changing PersistentVolumeClaims.
 * Models kubernetes pkg/registry/core/persistentvolumeclaim and ValidatePersistentVolumeClaim{,Update}.
 */

import { at, child, type FieldError, forbiddenField, notSupported, required } from '../../api/field-error.ts';
import { equalSemantic, type Mutable, setDefault } from '../../api/json/json.ts';
import { checkQualifiedName } from '../../api/names.ts';
import { validateLabelSelector } from '../../api/selectors/label-selector.ts';
import { checkedChoice, checkedImmutable, checkedName } from '../field-checks.ts';
import { isNativeResource, nanosIn, roundResources } from '../resource-checks.ts';
import type { RestStrategy } from '../rest-strategy.ts';
import {
  checkedAccessModes,
  checkedClassName,
  checkedNonNegativeSize,
  checkedSize,
  checkedVolumeMode,
} from '../storage-checks.ts';
import { completeDataSources, validateDataSources, withDataSources } from './data-sources.ts';
import type { PersistentVolumeClaim, PersistentVolumeClaimSpec } from './types.ts';

export const persistentVolumeClaimStrategy: RestStrategy<PersistentVolumeClaim> = {
  setDefaults(claim: Mutable<PersistentVolumeClaim>) {
    if (claim.spec !== undefined) setClaimSpecDefaults(claim.spec);
    claim.status ??= {};
    roundResources(claim.status.capacity, claim.status.allocatedResources);
    setDefault(claim.status, 'phase', 'Pending');
  },
  prepareForCreate(claim, _facts, features) {
    (claim as Mutable<PersistentVolumeClaim>).status = { phase: 'Pending' };
    if (claim.spec !== undefined) completeDataSources(claim.spec, null, features);
  },
  prepareForUpdate({ spec }, old, _wallMs, features) {
    if (spec !== undefined) completeDataSources(spec, old.spec, features);
  },
  validateCreate: ({ spec }) => (spec === undefined ? [required('spec')] : validateClaimSpec(spec, 'spec')),
  validateUpdate: validateClaimUpdate,
  validateStatusUpdate: validateClaimStatus,
};

const resizeStatuses = [
  'ControllerResizeInProgress',
  'ControllerResizeInfeasible',
  'NodeResizeInProgress',
  'NodeResizeInfeasible',
  'NodeResizePending',
];

export function setClaimSpecDefaults(spec: PersistentVolumeClaimSpec): void {
  setDefault(spec, 'volumeMode', 'Filesystem');
  roundResources(spec.resources?.limits, spec.resources?.requests);
}

function validateClaimStatus({ status = {} }: PersistentVolumeClaim): FieldError[] {
  const { capacity = {}, allocatedResources = {}, allocatedResourceStatuses = {} } = status;
  const checkedKey = (path: string, name: string): FieldError[] => {
    const errors = checkedName(path, name, checkQualifiedName);
    return errors.length === 0 && isNativeResource(name) ? checkedChoice(path, name, ['storage']) : errors;
  };
  return [
    ...Object.entries(capacity).flatMap(([name, size]) => checkedNonNegativeSize(at('status.capacity', name), size)),
    ...Object.entries(allocatedResourceStatuses).flatMap(([name, state]) => {
      const path = 'status.allocatedResourceStatuses';
      return [
        ...checkedKey(path, name),
        ...(resizeStatuses.includes(state) ? [] : [notSupported(path, name, resizeStatuses)]),
      ];
    }),
    ...Object.entries(allocatedResources).flatMap(([name, size]) => {
      const errors = checkedKey('status.allocatedResources', name);
      return errors.length > 0 ? errors : checkedNonNegativeSize(at('status.allocatedResources', name), size);
    }),
  ];
}

/** Validates the spec of a claim. It is also used for the claim templates of a StatefulSet. */
export function validateClaimSpec(spec: PersistentVolumeClaimSpec, path: string): FieldError[] {
  const size = spec.resources?.requests?.['storage'];
  const fieldPath = at(child(path, 'resources'), 'storage');
  return [
    ...(spec.selector === undefined ? [] : validateLabelSelector(spec.selector, child(path, 'selector'))),
    ...checkedAccessModes(child(path, 'accessModes'), spec.accessModes ?? [], 'at least 1 access mode is required'),
    ...(size === undefined ? [required(fieldPath)] : checkedSize(fieldPath, size)),
    ...checkedClassName(child(path, 'storageClassName'), spec.storageClassName),
    ...checkedVolumeMode(child(path, 'volumeMode'), spec.volumeMode),
    ...validateDataSources(spec, path),
    ...checkedClassName(child(path, 'volumeAttributesClassName'), spec.volumeAttributesClassName),
  ];
}

/**
 * Validates an update of a claim. A bound claim can request more storage. It can also reduce that request again, if it
 * remains above the current capacity. The other fields cannot change.
 */
function validateClaimUpdate(next: PersistentVolumeClaim, old: PersistentVolumeClaim): FieldError[] {
  // Older releases did not validate the `apiGroup` of a data source, so it is not validated if the claim already has
  // one.
  const hasGroup = (old.spec.dataSource?.apiGroup ?? old.spec.dataSourceRef?.apiGroup) !== undefined;
  const errors = validateClaimSpec(next.spec, 'spec').filter(({ field }) => !hasGroup || !field.endsWith('.apiGroup'));
  const isBound = old.status?.phase === 'Bound';
  if (!equalSemantic(fixedPart(next.spec, old.spec, isBound), fixedPart(old.spec, old.spec, isBound))) {
    const detail =
      'spec is immutable after creation except resources.requests and volumeAttributesClassName for bound claims';
    errors.push(forbiddenField('spec', detail));
  }
  errors.push(...checkedImmutable('volumeMode', next.spec.volumeMode, old.spec.volumeMode));
  const { volumeAttributesClassName: className } = next.spec;
  const isRemoved = !className && className !== old.spec.volumeAttributesClassName;
  if (isRemoved && old.status?.currentVolumeAttributesClassName !== undefined) {
    const change = `update to ${className === undefined ? 'nil' : 'empty string'}`;
    const detail = `${change} is forbidden when status.currentVolumeAttributesClassName is not nil`;
    errors.push(forbiddenField('spec.volumeAttributesClassName', detail));
  }
  const [size = 0n, former = 0n] = [next, old].map(({ spec }) => nanosIn(spec.resources?.requests?.['storage']));
  // A smaller request is allowed if it is above the current capacity. The user then cancels an expansion that has not
  // succeeded.
  if (size < former && size <= nanosIn(old.status?.capacity?.['storage'])) {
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
    storageClassName: old.storageClassName === undefined ? '' : storageClassName,
    resources:
      isBound && resources?.requests !== undefined
        ? { ...resources, requests: { ...resources?.requests, storage: null } }
        : resources,
    ...(isBound ? {} : { volumeAttributesClassName }),
  };
}
