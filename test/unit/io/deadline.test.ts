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

test('it passes in time, and not at all once it is cancelled', () => {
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

test('a standstill gives the other side its time back, up to the whole of it', () => {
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
