/** OpenAPI v2: the document is consistent, and its protobuf form is equivalent. */
import protobuf from 'protobufjs';
import { describe, expect, test } from 'vitest';
import { atOnce } from '../../../src/base/slices.ts';
import type { JsonObject } from '../../../src/kubernetes/api/json/json.ts';
import { customDocument } from '../../../src/kubernetes/kinds/customresource/openapi.ts';
import { CustomVersion } from '../../../src/kubernetes/kinds/customresource/version.ts';
import { builtInSchemas } from '../../../src/kubernetes/kinds/decoding/schema.ts';
import type { Descriptions } from '../../../src/kubernetes/kinds/openapi/descriptions.ts';
import { openapiDocument } from '../../../src/kubernetes/kinds/openapi/openapi.ts';
import { openapiV2 } from '../../../src/kubernetes/kinds/openapi/openapi-v2.ts';
import { openapiV2Bytes } from '../../../src/kubernetes/kinds/openapi/openapi-v2-protobuf.ts';
import { builtInRegistry } from '../../../src/kubernetes/kinds/registry.ts';

/** Any document, typed as JSON.parse types it. */
type Tree = ReturnType<typeof JSON.parse>;

const registry = builtInRegistry();
const versions = new Map(registry.resources.map(({ group, version }) => [`${group}/${version}`, { group, version }]));
const documents = [...versions.values()].map((groupVersion) => openapiDocument(registry, builtInSchemas, groupVersion));
const document: Tree = atOnce(openapiV2(documents as JsonObject[]));

/** The part of the format that kubectl reads, written down a second time. */
const { root } = protobuf.parse(`
  syntax = "proto3";
  message Any { string yaml = 2; }
  message NamedAny { string name = 1; Any value = 2; }
  message Types { repeated string value = 1; }
  message Items { repeated Schema schema = 1; }
  message Additional { Schema schema = 1; }
  message Named { string name = 1; Schema value = 2; }
  message Schemas { repeated Named named = 1; }
  message Schema {
    string ref = 1; string format = 2; string description = 4; repeated string required = 19;
    Additional additional = 21; Types type = 22; Items items = 23; Schemas properties = 25; repeated NamedAny extensions = 31;
  }
  message Query { bool required = 1; string in = 2; string name = 4; string type = 6; }
  message NonBody { Query query = 3; }
  message Parameter { NonBody nonBody = 2; }
  message ParameterItem { Parameter parameter = 1; }
  message Operation { repeated ParameterItem parameters = 8; repeated NamedAny extensions = 13; }
  message Path { Operation patch = 8; }
  message NamedPath { string name = 1; Path value = 2; }
  message Paths { repeated NamedPath path = 2; }
  message Document { string swagger = 1; Paths paths = 8; Schemas definitions = 9; }
`);

