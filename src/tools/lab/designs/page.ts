/**
 * Draws a comparison of designs: for each design, the latency over time with a thin line for each seed, the faults as
 * shaded areas, and marks for failed operations.
 */

import { must } from '../../../base/assert.ts';
import { groupBy } from '../collections.ts';
import type { PictureOf } from '../page/html.ts';
import { escapeHtml, htmlPage, htmlTable, seriesColors } from '../page/html.ts';
import { durationText, type TimeScale, timeScale } from '../page/time-scale.ts';
import { quantile } from '../statistics.ts';
import { countText } from '../texts.ts';
import type { DesignRow } from './figures.ts';
import type { DesignRun, Operation } from './run.ts';
import { outagesOf } from './run.ts';
import { cellsOf, marginText, otherColumns } from './table.ts';
import { tradeOffPlot } from './trade-offs.ts';

const width = 900;
const height = 180;
const left = 60;
const bottom = 24;
const right = 20;
/** The number of points of a line. */
const pointsMax = 150;
/** A line is broken where no operation has succeeded for this time, or for several times its usual interval. */
const outageMinMs = 150;

export function designsPage(rows: readonly DesignRow[], runs: readonly DesignRun[], pictureOf: PictureOf): string {
  const regions = Object.keys(rows[0]?.latency ?? {});
  const seeds = new Set(runs.map(({ seed }) => seed)).size;
  const head = [
    'Design',
    ...regions.map((region) => `Latency in ${region}, p50 / p99 in ms`),
    ...otherColumns(rows).map(title),
  ];
  const lasted = Math.max(...runs.map(({ lastedMs }) => lastedMs));
  const lines = new Map(
    runs.map((run) => [run, regions.map((region) => pointsOf(run.operations[region] ?? [], lasted))]),
  );
  const times = [...lines.values()].flat(2).map(({ ms }) => ms);
  const scale = timeScale(times.length === 0 ? [1] : times, height - bottom, 8);
  const key = regions
    .map((region, index) => `<span><i style="background:${colorOf(index)}"></i>${escapeHtml(region)}</span>`)
    .join('');
  const plots = rows.map(({ design }) => {
    const own = runs.filter((run) => run.design === design);
    const picture = pictureOf(design);
    const details = picture === null ? '' : `\n<details><summary>The first run in detail</summary>${picture}</details>`;
    return `<h2>${escapeHtml(design)}</h2>\n${plot(design, own, lines, scale, lasted)}${details}`;
  });
  return htmlPage(
    'Designs under the same load and the same faults',
    `<style>body { max-width: 86rem; } table { font-size: 14px; } th, td { padding: .2rem .5rem; } svg { max-width: 70rem; }</style>
${htmlTable(
  head,
  rows.map((row) => cellsOf(row).map(unbroken)),
)}
<p class="note">Each figure is the median of ${countText(seeds, 'run')}. ${marginText(seeds)}</p>
${tradeOffPlot(rows)}
<p class="note">The plots show the latency of operations at their ends, by the region of the clients. Each thin line is one run. It has a gap, and a bar below, where no operation succeeded. Shaded areas are faults. × marks failed operations, and ? unclear ones. The scale is logarithmic.</p>
<p class="key">${key}</p>
${plots.join('\n')}`,
  );
}

interface Point {
  readonly atMs: number;
  readonly ms: number;
}

/** Returns the median latency of the operations that ended in each part of the time. */
function pointsOf(operations: readonly Operation[], lastedMs: number): readonly Point[] {
  const partMs = lastedMs / pointsMax;
  return [...groupBy(operations, ({ atMs, ms }) => Math.floor(Math.min(atMs + ms, lastedMs) / partMs))]
    .toSorted(([one], [other]) => one - other)
    .map(([part, own]) => ({
      atMs: (part + 0.5) * partMs,
      ms: quantile(
        own.map(({ ms }) => ms),
        0.5,
      ),
    }));
}

/** Returns the time without a success that counts as an outage: much longer than the usual time between two. */
function outageMsOf({ operations, lastedMs }: DesignRun): number {
  return Math.max(outageMinMs, (4 * lastedMs) / Math.max(4, Object.values(operations).flat().length));
}

