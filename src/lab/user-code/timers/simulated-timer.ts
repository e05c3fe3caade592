/** A timeout or an interval in the time of a simulated cluster, with the methods of Node's Timeout. */

import { Subscription } from 'rxjs';
import { type TimerScope, timerScopes } from './timer-scope.ts';

export class SimulatedTimer {
  readonly #scope: TimerScope;
  readonly #run: () => unknown;
  readonly #delayMs: number;
  readonly #repeats: boolean;
  #pending = Subscription.EMPTY;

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
    const { clock, owner } = this.#scope;
    this.close();
    const pending = new Subscription();
    const waiting = new Subscription();
    // Time passes while somebody waits.
    if (owner.isAwaited === true && !this.#repeats) void clock.drive(new Promise<void>((end) => waiting.add(end)));
    const fire = (): unknown => (pending.closed ? undefined : this.#fire());
    const cancel = clock.after(this.#delayMs, () => {
      waiting.unsubscribe();
      owner.whenRunning().then(fire).catch(owner.onError);
    });
    pending.add(waiting);
    pending.add(cancel);
    this.#pending = pending;
    return this;
  }

  close(): this {
    this.#pending.unsubscribe();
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
