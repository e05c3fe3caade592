/**
 * Builds the functions of `node:timers` and `node:timers/promises` from a single function that starts a timer, so that
 * simulated timers and those of actors have the full API.
 */
import timerPromises from 'node:timers/promises';
import { promisify } from 'node:util';
import { original, setTimeout as realSetTimeout } from '../../../waiting/real-timers.ts';

export type Callback = (...args: unknown[]) => unknown;
export type TimerKind = 'setTimeout' | 'setInterval' | 'setImmediate';

export interface Timer extends Disposable {
  unref(): unknown;
}

export type StartTimer = (kind: TimerKind, callback: Callback, delayMs: unknown, args: readonly unknown[]) => Timer;

interface WaitOptions {
  readonly signal?: AbortSignal;
  readonly ref?: boolean;
}

const realWait = original(timerPromises, 'setTimeout');

export function callbackTimers(start: StartTimer): Readonly<Record<TimerKind, Callback>> {
  const checked = (kind: TimerKind, callback: unknown, delayMs: unknown, args: readonly unknown[]): Timer =>
    // Node.js throws its own error for anything else.
    typeof callback === 'function'
      ? start(kind, callback as Callback, delayMs, args)
      : realSetTimeout(callback as never);
  const timers: Record<TimerKind, Callback> = {
    setTimeout: (callback, delayMs, ...args) => checked('setTimeout', callback, delayMs, args),
    setInterval: (callback, delayMs, ...args) => checked('setInterval', callback, delayMs, args),
    setImmediate: (callback, ...args) => checked('setImmediate', callback, 0, args),
  };
  for (const kind of ['setTimeout', 'setImmediate'] as const)
    Object.defineProperty(timers[kind], promisify.custom, { get: () => promiseTimers(start)[kind] });
  return timers;
}

export function promiseTimers(start: StartTimer): Readonly<Record<TimerKind, Callback>> {
  return {
    setTimeout: (delayMs, value, options = {}) => wait(start, 'setTimeout', delayMs, value, options as WaitOptions),
    setInterval: (delayMs, value, options = {}) => ticks(start, delayMs, value, options as WaitOptions),
    setImmediate: (value, options = {}) => wait(start, 'setImmediate', 0, value, options as WaitOptions),
  };
}

/** Returns the `scheduler` of `node:timers/promises`. */
export function timerScheduler(start: StartTimer): Readonly<Record<'wait' | 'yield', Callback>> {
  const { setTimeout, setImmediate } = promiseTimers(start);
  return { wait: (delayMs, options) => setTimeout(delayMs, undefined, options), yield: () => setImmediate() };
}

function wait(
  start: StartTimer,
  kind: TimerKind,
  delayMs: unknown,
  value: unknown,
  options: WaitOptions,
): Promise<unknown> {
  if (isRefused(options)) return refusal(options);
  const { signal, ref = true } = options;
  return new Promise((resolve) => {
    const abort = (): void => {
      timer[Symbol.dispose]();
      resolve(refusal(options));
    };
    const end = (): void => {
      signal?.removeEventListener('abort', abort);
      resolve(value);
    };
    const timer = start(kind, end, delayMs, []);
    if (!ref) timer.unref();
    signal?.addEventListener('abort', abort, { once: true });
  });
}

/** Ticks that pass while the consumer is busy are yielded later. */
async function* ticks(start: StartTimer, delayMs: unknown, value: unknown, options: WaitOptions): AsyncGenerator {
  if (isRefused(options)) await refusal(options);
  const { signal, ref = true } = options;
  let dueCount = 0;
  let wake = (): void => {};
  const tick = (): void => {
    dueCount += 1;
    wake();
  };
  const abort = (): void => {
    timer[Symbol.dispose]();
    wake();
  };
  const timer = start('setInterval', tick, delayMs, []);
  if (!ref) timer.unref();
  signal?.addEventListener('abort', abort, { once: true });
  const isAborted = (): boolean => signal?.aborted === true;
  try {
    while (!isAborted()) {
      if (dueCount === 0) await new Promise<void>((resolve) => (wake = resolve));
      for (; dueCount > 0; dueCount -= 1) yield value;
    }
    await refusal(options);
  } finally {
    timer[Symbol.dispose]();
    signal?.removeEventListener('abort', abort);
  }
}

/** Returns whether the options are invalid, or their signal is aborted. */
function isRefused(options: WaitOptions | null): boolean {
  if (typeof options !== 'object' || options === null) return true;
  const { signal, ref = true } = options;
  return typeof ref !== 'boolean' || (signal !== undefined && signal?.aborted !== false);
}

/** Lets Node.js make the error, so that it has the same class, code and cause. */
function refusal(options: WaitOptions): Promise<unknown> {
  return realWait(0, undefined, options);
}
