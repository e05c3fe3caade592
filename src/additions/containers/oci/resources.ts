/**
 * Converts the resource limits of a Linux container into the settings of its cgroup, and parses the usage from the
 * files of that cgroup. `../linux/linux-containers.ts` does the I/O. Both versions of cgroups are supported.
 */
import type { ProcessorLimits } from '../../../kubernetes/ports/programs-port.ts';

export interface ContainerLimits extends ProcessorLimits {
  /** In bytes. 0 means no limit. */
  readonly memoryLimitBytes: number;
}

/** Which resources the cgroups of this machine can limit. */
export interface Counted {
  readonly swap: boolean;
  readonly processes: boolean;
}

export interface Resources {
  readonly devices: readonly { readonly allow: boolean; readonly access: string }[];
  /** `swap` limits memory and swap together. */
  readonly memory?: { readonly limit: number; readonly swap?: number };
  readonly pids?: { readonly limit: number };
  readonly cpu: { readonly shares: number; readonly quota?: number; readonly period?: number };
}

/** A group of processes and its usage. */
export interface CgroupReading {
  readonly cpuNanoseconds: number;
  readonly memoryBytes: number;
}

/** The most processes and threads of a container, so that a fork bomb cannot use up those of the machine. */
const processesMax = 16_384;
/** The length of the periods in which the use of the processors is limited. */
export const periodMicroseconds = 100_000;
const quotaMicrosecondsMin = 1_000;
const sharesPerProcessor = 1_024;
const sharesMin = 2;
const millis = 1_000;
const nanosecondsPerMicrosecond = 1_000;

/**
 * Models kubernetes pkg/kubelet/cm MilliCPUToShares and MilliCPUToQuota. A container with a memory limit gets no swap,
 * as on nodes with the default `NoSwap`.
 */
export function resourcesOf(limits: ContainerLimits, isPrivileged: boolean, counted: Counted): Resources {
  const { memoryLimitBytes: limit, cpuLimitMillis, cpuRequestMillis } = limits;
  return {
    devices: [{ allow: isPrivileged, access: 'rwm' }],
    ...(limit > 0 ? { memory: { limit, ...(counted.swap ? { swap: limit } : {}) } } : {}),
    ...(counted.processes ? { pids: { limit: processesMax } } : {}),
    cpu: {
      shares: sharesOf(cpuRequestMillis),
      ...(cpuLimitMillis > 0 ? { quota: quotaOf(cpuLimitMillis), period: periodMicroseconds } : {}),
    },
  };
}

/** Returns the weight of a container when processors are busy. */
export function sharesOf(cpuRequestMillis: number): number {
  return Math.max(sharesMin, Math.floor((cpuRequestMillis * sharesPerProcessor) / millis));
}

/** Returns how many microseconds of processor time a container with this limit can use in each period. */
export function quotaOf(cpuLimitMillis: number): number {
  return Math.max(quotaMicrosecondsMin, Math.floor((cpuLimitMillis * periodMicroseconds) / millis));
}

/**
 * Returns the folders of a container's cgroup, from the text of runc's `state.json`; null if it has none. Unlike
 * `/proc/PID/cgroup`, this file outlasts a process that is killed as soon as it starts.
 */
export function cgroupFolders(state: string): { readonly memory: string; readonly cpu: string } | null {
  const { cgroup_paths: paths } = JSON.parse(state || '{}') as { readonly cgroup_paths?: Record<string, string> };
  // In version 1, each controller has a folder. In version 2, there is only the one without a name.
  const memory = paths?.['memory'] ?? paths?.[''];
  return memory === undefined ? null : { memory, cpu: paths?.['cpuacct'] ?? memory };
}

/** The files of a cgroup that have the usage and the events. Files of the other version are empty. */
export interface CgroupFiles {
  /** `cpuacct.usage`, or `cpu.stat`. */
  readonly cpu: string;
  /** `memory.usage_in_bytes`, or `memory.current`. */
  readonly memory: string;
  readonly memoryStat: string;
}

/** Returns the usage, without memory that only caches files. Returns null if the files cannot be read. */
export function readingOf({ cpu, memory, memoryStat }: CgroupFiles): CgroupReading | null {
  if (cpu === '' || memory === '') return null;
  const microseconds = /^usage_usec (\d+)/m.exec(cpu)?.[1];
  const cpuNanoseconds = microseconds === undefined ? Number(cpu) : Number(microseconds) * nanosecondsPerMicrosecond;
  const inactive = /^(?:total_)?inactive_file (\d+)/m;
  const cached = /^total_inactive_file (\d+)/m.exec(memoryStat) ?? inactive.exec(memoryStat);
  return { cpuNanoseconds, memoryBytes: Math.max(0, Number(memory) - Number(cached?.[1] ?? 0)) };
}

/** Returns whether the kernel has killed a process for its memory, from `memory.oom_control` or `memory.events`. */
export function hasBeenOutOfMemory(events: string): boolean {
  return Number(/^oom_kill (\d+)/m.exec(events)?.[1] ?? 0) > 0;
}
