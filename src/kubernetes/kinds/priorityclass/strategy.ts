/**
 * The rules for creating and changing PriorityClasses. Models kubernetes pkg/apis/scheduling/validation and its
 * defaults.
 */

import { type FieldError, forbiddenField } from '../../api/field-error.ts';
import { setDefault } from '../../api/json/json.ts';
import { type KubeObject, nameOf } from '../../api/object-meta.ts';
import { checkedImmutable, requiredChoice } from '../field-checks.ts';
import { preemptionPolicies } from '../pod/validate.ts';
import type { RestStrategy } from '../rest-strategy.ts';

/** PriorityClass: a named priority for pods. */
export interface PriorityClass extends KubeObject {
  readonly value: number;
  readonly globalDefault?: boolean;
  readonly description?: string;
  readonly preemptionPolicy?: 'Never' | 'PreemptLowerPriority';
}

const systemPrefix = 'system-';
/** Higher values are reserved for the system. */
const userValueMax = 1_000_000_000;
const systemValues: Readonly<Record<string, number>> = {
  'system-cluster-critical': 2_000_000_000,
  'system-node-critical': 2_000_001_000,
};

export const priorityClassStrategy: RestStrategy<PriorityClass> = {
  hasGeneration: 'fixed',
  setDefaults: (priorityClass) => setDefault(priorityClass, 'preemptionPolicy', 'PreemptLowerPriority'),
  validateCreate: (priorityClass) => [
    ...validateValue(priorityClass),
    ...requiredChoice('preemptionPolicy', priorityClass.preemptionPolicy, preemptionPolicies),
  ],
  validateUpdate(next, old) {
    const errors: FieldError[] = [];
    if (next.value !== old.value) errors.push(forbiddenField('value', 'may not be changed in an update.'));
    return errors.concat(checkedImmutable('preemptionPolicy', next.preemptionPolicy, old.preemptionPolicy));
  },
};

export function isSystemPriorityClass(name: string): boolean {
  return Object.hasOwn(systemValues, name);
}

function validateValue(priorityClass: PriorityClass): FieldError[] {
  const name = nameOf(priorityClass);
  if (name.startsWith(systemPrefix)) {
    if (systemValues[name] === priorityClass.value) return [];
    const detail = "priority class names with 'system-' prefix are reserved for system use only";
    return [forbiddenField('metadata.name', detail)];
  }
  if (priorityClass.value <= userValueMax) return [];
  return [forbiddenField('value', `maximum allowed value of a user defined priority is ${userValueMax}`)];
}
