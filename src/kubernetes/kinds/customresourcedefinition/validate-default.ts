/**
 * Validates the defaults in the schema of a CustomResourceDefinition. Each default must be a value that a client could
 * send. A default inside metadata is validated as a part of a whole object, because the rules for metadata are the same
 * for all objects.
 * Models apiextensions-apiserver pkg/apiserver/schema/defaulting/validation.go.
 */

import { child, type FieldError, formatFieldErrors, invalid } from '../../api/field-error.ts';
import { cloneJson, type Json, type JsonObject } from '../../api/json/json.ts';
import { builtInSchemas } from '../decoding/schema.ts';
import { coerceEmbedded, validateEmbedded } from '../structural/embedded.ts';
import { pruneDefault } from '../structural/prune.ts';
import { RuleChecker } from '../structural/rules.ts';
import { type StructuralSchema, structuralSchema } from '../structural/schema.ts';
import { validateValue } from '../structural/validate-value.ts';
import { memberSchemas, rootFields } from './schema-tree.ts';
import { uncompiledRules } from './validate-expressions.ts';

/** Puts a value at its place in the nearest whole object. */
interface DefaultContext {
  readonly isInsideMetadata: boolean;
  readonly wrap: (value: Json) => Json;
}

const rootContext: DefaultContext = {
  isInsideMetadata: false,
  wrap: (value) => ({ apiVersion: 'validation/v1', kind: 'Validation', ...(value as JsonObject) }),
};

/** As in Kubernetes, defaults below `additionalProperties` are not validated. `outer` is absent for the root. */
export function validateDefaults(tree: JsonObject, path: string, outer?: DefaultContext): FieldError[] {
  const isRoot = outer === undefined || tree['x-kubernetes-embedded-resource'] === true;
  const { isInsideMetadata, wrap } = isRoot ? rootContext : outer;
  const inner = memberSchemas(tree, path).flatMap(({ keyword, name, ...own }) => {
    if (keyword === 'additionalProperties') return [];
    return validateDefaults(own.tree, own.path, {
      isInsideMetadata: isInsideMetadata || (isRoot && rootFields.has(name)),
      wrap: (value) => wrap(keyword === 'items' ? [value] : { [name]: value }),
    });
  });
  const value = tree['default'] ?? null;
  if (value === null) return inner;
  const { checks, ...own } = structuralSchema(tree);
  // For a default, Kubernetes keeps a format that does not fit the type, and a type beside x-kubernetes-int-or-string.
  const { type } = own.isIntOrString ? structuralSchema({ type: tree['type'] ?? null }) : own;
  const schema = {
    ...own,
    type,
    checks: { ...checks, format: String(tree['format'] ?? '') },
    isEmbeddedResource: isRoot,
  };
  return validateDefault(value, schema, child(path, 'default'), isInsideMetadata ? wrap : undefined).concat(inner);
}

/** `wrap` is given for a default inside of metadata. */
function validateDefault(
  value: Json,
  schema: StructuralSchema,
  path: string,
  wrap: DefaultContext['wrap'] | undefined,
): FieldError[] {
  const isUnknown = wrap === undefined && pruneDefault(cloneJson(value), schema).length > 0;
  const unknown = isUnknown ? [invalid(path, value, 'must not have unknown fields')] : [];
  if (wrap === undefined) {
    const problems = problemsOf(cloneJson(value), schema, path, schema.isEmbeddedResource);
    if (problems.length > 0) return [...unknown, ...problems];
  } else {
    const problems = problemsOf(wrap(cloneJson(value)), objectSchema, '', true);
    if (problems.length > 0)
      return [invalid(path, value, `must result in valid metadata: ${formatFieldErrors(problems)}`)];
  }
  // Kubernetes does not check the type of a default for x-kubernetes-int-or-string.
  const errors = validateValue(value, { ...schema, isIntOrString: false }, path).filter(
    ({ body }) => !body.includes('of type integer,string:'),
  );
  return [...unknown, ...(errors.length > 0 ? errors : brokenRules(value, schema, path))];
}

/** Evaluates the rules for a default. It must be valid in a new object, and in an update that does not change it. */
function brokenRules(value: Json, schema: StructuralSchema, path: string): FieldError[] {
  const uncompiled = uncompiledRules(schema, path);
  if (uncompiled.length > 0) return uncompiled;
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
