/**
 * The checks of a single value in a custom resource against its schema: type, enum, and the limits of strings and
 * numbers. Each function appends to `errors`.
 * Models k8s.io/kube-openapi pkg/validation/validate {type,validator,values}.go.
 */
import { child, type FieldError, invalid, notSupported, tooLong, typeInvalid } from '../../api/field-error.ts';
import { equalJson, type Json } from '../../api/json/json.ts';
import { jsonText } from '../../api/json/json-text.ts';
import { hasFormat } from './formats.ts';
import type { StructuralSchema } from './schema.ts';

export interface ValuePosition {
  /** The path of the value at which the validation began. */
  readonly root: string;
  /** The path below it, as messages name it. */
  readonly name: string;
}

/** Returns the whole path of a place. */
export function fieldPath({ root, name }: ValuePosition): string {
  return (name === '' ? root : child(root, name.replace(/^\./, ''))) || '<nil>';
}

export function checkType(value: Json, schema: StructuralSchema, position: ValuePosition, errors: FieldError[]): void {
  const {
    type,
    isIntOrString,
    checks: { format },
  } = schema;
  const actual = typeName(value);
  if (actual === type || (actual === 'integer' && type === 'number')) return;
  if (isIntOrString && (actual === 'integer' || actual === 'string')) return;
  const wanted = isIntOrString ? 'integer,string' : (type ?? '');
  if (value === null) {
    if (wanted !== '' && !schema.isNullable) errors.push(mistyped(position, wanted, actual));
  } else if (format === '') errors.push(mistyped(position, wanted, actual));
  else if (actual !== 'string' && actual !== 'array') {
    const own = actual === 'integer' ? 'int64' : actual === 'number' ? 'float64' : '';
    errors.push(mistyped(position, format, own));
  } else if (/integer|number/.test(wanted)) errors.push(mistyped(position, wanted, actual));
}

function mistyped(position: ValuePosition, wanted: string, actual: string): FieldError {
  return typeInvalid(
    fieldPath(position),
    actual,
    `${position.name} in body must be of type ${wanted}: ${JSON.stringify(actual)}`,
  );
}

function typeName(value: Json): string {
  if (value === null) return 'null';
  if (Array.isArray(value)) return 'array';
  if (typeof value === 'bigint') return 'integer';
  // In Kubernetes, a double above 2^53 is never an integer.
  if (typeof value === 'number') return Number.isSafeInteger(value) ? 'integer' : 'number';
  return typeof value;
}

/** Null is never one of the choices, even if the schema is nullable. */
export function checkEnum(
  value: Json,
  { checks }: StructuralSchema,
  position: ValuePosition,
  errors: FieldError[],
): void {
  const { enum: choices } = checks;
  // Kubernetes converts the value to the type of a choice, which cuts off a fraction.
  const fits = (choice: Json): boolean =>
    equalJson(choice, typeof value === 'number' && Number.isSafeInteger(choice) ? Math.trunc(value) : value);
  if (choices === undefined || (value !== null && choices.some(fits))) return;
  const texts = choices.map((choice) => (typeof choice === 'string' ? choice : jsonText(choice)));
  errors.push(notSupported(fieldPath(position), value, texts));
}

/** Of the limits and the pattern, only the first that is broken is reported. */
export function checkString(
  text: string,
  { checks }: StructuralSchema,
  position: ValuePosition,
  errors: FieldError[],
): void {
  const { maxLength, minLength, pattern, compiledPattern, format } = checks;
  const length = maxLength === undefined && minLength === undefined ? 0 : lengthOf(text);
  if (maxLength !== undefined && length > maxLength) errors.push(tooLong(fieldPath(position), maxLength));
  else if (minLength !== undefined && length < minLength) {
    errors.push(
      invalid(fieldPath(position), text, `${position.name} in body should be at least ${minLength} chars long`),
    );
  } else if (compiledPattern !== undefined && !compiledPattern.test(text)) {
    errors.push(invalid(fieldPath(position), text, `${position.name} in body should match '${pattern}'`));
  }
  if (format !== '' && !hasFormat(text, format)) errors.push(mistyped(position, format, text));
}

/** Counts characters, not UTF-16 units. */
function lengthOf(text: string): number {
  return text.length - (text.match(/[\uD800-\uDBFF][\uDC00-\uDFFF]/g)?.length ?? 0);
}

export function checkNumber(
  value: number | bigint,
  schema: StructuralSchema,
  position: ValuePosition,
  errors: FieldError[],
): void {
  const { maximum, exclusiveMaximum, minimum, exclusiveMinimum, multipleOf } = schema.checks;
  const addError = (detail: string): void => {
    errors.push(invalid(fieldPath(position), value, `${position.name} in body should be ${detail}`));
  };
  const fits = (number: number | bigint, what: string): boolean => {
    const type = exceededType(number, schema);
    const detail = `${what} value must be of type ${type} in ${position.name}`;
    if (type !== null) errors.push(invalid(fieldPath({ ...position, name: '' }), '', detail));
    return type === null;
  };
  // An integer is compared with the whole part of a limit.
  const limit = (number: number, what: string): number =>
    fits(number, what) && typeName(value) === 'integer' ? Math.trunc(number) : number;
  fits(value, 'Checked');
  const factor = multipleOf === undefined ? undefined : limit(multipleOf, 'MultipleOf');
  if (factor !== undefined && factor <= 0) {
    errors.push(
      invalid(
        fieldPath(position),
        factor,
        `factor MultipleOf declared for ${position.name} must be positive: ${factor}`,
      ),
    );
  } else if (factor !== undefined && !isMultiple(value, factor)) addError(`a multiple of ${factor}`);
  const least = minimum === undefined ? undefined : limit(minimum, 'Minimum boundary');
  if (least !== undefined && (exclusiveMinimum ? value <= least : value < least)) {
    addError(`greater than ${exclusiveMinimum ? '' : 'or equal to '}${least}`);
  }
  const most = maximum === undefined ? undefined : limit(maximum, 'Maximum boundary');
  if (most !== undefined && (exclusiveMaximum ? value >= most : value > most)) {
    addError(`less than ${exclusiveMaximum ? '' : 'or equal to '}${most}`);
  }
}

/** Returns the type and the format of a schema if they cannot represent a number; otherwise null. */
function exceededType(number: number | bigint, { type, checks: { format } }: StructuralSchema): string | null {
  const bound = format === 'int32' ? 2 ** 31 : 2 ** 63;
  const isExceeded =
    type === 'integer'
      ? (typeof number === 'number' && !Number.isInteger(number)) || number < -bound || number >= bound
      : format === 'float' && !Number.isFinite(Math.fround(Number(number)));
  return isExceeded ? `${type} ${format === '' ? '(default format)' : `with format ${format}`}` : null;
}

/** The quotient of fractions is rounded, because a double cannot represent decimal fractions exactly. */
function isMultiple(value: number | bigint, factor: number): boolean {
  if (typeName(value) === 'integer' && Number.isInteger(factor)) return BigInt(value) % BigInt(factor) === 0n;
  const quotient = Number(value) / factor;
  return Math.abs(quotient - Math.round(quotient)) < 1e-9 * Math.max(1, Math.abs(quotient));
}
