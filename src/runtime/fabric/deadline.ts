import type { Clock } from './fabric.ts';

/** Resolves with the result of `promise`, or with `fallback` once `timeoutMs` of the cluster's time have passed. */
export function withinTime<T>(clock: Clock, promise: Promise<T>, timeoutMs: number, fallback: T): Promise<T> {
  return orAfter(clock, promise, timeoutMs, fallback, (race) => clock.drive(race));
}

/** Like `withinTime`, for work that no call of the program waits for. It does not let simulated time pass. */
export async function orAfter<T>(
  clock: Clock,
  promise: Promise<T>,
  timeoutMs: number,
  fallback: T,
  wait = (race: Promise<T>): Promise<T> => race,
): Promise<T> {
  let cancel = (): void => {};
  const late = new Promise<T>((resolve) => {
    cancel = clock.after(timeoutMs, () => resolve(fallback));
  });
  try {
    return await wait(Promise.race([promise, late]));
  } finally {
    cancel();
  }
}
