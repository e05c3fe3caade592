/**
 * OpenAPI documents of several servers are merged. Equal definitions occur once, and different ones get different
 * names.
 */
import { expect, test } from 'vitest';
import { freezeJson, type JsonObject } from '../../../src/kubernetes/api/json/json.ts';
import { mergedOpenapiV2 } from '../../../src/kubernetes/kinds/openapi/openapi-v2-merge.ts';

type Tree = ReturnType<typeof JSON.parse>;

const to = (name: string): JsonObject => ({ $ref: `#/definitions/${name}` });
const kind = (group: string, name: string): JsonObject => ({ group, version: 'v1', kind: name });
const kinds = 'x-kubernetes-group-version-kind';

function documentOf(paths: Tree, definitions: Tree, rest: Tree = {}): JsonObject {
  return freezeJson({ swagger: '2.0', paths, definitions, ...rest });
}

const meta = { type: 'object', properties: { name: { type: 'string' } } };
const options = { type: 'object', [kinds]: [kind('', 'DeleteOptions')] };
const own = documentOf(
  { '/pods': { get: to('Pod') } },
  { Meta: meta, Options: options, Pod: { properties: { m: to('Meta') } } },
);

test('paths, and the definitions that they lead to, are added; kinds of a common definition are joined', () => {
  const theirs = documentOf(
    { '/flunders': { get: { parameters: [{ $ref: '#/parameters/pretty' }], responses: to('Flunder') } } },
    {
      Flunder: { properties: { m: to('Meta'), o: to('Options'), next: to('Flunder'), lost: to('Nothing') } },
      Meta: meta,
      Options: { ...options, [kinds]: [kind('', 'DeleteOptions'), kind('wardle', 'DeleteOptions')] },
      Unused: {},
    },
    { parameters: { pretty: { name: 'pretty', in: 'query' } } },
  );
  const merged = mergedOpenapiV2(own, theirs) as Tree;
  expect(Object.keys(merged.paths)).toEqual(['/pods', '/flunders']);
  expect(merged.paths['/flunders'].get.parameters).toEqual([{ name: 'pretty', in: 'query' }]);
  expect(Object.keys(merged.definitions).sort()).toEqual(['Flunder', 'Meta', 'Options', 'Pod']);
  expect(merged.definitions.Options[kinds]).toEqual([kind('', 'DeleteOptions'), kind('wardle', 'DeleteOptions')]);
});

test('a conflicting definition is renamed with its references, and an identical one reuses that name', () => {
  const other = { type: 'object', properties: { name: { type: 'integer' } } };
  const theirs = (name: string): JsonObject =>
    documentOf({ [`/${name}`]: to(name) }, { [name]: { properties: { m: to('Meta') } }, Meta: other });
  const once = mergedOpenapiV2(own, theirs('One')) as Tree;
  expect(once.definitions).toMatchObject({ Meta: meta, Meta_v2: other, One: { properties: { m: to('Meta_v2') } } });
  expect(once.definitions.Pod.properties.m).toEqual(to('Meta'));
  const twice = mergedOpenapiV2(once, theirs('Two')) as Tree;
  expect(Object.keys(twice.definitions).filter((name) => name.startsWith('Meta'))).toEqual(['Meta', 'Meta_v2']);
  const third = documentOf({ '/three': to('Meta') }, { Meta: { type: 'array' }, Meta_v2: { type: 'string' } });
  expect((mergedOpenapiV2(twice, third) as Tree).paths['/three']).toEqual(to('Meta_v3'));
});

test('an existing path is kept, and the duplicate adds nothing', () => {
  const theirs = documentOf({ '/pods': { get: to('Other') } }, { Other: {} });
  expect(mergedOpenapiV2(own, theirs)).toBe(own);
});

test.each([
  {},
  { paths: null },
  { paths: { '/x': 1 }, definitions: [] },
  { paths: [to('Meta')], definitions: { Meta: 7 } },
])('tolerates malformed input such as %j', (theirs) => {
  expect((mergedOpenapiV2(own, theirs as JsonObject) as Tree).definitions.Meta).toEqual(meta);
});
