/**
 * Decides which timers and clocks the code of a test or an actor sees. The decision follows the code through its awaits
 * and callbacks, so the rest of the process keeps the real ones, and each client and actor has timers of its own.
 */

import { AsyncLocalStorage } from 'node:async_hooks';

/** The code of one actor, one client, or the rest of a test. */
export interface TimerOwner {
  /** Resolves when the owner is not paused. */
  readonly whenRunning: () => Promise<void>;
  /** Takes the error of a timer's function. */
  readonly onError: (error: unknown) => void;
  /** True if `onError` also takes the uncaught errors and unhandled rejections of the owner's code. */
  readonly catchesAll?: boolean;
  /** True if nobody else may be waiting for the cluster, so that its timeouts must let time pass. */
  readonly isAwaited?: boolean;
  /** Ends its timers. */
  readonly signal?: Pick<AbortSignal, 'aborted'>;
}

export interface TimerScope {
  /** Null if the code uses the real timers. */
  readonly timers: {
    after(delayMs: number, run: () => void): () => void;
    drive(promise: Promise<void>): unknown;
  } | null;
  /** Null if the code uses the real clocks. */
  readonly dates: { wallMs(): number; monotonicMs(): number } | null;
  /** Is called when the code uses a real timer or clock. */
  readonly onRealClock: (name: string) => void;
  /** Aborted at the end of the test. Its code then has the real timers and clocks again. */
  readonly ended: Pick<AbortSignal, 'aborted'>;
  readonly owner: TimerOwner;
}

export const timerScopes = new AsyncLocalStorage<TimerScope | undefined>();

/** Runs a function whose timers belong to one client. Outside of `withTimers`, it only runs the function. */
export function asTimerOwner<T>(owner: TimerOwner, run: () => T): T {
  const scope = timerScopes.getStore();
  return scope === undefined ? run() : timerScopes.run({ ...scope, owner }, run);
}

/** Runs code that belongs to no test and no actor, although one of them has caused it. */
export function unscoped<T>(run: () => T): T {
  return timerScopes.getStore() === undefined ? run() : timerScopes.run(undefined, run);
}
