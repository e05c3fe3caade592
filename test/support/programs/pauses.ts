/**
 * A process that is frozen, for example together with its machine or container, continues as if no time had passed. It
 * elects no leader, gives up no node, and keeps its locks. `PAUSES_MS` contains the length of each pause.
 */

import { deepEqual, equal } from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { Cluster } from 'threemaster';
import { has } from '../needs.ts';

interface Node {
  readonly status: { readonly conditions?: readonly { readonly type: string; readonly status: string }[] };
}

const pausesMs = (process.env['PAUSES_MS'] ?? '200,500,1000,2500,6000').split(',').map(Number);

await using cluster = await Cluster.start({ masters: 3, nodes: 2 });
await cluster.apply(
  '{ apiVersion: v1, kind: Pod, metadata: { name: bare }, spec: { containers: [{ name: main, image: web }] } }',
);
const { metadata } = await cluster.waitFor('pod/bare', 'Ready');
await using lock = await cluster.acquireLock('mine', { ttlSeconds: 1 });
let isLost = false;
lock.lost$.subscribe(() => {
  isLost = true;
});
const notReady: unknown[] = [];
cluster.api.watch('nodes').subscribe(({ type: change, object }) => {
  if (change === 'BOOKMARK') return;
  const { conditions = [] } = (object as unknown as Node).status;
  if (conditions.some(({ type, status }) => type === 'Ready' && status !== 'True')) notReady.push(object.metadata.name);
});
/** On a busy machine, a replica that answers too late is missing from the statuses. */
async function terms(): Promise<readonly number[]> {
  const statuses = await cluster.storeStatuses();
  return statuses.length === 3 ? statuses.map(({ term }) => term) : terms();
}
const before = await terms();

// Windows has no such signal.
for (const pauseMs of !has('signals') ? [] : pausesMs) {
  const script = `kill -STOP ${process.pid}; sleep ${pauseMs / 1_000}; kill -CONT ${process.pid}`;
  await once(spawn('sh', ['-c', script], { stdio: 'ignore' }), 'exit');
  await cluster.store.put('key', String(pauseMs));
  // Longer than any lease, and than a node may be silent: whatever follows from the pause has followed by then.
  await cluster.sleep(pausesMs.length > 10 ? 500 : 2_000);
  deepEqual(await terms(), before, `no election after ${pauseMs} ms`);
}
deepEqual({ isLost, notReady }, { isLost: false, notReady: [] });
equal((await cluster.api.get('pod/bare')).metadata.uid, metadata.uid);
