/** Each public call ends at its deadline, with its error, whatever is wrong with the cluster; see test/support/cases/deadlines. */
import { expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { rows } from '../../support/cases/deadlines/calls.ts';
import { conditions, violations, violationsOfSignals } from '../../support/cases/deadlines/run.ts';

/** A look at paused masters takes 300 ms. */
const setting = { options: { simulated: { seed: 1 } }, toleranceMs: 350 };

test.each(conditions)('%s: each call ends as the deadline table specifies', async (condition) => {
  expect(await violations(rows, condition, setting)).toEqual([]);
});

test('a call through a load balancer gives the request only the time that the connection has left', async () => {
  await using cluster = await Cluster.start({ masters: 3, nodes: 0, loadBalancer: {}, simulated: { seed: 1 } });
  await cluster.disturb({ from: '*', to: 'balancer', delayMinMs: 900, delayMaxMs: 900 });
  for (const master of cluster.masters()) await cluster.pause(master);
  const startMs = cluster.nowMs();
  await expect(cluster.api.get('namespace/default', { timeoutMs: 1_000 })).rejects.toThrow();
  expect(cluster.nowMs() - startMs).toBeLessThan(1_050);
});

test('each call with options obeys an aborted signal, or says that it takes none', async () => {
  expect(await violationsOfSignals(rows, setting)).toEqual([]);
});

test('waits and calls with a timeout outlast the death of every master', async () => {
  await using cluster = await Cluster.start({ masters: 1, nodes: 0, simulated: { seed: 2 } });
  const { cluster: other } = cluster.inspection.openClient({});
  const schema = { openAPIV3Schema: { type: 'object' } };
  const versions = [{ name: 'v1', served: true, storage: true, schema }];
  const spec = { group: 'example.com', names: { kind: 'Lamp', plural: 'lamps' }, scope: 'Namespaced', versions };
  await other.apply([
    {
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: 'lamps.example.com' },
      spec,
    },
    { apiVersion: 'example.com/v1', kind: 'Lamp', metadata: { name: 'desk' } },
  ]);
  await cluster.kill('master-0');
  // A write that is sent before the death is known has an indeterminate outcome.
  await cluster.sleep(100);
  const calls = Promise.all([
    cluster.waitFor('lamp/desk', () => true),
    cluster.waitForDeleted('pod/none'),
    cluster.settled(),
    cluster.api.get('namespace/default', { timeoutMs: Infinity }),
    cluster.store.put('key', 'value', { timeoutMs: Infinity }),
  ]);
  await cluster.sleep(40_000);
  await cluster.restart('master-0');
  expect((await calls)[0].metadata.name).toBe('desk');
});
