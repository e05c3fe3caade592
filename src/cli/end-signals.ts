/**
 * Catches Ctrl-C and SIGTERM for a CLI command. An `EndSignals` listens from its creation on, so that whatever the
 * command has started by then can be shut down cleanly.
 */
export type EndSignal = 'SIGINT' | 'SIGTERM';

const numbers: Readonly<Record<EndSignal, number>> = { SIGINT: 2, SIGTERM: 15 };

export class EndSignals {
  /** Resolves with the first signal. */
  readonly asked: Promise<EndSignal>;
  readonly #removeListeners: () => void;

  constructor() {
    const { promise, resolve: tell } = Promise.withResolvers<EndSignal>();
    this.asked = promise;
    let isAsked = false;
    const onSignal = (signal: EndSignal): void => {
      // A second signal ends the process at once.
      if (isAsked) process.exit(exitCodeOf(signal));
      isAsked = true;
      tell(signal);
    };
    process.on('SIGINT', onSignal).on('SIGTERM', onSignal);
    this.#removeListeners = () => void process.off('SIGINT', onSignal).off('SIGTERM', onSignal);
  }

  /** Restores the default, by which signals end the process. */
  close(): void {
    this.#removeListeners();
  }
}

/** Returns the exit code that shells use for a program that was ended by a signal. */
export function exitCodeOf(signal: EndSignal): number {
  return 128 + numbers[signal];
}
