/** Moves the timers that Node.js starts for itself, such as the timeout of a socket, into virtual time. */

import type { NativeTimer } from '../../../../platform/nodejs/internals.ts';
import { clearTimeout as clearRealTimeout } from '../../../../waiting/real-timers.ts';

const neverMs = 2 ** 31 - 1;

export class NativeTimers {
  /** True during a call that starts such a timer. */
  isExpected = false;
  readonly #timers = new Set<NativeTimer>();

  /** Returns whether Node.js has started a new timer for a socket: for its timeout, or to try its next address. */
  isSocketTimer(resource: object): boolean {
    return this.isExpected || (resource as NativeTimer)._onTimeout.name === 'internalConnectMultipleTimeout';
  }

  /** Must be called before Node.js has scheduled the timer. */
  adopt(resource: object): void {
    const timer = resource as NativeTimer;
    const refresh = timer._repeat === null ? this.#once(timer) : this.#repeat(timer);
    this.#timers.add(Object.assign(timer.unref(), { _idleTimeout: neverMs, refresh }));
    // Node.js would otherwise reuse the object, and schedule it before the hook sees it.
    timer[Symbol.toPrimitive]();
  }

  close(): void {
    for (const timer of this.#timers) clearRealTimeout(timer);
  }

  /** Starts the timer, and returns its `refresh`. */
  #once(timer: NativeTimer): () => NativeTimer {
    const delayMs = timer._idleTimeout;
    let dueMs = 0;
    let isWaiting = false;
    const wait = (): void => {
      isWaiting = true;
      setTimeout(fire, Math.ceil(dueMs - performance.now() - 1e-6)).unref();
    };
    // A socket refreshes its timer at each read and write, so that only moves the due time.
    const refresh = (): NativeTimer => {
      dueMs = performance.now() + delayMs;
      if (!isWaiting && !timer._destroyed) wait();
      return timer;
    };
    const fire = (): void => {
      isWaiting = false;
      if (!timer._destroyed && dueMs - performance.now() > 1e-3) wait();
      else this.#fire(timer);
    };
    refresh();
    return refresh;
  }

  /** As an interval, the periodic check of a server's connections does not count as a timeout of the program. */
  #repeat(timer: NativeTimer): () => NativeTimer {
    const interval = setInterval(() => {
      if (timer._destroyed) clearInterval(interval);
      this.#fire(timer);
    }, timer._idleTimeout).unref();
    return () => interval.refresh() && timer;
  }

  #fire(timer: NativeTimer): void {
    if (timer._destroyed) this.#timers.delete(timer);
    else timer._onTimeout(...(timer._timerArgs ?? []));
  }
}
