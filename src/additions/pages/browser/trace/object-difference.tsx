/**
 * The part of the trace viewer that shows how the selected message has changed a key of the store or a Kubernetes
 * object, as a diff.
 */
import type { VNode } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { differenceOf } from '../../../../lab/replay/core/view/difference.ts';
import type { ObjectStates } from '../../../../lab/replay/core/view/object-states.ts';
import { countText } from '../../../../lab/reports/core/format.ts';

interface DifferenceProps {
  readonly states: ObjectStates;
  /** Whether it shows no lines at first. */
  readonly isFolded: boolean;
  readonly onFilter: () => void;
}

/** An object begins with only its changes, if it has any, and with at most this many lines. */
const linesMax = 12;
const signs = { same: ' ', parent: ' ', removed: '−', added: '+' };

export function ObjectDifference({
  states: { name, caption, before, after },
  isFolded,
  onFilter,
}: DifferenceProps): VNode {
  const [isWhole, setWhole] = useState(false);
  const all = useMemo(() => differenceOf(before, after), [before, after]);
  const changes = all.filter(({ type }) => type !== 'same');
  const first = (changes.length === 0 ? all : changes).slice(0, isFolded ? 0 : linesMax);
  return (
    <figure class="code">
      <figcaption>
        <button type="button" class="link" title="List the messages about it" onClick={onFilter}>
          {name}
        </button>
        <span class="soft">{caption}</span>
      </figcaption>
      {(isWhole ? all : first).map(({ type, depth, text }) => (
        <div class={`difference-line ${type}`}>
          <span>{signs[type]}</span>
          <code style={`padding-left: ${2 * depth}ch`}>{text}</code>
        </div>
      ))}
      {first.length < all.length && (
        <button type="button" class="gap" aria-expanded={isWhole} onClick={() => setWhole(!isWhole)}>
          {isWhole ? 'Show less' : `Show all ${countText(all.length, 'line')}`}
        </button>
      )}
    </figure>
  );
}
