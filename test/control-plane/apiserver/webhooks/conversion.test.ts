/**
 * Custom kinds with different versions. A webhook converts their objects in all types of reads and writes. The webhook
 * is a function.
 */
import { expect, test } from 'vitest';
import type { SimulatedWebhook } from '../../../../src/kubernetes/simulated-ports/simulated-webhooks.ts';
import { Harness, resourceRequest, type Tree } from '../harness.ts';

const url = 'https://127.0.0.1:9443/convert';
const group = 'example.com';
const [first, second] = ['v1', 'v2'].map((version) => `${group}/${version}/default/webs`) as [string, string];

/** Version 1 has `spec.hostPort`, version 2 has `spec.host` and `spec.port`. */
function convert(object: Tree, apiVersion: string): Tree {
  // Server-side apply also converts parts of objects.
  if (object.spec?.hostPort === undefined && object.spec?.host === undefined)
    return { metadata: {}, ...object, apiVersion };
  const { hostPort, host, port, ...spec } = object.spec;
  if (apiVersion.endsWith('v1')) return { ...object, apiVersion, spec: { ...spec, hostPort: `${host}:${port}` } };
  const [newHost, newPort] = hostPort.split(':');
  return { ...object, apiVersion, spec: { ...spec, host: newHost, port: newPort } };
}

/** Answers as a webhook should, and counts the objects of each request. */
function converter(counts: number[], change: (object: Tree) => Tree = (object) => object): SimulatedWebhook {
  return ({ apiVersion, kind, request }: Tree) => {
    counts.push(request.objects.length);
    const convertedObjects = request.objects.map((object: Tree) => change(convert(object, request.desiredAPIVersion)));
    return { apiVersion, kind, response: { uid: request.uid, result: { status: 'Success' }, convertedObjects } };
  };
}

function serverWith(hook: SimulatedWebhook, ...others: readonly [string, SimulatedWebhook][]): Harness {
  const harness = new Harness({ webhooks: new Map([[url, hook], ...others]) });
  const texts = (...names: readonly string[]): object => ({
    openAPIV3Schema: {
      type: 'object',
      properties: {
        spec: { type: 'object', properties: Object.fromEntries(names.map((name) => [name, { type: 'string' }])) },
      },
    },
  });
  const selectable = (...names: readonly string[]): object => ({
    selectableFields: names.map((name) => ({ jsonPath: `.spec.${name}` })),
  });
  const { body } = harness.create('apiextensions.k8s.io/v1/-/customresourcedefinitions', {
    metadata: { name: `webs.${group}` },
    spec: {
      group,
      scope: 'Namespaced',
      names: { plural: 'webs', kind: 'Web' },
      versions: [
        { name: 'v1', served: true, storage: true, schema: texts('hostPort', 'note'), ...selectable('hostPort') },
        {
          name: 'v2',
          served: true,
          storage: false,
          schema: texts('host', 'port', 'note'),
          ...selectable('host', 'port'),
        },
      ],
      conversion: { strategy: 'Webhook', webhook: { clientConfig: { url }, conversionReviewVersions: ['v1'] } },
    },
  });
  expect(body.message ?? null).toBeNull();
  harness.settle(1_000);
  return harness;
}

function web(name: string, version: string, spec: object): object {
  return { apiVersion: `${group}/${version}`, kind: 'Web', metadata: { name }, spec };
}

test('an object is read and written in each version', () => {
  const harness = serverWith(converter([]));
  expect(harness.create(first, web('a', 'v1', { hostPort: 'h:1' })).status).toBe(201);
  expect(harness.get(`${second}/a`).body).toMatchObject({
    apiVersion: 'example.com/v2',
    spec: { host: 'h', port: '1' },
  });
  const created = harness.create(second, web('b', 'v2', { host: 'i', port: '2' }));
  expect(created.body).toMatchObject({ apiVersion: 'example.com/v2', spec: { host: 'i', port: '2' } });
  expect(harness.get(`${first}/b`).body).toMatchObject({ apiVersion: 'example.com/v1', spec: { hostPort: 'i:2' } });
  expect(harness.patch(`${second}/a`, 'merge', { spec: { port: '3' } }).body.spec).toEqual({ host: 'h', port: '3' });
  const applied = web('a', 'v2', { note: 'new' });
  const parameters = { fieldManager: 'me' };
  expect(harness.patch(`${second}/a`, 'apply', applied, { parameters }).body.spec).toMatchObject({
    port: '3',
    note: 'new',
  });
  const { body } = harness.get(`${second}/a`);
  expect(harness.update(`${second}/a`, { ...body, spec: { host: 'j', port: '4' } }).body.spec.host).toBe('j');
  expect(harness.get(`${first}/a`).body.spec).toEqual({ hostPort: 'j:4' });
  expect(harness.delete(`${second}/a`).status).toBe(200);
});

