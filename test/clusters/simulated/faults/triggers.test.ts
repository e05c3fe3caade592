/** Faults that begin and end at marks and at states of objects. */
import { expect, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';

const simulated = { seed: 1 };
const timing = { nodeGraceMs: 2_000 };

test.each(['nodeLost', 'node/node-1 is not Ready'] as const)(
  '%s ends one fault and begins another',
  async (trigger) => {
    await using cluster = await Cluster.start({ masters: 1, nodes: 2, timing, simulated });
    const {
      faults: [away, killed],
    } = await cluster.faults.run({
      steps: [
        { isolate: 'node-1', until: trigger, for: '1h' },
        { when: trigger, kill: 'that member/kubelet', for: '10ms' },
      ],
    });
    const { fromMs = 0, untilMs = 0 } = away ?? {};
    expect(untilMs - fromMs).toBeGreaterThan(1_000);
    expect(untilMs - fromMs).toBeLessThan(4_000);
    expect(killed).toMatchObject({ targets: ['node-1/kubelet'], fromMs: expect.closeTo(untilMs, -2), prevented: null });
  },
);

test('a state trigger fires at once if it already holds, and is reported if it never does', async () => {
  await using cluster = await Cluster.start({ masters: 1, nodes: 2, simulated });
  const { faults } = await cluster.faults.run({
    timeout: '100ms',
    steps: [
      { when: 'any node is Ready', times: 5, pause: 'that member', until: 'snapshotSent', for: '50ms' },
      { when: 'pod/none in shop is deleted', compact: 'history' },
      { when: 'any nosuch is Ready', compact: 'history' },
      { pause: 'node-0', until: 'any nosuch is Ready', for: '1h' },
      { when: 'namespace/default is Active', pause: 'that member', for: '1s' },
    ],
  });
  const of = (index: number) => faults.filter(({ step }) => step === index);
  expect(
    of(0)
      .flatMap(({ targets }) => targets)
      .toSorted(),
  ).toEqual(['node-0', 'node-1']);
  for (const { fromMs, untilMs } of of(0)) expect(untilMs - fromMs).toBeCloseTo(50);
  expect([1, 2, 3, 4].flatMap(of).map(({ prevented }) => prevented)).toEqual([
    'pod/none in shop is deleted did not happen',
    expect.stringContaining('nosuch'),
    expect.stringContaining('nosuch'),
    'the trigger of the step refers to no member',
  ]);
});

test('an event ends a fault, and names the target of the next one', async () => {
  await using cluster = await Cluster.start({ masters: 3, nodes: 0, controllers: [], simulated });
  const {
    faults: [old, next],
  } = await cluster.faults.run({
    steps: [
      { pause: 'leader', until: 'leaderElected', for: '1h' },
      { when: 'leaderElected', slowDisk: 'that member', by: '1ms', for: '10ms' },
    ],
  });
  expect(next).toMatchObject({ fromMs: old?.untilMs, prevented: null });
  expect(next?.targets).not.toEqual(old?.targets);
});

test('a fork ends a fault at the same mark as its original', async () => {
  await using original = await Cluster.start({ masters: 1, nodes: 2, timing, simulated });
  const running = original.faults.run({ steps: [{ isolate: 'node-1', until: 'nodeLost', for: '1h' }] });
  await original.sleep(500);
  await using fork = await original.fork();
  expect(await fork.faults.ended()).toEqual([await running]);
});
