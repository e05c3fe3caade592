/** Fault plans in the simulator: each fault has its effect, ends, and is in the report. */
import { expect, test } from 'vitest';
import { Cluster, type FaultPlan } from '../../../../src/index.ts';

function start(seed = 1): Promise<Cluster> {
  return Cluster.start({ simulated: { seed }, masters: 3, nodes: 1, controllers: [] });
}

const manual: FaultPlan = {
  seed: 7,
  steps: [
    { at: '2s', kill: 'leader', for: '3s' },
    { when: 'leaderElected', isolate: 'leader', for: '5s' },
    { at: '10s', every: '2s', times: 5, pause: 'random master', for: '800ms' },
  ],
};

test('a plan runs to its end and reports what it did, when and to whom', async () => {
  await using cluster = await start();
  const { name: leader } = await cluster.leader();
  const beganMs = cluster.nowMs();
  const told: string[] = [];
  cluster.events$.subscribe((event) => {
    if (event.type === 'faultBegan' || event.type === 'faultHealed') told.push(`${event.type} ${event.fault}`);
  });
  const { faults, ...report } = await cluster.faults.run(manual);
  expect(report).toMatchObject({ seed: 7, isAborted: false });
  expect(faults.map(({ fault }) => fault)).toEqual(['kill', 'isolate', 'pause', 'pause', 'pause', 'pause', 'pause']);
  expect(faults.map(({ prevented }) => prevented)).toEqual(faults.map(() => null));
  expect(faults[0]?.targets).toEqual([leader]);
  expect(faults[1]?.targets).not.toEqual([leader]);
  expect(told.slice(0, 4)).toEqual([
    'faultBegan kill',
    'faultBegan isolate',
    'faultHealed kill',
    'faultHealed isolate',
  ]);
  const [, , ...pauses] = faults;
  pauses.forEach(({ fromMs, untilMs }, index) => {
    expect(fromMs - beganMs).toBeGreaterThanOrEqual(10_000 + index * 2_000);
    expect(fromMs - beganMs).toBeLessThan(10_100 + index * 2_000);
    expect(untilMs - fromMs).toBeCloseTo(800, -2);
  });
  await cluster.ready();
});

test('equal seeds give equal reports and equal runs', async () => {
  const runs = await Promise.all(
    [3, 3, 4].map(async (seed) => {
      await using cluster = await start(seed);
      const report = await cluster.faults.run(manual);
      return { report, trace: cluster.traceHash() };
    }),
  );
  expect(runs[1]).toEqual(runs[0]);
  expect(runs[2]?.trace).not.toBe(runs[0]?.trace);
});
