import { timerMsMax } from '../../../base/timer-limit.ts';

/**
 * Lets the loop that runs the built-in shell's tasks sleep until input, a signal or a result arrives. It supports one
 * waiter, and a `ring` without a waiter is lost. Its users call it the bell.
 */
export class ConditionVariable {
  #wake: (() => void) | null = null;

  ring(): void {
    this.#wake?.();
  }

  /** Resolves at the next `ring`, or after `ms` milliseconds. */
  async wait(ms: number): Promise<void> {
    let timer: NodeJS.Timeout | undefined;
    await new Promise<void>((resolve) => {
      this.#wake = resolve;
      if (ms < timerMsMax) timer = setTimeout(resolve, Math.max(0, ms));
    });
    this.#wake = null;
    clearTimeout(timer);
  }
}
