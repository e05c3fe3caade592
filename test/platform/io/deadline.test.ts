/** If the thread itself was paused, a deadline waits for responses that may have arrived in the meantime. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { Deadline } from '../../../src/platform/io/http/deadline.ts';

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
});
afterEach(() => vi.useRealTimers());

/** Lets the clock go on while no timer fires, as in a process that is frozen. */
function standStill(ms) {
  const { now } = performance;
  const frozen = now.call(performance) + ms;
  vi.spyOn(performance, 'now').mockReturnValue(frozen);
}

test('expires on time, and never after cancellation', () => {
  const passed = vi.fn();
  const other = vi.fn();
  const deadline = new Deadline(100, passed);
  new Deadline(100, other).cancel();
  vi.advanceTimersByTime(99);
  expect(passed).not.toHaveBeenCalled();
  vi.advanceTimersByTime(1);
  expect(passed).toHaveBeenCalledOnce();
  deadline.cancel();
  expect(other).not.toHaveBeenCalled();
});

test('a stall extends the deadline by up to its full duration', () => {
  const passed = vi.fn();
  const deadline = new Deadline(100, passed);
  standStill(60_000);
  vi.advanceTimersByTime(100);
  vi.restoreAllMocks();
  expect(passed).not.toHaveBeenCalled();
  vi.advanceTimersByTime(100);
  expect(passed).toHaveBeenCalledOnce();
  deadline.cancel();
});
