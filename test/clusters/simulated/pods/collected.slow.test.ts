/** A search has hundreds of runs, so a pod in simulation must leave nothing that keeps its run in memory. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { queryObjects } from 'node:v8';
import { expect, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import { Universe } from '../../../../src/runtime/sim/universe.ts';
import { podLog } from '../../../support/pod-log.ts';

const images = { busy: new URL('busy-service.mjs', import.meta.url).href };

async function run(seed: number) {
  await using cluster = await Cluster.start({ nodes: 1, runtime: 'worker', images, simulated: { seed } });
  const spec = { containers: [{ name: 'busy', image: 'busy' }] };
  await cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'busy' }, spec });
  await cluster.sleep(1_000);
  await cluster.kill('pod/busy');
  await cluster.sleep(1_000);
  expect(await podLog(cluster, 'busy')).toContain('served');
}

test('open connections and an endless top-level await end with their simulation', async () => {
  await run(1);
  const before = queryObjects(Universe);
  for (const seed of [2, 3, 4, 5]) await run(seed);
  // Caches can refer to the latest run.
  await expect.poll(() => queryObjects(Universe), { timeout: 20_000 }).toBeLessThanOrEqual(before + 1);
});

test('the end of a pod does not touch the memory of a server that has been collected', async () => {
  const program = `import { Cluster } from 'threemaster';
    const images = { closing: ${JSON.stringify(new URL('closed-server.mjs', import.meta.url))} };
    const cluster = await Cluster.start({ nodes: 1, runtime: 'worker', images, simulated: { seed: 1 } });
    const spec = { containers: [{ name: 'main', image: 'closing' }] };
    await cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'closing' }, spec });
    await cluster.sleep(60_000);
    for (let round = 0; round < 3; round += 1) await gc({ type: 'major', execution: 'async' });
    console.log(Math.server.deref() === undefined ? 'collected' : 'alive');
    await cluster.stop();`;
  // With these, glibc overwrites all freed memory, so that its use crashes the process.
  const env = { ...process.env, MALLOC_PERTURB_: '165', GLIBC_TUNABLES: 'glibc.malloc.tcache_count=0' };
  const args = ['--expose-gc', '--input-type=module', '--eval', program];
  expect((await promisify(execFile)(process.execPath, args, { env })).stdout).toBe('collected\n');
});