test('the objects of a list are converted together, and once', () => {
  const counts: number[] = [];
  const harness = serverWith(converter(counts));
  for (const name of ['a', 'b', 'c']) harness.create(first, web(name, 'v1', { hostPort: `${name}:1` }));
  harness.settle();
  expect(counts).toEqual([]);
  const hosts = (): string[] => harness.list(second).body.items.map(({ spec }: Tree) => spec.host);
  expect(hosts()).toEqual(['a', 'b', 'c']);
  expect(hosts()).toEqual(['a', 'b', 'c']);
  expect(counts).toEqual([3]);
  const { body } = harness.call(resourceRequest('deletecollection', second));
  expect(body.items.map(({ spec }: Tree) => spec.host)).toEqual(['a', 'b', 'c']);
  expect(harness.list(first).body.items).toEqual([]);
});

test('a watch sees all events in order, converted', () => {
  const harness = serverWith(converter([]));
  harness.create(first, web('a', 'v1', { hostPort: 'h:1' }));
  harness.settle();
  const watch = harness.watch(second);
  for (const port of ['2', '3', '4']) harness.patch(`${first}/a`, 'merge', { spec: { hostPort: `h:${port}` } });
  harness.create(first, web('b', 'v1', { hostPort: 'i:1' }));
  harness.delete(`${first}/a`);
  harness.settle(100);
  const seen = watch.events.map(
    ({ type, object }: Tree) => `${type} ${object.apiVersion} ${object.spec.host} ${object.spec.port}`,
  );
  expect(seen).toEqual([
    'ADDED example.com/v2 h 1',
    'MODIFIED example.com/v2 h 2',
    'MODIFIED example.com/v2 h 3',
    'MODIFIED example.com/v2 h 4',
    'ADDED example.com/v2 i 1',
    'DELETED example.com/v2 h 4',
  ]);
});

test('field selectors use the fields of the version in which a client reads', () => {
  const counts: number[] = [];
  const harness = serverWith(converter(counts));
  harness.create(first, web('a', 'v1', { hostPort: 'h:1' }));
  harness.create(first, web('b', 'v1', { hostPort: 'h:2' }));
  harness.create(first, web('c', 'v1', { hostPort: 'i:1' }));
  const selected = (path: string, fieldSelector: string): readonly string[] =>
    harness.list(path, { parameters: { fieldSelector } }).body.items.map(({ metadata }: Tree) => metadata.name);
  expect(selected(second, 'spec.host=h')).toEqual(['a', 'b']);
  expect(counts).toEqual([3]);
  expect(selected(second, 'spec.host=h,spec.port!=1')).toEqual(['b']);
  expect(selected(first, 'spec.hostPort=h:1')).toEqual(['a']);
  const watch = harness.watch(second, { fieldSelector: 'spec.port=1' });
  harness.patch(`${first}/a`, 'merge', { spec: { hostPort: 'h:3' } });
  harness.patch(`${first}/b`, 'merge', { spec: { hostPort: 'h:1' } });
  harness.patch(`${first}/b`, 'merge', { spec: { note: 'x' } });
  harness.settle(100);
  expect(watch.events.map(({ type, object }: Tree) => `${type} ${object.metadata.name}`)).toEqual([
    'ADDED a',
    'ADDED c',
    'DELETED a',
    'ADDED b',
    'MODIFIED b',
  ]);
});

