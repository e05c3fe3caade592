/** The automatic APIServices: one for each group version that the API servers serve themselves. */
import { expect, test } from 'vitest';
import { Harness, type Tree } from './harness.ts';

const path = 'apiregistration.k8s.io/v1/-/apiservices';
const definitions = 'apiextensions.k8s.io/v1/-/customresourcedefinitions';

const version = (name: string, isServed = true, isStored = false): object => ({
  name,
  served: isServed,
  storage: isStored,
  schema: { openAPIV3Schema: { type: 'object' } },
});
const lamps = {
  metadata: { name: 'lamps.example.com' },
  spec: {
    group: 'example.com',
    scope: 'Namespaced',
    names: { plural: 'lamps', kind: 'Lamp' },
    versions: [version('v1', true, true), version('v1beta1')],
  },
};
const isAvailable = (object: Tree): boolean =>
  object.status.conditions.some((each: Tree) => each.type === 'Available' && each.status === 'True');

test('each version of a built-in group has an APIService that is available', () => {
  const harness = new Harness();
  harness.settle(200);
  const { items } = harness.list(path).body;
  const names = items.map((item: Tree) => item.metadata.name);
  expect(names).toEqual(expect.arrayContaining(['v1.', 'v1.apps', 'v2.autoscaling', 'v1beta1.metrics.k8s.io']));
  expect(names).not.toContain('v1.apiregistration.k8s.io');
  expect(items.every(isAvailable)).toBe(true);
  expect(items.find((item: Tree) => item.metadata.name === 'v1.').spec).toEqual({
    version: 'v1',
    groupPriorityMinimum: 18_000,
    versionPriority: 1,
  });
});

test('APIServices of custom groups follow the served versions', () => {
  const harness = new Harness();
  harness.settle(200);
  const custom = (): readonly string[] =>
    harness
      .list(path)
      .body.items.map((item: Tree) => item.metadata.name)
      .filter((name: string) => name.endsWith('example.com'));
  harness.create(definitions, lamps);
  harness.settle(1_000);
  expect(custom()).toEqual(['v1.example.com', 'v1beta1.example.com']);
  expect(isAvailable(harness.get(`${path}/v1.example.com`).body)).toBe(true);
  harness.patch(`${definitions}/lamps.example.com`, 'merge', {
    spec: { versions: [version('v1', true, true), version('v1beta1', false)] },
  });
  harness.settle(1_000);
  expect(custom()).toEqual(['v1.example.com']);
  harness.delete(`${definitions}/lamps.example.com`);
  harness.settle(1_000);
  expect(custom()).toEqual([]);
});

test('an APIService must be named after its version and group', () => {
  const harness = new Harness();
  const made = harness.create(path, {
    metadata: { name: 'v1.other' },
    spec: { group: 'example.com', version: 'v1', groupPriorityMinimum: 100, versionPriority: 100 },
  });
  expect(made.body.message).toContain('must be `spec.version+"."+spec.group`: "v1.example.com"');
});
