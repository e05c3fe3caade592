/**
 * Draws a comparison of designs: for each design, the latency over time with a thin line for each seed, the faults as
 * shaded areas, and marks for failed operations.
 */

import { must } from '../../../base/assert.ts';
import { addTo, countUpTo, groupBy } from '../../common/core/collections.ts';
import { durationText } from '../../reports/core/format.ts';
import { escapeHtml, htmlPage, htmlTable, type Pictures, seriesColors } from '../../reports/core/html.ts';
import { quantile, rounded } from '../../reports/core/statistics.ts';
import type { DesignRow } from './figures.ts';
import { onlyRegion } from './regions.ts';
import { type DesignRun, type FailedOperation, gapsOf, type Operation } from './run.ts';
import { designsTable, faultNotes, tableLegend } from './table.ts';
import { tradeOffPlot } from './trade-offs.ts';

const width = 900;
const height = 180;
/** The edges of the area with the lines. */
const left = 60;
const right = width - 20;
const top = 8;
const bottom = height - 24;
/** The number of points of a line. */
const pointsMax = 150;
/** A line is broken where no operation has succeeded for this time, or for several times its usual interval. */
const outageMinMs = 150;

/** The axes, which are the same for all designs. */
interface Axes {
  readonly x: (atMs: number) => number;
  readonly y: (latencyMs: number) => number;
  readonly marks: string;
}

export function designsPage(rows: readonly DesignRow[], runs: readonly DesignRun[], pictures: Pictures): string {
  const axes = axesOf(runs);
  const key = Object.keys(rows[0]?.latency ?? {}).map(
    (region, index) =>
      `<span><i style="background:${colorOf(index)}"></i>${region === onlyRegion ? 'all clients' : escapeHtml(region)}</span>`,
  );
  const plots = rows.map(({ design }) => {
    const own = runs.filter((run) => run.design === design);
    const marks = [axes.marks, ...own.map((run) => runMarks(run, own.length, axes)), ...failureMarks(own, axes)];
    const picture = pictures.get(design);
    return `<h2>${escapeHtml(design)}</h2>
<div class="plot"><svg viewBox="0 0 ${width} ${height}" role="img" aria-label="${escapeHtml(design)}: latency over time">${marks.join('')}</svg></div>
${picture === undefined ? '' : `<details><summary>The first run in detail</summary>${picture}</details>`}`;
  });
  return htmlPage(
    'Designs under the same load and the same faults',
    `<style>body { max-width: 86rem; } table { font-size: 14px; } th, td { padding: .2rem .5rem; } td { white-space: nowrap; } svg { max-width: 70rem; }</style>
${htmlTable(designsTable(rows))}
<p class="note">${[tableLegend(runs), ...faultNotes(runs).map(escapeHtml)].join('<br>')}</p>
${tradeOffPlot(rows)}
<p class="note">The plots show the latency of each operation at its completion time, by client region. Each thin line is one run. It has a gap, and a bar below, where no operation succeeded. Shaded areas are faults. × marks failed operations, and ? indeterminate ones. The scale is logarithmic.</p>
<p class="key">${key.join('')}</p>
${plots.join('\n')}`,
  );
}

