/** The distribution of many measurements. */

export interface Distribution {
  readonly count: number;
  readonly min: number;
  readonly median: number;
  readonly p90: number;
  readonly p99: number;
  readonly max: number;
}

/** Returns the value at quantile `q` (0 to 1) of unsorted samples, or NaN without samples. */
export function quantile(samples: readonly number[], q: number): number {
  const sorted = samples.toSorted((left, right) => left - right);
  return sorted[Math.min(sorted.length - 1, Math.floor(q * sorted.length))] ?? Number.NaN;
}

/** Returns null for no samples. */
export function distributionOf(samples: readonly number[]): Distribution | null {
  if (samples.length === 0) return null;
  const at = (q: number): number => quantile(samples, q);
  return { count: samples.length, min: at(0), median: at(0.5), p90: at(0.9), p99: at(0.99), max: at(1) };
}

/** Rounds to one decimal, which is enough for pixels and milliseconds. */
export function rounded(value: number): number {
  return Math.round(value * 10) / 10;
}
