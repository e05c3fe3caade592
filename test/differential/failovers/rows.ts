/** Compares our rounds of a scenario with those of the real programs, row by row. */
import { quantile } from '../../../src/lab/reports/core/statistics.ts';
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
