/** The rules for creating and changing DeviceClasses. Models kubernetes pkg/registry/resource/deviceclass. */

import { type FieldError, invalid } from '../../api/field-error.ts';
import { checkedConfiguration, checkedItems, checkedSelectors, configurationsMax } from '../devices/checks.ts';
import { isExtendedResource } from '../resource-checks.ts';
import type { RestStrategy } from '../rest-strategy.ts';
import type { DeviceClass } from './types.ts';

export const deviceClassStrategy: RestStrategy<DeviceClass> = {
  hasGeneration: true,
  hasFreeForm: true,
  validateCreate: (next) => validateClass(next),
  validateUpdate: (next, old) => validateClass(next, old),
};

function validateClass({ spec = {} }: DeviceClass, old?: DeviceClass): FieldError[] {
  const { selectors, config, extendedResourceName } = spec;
  const errors = [
    ...checkedSelectors('spec.selectors', selectors, old === undefined ? undefined : (old.spec?.selectors ?? [])),
    ...checkedItems('spec.config', config, configurationsMax, (each, path) => checkedConfiguration(path, each)),
  ];
  if (extendedResourceName === undefined || isExtendedResource(extendedResourceName)) return errors;
  const detail = 'must be a valid extended resource name';
  return [...errors, invalid('spec.extendedResourceName', extendedResourceName, detail)];
}
