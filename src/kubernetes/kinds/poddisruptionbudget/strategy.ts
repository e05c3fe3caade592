/**
 * The rules for creating and changing PodDisruptionBudgets. Models kubernetes pkg/registry/policy/poddisruptionbudget
 * and pkg/apis/policy/validation.
 */

import { type FieldError, invalid } from '../../api/field-error.ts';
import type { IntOrString } from '../../api/int-or-string.ts';
import type { Mutable } from '../../api/json/json.ts';
import type { KubeObject } from '../../api/object-meta.ts';
import { type LabelSelectorSpec, validateLabelSelector } from '../../api/selectors/label-selector.ts';
import type { Condition } from '../condition.ts';
import { checkedConditions } from '../condition-checks.ts';
import { checkedAmount, checkedChoice, checkedCounts, checkedShare } from '../field-checks.ts';
import type { RestStrategy } from '../rest-strategy.ts';

export interface PodDisruptionBudgetSpec {
  readonly minAvailable?: IntOrString;
  readonly maxUnavailable?: IntOrString;
  readonly selector?: LabelSelectorSpec;
  readonly unhealthyPodEvictionPolicy?: 'IfHealthyBudget' | 'AlwaysAllow';
}

export interface PodDisruptionBudgetStatus {
  readonly observedGeneration?: number;
  /** The pods whose eviction was allowed but not yet observed, with the time of the eviction. */
  readonly disruptedPods?: Readonly<Record<string, string>>;
  readonly disruptionsAllowed: number;
  readonly currentHealthy: number;
  readonly desiredHealthy: number;
  readonly expectedPods?: number;
  readonly conditions?: readonly Condition[];
}

/** PodDisruptionBudget: limits how many pods of an application can be evicted at the same time. */
export interface PodDisruptionBudget extends KubeObject {
  readonly spec: PodDisruptionBudgetSpec;
  readonly status?: PodDisruptionBudgetStatus;
}

export const podDisruptionBudgetStrategy: RestStrategy<PodDisruptionBudget> = {
  hasGeneration: true,
  needsVersion: true,
  checkName: () => [],
  checksMetadataLast: true,
  allowsAnyFinalizer: true,
  prepareForCreate(budget) {
    (budget as Mutable<PodDisruptionBudget>).status = {
      disruptionsAllowed: 0,
      currentHealthy: 0,
      desiredHealthy: 0,
      expectedPods: 0,
    };
  },
  validate: ({ spec }) => validateSpec(spec ?? {}),
  validateStatusUpdate: ({ status }) => [
    ...checkedConditions('status.conditions', status?.conditions ?? []),
    ...checkedCounts('status', status, ['disruptionsAllowed', 'currentHealthy', 'desiredHealthy', 'expectedPods']),
  ],
};

function validateSpec(spec: PodDisruptionBudgetSpec): FieldError[] {
  const { minAvailable, maxUnavailable, selector } = spec;
  const errors: FieldError[] = [];
  if (minAvailable !== undefined && maxUnavailable !== undefined) {
    errors.push(invalid('spec', spec, 'minAvailable and maxUnavailable cannot be both set'));
  }
  for (const name of ['minAvailable', 'maxUnavailable'] as const) {
    errors.push(...checkedAmount(`spec.${name}`, spec[name]));
    errors.push(...checkedShare(`spec.${name}`, spec[name]));
  }
  if (selector !== undefined) errors.push(...validateLabelSelector(selector, 'spec.selector'));
  const path = 'spec.unhealthyPodEvictionPolicy';
  return errors.concat(checkedChoice(path, spec.unhealthyPodEvictionPolicy, ['AlwaysAllow', 'IfHealthyBudget']));
}