test('every reference leads to a definition, and nothing is left of version 3', () => {
  const text = JSON.stringify(document);
  const names = new Set(Object.keys(document.definitions));
  for (const [, name = ''] of text.matchAll(/"#\/definitions\/([^"]+)"/g)) expect(names, name).toContain(name);
  expect(text.match(/#\/components|"(allOf|oneOf)":\[|"requestBody"/)?.[0]).toBeUndefined();
  expect(document.definitions['io.k8s.api.core.v1.Pod'].properties.spec).toEqual({
    $ref: '#/definitions/io.k8s.api.core.v1.PodSpec',
  });
  expect(document.definitions['io.k8s.apimachinery.pkg.util.intstr.IntOrString']).toEqual({
    format: 'int-or-string',
    type: 'string',
  });
});

test('operations have their body among the parameters', () => {
  const { post, parameters } = document.paths['/apis/apps/v1/namespaces/{namespace}/deployments'];
  expect(parameters).toEqual([{ name: 'namespace', in: 'path', required: true, type: 'string', uniqueItems: true }]);
  expect(post.parameters[0]).toEqual({
    in: 'body',
    name: 'body',
    required: true,
    schema: { $ref: '#/definitions/io.k8s.api.apps.v1.Deployment' },
  });
  expect(post.parameters.map(({ name }: Tree) => name)).toContain('fieldValidation');
  expect(post.responses['201'].schema).toEqual({ $ref: '#/definitions/io.k8s.api.apps.v1.Deployment' });
});

test('a reader of the protobuf finds all definitions, patch keys, kinds and parameters', () => {
  const read = root
    .lookupType('Document')
    .decode(atOnce(openapiV2Bytes(document)))
    .toJSON() as Tree;
  const definitions = new Map<string, Tree>(read.definitions.named.map(({ name, value }: Tree) => [name, value]));
  expect([...definitions.keys()]).toEqual(Object.keys(document.definitions));
  const container = definitions.get('io.k8s.api.core.v1.Container');
  const ports = container.properties.named.find(({ name }: Tree) => name === 'ports').value;
  expect(ports.type.value).toEqual(['array']);
  expect(ports.items.schema[0].ref).toBe('#/definitions/io.k8s.api.core.v1.ContainerPort');
  const extensions = new Map(ports.extensions.map(({ name, value }: Tree) => [name, JSON.parse(value.yaml)]));
  expect(extensions.get('x-kubernetes-patch-merge-key')).toBe('containerPort');
  const kinds = definitions.get('io.k8s.api.apps.v1.Deployment').extensions[0];
  expect(JSON.parse(kinds.value.yaml)).toEqual([{ group: 'apps', kind: 'Deployment', version: 'v1' }]);
  const path = read.paths.path.find(({ name }: Tree) => name === '/api/v1/namespaces/{namespace}/pods/{name}');
  const names = path.value.patch.parameters.map(({ parameter }: Tree) => parameter.nonBody?.query?.name);
  expect(names).toContain('fieldValidation');
});

describe('custom schemas are relaxed so that v2 clients accept valid objects', () => {
  const open = { 'x-kubernetes-preserve-unknown-fields': true };
  const text = { type: 'string' };
  const kinds = [{ group: 'gateway.networking.k8s.io', kind: 'Door', version: 'v1' }];

  /** What is published of a kind with that schema. */
  function published(schema: JsonObject): Tree {
    return definitionsWith(schema)['io.k8s.networking.gateway.v1.Door'];
  }

  function definitionsWith(schema: JsonObject, descriptions?: Descriptions): Tree {
    const version = { name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: schema } };
    const names = { plural: 'doors', kind: 'Door' };
    const spec = { group: 'gateway.networking.k8s.io', scope: 'Namespaced', names, versions: [version] } as const;
    const definition = { apiVersion: 'v1', kind: 'CustomResourceDefinition', metadata: { name: 'doors' }, spec };
    const own = new CustomVersion(definition, version, () => structuredClone(definition));
    const made = atOnce(
      openapiV2([customDocument({ group: spec.group, version: 'v1' }, [own], builtInSchemas, descriptions)]),
    );
    return (made as Tree).definitions;
  }

  test('a kind has the same descriptions of apiVersion, kind and metadata as a built-in kind', () => {
    const descriptions = {
      'apiextensions.v1.CustomResourceDefinition': ['', { apiVersion: 'the version', kind: 'the kind' }],
      'meta.v1.ObjectMeta': ['', { labels: 'the labels' }],
    } as const;
    const own = { apiVersion: { ...text, description: 'mine' }, spec: text };
    const found = definitionsWith({ type: 'object', properties: own }, descriptions);
    expect(found['io.k8s.networking.gateway.v1.Door'].properties).toMatchObject({
      apiVersion: { description: 'the version' },
      kind: { description: 'the kind' },
      metadata: { description: "Standard object's metadata." },
      spec: text,
    });
    const objectMeta = found['io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta'];
    expect(objectMeta.properties.labels.description).toBe('the labels');
  });

  test('an object of which nothing is known has no fields at all', () => {
    const wanted = { type: 'object', 'x-kubernetes-group-version-kind': kinds };
    expect(published({ type: 'object', ...open })).toEqual(wanted);
    expect(published({ type: 'object', ...open, properties: { spec: text } })).toEqual(wanted);
  });

  test.each<[string, JsonObject, JsonObject]>([
    ['unknown fields', { type: 'object', ...open, properties: { a: text } }, open],
    ['anything', open, open],
    ['null', { type: 'object', nullable: true, properties: { a: text } }, {}],
    [
      'a number or a text',
      { 'x-kubernetes-int-or-string': true, anyOf: [text] },
      { 'x-kubernetes-int-or-string': true },
    ],
    [
      'one of two',
      { type: 'object', oneOf: [{}], properties: { a: text } },
      { type: 'object', properties: { a: text } },
    ],
    [
      'a field that may be null',
      { type: 'object', required: ['a', 'b'], properties: { a: { ...text, nullable: true }, b: text } },
      { type: 'object', required: ['b'], properties: { a: {}, b: text } },
    ],
    [
      'any object of its own',
      { type: 'object', ...open, 'x-kubernetes-embedded-resource': true },
      { ...open, 'x-kubernetes-embedded-resource': true },
    ],
  ])('%s', (_, schema, want) => {
    expect(published({ type: 'object', properties: { spec: schema } }).properties.spec).toEqual(want);
  });

  test('an embedded resource has the standard object fields', () => {
    const pod = { type: 'object', 'x-kubernetes-embedded-resource': true, properties: { spec: { type: 'object' } } };
    const { properties, required } = published({ type: 'object', properties: { spec: pod } }).properties.spec;
    expect(Object.keys(properties)).toEqual(['spec', 'apiVersion', 'kind', 'metadata']);
    expect(required).toEqual(['kind', 'apiVersion']);
  });
});
