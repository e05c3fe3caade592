/** A network fault that a test injects with a call is active until it is healed, as that of a plan is. */
import { describe, expect, test } from 'vitest';
import type { Cluster } from '../../../../src/index.ts';
import { stress } from '../../../../src/lab.ts';

const calls = {
  disturb: (cluster: Cluster) => cluster.disturb({ from: 'master-0', to: '*', except: ['main'], drop: 1 }),
  partition: (cluster: Cluster) => cluster.partition(['master-0'], ['master-1']),
  isolate: (cluster: Cluster) => cluster.isolate('master-0'),
};

/** The store of two masters has no majority while they are apart. */
function writeDuring(faults: (cluster: Cluster) => Promise<void>) {
  const run = ({ cluster }) => cluster.store.put('key', 'value', { timeoutMs: 1_000 });
  const workloads = [{ clients: 1, rate: 2, run }];
  return stress({ kubernetes: false, masters: 2, seconds: 2, simulated: { seed: 1 }, faults, workloads });
}

describe.for(Object.entries(calls))('%s', ([, inject]) => {
  test('leaves the recovery unknown if it is never healed', async () => {
    const { outcome, text } = await writeDuring((cluster) => cluster.sleep(1_000).then(() => inject(cluster)));
    expect(outcome, text).toBe('unknown');
    expect(text).toContain('a fault is still in force');
  });

  test('explains the errors until it is healed', async () => {
    const { outcome, text } = await writeDuring(async (cluster) => {
      await inject(cluster);
      await cluster.sleep(1_500);
      await cluster.heal();
    });
    expect(outcome, text).toBe('ok');
  });
});
