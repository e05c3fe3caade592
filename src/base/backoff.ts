/** Exponential backoff. Every pause that grows with the number of failures is computed here. */

/** Returns the pause after `retries` earlier retries: `minMs` at first, then `factor` times the last, up to `maxMs`. */
export function backoffMs(retries: number, minMs: number, maxMs: number, factor = 2): number {
  // The power can be Infinity, and zero times Infinity is NaN.
  return minMs === 0 ? 0 : Math.min(maxMs, minMs * factor ** retries);
}

/** Returns the pause that follows `previousMs`, for callers that store the pause and not a count. Begin with 0. */
export function nextBackoffMs(previousMs: number, minMs: number, maxMs: number): number {
  return Math.min(maxMs, Math.max(minMs, 2 * previousMs));
}
