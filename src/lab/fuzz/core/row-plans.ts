/**
 * Turns rows of the fault table of `fuzz` into a fault plan, by choosing which requests or moments they hit and for how
 * long. A row is one kind of fault (its column) with one duration at one place, which is a kind of request or a member
 * such as a pod.
 */

import { Random } from '../../../base/random.ts';
import { faultNames } from '../../../cluster/faults/core/kinds.ts';
import type { FaultStep, FaultTrigger } from '../../../cluster/faults/core/plan.ts';
import type { TrialStep } from '../../engine/core/trial.ts';
import { holding, logUniform } from './fault-columns.ts';
import { isSingle, type Row } from './fault-table.ts';
import type { Happened } from './feedback.ts';
import { isRequest } from './places.ts';
import { outageMsOf, takeoverMs } from './timeouts.ts';

export interface RowFaultPlan {
  readonly steps: readonly FaultStep[];
  readonly rows: readonly Row[];
  /** One entry for each occurrence of a row's fault in the plan, with the indexes of its steps. */
  readonly uses?: readonly { readonly row: Row; readonly steps: readonly number[] }[];
  /** The length of a run in which each long fault ends, and its effects can show. */
  readonly neededMs: number;
}

/**
 * A fault at `times` consecutive requests, or at one moment. `share` is the fraction of a usual run that precedes it.
 */
interface Burst {
  readonly share: number;
  readonly times: number;
}

const identifyingFields: ReadonlySet<string> = new Set(['when', ...faultNames]);
const aftermathMs = 2_000;
/** After an outage, a retransmission or a retry with backoff can take this fraction of the outage's length to come. */
const backoffShare = 0.3;
/**
 * The length of a brief fault, as a fraction of the run: enough to make a request stale, but meant to hit no timeout.
 */
const briefShare = { min: 0.1, max: 0.2 };
/** The fraction of a run in which faults begin. When a row is retried, some faults also last until the run ends. */
const widths = { early: 0.35, usual: 0.7, again: 0.95 };
const burstsMax = 6;
/**
 * How many consecutive requests a fault hits. Holding `connections` requests exhausts a connection pool, whereas as
 * many on one link would only stall their sender.
 */
const inRow = { usual: 3, connections: 6, max: 40 };
/** The time after a start in which a fault comes: during the recovery, or when work has followed it. */
const afterStartMs = { min: 20, max: 4_000 };

/** Returns a plan in which the rows take turns, each in its own time slot of the run. */
export function planInTurn(rows: readonly Row[], usualMs: number, random: Random): RowFaultPlan {
  const bursts = rows.map((row, slot) => burstsOf(row, slot, rows.length, random));
  return planOf(rows, bursts, usualMs, random);
}

/** Lets the faults overlap. Those at one place hit the same requests. */
export function planTogether(rows: readonly Row[], usualMs: number, random: Random): RowFaultPlan {
  const byPlace = new Map(rows.toReversed().map((row) => [row.place, burstsOf(row, 0, 1, random)]));
  const bursts = rows.map(({ place }) => byPlace.get(place) ?? []);
  return planOf(rows, bursts, usualMs, random);
}

/** Returns the rows whose steps have all happened, for long enough, while no fault of another row was in effect. */
export function triedRows({ uses = [] }: Pick<RowFaultPlan, 'uses'>, happened: readonly Happened[]): ReadonlySet<Row> {
  const faults = uses.flatMap(({ row, steps }) =>
    happened.flatMap((fault) => (steps.includes(fault.step) ? [{ row, ...fault }] : [])),
  );
  const overlap = (one: Happened, other: Happened): boolean =>
    one.fromMs <= other.fromMs + other.lastedMs && other.fromMs <= one.fromMs + one.lastedMs;
  const counted = faults.filter(
    (one) =>
      one.lastedMs >= one.row.timeoutMs && faults.every((other) => other.row === one.row || !overlap(one, other)),
  );
  const tried = uses.filter(({ steps }) => steps.every((index) => counted.some(({ step }) => step === index)));
  return new Set(tried.map(({ row }) => row));
}

/**
 * Returns the row that explains a failure: the only one that has all the `needed` steps among the `planned` ones. Times
 * and occurrences are not compared, because shrinking changes them.
 */
export function rowToBlame(
  { uses = [] }: Pick<RowFaultPlan, 'uses'>,
  planned: readonly TrialStep[],
  needed: readonly TrialStep[],
): Row | undefined {
  const explaining = uses.filter(({ steps }) =>
    needed.every((step) => steps.some((index) => keyOf(planned[index]) === keyOf(step))),
  );
  const [row, ...others] = new Set(explaining.map((use) => use.row));
  return needed.length > 0 && others.length === 0 ? row : undefined;
}

/**
 * Returns the single fault that consists of exactly these steps, with the longest duration that they reach. Shrinking
 * can leave one of a plan that was made for no row, or for a place that only another fault had revealed.
 */
