/**
 * Validation errors with the texts of Kubernetes. Validators return all errors of an object, and the caller combines
 * them into one `invalid` Status.
 * Models apimachinery pkg/util/validation/field/errors.go and path.go.
 */
import { quoted } from './json/json.ts';
import { jsonText } from './json/json-text.ts';

type FieldErrorReason =
  | 'FieldValueNotFound'
  | 'FieldValueRequired'
  | 'FieldValueDuplicate'
  | 'FieldValueInvalid'
  | 'FieldValueNotSupported'
  | 'FieldValueForbidden'
  | 'FieldValueTooLong'
  | 'FieldValueTooMany'
  | 'InternalError'
  | 'FieldValueTypeInvalid';

export interface FieldError {
  readonly reason: FieldErrorReason;
  /** A path such as `spec.containers[0].name`. */
  readonly field: string;
  /** The message without the path. */
  readonly body: string;
}

const titles: Readonly<Record<FieldErrorReason, string>> = {
  FieldValueNotFound: 'Not found',
  FieldValueRequired: 'Required value',
  FieldValueDuplicate: 'Duplicate value',
  FieldValueInvalid: 'Invalid value',
  FieldValueNotSupported: 'Unsupported value',
  FieldValueForbidden: 'Forbidden',
  FieldValueTooLong: 'Too long',
  FieldValueTooMany: 'Too many',
  InternalError: 'Internal error',
  FieldValueTypeInvalid: 'Invalid value',
};

/** Returns the path of the field `name` in `path`, which is empty at the top level. */
export function child(path: string, name: string): string {
  return path === '' ? name : `${path}.${name}`;
}

/** Returns the path of a list item or of a map entry. */
export function at(path: string, indexOrKey: number | string): string {
  return `${path}[${indexOrKey}]`;
}

export function required(field: string, detail = ''): FieldError {
  return make('FieldValueRequired', field, detail);
}

export function invalid(field: string, value: unknown, detail: string): FieldError {
  return make('FieldValueInvalid', field, detail, shown(value));
}

/** Makes an error for an object or list, whose value would be too long for the message. */
export function invalidWhole(field: string, detail: string): FieldError {
  return make('FieldValueInvalid', field, detail);
}

export function typeInvalid(field: string, value: unknown, detail: string): FieldError {
  return make('FieldValueTypeInvalid', field, detail, shown(value));
}

export function duplicate(field: string, value: unknown, detail = ''): FieldError {
  return make('FieldValueDuplicate', field, detail, shown(value));
}

export function duplicateWhole(field: string): FieldError {
  return make('FieldValueDuplicate', field, '');
}

export function notFoundValue(field: string, value: unknown, detail = ''): FieldError {
  return make('FieldValueNotFound', field, detail, shown(value));
}

export function forbiddenField(field: string, detail: string): FieldError {
  return make('FieldValueForbidden', field, detail);
}

/** Makes an error that lists the `supported` values in the given order. */
export function notSupported(field: string, value: unknown, supported: readonly string[]): FieldError {
  const detail = supported.length === 0 ? '' : `supported values: ${supported.map(quoted).join(', ')}`;
  return make('FieldValueNotSupported', field, detail, shown(value));
}

export function internalFieldError(field: string, detail: string): FieldError {
  return make('InternalError', field, detail);
}

export function tooLong(field: string, bytesMax: number): FieldError {
  return make('FieldValueTooLong', field, `may not be more than ${bytesMax} ${bytesMax === 1 ? 'byte' : 'bytes'}`);
}

export function tooMany(field: string, count: number, countMax: number): FieldError {
  const detail = countMax < 0 ? 'has too many items' : `must have at most ${countMax} items`;
  return make('FieldValueTooMany', field, detail, String(count));
}

/** Returns `path: body`. */
export function formatFieldError(error: FieldError): string {
  return `${error.field}: ${error.body}`;
}

/** Joins errors into one message. Several errors are enclosed in brackets, and duplicates are removed. */
export function formatFieldErrors(errors: readonly FieldError[]): string {
  return aggregateMessage([...new Set(errors.map(formatFieldError))]);
}

/** Joins messages as the aggregate errors of Kubernetes do: in brackets, unless there is only one. */
export function aggregateMessage(texts: readonly string[]): string {
  return texts.length === 1 ? (texts[0] as string) : `[${texts.join(', ')}]`;
}

function make(reason: FieldErrorReason, field: string, detail: string, value?: string): FieldError {
  const parts = [titles[reason]];
  if (value !== undefined) parts.push(value);
  if (detail !== '') parts.push(detail);
  return { reason, field, body: parts.join(': ') };
}

function shown(value: unknown): string {
  if (value === undefined || value === null) return 'null';
  return jsonText(value);
}
