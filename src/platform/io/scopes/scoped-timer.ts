/** A timeout or an interval on the clock of a scope, with the methods of Node's Timeout. */

import { must } from '../../../base/assert.ts';
import { type TimerScope, timerScopes } from './timer-scope.ts';

/** The timers that were converted to numbers. These are negative, to differ from the numbers of real timers. */
const numbered = new Map<number, WeakRef<ScopedTimer>>();
let lastNumber = 0;

export class ScopedTimer {
  readonly #scope: TimerScope;
  readonly #run: () => unknown;
  readonly #delayMs: number;
  readonly #repeats: boolean;
  /** Cancels the current delay. Null if there is none. */
  #cancel: (() => void) | null = null;
  #number = 0;

  /** Closes a timer that is given as itself or as its number. Returns false if it is not of this class. */
  static clear(timer: unknown): boolean {
    const own = typeof timer === 'number' ? numbered.get(timer)?.deref() : timer;
    if (own instanceof ScopedTimer) own.close();
    return own instanceof ScopedTimer;
  }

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
    const { owner } = this.#scope;
    const timers = must(this.#scope.timers, 'the scope has timers of its own');
    this.#cancel?.();
    let endWait = (): void => {};
    // Time passes while somebody waits.
    if (owner.isAwaited === true && !this.#repeats) void timers.drive(new Promise((end) => (endWait = end)));
    const fire = (): unknown => (this.#cancel === cancel ? this.#fire() : undefined);
    const cancelDelay = timers.after(this.#delayMs, () => {
      endWait();
      owner.whenRunning().then(fire).catch(owner.onError);
    });
    const cancel = (): void => {
      endWait();
      cancelDelay();
    };
    this.#cancel = cancel;
    return this;
  }

  close(): this {
    this.#cancel?.();
    this.#cancel = null;
    numbered.delete(this.#number);
    return this;
  }

  /** These timers never keep a process alive. */
  hasRef(): boolean {
    return false;
  }

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }

  [Symbol.toPrimitive](): number {
    this.#number ||= lastNumber -= 1;
    if (this.#cancel !== null) numbered.set(this.#number, new WeakRef(this));
    return this.#number;
  }

  [Symbol.dispose](): void {
    this.close();
  }

  #fire(): unknown {
    const { ended, owner } = this.#scope;
    if (ended.aborted || owner.signal?.aborted === true) return undefined;
    if (this.#repeats) this.refresh();
    else this.close();
    return timerScopes.run(this.#scope, this.#run);
  }
}
