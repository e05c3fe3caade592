/** Every CustomResourceDefinition is either accepted or refused with errors. Accepted ones work. */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { atOnce } from '../../../src/base/slices.ts';
import { cloneJson, type Json, type JsonObject } from '../../../src/kubernetes/api/json/json.ts';
import type { AnyObject } from '../../../src/kubernetes/api/object-meta.ts';
import { StatusError } from '../../../src/kubernetes/api/status.ts';
import { decodeCustom } from '../../../src/kubernetes/kinds/customresource/decode.ts';
import { customStrategy } from '../../../src/kubernetes/kinds/customresource/strategy.ts';
import { CustomVersion } from '../../../src/kubernetes/kinds/customresource/version.ts';
import type { CustomResourceDefinition } from '../../../src/kubernetes/kinds/customresourcedefinition/types.ts';
import { validateSchema } from '../../../src/kubernetes/kinds/customresourcedefinition/validate-schema.ts';
import { decodeObject } from '../../../src/kubernetes/kinds/decoding/decode.ts';
import { builtInSchemas } from '../../../src/kubernetes/kinds/decoding/schema.ts';
import { builtInRegistry } from '../../../src/kubernetes/kinds/registry.ts';
import { KindStrategy } from '../../../src/kubernetes/kinds/strategy.ts';

const kind = { group: 'apiextensions.k8s.io', version: 'v1', kind: 'CustomResourceDefinition' };
const info = builtInRegistry().kind(kind);
const junk = fc.jsonValue({ maxDepth: 2 }) as fc.Arbitrary<Json>;

/** Keywords with values that may or may not make sense. */
function schemaAround(inner: fc.Arbitrary<Json>): fc.Arbitrary<Json> {
  return fc.record(
    {
      type: fc.constantFrom('object', 'array', 'string', 'integer', 'number', 'boolean'),
      properties: fc.dictionary(fc.constantFrom('a', 'b', 'metadata', '__proto__'), inner, { maxKeys: 2 }),
      items: fc.oneof(junk, inner),
      additionalProperties: fc.oneof(junk, inner),
      required: fc.array(fc.constantFrom('a', 'b'), { maxLength: 2 }),
      enum: fc.array(junk, { maxLength: 2 }),
      default: junk,
      pattern: fc.constantFrom('^a', '(', '(a+)+$'),
      format: fc.constantFrom('date', 'int32', 'x'),
      maximum: fc.integer(),
      minLength: fc.nat(5),
      anyOf: fc.array(inner, { maxLength: 2 }),
      not: inner,
      nullable: fc.boolean(),
      'x-kubernetes-preserve-unknown-fields': fc.boolean(),
      'x-kubernetes-int-or-string': fc.boolean(),
      'x-kubernetes-embedded-resource': fc.boolean(),
      'x-kubernetes-list-type': fc.constantFrom('map', 'set', 'atomic', 'x'),
      'x-kubernetes-list-map-keys': fc.array(fc.constantFrom('a', 'b'), { maxLength: 2 }),
      'x-kubernetes-validations': fc.array(
        fc.record({ rule: fc.constantFrom('true', 'self == oldSelf', 'self.a', ')', '') }),
        { maxLength: 1 },
      ),
    },
    { requiredKeys: ['type'] },
  ) as fc.Arbitrary<Json>;
}

const schemas = schemaAround(schemaAround(schemaAround(fc.constant({ type: 'string' }))));

function definitionOf(schema: Json, version: JsonObject): Json {
  return {
    metadata: { name: 'things.example.com', uid: 'u' },
    spec: {
      group: 'example.com',
      scope: 'Namespaced',
      names: { plural: 'things', kind: 'Thing' },
      versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: schema }, ...version }],
    },
  };
}

/** Returns what decoding makes of a tree, or null for what it refuses. */
function decoded(tree: Json): AnyObject | null {
  try {
    return decodeObject(tree, kind, builtInSchemas, 'Ignore').object;
  } catch (error) {
    expect(error).toBeInstanceOf(StatusError);
    return null;
  }
}

test('a definition is accepted or refused, whatever its schema', async () => {
  await fc.assert(
    fc.property(schemas, (schema) => {
      const object = decoded(definitionOf(schema, {}));
      if (object === null || info === undefined) return;
      const strategy = new KindStrategy(info);
      strategy.setDefaults(object);
      expect(Array.isArray(strategy.validateCreate(object))).toBe(true);
    }),
    { numRuns: 500 },
  );
});

test('columns, paths and selectable fields of any sort are accepted or refused', async () => {
  const texts = fc.constantFrom('', '.spec.a', 'spec', '.spec[?(@.a=="b")]', '.status.a', '..', '.[');
  const versions = fc.record({
    additionalPrinterColumns: fc.array(fc.record({ name: texts, type: texts, jsonPath: texts }), { maxLength: 2 }),
    subresources: fc.record({ scale: fc.record({ specReplicasPath: texts, statusReplicasPath: texts }) }),
    selectableFields: fc.array(fc.record({ jsonPath: texts }), { maxLength: 2 }),
  });
  await fc.assert(
    fc.property(versions, (version) => {
      const object = decoded(definitionOf({ type: 'object' }, version as unknown as JsonObject));
      if (object === null || info === undefined) return;
      const strategy = new KindStrategy(info);
      strategy.setDefaults(object);
      expect(Array.isArray(strategy.validateCreate(object))).toBe(true);
    }),
  );
});

test('objects of any CRD are accepted or rejected, and decoding accepted ones is idempotent', async () => {
  await fc.assert(
    fc.property(schemas, junk, (schema, a) => {
      const definition = decoded(definitionOf(schema, {})) as unknown as CustomResourceDefinition | null;
      const first = definition?.spec.versions[0];
      if (definition === null || first === undefined) return;
      const version = new CustomVersion(definition, first, () => cloneJson(definition));
      const tree = { apiVersion: 'example.com/v1', kind: 'Thing', metadata: { name: 'x' }, a, b: a };
      const { object } = decodeCustom(cloneJson(tree), version, builtInSchemas, 'Warn');
      // The default of a schema that is refused may be what no client could send.
      if (atOnce(validateSchema(version.schemaTree(), 's')).length === 0) {
        const again = decodeCustom(cloneJson(object) as unknown as Json, version, builtInSchemas, 'Warn');
        expect(again.warnings).toEqual([]);
        expect(JSON.stringify(again.object)).toBe(JSON.stringify(object));
      }
      const behaviour = customStrategy(version);
      expect(Array.isArray(behaviour.validateCreate?.(object))).toBe(true);
      expect(Array.isArray(behaviour.validateUpdate?.(object, cloneJson(object)))).toBe(true);
    }),
    { numRuns: 500 },
  );
});
