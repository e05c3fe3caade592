/** With `dedicatedThreads`, a controller that never yields stops no other. */
import { Session } from 'node:inspector/promises';
import { expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { actorAt } from '../../support/actor-tree.ts';

/** Makes a worker thread of this process loop forever, by way of its debugger. */
async function spin(thread: string): Promise<Session> {
  const session = new Session();
  session.connect();
  const name = `require('node:worker_threads').workerData?.assignment?.thread`;
  const expression = `if (${name} === ${JSON.stringify(thread)}) setImmediate(() => { for (;;); })`;
  const params = { expression, includeCommandLineAPI: true };
  const message = JSON.stringify({ id: 1, method: 'Runtime.evaluate', params });
  session.on('NodeWorker.attachedToWorker', ({ params: { sessionId } }) => {
    void session.post('NodeWorker.sendMessageToWorker', { sessionId, message }).catch(() => {});
  });
  await session.post('NodeWorker.enable', { waitForDebuggerOnStart: false });
  return session;
}

test('a controller that spins stops no other, shows as unresponsive, and can be restarted', async () => {
  const controllers = ['deployment-controller', 'serviceaccount-controller'];
  await using cluster = await Cluster.start({
    masters: 1,
    nodes: 0,
    scheduler: false,
    controllers,
    dedicatedThreads: true,
  });
  const path = 'master-0/controllers/deployment-controller';
  const state = () => expect.poll(async () => (await actorAt(cluster, path))?.state, { timeout: 30_000 });
  await state().toBe('running');
  const session = await spin(path);
  await state().toBe('unresponsive');
  session.disconnect();
  const labels = { app: 'web' };
  const containers = [{ name: 'a', image: 'a' }];
  const web = { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } } };
  await cluster.apply([
    { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' }, spec: web },
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } },
  ]);
  await cluster.waitFor('serviceaccount/default', () => true, { namespace: 'shop' });
  expect(await cluster.api.list('replicasets')).toEqual([]);
  expect((await cluster.status()).problems).toContainEqual({
    description: `${path} is not responding`,
    remedy: 'Restart it',
    commands: [`restart ${path}`],
  });
  // This thread never takes its pause.
  await cluster.pause('cluster');
  await cluster.resume('cluster');
  await cluster.restart(path);
  await cluster.waitFor('deployment/web', 'Progressing');
  expect(await actorAt(cluster, path)).toMatchObject({ thread: path, restarts: 1 });
});
