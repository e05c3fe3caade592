/**
 * Listens for Ctrl-C and SIGTERM from its creation on, so that everything that was started by then can be stopped in
 * order.
 */
export type EndSignal = 'SIGINT' | 'SIGTERM';

const numbers: Readonly<Record<EndSignal, number>> = { SIGINT: 2, SIGTERM: 15 };

export class EndSignals {
  /** Resolves with the first signal. */
  readonly asked: Promise<EndSignal>;
  readonly #forget: () => void;

  constructor() {
    let tell = (_signal: EndSignal): void => {};
    this.asked = new Promise((resolve) => {
      tell = resolve;
    });
    let isAsked = false;
    const hear = (signal: EndSignal): void => {
      // A second signal ends the process at once.
      if (isAsked) process.exit(exitCodeOf(signal));
      isAsked = true;
      tell(signal);
    };
    process.on('SIGINT', hear).on('SIGTERM', hear);
    this.#forget = () => void process.off('SIGINT', hear).off('SIGTERM', hear);
  }

  /** Restores the default, by which signals end the process. */
  close(): void {
    this.#forget();
  }
}

/** Returns the exit code that shells use for a program that was ended by a signal. */
export function exitCodeOf(signal: EndSignal): number {
  return 128 + numbers[signal];
}
