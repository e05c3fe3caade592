/** Life-cycle calls that overlap on threads, where a start or a kill takes time. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { runLifecycle } from '../scenarios/lifecycle/run.ts';

const bare = { masters: 1, nodes: 0, controllers: [], scheduler: false } as const;

test('generated calls that a stop interrupts take effect or are refused', async () => {
  expect((await runLifecycle(4, () => {}, {})).violations).toEqual([]);
});

test('a part of a paused thread can be restarted, and the thread resumed afterwards', async () => {
  await using cluster = await Cluster.start({ ...bare, threadsPerMaster: 1 });
  await cluster.pause('master-0');
  await Promise.all([cluster.restart('master-0/apiserver'), cluster.resume('master-0')]);
  await cluster.ready();
  expect((await cluster.status()).problems).toEqual([]);
});

test('no timer or thread of a pending call keeps the process alive after the stop', async () => {
  const program = `
    import { Cluster } from 'threemaster';
    const cluster = await Cluster.start({ ...${JSON.stringify(bare)}, nodes: 2, apiServer: { shutdownDelayMs: 600_000 } });
    await cluster.pause('node-1', { forMs: 3_600_000 });
    const calls = Promise.allSettled([
      cluster.restart('master-0/apiserver', { graceful: true }),
      cluster.faults.run({ steps: [{ drain: 'node-0', for: '1h' }] }),
      cluster.restart('node-0'),
      cluster.addNode(),
    ]);
    await cluster.stop();
    console.log((await calls).map(({ reason }) => reason?.name ?? 'resolved').join(' '));`;
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', program], {
    timeout: 100_000,
  });
  expect(stdout.trim()).toBe('ClusterOptionsError resolved ClusterOptionsError ClusterOptionsError');
});
