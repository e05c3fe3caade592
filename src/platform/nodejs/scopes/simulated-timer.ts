/**
 * The object that `setTimeout`, `setInterval` and `setImmediate` return to simulated code. It has the methods of a
 * Node.js timer, such as `ref` and `refresh`, but its owner schedules it in virtual time.
 */
import { AsyncResource } from 'node:async_hooks';
import type { ScopeSimulation } from '../../../runtime/ports/actor-scopes.ts';
import type { Callback, StartTimer, Timer, TimerKind } from './timer-functions.ts';

/** The code of one actor, one client, or the rest of a test. */
export interface TimerOwner {
  /** Calls `run` after virtual time. Returns a function that cancels the call. */
  readonly after: (delayMs: number, run: () => void) => () => void;
  /** Runs the callback of a due timer as a task of its own, unless the owner has ended. */
  readonly dispatch: (fire: () => unknown) => void;
  /** Lets virtual time pass until the returned function is called. Absent if something else advances the clock. */
  readonly letTimePass?: () => () => void;
  /** Keeps the owner's process alive until the returned function is called. */
  readonly hold?: (resource: string) => () => void;
  /** Takes the delay of each new timeout. Absent if the code is not the user's. */
  readonly noteTimeout?: ((delayMs: number) => void) | undefined;
  /** Present for programs and actors, whose pending timers a test outlasts. */
  readonly program?:
    | (Pick<ScopeSimulation, 'nowMs' | 'pendingTimers'> & { readonly isAlive: () => boolean })
    | undefined;
}

/** An immediate takes a little time, so that a loop of them does not stop the clock. */
const immediateMs = 0.05;

/** The timers that were converted to numbers. These are negative, to differ from the numbers of real timers. */
const numbered = new Map<number, WeakRef<SimulatedTimer>>();
let lastNumber = 0;

export function simulatedTimers(owner: TimerOwner): StartTimer {
  return (kind, callback, delayMs, args) =>
    new (kind === 'setImmediate' ? Immediate : Timeout)(owner, kind, callback, delayMs, args);
}

export class SimulatedTimer implements Timer {
  readonly #owner: TimerOwner;
  readonly #run: () => unknown;
  #delayMs: number;
  readonly #repeats: boolean;
  /** Cancels the current delay. Null if there is none. */
  #cancel: (() => void) | null = null;
  #stopTime: (() => void) | undefined;
  #hasRef = true;
  #isCleared = false;
  #number = 0;

  /** Closes a timer that is given as itself or as its number. Returns false if it is not of this class. */
  static clear(timer: unknown): boolean {
    const own = typeof timer === 'object' ? timer : numbered.get(Number(timer))?.deref();
    if (own instanceof SimulatedTimer) own.close();
    return own instanceof SimulatedTimer;
  }

  constructor(owner: TimerOwner, kind: TimerKind, callback: Callback, delayMs: unknown, args: readonly unknown[]) {
    const context = new AsyncResource('SimulatedTimer');
    const wantedMs = Number(delayMs);
    this.#owner = owner;
    this.#run = () => context.runInAsyncScope(callback, this, ...args);
    // The limits are those of Node.js.
    if (kind === 'setImmediate') this.#delayMs = immediateMs;
    else this.#delayMs = wantedMs >= 1 && wantedMs < 2 ** 31 ? Math.trunc(wantedMs) : 1;
    this.#repeats = kind === 'setInterval';
    if (kind === 'setTimeout') owner.noteTimeout?.(this.#delayMs);
    this.refresh();
  }

  /** Packages use `_destroyed` and `_idleTimeout`, because Node.js has no public names for them. */
  get _destroyed(): boolean {
    return this.#cancel === null;
  }

  set _destroyed(isDestroyed: boolean) {
    if (isDestroyed) this.close();
  }

  get _idleTimeout(): number {
    return this.#isCleared ? -1 : this.#delayMs;
  }

  set _idleTimeout(delayMs: number) {
    if (delayMs < 0) this.close();
    else this.#delayMs = delayMs;
  }

  /** Begins the delay again, also after the timer has fired. */
  refresh(): this {
    if (this.#isCleared) return this;
    this.#cancel?.();
    const cancelDelay = this.#owner.after(this.#delayMs, () =>
      this.#owner.dispatch(() => (this.#cancel === cancel ? this.#fire() : undefined)),
    );
    const cancel = this.#listed(cancelDelay);
    this.#cancel = cancel;
    return this.#updateWait();
  }

  /** Lists the current delay as pending, until the returned function cancels it. */
  #listed(cancelDelay: () => void): () => void {
    const { program } = this.#owner;
    if (program === undefined || this.#delayMs === immediateMs) return cancelDelay;
    const pending = { dueMs: program.nowMs() + this.#delayMs, isAwaited: () => this.#hasRef && program.isAlive() };
    program.pendingTimers.add(pending);
    return () => {
      program.pendingTimers.delete(pending);
      cancelDelay();
    };
  }

  close(): this {
    this.#isCleared = true;
    return this.#deactivate();
  }

  hasRef(): boolean {
    return this.#hasRef;
  }

  ref(): this {
    this.#hasRef = true;
    return this.#updateWait();
  }

  unref(): this {
    this.#hasRef = false;
    return this.#updateWait();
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
    if (this.#repeats) this.refresh();
    else this.#deactivate();
    return this.#run();
  }

  #deactivate(): this {
    this.#cancel?.();
    this.#cancel = null;
    numbered.delete(this.#number);
    return this.#updateWait();
  }

  /**
   * While the timer is pending and referenced, it keeps its owner's process alive. In an owner without a process, such
   * as a test, a pending timeout lets virtual time pass instead, because somebody is presumably waiting for it.
   */
  #updateWait(): this {
    if (this.#cancel !== null && this.#hasRef) {
      this.#stopTime ??=
        this.#owner.hold?.(this.constructor.name) ?? (this.#repeats ? undefined : this.#owner.letTimePass?.());
    } else {
      this.#stopTime?.();
      this.#stopTime = undefined;
    }
    return this;
  }
}

class Timeout extends SimulatedTimer {}
class Immediate extends SimulatedTimer {}
