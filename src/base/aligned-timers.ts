/**
 * Timer coalescing for the periodic work of actors, such as lease renewals. Each actor rounds its due time to a
 * multiple of a common interval, so their timers fire together and their messages travel together. This saves most of
 * the cost of small tasks, which is to wake threads up.
 */
import { assert } from './assert.ts';

/** The interval at which the leaders of the profile `fast` renew their leases. Raft has ticks of its own. */
const commonIntervalMs = 500;

/**
 * Returns the time from `nowMs` to the multiple of `intervalMs` that is closest to `delayMs` later. It is at least half
 * of `delayMs`. A delay that is shorter than the interval stays as it is.
 */
export function alignedDelayMs(delayMs: number, nowMs: number, intervalMs = commonIntervalMs): number {
  assert(intervalMs > 0, 'a beat has a length', { beatMs: intervalMs });
  return delayMs < intervalMs ? delayMs : Math.round((nowMs + delayMs) / intervalMs) * intervalMs - nowMs;
}
