/** Timers, clocks and random numbers in an actor: those of Node.js on threads, and those of the seed in simulation. */
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import { play, playRepeating } from './timer-script.mjs';

const places = { 'on threads': {}, 'in simulation': { simulated: { seed: 1 } } };
const patient = { timeoutMs: 60_000 };

async function start(options: object = places['in simulation']) {
  const cluster = await Cluster.start({ kubernetes: false, masters: 1, ...options });
  onTestFinished(() => cluster.stop());
  const spawn = () => cluster.spawn('actor', join(import.meta.dirname, 'ordinary-actor.mjs'));
  return { cluster, spawn, actor: await spawn() };
}

const actions = [
  'start',
  'start',
  'start',
  'wait',
  'abort',
  'badOptions',
  'badCallback',
  'clear',
  'clearByNumber',
  'dispose',
  'unref',
];
const call = { action: fc.constantFrom(...actions), target: fc.nat(20) };
const scripts = fc.record({
  kind: fc.constantFrom('timeout', 'immediate'),
  calls: fc.array(fc.record({ ...call, inner: fc.array(fc.record(call), { maxLength: 4 }) }), { maxLength: 8 }),
});

test.each(Object.entries(places))('generated calls of timers do the same as in Node.js %s', async (_, options) => {
  const { actor } = await start(options);
  await fc.assert(
    fc.property(scripts, async (script) => {
      expect(await actor.ask('play', script, patient)).toEqual(await play(script));
    }),
  );
  expect(await actor.ask('playRepeating', undefined, patient)).toEqual(await playRepeating());
});

test('a thread keeps its globals', async () => {
  const { actor } = await start({});
  // The source of a proxy lacks the name.
  expect(await actor.ask('nativeGlobals', undefined, patient)).toEqual([true, true, true]);
});

test.each(Object.entries(places))('the timers of a paused child wait %s', async (name, options) => {
  const { cluster, actor } = await start(options);
  await actor.ask('spawnChild', name, patient);
  const child = cluster.actor('actor/child');
  const ticks = () => child.ask('ticks', undefined, patient);
  await child.pause();
  const waiting = ticks();
  // The pause has reached the thread when a later request returns.
  await actor.ask('now', undefined, patient);
  const posted: number[] = [];
  const channel = new BroadcastChannel(name);
  onTestFinished(() => channel.close());
  channel.onmessage = ({ data }) => posted.push(data);
  await actor.ask('elapsed', 100, patient);
  expect(posted).toEqual([]);
  await child.resume();
  const before = await waiting;
  await actor.ask('elapsed', 20, patient);
  await expect.poll(() => posted).toContain(before + 1);
});

test('all clocks agree with the timers, and follow the faults of the clock', async () => {
  const { cluster, actor } = await start();
  expect(await actor.ask('elapsed', 10_000, patient)).toEqual(Array(6).fill(10_000));
  const beforeMs = await actor.ask('now');
  const skew = cluster.faults.run({ steps: [{ skewClock: 'actor actor', by: '1h', for: '1s' }] });
  await cluster.sleep(10);
  expect(((await actor.ask('now')) - beforeMs) / 3_600_000).toBeCloseTo(1, 3);
  await skew;
});

test('a loop that waits for the clock ends, and its thread is busy for that time', async () => {
  const { cluster, actor } = await start();
  const startMs = cluster.nowMs();
  expect(await actor.ask('spin', 300)).toBeGreaterThanOrEqual(310);
  await actor.ask('yieldUntil', 20);
  expect(cluster.nowMs() - startMs).toBeGreaterThanOrEqual(329);
  expect(cluster.nowMs() - startMs).toBeLessThan(345);
});

test('each random function repeats with the seed, but not for an actor that is spawned again', async () => {
  const [one, same, other] = [await start(), await start(), await start({ simulated: { seed: 2 } })];
  const drawn = await one.actor.ask('draw');
  expect(drawn[6]).toMatch(/^0000.{8}0000$/);
  expect(await same.actor.ask('draw')).toEqual(drawn);
  await one.actor.stop();
  for (const actor of [other.actor, await one.spawn()])
    expect((await actor.ask('draw')).filter((value) => drawn.includes(value))).toEqual([]);
});

test('the main program keeps the real globals, and its fake timers do not affect actors', async () => {
  const globals = () => [setTimeout, setImmediate, Date, performance, process.hrtime, process.emit];
  const real = globals();
  const { actor } = await start();
  expect(globals()).toEqual(real);
  expect(new Date().getFullYear()).toBeGreaterThan(2024);
  vi.useFakeTimers({ now: 0 });
  onTestFinished(() => void vi.useRealTimers());
  expect(await actor.ask('elapsed', 1_000)).toEqual(Array(6).fill(1_000));
  expect(await actor.ask('playRepeating')).toHaveLength(10);
  expect([Date.now(), new Date(await actor.ask('now')).getFullYear()]).toEqual([0, 2023]);
  vi.useRealTimers();
  expect(globals()).toEqual(real);
});

// Vitest assigns `process.exit` after each file, and a test need not stop its simulated cluster.
test('functions that the program has assigned during an earlier simulation are simulated in the next one', async () => {
  const real = { random: Math.random, now: Date.now };
  const { exit } = process;
  const earlier = await start();
  const drawn = await earlier.actor.ask('draw');
  const exitsOfProgram = vi.fn();
  onTestFinished(() => void (process.exit = exit));
  process.exit = exitsOfProgram;
  Math.random = real.random;
  Date.now = real.now;
  const { actor } = await start();
  expect(await actor.ask('draw')).toEqual(drawn);
  expect(new Date(await actor.ask('now')).getFullYear()).toBe(2023);
  await expect(actor.ask('exit')).rejects.toThrow();
  expect([actor.crashes.length, exitsOfProgram.mock.calls]).toEqual([1, []]);
});

test('real I/O in a simulated actor gets a warning with its line', async () => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const { actor } = await start();
  await actor.ask('read').catch(() => {});
  expect(warn.mock.calls).toEqual([
    [expect.stringMatching(/ordinary-actor\.mjs:\d+ calls readFile, which is real I\/O/), 'SimulationWarning'],
  ]);
});
