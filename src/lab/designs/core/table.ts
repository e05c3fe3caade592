/**
 * Builds the table of `compare`, with a row for each design (a named set of cluster options), for both the text and the
 * HTML report.
 */
import { groupBy } from '../../common/core/collections.ts';
import { type Column, countText, secondsText, type Table, tableOf } from '../../reports/core/format.ts';
import { confidentSamples } from '../../reports/core/statistics.ts';
import type { DesignRow, Figure, LatencyFigures } from './figures.ts';
import { inRegion } from './regions.ts';
import { type DesignRun } from './run.ts';

type Columns = readonly Column<DesignRow>[];

const name: Column<DesignRow> = ['Design', (row) => row.design];
const downtime: Columns = [
  ['Downtime', ({ withoutService }) => `${figureText(withoutService, 2, 1_000)} s`],
  ['Max downtime', ({ withoutService }) => secondsText(withoutService.worst, 2)],
];
const messages: Column<DesignRow> = ['Messages/write', ({ messagesPerWrite }) => figureText(messagesPerWrite)];
const failures: Columns = [
  ['Tolerates', survivalText],
  ['Failed (indeterminate)', ({ failed, unclear }) => `${failed.median.toFixed(0)} (${unclear.median.toFixed(0)})`],
  ['Spurious elections', ({ needlessElections }) => figureText(needlessElections, 0)],
  ['Lost Leases', ({ lostLeases }) => figureText(lostLeases, 0)],
  ['NotReady nodes', ({ notReadyNodes }) => (notReadyNodes === null ? 'no nodes' : figureText(notReadyNodes, 0))],
];

export function designsTable(rows: readonly DesignRow[]): Table {
  const profile: Column<DesignRow> = ['Profile', (row) => row.profile ?? ''];
  const profiles = new Set(rows.map((row) => row.profile)).size > 1 ? [profile] : [];
  const latencies = latencyColumns(rows, '');
  return tableOf(rows, [name, ...profiles, ...latencies, ...downtime, messages, ...failures, ...siteColumns(rows)]);
}

/** Returns the figures in two tables, because one is too wide for a page. */
export function pageTables(rows: readonly DesignRow[]): Readonly<Record<'Availability' | 'Performance', Table>> {
  return {
    Availability: tableOf(rows, [name, ...downtime, ...failures, ...siteColumns(rows)]),
    Performance: tableOf(rows, [name, ...latencyColumns(rows, ', p50 / p99 (ms)'), messages]),
  };
}

function latencyColumns(rows: readonly DesignRow[], unit: string): Columns {
  return Object.keys(rows[0]?.latency ?? {}).map((region) => [
    `Latency${inRegion(region)}${unit}`,
    ({ latency }) => latencyText(latency[region] ?? null),
  ]);
}

function siteColumns(rows: readonly DesignRow[]): Columns {
  if (rows.every(({ sites }) => sites.length === 0)) return [];
  return [
    ['Masters in', ({ sites }) => sites.map((site) => `${site.name} ${site.masters}`).join(', ')],
    [
      'Sites that may fail',
      ({ sites }) => sites.flatMap((site) => (site.mayFail ? site.name : [])).join(' or ') || 'none',
    ],
  ];
}

/** Explains the figures and their intervals. */
export function tableLegend(runs: readonly DesignRun[]): string {
  const seeds = new Set(runs.map(({ seed }) => seed)).size;
  const figures = `Latency: p50 / p99 in milliseconds. Downtime: the longest gap between successful operations. Medians of ${countText(seeds, 'run')}.`;
  if (seeds < 2) return `${figures}\nOne run does not show the variance. Use more seeds to compare designs.`;
  if (seeds < confidentSamples)
    return `${figures}\nIn brackets: the range of the runs. A 95% confidence interval needs at least ${confidentSamples} seeds.`;
  return `${figures}\nIn brackets: the 95% confidence interval of the median. Designs whose intervals overlap may not differ.`;
}

/** Returns warnings about runs that did not get the same faults, and about faults that were not injected. */
export function faultNotes(runs: readonly DesignRun[]): readonly string[] {
  const designs = [...groupBy(runs, ({ design }) => design)];
  const kindsOf = ({ faults }: DesignRun): string => String(faults.map(({ fault }) => fault).toSorted());
  const counts = designs.map(([design, own]) => {
    const lengths = own.map(({ faults }) => faults.length);
    return `${design} got ${[...new Set([Math.min(...lengths), Math.max(...lengths)])].join(' to ')}`;
  });
  const prevented = designs.flatMap(([design, own]) =>
    [...new Set(own.flatMap((run) => run.prevented ?? []))].map((reason) => {
      const count = own.filter((run) => run.prevented?.includes(reason)).length;
      return `No effect on ${design}, in ${count} of ${countText(own.length, 'run')}: ${reason}`;
    }),
  );
  const areEqual = new Set(runs.map(kindsOf)).size <= 1;
  return [...(areEqual ? [] : [`The runs did not get the same faults: ${counts.join(', ')}.`]), ...prevented];
}

function survivalText({ survives, unusableRuns }: DesignRow): string {
  if (unusableRuns > 0) return `no leader in ${countText(unusableRuns, 'run')}`;
  return survives === 0 ? 'no master down' : `${countText(survives, 'master')} down`;
}

function latencyText(figures: LatencyFigures | null): string {
  return figures === null ? '-' : `${figureText(figures.p50)} / ${figureText(figures.p99)}`;
}

/** Leaves out an interval whose ends look the same. */
function figureText({ median, interval }: Figure, digits = median < 20 ? 1 : 0, unit = 1): string {
  const textOf = (value: number): string => (value / unit).toFixed(digits);
  if (interval === null || textOf(interval.low) === textOf(interval.high)) return textOf(median);
  return `${textOf(median)} [${textOf(interval.low)}–${textOf(interval.high)}]`;
}
