/** Marks data that may no longer be true. */
import type { VNode } from 'preact';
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
      stale{ageMs === undefined ? '' : ` for ${ageText(ageMs)}`}: {message}
    </span>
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
