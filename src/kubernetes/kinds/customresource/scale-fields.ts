/**
 * Validates the fields that the scale subresource shows. Models apiextensions-apiserver
 * pkg/registry/customresource/validator.go.
 */
import { type FieldError, invalid } from '../../api/field-error.ts';
import { goType, goValue } from '../../api/json/go-values.ts';
import { equalJson, fieldOf, isJsonObject, type Json, type JsonObject } from '../../api/json/json.ts';
import type { ScalePaths } from '../customresourcedefinition/types.ts';

const replicasMax = 2 ** 31 - 1;

/** `part` is what the request writes. Values that `old` already has are not checked. */
export function validateScaleFields(
  scale: ScalePaths | undefined,
  part: 'object' | 'status',
  tree: JsonObject,
  old: JsonObject | undefined,
): FieldError[] {
  if (scale === undefined) return [];
  const check = (path: string | undefined, validate: (path: string, value: Json) => FieldError[]): FieldError[] => {
    const value = path === undefined ? undefined : follow(tree, path);
    if (path === undefined || value === undefined) return [];
    return old !== undefined && equalJson(value, follow(old, path)) ? [] : validate(path, value);
  };
  return [
    ...(part === 'object' ? check(scale.specReplicasPath, validateReplicas) : []),
    ...check(scale.statusReplicasPath, validateReplicas),
    ...check(scale.labelSelectorPath, validateSelector),
  ];
}

function follow(tree: JsonObject, path: string): Json | undefined {
  const step = (value: Json | undefined, name: string): Json | undefined =>
    isJsonObject(value) ? fieldOf(value, name) : undefined;
  return path.slice(1).split('.').reduce(step, tree);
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
