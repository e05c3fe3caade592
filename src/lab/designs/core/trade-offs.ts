/** Draws the main figures side by side: a dot for each design, with the range of its margin. */

import { durationText } from '../../reports/core/format.ts';
import { escapeHtml, seriesColors } from '../../reports/core/html.ts';
import { type DesignRow, type Figure } from './figures.ts';
import { inRegion } from './regions.ts';

const rowHeight = 26;
const labelWidth = 240;
const panelWidth = 190;
const panelGap = 30;
const top = 44;

interface Panel {
  readonly title: string;
  readonly figureOf: (row: DesignRow) => Figure | undefined;
  readonly text: (value: number) => string;
}

export function tradeOffPlot(rows: readonly DesignRow[]): string {
  const [region = ''] = Object.keys(rows[0]?.latency ?? {});
  const panels: readonly Panel[] = [
    { title: 'Downtime', figureOf: (row) => row.withoutService, text: durationText },
    { title: 'Spurious elections', figureOf: (row) => row.needlessElections, text: (count) => count.toFixed(0) },
    { title: `Median latency${inRegion(region)}`, figureOf: (row) => row.latency[region]?.p50, text: durationText },
  ];
  const labels = rows.map(({ design }, index) => {
    const name = design.length > 36 ? `…${design.slice(-35)}` : design;
    return `<text x="0" y="${middleOf(index) + 4}">${escapeHtml(name)}<title>${escapeHtml(design)}</title></text>`;
  });
  const marks = panels.map((panel, index) => panelMarks(panel, rows, labelWidth + index * (panelWidth + panelGap)));
  const size = `0 0 ${labelWidth + panels.length * (panelWidth + panelGap)} ${top + rows.length * rowHeight}`;
  return `<div class="plot"><svg viewBox="${size}" role="img" aria-label="The main figures of each design">${[...labels, ...marks].join('')}</svg></div>`;
}

function panelMarks({ title, figureOf, text }: Panel, rows: readonly DesignRow[], left: number): string {
  const figures = rows.map(figureOf);
  const largest = Math.max(1, ...figures.map((figure) => (figure?.median ?? 0) + (figure?.margin ?? 0)));
  const at = (value: number): number => Math.round(left + (panelWidth * Math.max(0, value)) / largest);
  const axis = `<text x="${left}" y="14" font-weight="bold">${escapeHtml(title)}</text><text class="soft" x="${left}" y="34">0</text><text class="soft" x="${at(largest)}" y="34" text-anchor="end">${text(largest)}</text>`;
  const dots = figures.map((figure, index) => {
    const y = middleOf(index);
    const guide = `<line class="grid" x1="${left}" x2="${at(largest)}" y1="${y}" y2="${y}"/>`;
    if (figure === undefined) return guide;
    const { median } = figure;
    const margin = figure.margin ?? 0;
    const range = `<line x1="${at(median - margin)}" x2="${at(median + margin)}" y1="${y}" y2="${y}" stroke="${seriesColors[0]}" stroke-width="3"/>`;
    return `${guide}${range}<circle cx="${at(median)}" cy="${y}" r="5" fill="${seriesColors[0]}"><title>${text(median)}</title></circle>`;
  });
  return `${axis}${dots.join('')}`;
}

function middleOf(row: number): number {
  return top + (row + 0.5) * rowHeight;
}
