/** Validation rules of CustomResourceDefinitions through an API server, as in the conformance tests of Kubernetes. */
import { expect, test } from 'vitest';
import { Harness, resourceRequest } from './harness.ts';

const numbers = (maxItems: number) => ({ type: 'array', maxItems, items: { type: 'integer' } });
const rules = (...all: readonly string[]) => ({ 'x-kubernetes-validations': all.map((rule) => ({ rule })) });
const demanding = {
  type: 'object',
  ...rules(
    'self.x + self.y > 0',
    'self.left.isSorted() && self.right.isSorted() && (self.left.sum() + self.right.sum()) % 2 == 0',
    'self.many.all(one, self.many.all(other, other == one))',
  ),
  properties: {
    x: { type: 'integer' },
    y: { type: 'integer' },
    left: numbers(1000),
    right: numbers(1000),
    many: numbers(725),
  },
};
const growing = { type: 'object', properties: { count: { type: 'integer', ...rules('self > oldSelf') } } };
const path = 'example.com/v1/default/widgets';

/** Defines widgets whose spec has this schema; returns what the server says of it, and the server. */
function defined(spec: object): { server: Harness; code: number; message: string } {
  const server = new Harness();
  const versions = [
    { name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object', properties: { spec } } } },
  ];
  const { status, body } = server.create('apiextensions.k8s.io/v1/-/customresourcedefinitions', {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: 'widgets.example.com' },
    spec: { group: 'example.com', scope: 'Namespaced', names: { plural: 'widgets', kind: 'Widget' }, versions },
  });
  server.settle(1000);
  return { server, code: status, message: body.message ?? '' };
}

function widget(spec: object): object {
  return { apiVersion: 'example.com/v1', kind: 'Widget', metadata: { name: 'one' }, spec };
}

test.each([
  ['asks for a field that there is not', { type: 'object', ...rules('self.z == 1') }, "undefined field 'z'"],
  ['is no expression', { type: 'object', ...rules('self = 42') }, 'Syntax error'],
  [
    'iterates over unbounded lists',
    {
      type: 'object',
      properties: {
        x: {
          type: 'array',
          items: { type: 'array', items: { type: 'string' }, ...rules("self.all(each, each == 'constant')") },
        },
      },
    },
    'exceeds budget',
  ],
])('a definition is refused whose rule %s', (_, spec, want) => {
  expect(defined(spec)).toMatchObject({ code: 422, message: expect.stringContaining(want) });
});

test.each([
  ['keeps to its rules', { x: 1, y: 0, left: [3, 4], right: [5, 10], many: [2, 2] }, 201, undefined],
  ['breaks one', { x: 0, y: 0 }, 422, 'failed rule'],
  ['makes one work for too long', { many: Array.from({ length: 725 }, () => 20) }, 422, 'call cost exceeds limit'],
])('validates a custom resource that %s', (_, spec, code, want) => {
  const { server } = defined(demanding);
  const { status, body } = server.create(path, widget(spec));
  expect(status).toBe(code);
  if (want !== undefined) expect(body.message).toContain(want);
});

test('a transition rule applies only to updates', () => {
  const { server } = defined(growing);
  expect(server.create(path, widget({ count: 10 })).status).toBe(201);
  const changed = (count: number) => server.patch(`${path}/one`, 'merge', { spec: { count } });
  expect(changed(9).body.message).toContain('failed rule');
  expect(changed(11).status).toBe(200);
});

test('metadata errors do not hide other validation errors', () => {
  const { server } = defined({ type: 'string', enum: ['a'] });
  const metadata = { name: 'one', labels: { '#not/a/label': '>' }, finalizers: ['word'] };
  const body = { apiVersion: 'example.com/v1', kind: 'Widget', metadata, spec: 'b' };
  const { message } = server.patch(`${path}/one`, 'apply', body, { parameters: { fieldManager: 'me' } }).body;
  expect(message).toContain('metadata.labels: Invalid value');
  expect(message).toContain('spec: Unsupported value: "b": supported values: "a"');
});

test.each(['create', 'update'] as const)('others are served while the %s of a CRD compiles many rules', (verb) => {
  const definitions = 'apiextensions.k8s.io/v1/-/customresourcedefinitions';
  const own = `${definitions}/widgets.example.com`;
  const { server } = defined(growing);
  const { body } = server.get(own);
  const many = Array.from({ length: 1_000 }, (_, index) => `self >= 0 && self <= ${index} + 100`);
  body.spec.versions[0].schema.openAPIV3Schema.properties.spec = { type: 'integer', ...rules(...many, 'self = 42') };
  const long = server.begin(resourceRequest(verb, verb === 'create' ? definitions : own, { body }));
  expect(server.get(own).status).toBe(200);
  const servedAtMs = server.universe.nowMs;
  expect(server.finish(long).body.message).toMatch(/validations\[1000\].*Syntax error/);
  expect(server.universe.nowMs - servedAtMs).toBeGreaterThan(2);
});
