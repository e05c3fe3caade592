/** The controls of the trace viewer that choose which messages are listed. */
import type { VNode } from 'preact';
import { useId, useMemo } from 'preact/hooks';
import { actorsOf } from '../../../../lab/replay/core/view/listing.ts';
import { countText } from '../../../../lab/reports/core/format.ts';
import type { Exploration } from './use-exploration.ts';

/** Browsers are slow with long lists of suggestions. */
const suggestionsMax = 50;

export function Filters({ exploration }: { readonly exploration: Exploration }): VNode {
  const { rows, names, filter, matching, expansion, filterBy } = exploration;
  const suggestionsId = useId();
  const actors = useMemo(() => actorsOf(rows), [rows]);
  const hasViolation = useMemo(() => rows.some(({ type }) => type === 'violation'), [rows]);
  const total = useMemo(() => rows.filter(({ type }) => type === 'message').length, [rows]);
  const count = useMemo(() => matching.filter((index) => rows[index]?.type === 'message').length, [rows, matching]);
  const suggestions = useMemo(
    () => [...names].filter((name) => name.includes(filter.query)).slice(0, suggestionsMax),
    [names, filter.query],
  );
  return (
    <div class="row filters">
      {hasViolation && (
        <div class="choice">
          <button type="button" aria-pressed={expansion === 'none'} onClick={exploration.reset}>
            Causes
          </button>
          <button type="button" aria-pressed={expansion === 'all'} onClick={exploration.expandAll}>
            All
          </button>
        </div>
      )}
      <select
        aria-label="Actor"
        value={filter.actor}
        onChange={(event) => filterBy({ actor: event.currentTarget.value })}
      >
        <option value="">All actors</option>
        {actors.map((actor) => (
          <option value={actor}>{actor}</option>
        ))}
      </select>
      <input
        type="search"
        aria-label="Key, object or text"
        placeholder="Key, object or text"
        list={suggestionsId}
        value={filter.query}
        onInput={(event) => filterBy({ query: event.currentTarget.value })}
      />
      <datalist id={suggestionsId}>
        {suggestions.map((name) => (
          <option value={name} />
        ))}
      </datalist>
      <span class="soft" role="status">
        {count < total && `${count.toLocaleString('en')} of `}
        {countText(total, 'message')}
      </span>
    </div>
  );
}
