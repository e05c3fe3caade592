/**
 * Merges the periodic work of actors. Each of them waits until a multiple of a common interval, the beat. So their
 * timers fire together, and their messages travel together. This saves most of the cost of small tasks, which is to
 * wake threads up.
 */

/** The interval at which the leaders of the profile `fast` renew their leases. Nothing else is more frequent. */
const commonBeatMs = 500;

/**
 * Returns the time from `nowMs` to the beat that is closest to `delayMs` later. It is at least half of `delayMs`. A
 * delay that is shorter than the beat stays as it is.
 */
export function untilBeat(delayMs: number, nowMs: number, beatMs = commonBeatMs): number {
  return delayMs < beatMs ? delayMs : Math.round((nowMs + delayMs) / beatMs) * beatMs - nowMs;
}
