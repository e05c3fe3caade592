/**
 * Validates environment variables from files of volumes. Models kubernetes pkg/apis/core/validation
 * validateFileKeySelector and validateFileKeyRefVolumes.
 */

import { at, child, type FieldError, invalid, notFoundValue } from '../../api/field-error.ts';
import { checkEnvironmentName, checkLabel } from '../../api/names.ts';
import { requiredName } from '../field-checks.ts';
import type { EnvVar, FileKeySelector } from './types.ts';
import { checkedFile } from './validate-volumes.ts';

/** The names of a pod's volumes. */
export interface VolumeNames {
  readonly volumes: ReadonlySet<string>;
  /** The volumes of type emptyDir. */
  readonly emptyVolumes: ReadonlySet<string>;
}

export function validateFileKeys(variables: readonly EnvVar[], path: string, volumes: VolumeNames): FieldError[] {
  return variables.flatMap(({ valueFrom }, index) => {
    const place = child(child(at(path, index), 'valueFrom'), 'fileKeyRef');
    return valueFrom?.fileKeyRef === undefined ? [] : validateSelector(valueFrom.fileKeyRef, place, volumes);
  });
}

function validateSelector(
  { volumeName, path: file, key }: FileKeySelector,
  path: string,
  { volumes, emptyVolumes }: VolumeNames,
): FieldError[] {
  const place = child(path, 'volumeName');
  const errors = [
    ...requiredName(child(path, 'key'), key, checkEnvironmentName),
    ...requiredName(place, volumeName, checkLabel),
    ...checkedFile(child(path, 'path'), file),
  ];
  if ((volumeName ?? '') === '') return errors;
  if (!volumes.has(volumeName)) errors.push(notFoundValue(place, volumeName));
  else if (!emptyVolumes.has(volumeName))
    errors.push(invalid(place, volumeName, 'must name a volume of type emptyDir'));
  return errors;
}
