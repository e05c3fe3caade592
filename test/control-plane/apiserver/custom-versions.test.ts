/** Versions of a custom kind with different schemas. Each has its own defaults, pruning and validation. */
import { expect, test } from 'vitest';
import { Harness, type Tree } from './harness.ts';

const definitions = 'apiextensions.k8s.io/v1/-/customresourcedefinitions';
const old = 'example.com/v1beta1/default/cups';
const late = 'example.com/v1/default/cups';

function version(name: string, storage: boolean, properties: Tree, extra: Tree = {}): Tree {
  const schema = { openAPIV3Schema: { type: 'object', properties: { spec: { type: 'object', properties } } } };
  return { name, served: true, storage, schema, ...extra };
}

function served(): Harness {
  const api = new Harness();
  const definition = {
    metadata: { name: 'cups.example.com' },
    spec: {
      group: 'example.com',
      scope: 'Namespaced',
      names: { plural: 'cups', kind: 'Cup' },
      versions: [
        version('v1beta1', true, { size: { type: 'string' }, legacy: { type: 'string' } }),
        version(
          'v1',
          false,
          {
            size: { type: 'string', enum: ['S', 'M'] },
            handles: { type: 'integer', default: 1 },
          },
          {
            selectableFields: [{ jsonPath: '.spec.handles' }],
            subresources: { scale: { specReplicasPath: '.spec.handles', statusReplicasPath: '.status.n' } },
          },
        ),
      ],
    },
  };
  expect(api.create(definitions, definition).status).toBe(201);
  api.settle(50);
  return api;
}

function cup(name: string, apiVersion: string, spec: Tree): Tree {
  return { apiVersion: `example.com/${apiVersion}`, kind: 'Cup', metadata: { name }, spec };
}

function storeLate(api: Harness): void {
  const flip = [
    { op: 'replace', path: '/spec/versions/0/storage', value: false },
    { op: 'replace', path: '/spec/versions/1/storage', value: true },
  ];
  expect(api.patch(`${definitions}/cups.example.com`, 'json', flip).status).toBe(200);
  api.settle(50);
}

test('fields unknown to a version are hidden in it but stay stored', () => {
  const api = served();
  const watch = api.watch(late);
  api.create(old, cup('c', 'v1beta1', { size: 'S', legacy: 'y' }));
  expect(api.get(`${late}/c`).body.spec).toEqual({ size: 'S' });
  expect(api.list(late).body.items[0].spec).toEqual({ size: 'S' });
  expect(watch.events[0].object.spec).toEqual({ size: 'S' });
  expect(api.get(`${old}/c`).body.spec).toEqual({ legacy: 'y', size: 'S' });
});

test('a write is validated by the version that it names', () => {
  const api = served();
  expect(api.create(late, cup('d', 'v1', { size: 'XXL' })).body.message).toContain('Unsupported value: "XXL"');
  expect(api.create(old, cup('d', 'v1beta1', { size: 'XXL' })).status).toBe(201);
  // Unchanged values are not validated again.
  expect(api.patch(`${late}/d`, 'merge', { metadata: { labels: { a: 'b' } } }).status).toBe(200);
  expect(api.patch(`${late}/d`, 'merge', { spec: { size: 'XL' } }).status).toBe(422);
  expect(api.patch(`${old}/d`, 'merge', { spec: { size: 'XL' } }).status).toBe(200);
});

test("stored objects are pruned by the storage version's schema", () => {
  const api = served();
  expect(api.create(late, cup('e', 'v1', { size: 'S', handles: 2 })).body.spec).toEqual({ size: 'S' });
});

test('changing the storage version loses no existing data', () => {
  const api = served();
  api.create(old, cup('c', 'v1beta1', { size: 'S', legacy: 'y' }));
  storeLate(api);
  expect(api.get(`${old}/c`).body).toMatchObject({ apiVersion: 'example.com/v1beta1', spec: { legacy: 'y' } });
  expect(api.get(`${late}/c`).body.spec).toEqual({ size: 'S' });
  expect(api.create(late, cup('e', 'v1', { size: 'S', handles: 2 })).body.spec).toEqual({ handles: 2, size: 'S' });
  expect(api.get(`${old}/e`).body.spec).toEqual({ size: 'S' });
  // With its next write an object moves.
  expect(api.patch(`${late}/c`, 'merge', { metadata: { labels: { a: 'b' } } }).body.spec).toEqual({
    handles: 1,
    size: 'S',
  });
  expect(api.get(`${old}/c`).body.spec).toEqual({ size: 'S' });
});

test('applies in two versions each own their fields', () => {
  const api = served();
  const parameters = (fieldManager: string): Tree => ({ parameters: { fieldManager } });
  expect(api.patch(`${old}/c`, 'apply', cup('c', 'v1beta1', { legacy: 'y' }), parameters('a')).status).toBe(201);
  const both = api.patch(`${late}/c`, 'apply', cup('c', 'v1', { size: 'S' }), parameters('b'));
  expect(both).toMatchObject({ status: 200, body: { spec: { size: 'S' } } });
  const conflict = api.patch(`${old}/c`, 'apply', cup('c', 'v1beta1', { size: 'M' }), parameters('a'));
  expect(conflict.status).toBe(409);
});

