/** The table of designs, for the text and the page. */
import { groupBy } from '../../common/core/collections.ts';
import { type Column, countText, profileNote, secondsText, type Table, tableOf } from '../../reports/core/format.ts';
import type { DesignRow, Figure, LatencyFigures } from './figures.ts';
import { inRegion } from './regions.ts';
import { type DesignRun } from './run.ts';

/** With fewer runs, all of them can have had the same luck, such as the same leader after a fault. */
const certainSeeds = 10;

export function designsTable(rows: readonly DesignRow[]): Table {
  const latencies = Object.keys(rows[0]?.latency ?? {}).map((region): Column<DesignRow> => {
    return [`Latency${inRegion(region)}`, ({ latency }) => latencyText(latency[region] ?? null)];
  });
  const ofProfile: Column<DesignRow> = ['Profile', ({ profile = '' }) => profile];
  const ofSites: readonly Column<DesignRow>[] = [
    ['Masters in', ({ sites }) => sites.map(({ name, masters }) => `${name} ${masters}`).join(', ')],
    [
      'Sites that may fail',
      ({ sites }) => sites.flatMap((site) => (site.mayFail ? site.name : [])).join(' or ') || 'none',
    ],
  ];
  return tableOf(rows, [
    ['Design', ({ design }) => design],
    ...(new Set(rows.map(({ profile }) => profile)).size > 1 ? [ofProfile] : []),
    ...latencies,
    ['Downtime', ({ withoutService }) => `${figureText(withoutService, 2, 1_000)} s`],
    ['Max downtime', ({ withoutService }) => secondsText(withoutService.worst, 2)],
    ['Messages/write', ({ messagesPerWrite }) => figureText(messagesPerWrite)],
    ['Tolerates', survivalText],
    ['Failed (indeterminate)', ({ failed, unclear }) => `${failed.median.toFixed(0)} (${unclear.median.toFixed(0)})`],
    ['Spurious elections', ({ needlessElections }) => figureText(needlessElections, 0)],
    ...(rows.some(({ sites }) => sites.length > 0) ? ofSites : []),
  ]);
}

/** Explains the figures and their margins. */
export function tableLegend(runs: readonly DesignRun[]): string {
  const seeds = new Set(runs.map(({ seed }) => seed)).size;
  const profiles = profileNote(runs.map(({ profile }) => profile));
  const figures = `${profiles}\nLatency: p50 / p99 in milliseconds. Downtime: the longest gap between successful operations. Medians of ${countText(seeds, 'run')}.`;
  if (seeds < 2) return `${figures}\nOne run does not show the variance. Use more seeds to compare designs.`;
  const doubt = seeds < certainSeeds ? ` With fewer than ${certainSeeds} runs, the margins may be too small.` : '';
  return `${figures}\n± is the margin of error across seeds. Designs whose ranges overlap may not differ.${doubt}`;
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

/** The margin is rounded up, because a smaller one would promise too much. */
function figureText({ median, margin }: Figure, digits = median < 20 ? 1 : 0, unit = 1): string {
  const text = (median / unit).toFixed(digits);
  const step = 10 ** digits;
  return margin === null ? text : `${text} ±${(Math.ceil((margin / unit) * step) / step).toFixed(digits)}`;
}
