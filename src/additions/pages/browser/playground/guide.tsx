/**
 * The playground's panels about the current run: the guide, which explains the step of a scenario and says whether a
 * replayed link gave the same run, and the list of the user's actions.
 */

import type { VNode } from 'preact';
import { secondsText } from '../../../../lab/reports/core/format.ts';
import { type Run, runOfScenario } from '../../playground/core/address.ts';
import { withoutCommands } from '../../playground/core/advice.ts';
import { describeCall, type Performed } from '../../playground/core/calls.ts';
import type { PlaygroundState } from '../../playground/core/remote.ts';
import { type ScenarioName, scenarios } from '../../playground/core/scenarios.ts';
import { DataTable } from '../components/data-table.tsx';

interface GuideProps {
  readonly state: PlaygroundState | null;
  readonly scenario: ScenarioName | undefined;
  readonly open: (run: Run) => void;
  readonly onNext: (step: number) => void;
}

export function Guide({ state, scenario, open, onNext }: GuideProps): VNode {
  const guide = state?.guide ?? null;
  const isConcluded = guide?.isWaiting === false && guide.next === null;
  const names = Object.keys(scenarios) as ScenarioName[];
  const following = names[names.indexOf(scenario ?? 'failover') + 1] ?? 'failover';
  const advance = (): void => {
    if (isConcluded) open(runOfScenario(following));
    else if (guide?.next) onNext(guide.step);
  };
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
        <p>
          {guide?.text ?? progressOf(state)}
          {guide?.isWaiting && !state?.isPlaying && ' Time is paused: choose Next message or Play.'}
        </p>
        {typeof state?.matchesLink === 'boolean' && (
          <p class={`state ${state.matchesLink ? 'good' : 'poor'}`}>
            {state.matchesLink
              ? 'This is the run of the link: it has reached the same trace hash.'
              : 'This run differs from that of the link, which may be from another version of Threemaster.'}
          </p>
        )}
      </div>
      {scenario !== undefined && (
        // One button serves all steps and is never `disabled`, so that it keeps the keyboard focus.
        <button
          type="button"
          id="guide-next"
          class="primary"
          aria-disabled={guide?.isWaiting ?? true}
          onClick={advance}
        >
          {isConcluded ? `Next scenario: ${scenarios[following].title}` : (guide?.next?.label ?? 'Next')}
        </button>
      )}
    </section>
  );
}

function progressOf(state: PlaygroundState | null): string {
  if (state === null) return 'Starting the cluster …';
  if (state.replaysUntilMs !== null)
    return `Repeating the run up to ${secondsText(state.replaysUntilMs, 3)} …${state.isPlaying ? '' : ' An action of your own replaces the rest of it.'}`;
  const planned = state.run.actions[state.performed.length];
  if (planned !== undefined)
    return `Next, at ${secondsText(planned.atMs, 3)}: ${describeCall(planned)}. An action of your own replaces this and all later ones.`;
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
  if (end.error !== null) return <span class="state bad">{withoutCommands(end.error)}</span>;
  return <span class="state good">done after {Math.round(end.atMs - action.atMs)} ms</span>;
}
