/**
 * Sets of completion indexes in the format of a Job's status and success policy: ascending ranges, such as `1,3-5,7`.
 * Models kubernetes pkg/controller/job/indexed_job_utils.go.
 */
import { quoted } from '../../api/json/json.ts';

/** A range of indexes that includes both ends. */
interface IndexRange {
  readonly first: number;
  readonly last: number;
}

/** Ranges in ascending order, with a gap between any two. */
export type IndexSet = readonly IndexRange[];

/** Parses all that `indexesProblem` accepts. Ignores indexes from `end` on, and invalid ranges. */
export function parseIndexes(text: string, end: number): IndexSet {
  const indexes: IndexRange[] = [];
  for (const part of text.split(',')) {
    const match = /^\+?(\d+)(?:-\+?(\d+))?$/.exec(part);
    if (match === null) continue;
    const first = Number(match[1]);
    const last = Math.min(Number(match[2] ?? match[1]), end - 1);
    if (first <= last) indexes.push({ first, last });
  }
  return normal(indexes);
}

/** Returns what is wrong with a string of indexes that must be in ascending order and below `end`, or null. */
export function indexesProblem(text: string, end: number): string | null {
  let previous: number | undefined;
  for (const part of text === '' ? [] : text.split(',')) {
    const bounds = part.split('-');
    if (bounds.length > 2)
      return `the fragment ${quoted(part)} violates the requirement that an index interval can have at most two parts separated by '-'`;
    for (const [index, bound] of bounds.entries()) {
      if (!/^\+?\d+$/.test(bound)) return `cannot convert string to integer for index: ${quoted(bound)}`;
      if (Number(bound) >= end) return `too large index: ${quoted(bound)}`;
      if (index === 1 && Number(bounds[0]) >= Number(bound))
        return `non-increasing order, previous: ${Number(bounds[0])}, current: ${Number(bound)}`;
    }
    if (previous !== undefined && previous >= Number(bounds[0]))
      return `non-increasing order, previous: ${previous}, current: ${Number(bounds[0])}`;
    previous = Number(bounds.at(-1));
  }
  return null;
}

export function formatIndexes(indexes: IndexSet): string {
  return indexes
    .map(({ first, last }) => {
      if (first === last) return String(first);
      return last === first + 1 ? `${first},${last}` : `${first}-${last}`;
    })
    .join(',');
}

export function hasIndex(indexes: IndexSet, index: number): boolean {
  return indexes.some(({ first, last }) => first <= index && index <= last);
}

/** Yields the indexes below `end` that are in none of the ranges, in ascending order. */
export function* indexesOutside(ranges: readonly IndexRange[], end: number): Generator<number> {
  let index = 0;
  for (const { first, last } of [...normal(ranges), { first: end, last: end }]) {
    for (; index < Math.min(first, end); index += 1) yield index;
    index = last + 1;
  }
}

export function countIndexes(indexes: IndexSet): number {
  return indexes.reduce((sum, { first, last }) => sum + last - first + 1, 0);
}

/** Returns the set with additional indexes. */
export function withIndexes(indexes: IndexSet, added: Iterable<number>): IndexSet {
  return normal([...indexes, ...[...added].map((index) => ({ first: index, last: index }))]);
}

/** Returns how many indexes are in both sets. */
export function countCommon(left: IndexSet, right: IndexSet): number {
  let count = 0;
  for (const one of left) {
    for (const other of right) {
      count += Math.max(0, Math.min(one.last, other.last) - Math.max(one.first, other.first) + 1);
    }
  }
  return count;
}

/** Returns the lowest index that is in both sets. */
export function firstCommon(left: IndexSet, right: IndexSet): number | undefined {
  let index = 0;
  for (const one of left) {
    while ((right[index]?.last ?? one.first) < one.first) index += 1;
    const other = right[index];
    if (other !== undefined && other.first <= one.last) return Math.max(one.first, other.first);
  }
  return undefined;
}

function normal(ranges: readonly IndexRange[]): IndexSet {
  const result: { first: number; last: number }[] = [];
  for (const { first, last } of [...ranges].sort((left, right) => left.first - right.first)) {
    const end = result.at(-1);
    if (end !== undefined && first <= end.last + 1) end.last = Math.max(end.last, last);
    else result.push({ first, last });
  }
  return result;
}
