/** Published clients work unmodified. PUBLISHED is as in ../published.slow.test.ts. */
import { readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { stress } from '../../../src/lab.ts';
import { temporaryProject } from '../../platform/io/user-modules/projects.ts';
import { installedRedis } from '../../support/installed-redis.ts';

const installed = process.env['PUBLISHED'];
const source = `import assert from 'node:assert/strict';
  import { deploy } from '${new URL('store.mjs', import.meta.url)}';
  import { useClients } from './clients.mjs';
  const expected = 'ioredis 1\\nredis pushed\\nbullmq 42\\n';
  let host, calls = 0;
  export default {
    masters: 1, nodes: 1, runtime: 'worker', seconds: 1, settleMs: 2000,
    async setup(cluster) {
      [host] = await deploy(cluster);
      const spec = { restartPolicy: 'Never', containers: [{ name: 'clients', image: 'clients' }] };
      await cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'clients' }, spec });
      await cluster.waitFor('pod/clients', ({ status }) => ['Succeeded', 'Failed'].includes(status?.phase));
      assert.equal(await cluster.podLog('pod/clients'), expected);
    },
    workloads: [{ rate: 2, run: async () => assert.equal(await useClients(host, 'test-' + ++calls), expected) }],
  };`;

test.runIf(installed && installedRedis).for([true, false])(
  'ioredis, redis and BullMQ work in a pod and in the test. Simulated: %s',
  { timeout: 600_000 },
  async (isSimulated) => {
    const clients = readFileSync(new URL('clients.mjs', import.meta.url), 'utf8');
    const folder = temporaryProject({ 'clients.mjs': clients, 'test.mjs': source });
    symlinkSync(join(installed, 'node_modules'), join(folder, 'node_modules'), 'junction');
    const images = { clients: join(folder, 'clients.mjs') };
    const verdict = await stress({
      module: join(folder, 'test.mjs'),
      images,
      ...(isSimulated && { simulated: { seed: 1 } }),
    });
    expect(verdict.outcome, verdict.text).toBe('ok');
    expect(verdict.workloads[0]?.outcomes.done?.count).toBeGreaterThan(0);
  },
);
