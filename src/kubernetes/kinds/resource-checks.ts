/** The names and amounts of resources. Models kubernetes pkg/apis/core/helper and validateResourceName. */

import { type FieldError, invalid } from '../api/field-error.ts';
import { checkQualifiedName } from '../api/names.ts';
import { formatQuantity, parseQuantity } from '../api/quantity.ts';
import { checkedName, negativeProblem } from './field-checks.ts';
import type { ResourceList } from './resource-list.ts';

export const hugePagePrefix = 'hugepages-';
const nanosPerUnit = 1_000_000_000n;
const nanosPerMilli = 1_000_000n;

const containerResources: ReadonlySet<string> = new Set(['cpu', 'memory', 'ephemeral-storage']);
const countedResources: ReadonlySet<string> = new Set([
  'configmaps',
  'persistentvolumeclaims',
  'pods',
  'replicationcontrollers',
  'resourcequotas',
  'secrets',
  'services',
  'services.loadbalancers',
  'services.nodeports',
]);

/** Returns whether a resource belongs to Kubernetes. The names of other resources have a domain. */
export function isNativeResource(name: string): boolean {
  return !name.includes('/') || name.includes('kubernetes.io/');
}

export function isExtendedResource(name: string): boolean {
  if (isNativeResource(name) || name.startsWith('requests.')) return false;
  return checkQualifiedName(`requests.${name}`).length === 0;
}

/** Returns whether a request can be lower than its limit. */
export function isOvercommittable(name: string): boolean {
  return isNativeResource(name) && !name.startsWith(hugePagePrefix);
}

export function isStandardQuotaResource(name: string): boolean {
  const compute = name.replace(/^(requests|limits)\./, '');
  if (containerResources.has(compute) || countedResources.has(name) || name === 'requests.storage') return true;
  return /^(requests\.)?hugepages-/.test(name);
}

export function checkedResourceName(path: string, name: string): FieldError[] {
  const errors = checkedName(path, name, checkQualifiedName);
  if (errors.length > 0 || name.includes('/') || name === 'storage' || isStandardQuotaResource(name)) return errors;
  return [invalid(path, name, 'must be a standard resource type or fully qualified')];
}

export function checkedContainerResourceName(path: string, name: string): FieldError[] {
  if (containerResources.has(name)) return [];
  const errors = checkedResourceName(path, name);
  if (!name.includes('/')) {
    if (!name.startsWith(hugePagePrefix))
      errors.push(invalid(path, name, 'must be a standard resource for containers'));
  } else if (!isNativeResource(name) && !isExtendedResource(name)) {
    errors.push(invalid(path, name, "doesn't follow extended resource name standard"));
  }
  return errors;
}

/** Checks that an amount is not negative, and that things are counted in whole numbers. */
export function checkedResourceAmount(path: string, name: string, text: string): FieldError[] {
  const nanos = nanosIn(text);
  const errors = nanos < 0n ? [invalid(path, text, negativeProblem)] : [];
  if (nanos % nanosPerUnit !== 0n && (countedResources.has(name) || isExtendedResource(name))) {
    errors.push(invalid(path, text, 'must be an integer'));
  }
  return errors;
}

/** Returns a quantity in billionths. An absent one is zero. */
export function nanosIn(text: string | undefined): bigint {
  return text === undefined ? 0n : (parseQuantity(text)?.nanos ?? 0n);
}

/** Rounds the amounts up to thousandths, as Kubernetes does for every list of resources. Changes the lists. */
export function roundResources(...lists: readonly (ResourceList | undefined)[]): void {
  for (const list of lists) {
    for (const name in list) {
      // A canonical text is finer than thousandths only with these ends.
      const quantity = /([nu]|e-\d+)$/.test(list[name] as string) ? parseQuantity(list[name] as string) : undefined;
      const rest = (quantity?.nanos ?? 0n) % nanosPerMilli;
      if (quantity === undefined || rest === 0n) continue;
      const nanos = quantity.nanos - rest + (rest > 0n ? nanosPerMilli : -nanosPerMilli);
      (list as Record<string, string>)[name] = formatQuantity({ ...quantity, nanos });
    }
  }
}
