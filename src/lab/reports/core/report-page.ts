/**
 * The content of an HTML report of the lab, as plain data. Each kind of report builds a `ReportPage`, and
 * src/additions/pages/browser/report renders it in the browser.
 */
import type { ConflictRow } from '../../checks/core/linearizability/conflict.ts';
import type { Table } from './format.ts';
import type { Recording } from './picture/recording.ts';

export interface ReportPage {
  /** For an experiment, its question. */
  readonly title: string;
  /** The answer to that question, in one sentence. */
  readonly result?: string;
  /** What the reader must know before relying on the result. */
  readonly warnings?: readonly string[];
  /** The conditions of the experiment, such as its setups and faults. */
  readonly conditions?: readonly Condition[];
  readonly sections: readonly ReportSection[];
}

export interface Condition {
  readonly title: string;
  readonly items: readonly { readonly name?: string; readonly text: string }[];
}

export interface ReportSection {
  readonly title: string;
  readonly blocks: readonly Block[];
}

export type Block =
  | { readonly type: 'sentence' | 'note'; readonly text: string }
  /** Preformatted. */
  | { readonly type: 'text'; readonly text: string }
  | { readonly type: 'grids'; readonly grids: readonly FaultGrid[] }
  | { readonly type: 'checks'; readonly checks: readonly CheckRow[] }
  | { readonly type: 'table'; readonly label: string; readonly table: Table }
  | { readonly type: 'intervals'; readonly charts: readonly IntervalChart[] }
  | { readonly type: 'latencies'; readonly charts: LatencyCharts }
  | { readonly type: 'conflict'; readonly rows: readonly ConflictRow[] }
  | { readonly type: 'runs'; readonly runs: readonly NamedRecording[] };

export interface CheckRow {
  readonly outcome: 'violated' | 'undecided' | 'skipped' | 'holds';
  /** A workload, or `cluster`. */
  readonly about: string;
  readonly claim: string;
  readonly details: readonly string[];
}

/** Single faults of a search. Each place has a cell for each of `faults`, which is empty if that does not apply. */
export interface FaultGrid {
  readonly faults: readonly string[];
  readonly places: readonly { readonly name: string; readonly cells: readonly (readonly GridMark[])[] }[];
}

export interface GridMark {
  readonly duration: string;
  readonly runs: number;
  /** The number of these runs in which the fault broke the test. */
  readonly failures: number;
}

/** One figure for each setup. */
export interface IntervalChart {
  readonly title: string;
  /** The label of the axis, such as `milliseconds`. */
  readonly unit: string;
  readonly rows: readonly {
    readonly name: string;
    readonly median: number;
    /** The median with its unit. */
    readonly text: string;
    /** The ends of the interval of the median. */
    readonly low: number;
    readonly high: number;
    /** The distinct values of single runs. */
    readonly samples: readonly number[];
  }[];
}

/** The latency over time for each design, on the same axes. Times are seconds since the load began. */
export interface LatencyCharts {
  readonly seconds: number;
  readonly latencyRangeMs: readonly [low: number, high: number];
  /** The names of the groups of clients. */
  readonly clients: readonly string[];
  readonly designs: readonly LatencyChart[];
}

export interface LatencyChart {
  readonly name: string;
  readonly runs: number;
  /** Each line is a part of a run without an outage, for one group of clients. */
  readonly lines: readonly {
    readonly clients: number;
    readonly points: readonly (readonly [at: number, ms: number])[];
  }[];
  readonly faults: readonly Period[];
  readonly outages: readonly Period[];
  /** The failed operations of all runs, counted for short periods. */
  readonly failures: readonly { readonly at: number; readonly isIndeterminate: boolean; readonly count: number }[];
}

export interface Period {
  readonly from: number;
  readonly until: number;
  readonly text: string;
}

export interface NamedRecording {
  readonly name: string;
  readonly recording: Recording;
}

/** Returns a section with the picture of a single run. */
export function runSection(recording: Recording): ReportSection {
  return { title: 'Timeline', blocks: [{ type: 'runs', runs: [{ name: 'run', recording }] }] };
}
