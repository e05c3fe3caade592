/** A log that breaks off does not look complete. */
import * as version2 from '@kubernetes/client-node';
import * as version1 from 'client-node-1';
import { expect, test } from 'vitest';
import { clientNodeConfig } from '../../../../src/lab.ts';
import { hello, testNodeFaults, withPods } from '../../../support/cases/broken-logs.ts';

const simulated = { seed: 1 };

testNodeFaults([''], { simulated });

test('with a timeout, podLog waits for the kubelet for that long', async () => {
  await using cluster = await withPods(1, { simulated });
  await cluster.member('node-0').pause({ forMs: 20_000 });
  await expect(cluster.podLog('node-0', { timeoutMs: 8_000 })).rejects.toThrow(
    'Timed out after 8000 ms waiting for the log of pod/node-0: the kubelet of the pod does not respond',
  );
  expect(await cluster.podLog('node-0', { timeoutMs: 15_000 })).toBe(hello);
});

test('podLog reads the log again if its API server dies', async () => {
  await using cluster = await withPods(1, { simulated });
  await cluster.member('node-0').pause({ forMs: 3_000 });
  const reading = cluster.podLog('node-0');
  await cluster.sleep(1_000);
  await cluster.faults.run({ steps: [{ kill: 'master-0/apiserver', for: '100ms' }] });
  expect(await reading).toBe(hello);
});

test('podLog rejects if the cluster stops meanwhile', async () => {
  const cluster = await withPods(1, { simulated });
  await cluster.pause('node-0');
  const reading = cluster.podLog('node-0').catch(String);
  await cluster.sleep(1_000);
  await cluster.stop();
  expect(await reading).toMatch(/^StatusError: .*the cluster has been stopped/);
});

test.for([
  [1, version1 as unknown as typeof version2],
  [2, version2],
] as const)('client-node %i gets an error if a log breaks off, unless it follows it', async ([, client]) => {
  await using cluster = await withPods(1, { simulated });
  const core = clientNodeConfig(cluster, client.KubeConfig).makeApiClient(client.CoreV1Api);
  const read = (follow: boolean) =>
    core.readNamespacedPodLog({ namespace: 'default', name: 'node-0', follow }).catch((error: unknown) => error);
  const [whole, followed] = [read(false), read(true)];
  await cluster.sleep(1_000);
  await cluster.pause('node-0');
  const broken = read(false);
  await cluster.sleep(1_000);
  await cluster.kill('node-0');
  await cluster.sleep(1_000);
  expect([await whole, await followed]).toEqual([hello, hello]);
  expect(await broken).toBeInstanceOf(Error);
});
