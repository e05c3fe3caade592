/** Faults reach the programs of `worker` and `process` pods, or say that they do not. */
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { tcpPeer, testPodConnections } from '../../support/cases/pod-connections.ts';
import { prober, testPodFaults } from '../../support/cases/pod-fault-table.ts';
import { has } from '../../support/needs.ts';

describe.runIf(has('loopbackNetwork'))('with the runtime worker', () => {
  testPodFaults('worker', async () => ({ container: { image: prober.href } }), { nodesPerThread: 1 });
  testPodConnections('worker', async () => ({ container: { image: tcpPeer.href } }), {});

  test('a pause is in force although its pod has not yet taken an earlier fault', async () => {
    const images = { slow: new URL('./long-turns.mjs', import.meta.url) };
    await using cluster = await Cluster.start({ masters: 1, nodes: 2, runtime: 'worker', images });
    const spec = { nodeName: 'node-0', containers: [{ name: 'slow', image: 'slow' }] };
    await cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'slow' }, spec });
    await cluster.waitFor('pod/slow', 'Ready');
    for (let round = 0; round < 3; round += 1) {
      const faults = Promise.all([cluster.isolate('node-1'), cluster.pause('pod/slow')]);
      await expect(faults).resolves.toHaveLength(2);
      await Promise.all([cluster.resume('pod/slow'), cluster.heal()]);
    }
  });
});

describe.runIf(has('loopbackNetwork'))('with the runtime process', () => {
  const container = { image: 'node', command: [process.execPath, fileURLToPath(prober)] };
  testPodFaults('process', async () => ({ container }), { nodesPerThread: 2 });
});
