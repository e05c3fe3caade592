/** Orders of port events that real threads produce only rarely. */
import { once } from 'node:events';
import { MessageChannel } from 'node:worker_threads';
import { expect, onTestFinished, test } from 'vitest';
import { ThreadWorld } from '../../../src/platform/threads/thread-world.ts';

test('the process survives if a peer is unlinked while its port closes', async () => {
  const world = new ThreadWorld({ thread: 'own', clusterSeed: 1, roles: [], report: () => {} });
  onTestFinished(() => world.close());
  const [mesh, link] = [new MessageChannel(), new MessageChannel()];
  const posted = new Int32Array(new SharedArrayBuffer(4));
  await world.control().joinMesh({ port: mesh.port1, posted });
  link.port1.on('close', () => {
    mesh.port2.postMessage({ type: 'unlink', peer: 'other' });
    Atomics.add(posted, 0, 1);
  });
  world.connect('other', [], link.port1);
  expect(world.host.transport.peers()).toEqual(['other']);

  link.port2.close();
  await once(link.port1, 'close');
  expect(world.host.transport.peers()).toEqual([]);
});
