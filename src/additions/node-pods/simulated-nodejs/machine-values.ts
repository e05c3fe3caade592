/**
 * The values that the program of a pod gets in a simulation when it measures its heap and its event loop. They are the
 * same on every machine, so that a seed gives the same run everywhere.
 */
import { createHistogram, type EventLoopUtilization, type PerformanceEntry } from 'node:perf_hooks';
import v8 from 'node:v8';
import type { Restore } from '../../../platform/nodejs/patch.ts';
import { currentSimulation } from '../../../platform/nodejs/scopes/scope.ts';
import { route } from '../../../platform/nodejs/scopes/scoped-patch.ts';
import { refusals } from './not-simulated.ts';

export const mebibyte = 1024 * 1024;
export const memory = { rss: 64 * mebibyte, heapTotal: 32 * mebibyte, heapUsed: 16 * mebibyte };
const { resourceUsage, cpuUsage, threadCpuUsage } = process as NodeJS.Process & {
  readonly threadCpuUsage?: typeof process.cpuUsage;
};
const heapLimit = 2_048 * mebibyte;

/** Members of `node:v8`. */
export const heapValues = {
  getHeapStatistics: () => ({
    ...zeroed(v8.getHeapStatistics()),
    total_heap_size: memory.heapTotal,
    total_physical_size: memory.heapTotal,
    total_available_size: heapLimit - memory.heapUsed,
    used_heap_size: memory.heapUsed,
    heap_size_limit: heapLimit,
    number_of_native_contexts: 1,
  }),
  getHeapSpaceStatistics: () =>
    v8.getHeapSpaceStatistics().map((space) => ({
      ...zeroed(space),
      ...(space.space_name === 'old_space' && { space_size: memory.heapTotal, space_used_size: memory.heapUsed }),
    })),
  getHeapCodeStatistics: () => zeroed(v8.getHeapCodeStatistics()),
  getCppHeapStatistics: () => zeroed(Reflect.get(v8, 'getCppHeapStatistics')('brief')),
};

/** Members of `process`. */
export const processValues = {
  resourceUsage: () => ({ ...zeroed(resourceUsage()), maxRSS: memory.rss / 1024 }),
  constrainedMemory: () => 0,
  availableMemory: () => heapLimit,
  cpuUsage: (former?: NodeJS.CpuUsage) => zeroed(cpuUsage(former)),
  ...(threadCpuUsage && { threadCpuUsage: (former?: NodeJS.CpuUsage) => zeroed(threadCpuUsage(former)) }),
  _getActiveHandles: () => [],
  _getActiveRequests: () => [],
};

/** Returns `process.report`. Packages read it to tell glibc from musl. */
export function diagnosticReport(): object {
  const header = { nodejsVersion: process.version, glibcVersionRuntime: '2.36' };
  return {
    getReport: () => ({ header: { ...header }, libuv: [], workers: [], sharedObjects: [] }),
    ...refusals(['writeReport'], 'diagnostic reports'),
  };
}

/** Code takes no virtual time, so the loop is always idle. */
export function eventLoopUtilization(later?: EventLoopUtilization, earlier?: EventLoopUtilization): object {
  const idle = earlier && later ? later.idle - earlier.idle : performance.now() - (later?.idle ?? 0);
  return { idle, active: 0, utilization: 0 };
}

/** Its only sample is the interval of a timer that is not late. */
export function monitorEventLoopDelay({ resolution = 10 } = {}): object {
  const histogram = createHistogram();
  let isEnabled = false;
  const switchTo = (wanted: boolean) => (): boolean => {
    if (isEnabled === wanted) return false;
    isEnabled = wanted;
    if (wanted) histogram.record(resolution * 1e6);
    return true;
  };
  const empty = histogram.reset.bind(histogram);
  const reset = (): void => {
    empty();
    if (isEnabled) histogram.record(resolution * 1e6);
  };
  return Object.assign(histogram, { enable: switchTo(true), disable: switchTo(false), reset });
}

/** Patches `performance` and `navigator`, which all code shares, to give pods the constant values. */
export function simulateMachineValues(): readonly Restore[] {
  const inPod = (holder: object, name: string, value: (real: object) => unknown): Restore =>
    route(holder, name, (real) => (currentSimulation()?.process?.isPod ? value(real) : real));
  return [
    inPod(performance, 'eventLoopUtilization', () => eventLoopUtilization),
    inPod(performance, 'nodeTiming', (real) => zeroed((real as PerformanceEntry).toJSON())),
    inPod(navigator, 'hardwareConcurrency', () => 1),
  ];
}

function zeroed(values: object): object {
  return Object.fromEntries(
    Object.entries(values).map(([name, value]) => [name, typeof value === 'number' ? 0 : value]),
  );
}
