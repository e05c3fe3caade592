/**
 * Lets contenders take turns, so that a change in the machine's speed affects all of them. BENCH_BASE names the folder
 * of another built release that takes part, and BENCH_ROUNDS sets the number of rounds.
 */
import { type Figure, median } from './statistics.ts';

export interface Release {
  readonly name: 'this' | 'base';
  /** The folder that contains its `dist`. */
  readonly root: string;
}

const defaultRounds = 3;

export function releases(): Release[] {
  const base = process.env['BENCH_BASE'];
  const own: Release = { name: 'this', root: '.' };
  return base === undefined ? [own] : [own, { name: 'base', root: base }];
}

/** Returns the contenders once for each round. Each round begins with the next one. */
export function turnsOf<Contender>(contenders: readonly Contender[]): Contender[] {
  const rounds = Number(process.env['BENCH_ROUNDS'] ?? defaultRounds);
  if (!Number.isInteger(rounds) || rounds < 1) {
    throw new Error(`BENCH_ROUNDS is "${process.env['BENCH_ROUNDS']}"; set it to a positive integer`);
  }
  return Array.from({ length: rounds }, (_, round) => {
    const first = round % contenders.length;
    return [...contenders.slice(first), ...contenders.slice(0, first)];
  }).flat();
}

/** Describes the distance between the smallest and the largest sample, as a share of the median. */
export function spreadOf(samples: readonly number[]): string {
  return `${Math.round((100 * (Math.max(...samples) - Math.min(...samples))) / median(samples))} %`;
}

/** Measures the releases in turns, and returns the median of each figure, with that of the base in its note. */
export function compareReleases(measure: (root: string) => readonly Figure[]): Figure[] {
  const results = turnsOf(releases()).flatMap(({ name, root }) =>
    measure(root).map((figure) => ({ release: name, ...figure })),
  );
  const samplesOf = (release: Release['name'], name: string): number[] =>
    results.filter((result) => result.release === release && result.name === name).map(({ value }) => value);
  return [...new Map(results.map(({ name, unit }) => [name, unit]))].map(([name, unit]) => {
    const own = samplesOf('this', name);
    const base = samplesOf('base', name);
    const notes = [`spread ${spreadOf(own)}`];
    if (base.length > 0) {
      const ratio = (median(own) / median(base)).toFixed(2);
      notes.push(`base: ${median(base).toFixed(1)}, spread ${spreadOf(base)}`, `ratio ${ratio}`);
    }
    return { name, value: median(own), unit, note: notes.join('; ') };
  });
}
