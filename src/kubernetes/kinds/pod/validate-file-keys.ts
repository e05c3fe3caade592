/**
 * Validates environment variables from files of volumes. Models kubernetes pkg/apis/core/validation
 * validateFileKeySelector and validateFileKeyRefVolumes.
 */

import { at, child, type FieldError, invalid, notFoundValue } from '../../api/field-error.ts';
import { checkEnvironmentName, checkLabel } from '../../api/names.ts';
import { checkedNoBacksteps, requiredName, requiredText } from '../field-checks.ts';
import type { EnvVar, FileKeySelector } from './types.ts';
import type { Volume } from './volume-types.ts';

/** The volumes of a pod. */
export interface VolumeNames {
  /** The valid volumes, by name. */
  readonly volumes: ReadonlyMap<string, Volume>;
  readonly allVolumes: readonly Volume[];
}

export function validateFileKeys(variables: readonly EnvVar[], path: string, volumes: VolumeNames): FieldError[] {
  return variables.flatMap(({ valueFrom }, index) => {
    const fieldPath = child(child(at(path, index), 'valueFrom'), 'fileKeyRef');
    return valueFrom?.fileKeyRef === undefined ? [] : validateSelector(valueFrom.fileKeyRef, fieldPath, volumes);
  });
}

function validateSelector(
  { volumeName, path: file, key }: FileKeySelector,
  path: string,
  { allVolumes }: VolumeNames,
): FieldError[] {
  const fieldPath = child(path, 'volumeName');
  const errors = [
    ...requiredName(child(path, 'key'), key, checkEnvironmentName),
    ...requiredName(fieldPath, volumeName, checkLabel),
    ...requiredText(child(path, 'path'), file),
    ...checkedNoBacksteps(child(path, 'path'), file),
  ];
  const volume = allVolumes.findLast(({ name }) => name === volumeName);
  if (volume === undefined) errors.push(notFoundValue(fieldPath, volumeName));
  else if (volume.emptyDir === undefined)
    errors.push(invalid(fieldPath, volumeName, 'referenced volume must be of type emptyDir'));
  return errors;
}
