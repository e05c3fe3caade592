/** The processes and threads that a `worker` module starts belong to its pod. */
import { readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { has } from '../../support/needs.ts';
import { podLog } from '../../support/pod-log.ts';

const image = new URL('../../support/fixtures/parent.cjs', import.meta.url).href;
const patience = { timeout: 20_000 };
const states = { running: /\) [RS] /, stopped: /\) T /, dead: /\) Z |^$/ };

/** Resolves with a function that waits for a state of the pod's child process. */
async function startParent(cluster: Cluster, name: string, nodeName: string) {
  const spec = { nodeName, restartPolicy: 'Never', containers: [{ name, image }] };
  await cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec });
  await expect.poll(() => podLog(cluster, name), patience).toMatch(/^\d+\n/);
  const file = `/proc/${Number(await podLog(cluster, name))}/stat`;
  return (state: RegExp) => expect.poll(() => readFile(file, 'utf8').catch(() => ''), patience).toMatch(state);
}

test.runIf(has('linux'))('children pause and end with their pod, and faults say what they miss', async () => {
  await using cluster = await Cluster.start({ masters: 1, nodes: 2, nodesPerThread: 1, runtime: 'worker' });
  const ofPod = await startParent(cluster, 'a', 'node-0');
  const ofNode = await startParent(cluster, 'b', 'node-1');
  const ofCluster = await startParent(cluster, 'c', 'node-0');
  await cluster.pause('pod/a');
  await ofPod(states.stopped);
  await cluster.resume('pod/a');
  await ofPod(states.running);
  const steps = [
    { pause: 'pod/a', for: '100ms' },
    { at: '100ms', isolate: 'pod/a', for: '100ms' },
  ];
  expect((await cluster.faults.run({ steps })).faults).toMatchObject([
    { prevented: null, missed: expect.stringContaining('keep running') },
    { prevented: null, missed: expect.stringContaining('stay connected') },
  ]);
  await cluster.kill('pod/a');
  await ofPod(states.dead);
  await cluster.kill('node-1');
  await ofNode(states.dead);
  await ofCluster(states.running);
  await cluster.stop();
  await ofCluster(states.dead);
});
