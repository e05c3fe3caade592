/** Waits for times that the arguments of a program give. */
import type { TimerOptions } from 'node:timers';
import { setTimeout } from 'node:timers/promises';
import { timerDelayMs } from '../../../base/timer-limit.ts';

/** Resolves after the time, or after the longest time of a timer. Rejects if the signal is aborted. */
export function delay(durationMs: number, options?: TimerOptions): Promise<void> {
  return setTimeout(timerDelayMs(durationMs), undefined, options);
}
