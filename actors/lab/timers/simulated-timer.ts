/** A timeout or an interval in the time of a simulated cluster, with the methods of Node's Timeout. */

import type { TimerScope } from './timer-scope.ts';
import { timerScopes } from './timer-scope.ts';

export class SimulatedTimer {
  readonly #scope: TimerScope;
  readonly #run: () => unknown;
  readonly #delayMs: number;
  readonly #repeats: boolean;
  #cancel = (): void => {};

  constructor(scope: TimerScope, run: () => unknown, delayMs: unknown, repeats: boolean) {
    this.#scope = scope;
    this.#run = run;
    // As in Node.js.
    this.#delayMs = Number(delayMs) >= 1 && Number(delayMs) < 2 ** 31 ? Number(delayMs) : 1;
    this.#repeats = repeats;
    this.refresh();
  }

  /** Begins the delay again. If the owner is paused at its end, the function runs after the pause. */
  refresh(): this {
    const { fabric, owner } = this.#scope;
    this.close();
    let isCancelled = false;
    const release = owner.isAwaited === true && !this.#repeats ? letTimePass(fabric) : null;
    const cancel = fabric.after(this.#delayMs, () => {
      release?.();
      owner
        .whenRunning()
        .then(() => (isCancelled ? undefined : this.#fire()))
        .catch(owner.onError);
    });
    this.#cancel = () => {
      isCancelled = true;
      release?.();
      cancel();
    };
    return this;
  }

  close(): this {
    this.#cancel();
    return this;
  }

  /** Simulated timers never keep a process alive. */
  hasRef(): boolean {
    return false;
  }

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }

  [Symbol.dispose](): void {
    this.close();
  }

  #fire(): unknown {
    const { ended, owner } = this.#scope;
    if (ended.aborted || owner.signal?.aborted === true) return undefined;
    if (this.#repeats) this.refresh();
    return timerScopes.run(this.#scope, this.#run);
  }
}

/** Time passes until the returned function is called. */
function letTimePass(fabric: TimerScope['fabric']): () => void {
  let release = (): void => {};
  void fabric.drive(
    new Promise<void>((resolve) => {
      release = resolve;
    }),
  );
  return release;
}
