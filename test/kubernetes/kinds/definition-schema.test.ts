/** Structural schemas, and the errors for other schemas. */

import { expect, test } from 'vitest';
import { atOnce } from '../../../src/base/slices.ts';
import { formatFieldError } from '../../../src/kubernetes/api/field-error.ts';
import type { JsonObject } from '../../../src/kubernetes/api/json/json.ts';
import type { CustomResourceDefinition } from '../../../src/kubernetes/kinds/customresourcedefinition/types.ts';
import { validateDefinition } from '../../../src/kubernetes/kinds/customresourcedefinition/validate.ts';
import { validateSchema } from '../../../src/kubernetes/kinds/customresourcedefinition/validate-schema.ts';

function problems(schema: JsonObject): readonly string[] {
  return atOnce(validateSchema(schema, 's')).map(formatFieldError);
}

/** A schema with one field. */
function field(schema: JsonObject): JsonObject {
  return { type: 'object', properties: { f: schema } };
}

const text = { type: 'string' };
const both = [{ type: 'integer' }, { type: 'string' }];

const table: readonly (readonly [name: string, schema: JsonObject, ...want: string[]])[] = [
  ['an object', field(text)],
  ['a root without a type', {}, 's.type: Required value: must not be empty at the root'],
  ['a root that is no object', { type: 'string' }, 's.type: Invalid value: "string": must be object at the root'],
  [
    'a field without a type',
    field({ description: 'x' }),
    's.properties[f].type: Required value: must not be empty for specified object fields',
  ],
  [
    'items without a type',
    field({ type: 'array', items: { format: 'x' } }),
    's.properties[f].items.type: Required value: must not be empty for specified array items',
  ],
  ['a field that is anything', field({ 'x-kubernetes-preserve-unknown-fields': true })],
  ['an integer or a text that names a type besides', field({ 'x-kubernetes-int-or-string': true, type: 'integer' })],
  ['an integer or a text, as generators write it', field({ 'x-kubernetes-int-or-string': true, anyOf: both })],
  [
    'an integer or a text, with more',
    field({ 'x-kubernetes-int-or-string': true, allOf: [{ anyOf: both }, { pattern: 'x' }] }),
  ],
  [
    'a type inside of a junctor',
    field({ ...text, anyOf: [{ type: 'string' }] }),
    's.properties[f].anyOf[0].type: Forbidden: must be empty to be structural',
  ],
  [
    'a field that only a junctor knows',
    { ...field(text), oneOf: [{ properties: { g: { pattern: 'x' } } }] },
    's.properties[g]: Required value: because it is defined in s.oneOf[0].properties[g]',
  ],
  ['a required field in a junctor', { ...field(text), oneOf: [{ required: ['f'] }, { not: { required: ['f'] } }] }],
  [
    'unique items',
    field({ type: 'array', uniqueItems: true, items: text }),
    's.properties[f].uniqueItems: Forbidden: uniqueItems cannot be set to true since the runtime complexity becomes quadratic',
  ],
  ['a reference', field({ ...text, $ref: '#/x' }), 's.properties[f].$ref: Forbidden: $ref is not supported'],
  [
    'both kinds of properties',
    field({ type: 'object', properties: { g: text }, additionalProperties: text }),
    's.properties[f].additionalProperties: Forbidden: additionalProperties and properties are mutual exclusive',
  ],
  ['a closed object', field({ type: 'object', additionalProperties: false })],
  [
    'preserving no unknown fields',
    field({ type: 'object', 'x-kubernetes-preserve-unknown-fields': false }),
    's.properties[f].x-kubernetes-preserve-unknown-fields: Invalid value: false: must be true or undefined',
  ],
  [
    'a list that is a map without keys',
    field({ type: 'array', 'x-kubernetes-list-type': 'map', items: { type: 'object' } }),
    's.properties[f].x-kubernetes-list-map-keys: Required value: must not be empty if x-kubernetes-list-type is map',
  ],
  [
    'a key that may be absent',
    field({
      type: 'array',
      'x-kubernetes-list-type': 'map',
      'x-kubernetes-list-map-keys': ['k'],
      items: { type: 'object', properties: { k: text } },
    }),
    's.properties[f].items.properties[k].default: Required value: this property is in x-kubernetes-list-map-keys, so it must have a default or be a required property',
  ],
  [
    'a default of another type',
    field({ ...text, default: 5 }),
    's.properties[f].default: Invalid value: "integer":  in body must be of type string: "integer"',
  ],
  [
    'a default with unknown fields',
    field({ type: 'object', properties: {}, default: { x: 1 } }),
    's.properties[f].default: Invalid value: {"x":1}: must not have unknown fields',
  ],
  [
    'a default that breaks a rule',
    field({ ...text, default: 'x', 'x-kubernetes-validations': [{ rule: 'self == "y"', message: 'y it is' }] }),
    's.properties[f].default: Invalid value: "x": y it is',
  ],
  [
    'a default that is no object of its own where one stands',
    field({ type: 'object', 'x-kubernetes-embedded-resource': true, properties: { a: text }, default: { kind: 'A' } }),
    's.properties[f].default.apiVersion: Required value',
  ],
  [
    'a default for metadata that is none',
    field({
      type: 'object',
      'x-kubernetes-embedded-resource': true,
      properties: { metadata: { type: 'object', properties: { name: { ...text, default: 'a/b' } } } },
    }),
    's.properties[f].properties[metadata].properties[name].default: Invalid value: "a/b": must result in valid metadata: ' +
      'metadata.name: Invalid value: "a/b": may not contain \'/\'',
  ],
  [
    'metadata beyond the name',
    { type: 'object', properties: { metadata: { type: 'object', properties: { labels: { type: 'object' } } } } },
    's.properties[metadata]: Forbidden: must not specify anything other than name and generateName, but metadata is implicitly specified',
  ],
  [
    'a pattern that is none',
    field({ ...text, pattern: '(' }),
    's.properties[f].pattern: Invalid value: "(": must be a valid regular expression, but isn\'t: error parsing regexp: missing closing ): `(`',
  ],
];

test.each(table)('%s', (_name, schema, ...want) => {
  expect(problems(schema as JsonObject)).toEqual(want);
});

test('all validation errors are reported at once', () => {
  const schema = { type: 'object', properties: { a: {}, b: { type: 'list' }, c: { type: 'array' } } };
  expect(problems(schema)).toHaveLength(3);
});

test('a previously accepted schema does not block other changes', () => {
  const definition = (rule: string, shortNames: readonly string[]): CustomResourceDefinition => {
    const openAPIV3Schema = { ...field(text), 'x-kubernetes-validations': [{ rule }] };
    return {
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: 'cups.example.com' },
      spec: {
        group: 'example.com',
        scope: 'Cluster',
        names: { plural: 'cups', singular: 'cup', kind: 'Cup', listKind: 'CupList', shortNames },
        versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema } }],
      },
      status: { storedVersions: ['v1'] },
    };
  };
  const old = definition('self.gone == 1', []);
  expect(atOnce(validateDefinition(definition('self.gone == 1', ['c']), old))).toEqual([]);
  expect(atOnce(validateDefinition(definition('self.gone == 2', ['c']), old))).toHaveLength(1);
});
