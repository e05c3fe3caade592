/**
 * The rules for creating and changing VolumeAttributesClasses. Models kubernetes pkg/apis/storage/validation
 * ValidateVolumeAttributesClass.
 */

import { forbiddenField, required } from '../../api/field-error.ts';
import { equalSemantic } from '../../api/json/json.ts';
import { checkQualifiedName } from '../../api/names.ts';
import type { KubeObject, StringMap } from '../../api/object-meta.ts';
import { requiredName } from '../field-checks.ts';
import type { RestStrategy } from '../rest-strategy.ts';
import { checkedParameters } from '../storage-checks.ts';

/** VolumeAttributesClass: settings of a driver that can be changed for existing volumes. */
export interface VolumeAttributesClass extends KubeObject {
  readonly driverName: string;
  readonly parameters?: StringMap;
}

export const volumeAttributesClassStrategy: RestStrategy<VolumeAttributesClass> = {
  validate: ({ driverName, parameters }) => [
    ...requiredName('driverName', driverName.toLowerCase(), checkQualifiedName),
    ...(parameters === undefined
      ? [required('parameters', 'must contain at least one key/value pair')]
      : checkedParameters(parameters)),
  ],
  validateUpdate: (next, old) =>
    (['driverName', 'parameters'] as const)
      .filter((name) => !equalSemantic(next[name], old[name]))
      .map((name) => forbiddenField(name, `updates to ${name} are forbidden.`)),
};
