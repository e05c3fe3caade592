/** Faults reach the programs in Linux containers, or say that they do not. */
import { readFileSync } from 'node:fs';
import { describe } from 'vitest';
import { tcpPeer, testPodConnections } from '../../support/cases/pod-connections.ts';
import { prober, testPodFaults } from '../../support/cases/pod-fault-table.ts';
import { tcpModel, testTcpModel } from '../../support/cases/tcp-model.ts';
import { containerBlocker } from './container-blocker.ts';
import { busybox, ImageRoot } from './debian-images.ts';

describe.runIf(busybox !== undefined && containerBlocker() === null)('with the runtime containers', () => {
  async function containerOf(cluster, program = prober) {
    // Node.js is mounted, because packing it into the image would take longer than all tests.
    using root = new ImageRoot().program(process.execPath, '/node').write('node', '');
    root.write('prober.mjs', readFileSync(program, 'utf8'));
    const { image } = await cluster.pushImage('prober:v1', {
      directory: root.folder,
      entrypoint: ['/node', '/prober.mjs'],
    });
    const volumes = [{ name: 'node', hostPath: { path: process.execPath } }];
    return { container: { image, volumeMounts: [{ name: 'node', mountPath: '/node' }] }, spec: { volumes } };
  }
  testPodFaults('containers', containerOf, { registry: true, shareWithPods: [process.execPath] });
  if (process.env['SECOND_RUNS'] === 'yes') {
    testPodConnections('containers', (cluster) => containerOf(cluster, tcpPeer), {
      registry: true,
      shareWithPods: [process.execPath],
    });
    testTcpModel((cluster) => containerOf(cluster, tcpModel), {
      runtime: 'containers',
      registry: true,
      shareWithPods: [process.execPath],
    });
  }
});
