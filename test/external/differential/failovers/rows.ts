/** Compares our rounds of a scenario with those of the real programs, row by row. */
import { quantile } from '../../../../src/lab/reports/core/statistics.ts';
import type { Findings } from './probe.ts';

/** What a row has shown in each round. Undefined if the round had no such thing, such as a failed write. */
type Samples = readonly (Findings[string] | undefined)[];

export function rowsOf(...sides: readonly (readonly Findings[])[]): readonly string[] {
  return [...new Set(sides.flat().flatMap(Object.keys))];
}

export function samplesOf(rounds: readonly Findings[], row: string): Samples {
  return rounds.map((findings) => findings[row]);
}

/**
 * What one side shows in most rounds, the other must show in some. Our median must be within a quarter of the real
 * one, or within the spread of the real rounds.
 */
export function agree(real: Samples, ours: Samples): boolean {
  const covers = (one: Samples, other: Samples) => usualKinds(other).every((kind) => kindsOf(one).includes(kind));
  if (!covers(real, ours) || !covers(ours, real)) return false;
  const figures = figuresOf(real);
  if (figures.length === 0 || figuresOf(ours).length === 0) return true;
  const expected = quantile(figures, 0.5);
  const found = quantile(figuresOf(ours), 0.5);
  return found >= Math.min(expected * 0.75, ...figures) && found <= Math.max(expected * 1.25, ...figures);
}

/**
 * The rule for a drawn scenario, whose one real round is a sample of a random process. It was fixed before any result
 * of ours was known; do not adapt it to results.
 *
 * - A real figure is within the spread of our rounds, widened by 3 s or 15%, whichever is more. For the time of a
 *   write, that is 100 ms or 25%.
 * - Each real kind occurs in one of our rounds, and each kind of all our rounds occurs in the real one. A kind in
 *   parentheses was brief: it counts as occurring, but the other side need not have it.
 *
 * More rounds of ours can only turn a difference into an agreement.
 */
export function fits(row: string, [real]: Samples, ours: Samples): boolean {
  if (typeof real === 'number') {
    const [leastMs, share] = row === 'time of a write, ms' ? [100, 0.25] : [3_000, 0.15];
    const slack = (figure: number): number => Math.max(leastMs, figure * share);
    const figures = figuresOf(ours);
    return figures.some((each) => real >= each - slack(each)) && figures.some((each) => real <= each + slack(each));
  }
  if (real === undefined) return ours.includes(undefined);
  const lasting = (sample: Samples[number]) => kindsOf([sample]).filter((kind) => !kind.startsWith('('));
  const occurs = (kind: string, samples: Samples) =>
    kindsOf(samples).some((each) => [kind, `(${kind})`].includes(each));
  const constant = lasting(ours[0]).filter((kind) => ours.every((sample) => lasting(sample).includes(kind)));
  return lasting(real).every((kind) => occurs(kind, ours)) && constant.every((kind) => occurs(kind, [real]));
}

/** Returns the median, with the spread if it is wanted and notable, or the usual kinds. */
export function summaryOf(samples: Samples, withSpread = false): string {
  const figures = figuresOf(samples);
  if (figures.length * 2 <= samples.length) return usualKinds(samples).join('; ') || 'none';
  const [least, median, most] = [0, 0.5, 1].map((share) => Math.round(quantile(figures, share)).toLocaleString('en'));
  return withSpread && least !== most ? `${median} (${least} to ${most})` : `${median}`;
}

function figuresOf(samples: Samples): number[] {
  return samples.filter((sample) => typeof sample === 'number');
}

function kindsOf(samples: Samples): readonly string[] {
  return samples.flatMap((sample) => (typeof sample === 'number' ? 'a figure' : (sample ?? [])));
}

function usualKinds(samples: Samples): readonly string[] {
  const all = kindsOf(samples);
  return [...new Set(all)].filter((kind) => all.filter((each) => each === kind).length * 2 > samples.length);
}
