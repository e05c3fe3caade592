import type { Clock } from './fabric.ts';

/**
 * Waits with a deadline on the cluster's clock, which is virtual in simulation. Resolves with the result of `promise`,
 * or with `fallback` once `timeoutMs` of the cluster's time have passed.
 */
export function withinTime<T>(clock: Clock, promise: Promise<T>, timeoutMs: number, fallback: T): Promise<T> {
  return orAfter(clock, promise, timeoutMs, fallback, (race) => clock.drive(race));
}

/** Like `withinTime`, for work that no call of the program waits for. It does not let simulated time pass. */
async function orAfter<T>(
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

/** Timers and the cluster's clock can disagree by this much without a pause. */
const slackMs = 50;

/** Like `orAfter`, but waits again if a pause of the whole cluster has used up the time and `outlastsPause` holds. */
export async function waitAtMost(
  clock: Clock,
  promise: Promise<unknown>,
  timeoutMs: number,
  outlastsPause: () => boolean,
): Promise<void> {
  const endMs = clock.monotonicMs() + timeoutMs - slackMs;
  const late = Symbol('late');
  while ((await orAfter(clock, promise, timeoutMs, late)) === late)
    if (clock.monotonicMs() >= endMs || !outlastsPause()) return;
}
