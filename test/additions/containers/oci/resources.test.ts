/** Limits of cgroups, and readings from the files of both versions. */
import { describe, expect, test } from 'vitest';
import {
  cgroupFolders,
  hasBeenOutOfMemory,
  readingOf,
  resourcesOf,
} from '../../../../src/additions/containers/oci/resources.ts';

const nothing = { swap: false, processes: false };

test.each([
  ['no limits', [0, 0, 0], { cpu: { shares: 2 } }],
  ['half a processor', [0, 500, 250], { cpu: { shares: 256, quota: 50_000, period: 100_000 } }],
  ['hardly any processor', [0, 1, 1], { cpu: { shares: 2, quota: 1_000, period: 100_000 } }],
  ['memory', [1_024, 0, 0], { cpu: { shares: 2 }, memory: { limit: 1_024 } }],
])('%s', (_name, [memoryLimitBytes = 0, cpuLimitMillis = 0, cpuRequestMillis = 0], expected) => {
  const devices = [{ allow: false, access: 'rwm' }];
  expect(resourcesOf({ memoryLimitBytes, cpuLimitMillis, cpuRequestMillis }, false, nothing)).toEqual({
    devices,
    ...expected,
  });
});

describe('cgroup v1', () => {
  test('has a folder for each controller', () => {
    const state = JSON.stringify({ cgroup_paths: { '': '/c', memory: '/memory/a', cpuacct: '/cpu,cpuacct/b' } });
    expect(cgroupFolders(state)).toEqual({ memory: '/memory/a', cpu: '/cpu,cpuacct/b' });
  });

  test('reports usage without the page cache', () => {
    const memoryStat = 'inactive_file 1\ntotal_inactive_file 300\n';
    expect(readingOf({ cpu: '5000\n', memory: '1000\n', memoryStat })).toEqual({
      cpuNanoseconds: 5_000,
      memoryBytes: 700,
    });
    expect(hasBeenOutOfMemory('oom_kill_disable 0\nunder_oom 0\noom_kill 1\n')).toBe(true);
  });
});

describe('cgroup v2', () => {
  test('has one folder', () => {
    expect(cgroupFolders('{"cgroup_paths":{"":"/a/b"}}')).toEqual({ memory: '/a/b', cpu: '/a/b' });
  });

  test('reports usage without the page cache', () => {
    const cpu = 'usage_usec 7\nuser_usec 3\n';
    expect(readingOf({ cpu, memory: '1000\n', memoryStat: 'anon 5\ninactive_file 100\n' })).toEqual({
      cpuNanoseconds: 7_000,
      memoryBytes: 900,
    });
    expect(hasBeenOutOfMemory('low 0\noom 1\noom_kill 0\n')).toBe(false);
  });
});

test('a container that has ended has no usage', () => {
  expect(readingOf({ cpu: '', memory: '', memoryStat: '' })).toBeNull();
});

test('a limit of memory also counts for swap, if the machine counts that', () => {
  const limits = { memoryLimitBytes: 100, cpuLimitMillis: 0, cpuRequestMillis: 0 };
  expect(resourcesOf(limits, false, { ...nothing, swap: true }).memory).toEqual({ limit: 100, swap: 100 });
  expect(resourcesOf({ ...limits, memoryLimitBytes: 0 }, false, { ...nothing, swap: true }).memory).toBeUndefined();
});

test('a container has a PID limit', () => {
  const limits = { memoryLimitBytes: 0, cpuLimitMillis: 0, cpuRequestMillis: 0 };
  expect(resourcesOf(limits, false, { ...nothing, processes: true }).pids).toEqual({ limit: 16_384 });
});
