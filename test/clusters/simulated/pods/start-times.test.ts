/** A process needs time to start. The cluster does not wait for it, but the waits of a test do. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import { replay, stress } from '../../../../src/lab.ts';
import { temporaryProject } from '../../../platform/io/user-modules/projects.ts';
import { server, service, whenListening, withImages } from './services.ts';

const images = () =>
  withImages({
    shop: server('', `console.log('loaded'); process.on('SIGTERM', () => setTimeout(process.exit, 3_000))`),
  });

function deployment(container: object, namespace = 'default') {
  const [ownService, { metadata, spec }] = service('shop', container);
  const own = { replicas: 2, selector: { matchLabels: metadata.labels }, template: { metadata, spec } };
  return [ownService, { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'shop', namespace }, spec: own }];
}

test.for(['waitFor', 'settled'])(
  'a pod without a probe is ready before it has started, and %s waits for both',
  async (wait) => {
    await using cluster = await Cluster.start({ ...images(), simulated: { seed: 1 } });
    await cluster.apply(service('shop'));
    while (!(await cluster.api.get('pod/shop')).status.containerStatuses?.[0].ready) await cluster.sleep(10);
    expect(await cluster.podLog('shop')).toBe('');
    await (wait === 'waitFor' ? cluster.waitFor('pod/shop', 'Ready') : cluster.settled());
    expect(await cluster.podLog('shop')).toBe('loaded\n');
  },
);

test.for([
  [{}, 'violated'],
  [whenListening, 'ok'],
] as const)('a rollout of %j is %s', async ([container, outcome]) => {
  const verdict = await stress({
    ...images(),
    simulated: { seed: 1 },
    seconds: 3,
    zeroDowntime: true,
    async setup(cluster) {
      await cluster.apply(deployment(container));
      await cluster.settled();
    },
    workloads: [{ run: () => fetch('http://shop', { headers: { connection: 'close' } }), rate: 50 }],
    faults: { steps: [{ at: '500ms', rollout: 'deployment/shop' }] },
  });
  expect(verdict.outcome, verdict.text).toBe(outcome);
});

test('a trace says that a pod has refused a connection because it was starting', async () => {
  const folder = temporaryProject({
    'test.mjs': `export default {
      ...${JSON.stringify(images())}, seconds: 3, zeroDowntime: true,
      setup: (cluster) => cluster.apply(${JSON.stringify(deployment({}))}).then(() => cluster.settled()),
      workloads: [{ run: () => fetch('http://shop', { headers: { connection: 'close' } }), rate: 50 }],
      faults: { steps: [{ at: '500ms', rollout: 'deployment/shop' }] },
    };`,
  });
  const failureFile = join(folder, 'failure.json');
  await stress({ module: join(folder, 'test.mjs'), simulated: { seed: 1 }, failureFile });
  using run = await replay(failureFile);
  expect(run.text).toMatch(/starts on.*refuses the connection.*because it did not listen yet.*readiness probe/s);
});

test('settled waits for the workloads of every namespace', async () => {
  await using cluster = await Cluster.start({ ...images(), simulated: { seed: 1 } });
  await cluster.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'other' } });
  await cluster.apply(deployment({ readinessProbe: { tcpSocket: { port: 81 } } }, 'other'));
  await expect(cluster.settled({ timeoutMs: 3_000 })).rejects.toThrow('deployment other/shop has');
});
