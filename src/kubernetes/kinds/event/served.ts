/**
 * Events of events.k8s.io. They have other field names, and more rules than events of the core group.
 * Models kubernetes pkg/apis/core/validation/events.go and pkg/apis/events/v1/conversion.go.
 */

import { type FieldError, invalid, required } from '../../api/field-error.ts';
import { equalSemantic } from '../../api/json/json.ts';
import { checkSubdomain } from '../../api/names.ts';
import type { AnyObject } from '../../api/object-meta.ts';
import { checkedImmutable } from '../field-checks.ts';
import { validateMetadata, validateOwnFinalizers } from '../object-meta-rules.ts';
import type { RestStrategy } from '../rest-strategy.ts';
import { referenceFields } from './strategy.ts';
import type { Event } from './types.ts';

/** Fields of the core group. events.k8s.io only has them for old clients. */
const formerFields = ['firstTimestamp', 'lastTimestamp', 'count', 'source'] as const;
/** The fields that cannot change, each with the value that stands for its absence. */
const fixedFields = {
  involvedObject: {},
  reason: '',
  message: '',
  source: {},
  firstTimestamp: null,
  lastTimestamp: null,
  count: 0,
  type: '',
  eventTime: null,
  action: '',
  related: null,
  reportingComponent: '',
  reportingInstance: '',
} as const;

export const servedEventStrategy: RestStrategy<AnyObject> = {
  fieldLabels: ['reason', 'type'],
  fieldAliases: {
    ...Object.fromEntries(referenceFields.map((name) => [`regarding.${name}`, `involvedObject.${name}`])),
    reportingController: 'reportingComponent',
  },
  errorAliases: { reportingComponent: 'reportingController' },
  validateServed(stored, old) {
    const event = stored as Event;
    const finalizers = validateOwnFinalizers(event.metadata.finalizers ?? [], 'metadata.finalizers');
    if (old === null) return [...validateMetadata(event, true, checkSubdomain), ...finalizers, ...validateNew(event)];
    const former = old as Event;
    const errors = Object.entries(fixedFields).flatMap(([name, zero]) =>
      checkedImmutable(name, event[name as keyof Event] ?? zero, former[name as keyof Event] ?? zero),
    );
    return finalizers.concat(errors, equalSemantic(former.series, event.series) ? [] : validateSeries(event));
  },
};

function validateNew(event: Event): FieldError[] {
  const errors = validateSeries(event);
  if (event.eventTime === undefined) errors.push(required('eventTime'));
  const { type = '' } = event;
  if (type !== 'Normal' && type !== 'Warning') errors.push(invalid('type', '', `has invalid value: ${type}`));
  for (const name of formerFields) {
    const value = event[name];
    const isSet = typeof value === 'object' ? Object.keys(value).length > 0 : value !== undefined && value !== 0;
    if (isSet) errors.push(invalid(name, '', 'needs to be unset'));
  }
  return errors;
}

function validateSeries({ series }: Event): FieldError[] {
  if (series === undefined) return [];
  const errors: FieldError[] = [];
  if ((series.count ?? 0) < 2) errors.push(invalid('series.count', '', 'should be at least 2'));
  if (series.lastObservedTime === undefined) errors.push(required('series.lastObservedTime'));
  return errors;
}
