/**
 * Merges the periodic work of actors. Each of them waits until a multiple of a common interval, the beat. So their
 * timers fire together, and their messages travel together. This saves most of the cost of small tasks, which is to
 * wake threads up.
 */
import { assert } from './assert.ts';

/** The interval at which the leaders of the profile `fast` renew their leases. Raft has ticks of its own. */
const commonBeatMs = 500;

/**
 * Returns the time from `nowMs` to the beat that is closest to `delayMs` later. It is at least half of `delayMs`. A
 * delay that is shorter than the beat stays as it is.
 */
export function untilBeat(delayMs: number, nowMs: number, beatMs = commonBeatMs): number {
  assert(beatMs > 0, 'a beat has a length', { beatMs });
  return delayMs < beatMs ? delayMs : Math.round((nowMs + delayMs) / beatMs) * beatMs - nowMs;
}
