/**
 * Catches the unhandled rejections of a controller under test, so that the lab can treat them as a controller failure.
 */

/** The most recent call, for which the next one waits. */
let latest: Promise<unknown> = Promise.resolve();

/**
 * Runs a function. Rejected promises that are not caught during that time go to `take`, and do not end the process.
 * It waits for earlier calls, because such a rejection could not be assigned to one of two.
 */
export function whileTakingUncaught<T>(take: (error: unknown) => void, run: () => Promise<T>): Promise<T> {
  const result = latest.then(() => {
    const others = process.listeners('unhandledRejection');
    process.removeAllListeners('unhandledRejection').on('unhandledRejection', take);
    return run().finally(() => {
      process.off('unhandledRejection', take);
      for (const other of others) process.on('unhandledRejection', other);
    });
  });
  latest = result.catch(() => {});
  return result;
}
