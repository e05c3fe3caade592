/**
 * Computes the resource usage of real programs from readings of their counters. Readings are only taken when the usage
 * is requested. So the CPU usage is an average since an earlier reading, or since the start of the container.
 * `windowMs` contains the length of that time.
 */

import type { WallMs } from '../../../base/brand.ts';
import type { ProgramReading } from '../../../kubernetes/ports/programs-port.ts';
import type { ContainerUsage, RuntimeOutcome, RuntimeUsage } from '../../../kubernetes/protocol/runtime.ts';
import { measurableAfterMs, usageRoundsApartMs, usageWindowMinMs } from '../../../node/kubelet/limits.ts';

/** A running container. `programs` contains its own program first, then the commands that run in it. */
export interface Metered {
  readonly id: string;
  readonly podUid: string;
  readonly name: string;
  readonly programs: readonly number[];
}

interface Meter {
  readonly startedAtMs: number;
  /** The last reading of each running program, in nanoseconds of CPU time. */
  counters: ReadonlyMap<number, number>;
  cpuNanoseconds: number;
  /** The values of `cpuNanoseconds` at each time in `#rounds`. */
  readonly samples: Map<number, number>;
}

const millisecondsPerSecond = 1_000;

export class ProgramMeters {
  readonly #meters = new Map<string, Meter>();
  /** The times of earlier readings, with which new ones are compared, in ascending order. */
  #rounds: readonly number[] = [];

  started(containerId: string, nowMs: number): void {
    this.#meters.set(containerId, { startedAtMs: nowMs, counters: new Map(), cpuNanoseconds: 0, samples: new Map() });
  }

  ended(containerId: string): void {
    this.#meters.delete(containerId);
  }

  /**
   * Processes the readings of all programs. A container is omitted if there is no reading of its own program, or if it
   * has just started.
   */
  measured(
    containers: readonly Metered[],
    readings: readonly ProgramReading[],
    nowMs: number,
    wallMs: WallMs,
  ): RuntimeUsage {
    const byProgram = new Map(readings.map((reading) => [reading.program, reading]));
    const reference = this.#rounds.findLast((atMs) => nowMs - atMs >= usageWindowMinMs);
    const usages: ContainerUsage[] = [];
    let windowMs = reference === undefined ? usageWindowMinMs : nowMs - reference;
    for (const container of containers) {
      const meter = this.#meters.get(container.id);
      const own = container.programs.flatMap((program) => byProgram.get(program) ?? []);
      if (meter === undefined || !byProgram.has(container.programs[0] ?? 0)) continue;
      count(meter, own);
      if (nowMs - meter.startedAtMs < measurableAfterMs) continue;
      const sinceMs = Math.max(meter.startedAtMs, reference ?? meter.startedAtMs);
      windowMs = Math.max(windowMs, nowMs - sinceMs);
      usages.push(usageOf(container, meter, own, sinceMs, nowMs));
    }
    this.#remember(nowMs, reference);
    return { measuredAtMs: wallMs, windowMs: Math.round(windowMs), node: sumOf(usages), containers: usages };
  }

  #remember(nowMs: number, reference: number | undefined): void {
    const kept = this.#rounds.filter((atMs) => atMs >= (reference ?? 0));
    const isNew = nowMs - (kept.at(-1) ?? Number.NEGATIVE_INFINITY) >= usageRoundsApartMs;
    this.#rounds = isNew ? [...kept, nowMs] : kept;
    for (const { samples, cpuNanoseconds } of this.#meters.values()) {
      if (isNew) samples.set(nowMs, cpuNanoseconds);
      for (const atMs of samples.keys()) if (!this.#rounds.includes(atMs)) samples.delete(atMs);
    }
  }
}

/** Adds the usage since the last readings. The usage between the last reading of a program and its end is lost. */
function count(meter: Meter, readings: readonly ProgramReading[]): void {
  for (const { program, cpuNanoseconds } of readings) {
    meter.cpuNanoseconds += Math.max(0, cpuNanoseconds - (meter.counters.get(program) ?? 0));
  }
  meter.counters = new Map(readings.map(({ program, cpuNanoseconds }) => [program, cpuNanoseconds]));
}

function usageOf(
  { id, podUid, name }: Metered,
  { samples, cpuNanoseconds }: Meter,
  readings: readonly ProgramReading[],
  sinceMs: number,
  nowMs: number,
): ContainerUsage {
  const used = cpuNanoseconds - (samples.get(sinceMs) ?? 0);
  return {
    containerId: id,
    podUid,
    name,
    cpuNanocores: Math.round((used / (nowMs - sinceMs)) * millisecondsPerSecond),
    cpuNanoseconds: Math.round(cpuNanoseconds),
    workingSetBytes: readings.reduce((sum, { memoryBytes }) => sum + memoryBytes, 0),
  };
}

function sumOf(usages: readonly ContainerUsage[]): RuntimeUsage['node'] {
  const sum = (field: 'cpuNanocores' | 'cpuNanoseconds' | 'workingSetBytes'): number =>
    usages.reduce((total, usage) => total + usage[field], 0);
  return {
    cpuNanocores: sum('cpuNanocores'),
    cpuNanoseconds: sum('cpuNanoseconds'),
    workingSetBytes: sum('workingSetBytes'),
  };
}

/** Adds the usage of two runtimes on one node. Their windows can differ. The result has the longer one. */
export function addedUsage(left: RuntimeUsage, right: RuntimeUsage): RuntimeUsage {
  const containers = [...left.containers, ...right.containers];
  return {
    measuredAtMs: Math.max(left.measuredAtMs, right.measuredAtMs) as WallMs,
    windowMs: Math.max(left.windowMs, right.windowMs),
    node: sumOf(containers),
    containers,
  };
}

/**
 * Adds the usage of the node's other runtime, if there is one. If one of them has no data, returns that of the other.
 */
export function withOthers(
  own: RuntimeOutcome<RuntimeUsage>,
  others: RuntimeUsage | null,
): RuntimeOutcome<RuntimeUsage> {
  if (others === null) return own;
  if (own.type === 'failed') return others.containers.length === 0 ? own : { type: 'done', ...others };
  return { type: 'done', ...addedUsage(others, own) };
}
