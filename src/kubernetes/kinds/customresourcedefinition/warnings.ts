/**
 * Warns about `format` values in the schema of a CustomResourceDefinition that have no effect. Models
 * apiextensions-apiserver pkg/registry/customresourcedefinition/strategy.go.
 */
import { type JsonObject, quoted } from '../../api/json/json.ts';
import { isKnownFormat } from '../structural/formats.ts';
import { junctorSchemas, memberSchemas } from './schema-tree.ts';
import type { CustomResourceDefinition } from './types.ts';

/** Formats that `old` already has are not named again. */
export function definitionWarnings(
  definition: CustomResourceDefinition,
  old: CustomResourceDefinition | null,
): readonly string[] {
  const formats = (each: CustomResourceDefinition | null): readonly string[] =>
    (each?.spec.versions ?? []).flatMap(({ schema }) => unknownFormats(schema?.openAPIV3Schema ?? {}));
  const present = formats(definition);
  const known = new Set(present.length === 0 ? [] : formats(old));
  return present.filter((format) => !known.has(format)).map((format) => `unrecognized format ${quoted(format)}`);
}

function unknownFormats(tree: JsonObject): readonly string[] {
  const { format = '', type } = tree as { readonly format?: string; readonly type?: string };
  const inner = [...memberSchemas(tree, ''), ...junctorSchemas(tree, '')].flatMap((own) => unknownFormats(own.tree));
  return format === '' || isKnownFormat(format, type) ? inner : [format, ...inner];
}
