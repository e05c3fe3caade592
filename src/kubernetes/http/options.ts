/**
 * Parses and validates the options in the query of a request, with the messages of Kubernetes. The options of a
 * deletion can also be in the body; see src/kubernetes/kinds/delete-options.ts. Models apimachinery
 * pkg/apis/meta/internalversion/validation and pkg/apis/meta/v1/validation.
 */
import {
  type FieldError,
  forbiddenField,
  formatFieldError,
  invalid,
  notSupported,
  required,
  tooLong,
} from '../api/field-error.ts';
import type {
  DeleteOptions,
  FieldValidationMode,
  IncludeObject,
  ListOptions,
  OutputForm,
  PatchOptions,
  PatchType,
  PropagationPolicy,
  Query,
  WatchOptions,
  WriteOptions,
} from '../api/request.ts';
import { parseFieldSelector } from '../api/selectors/field-selector.ts';
import { parseLabelSelector } from '../api/selectors/label-selector-parser.ts';
import { badRequest, invalidObject } from '../api/status-errors.ts';
import { flagOf, hasParameter, integerOf, valueOf, valuesOf } from './query.ts';

export const fieldManagerBytesMax = 128;
const validationModes: readonly FieldValidationMode[] = ['Ignore', 'Strict', 'Warn'];
const withContinue = 'resourceVersionMatch is forbidden when continue is provided';
const propagationPolicies: readonly PropagationPolicy[] = ['Foreground', 'Background', 'Orphan'];

/** Returns the options of a list. Throws StatusError BadRequest or Invalid. */
export function listOptions(query: Query): ListOptions {
  const options = readListOptions(query);
  const errors = validateMatch(options);
  if (hasParameter(query, 'sendInitialEvents')) {
    errors.push(forbiddenField('sendInitialEvents', 'sendInitialEvents is forbidden for list'));
  }
  refuse('ListOptions', errors);
  return options;
}

/** Returns the options of a watch. `hasWatchList` is the feature gate. Throws StatusError BadRequest or Invalid. */
export function watchOptions(query: Query, hasWatchList = true): WatchOptions {
  const sent = readListOptions(query);
  const isAsked = hasParameter(query, 'sendInitialEvents');
  // As in SetListOptionsDefaults, a watch that begins with the current state counts as one that asks for it.
  const isImplied =
    hasWatchList &&
    !isAsked &&
    flagOf(query, 'watch') &&
    sent.resourceVersionMatch === '' &&
    ['', '0'].includes(sent.resourceVersion);
  const options = isImplied ? { ...sent, resourceVersionMatch: 'NotOlderThan' } : sent;
  const isInitialAsked = isAsked || isImplied;
  const errors: FieldError[] = [];
  const path = 'resourceVersionMatch';
  const match = options.resourceVersionMatch;
  if (isInitialAsked && match !== 'NotOlderThan') {
    errors.push(forbiddenField(path, 'sendInitialEvents requires setting resourceVersionMatch to NotOlderThan'));
  }
  if (match !== '') {
    if (!isInitialAsked) {
      const detail = 'resourceVersionMatch is forbidden for watch unless sendInitialEvents is provided';
      errors.push(forbiddenField(path, detail));
    }
    if (match !== 'NotOlderThan') errors.push(notSupported(path, match, ['NotOlderThan']));
    if (options.continue !== '') errors.push(forbiddenField(path, withContinue));
  }
  if (isAsked && !hasWatchList) errors.push(watchListIsOff());
  refuse('ListOptions', errors);
  return {
    ...options,
    allowWatchBookmarks: flagOf(query, 'allowWatchBookmarks'),
    sendInitialEvents: isInitialAsked ? isImplied || flagOf(query, 'sendInitialEvents') : undefined,
  };
}

/** Returns the error after which clients fall back to a list and a plain watch. */
export function watchListIsOff(): FieldError {
  const detail = 'sendInitialEvents is forbidden for watch unless the WatchList feature gate is enabled';
  return forbiddenField('sendInitialEvents', detail);
}

/** Returns the options of a get. Ignores other parameters. Throws StatusError BadRequest. */
export function getOptions(query: Query): Pick<ListOptions, 'resourceVersion' | 'includeObject'> {
  return {
    resourceVersion: valueOf(query, 'resourceVersion'),
    includeObject: readIncludeObject(query),
  };
}

/** Returns the options of a create or an update. `kind` is their name in messages. Throws StatusError Invalid. */
export function writeOptions(query: Query, kind: 'CreateOptions' | 'UpdateOptions'): WriteOptions {
  const errors: FieldError[] = [];
  const options = readWriteOptions(query, errors);
  refuse(kind, errors);
  return options;
}

