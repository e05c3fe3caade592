/**
 * Validates the fields that the scale subresource shows. Models apiextensions-apiserver
 * pkg/registry/customresource/validator.go.
 */
import { type FieldError, invalid } from '../../api/field-error.ts';
import { goType, goValue } from '../../api/json/go-values.ts';
import { equalJson, fieldOf, isJsonObject, type Json, type JsonObject } from '../../api/json/json.ts';
import type { ScalePaths } from '../customresourcedefinition/types.ts';

type Validate = (path: string, value: Json) => FieldError[];

const replicasMax = 2 ** 31 - 1;

/** `part` is what the request writes. Values that `old` already has are not checked. */
export function validateScaleFields(
  scale: ScalePaths | undefined,
  part: 'object' | 'status',
  tree: JsonObject,
  old: JsonObject | undefined,
): FieldError[] {
  if (scale === undefined) return [];
  const check = (path: string | undefined, zero: Json, validate: Validate): FieldError[] => {
    if (path === undefined) return [];
    const { value, isBlocked } = follow(tree, path);
    if (value === undefined || (old !== undefined && equalJson({ value, isBlocked }, follow(old, path)))) return [];
    return isBlocked ? [invalid(path, zero, mistyped(path, value, 'map[string]interface{}'))] : validate(path, value);
  };
  return [
    ...(part === 'object' ? check(scale.specReplicasPath, 0, validateReplicas) : []),
    ...check(scale.statusReplicasPath, 0, validateReplicas),
    ...check(scale.labelSelectorPath, '', validateSelector),
  ];
}

/** Returns the value at a path, or the value on the way that is not an object. */
function follow(tree: JsonObject, path: string): { readonly value: Json | undefined; readonly isBlocked: boolean } {
  let value: Json | undefined = tree;
  for (const name of path.slice(1).split('.')) {
    if (!isJsonObject(value)) return { value: value ?? undefined, isBlocked: true };
    value = fieldOf(value, name);
  }
  return { value, isBlocked: false };
}

function validateReplicas(path: string, value: Json): FieldError[] {
  if (goType(value) !== 'int64') return [invalid(path, 0, mistyped(path, value, 'int64'))];
  if (Number(value) < 0) return [invalid(path, value, 'should be a non-negative integer')];
  return Number(value) > replicasMax ? [invalid(path, value, `should be less than or equal to ${replicasMax}`)] : [];
}

function validateSelector(path: string, value: Json): FieldError[] {
  return typeof value === 'string' ? [] : [invalid(path, '', mistyped(path, value, 'string'))];
}

function mistyped(path: string, value: Json, wanted: string): string {
  return `${path} accessor error: ${goValue(value)} is of the type ${goType(value)}, expected ${wanted}`;
}
