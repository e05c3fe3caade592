/**
 * Finds the messages that the trace viewer links from the selected row: its request or reply, its causes, and its
 * effects.
 */

import type { TraceRow } from './trace-view.ts';

export interface Relation {
  readonly title: string;
  /** The indexes of the rows. */
  readonly rows: readonly number[];
}

const relatedMax = 6;

/** Returns the index of each message's row, by its number. */
export function indexesOf(rows: readonly TraceRow[]): readonly number[] {
  const indexes: number[] = [];
  for (const [index, { number }] of rows.entries()) if (number !== undefined) indexes[number] = index;
  return indexes;
}

/** Leaves out empty relations. */
export function relationsOf(rows: readonly TraceRow[], indexes: readonly number[], index: number): readonly Relation[] {
  // No row refers to -1, which stands for the number of an event.
  const { number = -1, request = 0 } = rows[index] ?? {};
  const causes: number[] = [];
  const causeOf = (each: number): number | undefined => indexes[rows[each]?.cause ?? 0];
  for (let each = causeOf(index); each !== undefined && causes.length < relatedMax; each = causeOf(each))
    causes.push(each);
  const responses: number[] = [];
  const effects: number[] = [];
  for (let later = index + 1; later < rows.length; later += 1) {
    const row = rows[later];
    if (row?.request === number) responses.push(later);
    else if (row?.cause === number) effects.push(later);
  }
  const asked = indexes[request];
  const first = (title: string, all: readonly number[]): Relation => ({
    title: all.length > relatedMax ? `${title} (the first ${relatedMax} of ${all.length})` : title,
    rows: all.slice(0, relatedMax),
  });
  return [
    { title: 'In response to', rows: asked === undefined ? [] : [asked] },
    first(responses.length > 1 ? 'Responses' : 'Response', responses),
    { title: causes.length > 1 ? 'Caused by (the nearest first)' : 'Caused by', rows: causes },
    first('Led to', effects),
  ].filter((relation) => relation.rows.length > 0);
}
