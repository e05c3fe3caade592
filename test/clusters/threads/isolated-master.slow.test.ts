/**
 * If a master is cut off, its watch clients are disconnected. Otherwise their watches would never report a change
 * again.
 */
import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:https';
import { expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';

async function watchConfigMaps({ access }: Cluster): Promise<IncomingMessage> {
  const { url, authority: ca, token } = access;
  const headers = { Authorization: `Bearer ${token}` };
  const call = request(`${url}/api/v1/configmaps?watch=true`, { ca, headers }).end();
  // A reset is how it is told.
  call.on('error', () => {});
  const [response] = (await once(call, 'response')) as [IncomingMessage];
  return response.on('error', () => {});
}

test('a watch through a master that is cut off breaks, and the next one sees what happens', async () => {
  await using cluster = await Cluster.start({ masters: 3, nodes: 0 });
  const leader = await cluster.leader();
  const watch = await watchConfigMaps(cluster);
  const broken = new Promise((resolve) => {
    watch.on('close', resolve).resume();
  });
  await cluster.isolate(leader.name);
  await broken;
  const next = await watchConfigMaps(cluster);
  await cluster.api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'news' } });
  let told = '';
  for await (const part of next) {
    told += part;
    if (told.includes('"news"')) break;
  }
  expect(told).toContain('"news"');
});
