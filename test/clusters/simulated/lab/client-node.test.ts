/**
 * Programs with @kubernetes/client-node, in both major versions, work with a simulated cluster: without sockets, and
 * with the same run for the same seed.
 */
import * as clientNode2 from '@kubernetes/client-node';
import * as clientNode1 from 'client-node-1';
import { expect, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import { clientNodeConfig } from '../../../../src/lab.ts';

/** Runs a small controller that copies ConfigMaps; returns what it saw and the digest of the run. */
async function copyNotes(client: typeof clientNode2): Promise<{ seen: string[]; hash: string | null }> {
  await using cluster = await Cluster.start({ nodes: 0, controllers: [], simulated: { seed: 5 } });
  const config = clientNodeConfig(cluster, client.KubeConfig);
  const core = config.makeApiClient(client.CoreV1Api);
  const seen: string[] = [];
  const informer = client.makeInformer(config, '/api/v1/namespaces/default/configmaps', () =>
    core.listNamespacedConfigMap({ namespace: 'default' }),
  );
  informer.on('add', async ({ metadata, data }) => {
    seen.push(`${metadata?.name} after ${Math.round(cluster.nowMs() / 1_000)} s`);
    if (metadata?.name?.startsWith('copy-') === true) return;
    await core.createNamespacedConfigMap({
      namespace: 'default',
      body: { metadata: { name: `copy-${metadata?.name}` }, data: data ?? {} },
    });
  });
  await informer.start();
  for (const name of ['a', 'b']) {
    await cluster.sleep(5_000);
    await cluster.api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data: { text: name } });
    await cluster.waitFor(`configmap/copy-${name}`, ({ data }: clientNode2.V1ConfigMap) => data?.['text'] === name);
  }
  await cluster.sleep(1_000);
  await informer.stop();
  return { seen, hash: cluster.traceHash() };
}

test.for([
  { version: '2.x', client: clientNode2 },
  { version: '1.x', client: clientNode1 as unknown as typeof clientNode2 },
])('an informer and an API class of client-node $version run on virtual time', async ({ client }) => {
  const first = await copyNotes(client);
  expect(first.seen.map((text) => text.split(' ')[0])).toEqual(['a', 'copy-a', 'b', 'copy-b']);
  expect(await copyNotes(client)).toEqual(first);
});

test('client-node reports failures as it does over a socket, and refuses what needs one', async () => {
  await using cluster = await Cluster.start({ nodes: 0, controllers: [], simulated: { seed: 5 } });
  const config = clientNodeConfig(cluster, clientNode2.KubeConfig);
  const core = config.makeApiClient(clientNode2.CoreV1Api);
  await expect(core.readNamespacedPod({ name: 'none', namespace: 'default' })).rejects.toMatchObject({ code: 404 });
  const exec = new clientNode2.Exec(config);
  await expect(exec.exec('default', 'web', 'main', 'ls', null, null, null, false)).rejects.toThrow('need a socket');
});
