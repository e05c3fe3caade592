/**
 * Collects the timeouts and lease TTLs that the tested code uses, so that `fuzz` can inject faults that outlast them.
 */
import { parseDurationMs } from '../../../base/duration.ts';
import type { FaultDuration, FaultStep } from '../../../cluster/faults/core/plan.ts';
import type { SeenTimeouts } from '../../../runtime/host/timeout-log.ts';

/** A fault that outlasts a timeout also stands for those that are shorter by up to this factor. */
const similarBy = 2;

/** The time in which an expired timeout or lease is noticed, and a rival takes over. */
export const takeoverMs = 300;

/** The faults that leave a caller waiting for a reply, and so can make its timeout expire. */
const outages = ['kill', 'pause', 'isolate', 'partition', 'drop', 'delay'] as const;

export class Timeouts {
  readonly ofProgramMs = new Set<number>();
  readonly ofClientsMs = new Set<number>();

  /** Adds the timeouts of a run. `ignoresSimilar` skips those close to a known one, such as a backoff with jitter. */
  learn(seen: SeenTimeouts | undefined, ignoresSimilar = false): void {
    for (const key of ['ofProgramMs', 'ofClientsMs'] as const)
      for (const timeoutMs of seen?.[key] ?? []) {
        const isSimilar = (knownMs: number): boolean => Math.max(knownMs / timeoutMs, timeoutMs / knownMs) < similarBy;
        if (!ignoresSimilar || ![...this[key]].some(isSimilar)) this[key].add(timeoutMs);
      }
  }

  /** The longest comes first. */
  longerThan(minMs: number): readonly number[] {
    const all = new Set([...this.ofProgramMs, ...this.ofClientsMs]);
    return [...all].filter((timeoutMs) => timeoutMs > minMs).sort((left, right) => right - left);
  }
}

/** Returns the longest of each group of similar timeouts, the longest first. */
export function distinctTimeouts(timeoutsMs: readonly number[]): readonly number[] {
  const distinct: number[] = [];
  for (const timeoutMs of timeoutsMs.toSorted((left, right) => right - left))
    if (timeoutMs * similarBy < (distinct.at(-1) ?? Infinity)) distinct.push(timeoutMs);
  return distinct;
}

/** Returns how long a step keeps somebody waiting, if it lasts for `lastedMs`. */
export function outageMsOf(step: FaultStep, lastedMs = 'for' in step ? msOf(step.for ?? 0) : 0): number {
  if ('delay' in step) return Math.max(...[step.by].flat().map(msOf));
  const isPartial = 'chance' in step && step.chance !== 1;
  return !isPartial && outages.some((fault) => fault in step) ? lastedMs : 0;
}

export function msOf(time: FaultDuration): number {
  return typeof time === 'number' ? time : (parseDurationMs(time) ?? 0);
}

export function msText(durationMs: number): string {
  return `${Math.ceil(durationMs)}ms`;
}
