/** Faults reach the programs of `worker` and `process` pods, or say that they do not. */
import { fileURLToPath } from 'node:url';
import { describe } from 'vitest';
import { has } from '../../needs.ts';
import { tcpPeer, testPodConnections } from '../../pod-connections.ts';
import { prober, testPodFaults } from '../../pod-fault-table.ts';

describe.runIf(has('loopbackNetwork'))('with the runtime worker', () => {
  testPodFaults('worker', async () => ({ container: { image: prober.href } }), { nodesPerThread: 1 });
  testPodConnections('worker', async () => ({ container: { image: tcpPeer.href } }), {});
});

describe.runIf(has('loopbackNetwork'))('with the runtime process', () => {
  const container = { image: 'node', command: [process.execPath, fileURLToPath(prober)] };
  testPodFaults('process', async () => ({ container }), { nodesPerThread: 2 });
});
