/**
 * All ways to write all parts of an object, for every form of its body: complete, from a cache without managedFields,
 * and almost empty. The content of the cache is frozen, so code that changes it in place causes an exception, and the
 * response is a 500.
 */
import { expect, test } from 'vitest';
import { builtInRegistry } from '../../../src/kubernetes/kinds/registry.ts';
import { type Answer, Harness, type Tree } from './harness.ts';
import { definition, type Seed, seeds } from './seeds.ts';

const registry = builtInRegistry();
const patchTypes = ['merge', 'strategic', 'json', 'apply'] as const;
/** Of a custom kind, which is in no registry. */
const customParts = ['status', 'scale'];

function preparedFor({ group, resource, isNamespaced, tree }: Seed): { api: Harness; path: string; kind: Tree } {
  const api = new Harness();
  if (group === 'stable.example.com') api.create('apiextensions.k8s.io/v1/-/customresourcedefinitions', definition);
  api.create('core/v1/default/serviceaccounts', { metadata: { name: 'default' } });
  api.settle(1_000);
  const collection = `${group || 'core'}/v1/${isNamespaced ? 'default' : '-'}/${resource}`;
  const kind = { apiVersion: group === '' ? 'v1' : `${group}/v1`, kind: kindOf(group, resource) };
  expect(api.create(collection, { ...kind, ...tree }).status).toBe(201);
  return { api, path: `${collection}/x`, kind };
}

function kindOf(group: string, resource: string): string {
  return registry.resource({ group, version: 'v1', resource })?.kind ?? 'CronTab';
}

function without(tree: Tree, ...names: readonly string[]): Tree {
  return Object.fromEntries(Object.entries(tree).filter(([name]) => !names.includes(name)));
}

/** `stored`: the object, or the part of it, as it is read. */
function formsOf(stored: Tree, kind: Tree): readonly Tree[] {
  const metadata = { name: 'x' };
  const lean = without(stored.metadata, 'managedFields', 'resourceVersion');
  return [
    stored,
    { ...stored, metadata: without(stored.metadata, 'resourceVersion') },
    { ...stored, metadata: lean },
    { ...stored, metadata: { ...lean, managedFields: [{}] } },
    { ...stored, metadata, status: { replicas: 1, conditions: [] } },
    { ...kind, metadata },
    { ...kind, metadata, status: {} },
    { ...kind, metadata, status: null, spec: null },
    { ...kind, metadata: { ...metadata, labels: { a: 'b' }, finalizers: ['example.com/f'] }, spec: { replicas: 2 } },
  ];
}

function asPatch(type: (typeof patchTypes)[number], form: Tree): Tree {
  if (type !== 'json') return form;
  const names = Object.keys(form).filter((name) => name !== 'metadata');
  const replaced = names.map((name) => ({ op: 'add', path: `/${name}`, value: form[name] }));
  return [...replaced, { op: 'add', path: '/metadata/managedFields', value: form.metadata.managedFields ?? null }];
}

test.each(seeds)('no request body causes an internal error in a write of $group/$resource', (seed) => {
  const { api, path, kind } = preparedFor(seed);
  const subresources = registry.resource(seed)?.subresources.map(({ name }) => name) ?? customParts;
  const parts = ['', ...subresources.filter((name) => !/proxy|exec|attach|portforward|log|eviction/.test(name))];
  const statuses = new Set<number>();
  const check = (response: Answer, shown: string): void => {
    statuses.add(response.status);
    expect(response.status, `${shown}: ${JSON.stringify(response.body)}`).not.toBe(500);
  };
  for (const part of parts) {
    const place = part === '' ? path : `${path}/${part}`;
    const stored = api.get(place).body;
    const partKind = stored.kind === 'Scale' ? { apiVersion: 'autoscaling/v1', kind: 'Scale' } : kind;
    for (const form of formsOf(stored.metadata === undefined ? { metadata: {} } : stored, partKind)) {
      check(api.update(place, form), `update ${place} ${JSON.stringify(form)}`);
      for (const type of patchTypes) {
        const parameters = type === 'apply' ? { fieldManager: 'test', force: 'true' } : {};
        const body = asPatch(type, form);
        check(api.patch(place, type, body, { parameters }), `${type} ${place} ${JSON.stringify(body)}`);
      }
    }
  }
  expect([...statuses]).toContain(200);
});

test('a pod with pod-level resources and no containers is rejected with a message', () => {
  const api = new Harness();
  api.create('core/v1/default/serviceaccounts', { metadata: { name: 'default' } });
  const body = { metadata: { name: 'x' }, spec: { resources: { limits: { cpu: '1' } } } };
  const response = api.create('core/v1/default/pods', body);
  expect(response).toMatchObject({
    status: 422,
    body: { message: expect.stringContaining('spec.containers: Required') },
  });
});
