/**
 * The timer functions that the user's files get in place of the global ones, so that an actor's timers end when it
 * stops or restarts.
 */
import { createRequire } from 'node:module';
import timers from 'node:timers';
import timerPromises from 'node:timers/promises';
import { guardedMicrotask, scopes } from '../../nodejs/scopes/scope.ts';
import {
  type Callback,
  callbackTimers,
  promiseTimers,
  type StartTimer,
  timerScheduler,
} from '../../nodejs/scopes/timer-functions.ts';

/** The globals that each file of the user has as variables. */
export const timerNames = ['setTimeout', 'setInterval', 'setImmediate', 'queueMicrotask'] as const;

export type TimerVariables = Readonly<Record<(typeof timerNames)[number], unknown>>;

const rxjsUrls = new Set<string>();

export class OwnTimers {
  readonly variables: TimerVariables;
  readonly #start: StartTimer;

  constructor(start: StartTimer) {
    this.#start = start;
    this.variables = {
      ...callbackTimers(start),
      queueMicrotask: (callback: unknown) => queueMicrotask(guardedMicrotask(callback) as () => void),
    };
  }

  /** Returns the exports of a built-in module with these timers, or undefined if it has none. */
  moduleAt(url: string): object | undefined {
    if (url === 'node:timers/promises') return this.#promises();
    if (url !== 'node:timers') return undefined;
    const { setTimeout, setInterval, setImmediate } = this.variables;
    return { ...timers, setTimeout, setInterval, setImmediate, promises: this.#promises() };
  }

  #promises(): object {
    return { ...timerPromises, ...promiseTimers(this.#start), scheduler: timerScheduler(this.#start) };
  }
}

const rxjsIntervals = {
  setInterval: (run: Callback, delayMs: number, ...args: unknown[]): unknown =>
    scopes.getStore()?.startOwnTimer?.('setInterval', run, delayMs, args) ?? setInterval(run, delayMs, ...args),
  clearInterval: (timer: NodeJS.Timeout): void => clearInterval(timer),
};

/** RxJS shares no timer between subscribers, so each one can end with the actor that has started it. */
export function giveRxjsOwnTimers(url: string): void {
  if (rxjsUrls.has(url)) return;
  rxjsUrls.add(url);
  try {
    createRequire(url)('rxjs/internal/scheduler/intervalProvider').intervalProvider.delegate ??= rxjsIntervals;
  } catch {
    // Before version 7, RxJS has no such hook, and gets the timers of any package.
  }
}
