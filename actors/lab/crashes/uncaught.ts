/**
 * Runs a function. Rejected promises that are not caught during that time go to `take`. Otherwise they would end the
 * process.
 */
export async function whileTakingUncaught<T>(take: (error: unknown) => void, run: () => Promise<T>): Promise<T> {
  const others = process.listeners('unhandledRejection');
  process.removeAllListeners('unhandledRejection');
  process.on('unhandledRejection', take);
  try {
    return await run();
  } finally {
    process.off('unhandledRejection', take);
    for (const other of others) process.on('unhandledRejection', other);
  }
}

/** The current experiment. */
let latest: Promise<unknown> = Promise.resolve();

/** Runs an experiment after the earlier ones, because uncaught rejections could not be assigned to one of two. */
export function inTurn<T>(run: () => Promise<T>): Promise<T> {
  const result = latest.then(run);
  latest = result.catch(() => {});
  return result;
}