/** Returns the options of a patch. Throws StatusError Invalid. */
export function patchOptions(query: Query, type: PatchType): PatchOptions {
  const errors: FieldError[] = [];
  const options = readWriteOptions(query, errors);
  if (type === 'apply') {
    if (options.fieldManager === '') errors.push(required('fieldManager', 'is required for apply patch'));
  } else if (hasParameter(query, 'force')) {
    errors.push(forbiddenField('force', 'may not be specified for non-apply patch'));
  }
  refuse('PatchOptions', errors);
  return { isForced: flagOf(query, 'force'), ...options };
}

/** Returns the options of a deletion without a body. Throws StatusError BadRequest or Invalid. */
export function deleteOptions(query: Query): DeleteOptions {
  const errors: FieldError[] = [];
  const isDryRun = readDryRun(query, errors);
  const policy = valueOf(query, 'propagationPolicy');
  if (policy !== '' && !propagationPolicies.some((each) => each === policy)) {
    errors.push(notSupported('propagationPolicy', policy, [...propagationPolicies, 'nil']));
  }
  if (policy !== '' && hasParameter(query, 'orphanDependents')) {
    const detail = 'orphanDependents and deletionPropagation cannot be both set';
    errors.push(invalid('propagationPolicy', policy, detail));
  }
  refuse('DeleteOptions', errors);
  const orphans = hasParameter(query, 'orphanDependents')
    ? flagOf(query, 'orphanDependents')
      ? 'Orphan'
      : 'Background'
    : undefined;
  return {
    isDryRun,
    gracePeriodSeconds: integerOf(query, 'gracePeriodSeconds'),
    propagationPolicy: policy === '' ? orphans : (policy as PropagationPolicy),
    ...(orphans === 'Background' ? { orphanDependents: false } : {}),
    preconditions: {},
  };
}

function readListOptions(query: Query): ListOptions {
  return {
    labelSelector: parseLabelSelector(valueOf(query, 'labelSelector')),
    fieldSelector: parseFieldSelector(valueOf(query, 'fieldSelector')),
    resourceVersion: valueOf(query, 'resourceVersion'),
    resourceVersionMatch: valueOf(query, 'resourceVersionMatch'),
    limit: Math.max(0, integerOf(query, 'limit') ?? 0),
    continue: valueOf(query, 'continue'),
    timeoutSeconds: integerOf(query, 'timeoutSeconds'),
    includeObject: readIncludeObject(query),
  };
}

/** Only tables include objects, so the parameter of other requests is ignored. */
function readIncludeObject(query: Query & { readonly output?: OutputForm }): IncludeObject {
  const text = valueOf(query, 'includeObject');
  if (text === 'Metadata' || text === 'Object' || text === 'None') return text;
  if (text === '' || query.output !== 'table') return 'Metadata';
  const error = invalid('includeObject', text, "must be 'Metadata', 'Object', 'None', or empty");
  throw badRequest(`Unable to convert to Table as requested: ${formatFieldError(error)}`);
}

function validateMatch(options: ListOptions): FieldError[] {
  const { resourceVersionMatch: match, resourceVersion } = options;
  const path = 'resourceVersionMatch';
  if (match === '') return [];
  const errors: FieldError[] = [];
  if (resourceVersion === '') {
    errors.push(forbiddenField(path, 'resourceVersionMatch is forbidden unless resourceVersion is provided'));
  }
  if (options.continue !== '') errors.push(forbiddenField(path, withContinue));
  if (match !== 'Exact' && match !== 'NotOlderThan') {
    errors.push(notSupported(path, match, ['Exact', 'NotOlderThan', '']));
  }
  if (match === 'Exact' && resourceVersion === '0') {
    errors.push(forbiddenField(path, 'resourceVersionMatch "exact" is forbidden for resourceVersion "0"'));
  }
  return errors;
}

function readWriteOptions(query: Query, errors: FieldError[]): WriteOptions {
  const isDryRun = readDryRun(query, errors);
  const fieldManager = valueOf(query, 'fieldManager');
  if (fieldManager.length > fieldManagerBytesMax) errors.push(tooLong('fieldManager', fieldManagerBytesMax));
  if (!/^\P{C}*$/u.test(fieldManager))
    errors.push(invalid('fieldManager', fieldManager, 'should only contain printable characters'));
  const text = valueOf(query, 'fieldValidation');
  const mode = validationModes.find((each) => each === text);
  if (text !== '' && mode === undefined) errors.push(notSupported('fieldValidation', text, ['', ...validationModes]));
  return { isDryRun, fieldManager, fieldValidation: mode ?? 'Warn' };
}

function readDryRun(query: Query, errors: FieldError[]): boolean {
  const values = valuesOf(query, 'dryRun');
  if (values.some((value) => value !== 'All')) errors.push(notSupported('dryRun', values, ['All']));
  return values.includes('All');
}

function refuse(kind: string, errors: readonly FieldError[]): void {
  if (errors.length > 0) throw invalidObject({ group: 'meta.k8s.io', kind }, '', errors);
}