/** Splits a line at the outages. */
function piecesOf(points: readonly Point[], outages: readonly (readonly number[])[]): readonly (readonly Point[])[] {
  const middles = outages.map(([fromMs = 0, untilMs = 0]) => (fromMs + untilMs) / 2);
  const pieces = [0, ...middles].map((fromMs, index) =>
    points.filter(({ atMs }) => atMs >= fromMs && atMs < (middles[index] ?? Infinity)),
  );
  return pieces.filter(({ length }) => length > 0);
}

/** Returns a bar for each outage, and a mark for the failures at each place. */
function failureMarks(runs: readonly DesignRun[], at: (ms: number) => number): string {
  const bars = runs
    .flatMap((run) => outagesOf(run, outageMsOf(run)))
    .map(
      ([fromMs, untilMs]) =>
        `<rect class="outage" x="${at(fromMs)}" y="${height - bottom - 6}" width="${round(at(untilMs) - at(fromMs))}" height="6" fill="currentColor" fill-opacity="${round(1 / runs.length, 1_000)}"><title>no service for ${durationText(untilMs - fromMs)}</title></rect>`,
    );
  const marks = runs
    .flatMap(({ failures = [] }) => failures)
    .map(({ atMs, ms, isUnclear }) => {
      const x = Math.round(at(atMs + ms) / 8) * 8;
      return `<text x="${x}" y="${isUnclear ? 12 : 24}" text-anchor="middle">${isUnclear ? '?' : '×'}</text>`;
    });
  return [...bars, ...new Set(marks)].join('');
}

function plot(
  design: string,
  runs: readonly DesignRun[],
  lines: ReadonlyMap<DesignRun, readonly (readonly Point[])[]>,
  scale: TimeScale,
  lastedMs: number,
): string {
  const at = (ms: number): number => round(left + ((width - left - right) * Math.min(ms, lastedMs)) / lastedMs);
  const grid = scale.ticks.map(
    ({ x: y, label }) =>
      `<line class="grid" x1="${left}" x2="${width - right}" y1="${round(y)}" y2="${round(y)}"/><text class="soft" x="${left - 8}" y="${round(y + 4)}" text-anchor="end">${label}</text>`,
  );
  const seconds = Array.from({ length: 6 }, (_, index) => (lastedMs * index) / 5).map(
    (ms) => `<text class="soft" x="${at(ms)}" y="${height - 4}" text-anchor="middle">${secondsText(ms)}</text>`,
  );
  const shades = runs.flatMap(({ faults }) =>
    faults.map(({ fault, targets, fromMs, untilMs }) => {
      const [from, to] = [at(fromMs), at(untilMs)];
      const text = `${fault} ${targets.join(', ')}`;
      return `<rect class="fault" x="${from}" y="0" width="${round(Math.max(1, to - from))}" height="${height - bottom}" fill-opacity="${round(0.2 / runs.length, 1_000)}"><title>${escapeHtml(text)}</title></rect>`;
    }),
  );
  const series = runs.flatMap((run) =>
    must(lines.get(run), 'each run has its lines').flatMap((line, region) =>
      piecesOf(line, outagesOf(run, outageMsOf(run))).map((points) => {
        const path = points.map(({ atMs, ms }) => `${at(atMs)},${round(scale.at(ms))}`).join(' ');
        return `<polyline points="${path}" fill="none" stroke="${colorOf(region)}" stroke-width="1" stroke-opacity="${runs.length > 5 ? 0.35 : 0.8}"/>`;
      }),
    ),
  );
  return `<div class="plot"><svg viewBox="0 0 ${width} ${height}" role="img" aria-label="${escapeHtml(design)}: latency over time">${shades.join('')}${grid.join('')}${seconds.join('')}${series.join('')}${failureMarks(runs, at)}</svg></div>`;
}

/** Keeps each cell in one line. */
function unbroken(cell: string): string {
  return cell.replaceAll(' ', '\u00a0');
}

function title(column: string): string {
  return column.charAt(0) + column.slice(1).toLowerCase();
}

function secondsText(ms: number): string {
  return ms === 0 ? '0' : durationText(ms);
}

function round(value: number, parts = 10): number {
  return Math.round(value * parts) / parts;
}

function colorOf(index: number): string {
  return must(seriesColors[index % seriesColors.length], 'a colour');
}
