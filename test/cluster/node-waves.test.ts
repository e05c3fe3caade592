/** The nodes of a large cluster start as fast as earlier ones become Ready. */
import { expect, test } from 'vitest';
import { laterNodes, startLaterNodes } from '../../src/cluster/lifecycle/node-waves.ts';

/** Returns the time and the size of each start, if a node is Ready from the time that `readyMs` gives for it. */
async function startsOf(count: number, readyMs: (index: number) => number) {
  const nodes = Array.from({ length: count }, (_, index) => `${index}`);
  const starts: [number, number][] = [];
  const started: string[] = [];
  let nowMs = 0;
  const clock = {
    monotonicMs: () => nowMs as never,
    sleep: async (durationMs: number) => {
      nowMs += durationMs;
    },
  };
  await startLaterNodes(nodes, {
    clock,
    isReady: async (node) => nowMs >= readyMs(Number(node)),
    start: async (wave) => {
      starts.push([nowMs, wave.length]);
      started.push(...wave);
    },
    progress: () => {},
  });
  expect(started).toEqual(laterNodes(nodes));
  return starts;
}

test('500 nodes start with the masters', async () => {
  expect(await startsOf(500, () => Number.POSITIVE_INFINITY)).toEqual([]);
});

test('a wave starts when the last but one is Ready', async () => {
  const starts = await startsOf(1_100, (index) => (index + 1) * 40);
  expect(starts.map(([, size]) => size)).toEqual([250, 250, 100]);
  // A wait of ten seconds notices its end up to 2 % late.
  for (const [wave, [atMs]] of starts.entries()) {
    expect(atMs).toBeGreaterThanOrEqual((wave + 1) * 10_000);
    expect(atMs).toBeLessThanOrEqual((wave + 1) * 10_000 + 200);
  }
});

test('a node that never becomes Ready holds up the others once', async () => {
  expect(await startsOf(5_000, (index) => (index < 250 ? 0 : Number.POSITIVE_INFINITY))).toEqual([
    [0, 250],
    [30_000, 4_250],
  ]);
});
