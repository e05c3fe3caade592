/**
 * The timers and clocks of the machine. A cluster runs partly on the thread of a test, where `vi.useFakeTimers()` can
 * replace the global ones at any time, also before this module is loaded.
 */

/** The fake timers of Vitest, Jest and Sinon have a clock that keeps what they have replaced. */
interface Faked {
  readonly clock?: Readonly<Record<string, unknown>>;
}

export const setTimeout = original(globalThis, 'setTimeout');
export const clearTimeout = original(globalThis, 'clearTimeout');
export const setInterval = original(globalThis, 'setInterval');
export const clearInterval = original(globalThis, 'clearInterval');

const realPerformance = original(globalThis, 'performance');
/** Keeps the real `now`, which a simulation replaces. */
export const performance = { now: realPerformance.now.bind(realPerformance) };

/** Returns the milliseconds since 1970. */
export const wallClockMs: () => number = original(globalThis, 'Date').now;

export function sleep(durationMs: number): Promise<void> {
  return new Promise((resolve) => void setTimeout(resolve, durationMs));
}

/** Resolves with `value` after a time, unless the process has nothing else to do and ends. */
export function lateValue<Value>(delayMs: number, value: Value): Promise<Value> {
  return new Promise((resolve) => void setTimeout(resolve, delayMs, value).unref());
}

/** Returns a member as it was before fake timers replaced it. */
export function original<Holder, Name extends keyof Holder & string>(holder: Holder, name: Name): Holder[Name] {
  return ((holder[name] as Faked | undefined)?.clock?.[`_${name}`] ?? holder[name]) as Holder[Name];
}
