/**
 * The trace viewer's panel about the selected row, which is a message, an event or the violation of a check. It shows
 * the row's content, its objects before and after, its causes and effects, and the code that sent it.
 */
import type { VNode } from 'preact';
import { useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import { seconds } from '../../../../lab/replay/core/lines.ts';
import { objectStatesOf } from '../../../../lab/replay/core/view/object-states.ts';
import { indexesOf, type Relation, relationsOf } from '../../../../lab/replay/core/view/relations.ts';
import type { TracePage } from '../../../../lab/replay/core/view/trace-view.ts';
import { ObjectDifference } from './object-difference.tsx';
import { Source } from './source.tsx';
import type { Exploration } from './use-exploration.ts';

interface DetailsProps {
  readonly page: TracePage;
  readonly exploration: Exploration;
}

const titles = { message: 'Message', event: 'Event', violation: 'Violation' };

export function RowDetails({ page, exploration }: DetailsProps): VNode | null {
  const { rows, selected, select, filterBy } = exploration;
  const histories = useMemo(() => new Map(page.histories), [page]);
  const indexes = useMemo(() => indexesOf(rows), [rows]);
  const relations = useMemo(() => relationsOf(rows, indexes, selected), [rows, indexes, selected]);
  const panel = useRef<HTMLElement>(null);
  useLayoutEffect(() => void panel.current?.scrollTo(0, 0), [selected]);
  const follow = (index: number): void => {
    // The link that has the focus is about to disappear.
    panel.current?.focus({ preventScroll: true });
    select(index);
  };
  const row = rows[selected];
  if (row === undefined) return null;
  const { type, number, atMs, from, to, text, line, remarks = [], content = [] } = row;
  return (
    <section class="card details" aria-label="Details" ref={panel} tabIndex={-1}>
      <header>
        <h2>
          {titles[type]} {number}
        </h2>
        <p class="soft">{[seconds(atMs), to === undefined ? from : `${from} → ${to}`].filter(Boolean).join(' · ')}</p>
      </header>
      <pre>{[text, ...content].join('\n')}</pre>
      {remarks.map((remark) => (
        <p class="remark">{remark}</p>
      ))}
      {objectStatesOf(row, histories).map((states, index) => (
        <ObjectDifference
          key={`${selected} ${index}`}
          states={states}
          isFolded={index > 1}
          onFilter={() => filterBy({ actor: '', query: states.name })}
        />
      ))}
      {relations.map((relation) => (
        <Related key={relation.title} relation={relation} page={page} onSelect={follow} />
      ))}
      {line !== undefined && (
        <div>
          <h3>Sent by</h3>
          <Source place={line} excerpts={page.excerpts} />
        </div>
      )}
    </section>
  );
}

interface RelatedProps {
  readonly relation: Relation;
  readonly page: TracePage;
  readonly onSelect: (index: number) => void;
}

function Related({ relation: { title, rows }, page, onSelect }: RelatedProps): VNode {
  return (
    <nav aria-label={title}>
      <h3>{title}</h3>
      {rows.map((index) => {
        const { number, from, text } = page.rows[index] ?? {};
        return (
          <button type="button" class="link" onClick={() => onSelect(index)}>
            <b>{number}</b> <span class="soft">{from}</span> {text}
          </button>
        );
      })}
    </nav>
  );
}
