/**
 * The trace viewer's list of messages. Only the rows near the scroll position are rendered, and spacers stand for the
 * others, which all have the same height. The rows that caused the violation of a check take as many lines as they
 * need, so they are always rendered.
 */
import type { VNode } from 'preact';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { seconds } from '../../../../lab/replay/core/lines.ts';
import type { Gap } from '../../../../lab/replay/core/view/listing.ts';
import type { TraceRow } from '../../../../lab/replay/core/view/trace-view.ts';
import type { Exploration } from './use-exploration.ts';

/** How many entries are drawn on each side of the first visible one. */
const reach = 45;
const keySteps: Readonly<Record<string, number>> = {
  ArrowUp: -1,
  ArrowDown: 1,
  PageUp: -15,
  PageDown: 15,
  Home: -Infinity,
  End: Infinity,
};

export function RowList({ exploration }: { readonly exploration: Exploration }): VNode {
  const { rows, listing, selected, select, expand, expansion, matching } = exploration;
  const list = useRef<HTMLDivElement>(null);
  const wantsFocus = useRef(false);
  const [top, setTop] = useState(0);
  const pinned = useMemo(() => pinnedPlaces(exploration), [listing]);
  const follow = (): void => setTop(firstVisible(list.current));
  useLayoutEffect(() => {
    reveal(list.current, wantsFocus.current);
    wantsFocus.current = false;
    follow();
  }, [selected, expansion, matching]);
  const step = (event: KeyboardEvent): void => {
    const by = keySteps[event.key];
    if (by === undefined) return;
    event.preventDefault();
    const listed = listing.filter((entry) => typeof entry === 'number');
    const next = listed[Math.max(0, Math.min(listed.length - 1, listed.indexOf(selected) + by))] ?? selected;
    wantsFocus.current = next !== selected;
    select(next);
  };
  const open = ({ range }: Gap): void => {
    wantsFocus.current = true;
    expand(range);
  };
  const near = Array.from({ length: 2 * reach }, (_, offset) => top - reach + offset);
  const drawn = [...new Set([...pinned, ...near])].filter((position) => position in listing).sort((a, b) => a - b);
  const entries = drawn.flatMap((position, order) => {
    const entry = listing[position] ?? 0;
    const shared = { position, onKeyDown: step };
    return [
      spacer((drawn[order - 1] ?? -1) + 1, position),
      typeof entry === 'number' ? (
        <Row key={entry} {...shared} row={rows[entry]} isSelected={entry === selected} onClick={() => select(entry)} />
      ) : (
        <GapButton
          key={`gap ${entry.range[0]}`}
          {...shared}
          gap={entry}
          isLast={position === listing.length - 1}
          onClick={() => open(entry)}
        />
      ),
    ];
  });
  return (
    <div class="scroll entries" ref={list} onScroll={follow}>
      {entries}
      {spacer((drawn.at(-1) ?? -1) + 1, listing.length)}
    </div>
  );
}

interface EntryProps {
  /** The index in the listing. */
  readonly position: number;
  readonly onClick: () => void;
  readonly onKeyDown: (event: KeyboardEvent) => void;
}

type RowProps = EntryProps & { readonly row: TraceRow | undefined; readonly isSelected: boolean };

function Row({ row, position, isSelected, ...handlers }: RowProps): VNode | null {
  if (row === undefined) return null;
  const { type, number, atMs, from, to, text, isCause, fault, line, remarks = [] } = row;
  return (
    <button
      type="button"
      class={['entry', type, isCause && 'cause', fault].filter(Boolean).join(' ')}
      data-position={position}
      aria-current={isSelected}
      tabIndex={isSelected ? 0 : -1}
      {...handlers}
    >
      <span class="number">{number}</span>
      <span class="time">{seconds(atMs)}</span>
      <span class="route">{routeText(from, to)}</span>
      <span class="text">
        {text} {isCause && line !== undefined && <span class="soft">{line}</span>}
      </span>
      {remarks.map((remark) => (
        <span class="remark">{remark}</span>
      ))}
    </button>
  );
}

/** The member is named once if both actors belong to it. */
function routeText(from: string, to: string | undefined): string {
  if (to === undefined) return from;
  const member = from.slice(0, from.indexOf('/') + 1);
  return `${from} → ${to.startsWith(member) ? to.slice(member.length) : to}`;
}

type GapProps = EntryProps & { readonly gap: Gap; readonly isLast: boolean };

function GapButton({ gap: { count }, position, isLast, ...handlers }: GapProps): VNode {
  return (
    <button type="button" class="gap" data-position={position} {...handlers}>
      Show {count.toLocaleString('en')} {position === 0 ? 'earlier' : isLast ? 'later' : 'in between'}
    </button>
  );
}

/** Stands for the entries from the place `from` to that before `until`. */
function spacer(from: number, until: number): VNode | null {
  const count = until - from;
  const style = `height: calc(${count} * var(--entry))`;
  return count === 0 ? null : <div key={`spacer ${from}`} data-position={from} data-count={count} style={style} />;
}

/** Returns the places of the entries whose height differs from that of spacers, and that of the selected row. */
function pinnedPlaces({ rows, listing, selected }: Exploration): readonly number[] {
  const positions: number[] = [];
  listing.forEach((entry, position) => {
    if (typeof entry !== 'number' || entry === selected || rows[entry]?.isCause) positions.push(position);
  });
  return positions;
}

/** Returns the place of the entry at the upper edge, which can be inside a spacer. */
function firstVisible(list: HTMLElement | null): number {
  const edge = list?.scrollTop ?? 0;
  const children = [...(list?.children ?? [])] as HTMLElement[];
  const child = children.findLast(({ offsetTop }) => offsetTop <= edge);
  if (child === undefined) return 0;
  const { position = '0', count = '1' } = child.dataset;
  return Number(position) + Math.floor((Number(count) * (edge - child.offsetTop)) / child.offsetHeight);
}

/** Scrolls the list to the selected row. `scrollIntoView` would scroll the page too, away from the slider in use. */
function reveal(list: HTMLElement | null, wantsFocus: boolean): void {
  const row = list?.querySelector<HTMLElement>('[aria-current="true"]');
  if (!list || !row) return;
  const above = row.offsetTop - list.scrollTop;
  const room = list.clientHeight - row.offsetHeight;
  if (wantsFocus) row.focus();
  else if (above < 0 || above > room) list.scrollTop = row.offsetTop - (2 * room) / 3;
}
