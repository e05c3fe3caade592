/** Components with which the dashboard marks data that may no longer be true, and says why and since when. */
import type { ComponentChildren, VNode } from 'preact';
import type { Staleness } from '../../dashboard/core/messages.ts';
import type { Failure, Watched } from './context.ts';

/** Returns the reason and the age at `nowMs`. */
export function aged(stale: Staleness | null, nowMs: number): Failure | null {
  if (stale === null) return null;
  return stale.sinceMs === null ? { message: stale.reason } : { message: stale.reason, ageMs: nowMs - stale.sinceMs };
}

export function Stale({ because }: { readonly because: Failure | null }): VNode | null {
  if (because === null) return null;
  const { message, ageMs } = because;
  return (
    <span class="stale-mark">
      stale{ageMs !== undefined && <span aria-live="off"> for {ageText(ageMs)}</span>}: {message}
    </span>
  );
}

interface TroublesProps {
  readonly trouble: string;
  readonly stale: Failure | null;
  readonly children?: ComponentChildren;
}

/** The last row of a card. It comes after the buttons, so that they do not move when it grows. */
export function Troubles({ trouble, stale, children }: TroublesProps): VNode {
  return (
    <p class="troubles">
      {children}
      <Stale because={stale} />
      {trouble !== '' && <span class="trouble">{trouble}</span>}
    </p>
  );
}

/** Says why a view is missing or stale. */
export function Absence({ of: { view, failure } }: { readonly of: Watched<unknown> }): VNode {
  if (view !== null) return <Stale because={failure} />;
  return <p class={failure === null ? 'soft' : 'trouble'}>{failure?.message ?? 'Loading…'}</p>;
}

function ageText(ageMs: number): string {
  const seconds = Math.floor(ageMs / 1_000);
  if (seconds < 1) return 'under 1 s';
  return seconds < 120 ? `${seconds} s` : `${Math.floor(seconds / 60)} min`;
}
