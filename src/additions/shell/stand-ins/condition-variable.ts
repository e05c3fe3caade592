import { timerMsMax } from '../../../base/timer-limit.ts';

/** Wakes tasks that wait for an event. */
export class ConditionVariable {
  #wake: (() => void) | null = null;

  ring(): void {
    this.#wake?.();
  }

  /** Resolves when the bell rings, or after the given time. */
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
