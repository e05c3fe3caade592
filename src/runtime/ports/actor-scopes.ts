/**
 * The interface of actor scopes. A scope attributes running code to the spawned actor that has started it, also across
 * callbacks and Promises, so that its timers and uncaught errors belong to that actor. The implementation for Node.js
 * is in src/platform/nodejs/scopes.
 */

import type { Random } from '../../base/random.ts';
import type { HostAccess } from '../actor/actor.ts';

export interface ScopeOwner {
  readonly host: HostAccess;
  readonly random: Random;
  /** Calls `run` in a step of the actor, after a delay on its clock. Returns a function that cancels the call. */
  readonly after: (delayMs: number, run: () => void) => () => void;
  /** Takes the uncaught errors and unhandled rejections of the code. */
  readonly onError: (error: unknown) => void;
}

export interface ActorScope {
  /** Runs code in this scope, with everything that it starts. */
  run<T>(work: () => T): T;
  /** Must be called when the actor's module has loaded. */
  loaded(): void;
  /** Ends the timers of the user's files. Later errors still go to the owner. */
  close(): void;
}

export interface ActorScopes {
  open(owner: ScopeOwner): ActorScope;
  /** Runs code of the runtime that an actor has caused, outside of its scope. */
  unscoped<T>(work: () => T): T;
  /** Must be called after the last actor has ended. */
  close(): void;
}

/** What a simulation offers to the scopes of its actors. */
export interface ScopeSimulation {
  /** Calls `run` after virtual time, outside of any actor. Returns a function that cancels the call. */
  readonly after: (delayMs: number, run: () => void) => () => void;
  readonly nowMs: () => number;
  /** An object that identifies the simulation, as a key in the platform's tables. */
  readonly machine: object;
  /** Announces code that runs in the next turn of the event loop, so that the next event waits for it. */
  readonly willRun: () => void;
  readonly onLeak: (leak: Leak) => void;
  /** Takes the delay of each timeout that the user's code sets, so that a search can outlast it. */
  readonly noteTimeout: (delayMs: number) => void;
  /** Has the timers of the user's code while they are pending. */
  readonly pendingTimers: Set<PendingTimer>;
}

/** One delay of a timeout or an interval. */
export interface PendingTimer {
  /** In the time of the simulation. */
  readonly dueMs: number;
  /** False if the timer is unreferenced, or if its process or actor has ended. */
  isAwaited(): boolean;
}

/** Something real that simulated code has used. */
export interface Leak {
  /**
   * After `timing` and `randomness`, a seed may not repeat its run. An `escape` is out of reach of faults. After a
   * `halt`, a real server does not run as it would in a cluster, so a failure of the run proves nothing. That also
   * holds after an `obstacle`, which is a command that the built-in shell cannot carry out. A `notice` is about
   * something else that a simulated process lacks.
   */
  readonly type: 'timing' | 'randomness' | 'escape' | 'halt' | 'obstacle' | 'notice';
  /** What a test calls it in its option `accept`. It is the same for all leaks of one kind. */
  readonly name: string;
  /** The file and line of the call. */
  readonly caller: string;
  /** Names the line, and says what to use instead. */
  readonly text: string;
}

/** Follows the real timers of the program around a simulation. */
export interface TimerWatch {
  /** Returns a warning about a timer that is long overdue in virtual time, if there is a new one. */
  takeOutrun(): string | null;
  close(): void;
}

/** For platforms that cannot follow code. */
export const noActorScopes: ActorScopes = {
  open: () => ({ run: (work) => work(), loaded: () => {}, close: () => {} }),
  unscoped: (work) => work(),
  close: () => {},
};
