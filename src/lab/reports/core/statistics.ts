/** Quantiles and confidence intervals for the measurements in the lab's reports. */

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

/** The number of samples from which the interval of a median has a confidence of at least 95 %. */
export const confidentSamples = 6;

/**
 * Returns the confidence interval of the median, from order statistics. Each sample is below the true median with a
 * chance of one half, whatever the distribution, so the binomial distribution says how many samples can be left out at
 * each end. Both ends are measured values. With too few samples for 95 %, they are the smallest and the largest one.
 */
export function medianInterval(samples: readonly number[]): { readonly low: number; readonly high: number } {
  const sorted = samples.toSorted((left, right) => left - right);
  const count = sorted.length;
  // A logarithm, because the chance itself is too small for a number if there are over 1,000 samples.
  let logChance = -count * Math.LN2;
  let tail = Math.exp(logChance);
  let leftOut = 0;
  for (; leftOut < count; leftOut += 1) {
    logChance += Math.log((count - leftOut) / (leftOut + 1));
    tail += Math.exp(logChance);
    if (tail > 0.025) break;
  }
  return { low: sorted[leftOut] ?? Number.NaN, high: sorted[count - 1 - leftOut] ?? Number.NaN };
}
