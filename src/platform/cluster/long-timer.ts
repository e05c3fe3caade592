/** A timer for delays of any length. It is needed because `setTimeout` fires at once if its delay exceeds 24.8 days. */
import { timerDelayMs, timerMsMax } from '../../base/timer-limit.ts';

type Timers = Pick<typeof globalThis, 'setTimeout' | 'clearTimeout'>;

/** Returns a function that cancels the timer. */
export function startLongTimer({ setTimeout, clearTimeout }: Timers, delayMs: number, run: () => void): () => void {
  const wait = (leftMs: number): NodeJS.Timeout =>
    setTimeout(leftMs > timerMsMax ? () => (timer = wait(leftMs - timerMsMax)) : run, timerDelayMs(leftMs));
  let timer = wait(delayMs);
  return () => clearTimeout(timer);
}
