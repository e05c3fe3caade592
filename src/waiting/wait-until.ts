/** The one way to wait for a condition that no event announces. Flows have `waitUntil` in src/runtime/actor. */

import { pollIntervalMs } from '../base/poll-interval.ts';
import type { Deadline } from './deadline.ts';

/** What a check returns while its condition does not hold. */
type NotYet = false | null | undefined;

/** Returns the pause before the next check, from the time since the wait began and the duration of the last check. */
export type PollInterval = (elapsedMs: number, checkMs: number) => number;

/** A check that begins at or just before the deadline still needs time for a reply. */
const checkMsMin = 100;

/**
 * Calls `check` until it returns anything but false, null or undefined, and resolves with that. Resolves with null at
 * the deadline. `check` runs at least once, must end within the time that it is given, and ends the wait if it throws.
 */
export async function waitUntil<Result>(
  deadline: Deadline,
  check: (remainingMs: number) => Result | NotYet | Promise<Result | NotYet>,
  interval: PollInterval = pollIntervalMs,
): Promise<Result | null> {
  for (;;) {
    const beganMs = deadline.elapsedMs;
    const result = await check(Math.max(checkMsMin, deadline.remainingMs));
    if (result !== false && result !== null && result !== undefined) return result;
    if (deadline.hasPassed) return null;
    const { elapsedMs } = deadline;
    await deadline.sleep(interval(elapsedMs, elapsedMs - beganMs));
  }
}
