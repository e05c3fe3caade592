/**
 * The playground's page for one run of a simulated cluster: the dashboard, and above it the choice of scenarios, the
 * controls of time, the guide and the Raft panel.
 */

import { proxy } from 'comlink';
import type { ComponentChildren, VNode } from 'preact';
import { useEffect, useMemo, useState } from 'preact/hooks';
import { secondsText } from '../../../../lab/reports/core/format.ts';
import { type Run, runOfScenario } from '../../playground/core/address.ts';
import type { PlaygroundState } from '../../playground/core/remote.ts';
import { type ScenarioName, scenarios, webDeployment } from '../../playground/core/scenarios.ts';
import { Dashboard } from '../dashboard/dashboard.tsx';
import { connect } from './connection.ts';
import { Actions, Guide } from './guide.tsx';
import { ManifestDialog } from './manifest-dialog.tsx';
import { RaftPanel } from './raft-panel.tsx';
import { SetupDialog } from './setup-dialog.tsx';
import { ShareDialog, type Shared } from './share-dialog.tsx';
import { TimeBar } from './time-bar.tsx';
import { useHistory } from './use-history.ts';

interface RunViewProps {
  /** The URL of the script of the worker. */
  readonly script: string;
  readonly run: Run;
  /** Replaces the run. */
  readonly open: (run: Run) => void;
}

type Opened =
  | { readonly type: 'setup' }
  | { readonly type: 'manifest'; readonly manifest: string }
  | { readonly type: 'share'; readonly shared: Shared };

export function RunView({ script, run, open }: RunViewProps): VNode {
  const [state, setState] = useState<PlaygroundState | null>(null);
  const [failure, setFailure] = useState<string | null>(null);
  const [dialog, show] = useState<Opened | null>(null);
  const { use, source, close } = useMemo(() => connect(script, run, setState, setFailure), []);
  useEffect(() => close, []);
  useHistory(run, state);
  // What the user has typed in the dialog, by the manifest with which it opened.
  const drafts = useMemo(() => new Map<string, string>(), []);
  const edit = (manifest: string): void => show({ type: 'manifest', manifest });
  const share = (shared: Shared): void => show({ type: 'share', shared });
  const scenario = (state?.run ?? run).guide?.scenario;
  const follow = (step: number): void => use((controls) => controls.followGuide(step));
  const hide = (): void => show(null);
  const startWallMs = Math.round(state?.startWallMs ?? 0);
  const timeText = useMemo(() => (wallMs: number) => secondsText(wallMs - startWallMs, 3), [startWallMs]);
  return (
    <Dashboard
      source={source}
      title="threemaster playground"
      canPlay={false}
      timeText={timeText}
      onEdit={(yaml) => use((controls) => controls.editable(yaml, proxy(edit)))}
    >
      <Scenarios chosen={scenario} open={open} onSetup={() => show({ type: 'setup' })}>
        <button type="button" disabled={state === null} onClick={() => edit(webDeployment(6))}>
          Apply a manifest
        </button>
        <button
          type="button"
          disabled={state === null || state.isProgramPaused || (state.isPlaying && state.replaysUntilMs !== null)}
          onClick={() => use((controls) => controls.share(proxy(share)))}
        >
          Share
        </button>
      </Scenarios>
      <TimeBar state={state} use={use} />
      {failure !== null && (
        <p class="card notice" role="alert">
          The cluster cannot run: {failure}
        </p>
      )}
      {failure === null && <Guide state={state} scenario={scenario} onNext={follow} open={open} />}
      {state !== null && <RaftPanel state={state} />}
      {state !== null && <Actions performed={state.performed} />}
      {dialog?.type === 'setup' && <SetupDialog script={script} setup={run.setup} open={open} onClose={hide} />}
      {dialog?.type === 'manifest' && (
        <ManifestDialog manifest={dialog.manifest} drafts={drafts} use={use} onClose={hide} />
      )}
      {dialog?.type === 'share' && <ShareDialog shared={dialog.shared} open={open} onClose={hide} />}
    </Dashboard>
  );
}

interface ScenariosProps {
  readonly chosen: ScenarioName | undefined;
  readonly open: (run: Run) => void;
  readonly onSetup: () => void;
  /** Are shown at the end of the row. */
  readonly children: ComponentChildren;
}

function Scenarios({ chosen, open, onSetup, children }: ScenariosProps): VNode {
  return (
    <nav class="row scenarios" aria-label="Scenarios">
      {(Object.keys(scenarios) as ScenarioName[]).map((name) => (
        <button
          type="button"
          id={`scenario-${name}`}
          aria-pressed={name === chosen}
          onClick={() => open(runOfScenario(name))}
        >
          {scenarios[name].title}
        </button>
      ))}
      <button type="button" aria-pressed={chosen === undefined} onClick={onSetup}>
        Your own cluster
      </button>
      <span class="row end">{children}</span>
    </nav>
  );
}
