/**
 * A scope says to whom the running code belongs: to an actor, or to a client of a test. It is kept in an
 * AsyncLocalStorage, so it follows awaits and callbacks. The patched globals of Node.js read it to decide who gets an
 * uncaught error, and whether a caller gets virtual time and seeded randomness. All other code has no scope, and gets
 * the real behaviour. See docs/internals/adr/0035-actor-scopes.md.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { Random } from '../../../base/random.ts';
import type { ClockReading } from '../../../runtime/actor/input.ts';
import type { Leak } from '../../../runtime/ports/actor-scopes.ts';
import type { Origin } from './origin.ts';
import type { SimulatedProcess } from './simulated-process.ts';
import type { StartTimer } from './timer-functions.ts';

export interface Scope {
  /** Starts the timers of the user's files that are loaded in this scope. They end with it. */
  readonly startOwnTimer?: StartTimer;
  /** Takes uncaught errors and unhandled rejections with their promises. */
  readonly onUncaught?: (error: unknown, rejected?: unknown) => void;
  /** Takes a call of `process.exit` outside of a simulation, which then throws the error. */
  readonly onExit?: (error: ProcessExit) => void;
  /** Takes the real resources that the code uses, although it is part of a simulation. */
  readonly onLeak?: (leak: Leak) => void;
  /** The call on whose behalf Node.js works in this scope. */
  readonly origin?: () => Origin | null;
  readonly simulated?: Simulated;
}

/** What the actors of a simulation share, or the clients of a test. */
export interface Realm {
  readonly isOver: boolean;
  /** The same object for a test and the actors of its cluster. */
  readonly machine: object;
  readonly nowMs: () => number;
}

/** What code in a simulation gets in place of the machine. */
export interface Simulated {
  readonly realm: Realm;
  /** Absent for the code of a test, which has the globals of the real process. */
  readonly process?: SimulatedProcess;
  /** Only for pods, and for the test of a cluster that has them. */
  readonly network?: SimulatedNetwork | undefined;
  readonly now: () => ClockReading;
  /** How far `process.hrtime` and `os.uptime` are ahead of `performance.now`. Default: 0. */
  readonly uptimeAtOriginMs?: number;
  readonly random: () => Random;
  readonly startTimer: StartTimer;
  readonly isAlive: () => boolean;
  /** Calls `release` when the code dies. Returns a function that cancels this. */
  readonly atDeath: (release: () => void) => () => void;
  /** Takes a call of `process.exit`, which then throws the error. */
  readonly exit: (error: ProcessExit) => void;
}

export interface SimulatedNetwork {
  /** Sees each new resource of Node.js. Returns whether it has taken care of it. */
  adopt(type: string, resource: object): boolean;
}

/** Unwinds the code that has called `process.exit`, because that call must not return. */
export class ProcessExit extends Error {
  readonly exitCode: number;

  constructor(exitCode: number) {
    super(`process.exit(${exitCode}) was called`);
    this.exitCode = exitCode;
  }
}

export const scopes = new AsyncLocalStorage<Scope | undefined>();

/**
 * A scope that simulates nothing. Unlike code without a scope, it sees the patched globals. So a reference that it
 * captures, such as `Date`, is still simulated when code in a simulation calls it later.
 */
export const emptyScope: Scope = {};

export function currentSimulation(): Simulated | undefined {
  const simulated = scopes.getStore()?.simulated;
  return simulated?.realm.isOver === false ? simulated : undefined;
}

/** Runs code that belongs to no test and no actor, although one of them has caused it. */
export function unscoped<T>(run: () => T): T {
  return scopes.getStore() === undefined ? run() : scopes.run(undefined, run);
}

/** Runs a callback, and passes its error to the current scope. */
export function attempt(callback: () => unknown): void {
  try {
    callback();
  } catch (error) {
    const onUncaught = scopes.getStore()?.onUncaught;
    if (onUncaught !== undefined) onUncaught(error);
    else if (!(error instanceof ProcessExit)) throw error;
  }
}

/** Node.js before 24 leaves the scope of a microtask before it reports its error. */
export function guardedMicrotask(callback: unknown): unknown {
  return typeof callback === 'function' ? () => attempt(callback as () => unknown) : callback;
}
