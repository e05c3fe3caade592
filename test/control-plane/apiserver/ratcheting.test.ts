/**
 * Custom resources after their definition has become stricter. Existing values remain valid, as in the conformance
 * tests of Kubernetes.
 */
import { expect, test } from 'vitest';
import { Harness } from './harness.ts';

const definitions = 'apiextensions.k8s.io/v1/-/customresourcedefinitions';
const path = 'example.com/v1/default/widgets/one';

function definition(schema: object): object {
  const versions = [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: schema } }];
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: 'widgets.example.com' },
    spec: { group: 'example.com', scope: 'Namespaced', names: { plural: 'widgets', kind: 'Widget' }, versions },
  };
}

/** A field at all places where Kubernetes knows which value it had before. */
function placed(field: object): object {
  const struct = { type: 'object', properties: { field, other: { type: 'string' } } };
  const item = { ...struct, properties: { ...struct.properties, key: { type: 'string' } }, required: ['key'] };
  const list = { 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': ['key'] };
  return {
    type: 'object',
    properties: {
      field,
      struct,
      list: { type: 'array', maxItems: 5, items: item, ...list },
      map: { type: 'object', maxProperties: 5, additionalProperties: struct },
    },
  };
}

function values(field: string, other?: string): object {
  const struct = { field, ...(other === undefined ? {} : { other }) };
  return { field, struct, list: [{ key: 'a', ...struct }], map: { a: struct } };
}

/** A list whose items have no names, so that nobody knows which one was there before. */
function listed(items: object): object {
  const list = { type: 'array', maxItems: 5, items };
  return { type: 'object', properties: { atomic: list, set: { ...list, 'x-kubernetes-list-type': 'set' } } };
}

const rule = (text: string, more: object = {}) => ({
  type: 'string',
  maxLength: 9,
  'x-kubernetes-validations': [{ rule: text, ...more }],
});
const listOf = (...all: readonly string[]) => ({ atomic: all, set: all });
const fresh = '!oldSelf.hasValue() || self != oldSelf.value()';
const placesInSchema = ['field', 'struct.field', 'list[0].field', 'map.a.field'];
const placesInRules = ['field', 'struct.field', 'list[0].field', 'map[a].field'];

test.each([
  ['a value that stays', placed({ type: 'string', enum: ['new'] }), values('old'), values('old', 'x'), []],
  ['a value that changes', placed({ type: 'string', enum: ['old'] }), values('old'), values('new'), placesInSchema],
  [
    'an item that stays',
    listed({ type: 'string', enum: ['b'] }),
    listOf('a'),
    listOf('a', 'b'),
    ['atomic[0]', 'set[0]'],
  ],
  ['a value that stays, by a rule', placed(rule("self == 'new'")), values('old'), values('old', 'x'), []],
  ['a value that changes, by a rule', placed(rule("self == 'old'")), values('old'), values('new'), placesInRules],
  [
    'an item that stays, by a rule',
    listed(rule("self != 'a'")),
    listOf('a'),
    listOf('a', 'b'),
    ['atomic[0]', 'set[0]'],
  ],
  ['a value that has to change', placed(rule('self != oldSelf')), values('old'), values('old', 'x'), placesInRules],
  [
    'a value that has to change if there was one',
    placed(rule(fresh, { optionalOldSelf: true })),
    values('old'),
    values('old', 'x'),
    placesInRules,
  ],
])('%s', (_, schema, before, after, want) => {
  const server = new Harness();
  server.create(definitions, definition({ type: 'object', 'x-kubernetes-preserve-unknown-fields': true }));
  server.settle(1000);
  const applied = (content: object, labels: object) => {
    const head = { apiVersion: 'example.com/v1', kind: 'Widget', metadata: { name: 'one', labels } };
    return server.patch(path, 'apply', { ...head, ...content }, { parameters: { fieldManager: 'me' } });
  };
  expect(applied(before, {}).status).toBe(201);
  const stricter = server.patch(`${definitions}/widgets.example.com`, 'merge', definition(schema));
  expect(stricter.body.message).toBeUndefined();
  server.settle(1000);
  const { status, body } = applied(after, { changed: 'yes' });
  expect(status).toBe(want.length === 0 ? 200 : 422);
  for (const place of want) expect(body.message).toContain(`${place}: `);
});
