/**
 * A scope says to whom running code belongs: to an actor, or to a client of a test. Node.js carries it across awaits
 * and callbacks, so the rest of the process has none. See docs/internals/adr/0035-actor-scopes.md.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { Random } from '../../../base/random.ts';
import type { ClockReading } from '../../../runtime/actor/input.ts';
import type { StartTimer } from './timer-functions.ts';

export interface Scope {
  /** Starts the timers of the user's files that are loaded in this scope. They end with it. */
  readonly startOwnTimer?: StartTimer;
  /** Takes uncaught errors and unhandled rejections. */
  readonly onUncaught?: (error: unknown) => void;
  readonly simulated?: Simulated;
}

/** What code in a simulation gets in place of the machine. */
export interface Simulated {
  /** The same object for all scopes that share their instances of packages. */
  readonly realm: { readonly isOver: boolean };
  readonly now: () => ClockReading;
  readonly random: () => Random;
  readonly startTimer: StartTimer;
  /** Is called when the code starts work that the simulation does not wait for, such as `readFile`. */
  readonly onRealIo: (call: string) => void;
}

export const scopes = new AsyncLocalStorage<Scope | undefined>();

/** Code in this scope has the real world, but the globals that it keeps follow the scope of their later callers. */
export const emptyScope: Scope = {};

export function currentSimulation(): Simulated | undefined {
  const simulated = scopes.getStore()?.simulated;
  return simulated?.realm.isOver === false ? simulated : undefined;
}

/** Runs code that belongs to no test and no actor, although one of them has caused it. */
export function unscoped<T>(run: () => T): T {
  return scopes.getStore() === undefined ? run() : scopes.run(undefined, run);
}

/** Node.js before 24 leaves the scope of a microtask before it reports its error. */
export function guardedMicrotask(callback: unknown): unknown {
  const onUncaught = scopes.getStore()?.onUncaught;
  if (onUncaught === undefined || typeof callback !== 'function') return callback;
  return () => {
    try {
      callback();
    } catch (error) {
      onUncaught(error);
    }
  };
}
