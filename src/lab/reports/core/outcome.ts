/** The rule by which every report of the lab derives its outcome from its violations and its doubts. */

export type Outcome = 'ok' | 'violated' | 'unknown';

/**
 * Returns `ok` only without violations and doubts. A doubt is anything that was planned but not decided: a search that
 * was cut short, a test in which nothing happened, a check that gave up. A violation stands in spite of doubts.
 */
export function outcomeOf(violations: readonly unknown[], doubts: readonly unknown[]): Outcome {
  if (violations.length > 0) return 'violated';
  return doubts.length > 0 ? 'unknown' : 'ok';
}
