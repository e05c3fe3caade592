/** 64-bit integers through an API server. The stored value equals the sent one, for all types of requests. */
import { describe, expect, test } from 'vitest';
import { utf8Text } from '../../../src/base/bytes.ts';
import { type Answer, Harness, pod, type Tree } from './harness.ts';

const time = '1718000000123456789';
const least = '-9223372036854775808';
const marks = 'example.com/v1/default/marks';
const integer = { type: 'integer', format: 'int64' };

const definition: Tree = {
  metadata: { name: 'marks.example.com' },
  spec: {
    group: 'example.com',
    scope: 'Namespaced',
    names: { plural: 'marks', kind: 'Mark' },
    versions: [
      {
        name: 'v1',
        served: true,
        storage: true,
        subresources: { status: {} },
        additionalPrinterColumns: [{ name: 'At', type: 'integer', jsonPath: '.spec.at' }],
        schema: {
          openAPIV3Schema: {
            type: 'object',
            properties: {
              spec: {
                type: 'object',
                properties: {
                  at: { ...integer, minimum: 0 },
                  least: integer,
                  short: { type: 'integer', format: 'int32' },
                  free: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true },
                  list: { type: 'array', items: integer, 'x-kubernetes-list-type': 'set' },
                },
                'x-kubernetes-validations': [
                  { rule: '!has(self.at) || self.at != 1718000000123456780', message: 'not that one' },
                  { rule: '!has(self.at) || self.at + 1 > self.at', message: 'one more is more' },
                ],
              },
              status: { type: 'object', properties: { at: integer } },
            },
          },
        },
      },
    ],
  },
};

function served(): Harness {
  const api = new Harness();
  expect(api.create('apiextensions.k8s.io/v1/-/customresourcedefinitions', definition).status).toBe(201);
  api.settle(50);
  return api;
}

/** A mark as text, since an object cannot say such a number. */
function mark(spec: string, name = 'm'): string {
  return `{"apiVersion":"example.com/v1","kind":"Mark","metadata":{"name":"${name}"},"spec":${spec}}`;
}

function textOf(response: Answer): string {
  return utf8Text(response.response.bytes);
}

describe('a custom resource', () => {
  test('preserves 64-bit integers through create, read, list, watch and table', () => {
    const api = served();
    const watch = api.watch(marks);
    const spec = `{"at":${time},"free":{"a":[9007199254740993]},"least":${least},"list":[${time},9007199254740992]}`;
    expect(textOf(api.create(marks, mark(spec)))).toContain(`"spec":${spec}`);
    expect(textOf(api.get(`${marks}/m`))).toContain(`"spec":${spec}`);
    expect(textOf(api.list(marks))).toContain(`"spec":${spec}`);
    expect(textOf(api.list(marks, { output: 'table' }))).toContain(`"cells":["m",${time}]`);
    api.settle(50);
    const [, item] = watch.items;
    expect(item?.type === 'chunk' && utf8Text(item.bytes)).toContain(`"spec":${spec}`);
  });

  test.each([
    ['merge', `{"spec":{"at":${time}}}`],
    ['json', `[{"op":"add","path":"/spec/at","value":${time}},{"op":"test","path":"/spec/at","value":${time}}]`],
    ['apply', mark(`{"at":${time}}`)],
  ] as const)('is patched by %s without losing precision, and the same patch again is a no-op', (type, patch) => {
    const api = served();
    api.create(marks, mark(`{"at":1718000000123456788,"least":${least}}`));
    const parameters = type === 'apply' ? { fieldManager: 't', force: 'true' } : {};
    const first = api.patch(`${marks}/m`, type, patch, { parameters });
    expect(textOf(first)).toContain(`"spec":{"at":${time},"least":${least}}`);
    const second = api.patch(`${marks}/m`, type, patch, { parameters });
    expect(second.body.metadata.resourceVersion).toBe(first.body.metadata.resourceVersion);
    const test = api.patch(`${marks}/m`, 'json', '[{"op":"test","path":"/spec/at","value":1718000000123456788}]');
    expect(test.status).toBe(422);
  });

  test('is read from YAML', () => {
    const api = served();
    const yaml = `apiVersion: example.com/v1\nkind: Mark\nmetadata:\n  name: m\nspec:\n  at: ${time}\n  least: ${least}\n`;
    expect(textOf(api.create(marks, yaml, { encoding: 'yaml' }))).toContain(`{"at":${time},"least":${least}}`);
  });

  test('is validated with full integer precision', () => {
    const api = served();
    const problemOf = (spec: string): string => api.create(marks, mark(spec)).body.message;
    expect(problemOf('{"at":-9007199254740993}')).toContain(
      'Invalid value: -9007199254740993: spec.at in body should be greater than or equal to 0',
    );
    expect(problemOf('{"short":9007199254740993}')).toContain(
      'must be of type integer with format int32 in spec.short',
    );
    expect(problemOf('{"at":9223372036854775808}')).toContain('must be of type integer with format int64 in spec.at');
    expect(problemOf('{"at":1718000000123456780}')).toContain('not that one');
    expect(problemOf('{"at":9223372036854775807}')).toContain('integer overflow');
    expect(problemOf(`{"list":[${time},${time}]}`)).toContain(`Duplicate value: ${time}`);
    expect(api.create(marks, mark(`{"list":[${time},1718000000123456788]}`)).status).toBe(201);
    expect(api.create(marks, mark('{"free":{"a":1e999}}')).status).toBe(400);
  });
});

describe('a built-in kind', () => {
  test('preserves 64-bit integers and unquoted memory quantities', () => {
    const api = new Harness();
    api.create('core/v1/default/serviceaccounts', { metadata: { name: 'default' } });
    const text = JSON.stringify(pod('x', { terminationGracePeriodSeconds: 'grace', nodeName: 'node-0' })).replace(
      '"grace"',
      '9223372036854775807',
    );
    const created = textOf(
      api.create(
        'core/v1/default/pods',
        text.replace('"image"', '"resources":{"limits":{"memory":9007199254740993}},"image"'),
      ),
    );
    expect(created).toContain('"terminationGracePeriodSeconds":9223372036854775807');
    expect(created).toContain('"memory":"9007199254740993"');
    const patched = api.patch('core/v1/default/pods/x', 'strategic', '{"metadata":{"labels":{"a":"b"}}}');
    expect(textOf(patched)).toContain('"terminationGracePeriodSeconds":9223372036854775807');
    const deleted = api.delete('core/v1/default/pods/x');
    expect(deleted.status).toBe(200);
  });

  test('rejects integers beyond 64 bits', () => {
    const api = new Harness();
    const text = JSON.stringify(pod('x', { activeDeadlineSeconds: 1 })).replace(':1}', ':9223372036854775808}');
    expect(api.create('core/v1/default/pods', text)).toMatchObject({ status: 400 });
  });
});
