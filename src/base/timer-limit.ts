/** A timer of Node.js with a longer delay than this, 24.8 days, fires at once. */
export const timerMsMax = 2 ** 31 - 1;

/** Returns the nearest delay that a timer can have. NaN counts as zero. */
export function timerDelayMs(delayMs: number): number {
  return delayMs > 0 ? Math.min(delayMs, timerMsMax) : 0;
}
