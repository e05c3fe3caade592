/** The resource usage of real programs, computed from readings of their counters. */
import { expect, test } from 'vitest';
import { addedUsage, ProgramMeters, withOthers } from '../../../../src/additions/containers/runtime/program-meters.ts';
import type { WallMs } from '../../../../src/base/brand.ts';
import type { RuntimeUsage } from '../../../../src/kubernetes/protocol/runtime.ts';

const nanosecondsPerMs = 1_000_000;
const main = { id: 'a', podUid: 'u', name: 'main', programs: [1] };

/** Measures with readings of `[program, milliseconds on a processor]`. */
function measure(
  meters: ProgramMeters,
  nowMs: number,
  readings: readonly (readonly [number, number])[],
  containers: readonly (typeof main)[] = [main],
): RuntimeUsage {
  const given = readings.map(([program, ms]) => ({ program, cpuNanoseconds: ms * nanosecondsPerMs, memoryBytes: 100 }));
  return meters.measured(containers, given, nowMs, nowMs as WallMs);
}

const millis = ({ containers }: RuntimeUsage): number => (containers[0]?.cpuNanocores ?? Number.NaN) / 1_000_000;

test('the CPU usage is a mean since the start at first, later since the last reading that is old enough', () => {
  const meters = new ProgramMeters();
  meters.started('a', 0);
  expect(measure(meters, 100, [[1, 90]]).containers).toEqual([]);
  const first = measure(meters, 1_000, [[1, 500]]);
  expect([millis(first), first.windowMs]).toEqual([500, 1_000]);
  // The round at 1,000 is not old enough; that at 100 is.
  const second = measure(meters, 1_600, [[1, 540]]);
  expect([millis(second), second.windowMs]).toEqual([300, 1_500]);
  const third = measure(meters, 2_000, [[1, 600]]);
  expect([millis(third), third.windowMs]).toEqual([100, 1_000]);
  const late = measure(meters, 12_000, [[1, 600]]);
  expect([millis(late), late.windowMs]).toEqual([0, 10_000]);
  expect(late.containers[0]).toMatchObject({ cpuNanoseconds: 600 * nanosecondsPerMs, workingSetBytes: 100 });
});

test('the usage of a container includes the commands that run in it, and those that have ended', () => {
  const meters = new ProgramMeters();
  meters.started('a', 0);
  const both = { ...main, programs: [1, 2] };
  const readings = [
    [1, 100],
    [2, 300],
  ] as const;
  const busy = measure(meters, 1_000, readings, [both]);
  expect(busy.containers).toMatchObject([{ cpuNanocores: 400 * nanosecondsPerMs, workingSetBytes: 200 }]);
  const after = measure(meters, 2_000, [[1, 150]]);
  expect(after.containers).toMatchObject([
    { cpuNanocores: 50 * nanosecondsPerMs, cpuNanoseconds: 450 * nanosecondsPerMs, workingSetBytes: 100 },
  ]);
});

test('containers without readings, and those that have just started or have ended, are left out', () => {
  const meters = new ProgramMeters();
  meters.started('a', 0);
  expect(measure(meters, 1_000, []).containers).toEqual([]);
  meters.started('a', 1_000);
  expect(measure(meters, 1_100, [[1, 1]]).containers).toEqual([]);
  expect(measure(meters, 1_500, [[1, 50]]).containers).toMatchObject([{ cpuNanocores: 100 * nanosecondsPerMs }]);
  meters.ended('a');
  expect(measure(meters, 3_000, [[1, 1]]).containers).toEqual([]);
});

test('the usage of a node includes both runtimes', () => {
  const meters = new ProgramMeters();
  meters.started('a', 0);
  const programs = measure(meters, 2_000, [[1, 200]]);
  const simulated = { ...measure(meters, 2_000, []), windowMs: 1_000 };
  const [usage] = programs.containers;
  if (usage === undefined) throw new Error('not measured');
  const sum = addedUsage({ ...simulated, containers: [{ ...usage, containerId: 'b' }] }, programs);
  expect(sum.windowMs).toBe(2_000);
  expect(sum.containers.map(({ containerId }) => containerId)).toEqual(['b', 'a']);
  expect(sum.node).toEqual({
    cpuNanocores: 2 * usage.cpuNanocores,
    cpuNanoseconds: 2 * usage.cpuNanoseconds,
    workingSetBytes: 2 * usage.workingSetBytes,
  });
});

test('when one of two runtimes has no data, the result is that of the other; without any data it is an error', () => {
  const failed = { type: 'failed', code: 'unsupported', message: 'no' } as const;
  const meters = new ProgramMeters();
  meters.started('a', 0);
  const nothing = measure(meters, 1_000, []);
  const something = measure(meters, 2_000, [[1, 200]]);
  expect(withOthers({ type: 'done', ...something }, null)).toEqual({ type: 'done', ...something });
  expect(withOthers(failed, something)).toEqual({ type: 'done', ...something });
  expect(withOthers(failed, nothing)).toBe(failed);
  expect(withOthers(failed, null)).toBe(failed);
  expect(withOthers({ type: 'done', ...something }, nothing)).toMatchObject({ containers: something.containers });
});
