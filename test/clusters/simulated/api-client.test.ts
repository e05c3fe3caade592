/** `cluster.api` and `cluster.apply` in a whole cluster, as people who know kubectl use them. */

import { firstValueFrom } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';

const definition = (plural: string, kind: string) => ({
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: `${plural}.example.com` },
  spec: {
    group: 'example.com',
    scope: 'Namespaced',
    names: { plural, singular: kind.toLowerCase(), kind },
    versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }],
  },
});
const site = { apiVersion: 'example.com/v1', kind: 'Site', metadata: { name: 'shop' } };

describe('a kind can be used as soon as it is defined', () => {
  test('in one manifest, in two, and by its name', async () => {
    await using cluster = await Cluster.start({ masters: 3, nodes: 0, simulated: { seed: 1 } });
    await cluster.apply([definition('sites', 'Site'), site]);
    await cluster.apply(definition('walls', 'Wall'));
    expect(await cluster.api.list('walls.example.com')).toEqual([]);
    await cluster.api.create(definition('doors', 'Door'));
    await cluster.api.create({ ...site, kind: 'Door' });
    expect(await cluster.api.get('door/shop')).toMatchObject({ kind: 'Door' });
  });

  test('but not if its names are taken, or if it is not defined', async () => {
    await using cluster = await Cluster.start({ masters: 1, nodes: 0, simulated: { seed: 2 } });
    await cluster.apply([definition('sites', 'Site'), site]);
    const rival = definition('places', 'Site');
    await cluster.apply(rival);
    await cluster.waitFor(`crd/${rival.metadata.name}`, ({ status }) => status?.conditions?.length > 0);
    const beginMs = cluster.nowMs();
    await expect(cluster.api.list('places')).rejects.toThrow('doesn\'t have a resource type "places"');
    await expect(cluster.api.create({ ...site, kind: 'Wall' })).rejects.toThrow('no matches for kind "Wall"');
    expect(cluster.nowMs() - beginMs).toBeLessThan(1_000);
  });
});

test('events have the fields that kubectl shows', async () => {
  await using cluster = await Cluster.start({ masters: 1, nodes: 0, simulated: { seed: 1 } });
  await cluster.apply({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'a' },
    spec: { containers: [{ name: 'a', image: 'a' }] },
  });
  await cluster.sleep(2_000);
  const [event] = await cluster.api.list('events');
  expect(event).toMatchObject({ apiVersion: 'v1', involvedObject: { name: 'a' }, message: expect.any(String) });
});

test.each([1, 2, 3, 4])(
  'seed %i: while a leader dies, each name is created once, and the creator knows it',
  async (seed) => {
    await using cluster = await Cluster.start({ masters: 3, nodes: 0, simulated: { seed } });
    const running = cluster.faults.run({ steps: [{ at: '100ms', kill: 'leader', for: '1s' }] });
    const conflicts: string[] = [];
    for (let n = 0; n < 60; n += 1) {
      const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: `c-${n}` } };
      const outcomes = await Promise.allSettled([cluster.api.create(object), cluster.api.create(object)]);
      const created = outcomes.filter(({ status }) => status === 'fulfilled');
      expect(created).toHaveLength(1);
      for (const outcome of outcomes) if (outcome.status === 'rejected') conflicts.push(outcome.reason.status.reason);
    }
    expect(new Set(conflicts)).toEqual(new Set(['AlreadyExists']));
    await running;
  },
);

test('observed messages have a type, also those of threads that start later', async () => {
  await using cluster = await Cluster.start({ masters: 3, nodes: 0, simulated: { seed: 1 } });
  const seen = new Set<string>();
  const observing = cluster.messages$.subscribe(({ from, body }) => seen.add(`${from} ${body}`));
  await cluster.store.put('a', 'b');
  expect([...seen]).toContainEqual(expect.stringMatching(/^main\/\S+ \w+$/));
  await cluster.restart('master-1');
  await cluster.sleep(1_000);
  seen.clear();
  await cluster.sleep(1_000);
  expect([...seen]).toContainEqual(expect.stringMatching(/^master-1\/store \w+$/));
  observing.unsubscribe();
});

test('all calls take the same forms of names', async () => {
  await using cluster = await Cluster.start({ masters: 1, nodes: 0, simulated: { seed: 1 } });
  const { api } = cluster;
  const create = (name: string) =>
    api.create({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec: { containers: [{ name, image: 'a' }] } });
  await create('other');
  for (const reference of ['pod/web', 'pods/web', 'po/web', 'Pod/web', 'pods.v1./web']) {
    await create('web');
    const web = { metadata: { name: 'web' } };
    expect(await api.get(reference)).toMatchObject(web);
    expect(await api.list(reference)).toMatchObject([web]);
    expect((await firstValueFrom(api.watch(reference))).object).toMatchObject(web);
    await api.evict(reference);
  }
  await expect(api.evict('deployment/other')).rejects.toThrow('expected a pod');
  expect(await api.referenceOf('pods/')).toMatchObject({ apiVersion: 'v1', name: '' });
  await expect(api.delete('pod/')).rejects.toThrow('expected a reference');
  await api.evict('other');
  expect(await api.list('pods')).toEqual([]);
});
