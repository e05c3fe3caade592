/**
 * Aggregates the runs of a design (a named set of cluster options) into its row in the report of `compare`. Each figure
 * is the median over all seeds, with a confidence interval. Two designs whose intervals overlap may be equal.
 */

import { medianInterval, quantile } from '../../reports/core/statistics.ts';
import { type DesignRun, type MasterSite } from './run.ts';

export interface Figure {
  /** The median over all seeds. */
  readonly median: number;
  /**
   * The 95% confidence interval of the median. Both ends are measured values. With fewer than six seeds, it is the
   * range of all seeds, and its confidence is lower. Null if there was only one seed.
   */
  readonly interval: { readonly low: number; readonly high: number } | null;
}

export interface LatencyFigures {
  readonly p50: Figure;
  readonly p99: Figure;
}

/** A row of the table. All times are milliseconds. */
export interface DesignRow {
  readonly design: string;
  readonly profile?: string;
  /** The latency of successful operations, by client region. Null if there was a run in which none succeeded. */
  readonly latency: Readonly<Record<string, LatencyFigures | null>>;
  readonly withoutService: Figure & { readonly worst: number };
  readonly messagesPerWrite: Figure;
  /** The number of masters that could be killed while writes still succeeded, for every seed. */
  readonly survives: number;
  /**
   * The number of failed operations. `unclear` counts the indeterminate ones among them, which may have taken effect.
   */
  readonly failed: Figure;
  readonly unclear: Figure;
  readonly needlessElections: Figure;
  readonly lostLeases: Figure;
  /** Null if the design has no nodes. */
  readonly notReadyNodes: Figure | null;
  /** The number of runs at the end of which no write succeeded, although all masters were running. */
  readonly unusableRuns: number;
  /** Empty without regions. */
  readonly sites: readonly MasterSite[];
}

/** Returns the figure for the values of all seeds. */
export function figureOf(values: readonly number[]): Figure {
  return { median: quantile(values, 0.5), interval: values.length < 2 ? null : medianInterval(values) };
}

/** Returns the row of one design. There must be at least one run. */
export function rowOf(design: string, runs: readonly DesignRun[]): DesignRow {
  const regions = Object.keys(runs[0]?.operations ?? {});
  const gaps = runs.map(({ withoutServiceMs }) => withoutServiceMs);
  const notReady = runs.flatMap(({ notReadyNodes }) => notReadyNodes ?? []);
  return {
    design,
    profile: runs[0]?.profile ?? 'fast',
    latency: Object.fromEntries(regions.map((region) => [region, latencyOf(runs, region)])),
    withoutService: { ...figureOf(gaps), worst: Math.max(...gaps) },
    messagesPerWrite: figureOf(runs.map(({ messagesPerWrite }) => messagesPerWrite)),
    survives: Math.min(...runs.map(({ survives }) => survives)),
    failed: figureOf(runs.map(({ failed }) => failed)),
    unclear: figureOf(runs.map(({ failures = [] }) => failures.filter(({ isUnclear }) => isUnclear).length)),
    needlessElections: figureOf(runs.map(({ needlessElections = 0 }) => needlessElections)),
    lostLeases: figureOf(runs.map(({ lostLeases = 0 }) => lostLeases)),
    notReadyNodes: notReady.length === 0 ? null : figureOf(notReady),
    unusableRuns: runs.filter(({ isUnusable }) => isUnusable === true).length,
    sites: runs[0]?.sites ?? [],
  };
}

function latencyOf(runs: readonly DesignRun[], region: string): LatencyFigures | null {
  const times = runs.map(({ operations }) => (operations[region] ?? []).map(({ ms }) => ms));
  if (times.some((own) => own.length === 0)) return null;
  const at = (share: number): Figure => figureOf(times.map((own) => quantile(own, share)));
  return { p50: at(0.5), p99: at(0.99) };
}
