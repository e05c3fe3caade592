/**
 * The interface between the search loop (`search.ts`) and a search strategy. A generator chooses the trials (the
 * individual test runs) one after another, and may learn from their results.
 */

export interface TrialGenerator<Test, Result> {
  /** Returns null if there is no further trial, or none until a running one has ended. */
  next(): Test | null;
  /** Takes the result of a trial of `next`. Several trials can run at the same time. */
  learn?(trial: Test, result: Result): void;
}

/** Returns a generator of trials that are known in advance. */
export function listed<Test>(trials: Iterable<Test>): TrialGenerator<Test, unknown> {
  const rest = trials[Symbol.iterator]();
  return { next: () => rest.next().value ?? null };
}