export function singleFaultOf(rows: readonly Row[], needed: readonly TrialStep[]): Row | undefined {
  const keysOf = (steps: readonly object[]): string => [...new Set(steps.map(keyOf))].toSorted().join();
  const wanted = keysOf(needed);
  const lastsMs = Math.max(0, ...needed.map((step) => outageMsOf(step as FaultStep)));
  const matching = rows.filter((row) => {
    const { place, column, timeoutMs } = row;
    if (!isSingle(row) || timeoutMs > lastsMs) return false;
    const actions = column.actions({ place, forMs: 1, usualMs: 1, random: new Random(1) });
    return wanted === keysOf(actions.map((action) => ({ ...(isRequest(place) && { when: place.name }), ...action })));
  });
  return matching.toSorted((one, other) => other.timeoutMs - one.timeoutMs)[0];
}

/** Identifies a step by its trigger, its fault and its targets. */
function keyOf(step: object | undefined): string {
  const fields = Object.entries(step ?? {}).filter(([name]) => identifyingFields.has(name));
  return JSON.stringify(fields.map(([name, value]) => [name, [value].flat()]).toSorted());
}

/**
 * Chooses when the fault of a row occurs. Most faults first come singly, so that later requests can build on the damage
 * or notice it, and then several times in a row, so that they also hit the retries and the successor of a leader.
 */
function burstsOf(row: Row, slot: number, slots: number, random: Random): readonly Burst[] {
  const { place, column, timeoutMs, tally } = row;
  const isEarly = timeoutMs > 0 || column.pattern !== undefined;
  const width = isEarly ? widths.early : tally.tries > 1 ? widths.again : widths.usual;
  const shareOf = (index: number, count: number): number =>
    (width * (slot + (index + random.fraction()) / count)) / slots;
  const once = { share: shareOf(0, 1), times: column.pattern === 'series' ? inRow.max : inRow.usual };
  // A server closes a keep-alive connection that seems idle, which loses the held request. So the very first request is
  // held too, because it has a new connection.
  const first = { share: 0, times: 1 };
  if (timeoutMs > 0 && column === holding)
    return [first, { share: once.share + width / 2, times: place.type === 'socket' ? inRow.connections : inRow.usual }];
  if ((isEarly && column.pattern !== 'scattered') || place.type === 'start') return [once];
  const count = column.pattern === 'scattered' ? burstsMax : slots === 1 ? random.integer(1, burstsMax) : 2;
  const lastTimes = slots === 1 ? Math.ceil(logUniform(inRow.usual, inRow.max, random)) : inRow.usual;
  return Array.from({ length: count }, (_, index) => ({
    share: shareOf(index, count),
    times: index === count - 1 ? lastTimes : 1,
  }));
}

function planOf(
  rows: readonly Row[],
  bursts: readonly (readonly Burst[])[],
  usualMs: number,
  random: Random,
): RowFaultPlan {
  const steps: FaultStep[] = [];
  const uses: NonNullable<RowFaultPlan['uses']>[number][] = [];
  let neededMs = usualMs;
  for (const [index, row] of rows.entries()) {
    const { place, column, timeoutMs } = row;
    const skips = new Set<number>();
    // An ask has no connection of its own, so it queues behind the held one before it is held itself, and waits twice.
    const waits = column === holding && place.type === 'ask' ? 2 : 1;
    // The request count is scaled, because the run that revealed this place may have had a different length.
    const count = place.count * (isSingle(row) ? usualMs / 1_000 / Number(row.shownBy.options['seconds']) : 1);
    for (const { share, times } of bursts[index] ?? []) {
      const skip = Math.floor(share * count);
      if (isRequest(place) && skips.has(skip)) continue;
      skips.add(skip);
      const forMs = durationMs(row, usualMs, random);
      const afterMs = place.type === 'start' ? logUniform(afterStartMs.min, afterStartMs.max, random) : share * usualMs;
      const beginMs = place.atMs + afterMs;
      const actions = column.actions({ place, forMs, usualMs, random });
      const trigger = { when: place.name as FaultTrigger, ...(skip > 0 && { skip }), times };
      uses.push({ row, steps: actions.map((_, number) => steps.length + number) });
      for (const { laterMs = 0, ...action } of actions) {
        const atMs = isRequest(place) ? laterMs : beginMs + laterMs;
        // The times have a fraction, because requests happen at round times.
        steps.push({ ...(isRequest(place) && trigger), ...(atMs > 0 && { at: `${atMs.toFixed(1)}ms` }), ...action });
        if (timeoutMs > 0 || place.atMs > usualMs / 2)
          neededMs = Math.max(neededMs, beginMs + laterMs + (1 + backoffShare) * waits * forMs + aftermathMs);
      }
    }
  }
  return { steps, rows, uses, neededMs };
}

function durationMs({ timeoutMs }: Row, usualMs: number, random: Random): number {
  if (timeoutMs > 0) return takeoverMs + timeoutMs * (1.1 + 0.2 * random.fraction());
  return usualMs * logUniform(briefShare.min, briefShare.max, random);
}
