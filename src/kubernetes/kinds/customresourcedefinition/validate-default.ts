/**
 * Validates the defaults in a schema. Each default must be a value that a client could send. A default inside metadata
 * is validated as a part of a whole object, because the rules for metadata are the same for all objects.
 * Models apiextensions-apiserver pkg/apiserver/schema/defaulting/validation.go.
 */
import { child, type FieldError, formatFieldErrors, invalid } from '../../api/field-error.ts';
import { cloneJson, fieldOf, type Json, type JsonObject } from '../../api/json/json.ts';
import { builtInSchemas } from '../decoding/schema.ts';
import { coerceEmbedded, validateEmbedded } from '../structural/embedded.ts';
import { pruneDefault } from '../structural/prune.ts';
import { RuleChecker } from '../structural/rules.ts';
import { type StructuralSchema, structuralSchema } from '../structural/schema.ts';
import { validateValue } from '../structural/validate-value.ts';

/** Puts a value at its place in the nearest whole object. */
export interface Surroundings {
  readonly isInsideMetadata: boolean;
  readonly wrap: (value: Json) => Json;
}

const typeNames = { apiVersion: 'validation/v1', kind: 'Validation' };
const rootFields: ReadonlySet<string> = new Set(['apiVersion', 'kind', 'metadata']);

/** The surroundings of a whole object. `fieldSurroundings` returns those of its fields. */
export const rootSurroundings: Surroundings = {
  isInsideMetadata: false,
  wrap: (value) => ({ ...typeNames, ...(value as JsonObject) }),
};

/** With `isRoot`, the field belongs directly to a whole object. */
export function fieldSurroundings(
  { isInsideMetadata, wrap }: Surroundings,
  name: string,
  isRoot: boolean,
): Surroundings {
  return {
    isInsideMetadata: isInsideMetadata || (isRoot && rootFields.has(name)),
    wrap: (value) => wrap({ [name]: value }),
  };
}

export function itemSurroundings({ isInsideMetadata, wrap }: Surroundings): Surroundings {
  return { isInsideMetadata, wrap: (value) => wrap([value]) };
}

export function validateDefault(tree: JsonObject, path: string, surroundings: Surroundings): FieldError[] {
  const value = fieldOf(tree, 'default');
  if (value === undefined) return [];
  const place = child(path, 'default');
  const schema = structuralSchema(tree);
  if (surroundings.isInsideMetadata) {
    const problems = problemsOf(surroundings.wrap(cloneJson(value)), objectSchema, '', true);
    if (problems.length === 0) return validateValue(value, schema, place);
    return [invalid(place, value, `must result in valid metadata: ${formatFieldErrors(problems)}`)];
  }
  const copy = cloneJson(value);
  if (pruneDefault(copy, schema).length > 0) return [invalid(place, value, 'must not have unknown fields')];
  const problems = problemsOf(copy, schema, place, schema.isEmbeddedResource);
  if (problems.length > 0) return problems;
  const errors = validateValue(value, schema, place);
  return errors.length > 0 ? errors : brokenRules(value, schema, place);
}

/** Evaluates the rules for a default. It must be valid in a new object, and in an update that does not change it. */
function brokenRules(value: Json, schema: StructuralSchema, path: string): FieldError[] {
  const checker = new RuleChecker();
  const errors = checker.check(value, schema, value, path, { isOff: true });
  return errors.length > 0 ? errors : checker.check(value, schema, undefined, path);
}

/** The schema of an object about which nothing else is known. */
const objectSchema = structuralSchema({ type: 'object' });

function problemsOf(value: Json, schema: StructuralSchema, path: string, isRoot: boolean): FieldError[] {
  const { problem } = coerceEmbedded(value, schema, path, { schemas: builtInSchemas, dropsMalformed: false, isRoot });
  return problem === undefined ? validateEmbedded(value, schema, path, isRoot) : [problem];
}
