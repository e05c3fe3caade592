/** If a simulated run of `stress` violates an invariant, its fault plan is reduced to the necessary faults. */
import { expect, test } from 'vitest';
import type { FaultPlan } from '../../../../src/index.ts';
import { never, type StressVerdict, shrink, stress } from '../../../../src/lab.ts';

test('shrinking isolates the fault that violates an invariant', async () => {
  const run = (faults: FaultPlan): Promise<StressVerdict> =>
    stress({
      simulated: { seed: 3 },
      nodes: 1,
      seconds: 1,
      workloads: [{ run: 'counters', clients: 1, rate: 10 }],
      invariants: ({ events$ }) => ({ 'nobody stands still': never(events$, ({ type }) => type === 'paused') }),
      faults,
    });
  const plan: FaultPlan = {
    steps: [
      { slowDisk: 'master-0', by: '1ms', for: '15ms' },
      { pause: 'node-0', for: '15ms' },
      { kill: 'node-0/kubelet', at: '15ms', for: '15ms' },
    ],
  };
  expect((await run(plan)).text).toContain('shrink(plan, fails)');
  const smallest = await shrink(plan, async (faults) => (await run(faults)).outcome === 'violated');
  expect(smallest.steps).toEqual([{ pause: 'node-0', for: '15ms' }]);
});
