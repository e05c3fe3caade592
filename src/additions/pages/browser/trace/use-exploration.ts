/**
 * The state of the page that shows the trace of a run, as a React hook. It holds what the reader has chosen: the
 * filter, the expanded rows, the selected row and the point in time.
 */
import { useMemo, useState } from 'preact/hooks';
import {
  type Gap,
  listingOf,
  matchingRows,
  namesOf,
  openingRow,
  type RowFilter,
  type RowRange,
  rowAt,
} from '../../../../lab/replay/core/view/listing.ts';
import type { TraceRow } from '../../../../lab/replay/core/view/trace-view.ts';

export interface Exploration {
  readonly rows: readonly TraceRow[];
  /** The keys, objects and values of all rows. */
  readonly names: ReadonlySet<string>;
  readonly filter: RowFilter;
  readonly matching: readonly number[];
  readonly listing: readonly (number | Gap)[];
  /** `some` if the reader has expanded individual gaps. A gap stands for consecutive rows that are hidden. */
  readonly expansion: 'none' | 'some' | 'all';
  /** The index of a row, or -1 if there is none. */
  readonly selected: number;
  readonly atMs: number;
  select(index: number): void;
  /** Selects the last matching row up to a time. */
  moveTo(atMs: number): void;
  /** Lists all rows that pass the new filter. */
  filterBy(change: Partial<RowFilter>): void;
  expand(range: RowRange): void;
  expandAll(): void;
  /** Returns to the state in which the page opens. */
  reset(): void;
}

interface Choice {
  readonly filter: RowFilter;
  readonly matching: readonly number[];
  readonly expanded: readonly RowRange[];
  readonly selected: number;
  readonly atMs: number;
}

const everything: readonly RowRange[] = [[0, Infinity]];

export function useExploration(rows: readonly TraceRow[]): Exploration {
  const names = useMemo(() => namesOf(rows), [rows]);
  const opening = useMemo(() => openingChoice(rows), [rows]);
  const [choice, setChoice] = useState(opening);
  const { filter, matching, expanded, selected, atMs } = choice;
  const listing = useMemo(() => listingOf(rows, matching, expanded, selected), [rows, matching, expanded, selected]);
  const choose = (change: Partial<Choice>): void => setChoice((former) => ({ ...former, ...change }));
  const select = (index: number): void => choose({ selected: index, atMs: rows[index]?.atMs ?? atMs });
  return {
    rows,
    names,
    filter,
    matching,
    listing,
    expansion: expanded === everything ? 'all' : expanded.length > 0 ? 'some' : 'none',
    selected,
    atMs,
    select,
    moveTo: (toMs) => choose({ atMs: toMs, selected: rowAt(rows, matching, toMs) }),
    filterBy(change) {
      const next = { ...filter, ...change };
      const passing = matchingRows(rows, next, names);
      // The moment stays, so that a mistyped filter does not lose the reader's place.
      const isKept = rows[selected]?.atMs === atMs && passing.includes(selected);
      const nearest = isKept ? selected : rowAt(rows, passing, atMs);
      choose({ filter: next, matching: passing, expanded: everything, selected: nearest });
    },
    expand(range) {
      choose({ expanded: [...expanded, range] });
      select(matching.find((index) => index >= range[0]) ?? selected);
    },
    expandAll: () => choose({ expanded: everything }),
    reset: () => setChoice(opening),
  };
}

function openingChoice(rows: readonly TraceRow[]): Choice {
  const selected = openingRow(rows);
  const isExplained = rows.some(({ isCause, type }) => isCause && type !== 'violation');
  return {
    filter: { actor: '', query: '' },
    matching: rows.map((_, index) => index),
    expanded: isExplained ? [] : everything,
    selected,
    atMs: rows[selected]?.atMs ?? 0,
  };
}
