/** `why` answers for objects of any shape, with any owners, and right after a fault has ended. */
import { expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';

const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
const type = { apiVersion: 'example.com/v1', kind: 'Job' };

/** Starts a cluster with a custom resource that has the name of a built-in one, and no schema. */
async function start(masters = 1): Promise<Cluster> {
  const cluster = await Cluster.start({ masters, nodes: 0, controllers: [], simulated: { seed: 1 } });
  await cluster.apply({
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: 'jobs.example.com' },
    spec: {
      group: 'example.com',
      scope: 'Namespaced',
      names: { plural: 'jobs', kind: 'Job' },
      versions: [{ name: 'v1', served: true, storage: true, schema }],
    },
  });
  return cluster;
}

test('fields with unusual types are ignored', async () => {
  await using cluster = await start();
  await cluster.api.create({ ...type, metadata: { name: 'a' } });
  const shapes = [null, true, [null], { toString: 1 }].flatMap((odd) => [
    { spec: odd, status: odd },
    { spec: { replicas: odd }, status: { phase: odd, conditions: odd } },
    { spec: { replicas: 1 }, status: { readyReplicas: odd, conditions: [odd, { type: odd, status: odd }] } },
    { status: { conditions: [{ type: 'Failed', status: 'True', reason: odd, message: odd }] } },
  ]);
  for (const shape of shapes) {
    const { metadata } = await cluster.api.get('jobs.example.com/a');
    await cluster.api.update({ ...type, metadata, ...shape });
    const { text } = await cluster.why('jobs.example.com/a');
    expect(text).toMatch(/^job\/a (exists|has 0 of 1 ready replicas|has failed: Failed is True)[.:]/);
  }
});

test.each([1, 2, 40])('owners can form a cycle of %i', async (length) => {
  await using cluster = await start();
  let ownerReferences: { apiVersion: string; kind: string; name: string; uid: string }[] = [];
  for (let index = 0; index < length; index += 1) {
    const name = `a${index}`;
    const { metadata } = await cluster.api.create({ ...type, metadata: { name, ownerReferences } });
    ownerReferences = [{ ...type, name, uid: metadata.uid ?? '' }];
  }
  await cluster.api.patch('jobs.example.com/a0', { metadata: { ownerReferences } });
  expect((await cluster.why('jobs.example.com/a0')).text).toMatch(/^job\/a0 exists/);
});

test('a cluster that is ready after a partition has a store at each master', async () => {
  await using cluster = await start(3);
  await cluster.isolate('master-0');
  await cluster.sleep(5_000);
  await cluster.heal();
  await cluster.ready();
  expect((await cluster.why('namespace/default')).cause).toBeNull();
});
