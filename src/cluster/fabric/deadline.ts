import type { Fabric } from './fabric.ts';

/** Resolves with the result of `promise`, or with `fallback` once `timeoutMs` of the fabric's time have passed. */
export async function withinTime<T>(fabric: Fabric, promise: Promise<T>, timeoutMs: number, fallback: T): Promise<T> {
  let cancel = (): void => {};
  const late = new Promise<T>((resolve) => {
    cancel = fabric.after(timeoutMs, () => resolve(fallback));
  });
  try {
    return await fabric.drive(Promise.race([promise, late]));
  } finally {
    cancel();
  }
}
