/**
 * Analyzes the tells between a user's actors for the trace of a failure. It finds streaks, which are runs of periodic
 * tells such as heartbeats that the trace folds into one line, and tells that arrived out of order.
 */

import { hasName } from '../../../stress/core/names.ts';
import { seconds } from '../lines.ts';
import { isSpawned } from '../participants.ts';
import type { Call } from './calls.ts';

/** For each periodic tell, all tells that one line of a trace can stand for. */
export type Streaks = ReadonlyMap<Call, readonly Call[]>;

const streakMin = 3;
/** Tells are periodic if this many of their intervals, and a third of all, are within `jitter` of a usual one. */
const intervalsMin = 3;
const jitter = 0.15;
/** A streak ends after this many periods without a tell. */
const silenceMax = 2.5;
const roundingMs = 0.001;

export function isPeerTell({ message: { from, type } }: Call): boolean {
  return isSpawned(from) && type.startsWith('tell ');
}

/** Returns when a tell arrived, without the usual latency. */
export function arrivalMs({ message }: Call): number {
  return message.atMs + (message.lateMs ?? 0);
}

/** Tells are only folded if they have the same fate, and the same ones of the `terms` of the violation. */
export function streaksOf(all: readonly Call[], terms: readonly string[]): Streaks {
  const kindOf = ({ outcome, words }: Call): string => [outcome, ...terms.map((term) => hasName(words, term))].join();
  const links = Map.groupBy(all.filter(isPeerTell), ({ message: { from, to, type, line } }) =>
    [from, to, type, line].join(),
  );
  const streaks: Call[][] = [];
  for (const tells of links.values()) {
    const periodMs = periodOf(tells);
    if (periodMs === undefined) continue;
    for (const [index, call] of tells.entries()) {
      const last = tells[index - 1];
      const isSoon = last !== undefined && call.message.atMs - last.message.atMs <= silenceMax * periodMs;
      if (isSoon && kindOf(last) === kindOf(call)) streaks.at(-1)?.push(call);
      else streaks.push([call]);
    }
  }
  const long = streaks.filter(({ length }) => length >= streakMin);
  return new Map(long.flatMap((streak) => streak.map((call) => [call, streak] as const)));
}

/** Extra tells between two heartbeats shorten some intervals, so the upper quartile is tried after the median. */
function periodOf(tells: readonly Call[]): number | undefined {
  const intervals = tells
    .slice(1)
    .map(({ message }, index) => message.atMs - (tells[index]?.message.atMs ?? 0))
    .toSorted((one, other) => one - other);
  const countNear = (usualMs: number): number =>
    intervals.filter((ms) => Math.abs(ms - usualMs) < jitter * usualMs).length;
  return [0.5, 0.75]
    .map((share) => intervals[Math.floor(share * intervals.length)] ?? 0)
    .find((usualMs) => countNear(usualMs) >= Math.max(intervalsMin, intervals.length / 3));
}

export function streakText(streak: readonly Call[]): string {
  return `(periodic, ${streak.length} times until ${seconds(streak.at(-1)?.message.atMs ?? 0)})`;
}

/** Returns the tells that arrived after a later one on their link, each with such a tell. */
export function overtakenTells(all: readonly Call[]): ReadonlyMap<Call, Call> {
  const delivered = all.filter((call) => isPeerTell(call) && call.outcome === 'done');
  const overtaken = new Map<Call, Call>();
  for (const tells of Map.groupBy(delivered, ({ message: { from, to } }) => `${from} ${to}`).values()) {
    let underway: readonly Call[] = [];
    for (const call of tells) {
      for (const earlier of underway) {
        // A tell of the same type says more about the order than a heartbeat does.
        const isBetter = !overtaken.has(earlier) || earlier.message.type === call.message.type;
        if (isBetter && arrivalMs(earlier) > arrivalMs(call) + roundingMs) overtaken.set(earlier, call);
      }
      underway = [...underway, call].filter((each) => arrivalMs(each) > call.message.atMs);
    }
  }
  return overtaken;
}

/** The name of an actor is in most of its messages and keys, so it only counts if a violation names nothing else. */
export function withoutPeers(terms: readonly string[], all: readonly Call[]): readonly string[] {
  const peers = new Set(all.filter(isPeerTell).flatMap(({ message: { from, to } }) => [from, to]));
  const others = terms.filter((term) => !peers.has(term));
  return others.length > 0 ? others : terms;
}
