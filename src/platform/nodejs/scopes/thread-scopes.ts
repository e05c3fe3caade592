/**
 * Implements actor scopes (scope.ts) for real worker threads. A scope routes uncaught errors to the user's actor that
 * caused them, and ends its timers with it. Unlike in a simulation, no global is replaced, and the timers are those of
 * Node.js.
 */
import { AsyncResource } from 'node:async_hooks';
import type { ActorScope, ActorScopes, ScopeOwner } from '../../../runtime/ports/actor-scopes.ts';
import { type NativeTimer, requireInternals } from '../internals.ts';
import { skipLaterExitListeners } from '../kill.ts';
import { type Scope, scopes, unscoped } from './scope.ts';
import type { StartTimer } from './timer-functions.ts';

const sweepMin = 64;

export function threadScopes(): ActorScopes {
  requireInternals('timers');
  const onUncaught = (error: unknown): void => {
    const take = scopes.getStore()?.onUncaught;
    // This ends the thread, as it would without a listener.
    if (take === undefined) throw error;
    take(error);
  };
  process.on('uncaughtException', onUncaught).on('unhandledRejection', onUncaught);
  let running: Set<ActorScope> | undefined;
  const open = (owner: ScopeOwner): ActorScope => {
    if (running === undefined) skipLaterExitListeners(() => running?.size !== 0);
    running ??= new Set();
    return new ThreadScope(owner, running);
  };
  return { open, unscoped, close: () => {} };
}

class ThreadScope implements ActorScope {
  readonly #owner: ScopeOwner;
  readonly #scope: Scope;
  readonly #running: Set<ActorScope>;
  /** The timers that may be active. A sweep removes the others whenever their number has doubled. */
  #timers: NativeTimer[] = [];
  #sweepAt = sweepMin;
  #isClosed = false;

  constructor(owner: ScopeOwner, running: Set<ActorScope>) {
    this.#running = running.add(this);
    this.#owner = owner;
    this.#scope = { startOwnTimer: this.#start, onUncaught: owner.onError };
  }

  run<T>(work: () => T): T {
    return scopes.run(this.#scope, work);
  }

  loaded(): void {}

  close(): void {
    this.#isClosed = true;
    this.#running.delete(this);
    for (const timer of this.#timers.splice(0)) timer[Symbol.dispose]();
  }

  readonly #start: StartTimer = (kind, callback, delayMs, args) => {
    const { host, after } = this.#owner;
    let isPostponed = false;
    const fire = (): void => {
      if (this.#isClosed) return timer[Symbol.dispose]();
      if (isPostponed) return;
      if (!host.isHeld()) return void callback.apply(timer, args as unknown[]);
      isPostponed = true;
      const resume = (): void => {
        isPostponed = false;
        if (timer._onTimeout !== null) fire();
      };
      after(0, AsyncResource.bind(resume));
    };
    const started = kind === 'setImmediate' ? setImmediate(fire) : globalThis[kind](fire, delayMs as number);
    const timer = started as unknown as NativeTimer;
    if (this.#isClosed) timer[Symbol.dispose]();
    else if (this.#timers.push(timer) >= this.#sweepAt) this.#sweep();
    return timer;
  };

  #sweep(): void {
    this.#timers = this.#timers.filter((timer) => !timer._destroyed);
    this.#sweepAt = Math.max(sweepMin, 2 * this.#timers.length);
  }
}
