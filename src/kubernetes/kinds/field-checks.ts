/** Checks of single fields that many kinds use. Models apimachinery pkg/api/validation/generic.go. */
import { type FieldError, invalid, notSupported, required } from '../api/field-error.ts';
import type { IntOrString } from '../api/int-or-string.ts';
import { isPercentage } from '../api/int-or-string.ts';
import { equalSemantic } from '../api/json/json.ts';
import { checkPortName, checkPortNumber, type NameCheck } from '../api/names.ts';

export const negativeProblem = 'must be greater than or equal to 0';
const immutableProblem = 'field is immutable';

/** Checks a name and reports each error at `path`. */
export function checkedName(path: string, name: string, check: NameCheck): FieldError[] {
  return check(name).map((problem) => invalid(path, name, problem));
}

/** An absent number is valid. */
export function checkedNonNegative(path: string, value: number | undefined): FieldError[] {
  return value === undefined || value >= 0 ? [] : [invalid(path, value, negativeProblem)];
}

/** An absent value is valid. */
export function checkedChoice(path: string, value: string | undefined, supported: readonly string[]): FieldError[] {
  return value === undefined || supported.includes(value) ? [] : [notSupported(path, value, supported)];
}

export function requiredChoice(path: string, value: string | undefined, supported: readonly string[]): FieldError[] {
  return (value ?? '') === '' ? [required(path)] : checkedChoice(path, value, supported);
}

export function requiredText(path: string, text: string | undefined): FieldError[] {
  return (text ?? '') === '' ? [required(path)] : [];
}

export function requiredName(path: string, name: string | undefined, check: NameCheck): FieldError[] {
  return (name ?? '') === '' ? [required(path)] : checkedName(path, name as string, check);
}

/** An absent or empty name is valid. */
export function optionalName(path: string, name: string | undefined, check: NameCheck): FieldError[] {
  return (name ?? '') === '' ? [] : checkedName(path, name as string, check);
}

/** An absent number is valid. */
export function checkedBetween(path: string, value: number | undefined, min: number, max: number): FieldError[] {
  if (value === undefined || (value >= min && value <= max)) return [];
  return [invalid(path, value, `must be between ${min} and ${max}, inclusive`)];
}

/** Checks a path of a file system for steps upwards. */
export function checkedNoBacksteps(path: string, target: string): FieldError[] {
  return target.split('/').includes('..') ? [invalid(path, target, "must not contain '..'")] : [];
}

/** Checks a relative path without `..`. */
export function checkedDescent(path: string, target: string): FieldError[] {
  const errors = target.startsWith('/') ? [invalid(path, target, 'must be a relative path')] : [];
  return errors.concat(checkedNoBacksteps(path, target));
}

export function checkedImmutable(path: string, value: unknown, former: unknown): FieldError[] {
  return equalSemantic(value, former) ? [] : [invalid(path, value, immutableProblem)];
}

/** Checks a port, which is a number or a name. */
export function checkedPort(path: string, port: IntOrString): FieldError[] {
  if (typeof port === 'number') return checkPortNumber(port).map((problem) => invalid(path, port, problem));
  return checkedName(path, port, checkPortName);
}

/** Checks a non-negative number or a percentage. */
export function checkedAmount(path: string, value: IntOrString | undefined): FieldError[] {
  if (value === undefined) return [];
  if (typeof value === 'number') return checkedNonNegative(path, value);
  if (isPercentage(value)) return [];
  const detail =
    "a valid percent string must be a numeric string followed by an ending '%' " +
    "(e.g. '1%',  or '93%', regex used for validation is '[0-9]+%')";
  return [invalid(path, value, detail)];
}

/** Checks that the counts in a status are not negative. */
export function checkedCounts(path: string, status: object | undefined, names: readonly string[]): FieldError[] {
  const counts = (status ?? {}) as Readonly<Record<string, number | undefined>>;
  return names.flatMap((name) => checkedNonNegative(`${path}.${name}`, counts[name]));
}

/** Refuses percentages above 100. Numbers are always valid. */
export function checkedShare(path: string, value: IntOrString | undefined): FieldError[] {
  const isTooMuch = typeof value === 'string' && isPercentage(value) && Number.parseInt(value, 10) > 100;
  return isTooMuch ? [invalid(path, value, 'must not be greater than 100%')] : [];
}

/** Returns whether an amount is zero or absent. A string that is no number counts as zero. */
export function isNone(value: IntOrString | undefined): boolean {
  return typeof value === 'string' ? !/^[+-]?0*[1-9]\d*%?$/.test(value) : (value ?? 0) === 0;
}

const semanticVersion =
  /^(0|[1-9]\d*)\.(0|[1-9]\d*)\.(0|[1-9]\d*)(-(0|[1-9]\d*|\d*[a-zA-Z-][0-9a-zA-Z-]*)(\.(0|[1-9]\d*|\d*[a-zA-Z-][0-9a-zA-Z-]*))*)?(\+[0-9a-zA-Z-]+(\.[0-9a-zA-Z-]+)*)?$/;

export function isSemanticVersion(text: string): boolean {
  return semanticVersion.test(text);
}
