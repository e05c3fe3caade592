/** Unknown and duplicate fields of custom resources, as in the conformance tests of Kubernetes. */
import { expect, test } from 'vitest';
import type { Json } from '../../../src/kubernetes/api/json/json.ts';
import { Harness } from './harness.ts';

const template = {
  type: 'object',
  'x-kubernetes-embedded-resource': true,
  properties: { metadata: { type: 'object', properties: { name: { type: 'string' } } }, spec: { type: 'object' } },
};
const spec = {
  type: 'object',
  'x-kubernetes-preserve-unknown-fields': true,
  properties: { template, foo: { type: 'string' } },
};
const definition = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'noxus.example.com' },
  spec: {
    group: 'example.com',
    scope: 'Cluster',
    names: { plural: 'noxus', kind: 'Noxu' },
    versions: [
      {
        name: 'v1',
        served: true,
        storage: true,
        schema: { openAPIV3Schema: { type: 'object', properties: { spec } } },
      },
    ],
  },
};
const path = 'example.com/v1/-/noxus/one';
const credentials = { type: 'bearer', token: 'secret' } as const;

const head = 'apiVersion: example.com/v1\nkind: Noxu\nmetadata:\n  name: one\n';
const repeated = `\n${head}spec:\n  unknown: 1\n  foo: a\n  foo: b\n`;
const mismatch = 'failed to create typed patch object (/one; example.com/v1, Kind=Noxu): ';
const subject = '{apiVersion: v1, kind: Pod, metadata: {name: a, extra: b}}';

function applied(text: string, fieldValidation: string): { code: number; message: string; warnings: Json; spec: Json } {
  const server = new Harness();
  server.create('apiextensions.k8s.io/v1/-/customresourcedefinitions', definition);
  server.settle(1000);
  const parameters = { fieldManager: 'me', fieldValidation };
  const { status, body, warnings = [] } = server.patch(path, 'apply', text, { credentials, parameters });
  return { code: status, message: body.message, warnings: [...warnings], spec: body.spec };
}

test.each([
  {
    name: 'an unknown field beside the spec',
    text: `${head}extra: 1\n`,
    want: { code: 400, message: `${mismatch}.extra: field not declared in schema` },
  },
  {
    name: 'an unknown field in the metadata of an object within',
    text: `${head}spec:\n  template: ${subject}\n`,
    want: { code: 400, message: `${mismatch}.spec.template.metadata.extra: field not declared in schema` },
  },
  {
    name: 'a field that stands twice',
    text: repeated,
    want: {
      code: 400,
      message:
        'error strict decoding YAML: error converting YAML to JSON: yaml: unmarshal errors:\n' +
        '  line 9: key "foo" already set in map',
    },
  },
  {
    name: 'a field that stands twice, when that is only worth a warning',
    text: repeated,
    mode: 'Warn',
    want: { code: 201, warnings: ['line 9: key "foo" already set in map'], spec: { unknown: 1, foo: 'b' } },
  },
  {
    name: 'a field that stands twice, when nobody wants to know',
    text: repeated,
    mode: 'Ignore',
    want: { code: 201, warnings: [], spec: { unknown: 1, foo: 'b' } },
  },
])('applying $name', ({ text, mode = 'Strict', want }) => {
  expect(applied(text, mode)).toMatchObject(want);
});

test.each([
  { mode: 'Warn', want: { code: 201, warnings: ['line 6: key "a" already set in map'], data: { a: 'c' } } },
  { mode: 'Ignore', want: { code: 201, warnings: [], data: { a: 'c' } } },
  {
    mode: 'Strict',
    want: {
      code: 400,
      message: expect.stringContaining('yaml: unmarshal errors:\n  line 6: key "a" already set in map'),
    },
  },
])('creating an object from YAML with a duplicate field: $mode', ({ mode, want }) => {
  const text = 'kind: ConfigMap\napiVersion: v1\nmetadata: {name: one}\ndata:\n  a: b\n  a: c\n';
  const parameters = { fieldValidation: mode };
  const response = new Harness().create('core/v1/default/configmaps', text, {
    encoding: 'yaml',
    credentials,
    parameters,
  });
  const { status, body, warnings = [] } = response;
  expect({ code: status, message: body.message, warnings: [...warnings], data: body['data'] }).toMatchObject(want);
});
