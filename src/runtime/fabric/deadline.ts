import type { Clock } from './fabric.ts';

/** Resolves with the result of `promise`, or with `fallback` once `timeoutMs` of the cluster's time have passed. */
export async function withinTime<T>(clock: Clock, promise: Promise<T>, timeoutMs: number, fallback: T): Promise<T> {
  let cancel = (): void => {};
  const late = new Promise<T>((resolve) => {
    cancel = clock.after(timeoutMs, () => resolve(fallback));
  });
  try {
    return await clock.drive(Promise.race([promise, late]));
  } finally {
    cancel();
  }
}
