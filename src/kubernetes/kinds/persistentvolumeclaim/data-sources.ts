/**
 * The fields `dataSource` and `dataSourceRef` of a claim: where its first content comes from. `dataSource` is the older
 * one, and can only name a claim or a snapshot. Clients can set either of them, and the server copies it to the other.
 * Models kubernetes pkg/api/persistentvolumeclaim/util.go and validateDataSource.
 */
import { child, type FieldError, invalid, required } from '../../api/field-error.ts';
import { equalSemantic, type Mutable } from '../../api/json/json.ts';
import { checkLabel, checkSubdomain } from '../../api/names.ts';
import type { Features } from '../features/features.ts';
import { checkedName } from '../field-checks.ts';
import type { DataSource, PersistentVolumeClaimSpec } from './types.ts';

const snapshotGroup = 'snapshot.storage.k8s.io';

/**
 * Completes the data sources of a new or changed claim. References to other namespaces are dropped while their
 * feature is off. `old` is null for a new claim.
 */
export function completeDataSources(
  spec: Mutable<PersistentVolumeClaimSpec>,
  old: PersistentVolumeClaimSpec | null,
  features: Features,
): void {
  const isForeign = (spec.dataSourceRef?.namespace ?? '') !== '';
  if (isForeign && !features.isEnabled('CrossNamespaceVolumeDataSource') && old?.dataSourceRef === undefined)
    delete spec.dataSourceRef;
  const hadSource = old?.dataSource !== undefined || old?.dataSourceRef !== undefined;
  if (!hadSource && spec.dataSourceRef === undefined && !isClaimOrSnapshot(spec.dataSource)) delete spec.dataSource;
  copyDataSource(spec);
}

/** Copies the data source to the other field if only one is set. */
function copyDataSource(spec: Mutable<PersistentVolumeClaimSpec>): void {
  const { dataSource, dataSourceRef } = spec;
  if (dataSource !== undefined) {
    if (dataSourceRef === undefined) spec.dataSourceRef = { ...dataSource };
  } else if (dataSourceRef !== undefined && (dataSourceRef.namespace ?? '') === '') {
    spec.dataSource = { ...dataSourceRef, namespace: undefined } as DataSource;
    delete (spec.dataSource as Mutable<NonNullable<PersistentVolumeClaimSpec['dataSourceRef']>>).namespace;
  }
}

/** Returns the spec with both fields. An earlier version has stored claims with only one of them. */
export function withDataSources(spec: PersistentVolumeClaimSpec): PersistentVolumeClaimSpec {
  const completed = { ...spec };
  copyDataSource(completed);
  return completed;
}

export function validateDataSources(spec: PersistentVolumeClaimSpec, path: string): FieldError[] {
  const { dataSource, dataSourceRef } = spec;
  const namespace = dataSourceRef?.namespace ?? '';
  const errors = [
    ...validateSource(dataSource, child(path, 'dataSource')),
    ...validateSource(dataSourceRef, child(path, 'dataSourceRef')),
  ];
  if (namespace !== '') errors.push(...checkedName(child(path, 'dataSourceRef.namespace'), namespace, checkLabel));
  if (dataSource === undefined || dataSourceRef === undefined) return errors;
  // Kubernetes shows the path of the field as its value.

  if (namespace !== '') {
    errors.push(invalid(path, dataSource, 'may not be specified when dataSourceRef.namespace is specified'));
  } else if (!equalSemantic(partsOf(dataSource), partsOf(dataSourceRef))) {
    errors.push(invalid(path, dataSource, 'must match dataSourceRef'));
  }
  return errors;
}

function validateSource(source: DataSource | undefined, path: string): FieldError[] {
  if (source === undefined) return [];
  const { apiGroup = '', kind = '', name = '' } = source;
  const errors: FieldError[] = [];
  if (name === '') errors.push(required(child(path, 'name')));
  if (kind === '') errors.push(required(child(path, 'kind')));
  if (apiGroup === '' && kind !== 'PersistentVolumeClaim') {
    errors.push(invalid(path, kind, "must be 'PersistentVolumeClaim' when referencing the default apiGroup"));
  }
  return apiGroup === '' ? errors : [...errors, ...checkedName(child(path, 'apiGroup'), apiGroup, checkSubdomain)];
}

function partsOf({ apiGroup, kind, name }: DataSource): unknown {
  return { apiGroup, kind, name };
}

function isClaimOrSnapshot(source: DataSource | undefined): boolean {
  const { apiGroup = '', kind = '' } = source ?? {};
  return apiGroup === '' ? kind === 'PersistentVolumeClaim' : apiGroup === snapshotGroup && kind === 'VolumeSnapshot';
}
