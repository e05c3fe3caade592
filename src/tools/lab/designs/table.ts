/** The cells of the table of designs, for the text and the page. */
import { countText, secondsText } from '../texts.ts';
import type { DesignRow, Figure, LatencyFigures } from './figures.ts';

/** Returns the headers of the columns after the latencies. */
export function otherColumns(rows: readonly DesignRow[]): readonly string[] {
  const ofSites = rows.some(({ sites }) => sites.length > 0) ? ['MASTERS IN', 'SITES THAT MAY FAIL'] : [];
  const ofFailures = ['FAILED (UNCLEAR)', 'NEEDLESS ELECTIONS'];
  return ['WITHOUT SERVICE', 'WORST', 'MESSAGES A WRITE', 'STILL WRITES WITH', ...ofFailures, ...ofSites];
}

/** Returns the cells of a row, in the order of the columns. */
export function cellsOf(row: DesignRow): readonly string[] {
  const { design, latency, withoutService, sites } = row;
  const mayFail = sites.filter((site) => site.mayFail).map(({ name }) => name);
  const ofSites = [sites.map(({ name, masters }) => `${name} ${masters}`).join(', '), mayFail.join(' or ') || 'none'];
  return [
    design,
    ...Object.values(latency).map(latencyText),
    `${figureText({ median: withoutService.median / 1_000, margin: secondsOf(withoutService.margin) }, 2)} s`,
    secondsText(withoutService.worst, 2),
    figureText(row.messagesPerWrite),
    survivalText(row),
    `${row.failed.median.toFixed(0)} (${row.unclear.median.toFixed(0)})`,
    figureText(row.needlessElections, 0),
    ...(sites.length === 0 ? [] : ofSites),
  ];
}

function survivalText({ survives, unusableRuns }: DesignRow): string {
  if (unusableRuns > 0) return `no leader in ${countText(unusableRuns, 'run')}`;
  return survives === 0 ? 'no master down' : `${countText(survives, 'master')} down`;
}

function latencyText(figures: LatencyFigures | null): string {
  return figures === null ? '-' : `${figureText(figures.p50)} / ${figureText(figures.p99)}`;
}

/** The margin is rounded up, because a smaller one would promise too much. */
function figureText({ median, margin }: Figure, digits = median < 20 ? 1 : 0): string {
  if (margin === null) return median.toFixed(digits);
  const step = 10 ** digits;
  return `${median.toFixed(digits)} ±${(Math.ceil(margin * step) / step).toFixed(digits)}`;
}

function secondsOf(ms: number | null): number | null {
  return ms === null ? null : ms / 1_000;
}

/** With fewer runs, all of them can have had the same luck, such as the same leader after a fault. */
const certainSeeds = 10;

/** Explains the margins. */
export function marginText(seeds: number): string {
  if (seeds < 2) return 'One run does not show how much is chance. Use more seeds to compare designs.';
  const text =
    'The number after ± is how far other seeds can move the figure. Designs whose ranges overlap may be equal.';
  return seeds < certainSeeds ? `${text} With fewer than ${certainSeeds} runs, others may be equal, too.` : text;
}
