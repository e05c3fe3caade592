/**
 * Responses of servers that are written in Go. They send null for an empty list or map, also where the API has a list.
 */
import { expect, test } from 'vitest';
import { utf8, utf8Text } from '../../../../src/base/bytes.ts';
import { cleanResponse } from '../../../../src/control-plane/apiserver/requests/extensions/clean-response.ts';
import { convertedOpenapi } from '../../../../src/control-plane/apiserver/requests/extensions/converted-openapi.ts';
import { resourcesIn } from '../../../../src/control-plane/apiserver/requests/extensions/discovered-resources.ts';
import { mergedOpenapiV2 } from '../../../../src/kubernetes/kinds/openapi/openapi-v2-merge.ts';

const bytesOf = (tree: unknown): Uint8Array => utf8(JSON.stringify(tree));

test.each([
  ['null', { kind: 'PartialObjectMetadataList', metadata: { resourceVersion: '2' }, items: null }],
  ['nothing', { kind: 'PartialObjectMetadataList', metadata: null }],
])('a list with %s for its items is empty', (_name, list) => {
  const response = { status: 200, contentType: 'application/json', bytes: bytesOf(list) };
  expect(JSON.parse(utf8Text(cleanResponse('list', response).bytes)).items).toEqual([]);
});

test('an object with null for its finalizers and owners has none', () => {
  const item = { metadata: { name: 'a', finalizers: null, ownerReferences: null, labels: null } };
  const response = { status: 200, contentType: 'application/json', bytes: bytesOf({ items: [item] }) };
  expect(JSON.parse(utf8Text(cleanResponse('list', response).bytes)).items).toMatchObject([
    { metadata: { name: 'a' } },
  ]);
});

test('a version without resources is a version, and empty fields of a resource are absent', () => {
  expect(resourcesIn(bytesOf({ kind: 'APIResourceList', groupVersion: 'a/v1', resources: null }))).toEqual([]);
  const resource = { name: 'flunders', verbs: null, shortNames: null, kind: 'Flunder' };
  expect(resourcesIn(bytesOf({ kind: 'APIResourceList', resources: [resource] }))).toEqual([
    { name: 'flunders', kind: 'Flunder' },
  ]);
  expect(resourcesIn(bytesOf({ kind: 'Status' }))).toBeNull();
});

const operation = {
  parameters: [{ name: 'body', in: 'body', schema: { $ref: '#/definitions/Flunder' } }],
  consumes: ['application/json'],
  responses: { 200: { description: 'OK', schema: { $ref: '#/definitions/Flunder' } } },
};
const document = {
  swagger: '2.0',
  paths: { '/apis/a/v1/flunders': { parameters: [{ name: 'pretty', in: 'query', type: 'string' }], post: operation } },
  definitions: { Flunder: { type: 'object', required: ['spec'], properties: { spec: { type: 'object' } } } },
};

/** Returns copies of the tree, each with null at another place. */
function withNulls(tree: unknown): unknown[] {
  if (typeof tree !== 'object' || tree === null) return [];
  const parts = Array.isArray(tree) ? tree.map((value, index) => [String(index), value]) : Object.entries(tree);
  return parts.flatMap(([name, value]) =>
    [null, ...withNulls(value)].map((changed) =>
      Array.isArray(tree) ? tree.with(Number(name), changed) : { ...tree, [name as string]: changed },
    ),
  );
}

test('a schema document can have null at any place', () => {
  const all = withNulls(document);
  expect(all.length).toBeGreaterThan(20);
  for (const each of all) {
    expect(convertedOpenapi(mergedOpenapiV2({}, each as never)), JSON.stringify(each)).toHaveProperty('paths');
  }
});
