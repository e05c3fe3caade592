/** Deadlines, waits and retries, on a clock that only moves when somebody sleeps. */
import { expect, test } from 'vitest';
import { backoffMs, nextBackoffMs } from '../../src/base/backoff.ts';
import { Deadline } from '../../src/waiting/deadline.ts';
import { retry } from '../../src/waiting/retry.ts';
import { waitUntil } from '../../src/waiting/wait-until.ts';

function manualClock() {
  const clock = {
    nowMs: 0,
    monotonicMs: () => clock.nowMs,
    sleep: async (durationMs: number) => void (clock.nowMs += durationMs),
  };
  return clock;
}

test('a backoff doubles up to its limit, even after very many failures', () => {
  expect([0, 1, 2, 3, 5_000].map((retries) => backoffMs(retries, 10, 50))).toEqual([10, 20, 40, 50, 50]);
  expect([0, 10, 20, 40].map((previousMs) => nextBackoffMs(previousMs, 10, 50))).toEqual([10, 20, 40, 50]);
  expect(backoffMs(5_000, 0, 50)).toBe(0);
});

test('a wait resolves with the first result, which can be zero, about 2 % late', async () => {
  const clock = manualClock();
  expect(await waitUntil(new Deadline(clock, 60_000), () => (clock.nowMs >= 10_000 ? 0 : null))).toBe(0);
  expect(clock.nowMs).toBeLessThanOrEqual(10_200);
});

test('a wait ends at its deadline with a last check, and passes the remaining time on', async () => {
  const clock = manualClock();
  const given: number[] = [];
  const check = (remainingMs: number) => void given.push(remainingMs);
  expect(await waitUntil(new Deadline(clock, 1_000), check, () => 400)).toBeNull();
  expect({ given, nowMs: clock.nowMs }).toEqual({ given: [1_000, 600, 200, 100], nowMs: 1_000 });
});

test('a wait continues while its deadline is extended', async () => {
  const clock = manualClock();
  const deadline = new Deadline(clock, 100);
  await waitUntil(deadline, () => deadline.extendTo(Math.min(clock.nowMs, 500) + 100));
  expect(clock.nowMs).toBe(600);
});

test('a retry backs off, passes the remaining time on, and rejects with the last error at its deadline', async () => {
  const clock = manualClock();
  const given: number[] = [];
  const attempt = async (remainingMs: number) => Promise.reject(new Error(`attempt ${given.push(remainingMs)}`));
  const policy = { isRetryable: () => true, minMs: 100, maxMs: 400 };
  await expect(retry(new Deadline(clock, 1_000), attempt, policy)).rejects.toThrow('attempt 4');
  expect({ given, nowMs: clock.nowMs }).toEqual({ given: [1_000, 900, 700, 300], nowMs: 1_000 });
});

test('a retry ends at once with an error that is not retryable', async () => {
  const clock = manualClock();
  const policy = { isRetryable: (_error: unknown, attempts: number) => attempts < 3, minMs: 10 };
  await expect(retry(new Deadline(clock, 1_000), () => Promise.reject(new Error('no')), policy)).rejects.toThrow('no');
  expect(clock.nowMs).toBe(20);
});
