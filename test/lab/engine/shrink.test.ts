/** A fault plan that causes a violation is reduced to the necessary faults. */
import { expect, test } from 'vitest';
import { parseFaultPlan } from '../../../src/cluster/faults/core/parse-plan.ts';
import type { FaultPlan } from '../../../src/cluster/faults/core/plan.ts';
import { shrink } from '../../../src/lab/engine/shrink.ts';

const plan: FaultPlan = {
  steps: [
    { pause: 'node-0', for: '1s' },
    { name: 'cut', at: '2s', isolate: 'leader', for: '4s' },
    { drop: 'every node', chance: 0.5, for: '1s' },
    { after: 'cut', kill: 'leader', for: '500ms', times: 5, every: '1s' },
    { slowDisk: 'master-0', by: '20ms', for: '1s' },
  ],
};

test('steps are left out, repeated less often and shortened, as long as the plan fails', async () => {
  let tried = 0;
  // Fails if two kills follow a cut of at least a second.
  const smallest = await shrink(plan, (smaller) => {
    tried += 1;
    const { steps } = parseFaultPlan(smaller);
    const cut = steps.find(({ fault }) => fault === 'isolate');
    const kills = steps.find(({ fault }) => fault === 'kill');
    return (cut?.forMs ?? 0) >= 1_000 && (kills?.times ?? 0) >= 2;
  });
  expect(smallest.steps).toEqual([
    { name: 'cut', at: '15ms', isolate: 'leader', for: '1000ms' },
    { after: 'cut', kill: 'leader', for: '15ms', times: 2, every: '1s' },
  ]);
  expect(tried).toBeLessThan(100);
});

test('a plan that does not fail is refused', async () => {
  await expect(shrink(plan, () => false)).rejects.toThrow('this plan does not fail');
});
