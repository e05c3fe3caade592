/** OpenAPI v3: the protobuf form is equivalent to the JSON form. */
import protobuf from 'protobufjs';
import { expect, test } from 'vitest';
import { builtInSchemas } from '../../../src/kubernetes/kinds/decoding/schema.ts';
import { openapiDocument, openapiOf } from '../../../src/kubernetes/kinds/openapi/openapi.ts';
import { openapiV3Bytes } from '../../../src/kubernetes/kinds/openapi/openapi-v3-protobuf.ts';
import { builtInRegistry } from '../../../src/kubernetes/kinds/registry.ts';

/** The part of the format that the documents use, written down a second time. */
const { root } = protobuf.parse(`
  syntax = "proto3";
  message Any { string yaml = 2; }
  message NamedAny { string name = 1; Any value = 2; }
  message Reference { string ref = 1; }
  message SchemaItem { oneof item { Schema schema = 1; Reference reference = 2; } }
  message NamedSchema { string name = 1; SchemaItem value = 2; }
  message Schemas { repeated NamedSchema all = 1; }
  message Items { repeated SchemaItem all = 1; }
  message Additional { oneof item { SchemaItem schema = 1; bool boolean = 2; } }
  message Default { oneof item { double number = 1; bool boolean = 2; string string = 3; } }
  message Schema {
    bool nullable = 1; double maximum = 11; int64 max_length = 15; repeated string required = 23; repeated Any enum = 24; string type = 25;
    repeated SchemaItem all_of = 26; Items items = 30; Schemas properties = 31; Additional additional = 32; Default default = 33;
    string description = 34; string format = 35; repeated NamedAny extensions = 36;
  }
  message MediaType { SchemaItem schema = 1; }
  message NamedMediaType { string name = 1; MediaType value = 2; }
  message MediaTypes { repeated NamedMediaType all = 1; }
  message Parameter { string name = 1; string in = 2; bool required = 4; SchemaItem schema = 10; }
  message ParameterItem { Parameter parameter = 1; }
  message Body { MediaTypes content = 2; bool required = 3; }
  message BodyItem { Body body = 1; }
  message Response { string description = 1; MediaTypes content = 3; }
  message ResponseItem { Response response = 1; }
  message NamedResponse { string name = 1; ResponseItem value = 2; }
  message Responses { repeated NamedResponse all = 2; }
  message Operation { repeated ParameterItem parameters = 6; BodyItem body = 7; Responses responses = 8; repeated NamedAny extensions = 13; }
  message Path { Operation post = 6; repeated ParameterItem parameters = 13; }
  message NamedPath { string name = 1; Path value = 2; }
  message Paths { repeated NamedPath all = 1; }
  message Components { Schemas schemas = 1; }
  message Info { string title = 1; string version = 6; }
  message Document { string openapi = 1; Info info = 2; Paths paths = 4; Components components = 5; }
`);

const read = (document) => root.lookupType('Document').decode(openapiV3Bytes(document)).toJSON();
const byName = ({ all }) => Object.fromEntries(all.map(({ name, value }) => [name, value]));

test('a reader finds the paths, bodies, responses and schemas of a built-in version', () => {
  const document = openapiDocument(builtInRegistry(), builtInSchemas, { group: 'apps', version: 'v1' });
  const { openapi, info, paths, components } = read(document);
  expect([openapi, info]).toEqual([document.openapi, document.info]);
  const schemas = byName(components.schemas);
  expect(Object.keys(schemas)).toEqual(Object.keys(document.components.schemas));
  const spec = byName(schemas['io.k8s.api.apps.v1.DeploymentSpec'].schema.properties);
  expect(spec.replicas.schema).toMatchObject({ type: 'integer', format: 'int32' });
  const name = '/apis/apps/v1/namespaces/{namespace}/deployments';
  expect(Object.keys(byName(paths))).toEqual(Object.keys(document.paths));
  const { post, parameters } = byName(paths)[name];
  expect(parameters[0].parameter).toMatchObject({ name: 'namespace', in: 'path', required: true });
  const reference = { schema: { reference: { ref: '#/components/schemas/io.k8s.api.apps.v1.Deployment' } } };
  expect(byName(post.body.body.content)['*/*']).toEqual(reference);
  expect(byName(byName(post.responses)['201'].response.content)['application/json']).toEqual(reference);
});

test('a custom schema keeps its bounds, choices, defaults and extensions', () => {
  const schema = {
    type: 'object',
    required: ['size'],
    properties: {
      size: { type: 'integer', maximum: 2.5, default: 1 },
      name: { type: 'string', maxLength: 12, enum: ['a', 'b'], default: 'a', nullable: true },
      tags: { type: 'array', items: { type: 'string' }, 'x-kubernetes-list-type': 'set', default: [] },
      more: { type: 'object', additionalProperties: { type: 'boolean', default: false } },
      open: { type: 'object', additionalProperties: true },
    },
  };
  const { components } = read(openapiOf({}, { Door: schema }));
  const door = byName(components.schemas).Door.schema;
  expect(door.required).toEqual(['size']);
  const { size, name, tags, more, open } = byName(door.properties);
  expect(size.schema).toEqual({ type: 'integer', maximum: 2.5, default: { number: 1 } });
  expect(name.schema).toEqual({
    type: 'string',
    maxLength: '12',
    enum: [{ yaml: '"a"' }, { yaml: '"b"' }],
    default: { string: 'a' },
    nullable: true,
  });
  expect(tags.schema.items.all).toEqual([{ schema: { type: 'string' } }]);
  expect(tags.schema.extensions).toEqual([{ name: 'x-kubernetes-list-type', value: { yaml: '"set"' } }]);
  expect(more.schema.additional.schema.schema.type).toBe('boolean');
  expect(open.schema.additional).toEqual({ boolean: true });
});
