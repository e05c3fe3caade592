/**
 * A clock with injected faults. Its monotonic time never goes back, its timers follow its own time, and its wall clock
 * is correct again afterwards.
 */
import { expect, test } from 'vitest';
import type { MonotonicMs, WallMs } from '../../../src/base/brand.ts';
import { type ClockFault, HostClock } from '../../../src/runtime/host/host-clock.ts';

const wallStartMs = 1_000_000;

function clockAt(startMs: number) {
  const world = { nowMs: startMs, wokenAtMs: 0 };
  const clock = new HostClock({
    now: () => ({ monotonicMs: world.nowMs as MonotonicMs, wallMs: (wallStartMs + world.nowMs) as WallMs }),
    wakeAt: (atMs) => {
      world.wokenAtMs = atMs;
    },
  });
  const read = (): readonly [monotonicMs: number, wallMs: number] => {
    const { monotonicMs, wallMs } = clock.now();
    return [monotonicMs, wallMs - wallStartMs];
  };
  return { world, clock, read };
}

const fault = (offsetMs: number, rate: number): ClockFault => ({ thread: 'a', offsetMs, rate });

test('a fast clock keeps its accumulated drift, except in wall time', () => {
  const { world, clock, read } = clockAt(100);
  expect(read()).toEqual([100, 100]);
  clock.setFaults([fault(0, 2)]);
  world.nowMs = 200;
  expect(read()).toEqual([300, 300]);
  clock.wakeAt(400 as MonotonicMs);
  expect(world.wokenAtMs).toBe(250);
  clock.setFaults([]);
  expect(read()).toEqual([300, 200]);
  world.nowMs = 300;
  expect(read()).toEqual([400, 300]);
  clock.wakeAt(450 as MonotonicMs);
  expect(world.wokenAtMs).toBe(350);
});

test('a slow clock does not jump when it is corrected', () => {
  const { world, clock, read } = clockAt(0);
  clock.setFaults([fault(0, 0.5)]);
  world.nowMs = 100;
  expect(read()).toEqual([50, 50]);
  clock.setFaults([]);
  expect(read()).toEqual([50, 100]);
});

test('clock faults accumulate, and an offset moves only wall time', () => {
  const { world, clock, read } = clockAt(0);
  clock.setFaults([fault(-30, 1), fault(10, 3)]);
  world.nowMs = 100;
  expect(read()).toEqual([300, 280]);
  clock.setFaults([fault(-30, 1)]);
  expect(read()).toEqual([300, 70]);
});
