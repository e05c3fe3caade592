/** What pods in simulation can do with etcd's API. */
import { describe, expect, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import { stress } from '../../../../src/lab.ts';
import { testPodEtcdView } from '../../../support/cases/pod-etcd-view.ts';

describe('etcd3 in a pod', () => testPodEtcdView({ simulated: { seed: 1 } }));

test("the lab's model of the store agrees with what a pod reads and deletes", async () => {
  const containers = [{ name: 'tenant', image: 'tenant', env: [{ name: 'LEASES', value: '1' }] }];
  const run = async ({ cluster }) => {
    await cluster.apply({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: 'a' },
      spec: { restartPolicy: 'Never', containers },
    });
    await cluster.waitFor('pod/a', ({ status }) => status.phase === 'Succeeded');
  };
  const images = { tenant: 'test/support/fixtures/etcd-tenant.mjs' };
  const options = { masters: 1, nodes: 1, serveEtcd: true, runtime: 'worker', images, simulated: { seed: 1 } } as const;
  const verdict = await stress({ ...options, seconds: 3, workloads: [{ run, rate: 2 }] });
  expect(verdict.outcome, verdict.text).toBe('ok');
});

test('a promotion that the cluster has missed is noticed when it next looks at its masters', async () => {
  await using cluster = await Cluster.start({ masters: 2, learners: 1, kubernetes: false, simulated: { seed: 1 } });
  await cluster.store.put('key', 'value');
  await cluster.store.request({ type: 'memberPromote', replica: 2 as never }, 'members');
  expect(cluster.inspection.roster.voters()).toEqual(['master-0']);
  await cluster.addMaster({ learner: true });
  await cluster.sleep(2_000);
  expect(cluster.inspection.roster.voters()).toEqual(['master-0', 'master-1']);
});

test('a missed promotion is noticed even if no replica replies at first', async () => {
  await using cluster = await Cluster.start({ masters: 2, learners: 1, kubernetes: false, simulated: { seed: 1 } });
  await cluster.store.put('key', 'value');
  await cluster.store.request({ type: 'memberPromote', replica: 2 as never }, 'members');
  await cluster.addMaster({ learner: true });
  for (const name of cluster.masters()) await cluster.pause(name);
  await cluster.sleep(1_500);
  for (const name of cluster.masters()) await cluster.resume(name);
  await cluster.sleep(10_000);
  expect(cluster.inspection.roster.voters()).toEqual(['master-0', 'master-1']);
});
