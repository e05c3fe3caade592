/**
 * Reduces the operations of the runs of `compare` to the data for its charts of latency over time, one for each design
 * (a named set of cluster options).
 */

import { addTo, countUpTo } from '../../common/core/collections.ts';
import { durationText } from '../../reports/core/format.ts';
import type { LatencyChart, LatencyCharts, Period } from '../../reports/core/report-page.ts';
import { quantile, rounded } from '../../reports/core/statistics.ts';
import { type Gap, gapsOf } from './downtime.ts';
import { inRegion } from './regions.ts';
import type { DesignRun } from './run.ts';

/** More lines would hide each other, and make the page large. */
export const drawnRunsMax = 20;
/** The number of periods into which the time of the load is divided. */
const periods = 150;
/** A line is broken where no operation has succeeded for this time, or for several times its usual interval. */
const outageMinMs = 150;

/** The axis of latencies is logarithmic. It ends at powers of ten. */
export function latencyCharts(names: readonly string[], runs: readonly DesignRun[]): LatencyCharts {
  // The axis of time includes the outages that outlast the load.
  const shownMs = runs.reduce((most, run) => Math.max(most, run.lastedMs, outagesOf(run).at(-1)?.untilMs ?? 0), 0);
  const designs = names.map((name) =>
    chartOf(name, runs.filter(({ design }) => design === name).slice(0, drawnRunsMax), shownMs),
  );
  const decades = designs.flatMap(({ lines }) => lines.flatMap(({ points }) => points.map(([, ms]) => Math.log10(ms))));
  const first = Math.floor(decades.reduce((one, other) => Math.min(one, other), decades[0] ?? 0));
  const last = Math.ceil(decades.reduce((one, other) => Math.max(one, other), first + 1));
  return {
    seconds: secondsOf(shownMs),
    latencyRangeMs: [10 ** first, 10 ** last],
    clients: Object.keys(runs[0]?.operations ?? {}).map((region) => `latency${inRegion(region)}`),
    designs,
  };
}

function chartOf(name: string, runs: readonly DesignRun[], shownMs: number): LatencyChart {
  const outages = runs.map(outagesOf);
  const periodOf = (fromMs: number, untilMs: number, text: string): Period => {
    return { from: secondsOf(Math.min(fromMs, shownMs)), until: secondsOf(Math.min(untilMs, shownMs)), text };
  };
  const failures = runs.flatMap((run) =>
    (run.failures ?? []).map(({ atMs, ms, isUnclear }) => ({ at: secondsOf(middleMs(shownMs, atMs + ms)), isUnclear })),
  );
  const counted = Map.groupBy(failures, ({ at, isUnclear }) => `${at} ${isUnclear}`);
  return {
    name,
    runs: runs.length,
    lines: runs.flatMap((run, index) => linesOf(run, outages[index] ?? [], shownMs)),
    faults: runs.flatMap((run) =>
      run.faults.map(({ fault, targets, fromMs, untilMs }) =>
        periodOf(fromMs, untilMs, `${fault} ${targets.join(', ')}`),
      ),
    ),
    outages: outages
      .flat()
      .map(({ fromMs, untilMs, isOpen }) =>
        periodOf(fromMs, untilMs, `unavailable for ${isOpen ? 'at least ' : ''}${durationText(untilMs - fromMs)}`),
      ),
    failures: [...counted.values()].flatMap(([first, ...others]) =>
      first === undefined ? [] : { at: first.at, isIndeterminate: first.isUnclear, count: others.length + 1 },
    ),
  };
}

function outagesOf(run: DesignRun): readonly Gap[] {
  const gaps = gapsOf(run);
  // A run with hardly any successes has no usual interval.
  const shortestMs = Math.max(outageMinMs, (4 * run.lastedMs) / Math.max(16, gaps.length - 1));
  return gaps.filter(({ fromMs, untilMs }) => untilMs - fromMs > shortestMs);
}

/** Returns for each region the median latency of the operations that ended in each period, split at the outages. */
function linesOf(run: DesignRun, outages: readonly Gap[], shownMs: number): LatencyChart['lines'] {
  const outagesBefore = ([atMs]: readonly [number, unknown]): number =>
    countUpTo(outages, atMs, ({ fromMs, untilMs }) => (fromMs + untilMs) / 2);
  return Object.values(run.operations).flatMap((operations, clients) => {
    const latencies = new Map<number, number[]>();
    for (const { atMs, ms } of operations) addTo(latencies, middleMs(shownMs, atMs + ms), ms);
    const inOrder = [...latencies].toSorted(([one], [other]) => one - other);
    return Array.from(Map.groupBy(inOrder, outagesBefore).values(), (piece) => ({
      clients,
      points: piece.map(([atMs, all]) => [secondsOf(atMs), Math.max(1, rounded(quantile(all, 0.5)))] as const),
    }));
  });
}

/** Returns the middle of the period of a time. What ended after the chart counts for the last period. */
function middleMs(shownMs: number, atMs: number): number {
  const periodMs = shownMs / periods;
  return (Math.min(Math.floor(atMs / periodMs), periods - 1) + 0.5) * periodMs;
}

function secondsOf(ms: number): number {
  return Math.round(ms) / 1_000;
}
