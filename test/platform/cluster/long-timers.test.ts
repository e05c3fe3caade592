/** Node.js fires a timer of more than 24.8 days at once. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { startLongTimer } from '../../../src/platform/cluster/long-timer.ts';

const hourMs = 3_600_000;

test('a wait of 999 hours ends after that time, and can be cancelled late', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const [kept, cancelled] = [vi.fn(), vi.fn()];
  startLongTimer(globalThis, 999 * hourMs, kept);
  const cancel = startLongTimer(globalThis, 999 * hourMs, cancelled);
  vi.advanceTimersByTime(998 * hourMs);
  expect(kept).not.toHaveBeenCalled();
  cancel();
  vi.advanceTimersByTime(hourMs);
  expect([kept, cancelled].map(({ mock }) => mock.calls.length)).toEqual([1, 0]);
});
