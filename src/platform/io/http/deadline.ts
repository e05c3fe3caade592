/**
 * A timeout for HTTP responses, for code that runs outside of actors. If the timer fires late because this thread was
 * stalled or paused, the response may have arrived without being read. The timeout is then extended by the delay.
 */
import { timerDelayMs } from '../../../base/timer-limit.ts';

/** Shorter delays are normal for a busy thread. */
const standstillMinMs = 50;
/** The timeout must end even on a machine with constant delays. */
const extensionsMax = 5;

export class Deadline {
  #timer: NodeJS.Timeout | undefined;
  #extensions = 0;

  constructor(afterMs: number, passed: () => void) {
    this.#wait(afterMs, afterMs, passed);
  }

  cancel(): void {
    clearTimeout(this.#timer);
  }

  #wait(leftMs: number, afterMs: number, passed: () => void): void {
    const dueMs = performance.now() + leftMs;
    this.#timer = setTimeout(() => {
      const lateMs = performance.now() - dueMs;
      if (lateMs < standstillMinMs || this.#extensions === extensionsMax) return passed();
      this.#extensions += 1;
      return this.#wait(Math.min(lateMs, afterMs), afterMs, passed);
    }, timerDelayMs(leftMs));
  }
}