/** The axis of latencies is logarithmic, and spans at least a factor of ten. */
function axesOf(runs: readonly DesignRun[]): Axes {
  const lastedMs = Math.max(...runs.map((run) => run.lastedMs));
  const decadeOf = (ms: number): number => Math.log10(Math.max(1, ms));
  const decades = runs.flatMap((run) => linesOf(run).flat()).map(({ ms }) => decadeOf(ms));
  const first = decades.length === 0 ? 0 : Math.floor(decades.reduce((one, other) => Math.min(one, other)));
  const last = Math.ceil(decades.reduce((one, other) => Math.max(one, other), first + 1));
  const x = (ms: number): number => rounded(left + ((right - left) * Math.min(ms, lastedMs)) / lastedMs);
  const y = (ms: number): number => rounded(bottom - ((bottom - top) * (decadeOf(ms) - first)) / (last - first));
  const grid = Array.from({ length: last - first + 1 }, (_, index) => 10 ** (first + index)).map(
    (ms) =>
      `<line class="grid" x1="${left}" x2="${right}" y1="${y(ms)}" y2="${y(ms)}"/><text class="soft" x="${left - 8}" y="${y(ms) + 4}" text-anchor="end">${durationText(ms)}</text>`,
  );
  const times = Array.from({ length: 6 }, (_, index) => (lastedMs * index) / 5).map(
    (ms) => `<text class="soft" x="${x(ms)}" y="${height - 4}" text-anchor="middle">${ms && durationText(ms)}</text>`,
  );
  return { x, y, marks: [...grid, ...times].join('') };
}

/** Returns for each region the median latency of the operations that ended in each part of the time. */
function linesOf({ operations, lastedMs }: DesignRun): readonly (readonly Operation[])[] {
  const partMs = lastedMs / pointsMax;
  return Object.values(operations).map((own) => {
    const parts = new Map<number, number[]>();
    for (const { atMs, ms } of own) addTo(parts, Math.floor(Math.min(atMs + ms, lastedMs) / partMs), ms);
    return Array.from(parts, ([part, latencies]) => ({ atMs: (part + 0.5) * partMs, ms: quantile(latencies, 0.5) }));
  });
}

/** Returns the faults, the lines and the outages of one of `count` runs. */
function runMarks(run: DesignRun, count: number, { x, y }: Axes): string {
  const area = (fromMs: number, untilMs: number, top: number, opacity: number): string =>
    `x="${x(fromMs)}" y="${top}" width="${rounded(Math.max(1, x(untilMs) - x(fromMs)))}" height="${bottom - top}" fill-opacity="${(opacity / count).toFixed(3)}"`;
  const shades = run.faults.map(
    ({ fault, targets, fromMs, untilMs }) =>
      `<rect class="fault" ${area(fromMs, untilMs, 0, 0.2)}><title>${escapeHtml(`${fault} ${targets.join(', ')}`)}</title></rect>`,
  );
  const gaps = gapsOf(run);
  const shortestMs = Math.max(outageMinMs, (4 * run.lastedMs) / Math.max(4, gaps.length - 1));
  const outages = gaps.filter(([fromMs, untilMs]) => untilMs - fromMs > shortestMs);
  const bars = outages.map(
    ([fromMs, untilMs]) =>
      `<rect class="outage" ${area(fromMs, untilMs, bottom - 6, 1)} fill="currentColor"><title>unavailable for ${durationText(untilMs - fromMs)}</title></rect>`,
  );
  const outagesBefore = ({ atMs }: Operation): number =>
    countUpTo(outages, atMs, ([from, until]) => (from + until) / 2);
  const lines = linesOf(run).flatMap((line, region) =>
    Array.from(groupBy(line, outagesBefore).values(), (piece) => {
      const points = piece.map(({ atMs, ms }) => `${x(atMs)},${y(ms)}`).join(' ');
      return `<polyline points="${points}" fill="none" stroke="${colorOf(region)}" stroke-width="1" stroke-opacity="${count > 5 ? 0.35 : 0.8}"/>`;
    }),
  );
  return [...shades, ...lines, ...bars].join('');
}

/** Returns one mark for the failures at each place. */
function failureMarks(runs: readonly DesignRun[], { x }: Axes): ReadonlySet<string> {
  const markOf = ({ atMs, ms, isUnclear }: FailedOperation): string =>
    `<text x="${Math.round(x(atMs + ms) / 8) * 8}" y="${isUnclear ? 12 : 24}" text-anchor="middle">${isUnclear ? '?' : '×'}</text>`;
  return new Set(runs.flatMap(({ failures = [] }) => failures.map(markOf)));
}

function colorOf(index: number): string {
  return must(seriesColors[index % seriesColors.length], 'a colour');
}
