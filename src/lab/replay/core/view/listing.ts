/**
 * Decides which rows (messages and events) the trace viewer lists for a filter, and which it folds into gaps. Rows are
 * identified by their indexes.
 */

import { countUpTo } from '../../../common/core/collections.ts';
import type { TraceRow } from './trace-view.ts';

export interface RowFilter {
  /** An actor, or a member with all its actors. Empty for all. */
  readonly actor: string;
  /** The whole name of a key, an object or a value, or else any part of a name or of a row's text. */
  readonly query: string;
}

/** The first and the last index of some rows. */
export type RowRange = readonly [first: number, last: number];

/** Rows that are folded into one line. `count` of them pass the filter. */
export interface Gap {
  readonly range: RowRange;
  readonly count: number;
}

/** Returns the actors of the rows and their members, sorted. */
export function actorsOf(rows: readonly TraceRow[]): readonly string[] {
  const places = new Set<string>();
  for (const { from, to = '' } of rows) places.add(from).add(to);
  const actors = [...places].flatMap((location) => location.split(', ')).filter((actor) => actor !== '');
  const all = new Set([...actors, ...actors.map((actor) => actor.replace(/\/.*/, ''))]);
  return [...all].sort(new Intl.Collator('en', { numeric: true }).compare);
}

export function namesOf(rows: readonly TraceRow[]): ReadonlySet<string> {
  const all = new Set<string>();
  for (const { names = [] } of rows) for (const name of names) all.add(name);
  return all;
}

/** Returns the rows that pass a filter, as the violation always does. `known` are the names of all rows. */
export function matchingRows(
  rows: readonly TraceRow[],
  { actor, query }: RowFilter,
  known: ReadonlySet<string>,
): readonly number[] {
  const wanted = query.trim();
  const pattern = new RegExp(RegExp.escape(wanted), 'i');
  const isActor = (location: string): boolean =>
    location.includes(actor) && location.split(', ').some((each) => `${each}/`.startsWith(`${actor}/`));
  const isAbout = known.has(wanted)
    ? ({ names }: TraceRow): boolean => names?.includes(wanted) === true
    : ({ names = [], text }: TraceRow): boolean => pattern.test(text) || names.some((name) => pattern.test(name));
  const passes = (row: TraceRow): boolean =>
    (actor === '' || isActor(row.from) || isActor(row.to ?? '')) && (wanted === '' || isAbout(row));
  const matching: number[] = [];
  rows.forEach((row, index) => {
    if (row.type === 'violation' || passes(row)) matching.push(index);
  });
  return matching;
}

/** Lists the causes, the expanded rows and the selected one, with gaps for the other rows that match. */
export function listingOf(
  rows: readonly TraceRow[],
  matching: readonly number[],
  expanded: readonly RowRange[],
  selected: number,
): readonly (number | Gap)[] {
  const position = countUpTo(matching, selected, (index) => index);
  const candidates =
    selected < 0 || matching[position - 1] === selected ? matching : matching.toSpliced(position, 0, selected);
  const listing: (number | Gap)[] = [];
  let first = 0;
  let count = 0;
  const endGap = (last: number): void => {
    if (count > 0) listing.push({ range: [first, last], count });
    count = 0;
  };
  for (const index of candidates) {
    if (
      index === selected ||
      rows[index]?.isCause ||
      expanded.some((range) => range[0] <= index && index <= range[1])
    ) {
      endGap(index - 1);
      listing.push(index);
      first = index + 1;
    } else count += 1;
  }
  endGap(rows.length - 1);
  return listing;
}

/** Returns the last of the matching rows up to a time, or else the first, or -1. */
export function rowAt(rows: readonly TraceRow[], matching: readonly number[], atMs: number): number {
  return matching[Math.max(0, countUpTo(matching, atMs, (index) => rows[index]?.atMs ?? 0) - 1)] ?? -1;
}

/** Returns the row that is selected at first: the last message among the causes, or else the violation. */
export function openingRow(rows: readonly TraceRow[]): number {
  const message = rows.findLastIndex(({ isCause, type }) => isCause && type === 'message');
  const violation = rows.findIndex(({ type }) => type === 'violation');
  return message !== -1 ? message : violation !== -1 ? violation : Math.min(0, rows.length - 1);
}
