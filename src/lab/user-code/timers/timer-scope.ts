/**
 * Decides which clock the code of a test sees. The decision follows the code through its awaits and callbacks, so the
 * rest of the process keeps the real clock, and each client has timers of its own.
 */

import { AsyncLocalStorage } from 'node:async_hooks';
import type { Clock } from '../../../cluster/fabric/fabric.ts';

/** The code of one client, or the rest of a test. */
export interface TimerOwner {
  /** Resolves when the owner is not paused. */
  readonly whenRunning: () => Promise<void>;
  /** Takes the error of a timer's function. */
  readonly onError: (error: unknown) => void;
  /** True if nobody else may be waiting for the cluster, so that its timeouts must let time pass. */
  readonly isAwaited?: boolean;
  /** Ends its timers. */
  readonly signal?: AbortSignal;
}

export interface TimerScope {
  readonly clock: Pick<Clock, 'after' | 'drive' | 'wallMs' | 'monotonicMs'>;
  /** False if the test keeps the real clock. Its use is then reported to `onRealClock`. */
  readonly isFake: boolean;
  readonly onRealClock: (name: string) => void;
  /** Aborted at the end of the test. */
  readonly ended: AbortSignal;
  readonly owner: TimerOwner;
}

export const timerScopes = new AsyncLocalStorage<TimerScope>();

/** Runs a function whose timers belong to one client. Outside of `withTimers`, it only runs the function. */
export function asTimerOwner<T>(owner: TimerOwner, run: () => T): T {
  const scope = timerScopes.getStore();
  return scope === undefined ? run() : timerScopes.run({ ...scope, owner }, run);
}
