/** The corpus has a few seeds of each scenario that together reach all its marks. */
import type { ScenarioResult } from './scenario.ts';

export const corpusFile = 'test/clusters/scenarios/corpus.json';

type Candidate = Pick<ScenarioResult, 'seed' | 'marks' | 'steps'>;

/** Chooses the seed with the most new marks for each step, until no seed adds one (greedy weighted set cover). */
export function chooseSeeds(candidates: readonly Candidate[], marks: readonly string[]): number[] {
  const gain = (one: Candidate): number => marks.filter((mark) => one.marks[mark]).length / Math.max(1, one.steps);
  const [best] = candidates.toSorted((left, right) => gain(right) - gain(left) || left.seed - right.seed);
  if (best === undefined || gain(best) === 0) return [];
  const missing = marks.filter((mark) => !best.marks[mark]);
  return [best.seed, ...chooseSeeds(candidates, missing)];
}
