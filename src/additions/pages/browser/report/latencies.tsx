/**
 * The latency charts in the report of an experiment. For each design (one of the cluster configurations that are
 * compared), they show the latency over time, and below that the failed operations and outages.
 */
import { axisX, axisY, dot, gridY, line, type Markish, type PlotOptions, rect, ruleY } from '@observablehq/plot';
import type { VNode } from 'preact';
import { countText } from '../../../../lab/reports/core/format.ts';
import type { LatencyChart, LatencyCharts } from '../../../../lab/reports/core/report-page.ts';
import { Chart, Key } from './chart.tsx';

/** Colours of Okabe and Ito. Red and amber are kept for failures. */
const clientColors = ['var(--accent)', '#009e73', '#cc79a7', '#999999', '#7a5cc6', '#a6a000'];
const fault = { fill: '#d55e00', opacity: 0.16 };
const failed = 'var(--bad)';
const indeterminate = '#e69f00';
const sides = { marginLeft: 52, marginRight: 14 };
const markSpacing = 9;

export function Latencies({ charts }: { readonly charts: LatencyCharts }): VNode {
  const faults = new Set(charts.designs.flatMap((design) => design.faults.map(({ text }) => text.split(' ')[0])));
  return (
    <>
      <ul class="legend">
        {charts.clients.map((name, index) => (
          <Key text={name}>
            <path d="M-10 0H10" stroke={colorOf(index)} stroke-width="2" />
          </Key>
        ))}
        {faults.size > 0 && (
          <Key text={`fault: ${[...faults].join(', ')}`}>
            <rect x="-10" y="-7" width="20" height="14" {...fault} />
          </Key>
        )}
        <Key text="failed operations">
          <path d="M-3 -3L3 3M-3 3L3 -3" stroke={failed} stroke-width="1.5" />
        </Key>
        <Key text="indeterminate operations">
          <circle r="3" fill="none" stroke={indeterminate} stroke-width="1.5" />
        </Key>
        <Key text="no operation succeeded">
          <rect x="-10" y="-3" width="20" height="6" fill="currentColor" opacity="0.8" />
        </Key>
      </ul>
      <div class="charts wide">
        {charts.designs.map((design) => (
          <figure>
            <h3>{design.name}</h3>
            <div>
              <Chart label={`${design.name}: latency over time`} optionsFor={() => latencyPlot(design, charts)} />
              <Chart
                label={`${design.name}: failures over time`}
                optionsFor={(width) => failurePlot(design, charts, width)}
              />
            </div>
          </figure>
        ))}
      </div>
    </>
  );
}

function latencyPlot(design: LatencyChart, { seconds, latencyRangeMs, clients }: LatencyCharts): PlotOptions {
  const [low, high] = latencyRangeMs;
  const ticks = Array.from({ length: Math.round(Math.log10(high / low)) + 1 }, (_, decade) => low * 10 ** decade);
  const lines = clients.flatMap((_, index) => {
    const own = design.lines.filter((each) => each.clients === index);
    const points = own.flatMap((each, z) => each.points.map(([x, y]) => ({ x, y, z })));
    const look = { stroke: colorOf(index), strokeWidth: 1.5, strokeOpacity: design.runs > 5 ? 0.45 : 0.8 };
    // Round caps make a line of a single point visible.
    return line(points, { x: 'x', y: 'y', z: 'z', strokeLinecap: 'round', ...look });
  });
  return {
    ...sides,
    height: 170,
    marginTop: 28,
    marginBottom: 8,
    x: { domain: [0, seconds], axis: null },
    y: { type: 'log', domain: latencyRangeMs },
    marks: [
      faultAreas(design),
      gridY(ticks),
      axisY(ticks, { label: 'latency (ms, log scale)', labelArrow: false, tickSize: 0, tickFormat: ',d' }),
      ...lines,
    ],
  };
}

/** Failures that are too close for marks of their own share one. */
function failurePlot(design: LatencyChart, { seconds }: LatencyCharts, width: number): PlotOptions {
  const step = seconds / Math.floor((width - sides.marginLeft - sides.marginRight) / markSpacing);
  const marksOf = (isIndeterminate: boolean, word: string): readonly { x: number; title: string }[] => {
    const own = design.failures.filter((each) => each.isIndeterminate === isIndeterminate);
    return Array.from(
      Map.groupBy(own, ({ at }) => Math.floor(at / step)),
      ([place, group]) => {
        const count = group.reduce((sum, each) => sum + each.count, 0);
        return { x: (place + 0.5) * step, title: `${countText(count, word)} in ${countText(design.runs, 'run')}` };
      },
    );
  };
  const mark = { x: 'x', title: 'title', strokeWidth: 1.5, r: 3, pointerEvents: 'all' } as const;
  const outage = { x1: 'from', x2: 'until', title: 'text', strokeWidth: 6, strokeOpacity: shareOf(0.8, design) };
  return {
    ...sides,
    height: 84,
    marginTop: 0,
    marginBottom: 42,
    x: { domain: [0, seconds] },
    y: { type: 'identity', axis: null },
    marks: [
      faultAreas(design),
      dot(marksOf(false, 'failed operation'), { ...mark, y: () => 8, symbol: 'times', stroke: failed }),
      dot(marksOf(true, 'indeterminate operation'), { ...mark, y: () => 21, stroke: indeterminate }),
      ruleY(design.outages, { ...outage, y: () => 34 }),
      ruleY([42], { stroke: 'var(--line)' }),
      axisX({
        label: 'time since the load began (s)',
        labelAnchor: 'center',
        labelArrow: false,
        labelOffset: 36,
        tickFormat: '~f',
      }),
    ],
  };
}

function faultAreas(design: LatencyChart): Markish {
  const look = { fill: fault.fill, fillOpacity: shareOf(fault.opacity, design), insetLeft: -0.5, insetRight: -0.5 };
  return rect(design.faults, { x1: 'from', x2: 'until', title: 'text', ...look });
}

/** Returns the opacity for one run, so that the marks of all runs together have the given one. */
function shareOf(opacity: number, { runs }: LatencyChart): number {
  return 1 - (1 - opacity) ** (1 / runs);
}

function colorOf(clients: number): string {
  return clientColors[clients % clientColors.length] ?? 'currentColor';
}
