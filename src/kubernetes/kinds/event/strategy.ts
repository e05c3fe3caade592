/**
 * The rules for creating Events, and their selectable fields. Models kubernetes pkg/registry/core/event/strategy.go.
 */
import { utf8 } from '../../../base/bytes.ts';
import { type FieldError, invalid } from '../../api/field-error.ts';
import { checkQualifiedName } from '../../api/names.ts';
import { namespaceOf } from '../../api/object-meta.ts';
import { checkedName, requiredText } from '../field-checks.ts';
import type { RestStrategy } from '../rest-strategy.ts';
import type { Event } from './types.ts';

const textLengthMax = 128;
const messageLengthMax = 1024;
export const referenceFields = [
  'kind',
  'namespace',
  'name',
  'uid',
  'apiVersion',
  'resourceVersion',
  'fieldPath',
] as const;

export const eventStrategy: RestStrategy<Event> = {
  allowsCreateOnUpdate: true,
  allowsAnyFinalizer: true,
  checksMetadataLast: true,
  checkName: () => [],
  fieldLabels: [
    ...referenceFields.map((name) => `involvedObject.${name}`),
    'reason',
    'reportingComponent',
    'source',
    'type',
  ],
  selectableFields(event) {
    const fields: Record<string, string> = {
      reason: event.reason ?? '',
      reportingComponent: event.reportingComponent ?? '',
      source: event.source?.component || (event.reportingComponent ?? ''),
      type: event.type ?? '',
    };
    for (const name of referenceFields) fields[`involvedObject.${name}`] = event.involvedObject?.[name] ?? '';
    return fields;
  },
  validate(event) {
    return event.eventTime === undefined
      ? validateNamespaces(event)
      : [...validateNamespaces(event), ...validateTexts(event)];
  },
};

/**
 * Validates the namespace. Events about cluster-scoped objects are in `default`. An event with eventTime can also have
 * them in `kube-system`, and can be about an object of another namespace.
 */
function validateNamespaces(event: Event): FieldError[] {
  const wanted = event.involvedObject?.namespace ?? '';
  const namespace = namespaceOf(event);
  const isNewForm = event.eventTime !== undefined;
  const isForCluster = namespace === 'default' || (isNewForm && namespace === 'kube-system');
  const fits = wanted === '' ? isForCluster : isNewForm || wanted === namespace;
  return fits ? [] : [invalid('involvedObject.namespace', wanted, 'does not match event.namespace')];
}

/**
 * Validates an event with eventTime. Such events have the newer form, which requires a reporting component, an action
 * and a reason.
 */
function validateTexts(event: Event): FieldError[] {
  const { reportingComponent = '', message = '' } = event;
  const errors = requiredText('reportingComponent', reportingComponent);
  errors.push(...checkedName('reportingComponent', reportingComponent, checkQualifiedName));
  for (const name of ['reportingInstance', 'action', 'reason'] as const) {
    const text = event[name] ?? '';
    errors.push(...requiredText(name, text), ...checkedLength(name, text, textLengthMax));
  }
  return errors.concat(checkedLength('message', message, messageLengthMax));
}

function checkedLength(path: string, text: string, lengthMax: number): FieldError[] {
  return utf8(text).length > lengthMax ? [invalid(path, '', `can have at most ${lengthMax} characters`)] : [];
}
