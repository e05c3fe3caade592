/**
 * Defaults and validation of LimitRanges. Models kubernetes pkg/apis/core/v1/defaults.go and pkg/apis/core/validation.
 */

import { at, child, duplicate, type FieldError, forbiddenField, invalid, required } from '../../api/field-error.ts';
import { type Mutable, setDefault } from '../../api/json/json.ts';
import { checkQualifiedName } from '../../api/names.ts';
import { type KubeObject, uidOf } from '../../api/object-meta.ts';
import { checkedName } from '../field-checks.ts';
import {
  checkedContainerResourceName,
  checkedResourceName,
  isOvercommittable,
  nanosIn,
  roundResources,
} from '../resource-checks.ts';
import type { ResourceList } from '../resource-list.ts';
import type { RestStrategy } from '../rest-strategy.ts';

export interface LimitRangeItem {
  /** `Container`, `Pod` or `PersistentVolumeClaim`. */
  readonly type: string;
  readonly max?: ResourceList;
  readonly min?: ResourceList;
  readonly default?: ResourceList;
  readonly defaultRequest?: ResourceList;
  readonly maxLimitRequestRatio?: ResourceList;
}

/** LimitRange: limits and defaults for the resources of pods, containers and claims in a namespace. */
export interface LimitRange extends KubeObject {
  readonly spec?: { readonly limits?: readonly LimitRangeItem[] };
}

const amountFields = ['max', 'min', 'default', 'defaultRequest', 'maxLimitRequestRatio'] as const;
type AmountField = (typeof amountFields)[number];

export const limitRangeStrategy: RestStrategy<LimitRange> = {
  allowsCreateOnUpdate: true,
  prepareForCreate: (range) => setDefault(range.metadata, 'name', uidOf(range)),
  setDefaults({ spec }) {
    for (const item of spec?.limits ?? []) {
      roundResources(...amountFields.map((field) => item[field]));
      if (item.type === 'Container') setContainerDefaults(item);
    }
  },
  validate({ spec }) {
    const seen = new Set<string>();
    return (spec?.limits ?? []).flatMap((item, index) => {
      const path = at('spec.limits', index);
      const errors = seen.has(item.type) ? [duplicate(child(path, 'type'), item.type)] : [];
      seen.add(item.type);
      return [...errors, ...validateItem(item, path)];
    });
  },
};

/**
 * Sets absent defaults: the default limit to the maximum, and the default request to the default limit or the minimum.
 */
function setContainerDefaults(item: Mutable<LimitRangeItem>): void {
  if ((item.max ?? item.default) !== undefined) item.default = { ...item.max, ...item.default };
  if ((item.min ?? item.default ?? item.defaultRequest) === undefined) return;
  item.defaultRequest = { ...item.min, ...item.default, ...item.defaultRequest };
}

/**
 * Each row is: the lower field, the upper field, the field at which the error is reported, the field whose value it
 * shows, and the message.
 */
const orders: readonly (readonly [AmountField, AmountField, AmountField, AmountField, string])[] = [
  ['min', 'max', 'min', 'min', 'min value % is greater than max value %'],
  ['min', 'defaultRequest', 'defaultRequest', 'defaultRequest', 'min value % is greater than default request value %'],
  ['defaultRequest', 'max', 'defaultRequest', 'defaultRequest', 'default request value % is greater than max value %'],
  [
    'defaultRequest',
    'default',
    'defaultRequest',
    'defaultRequest',
    'default request value % is greater than default limit value %',
  ],
  ['min', 'default', 'default', 'min', 'min value % is greater than default value %'],
  ['default', 'max', 'default', 'max', 'default value % is greater than max value %'],
];

function validateItem(item: LimitRangeItem, path: string): FieldError[] {
  const errors = checkedName(child(path, 'type'), item.type, checkQualifiedName);
  if (
    errors.length === 0 &&
    !item.type.includes('/') &&
    !['Pod', 'Container', 'PersistentVolumeClaim'].includes(item.type)
  ) {
    errors.push(invalid(child(path, 'type'), item.type, 'must be a standard limit type or fully qualified'));
  }
  if (item.type === 'Pod') {
    for (const field of ['default', 'defaultRequest'] as const) {
      if (Object.keys(item[field] ?? {}).length === 0) continue;
      errors.push(forbiddenField(child(path, field), "may not be specified when `type` is 'Pod'"));
    }
  }
  if (
    item.type === 'PersistentVolumeClaim' &&
    item.min?.['storage'] === undefined &&
    item.max?.['storage'] === undefined
  ) {
    errors.push(
      required(`${path}.limits`, 'either minimum or maximum storage value is required, but neither was provided'),
    );
  }
  const fields = amountFields.filter((field) => item.type !== 'Pod' || !field.startsWith('default'));
  const checkName =
    item.type === 'Pod' || item.type === 'Container' ? checkedContainerResourceName : checkedResourceName;
  const amounts = new Map<string, Amounts>();
  for (const field of fields) {
    for (const [name, text] of Object.entries(item[field] ?? {})) {
      errors.push(...checkName(at(child(path, field), name), name));
      amounts.set(name, { ...amounts.get(name), [field]: text });
    }
  }
  return errors.concat([...amounts].flatMap(([name, texts]) => contradictions(name, texts, path)));
}

/** The amounts of one resource. */
type Amounts = Readonly<Partial<Record<AmountField, string>>>;

function contradictions(name: string, amounts: Amounts, path: string): FieldError[] {
  const pathOf = (field: AmountField): string => at(child(path, field), name);
  const errors = orders.flatMap(([lower, upper, field, shown, detail]) => {
    const low = amounts[lower];
    const high = amounts[upper];
    if (low === undefined || high === undefined || nanosIn(low) <= nanosIn(high)) return [];
    return [invalid(pathOf(field), amounts[shown], detail.replace('%', low).replace('%', high))];
  });
  const { min, max, default: limit, defaultRequest: request, maxLimitRequestRatio: ratio } = amounts;
  if (ratio !== undefined) {
    const factor = Number(nanosIn(ratio)) / 1e9;
    const most = Number(nanosIn(max)) / Number(nanosIn(min));
    if (factor < 1) errors.push(invalid(pathOf('maxLimitRequestRatio'), ratio, `ratio ${ratio} is less than 1`));
    if (min !== undefined && max !== undefined && factor > most) {
      const shown = `${Object.is(most, -0) ? '-' : ''}${most.toFixed(6)}`;
      errors.push(invalid(pathOf('maxLimitRequestRatio'), ratio, `ratio ${ratio} is greater than max/min = ${shown}`));
    }
  }
  if (limit !== undefined && request !== undefined && !isOvercommittable(name) && nanosIn(limit) !== nanosIn(request)) {
    const detail = `default value ${limit} must equal to defaultRequest value ${request} in ${name}`;
    errors.push(invalid(pathOf('defaultRequest'), request, detail));
  }
  return errors;
}
