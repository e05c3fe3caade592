import { expect, test } from 'vitest';
import { ThreadLag } from '../../../src/runtime/host/thread-lag.ts';

// The second clock has run for so long that its milliseconds overflow.
test.each([1_000, 2 ** 31 - 50])('a thread lags in a turn and when its timer is overdue, from %d ms on', (startMs) => {
  const own = new ThreadLag();
  const seenAt = (ms: number): number => new ThreadLag(own.memory).at(startMs + ms);
  expect(seenAt(0)).toBe(0);
  own.turnBegins(startMs);
  own.turnEnds(startMs, startMs + 1, startMs + 100);
  expect([seenAt(50), seenAt(130)]).toEqual([0, 30]);
  own.turnBegins(startMs + 130);
  expect(seenAt(400)).toBe(300);
  // The heartbeat that became due in this long turn is sent in the next one.
  own.turnEnds(startMs + 130, startMs + 400, startMs + 400);
  own.turnBegins(startMs + 401);
  expect(seenAt(402)).toBe(272);
  own.turnEnds(startMs + 401, startMs + 403, startMs + 500);
  expect(seenAt(404)).toBe(0);
  own.rests();
  expect(seenAt(9_000)).toBe(0);
});