test('scale and selectable fields are those of the version that is asked for', () => {
  const api = served();
  storeLate(api);
  api.create(late, cup('e', 'v1', { handles: 2 }));
  expect(api.get(`${late}/e/scale`).body.spec).toEqual({ replicas: 2 });
  expect(api.get(`${old}/e/scale`).status).toBe(404);
  expect(api.patch(`${late}/e/scale`, 'merge', { spec: { replicas: 5 } }).body.spec).toEqual({ replicas: 5 });
  const selecting = (path: string): Tree => api.list(path, { parameters: { fieldSelector: 'spec.handles=5' } });
  expect(selecting(late).body.items).toHaveLength(1);
  expect(selecting(old).status).toBe(400);
});

test('null in a non-nullable field is dropped, as in Kubernetes', () => {
  const api = served();
  expect(api.create(old, cup('n', 'v1beta1', { size: null, legacy: 'y' })).body.spec).toEqual({ legacy: 'y' });
});

test('a manager keeps its fields in a version that is not served, and blocks applies if the version is removed', () => {
  const api = served();
  const apply = (fieldManager: string, size: string): Tree =>
    api.patch(`${late}/c`, 'apply', cup('c', 'v1', { size }), { parameters: { fieldManager } });
  const change = (operation: Tree, subresource = ''): void => {
    expect(api.patch(`${definitions}/cups.example.com${subresource}`, 'json', [operation]).status).toBe(200);
    api.settle(50);
  };
  api.create(old, cup('c', 'v1beta1', { size: 'S' }));
  storeLate(api);
  change({ op: 'remove', path: '/spec/versions/1/schema/openAPIV3Schema/properties/spec/properties/handles/default' });
  change({ op: 'replace', path: '/spec/versions/0/served', value: false });
  expect(apply('other', 'M').status).toBe(409);
  expect(apply('other', 'S').status).toBe(200);
  change({ op: 'replace', path: '/status/storedVersions', value: ['v1'] }, '/status');
  change({ op: 'remove', path: '/spec/versions/0' });
  expect(apply('other', 'S').body.message).toBe(
    'request to convert CR to an invalid group/version: example.com/v1beta1',
  );
  expect(api.patch(`${late}/c`, 'merge', { spec: { size: 'M' } }).body.metadata.managedFields).toBeUndefined();
});

test('an apply is validated before it is pruned, so null is refused', () => {
  const { body } = served().patch(`${old}/c`, 'apply', cup('c', 'v1beta1', { size: null }), {
    parameters: { fieldManager: 'me' },
  });
  expect(body.message).toContain('spec.size in body must be of type string: "null"');
});

test('an update in another version keeps the managers of the first one', () => {
  const api = served();
  api.create(late, cup('c', 'v1', { size: 'S' }));
  const { managedFields } = api.patch(`${old}/c`, 'merge', { metadata: { labels: { a: 'b' } } }).body.metadata;
  const versions = managedFields.map(({ apiVersion }: Tree) => apiVersion);
  expect(versions.toSorted()).toEqual(['example.com/v1', 'example.com/v1beta1']);
});

test('a scale without replicas cannot be read, and a patch must set them', () => {
  const api = served();
  api.create(old, cup('c', 'v1beta1', { size: 'S' }));
  const patch = (spec: Tree): string => api.patch(`${late}/c/scale`, 'merge', { spec }).body.message;
  expect(api.get(`${late}/c/scale`).body.message).toContain('the spec replicas field ".spec.handles" does not exist');
  expect(patch({})).toBe('the spec replicas field ".spec.handles" cannot be empty');
  expect(patch({ replicas: -1 })).toContain('.spec.handles: Invalid value: -1: should be a non-negative integer');
  expect(api.get(`${old}/c/scale`).body.message).toBe('cups.example.com "c" not found');
});

test('a name that an object in deletion still has is refused with that reason', () => {
  const api = served();
  const body = { ...cup('c', 'v1beta1', {}), metadata: { name: 'c', finalizers: ['keep'] } };
  api.create(old, body);
  api.delete(`${old}/c`);
  expect(api.create(old, body).body.message).toBe('object is being deleted: cups.example.com "c" already exists');
});

test('the deletion of a client stores the object in the current version, so the next write changes nothing', () => {
  const api = served();
  api.create(old, { ...cup('c', 'v1beta1', { size: 'S' }), metadata: { name: 'c', finalizers: ['example.com/keep'] } });
  const path = '/spec/versions/1/schema/openAPIV3Schema/properties/spec/properties/handles/default';
  api.patch(`${definitions}/cups.example.com`, 'json', [{ op: 'remove', path }]);
  storeLate(api);
  const credentials = { type: 'certificate', user: 'admin', groups: ['system:masters'] } as const;
  const { resourceVersion } = api.delete(`${late}/c`, { credentials }).body.metadata;
  expect(api.patch(`${late}/c`, 'merge', {}).body.metadata.resourceVersion).toBe(resourceVersion);
});

test('a deletion in another version keeps the fields that this version does not have', () => {
  const api = served();
  const metadata = { name: 'c', finalizers: ['example.com/keep'] };
  api.create(old, { ...cup('c', 'v1beta1', { legacy: 'kept' }), metadata });
  api.delete(`${late}/c`, { credentials: { type: 'certificate', user: 'admin', groups: ['system:masters'] } });
  expect(api.get(`${old}/c`).body).toMatchObject({
    metadata: { deletionGracePeriodSeconds: 0 },
    spec: { legacy: 'kept' },
  });
});
