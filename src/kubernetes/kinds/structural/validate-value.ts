/**
 * Validates values against a structural schema, with the error messages of Kubernetes. In an update, errors in
 * unchanged values are not reported (ratcheting, see correlation.ts).
 * Models k8s.io/kube-openapi pkg/validation/validate and apiextensions-apiserver pkg/apiserver/validation.
 */
import { at, child, type FieldError, formatFieldError, invalid, required, tooMany } from '../../api/field-error.ts';
import { isJsonObject, type Json, type JsonObject } from '../../api/json/json.ts';
import { type Correlation, correlate } from './correlation.ts';
import { fieldSchema, type StructuralSchema } from './schema.ts';
import { checkEnum, checkNumber, checkString, checkType, fieldPath, type ValuePosition } from './value-checks.ts';

/**
 * Returns the errors in `value`. `old` is the value before an update. `path` is the path of the value, and empty for a
 * whole object. The names in the messages begin below it.
 */
export function validateValue(value: Json, schema: StructuralSchema, path: string, old?: Json): FieldError[] {
  const { errors } = new Validation().visit(value, schema, { root: path, name: '' }, correlate(value, old, schema));
  return errors.length < 2 ? errors : [...new Map(errors.map((error) => [formatFieldError(error), error])).values()];
}

class Validation {
  readonly errors: FieldError[] = [];
  /**
   * How many checks were made and passed, counted as in Kubernetes. If no alternative of anyOf or oneOf fits, the
   * errors of the one with the highest count are reported.
   */
  matches = 0;

  visit(value: Json, schema: StructuralSchema, position: ValuePosition, before?: Correlation): this {
    const { errors } = this;
    const start = errors.length;
    const isTyped = value === null || schema.type !== undefined || schema.isIntOrString || schema.checks.format !== '';
    if (isTyped) {
      checkType(value, schema, position, errors);
      this.matches += (value === null ? 0 : 1) + (errors.length === start ? 1 : 0);
    }
    if (value !== null) this.#junctors(value, schema, position);
    if (typeof value === 'string') {
      checkString(value, schema, position, errors);
      this.matches += schema.checks.format === '' ? 1 : 2;
    } else if (typeof value === 'number' || typeof value === 'bigint') {
      checkNumber(value, schema, position, errors);
      this.matches += 2;
    } else if (Array.isArray(value)) this.#list(value, schema, position, before);
    checkEnum(value, schema, position, errors);
    if (isJsonObject(value)) this.#object(value, schema, position, before);
    if (value !== null) this.matches += 4;
    if (errors.length > start && before?.isUnchanged === true) errors.length = start;
    return this;
  }

  #list(
    list: readonly Json[],
    { items, checks }: StructuralSchema,
    position: ValuePosition,
    before?: Correlation,
  ): void {
    const { root, name } = position;
    if (items !== undefined) {
      for (const [index, item] of list.entries()) {
        this.visit(item, items, { root, name: at(name, index) }, before?.child(index));
      }
    }
    this.#count(list.length, checks.minItems, checks.maxItems, 'items', position);
    this.matches += 2;
  }

  #object(object: JsonObject, schema: StructuralSchema, position: ValuePosition, before?: Correlation): void {
    const { root, name } = position;
    const { checks } = schema;
    const keys = Object.keys(object);
    this.#count(keys.length, checks.minProperties, checks.maxProperties, 'properties', position);
    for (const key of keys) {
      const own = fieldSchema(schema, key);
      if (own !== undefined) {
        const isTypeName = name === '' && (key === 'kind' || key === 'apiVersion');
        const inner = { root, name: schema.properties.has(key) ? child(name, key) : `${name}.${key}` };
        this.visit(object[key] as Json, own, inner, isTypeName ? undefined : before?.child(key));
      } else if (schema.additionalProperties === false) {
        this.errors.push(invalid(fieldPath(position), key, `${name}.${key} in body is a forbidden property`));
      }
    }
    for (const key of checks.required) {
      if (!Object.hasOwn(object, key)) this.errors.push(required(fieldPath({ root, name: child(name, key) })));
    }
    this.matches += 1;
  }

  #count(count: number, min: number | undefined, max: number | undefined, what: string, position: ValuePosition): void {
    if (min !== undefined && count < min) {
      this.errors.push(
        invalid(fieldPath(position), count, `${position.name} in body should have at least ${min} ${what}`),
      );
    }
    if (max !== undefined && count > max) this.errors.push(tooMany(fieldPath(position), count, max));
  }

  /** Validates anyOf, oneOf, allOf and not. Ratcheting does not apply inside of them. */
  #junctors(value: Json, { checks: { anyOf, oneOf, allOf, not } }: StructuralSchema, position: ValuePosition): void {
    if (anyOf.length + oneOf.length + allOf.length === 0 && not === undefined) return;
    const attempt = (schema: StructuralSchema): Validation => new Validation().visit(value, schema, position);
    const addError = (detail: string): void => {
      this.errors.push(invalid(fieldPath({ ...position, name: '' }), '', `${JSON.stringify(position.name)} ${detail}`));
    };
    const any = anyOf.map(attempt);
    if (any.length > 0 && !any.some(isValid)) addError('must validate at least one schema (anyOf)');
    this.#merge(any.find(isValid) ?? closest(any));
    const one = oneOf.map(attempt);
    const valid = one.filter(isValid);
    if (one.length > 0 && valid.length !== 1) {
      const found = valid.length === 0 ? 'none valid' : `${valid.length} valid alternatives`;
      addError(`must validate one and only one schema (oneOf). Found ${found}`);
    }
    if (valid.length < 2) this.#merge(valid[0] ?? closest(one));
    const all = allOf.map(attempt);
    for (const each of all) this.#merge(each);
    if (!all.every(isValid))
      addError(`must validate all the schemas (allOf)${all.some(isValid) ? '' : '. None validated'}`);
    if (not !== undefined && isValid(attempt(not))) addError('must not validate the schema (not)');
  }

  #merge(other: Validation | undefined): void {
    for (const error of other?.errors ?? []) this.errors.push(error);
    this.matches += other?.matches ?? 0;
  }
}

function isValid({ errors }: Validation): boolean {
  return errors.length === 0;
}

function closest(attempts: readonly Validation[]): Validation | undefined {
  return attempts.toSorted((left, right) => right.matches - left.matches)[0];
}
