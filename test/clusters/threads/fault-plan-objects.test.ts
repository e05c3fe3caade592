/** Fault plans as objects of the API, for clients in any language. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';

const planOf = (name: string, ...steps: readonly object[]) => ({
  apiVersion: 'threemaster.dev/v1',
  kind: 'FaultPlan',
  metadata: { name },
  spec: { steps },
});
let dataDirectory: string;
beforeAll(async () => {
  dataDirectory = await mkdtemp(join(tmpdir(), 'threemaster-plans-'));
});
afterAll(() => rm(dataDirectory, { recursive: true, force: true }));

test('a plan runs once it is created, ends when it is deleted, and does not outlive the cluster', async () => {
  const options = { nodes: 2, dataDirectory };
  {
    await using cluster = await Cluster.start({ ...options, serveFaultPlans: true });
    const { api } = cluster;
    await api.patch('node/node-1', { metadata: { labels: { zone: 'a' } } });
    await api.create(planOf('short', { kill: 'every node with zone=a', for: '200ms' }));
    const { status } = await cluster.waitFor('faultplan/short', 'Succeeded');
    expect(status).toMatchObject({ faults: [{ step: 0, fault: 'kill', targets: ['node-1'] }] });

    await api.create(planOf('hour', { pause: 'node-0', for: '1h' }));
    const state = async () => {
      const node = (await cluster.status()).nodes.find(({ name }) => name === 'node-0');
      return node?.parts[0]?.state;
    };
    await expect.poll(state, { timeout: 10_000 }).toBe('paused');
    await api.delete('faultplan/hour');
    await expect.poll(state, { timeout: 10_000 }).toBe('running');

    await expect(api.create(planOf('wrong', { kill: 'leader' }))).rejects.toThrow(
      'spec.steps[0].for: Invalid value: expected a duration such as 500ms, 3s or 1m, not nothing',
    );
    await api.create(planOf('nobody', { kill: 'node-7', for: '1s' }));
    const refused = await cluster.waitFor('faultplan/nobody', 'Finished');
    expect(JSON.stringify(refused.status)).toContain('expected a member of the cluster');

    await api.create(planOf('cut', { pause: 'node-1', for: '1h' }));
    await cluster.waitFor(
      'faultplan/cut',
      ({ status: { faults = [] } = {} }: { status?: { faults?: unknown[] } }) => faults.length > 0,
    );
  }
  {
    await using cluster = await Cluster.start({ ...options, serveFaultPlans: true });
    const cut = await cluster.waitFor('faultplan/cut', 'Finished');
    expect(cut.status).toMatchObject({ conditions: [{ reason: 'Aborted' }, { status: 'False' }] });
  }
  await using cluster = await Cluster.start(options);
  await expect(cluster.api.list('faultplans')).rejects.toThrow(/faultplans/);
});
