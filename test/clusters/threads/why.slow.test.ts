/**
 * Goal: `why` also names the cause in clusters on real threads. Method: the situations that
 * test/clusters/simulated/why.slow.test.ts prepares, one after another in one cluster. They use the same names, so the cluster
 * also remembers earlier objects with these names.
 */
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { checkTimes, explained } from '../../support/cases/why-checks.ts';
import { type Situation, situations } from '../../support/cases/why-situations.ts';

let cluster: Cluster;
const killed: string[] = [];

beforeAll(async () => {
  cluster = await Cluster.start({ masters: 3, nodes: 2 });
  cluster.events$.subscribe((event) => event.type === 'killed' && killed.push(event.name));
});

afterAll(() => cluster.stop());

/** Owners come before the objects that they would create again. */
const prepared = ['validatingwebhookconfigurations', 'resourcequotas', 'deployments', 'replicasets', 'pods'];

afterEach(async () => {
  const { api } = cluster;
  for (const name of killed.splice(0)) await cluster.restart(name);
  for (const node of cluster.nodes()) await api.patch(`node/${node}`, { spec: { taints: null, unschedulable: null } });
  await cluster.ready();
  const deleteAll = async (): Promise<number> => {
    let count = 0;
    for (const resource of prepared) {
      for (const { metadata } of await api.list(resource)) {
        count += 1;
        await api.delete(`${resource}/${metadata.name}`, { body: { gracePeriodSeconds: 0 } }).catch(() => {});
      }
    }
    return count;
  };
  await expect.poll(deleteAll).toBe(0);
});

test.each<Situation>(situations)('$name', async (situation) => {
  await situation.prepare(cluster);
  const why = await explained(cluster, situation);
  checkTimes(why);
  expect(why.steps.length).toBeGreaterThan(0);
});
