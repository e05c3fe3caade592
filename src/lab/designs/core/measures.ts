/**
 * Compares cluster setups by measures of which less is better, such as downtime, for the HTML reports of `compare` and
 * `measureFailover`. It writes the result sentence, which names a winner only if the confidence intervals do not
 * overlap, and builds the charts.
 */

import { countText, durationText, listText } from '../../reports/core/format.ts';
import type { Block, IntervalChart } from '../../reports/core/report-page.ts';
import { confidentSamples, medianInterval, quantile } from '../../reports/core/statistics.ts';

export interface Measure {
  /** A singular noun, such as `downtime`. */
  readonly name: string;
  /** `ms`, or the things that are counted. */
  readonly unit: string;
  /** The value of each run, by setup. A setup without values is left out. */
  readonly setups: readonly { readonly name: string; readonly samples: readonly number[] }[];
}

interface Estimate {
  readonly name: string;
  readonly samples: readonly number[];
  readonly median: number;
  readonly low: number;
  readonly high: number;
}

/** What one measure shows. Findings with the same `type` and `subject` share a clause. */
interface Finding {
  readonly type: keyof typeof clauses;
  readonly subject: string;
  readonly text: string;
  /** The smallest number of runs of a setup. */
  readonly runs: number;
}

const clauses = {
  best: (subject: string, figures: string) => `${subject} the lowest ${figures}`,
  alone: (subject: string, figures: string) => `with ${subject}, ${figures}`,
  open: (_: string, figures: string) => `none is clearly best in ${figures}`,
  noise: (_: string, figures: string) => `${figures}, with differences that are within the noise`,
  same: (_: string, figures: string) => `there is no difference in ${figures}`,
} as const;

const namesMax = 3;

/** `run` is the word for one sample. The sentence begins with `scope`. */
export function resultSentence(measures: readonly Measure[], run: string, scope = ''): string {
  const findings = measures.flatMap((measure) => findingOf(measure) ?? []);
  const parts = Object.entries(clauses).flatMap(([type, clause]) => {
    const own = findings.filter((finding) => finding.type === type);
    if (own.length === 0) return [];
    const texts = Array.from(
      Map.groupBy(own, ({ subject }) => subject),
      ([subject, group]) => clause(subject, listText(group.map(({ text }) => text))),
    );
    const runs = Math.min(...own.map((finding) => finding.runs));
    const doubt = `; however, ${countText(runs, run)} ${runs === 1 ? 'is' : 'are'} too few to rule out noise`;
    return `${texts.join('; ')}${type === 'best' && runs < confidentSamples ? doubt : ''}`;
  });
  const sentence = parts.length === 0 ? `there is no ${run} to compare` : `${scope}${parts.join('; ')}`;
  return `${sentence.charAt(0).toUpperCase()}${sentence.slice(1)}.`;
}

/** Setups are the best ones only if each of their intervals is below the intervals of all others. */
function findingOf(measure: Measure): Finding | null {
  const all = estimatesOf(measure).toSorted((one, other) => one.median - other.median);
  const [first] = all;
  if (first === undefined) return null;
  const text = (value: number): string => valueText(value, measure);
  const range = (some: readonly Estimate[]): string =>
    [...new Set([some[0], some.at(-1)].map((each) => text(each?.median ?? 0)))].join(' to ');
  const runs = Math.min(...all.map(({ samples }) => samples.length));
  const statement = `the ${measure.name} is ${range(all)}`;
  if (all.length === 1) return { type: 'alone', subject: quoted(first.name), text: statement, runs };
  // A gap that vanishes in rounding is none.
  const isBelow = ({ high }: Estimate, { low }: Estimate): boolean => high < low && text(high) !== text(low);
  const count = all.findIndex(
    (_, at) => at > 0 && all.slice(0, at).every((one) => all.slice(at).every((other) => isBelow(one, other))),
  );
  if (count !== -1) {
    const best = all.slice(0, count);
    const figures = `${measure.name} (${range(best)}, against ${range(all.slice(count))})`;
    const names = measure.setups.flatMap(({ name }) => (best.some((each) => each.name === name) ? quoted(name) : []));
    const subject = count > namesMax ? `${quoted(first.name)} and ${count - 1} others` : listText(names);
    return { type: 'best', subject: `${subject} ${count === 1 ? 'has' : 'have'}`, text: figures, runs };
  }
  const isSame = all.every(({ samples }) => samples.every((value) => value === first.median));
  const hasGap = all.some((one) => all.some((other) => isBelow(one, other)));
  if (!isSame && !hasGap) return { type: 'noise', subject: '', text: statement, runs };
  return { type: isSame ? 'same' : 'open', subject: '', text: `${measure.name} (${range(all)})`, runs };
}

/** Leaves out the charts that would show nothing but zeros. */
export function intervalCharts(measures: readonly Measure[]): Block {
  return {
    type: 'intervals',
    charts: measures.map(chartOf).filter(({ rows }) => rows.some(({ samples }) => samples.some(Boolean))),
  };
}

function chartOf(measure: Measure): IntervalChart {
  const all = estimatesOf(measure);
  const isLong = measure.unit === 'ms' && all.some(({ samples }) => samples.some((ms) => ms >= 1_000));
  const scaled = (value: number): number => Number((value / (isLong ? 1_000 : 1)).toPrecision(4));
  return {
    title: `${measure.name.charAt(0).toUpperCase()}${measure.name.slice(1)}`,
    unit: isLong ? 'seconds' : measure.unit === 'ms' ? 'milliseconds' : measure.unit,
    rows: all.map(({ name, samples, median, low, high }) => ({
      name,
      median: scaled(median),
      text: valueText(median, measure),
      low: scaled(low),
      high: scaled(high),
      samples: [...new Set(samples.map(scaled))],
    })),
  };
}

function estimatesOf({ setups }: Measure): readonly Estimate[] {
  return setups.flatMap(({ name, samples }) => {
    const { low, high } = medianInterval(samples);
    return samples.length === 0 ? [] : { name, samples, median: quantile(samples, 0.5), low, high };
  });
}

function valueText(value: number, { unit }: Measure): string {
  return unit === 'ms' ? durationText(value) : value.toLocaleString('en');
}

export function quoted(name: string): string {
  return `“${name}”`;
}
