/** A fault plan that causes a violation is reduced to the necessary faults. */
import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random.ts';
import { faultKinds, faultNames } from '../../../src/cluster/faults/core/kinds.ts';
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
    { after: 'cut', kill: 'leader', for: '15ms', times: 2, every: '15ms' },
  ]);
  expect(tried).toBeLessThan(100);
});

test.for(faultNames)('each time of %s shrinks', async (name) => {
  const step = { ...faultKinds[name].draw('master-0', '8s', new Random(1, name)), at: '1m', times: 2, every: '9s' };
  const [smallest] = (await shrink({ steps: [step] }, () => true)).steps;
  // Of `slow`, the whole period must stay longer than its part.
  for (const value of Object.values(smallest).flat())
    expect(String(value)).not.toMatch(/^-?([\d.]+[smh]|([4-9]\d|\d{3,})ms)$/);
  expect(smallest).not.toHaveProperty('every');
});

test('a delay, a range and a negative offset shrink as far as they can', async () => {
  const steps = [
    { when: 'any client sends POST /a', delay: 'that request', by: '8s' },
    { delay: 'leader', by: ['1s', '8s'], for: '10ms' },
    { skewClock: 'leader', by: '-8s', for: '10ms' },
  ] as const;
  const isLong = ({ by }): boolean => Math.abs(Number.parseInt([by].flat().at(-1))) >= 100 || /8s/.test(by);
  const smallest = await shrink({ steps }, (tried) => tried.steps.filter(isLong).length === 3);
  expect(smallest.steps.map(({ by }) => by)).toEqual(['125ms', ['15ms', '125ms'], '-125ms']);
});

test('a repeated step keeps only the stretch of occurrences that matters', async () => {
  const step = { when: 'any client sends POST /a', drop: 'that request', times: 40 } as const;
  const smallest = await shrink(
    { steps: [step] },
    ({ steps: [{ skip = 0, times }] }) => skip <= 17 && skip + times > 22,
  );
  expect(smallest.steps).toEqual([{ ...step, skip: 17, times: 6 }]);
});

test('a plan that does not fail is refused', async () => {
  await expect(shrink(plan, () => false)).rejects.toThrow('this plan does not fail');
});

test('steps that only shift the timing of a race are left out', async () => {
  const racing = { when: 'any client sends POST /claim', at: '4ms', kill: 'leader', for: '10ms' } as const;
  const shifting = [1, 2, 3].map((skip) => ({ ...racing, when: 'any client sends POST /other', skip }) as const);
  // With all other steps, the 31st claim is slow enough for a kill after 4 ms. Otherwise the 20th is, for 2 ms.
  const fails = ({ steps }: FaultPlan): boolean => {
    const [occurrence, withinMs] = shifting.every((step) => steps.includes(step)) ? [30, 4] : [19, 2];
    return steps.some(
      ({ when, skip = 0, times = 1, at }) =>
        when === racing.when && skip <= occurrence && occurrence < skip + times && Number.parseFloat(at) <= withinMs,
    );
  };
  const smallest = await shrink({ steps: [{ ...racing, skip: 30 }, ...shifting] }, fails);
  expect(smallest.steps).toEqual([{ ...racing, at: '2.0ms', skip: 19, times: 1 }]);
});
