/** Forks of a cluster in the middle of a fault plan. The fork runs the rest of the plan, as the original does. */
import { expect, test } from 'vitest';
import { must } from '../../../../src/base/assert.ts';
import { Cluster, type FaultPlan } from '../../../../src/index.ts';

const plan: FaultPlan = {
  seed: 3,
  timeout: '2s',
  steps: [
    { name: 'killed', at: '500ms', kill: 'leader', for: '2s' },
    { at: '1s', pause: 'node-0', for: '2s' },
    { at: '500ms', delay: 'every master', to: 'every master', by: ['1ms', '9ms'], for: '4s' },
    { slow: 'random node', run: '10ms', of: '100ms', for: '3s' },
    { at: '200ms', skewClock: 'node-1', by: '10s', for: '5s' },
    { at: '500ms', every: '700ms', times: 6, drop: 'random master', chance: 0.1, for: '400ms' },
    { after: 'killed', at: '1s', slowDisk: 'random master', by: '20ms', for: '1s' },
  ],
};

const faultsOf = (reports: Awaited<ReturnType<Cluster['faults']['ended']>>) => reports.map(({ faults }) => faults);

test('a fork in the middle of a fault plan has the same future as the original', async () => {
  for (const forkedMs of [800, 1_700, 4_100]) {
    await using original = await Cluster.start({ masters: 3, nodes: 2, simulated: { seed: 4 } });
    const startMs = original.nowMs();
    const running = original.faults.run(plan);
    await original.sleep(forkedMs);
    await using fork = await original.fork();
    const ending = fork.faults.ended();
    const future = async (cluster: Cluster): Promise<unknown> => {
      await cluster.sleep(startMs + 5_900 - cluster.nowMs());
      return [cluster.nowMs(), cluster.traceHash()];
    };
    const [one, other] = await Promise.all([future(original), future(fork)]);
    expect(other).toEqual(one);
    const [inFork, inOriginal] = [await ending, await running];
    expect(faultsOf(inFork)).toEqual([inOriginal.faults]);
    // One of the drops hits the killed master.
    const reasons = inOriginal.faults.flatMap(({ prevented }) => prevented ?? []);
    expect(reasons).toEqual([expect.stringContaining('master-0 is down')]);
    await fork.ready();
    expect(await fork.storeStatuses()).toHaveLength(3);
  }
});

test('a fork waits for the events of the plan, and ends the faults if the original is stopped', async () => {
  const original = await Cluster.start({ masters: 3, nodes: 0, simulated: { seed: 4 } });
  const steps = [
    { isolate: 'leader', for: '20s' },
    { when: 'leaderElected', times: 2, at: '1s', kill: 'leader', for: '1s' },
  ] as const;
  const running = original.faults.run({ steps });
  await original.sleep(1_000);
  const fork = await original.fork({ seed: 7 });
  await original.stop();
  expect((await running).isAborted).toBe(true);
  const [report] = await fork.faults.ended();
  expect(report?.faults.map(({ fault, prevented }) => [fault, prevented])).toEqual([
    ['isolate', null],
    ['kill', null],
    ['kill', null],
  ]);
  await fork.ready();
  expect(await fork.storeStatuses()).toHaveLength(3);
  await fork.stop();
});

// A fork that waits for events sends other messages than its original, so their later times can differ.
test('a fork has the fault of a step with `when` once: before the event, after it, and during the fault', async () => {
  const steps = [
    { at: '100ms', kill: 'leader', for: '200ms' },
    { when: 'leaderElected', at: '400ms', pause: 'master-2', for: '300ms' },
  ] as const;
  for (const forkedMs of [50, 250, 650]) {
    await using original = await Cluster.start({ masters: 3, nodes: 0, controllers: [], simulated: { seed: 4 } });
    const running = original.faults.run({ seed: 3, steps });
    await original.sleep(forkedMs);
    await using fork = await original.fork();
    const [faults = []] = faultsOf(await fork.faults.ended());
    expect(faults.map(({ fault, targets, prevented }) => [fault, targets, prevented])).toEqual([
      ['kill', ['master-0'], null],
      ['pause', ['master-2'], null],
    ]);
    const [kill, pause] = (await running).faults;
    expect(faults[1]?.fromMs).toBeGreaterThan((kill?.fromMs ?? 0) + 400);
    if (forkedMs > 50) expect(faults[1]?.fromMs).toBe(pause?.fromMs);
    await fork.ready();
  }
});

test('a fork has the faults at messages once: those that are over, under way, still to come, or never due', async () => {
  for (const forkedMs of [10, 700, 3_500]) {
    await using original = await Cluster.start({ masters: 3, nodes: 0, controllers: [], simulated: { seed: 4 } });
    const { last } = must(original.inspection.universe, 'it is simulated').messages;
    const startMs = original.nowMs();
    const steps = [
      { message: last + 40, kill: 'master-1', for: '1s' },
      { message: last + 60, at: '100ms', pause: 'leader', for: '300ms' },
      { name: 'never', message: 1e8, kill: 'master-2', for: '1s' },
      { after: 'never', isolate: 'master-2', for: '3s' },
    ] as const;
    const running = original.faults.run({ timeout: '1s', steps });
    await original.sleep(forkedMs);
    await using fork = await original.fork();
    const ending = fork.faults.ended();
    const future = async (cluster: Cluster): Promise<unknown> => {
      await cluster.sleep(startMs + 3_600 - cluster.nowMs());
      return [cluster.nowMs(), cluster.traceHash()];
    };
    const [one, other] = await Promise.all([future(original), future(fork)]);
    expect(other).toEqual(one);
    const { faults } = await running;
    expect(faultsOf(await ending)).toEqual([faults]);
    expect(faults.filter(({ prevented }) => prevented === null)).toHaveLength(3);
  }
});
