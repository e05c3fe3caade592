/** The replicas of a value must agree when all faults have ended. */
import assert from 'node:assert/strict';
import type { LabTest, OwnWorkload } from 'threemaster/lab';
import replica from './replica.ts';

export function replicas(hasBug: boolean): LabTest {
  const names = ['replica-0', 'replica-1', 'replica-2'];
  const write: OwnWorkload = ({ cluster, random }) =>
    cluster.actor<typeof replica>(random.pick(names)).ask('write', `value-${random.uint32()}`, { timeoutMs: 300 });
  return {
    nodes: 0,
    controllers: [],
    scheduler: false,
    async setup(cluster) {
      for (const name of names)
        await cluster.spawn(name, replica, { args: { peers: names.filter((peer) => peer !== name), hasBug } });
    },
    workloads: [{ run: write, rate: 5 }],
    settleMs: 3_000,
    async check(cluster) {
      const values = await Promise.all(names.map((name) => cluster.actor<typeof replica>(name).ask('read')));
      assert(new Set(values).size === 1, `the replicas have ${values.join(', ')}`);
    },
  };
}

export default replicas(true);
