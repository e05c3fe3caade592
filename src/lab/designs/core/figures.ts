/**
 * Aggregates the runs of a design (a named set of cluster options) into its row in the report of `compare`. Each figure
 * is the median over all seeds, with a confidence interval. Two designs whose intervals overlap may be equal.
 */

import { medianInterval, quantile } from '../../reports/core/statistics.ts';
import { aftermathEndMs, type Gap, gapsAround, gapsIn, gapsOf, longestOf, type RunDowntime } from './downtime.ts';
import { type Phase, phaseOf, phases } from './phases.ts';
import type { DesignFault, DesignRun, MasterSite, Operation } from './run.ts';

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

/** The longest time without a successful operation, in milliseconds. */
export interface DowntimeFigures {
  /** For all clients together. */
  readonly withoutService: Figure & {
    /** The longest one of all seeds. */
    readonly worst: number;
    /** True if the service had not returned in some run when the clients gave up, so the true figures are higher. */
    readonly isAtLeast: boolean;
  };
  /** For each region, the same for the one client there that has waited longest. */
  readonly withoutServiceIn: Readonly<Record<string, DowntimeFigures['withoutService']>>;
}

/** The operations of the clients of one region before, during or after the faults. */
export interface PhaseRow {
  readonly region: string;
  /** `during` has the operations that overlap a fault, and `after` also those between two faults. */
  readonly phase: Phase;
  /** From the runs in which some of them succeeded. Null if there was no such run. */
  readonly latency: LatencyFigures | null;
  readonly succeeded: Figure;
  readonly failed: Figure;
}

/** What one fault has caused until the next one began. If a run repeats the fault, its longest downtime counts. */
export interface FaultRow extends DowntimeFigures, Pick<DesignFault, 'name'> {
  /**
   * The leader of the store when the fault began, and the last one before the next fault, with the number of times that
   * this happened. The most frequent is first. `from` and `to` are equal if the leader stayed, and `to` is null if the
   * service had not returned by then.
   */
  readonly leaders: readonly { readonly from: string; readonly to: string | null; readonly times: number }[];
}

/** A row of the table. All times are milliseconds. */
export interface DesignRow extends DowntimeFigures {
  readonly design: string;
  readonly profile?: string;
  /**
   * The latency of the successful operations of all phases, by client region. Null if there was a run in which none
   * succeeded.
   */
  readonly latency: Readonly<Record<string, LatencyFigures | null>>;
  /** Leaves out a phase without operations. Without faults, there is only `before`. */
  readonly phases: readonly PhaseRow[];
  readonly faults: readonly FaultRow[];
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
  const measured = runs.map((run) => ({ run, all: gapsOf(run), byRegion: regions.map((each) => gapsIn(each, run)) }));
  const notReady = runs.flatMap(({ notReadyNodes }) => notReadyNodes ?? []);
  return {
    design,
    profile: runs[0]?.profile ?? 'fast',
    latency: Object.fromEntries(regions.map((region) => [region, latencyOf(runs, region)])),
    phases: regions.flatMap((region) => phases.flatMap((phase) => phaseRowOf(runs, region, phase) ?? [])),
    ...downtimesOf(measured, (_run, gaps) => gaps),
    faults: faultRowsOf(measured),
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
  const all = runs.map(({ operations }) => operations[region] ?? []);
  return all.some(({ length }) => length === 0) ? null : latencyFigures(all);
}

/** Takes the operations of each run. */
function latencyFigures(all: readonly (readonly Operation[])[]): LatencyFigures {
  const times = all.map((operations) => operations.map(({ ms }) => ms));
  const at = (share: number): Figure => figureOf(times.map((own) => quantile(own, share)));
  return { p50: at(0.5), p99: at(0.99) };
}

function phaseRowOf(runs: readonly DesignRun[], region: string, phase: Phase): PhaseRow | null {
  const inPhase = (run: DesignRun, all: readonly Operation[] = []): readonly Operation[] =>
    all.filter((operation) => phaseOf(operation, run) === phase);
  const isOwn = (failure: { readonly region: string }): boolean => failure.region === region;
  const succeeded = runs.map((run) => inPhase(run, run.operations[region]));
  const failed = runs.map((run) => inPhase(run, run.failures?.filter(isOwn)));
  if ([...succeeded, ...failed].every(({ length }) => length === 0)) return null;
  const served = succeeded.filter(({ length }) => length > 0);
  const countOf = (all: readonly (readonly Operation[])[]): Figure => figureOf(all.map(({ length }) => length));
  const latency = served.length === 0 ? null : latencyFigures(served);
  return { region, phase, latency, succeeded: countOf(succeeded), failed: countOf(failed) };
}

/** A run with the gaps of all its clients, and with those of each region. */
interface MeasuredRun {
  readonly run: DesignRun;
  readonly all: readonly Gap[];
  readonly byRegion: readonly (readonly Gap[])[];
}

function downtimesOf(
  measured: readonly MeasuredRun[],
  select: (run: DesignRun, gaps: readonly Gap[]) => readonly Gap[],
): DowntimeFigures {
  const figures = (gapsFrom: (each: MeasuredRun) => readonly Gap[]): DowntimeFigures['withoutService'] => {
    const downtimes: readonly RunDowntime[] = measured.map((each) => longestOf(select(each.run, gapsFrom(each))));
    const times = downtimes.map(({ ms }) => ms);
    return { ...figureOf(times), worst: Math.max(...times), isAtLeast: downtimes.some(({ isAtLeast }) => isAtLeast) };
  };
  const regions = Object.keys(measured[0]?.run.operations ?? {});
  const byRegion = regions.map((region, index) => [region, figures((each) => each.byRegion[index] ?? [])] as const);
  return { withoutService: figures(({ all }) => all), withoutServiceIn: Object.fromEntries(byRegion) };
}

function faultRowsOf(measured: readonly MeasuredRun[]): readonly FaultRow[] {
  const names = new Set(measured.flatMap(({ run }) => run.faults.map(({ name }) => name)));
  return Array.from(names, (name) => {
    const named = ({ faults }: DesignRun): readonly DesignFault[] => faults.filter((fault) => fault.name === name);
    const hit = measured.filter(({ run }) => named(run).length > 0);
    const moves = hit.flatMap((each) => named(each.run).flatMap((fault) => leaderMove(each, fault) ?? []));
    const counted = [...Map.groupBy(moves, ({ from, to }) => `${from}\n${to}`).values()];
    const leaders = counted.flatMap(([move, ...rest]) => (move ? { ...move, times: rest.length + 1 } : []));
    return {
      name,
      ...downtimesOf(hit, (run, gaps) => named(run).flatMap((fault) => gapsAround(fault, run.faults, gaps))),
      leaders: leaders.toSorted((one, other) => other.times - one.times),
    };
  });
}

function leaderMove(
  { run: { leaders = [], faults }, all }: MeasuredRun,
  fault: DesignFault,
): Omit<FaultRow['leaders'][number], 'times'> | null {
  const endMs = aftermathEndMs(fault, faults);
  const [from, to] = [fault.fromMs, endMs].map((timeMs) => {
    const leader = leaders.findLast(({ atMs }, index) => index === 0 || atMs < timeMs);
    return leader?.region === undefined ? leader?.master : `${leader.master} in ${leader.region}`;
  });
  if (from === undefined || to === undefined) return null;
  // A leader that has died reports nothing.
  const isUnserved = gapsAround(fault, faults, all).some(({ untilMs, isOpen }) => isOpen || untilMs > endMs);
  return { from, to: isUnserved && from === to ? null : to };
}
