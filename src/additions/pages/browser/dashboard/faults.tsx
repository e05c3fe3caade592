/**
 * The dashboard's section about faults. One form injects a fault of any kind, and one partitions the masters. Each
 * fault of a plan that is in effect has a button that ends it.
 */

import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { KindDescription } from '../../../../cluster/faults/core/entered-fault.ts';
import { shortened } from '../../../../lab/reports/core/format.ts';
import { exampleOf } from '../../dashboard/core/fault-views.ts';
import { Section } from '../components/layout.tsx';
import { useControls, useView } from './context.ts';
import { Absence } from './stale.tsx';

const targetsLength = 80;
const groupsHelp = 'at least two groups of members, such as master-0 | master-1, master-2';

export function Faults({ masters }: { readonly masters: readonly string[] }): VNode {
  const kinds = useView(useControls().source, { type: 'faultKinds' });
  return (
    <Section title="Faults">
      <div class="faults">
        {kinds.view === null ? <Absence of={kinds} /> : <FaultForm kinds={kinds.view} masters={masters} />}
        <PartitionForm masters={masters} />
      </div>
      <FaultsInEffect />
    </Section>
  );
}

function FaultsInEffect(): VNode {
  const { source, act } = useControls();
  const { view: faults } = useView(source, { type: 'faults' });
  return (
    <ul class="in-effect" aria-label="Faults in effect">
      {faults?.map(({ fault, targets, leftSeconds }) => {
        const name = `${fault} ${shortened(targets.join(', '), targetsLength)}`;
        const end = (): void => act({ type: 'healFault', fault, targets }, `Ending ${name}`, `${name} has ended`);
        return (
          <li key={name} class="card buttons">
            <span class="state bad">{name}</span>
            <small class="soft">{leftSeconds} s left</small>
            <button type="button" aria-label={`End ${name}`} onClick={end}>
              End now
            </button>
          </li>
        );
      })}
    </ul>
  );
}

interface FaultFormProps {
  readonly kinds: readonly KindDescription[];
  readonly masters: readonly string[];
}

function FaultForm({ kinds, masters }: FaultFormProps): VNode | null {
  const { act } = useControls();
  const [index, choose] = useState(0);
  const chosen = kinds[index];
  if (chosen === undefined) return null;
  const { name: kind, help, target: expected } = chosen;
  const inputs = [{ name: 'target', expected, isNeeded: true }, ...chosen.fields];
  const inject = (event: Event): void => {
    event.preventDefault();
    const { target = '', ...others } = Object.fromEntries(new FormData(event.currentTarget as HTMLFormElement));
    const fields = Object.entries(others).flatMap(([name, value]) => (value === '' ? [] : [`${name}=${value}`]));
    act(
      { type: 'injectFault', kind, target: String(target), fields },
      `Injecting ${kind} ${target}`,
      `${kind} ${target} has ended`,
    );
  };
  return (
    <form class="card" aria-label="Inject a fault" onSubmit={inject}>
      <div class="row">
        <label>
          Kind{' '}
          <select onChange={({ currentTarget }) => choose(currentTarget.selectedIndex)}>
            {kinds.map(({ name }) => (
              <option>{name}</option>
            ))}
          </select>
        </label>
        {inputs.map(({ name, expected: title, isNeeded }) => (
          <label key={`${kind} ${name}`}>
            {name}{' '}
            <input
              name={name}
              title={title}
              defaultValue={isNeeded ? exampleOf(kind, name, masters) : ''}
              required={isNeeded}
              autocomplete="off"
              spellcheck={false}
            />
          </label>
        ))}
        <button type="submit" class="harm">
          Inject
        </button>
      </div>
      <p class="soft">
        It {help}. Target: {kind === 'partition' ? groupsHelp : expected}.
      </p>
    </form>
  );
}

function PartitionForm({ masters }: { readonly masters: readonly string[] }): VNode {
  const { act, say } = useControls();
  const partition = (event: Event): void => {
    event.preventDefault();
    const chosen = new FormData(event.currentTarget as HTMLFormElement);
    const groups = [true, false].map((side) => masters.filter((name) => chosen.has(name) === side));
    if (groups.some(({ length }) => length === 0)) return say('Choose some of the masters, but not all');
    const sides = groups.map((group) => group.join(', ')).join(' | ');
    act({ type: 'partition', groups }, `Partitioning ${sides}`, `Partitioned: ${sides}`);
  };
  return (
    <form class="card row" aria-label="Partition" onSubmit={partition}>
      {masters.map((name) => (
        <label key={name}>
          <input type="checkbox" name={name} /> {name}
        </label>
      ))}
      <button type="submit" class="harm">
        Cut these off from the other masters
      </button>
    </form>
  );
}
