/** The playground's dialog in which the user chooses the settings of a simulated cluster, and starts a new run. */

import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { argumentProblem } from '../../../../base/argument-checks.ts';
import { mastersMax } from '../../../../cluster/options/core/control-plane.ts';
import type { Run } from '../../playground/core/address.ts';
import { withoutCommands } from '../../playground/core/advice.ts';
import { playgroundNodesMax } from '../../playground/core/limits.ts';
import { type Setup, setupCheck } from '../../playground/core/setup.ts';
import { Dialog } from '../components/layout.tsx';
import { tryStart } from './connection.ts';

interface SetupDialogProps {
  /** The URL of the script of the worker. */
  readonly script: string;
  readonly setup: Setup;
  readonly open: (run: Run) => void;
  readonly onClose: () => void;
}

type Field = { readonly name: keyof Setup; readonly label: string } & (
  | { readonly type: 'number'; readonly min: number; readonly max?: number; readonly isOptional?: true }
  | { readonly type: 'choice'; readonly choices: Readonly<Record<string, string>> }
  | { readonly type: 'switch' }
);

const layouts: Record<Setup['layout'], string> = {
  stacked: 'stacked: all parts on each master',
  external: 'external store, and two more masters',
  arbiter: 'the last master has only a store',
};
const profiles: Record<Setup['profile'], string> = { fast: 'fast', kubernetes: 'the timings of Kubernetes' };
const readModes: Record<Setup['readMode'], string> = {
  readIndex: 'confirmed by a majority',
  lease: 'under the lease of the leader',
  local: 'from the local replica',
};

const fields: readonly Field[] = [
  { name: 'masters', label: 'Masters', type: 'number', min: 1, max: mastersMax },
  { name: 'nodes', label: 'Nodes', type: 'number', min: 0, max: playgroundNodesMax },
  { name: 'layout', label: 'Layout', type: 'choice', choices: layouts },
  { name: 'profile', label: 'Profile', type: 'choice', choices: profiles },
  { name: 'heartbeatMs', label: 'Heartbeat, in ms', type: 'number', min: 1, isOptional: true },
  { name: 'electionTimeoutMs', label: 'Election timeout, in ms', type: 'number', min: 1, isOptional: true },
  { name: 'readMode', label: 'Reads', type: 'choice', choices: readModes },
  { name: 'seed', label: 'Seed', type: 'number', min: 0 },
  { name: 'preVote', label: 'PreVote', type: 'switch' },
  { name: 'checkQuorum', label: 'CheckQuorum', type: 'switch' },
];

export function SetupDialog({ script, setup, open, onClose }: SetupDialogProps): VNode {
  const [tried, setTried] = useState<Setup | null>(null);
  const [problem, setProblem] = useState<string | null>(null);
  // The present run is replaced only by a cluster that starts.
  useEffect(() => {
    if (tried === null) return undefined;
    return tryStart(script, tried, (failure) => {
      const found = failure ?? argumentProblem('', setupCheck, tried);
      if (found === null) return open({ setup: tried, actions: [] });
      setProblem(inWordsOfForm(found));
      setTried(null);
    });
  }, [tried]);
  const start = (event: SubmitEvent): void => {
    event.preventDefault();
    const form = new FormData(event.currentTarget as HTMLFormElement);
    const values = fields.flatMap(({ name, type }): [string, unknown][] => {
      const text = form.get(name);
      if (type === 'switch') return [[name, text !== null]];
      return text === '' ? [] : [[name, type === 'number' ? Number(text) : text]];
    });
    setProblem(null);
    setTried(Object.fromEntries(values) as unknown as Setup);
  };
  return (
    <Dialog title="Your own cluster" onClose={onClose}>
      <form class="stack" onSubmit={start}>
        <div class="setup">
          {fields.map((field) => (
            <label class={field.type}>
              <span>{field.label}</span>
              {inputOf(field, setup[field.name])}
            </label>
          ))}
        </div>
        <div class="row">
          <button type="submit" class="primary">
            {tried === null ? 'Start' : 'Starting …'}
          </button>
          <span class="soft">This replaces the present run. The Back button returns to it.</span>
        </div>
        <p role="alert" class={problem === null ? undefined : 'state bad'}>
          {problem}
        </p>
      </form>
    </Dialog>
  );
}

/** Replaces the name of an option at the start of a message by the label of its field. */
function inWordsOfForm(problem: string): string {
  const [option = '', name] = /^(?:\w+\.)?(\w+)/.exec(problem) ?? [];
  const label = fields.find((field) => field.name === name)?.label.split(',')[0] ?? option;
  const reason = name === 'electionTimeoutMs' ? ' It must last at least five heartbeats.' : '';
  return `${label}${withoutCommands(problem.slice(option.length)).replace(/\.?$/, '.')}${reason}`;
}

function inputOf(field: Field, value: Setup[keyof Setup]): VNode {
  const { name } = field;
  if (field.type === 'switch') return <input type="checkbox" name={name} defaultChecked={value === true} />;
  if (field.type === 'number') {
    const { min, max, isOptional = false } = field;
    const shown = { defaultValue: String(value ?? ''), placeholder: isOptional ? 'as in the profile' : '' };
    return <input type="number" name={name} min={min} max={max} required={!isOptional} {...shown} />;
  }
  return <Choice name={name} choices={field.choices} first={String(value)} />;
}

function Choice(props: { name: string; choices: Readonly<Record<string, string>>; first: string }): VNode {
  const [chosen, choose] = useState(props.first);
  return (
    <select name={props.name} value={chosen} onChange={({ currentTarget }) => choose(currentTarget.value)}>
      {Object.entries(props.choices).map(([choice, text]) => (
        <option value={choice}>{text}</option>
      ))}
    </select>
  );
}
