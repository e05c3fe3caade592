/** A log is whole, or its reader gets an error. The same tests run in simulation and on threads. */
import { expect, test } from 'vitest';
import { faultNames } from '../../../src/cluster/faults/core/kinds.ts';
import { Cluster, type ClusterOptions, FaultPlanError, type FaultStep } from '../../../src/index.ts';
import { cellsOf, faultTable } from './fault-table.ts';

export const hello = 'hello\n';
const silent = expect.stringMatching(/^StatusError: .*the kubelet of the pod does not respond$/);

/** Starts a cluster in which each node has a pod of the same name that has written a line. */
export async function withPods(nodes: number, options: ClusterOptions): Promise<Cluster> {
  const images = { hello: new URL('../fixtures/says-hello.mjs', import.meta.url) };
  const timing = { nodeGraceMs: 600_000 };
  const cluster = await Cluster.start({ masters: 1, nodes, runtime: 'worker', images, timing, ...options });
  const started = cluster.nodes().map(async (name) => {
    const spec = { nodeName: name, containers: [{ name: 'main', image: 'hello' }] };
    await cluster.api.create({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec });
    await cluster.waitFor(`pod/${name}`, 'Ready');
    while ((await cluster.podLog(name)) !== hello) await cluster.sleep(50);
  });
  await Promise.all(started);
  return cluster;
}

/** The faults that keep the log from the API server, by the part of the node that they hit. */
const silencing = {
  '': ['kill', 'pause', 'isolate', 'partition', 'drop'],
  '/kubelet': ['kill', 'pause', 'isolate', 'partition', 'drop'],
  '/runtime': ['kill', 'pause'],
};
/** A drain deletes the pod. */
const faults = faultNames.filter((fault) => faultTable[fault].subject === undefined && fault !== 'drain');

/** Defines a table of all faults, each on a node of its own. */
export function testNodeFaults(parts: readonly (keyof typeof silencing)[], options: ClusterOptions): void {
  const cases = parts.flatMap((part) => ['before', 'during'].map((time) => [part, time] as const));
  test.for(cases)(
    'podLog gives the log or blames the kubelet after a fault of node%s %s the call',
    async ([part, time]) => {
      await using cluster = await withPods(faults.length, options);
      /** Resolves when the fault is in force or was refused. */
      const inject = (step: FaultStep) =>
        new Promise((onFault, reject) => {
          const run = cluster.faults.run({ steps: [step] }, { onFault });
          run.then(onFault, (error) => (error instanceof FaultPlanError ? onFault(null) : reject(error)));
        });
      const outcomes = faults.map(async (fault, index) => {
        const node = `node-${index}`;
        const [cell] = cellsOf(fault, { node: [node + part, 'master-0'] });
        await cluster.api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: node } });
        if (time === 'before') await inject(cell.step('10m'));
        else await inject({ pause: `${node}/runtime`, for: '10m', until: `configmap/${node} is deleted` });
        // On threads, a busy machine must not make a kubelet look silent.
        const isPatient = options.simulated === undefined && !silencing[part].includes(fault);
        const reading = cluster.podLog(node, isPatient ? { timeoutMs: 60_000 } : {}).catch(String);
        if (time === 'during') {
          // By now, the API server has sent the head of its response.
          await cluster.sleep(1_000);
          await inject(cell.step('10m'));
          await cluster.api.delete(`configmap/${node}`);
        }
        return [fault, await reading];
      });
      const beganMs = cluster.nowMs();
      const expected = faults.map((fault) => [fault, silencing[part].includes(fault) ? silent : hello]);
      expect(await Promise.all(outcomes)).toEqual(expected);
      if (options.simulated !== undefined) expect(cluster.nowMs() - beganMs).toBeLessThan(8_000);
    },
  );
}
