/**
 * Real threads that die, throw, use up their memory or block. Their watchers are notified, and other threads are not
 * affected.
 */
import { expect, test } from 'vitest';
import { ThreadEndedError } from '../../../src/platform/threads/thread.ts';
import type { Effect } from '../../../src/runtime/actor/effect.ts';
import { startHarness } from '../io/harness.ts';

const askWorker = (id: number, type: string, request: unknown = null): Effect => ({
  type: 'ask',
  to: 'w/test',
  id,
  body: { type, request },
  timeoutMs: 60_000,
});
const watchWorker: Effect = { type: 'watch', path: 'w/test' };

test('an ask crosses to another thread and back over the direct port', async () => {
  await using harness = await startHarness();
  harness.probe.perform(askWorker(1, 'echo', { bytes: new Uint8Array([1, 2, 3]), list: [null, 'x', 1.5] }));
  const reply = await harness.probe.waitFor('reply');
  expect(reply.body).toEqual({ bytes: new Uint8Array([1, 2, 3]), list: [null, 'x', 1.5] });
});

test.each(['throw', 'thaw'])(
  'an actor that throws (%s) fails its asker and is restarted; its thread lives on',
  async (what) => {
    await using harness = await startHarness();
    harness.probe.perform(watchWorker, askWorker(1, what));
    expect((await harness.probe.waitFor('askFailed')).failure.code).toBe('peerFailed');
    await harness.probe.waitFor('watched', ({ status, incarnation }) => status === 'running' && incarnation === 2);
    harness.probe.perform(askWorker(2, 'echo', 'again'));
    expect((await harness.probe.waitFor('reply')).body).toBe('again');
    expect(harness.exits).toEqual([]);
  },
);

test('a thread that is killed is noticed by its watcher, and its asks fail', async () => {
  await using harness = await startHarness();
  harness.probe.perform(watchWorker);
  await harness.probe.waitFor('watched', ({ status }) => status === 'running');
  harness.worker.pause();
  harness.probe.perform(askWorker(1, 'echo'));
  await harness.worker.kill();
  expect((await harness.probe.waitFor('askFailed')).failure).toEqual({ code: 'peerFailed', definite: false });
  await harness.probe.waitFor('watched', ({ status }) => status === 'terminated');
  expect(harness.exits.map(({ reason }) => reason)).toEqual(['killed']);
});

test('a thread that exceeds its memory limit dies alone and is noticed', async () => {
  await using harness = await startHarness({ maxOldGenerationSizeMb: 24 });
  harness.probe.perform(watchWorker, askWorker(1, 'eat'));
  await harness.probe.waitFor('watched', ({ status }) => status === 'terminated');
  await harness.worker.exited;
  expect(harness.exits.map(({ reason }) => reason)).toEqual(['outOfMemory']);
});

test('a thread that blocks is unresponsive to its watcher', async () => {
  await using harness = await startHarness();
  harness.probe.perform(watchWorker);
  await harness.probe.waitFor('watched', ({ status }) => status === 'running');
  harness.probe.perform(askWorker(1, 'block'));
  await harness.probe.waitFor('watched', ({ status }) => status === 'unresponsive');
  expect(harness.exits).toEqual([]);
});

test('a paused thread makes no progress until it is resumed', async () => {
  await using harness = await startHarness();
  harness.probe.perform(watchWorker);
  await harness.probe.waitFor('watched', ({ status }) => status === 'running');
  harness.worker.pause();
  harness.probe.perform(askWorker(1, 'echo', 'late'));
  await harness.probe.waitFor('watched', ({ status }) => status === 'unresponsive');
  expect(harness.probe.inputs.filter(({ type }) => type === 'reply')).toEqual([]);
  harness.worker.resume();
  expect((await harness.probe.waitFor('reply')).body).toBe('late');
});

test('an idle thread takes each pause, and one that blocks takes none until it is killed', async () => {
  await using harness = await startHarness();
  const { probe, worker } = harness;
  probe.perform(watchWorker);
  await probe.waitFor('watched', ({ status }) => status === 'running');
  for (let round = 0; round < 200; round += 1) {
    worker.pause();
    await worker.whenPaused();
    if (round % 2 === 1) worker.resume();
  }
  probe.perform(askWorker(1, 'block'));
  await probe.waitFor('watched', ({ status }) => status === 'unresponsive');
  worker.pause();
  const taken = worker.whenPaused().then(() => 'taken');
  worker.pause();
  probe.perform({ type: 'ask', id: 2, to: 'w/test', body: { type: 'echo', request: null }, timeoutMs: 100 });
  expect(await Promise.race([taken, probe.waitFor('askFailed').then(() => 'blocks')])).toBe('blocks');
  await worker.kill();
  await taken;
});

test('a call to a thread that has ended is rejected instead of waiting forever', async () => {
  await using harness = await startHarness();
  const { probe, worker } = harness;
  probe.perform(watchWorker);
  await probe.waitFor('watched', ({ status }) => status === 'running');
  probe.perform(askWorker(1, 'block'));
  await probe.waitFor('watched', ({ status }) => status === 'unresponsive');
  const call = worker.call((control) => control.inspect());
  await worker.kill();
  await expect(call).rejects.toBeInstanceOf(ThreadEndedError);
  await expect(worker.call((control) => control.inspect())).rejects.toBeInstanceOf(ThreadEndedError);
});

test('a timer reports a watched thread as lagging if it is blocked, but not if it is paused', async () => {
  await using harness = await startHarness();
  const { probe, worker } = harness;
  let timers = 0;
  const lagMs = async (): Promise<number> => {
    timers += 1;
    const key = `look-${timers}`;
    probe.perform({ type: 'timer', key, afterMs: 1, tellsLag: true });
    return (await probe.waitFor('timer', (input) => input.key === key)).watchedLagMs;
  };
  probe.perform({ type: 'watch', path: 'w/test' });
  await probe.waitFor('watched');
  worker.pause();
  probe.perform({ type: 'ask', id: 1, to: 'w/test', body: { type: 'block', request: null }, timeoutMs: 300 });
  await probe.waitFor('askFailed');
  await expect.poll(lagMs).toBe(0);
  worker.resume();
  await expect.poll(lagMs).toBeGreaterThan(100);
});
