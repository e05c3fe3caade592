/**
 * A report's chart of the client operations that make a history not linearizable. Calls and returns are evenly spaced,
 * because only their order matters.
 */
import type { VNode } from 'preact';
import type { ConflictRow } from '../../../../lab/checks/core/linearizability/conflict.ts';

export function ConflictChart({ rows }: { readonly rows: readonly ConflictRow[] }): VNode {
  const ends = new Set(rows.flatMap(({ fromMs, untilMs }) => [fromMs, untilMs ?? Infinity]));
  const times = [...ends].toSorted((one, other) => one - other);
  const percentOf = (atMs: number): number => (100 * times.indexOf(atMs)) / Math.max(1, times.length - 1);
  return (
    <ol class="card conflict">
      {rows.map(({ text, fromMs, untilMs, isStuck }) => (
        <li>
          {isStuck ? <b>{text}: no order explains this</b> : <span>{text}</span>}
          <div
            class={isStuck ? 'stuck' : untilMs === null ? 'open' : undefined}
            style={{ marginLeft: `${percentOf(fromMs)}%`, marginRight: `${100 - percentOf(untilMs ?? Infinity)}%` }}
          />
        </li>
      ))}
    </ol>
  );
}
