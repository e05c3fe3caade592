/**
 * Processors that run a thread only for a part of the time, as when other programs need the processor. The thread is
 * slow, but not dead: it still responds, and its timers fire late.
 */
import { assert } from '../../../base/assert.ts';

export interface DutyCycle {
  /** The thread or actor runs for this time in each period of `ofMs`. */
  readonly runMs: number;
  readonly ofMs: number;
  /** When the periods begin. It is the same for all threads of a member, because they share a machine. */
  readonly shiftMs: number;
}

export interface ProcessorFault extends DutyCycle {
  readonly thread: string;
}

/** Added to each rest. Otherwise a sum of rounded numbers could end just before the next period again and again. */
const roundingMs = 1e-6;

/** Returns how long a thread has to rest at the given true time, or 0 if it can run. The slowest processor counts. */
export function restMs(faults: readonly DutyCycle[], nowMs: number): number {
  if (faults.length === 0) return 0;
  const { runMs, ofMs, shiftMs } = slowestOf(faults);
  assert(runMs > 0 && runMs < ofMs, 'a slow processor runs for a part of each period', { runMs, ofMs });
  const sinceMs = (((nowMs - shiftMs) % ofMs) + ofMs) % ofMs;
  return sinceMs < runMs ? 0 : ofMs - sinceMs + roundingMs;
}

/** Returns the cycle that runs for the smallest share of the time. There must be at least one. */
export function slowestOf(faults: readonly DutyCycle[]): DutyCycle {
  return faults.reduce((one, other) => (shareOf(other) < shareOf(one) ? other : one));
}

function shareOf({ runMs, ofMs }: DutyCycle): number {
  return runMs / ofMs;
}
