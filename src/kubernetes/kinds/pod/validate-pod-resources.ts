/**
 * Validates the pod-level resources of a pod. They must be at least the sum of its containers, and only some resources
 * are supported.
 * Models kubernetes pkg/apis/core/validation validatePodResources.
 */

import { at, child, type FieldError, forbiddenField, invalid, notSupported } from '../../api/field-error.ts';
import { formatQuantity, parseQuantity } from '../../api/quantity.ts';
import { checkedResourceName, hugePagePrefix } from '../resource-checks.ts';
import type { ResourceList } from '../resource-list.ts';
import { allContainers } from './all-containers.ts';
import { nanoAmountsOf, nanoArithmetic, neededAtOnce } from './requests.ts';
import type { PodSpec, ResourceRequirements } from './types.ts';
import { validateResources } from './validate-resources.ts';

const supported = ['cpu', hugePagePrefix, 'memory'];

export function validatePodResources(spec: PodSpec, path: string): FieldError[] {
  const { resources } = spec;
  if (resources === undefined) return [];
  if (spec.os?.name === 'windows') return [forbiddenField(path, 'may not be set for a windows pod')];
  const errors = validateResources(resources, path, checkedPodResource);
  if (resources.claims !== undefined) {
    errors.unshift(forbiddenField(child(path, 'claims'), 'claims may not be set for Resources at pod-level'));
  }
  return errors.concat(
    validateTotals(spec, resources, 'requests', path),
    validateTotals(spec, resources, 'limits', path),
    validateParts(spec, resources.limits ?? {}, path),
  );
}

function checkedPodResource(path: string, name: string): FieldError[] {
  const errors = checkedResourceName(path, name);
  if (errors.length > 0 || name === 'cpu' || name === 'memory' || name.startsWith(hugePagePrefix)) return errors;
  return [notSupported(path, name, supported)];
}

/**
 * Compares pod-level resources with the sum of the containers. Limits are only added for huge pages, because a
 * container can use cpu and memory that others leave free.
 */
function validateTotals(
  spec: PodSpec,
  resources: ResourceRequirements,
  list: 'requests' | 'limits',
  path: string,
): FieldError[] {
  const own = resources[list] ?? {};
  const total = neededAtOnce(spec, (container) => nanoAmountsOf(container.resources?.[list]), nanoArithmetic);
  return [...total].flatMap(([name, nanos]) => {
    const amount = own[name] === undefined ? undefined : parseQuantity(own[name]);
    if (amount === undefined || nanos <= amount.nanos) return [];
    if (list === 'limits' && !name.startsWith(hugePagePrefix)) return [];
    const [first] = allContainers(spec, '').flatMap(({ container }) => container.resources?.[list]?.[name] ?? []);
    const sum = formatQuantity({ format: parseQuantity(first ?? '')?.format ?? amount.format, nanos });
    const detail = `must be greater than or equal to aggregate container ${list} of ${sum}`;
    return [invalid(at(child(path, list), name), formatQuantity(amount), detail)];
  });
}

/** The path in the error is wrong in the same way in Kubernetes. */
function validateParts({ containers = [] }: Partial<PodSpec>, limits: ResourceList, path: string): FieldError[] {
  return containers.flatMap(({ resources }, index) =>
    Object.entries(resources?.limits ?? {}).flatMap(([name, text]) => {
      const amount = parseQuantity(text);
      const most = parseQuantity(limits[name] ?? '');
      if (amount === undefined || most === undefined || amount.nanos <= most.nanos) return [];
      const fieldPath = child(at(at(child(path, 'containers'), index), name), 'limits');
      const detail = `must be less than or equal to pod limits of ${formatQuantity(most)}`;
      return [invalid(fieldPath, formatQuantity(amount), detail)];
    }),
  );
}
