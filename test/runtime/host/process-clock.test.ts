/** The time of a process only passes while the process is running, and is equal for all threads. */
import { beforeEach, expect, test } from 'vitest';
import { ProcessClock, processClockMemory } from '../../../src/runtime/host/process-clock.ts';

let clocks;

beforeEach(() => {
  const memory = processClockMemory();
  clocks = [0, 1, 2].map((thread) => new ProcessClock(memory, thread));
});

/** A turn at a true time, after which the thread sleeps; returns what its clock says. */
function turn(thread, atMs, nextMs) {
  const clock = clocks[thread];
  clock.turnBegins(atMs);
  const nowMs = clock.read(atMs);
  clock.turnEnds(atMs, { beganMs: atMs, alarmMs: nextMs ?? null, hasWork: false });
  return nowMs;
}

test('a running process follows real time, even if its threads sleep for long', () => {
  expect(turn(0, 1_000, 1_050)).toBe(1_000);
  expect(turn(1, 1_001, 9_000)).toBe(1_001);
  expect(turn(0, 1_051, 5_000)).toBe(1_051);
  expect(turn(0, 5_002)).toBe(5_002);
});

test.each([200, 1_000, 60_000])('a process stall of %i ms is discounted, whichever thread resumes first', (ms) => {
  for (const first of [0, 1, 2]) {
    const atMs = clocks[0].read(1_000_000 * (first + 1));
    const trueMs = 1_000_000 * (first + 1);
    turn(0, trueMs, trueMs + 50);
    turn(1, trueMs + 1, trueMs + 400);
    turn(2, trueMs + 2, trueMs + 150);
    const others = [0, 1, 2].filter((thread) => thread !== first);
    for (const thread of [first, ...others]) {
      const nowMs = turn(thread, trueMs + 2 + ms + thread / 10);
      expect(nowMs - atMs).toBeGreaterThanOrEqual(2);
      expect(nowMs - atMs).toBeLessThan(4);
    }
  }
});

test('a stall of one thread does not affect the clocks of others', () => {
  turn(0, 1_000, 1_050);
  turn(1, 1_000, 1_100);
  expect(turn(1, 1_100, 1_200)).toBe(1_100);
  expect(turn(1, 1_200, 1_300)).toBe(1_200);
  expect(turn(0, 1_250)).toBe(1_250);
  // One that was ended while it slept will never be late.
  turn(0, 1_250, 1_260);
  clocks[0].noteIdle();
  expect(turn(1, 1_400)).toBe(1_400);
});

test('a manually paused clock stops for all threads and resumes where it was', () => {
  turn(0, 1_000, 1_050);
  clocks[0].stop(1_000);
  expect(clocks[1].read(5_000)).toBe(1_000);
  clocks[0].resume(11_000);
  expect(turn(1, 11_001)).toBe(1_001);
  expect(turn(0, 11_002)).toBe(1_002);
});

test('handles millisecond values beyond 32 bits', () => {
  const trueMs = 2 ** 31 - 100;
  turn(0, trueMs, trueMs + 50);
  expect(turn(1, trueMs + 1_000) - trueMs).toBe(0);
  expect(turn(1, trueMs + 1_010) - trueMs).toBe(10);
});

test('detects a stall after a month of uptime', () => {
  const trueMs = 30 * 24 * 3_600_000;
  turn(0, trueMs, trueMs + 50);
  expect(turn(1, trueMs + 1_000) - trueMs).toBe(0);
});

test('a long turn does not count as a stall', () => {
  turn(0, 1_000, 1_050);
  clocks[0].turnBegins(1_050);
  clocks[0].read(1_050);
  expect(turn(1, 1_400)).toBe(1_400);
});

// The second clock has run for so long that its milliseconds overflow.
test.each([1_000, 2 ** 31 - 50])('a thread lags in a turn and when its timer is overdue, from %d ms on', (startMs) => {
  const [other, own] = clocks;
  const seenAt = (ms: number): number => own.lagMs(startMs + ms);
  const ends = (beganMs: number, ms: number, alarmMs: number): void =>
    own.turnEnds(startMs + ms, { beganMs: startMs + beganMs, alarmMs: startMs + alarmMs, hasWork: false });
  expect(seenAt(0)).toBe(0);
  own.turnBegins(startMs);
  ends(0, 1, 100);
  expect([seenAt(50), seenAt(130)]).toEqual([0, 30]);
  own.turnBegins(startMs + 130);
  expect([seenAt(400), other.lagMs(startMs + 400)]).toEqual([300, 0]);
  // The heartbeat that became due in this long turn is sent in the next one.
  ends(130, 400, 400);
  own.turnBegins(startMs + 401);
  expect(seenAt(402)).toBe(272);
  ends(401, 403, 500);
  expect(seenAt(404)).toBe(0);
  own.noteIdle();
  expect(seenAt(9_000)).toBe(0);
});
