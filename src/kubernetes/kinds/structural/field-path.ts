/**
 * Follows a path such as `.spec.name` or `['odd name'].x` through a schema.
 * Models apiextensions-apiserver pkg/apiserver/schema/cel ValidFieldPath.
 */

import { at, child } from '../../api/field-error.ts';
import { fieldSchema, type StructuralSchema, structuralSchema } from './schema.ts';

export type FoundField =
  /** `path` has the form that errors use. */
  | { readonly type: 'found'; readonly path: string; readonly schema: StructuralSchema }
  | { readonly type: 'invalid'; readonly message: string };

export function findField(text: string, root: StructuralSchema, allowsBrackets = true): FoundField {
  const step = /\.([^.[\]]+)|\['((?:[^'\\]|\\.)*)'\]/y;
  let path = '';
  let schema = root;
  for (let start = 0; start < text.length; start = step.lastIndex) {
    if (!allowsBrackets && text[start] === '[') return { type: 'invalid', message: 'array notation is not allowed' };
    step.lastIndex = start;
    const match = step.exec(text);
    if (match === null) return { type: 'invalid', message: syntaxError(text.slice(start)) };
    const name = match[1] ?? (match[2] ?? '').replace(/\\(.)/g, '$1');
    const isOfMap = schema.properties.size === 0 && schema.additionalProperties !== undefined;
    const next = isOfMap ? (fieldSchema(schema, name) ?? structuralSchema({})) : schema.properties.get(name);
    if (next === undefined) return { type: 'invalid', message: 'does not refer to a valid field' };
    path = schema.properties.has(name) ? child(path, name) : at(path, name);
    schema = next;
  }
  return { type: 'found', path, schema };
}

function syntaxError(rest: string): string {
  if (rest === '.') return 'unexpected end of JSON path';
  return /^[.[]/.test(rest) ? 'does not refer to a valid field' : `expected [ or . but got: ${rest.split(/[.[]/)[0]}`;
}
