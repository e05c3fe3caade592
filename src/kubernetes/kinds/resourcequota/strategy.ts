/**
 * The rules for creating and changing ResourceQuotas. Models kubernetes pkg/registry/core/resourcequota and
 * pkg/apis/core/validation.
 */

import { at, child, type FieldError, invalid, required } from '../../api/field-error.ts';
import { equalSemantic } from '../../api/json/json.ts';
import {
  checkedResourceAmount,
  checkedResourceName,
  isStandardQuotaResource,
  roundResources,
} from '../resource-checks.ts';
import type { ResourceList } from '../resource-list.ts';
import type { RestStrategy } from '../rest-strategy.ts';
import type { ResourceQuota, ScopeRequirement } from './types.ts';

const podResources = ['pods', ...['cpu', 'memory'].flatMap((name) => [name, `requests.${name}`, `limits.${name}`])];

/** The standard resources that a quota with each scope can limit. */
const scopeResources: ReadonlyMap<string, readonly string[]> = new Map([
  ['BestEffort', ['pods']],
  ['CrossNamespacePodAffinity', podResources],
  ['NotBestEffort', podResources],
  ['NotTerminating', podResources],
  ['PriorityClass', podResources],
  ['Terminating', podResources],
  ['VolumeAttributesClass', ['persistentvolumeclaims', 'requests.storage']],
]);
const selectorPath = 'spec.scopeSelector.matchExpressions';

type Spec = NonNullable<ResourceQuota['spec']>;

export const resourceQuotaStrategy: RestStrategy<ResourceQuota> = {
  setDefaults: ({ spec, status }) => roundResources(spec?.hard, status?.hard, status?.used),
  validate: ({ spec = {} }) => [
    ...validateAmounts(spec.hard, 'spec.hard'),
    ...validateScopes(spec),
    ...validateSelector(spec),
  ],
  validateUpdate({ spec }, old) {
    const [next, former] = [spec, old.spec].map((each) => [...new Set(each?.scopes)].sort());
    return equalSemantic(next, former) ? [] : [invalid('spec.scopes', spec?.scopes, 'field is immutable')];
  },
  validateStatusUpdate: ({ status = {} }) => [
    ...validateAmounts(status.hard, 'status.hard'),
    ...validateAmounts(status.used, 'status.used'),
  ],
};

function validateAmounts(amounts: ResourceList = {}, path: string): FieldError[] {
  return Object.entries(amounts).flatMap(([name, text]) => {
    const errors = checkedResourceName(at(path, name), name);
    if (!name.includes('/') && !isStandardQuotaResource(name)) {
      errors.push(invalid(at(path, name), name, 'must be a standard resource for quota'));
    }
    return errors.concat(checkedResourceAmount(at(path, name), name, text));
  });
}

function validateScopes(spec: Spec): FieldError[] {
  const { scopes = [] } = spec;
  const unknown = scopes.some((scope) => !scopeResources.has(scope)) ? ['unsupported scope'] : [];
  return [...unknown, ...checkCombination(scopes, spec)].map((problem) => invalid('spec.scopes', scopes, problem));
}

function validateSelector(spec: Spec): FieldError[] {
  const requirements = spec.scopeSelector?.matchExpressions ?? [];
  const scopes = requirements.map(({ scopeName }) => scopeName);
  return [
    ...requirements.flatMap(validateRequirement),
    ...checkCombination(scopes, spec).map((problem) => invalid(selectorPath, spec.scopeSelector, problem)),
  ];
}

/** Checks that scopes fit each other and the limited resources. */
function checkCombination(scopes: readonly string[], { hard = {} }: Spec): readonly string[] {
  const limited = Object.keys(hard).filter(isStandardQuotaResource);
  const isMisapplied = (scope: string): boolean =>
    limited.some((name) => scopeResources.get(scope)?.includes(name) === false);
  const isConflicting = ['BestEffort', 'Terminating'].some(
    (scope) => scopes.includes(scope) && scopes.includes(`Not${scope}`),
  );
  return [
    ...(scopes.some(isMisapplied) ? ['unsupported scope applied to resource'] : []),
    ...(isConflicting ? ['conflicting scopes'] : []),
  ];
}

function validateRequirement({ scopeName, operator, values = [] }: ScopeRequirement): FieldError[] {
  const operatorPath = child(selectorPath, 'operator');
  const valuesPath = child(selectorPath, 'values');
  const errors = scopeResources.has(scopeName)
    ? []
    : [invalid(child(selectorPath, 'scopeName'), scopeName, 'unsupported scope')];
  if (errors.length === 0 && !scopeName.endsWith('Class') && operator !== 'Exists') {
    const detail =
      "must be 'Exists' when scope is any of ResourceQuotaScopeTerminating, ResourceQuotaScopeNotTerminating, " +
      'ResourceQuotaScopeBestEffort, ResourceQuotaScopeNotBestEffort or ResourceQuotaScopeCrossNamespacePodAffinity';
    errors.push(invalid(operatorPath, operator, detail));
  }
  if (operator === 'In' || operator === 'NotIn') {
    const detail = "must be at least one value when `operator` is 'In' or 'NotIn' for scope selector";
    if (values.length === 0) errors.push(required(valuesPath, detail));
  } else if (operator === 'Exists' || operator === 'DoesNotExist') {
    const detail = "must be no value when `operator` is 'Exist' or 'DoesNotExist' for scope selector";
    if (values.length > 0) errors.push(invalid(valuesPath, values, detail));
  } else errors.push(invalid(operatorPath, operator, 'not a valid selector operator'));
  return errors;
}
