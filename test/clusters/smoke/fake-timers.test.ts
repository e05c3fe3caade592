/** The code of a test has the timers, clocks and random numbers of its simulated cluster. */
import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { exploreCrashes, type OwnWorkload, stress } from '../../../src/lab.ts';

const options = { nodes: 0, controllers: [], scheduler: false, simulated: { seed: 1 }, seconds: 5 };
const untilEnd = (signal: AbortSignal) => new Promise((resolve) => signal.addEventListener('abort', resolve));

test('timers and dates follow the cluster, and the rest of the process keeps the real ones', async () => {
  const real = [setTimeout, Date, Date.now];
  const seen: Record<string, number> = {};
  const run: OwnWorkload = async ({ cluster, signal }) => {
    const [beganMs, began] = [cluster.nowMs(), Date.now()];
    const note = (name: string) => () => (seen[name] = Math.round(cluster.nowMs() - beganMs));
    clearTimeout(setTimeout(note('cleared'), 10));
    setTimeout(note('timeout'), 300);
    AbortSignal.timeout(700).addEventListener('abort', note('signal'));
    await sleep(2_000).then(note('sleep'));
    const made = await cluster.api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a' } });
    seen['date'] = Math.round((new Date().getTime() - began) / 1_000);
    seen['age'] = Math.floor((Date.now() - Date.parse(made.metadata.creationTimestamp ?? '')) / 2_000);
    await untilEnd(signal);
  };
  const running = stress({ ...options, workloads: [run] });
  await expect.poll(() => seen['timeout'], { timeout: 60_000 }).toBeDefined();
  expect(new Date().getFullYear()).toBeGreaterThan(2024);
  expect((await running).outcome).toBe('ok');
  expect(seen).toEqual({ timeout: 300, signal: 700, sleep: 2_000, date: 2, age: 0 });
  expect([setTimeout, Date, Date.now]).toEqual(real);
});

test('the timers of a paused client wait, also those that it starts in a watch', async () => {
  const ticks = [0, 0];
  const run: OwnWorkload = async ({ cluster, client, signal }) => {
    const watch = cluster.api.watch('namespaces', { name: 'default' }).subscribe(({ object }) => {
      if (object.metadata.name === 'default') setInterval(() => (ticks[client] += 1), 1_000);
    });
    await untilEnd(signal);
    watch.unsubscribe();
  };
  const faults = { steps: [{ at: '500ms', pause: 'client-1', for: '4s' }] };
  const counted = new Promise<number[]>((resolve) => {
    const count: OwnWorkload = ({ signal }) => untilEnd(signal).then(() => resolve([...ticks]));
    void stress({ ...options, fakeTimers: true, faults, workloads: [{ run, clients: 2 }, count] });
  });
  expect(await counted).toEqual([4, 1]);
});

test('an error in a timer violates the workload', async () => {
  const run: OwnWorkload = async ({ signal }) => {
    setTimeout(() => Promise.reject(new Error('too late')), 100);
    await untilEnd(signal);
  };
  const { findings } = await stress({ ...options, seconds: 1, fakeTimers: true, workloads: [run] });
  expect(findings).toContainEqual(expect.objectContaining({ outcome: 'violated', details: ['Error: too late'] }));
});

test('with fakeTimers: false, a workload has the real clock', async () => {
  const years = new Set<number>();
  await stress({
    ...options,
    seconds: 0.1,
    fakeTimers: false,
    workloads: [{ run: async () => years.add(new Date().getFullYear()), rate: 10 }],
  });
  expect([...years]).toEqual([new Date().getFullYear()]);
});

test('a loop that waits for the clock ends in a workload', async () => {
  const run: OwnWorkload = async () => {
    const startMs = Date.now();
    while (Date.now() < startMs + 50);
    await sleep(10);
    expect(Date.now() - startMs).toBeGreaterThanOrEqual(60);
  };
  expect((await stress({ ...options, seconds: 0.2, workloads: [run] })).outcome).toBe('ok');
});

test('the verdict names the line of a workload that does real I/O, but not that of its setup', async () => {
  const read = () => readFile(import.meta.filename);
  const short = { ...options, seconds: 0.1 };
  expect((await stress({ ...short, setup: read, workloads: [] })).warning).toBeUndefined();
  const { warning } = await stress({ ...short, workloads: [{ run: async () => void read(), rate: 10 }] });
  expect(warning).toMatch(/fake-timers\S+:\d+ calls readFile, which is real I\/O/);
});

test('a crash ends the timers of a controller', async () => {
  const incarnations: number[] = [];
  const report = await exploreCrashes({
    cluster: { nodes: 0, controllers: [] },
    fakeTimers: true,
    controller: async ({ api }) => {
      const incarnation = incarnations.push(0) - 1;
      setInterval(() => (incarnations[incarnation] += 1), 500);
      await api.list('configmaps');
    },
    scenario: () => sleep(3_000),
    check: () => {},
    only: 'crash before request 1',
  });
  expect(report.ok).toBe(true);
  expect(incarnations[0]).toBe(0);
  expect(incarnations[1]).toBeGreaterThanOrEqual(3);
});
