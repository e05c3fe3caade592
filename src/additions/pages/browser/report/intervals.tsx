/**
 * A report's charts that compare a measurement between setups. For each setup, they show the median, its confidence
 * interval, and the values of the single runs.
 */
import { axisX, dot, type PlotOptions, ruleX, ruleY, text } from '@observablehq/plot';
import type { VNode } from 'preact';
import { textWidth, wrapped } from '../../../../lab/reports/core/picture/text-width.ts';
import type { IntervalChart } from '../../../../lab/reports/core/report-page.ts';
import { confidentSamples } from '../../../../lab/reports/core/statistics.ts';
import { Chart, Key } from './chart.tsx';

const accent = 'var(--accent)';
const band = { stroke: accent, strokeOpacity: 0.35, strokeWidth: 10 };
const lineHeight = 14;
const nameLinesMax = 4;
const margin = 14;
const axisHeight = 42;

export function Intervals({ charts }: { readonly charts: readonly IntervalChart[] }): VNode {
  return (
    <>
      <ul class="legend">
        <Key text="median">
          <circle r="4.5" fill={accent} />
        </Key>
        <Key text={`its 95% confidence interval, or the range of fewer than ${confidentSamples} values`}>
          <rect x="-10" y="-5" width="20" height="10" fill={accent} fill-opacity={band.strokeOpacity} />
        </Key>
        <Key text="a single value">
          <path d="M0 -5V5" stroke="currentColor" />
        </Key>
      </ul>
      <div class="charts">
        {charts.map((chart) => (
          <figure>
            <h3>{chart.title}</h3>
            <Chart label={summaryOf(chart)} optionsFor={(width) => intervalPlot(chart, width)} />
          </figure>
        ))}
      </div>
    </>
  );
}

function summaryOf({ title, rows }: IntervalChart): string {
  return `${title}: ${rows.map((row) => `${row.name} ${row.text}`).join(', ')}`;
}

/** Each name has its own lines above its marks, so that no name is too long for the chart. */
function intervalPlot({ unit, rows }: IntervalChart, width: number): PlotOptions {
  const room = width - 2 * margin - Math.max(...rows.map((row) => 1.15 * textWidth(row.text)));
  let bottom = 0;
  const placed = rows.map((row) => {
    const lines = wrapped(row.name, room, nameLinesMax);
    bottom += lines.length * lineHeight + 26;
    return { ...row, label: lines.join('\n'), y: bottom - 10 };
  });
  const samples = placed.flatMap((row) => row.samples.map((x) => ({ x, y: row.y })));
  const largest = samples.reduce((most, { x }) => Math.max(most, x), 0) || 1;
  const isCount = samples.every(({ x }) => Number.isInteger(x)) && largest < 5;
  const above = { y: 'y', dy: -11, lineAnchor: 'bottom', lineHeight: lineHeight / 12 } as const;
  return {
    height: bottom + axisHeight,
    margin,
    marginTop: 0,
    marginBottom: axisHeight,
    x: { domain: [0, largest], nice: !isCount },
    y: { type: 'identity', axis: null },
    marks: [
      axisX({
        label: unit,
        labelAnchor: 'center',
        labelArrow: false,
        labelOffset: 36,
        tickFormat: ',~f',
        ...(isCount ? { interval: 1 } : { ticks: 4 }),
      }),
      ruleY(placed, { y: 'y', stroke: 'var(--line)' }),
      ruleY(placed, { y: 'y', x1: 'low', x2: 'high', ...band }),
      ruleX(samples, { x: 'x', y1: ({ y }) => y - 5, y2: ({ y }) => y + 5, strokeOpacity: 0.55 }),
      dot(placed, { x: 'median', y: 'y', r: 4.5, fill: accent }),
      text(placed, { ...above, text: 'label', title: 'name', frameAnchor: 'left' }),
      text(placed, { ...above, text: 'text', frameAnchor: 'right', fontWeight: 600 }),
    ],
  };
}
