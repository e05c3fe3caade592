import { expect, test } from 'vitest';
import { alignedDelayMs } from '../../src/base/aligned-timers.ts';

test.each([
  { delayMs: 1_000, beatMs: 100, nowMs: 0, want: 1_000 },
  { delayMs: 1_000, beatMs: 100, nowMs: 12_345, want: 955 },
  { delayMs: 1_000, beatMs: 100, nowMs: 12_360, want: 1_040 },
  { delayMs: 500, beatMs: 500, nowMs: 740, want: 260 },
  { delayMs: 500, beatMs: 500, nowMs: 760, want: 740 },
  { delayMs: 200, beatMs: 500, nowMs: 760, want: 200 },
])('$delayMs ms after $nowMs, on a beat of $beatMs ms: $want ms', ({ delayMs, beatMs, nowMs, want }) => {
  expect(alignedDelayMs(delayMs, nowMs, beatMs)).toBe(want);
});

test('periodic work that starts at different times aligns and keeps its interval', () => {
  const times = [3, 121, 244].map((startMs) => {
    let nowMs = startMs;
    return Array.from({ length: 5 }, () => {
      nowMs += alignedDelayMs(1_000, nowMs);
      return nowMs;
    });
  });
  const beats = [1_000, 2_000, 3_000, 4_000, 5_000];
  expect(times).toEqual([beats, beats, beats]);
});

test('a zero beat interval throws instead of giving a NaN delay', () => {
  expect(() => alignedDelayMs(1_000, 0, 0)).toThrow('a beat has a length');
});
