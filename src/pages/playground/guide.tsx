/** What the playground says about the run: the step of its scenario, the result of a link, and the actions. */

import type { VNode } from 'preact';
import { secondsText } from '../../lab/reports/core/format.ts';
import { describeCall, type Performed } from '../../playground/core/calls.ts';
import type { PlaygroundState } from '../../playground/core/remote.ts';
import { DataTable } from '../components/data-table.tsx';

interface GuideProps {
  readonly state: PlaygroundState | null;
  readonly onNext: (step: number) => void;
}

export function Guide({ state, onNext }: GuideProps): VNode {
  const guide = state?.guide ?? null;
  const isOffered = guide !== null && (guide.isWaiting || guide.next !== null);
  return (
    <section class="card guide" aria-label="Guide">
      <div role="status">
        {guide !== null && (
          <h2>
            {guide.title}{' '}
            <span class="soft">
              {guide.step} of {guide.steps}
            </span>
          </h2>
        )}
        <p>{guide?.text ?? progressOf(state)}</p>
        {typeof state?.matchesLink === 'boolean' && (
          <p class={`state ${state.matchesLink ? 'good' : 'poor'}`}>
            {state.matchesLink
              ? 'This is the run of the link: it has reached the same trace hash.'
              : 'This run differs from that of the link, which may be from another version of Threemaster.'}
          </p>
        )}
      </div>
      {isOffered && (
        // The button keeps the focus while it waits.
        <button type="button" class="primary" aria-disabled={guide.next === null} onClick={() => onNext(guide.step)}>
          {guide.next?.label ?? 'Next'}
        </button>
      )}
    </section>
  );
}

function progressOf(state: PlaygroundState | null): string {
  if (state === null) return 'Starting the cluster …';
  if (state.replaysUntilMs !== null)
    return `Repeating the run of the link up to ${secondsText(state.replaysUntilMs, 3)} …`;
  const planned = state.run.actions[state.performed.length];
  if (planned !== undefined) return `Next, at ${secondsText(planned.atMs, 3)}: ${describeCall(planned)}.`;
  return 'Apply a manifest, then kill, pause or cut off masters and nodes. The address of this page repeats what you do.';
}

export function Actions({ performed }: { readonly performed: readonly Performed[] }): VNode | null {
  const last = performed.at(-1);
  if (last === undefined) return null;
  const rows = performed.map((each) => [secondsText(each.action.atMs, 3), describeCall(each.action), resultOf(each)]);
  return (
    <details class="actions">
      <summary>
        Actions: {performed.length}. The last: {describeCall(last.action)}
      </summary>
      <DataTable label="Actions" columns={['Time', 'Action', 'Result']} rows={rows.toReversed()} />
    </details>
  );
}

function resultOf({ action, end }: Performed): VNode {
  if (end === null) return <span class="state">open</span>;
  if (end.error !== null) return <span class="state bad">{end.error}</span>;
  return <span class="state good">done after {Math.round(end.atMs - action.atMs)} ms</span>;
}
