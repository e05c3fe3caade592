/**
 * If a master is cut off, its watch clients are disconnected. Otherwise their watches would never report a change
 * again.
 */
import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:https';
import { filter } from 'rxjs';
import { expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { memberOf } from '../../../src/runtime/actor/address.ts';

async function watchConfigMaps({ access }: Cluster): Promise<IncomingMessage> {
  const { url, authority: ca, token } = access;
  const headers = { Authorization: `Bearer ${token}` };
  const call = request(`${url}/api/v1/configmaps?watch=true`, { ca, headers }).end();
  // A reset is how it is told.
  call.on('error', () => {});
  const [response] = (await once(call, 'response')) as [IncomingMessage];
  return response.on('error', () => {});
}

/** Returns the master that serves the only watch. The load balancer prefers the leader, but can choose another. */
async function watchedMaster({ api, messages$ }: Cluster): Promise<string> {
  const events$ = messages$.pipe(filter(({ kind, to }) => kind === 'item' && to.endsWith('/gateway')));
  let master = '';
  const subscription = events$.subscribe(({ to }) => {
    master = memberOf(to);
  });
  const write = () => api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { generateName: 'probe-' } });
  await expect.poll(() => write().then(() => master)).not.toBe('');
  subscription.unsubscribe();
  return master;
}

test('a watch through a master that is cut off breaks, and the next one sees what happens', async () => {
  await using cluster = await Cluster.start({ masters: 3, nodes: 0 });
  const watch = await watchConfigMaps(cluster);
  const broken = new Promise((resolve) => {
    watch.on('close', resolve).resume();
  });
  await cluster.isolate(await watchedMaster(cluster));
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