test('an admission webhook sees and changes the object in the version that it wants', () => {
  const seen: Tree[] = [];
  const admission = 'https://127.0.0.1:9443/admit';
  const harness = serverWith(converter([]), [
    admission,
    ({ apiVersion, kind, request }: Tree) => {
      seen.push(request);
      const patch = btoa(JSON.stringify([{ op: 'replace', path: '/spec/port', value: '9' }]));
      return { apiVersion, kind, response: { uid: request.uid, allowed: true, patchType: 'JSONPatch', patch } };
    },
  ]);
  harness.create('admissionregistration.k8s.io/v1/-/mutatingwebhookconfigurations', {
    metadata: { name: 'admit' },
    webhooks: [
      {
        name: 'admit.example.com',
        clientConfig: { url: admission },
        rules: [{ operations: ['*'], apiGroups: [group], apiVersions: ['v2'], resources: ['webs'] }],
        matchConditions: [{ name: 'has-host', expression: "object.spec.host == 'h'" }],
        sideEffects: 'None',
        admissionReviewVersions: ['v1'],
      },
    ],
  });
  harness.settle();
  expect(harness.create(first, web('a', 'v1', { hostPort: 'h:1' })).body.spec).toEqual({ hostPort: 'h:9' });
  harness.patch(`${first}/a`, 'merge', { spec: { note: 'new' } });
  expect(seen).toMatchObject([
    { requestKind: { version: 'v1' }, object: { apiVersion: 'example.com/v2', spec: { host: 'h', port: '1' } } },
    { oldObject: { apiVersion: 'example.com/v2', spec: { port: '9' } }, object: { spec: { port: '9', note: 'new' } } },
  ]);
});

const refusals: readonly (readonly [string, SimulatedWebhook, string])[] = [
  ['hangs', () => null, `failed: Post "${url}?timeout=30s": context deadline exceeded`],
  [
    'refuses',
    ({ apiVersion, kind, request: { uid } }: Tree) => ({
      apiVersion,
      kind,
      response: { uid, result: { status: 'Failure', message: 'no such host' } },
    }),
    'failed: no such host',
  ],
  [
    'returns too few objects',
    ({ apiVersion, kind, request: { uid } }: Tree) => ({
      apiVersion,
      kind,
      response: { uid, result: { status: 'Success' }, convertedObjects: [] },
    }),
    'returned 0 objects, expected 1',
  ],
  [
    'returns another object',
    converter([], (object) => ({ ...object, metadata: { ...object.metadata, name: 'b' } })),
    'returned invalid object: must have the same name: a != b',
  ],
  [
    'returns another version',
    converter([], (object) => ({ ...object, apiVersion: 'example.com/v3' })),
    'returned invalid object: invalid groupVersion (expected example.com/v2, received example.com/v3)',
  ],
  [
    'returns malformed labels',
    converter([], (object) => ({ ...object, metadata: { ...object.metadata, labels: { a: 1 } } })),
    'returned invalid object: metadata.labels[a] must be a string, but is int64 in converted object',
  ],
];

test.each(refusals)('when the webhook %s, the client gets an error', (_case, hook, message) => {
  const harness = serverWith(hook);
  harness.create(first, web('a', 'v1', { hostPort: 'h:1' }));
  const { status, body } = harness.get(`${second}/a`);
  expect(status).toBe(500);
  expect(body.message).toBe(`conversion webhook for example.com/v1, Kind=Web ${message}`);
  expect(harness.get(`${first}/a`).status).toBe(200);
  expect(harness.list(second, { output: 'metadata' }).status).toBe(200);
});

test('a webhook may change labels and annotations, and no other metadata', () => {
  const harness = serverWith(
    converter([], (object) => ({
      ...object,
      metadata: { ...object.metadata, labels: { added: 'yes' }, finalizers: ['example.com/x'], generation: 9 },
    })),
  );
  harness.create(first, web('a', 'v1', { hostPort: 'h:1' }));
  const { metadata } = harness.get(`${second}/a`).body;
  expect(metadata).toMatchObject({ labels: { added: 'yes' }, generation: 1 });
  expect(metadata.finalizers).toBeUndefined();
});

test('a manager applies in a new version, and loses the fields that it no longer sends', () => {
  const harness = serverWith(converter([]));
  const apply = (path: string, version: string, spec: object): Tree => {
    const object = { ...web('a', version, spec), metadata: { name: 'a', labels: { team: 'wind' } } };
    return harness.patch(`${path}/a`, 'apply', object, { parameters: { fieldManager: 'me' } }).body;
  };
  apply(first, 'v1', { hostPort: 'h:1', note: 'old' });
  const { spec, metadata } = apply(second, 'v2', { host: 'h', port: '2' });
  expect([spec, metadata.labels]).toEqual([{ host: 'h', port: '2' }, { team: 'wind' }]);
});
