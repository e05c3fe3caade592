/**
 * Sleeps for a duration that a built-in program got from its user. The duration is capped at the maximum of
 * `setTimeout` (24.8 days), because a longer timer would fire at once.
 */
import type { TimerOptions } from 'node:timers';
import { setTimeout } from 'node:timers/promises';
import { timerDelayMs } from '../../../base/timer-limit.ts';

/** Resolves after the time, or after the longest time of a timer. Rejects if the signal is aborted. */
export function delay(durationMs: number, options?: TimerOptions): Promise<void> {
  return setTimeout(timerDelayMs(durationMs), undefined, options);
}
