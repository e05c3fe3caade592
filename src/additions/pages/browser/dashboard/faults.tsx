/** The dashboard's section with two forms: one injects a fault of any kind, and one partitions the masters. */
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { KindDescription } from '../../../../cluster/faults/core/entered-fault.ts';
import { Section } from '../components/layout.tsx';
import { useControls, useView } from './context.ts';
import { Absence } from './stale.tsx';

const examples: Readonly<Record<string, string>> = {
  for: '3s',
  by: '50ms',
  chance: '0.2',
  run: '10ms',
  of: '200ms',
  rate: '1.1',
};

export function Faults({ masters }: { readonly masters: readonly string[] }): VNode {
  const kinds = useView(useControls().source, { type: 'faultKinds' });
  return (
    <Section title="Faults">
      <div class="faults">
        {kinds.view === null ? <Absence of={kinds} /> : <FaultForm kinds={kinds.view} />}
        <PartitionForm masters={masters} />
      </div>
    </Section>
  );
}

function FaultForm({ kinds }: { readonly kinds: readonly KindDescription[] }): VNode | null {
  const { act } = useControls();
  const [index, choose] = useState(0);
  const chosen = kinds[index];
  if (chosen === undefined) return null;
  const { name: kind, help, target: expected } = chosen;
  const inputs = [{ name: 'target', expected, isNeeded: true }, ...chosen.fields];
  const exampleOf = (name: string): string =>
    name === 'target' && expected.startsWith('a target') ? 'leader' : (examples[name] ?? '');
  const inject = (event: Event): void => {
    event.preventDefault();
    const { target = '', ...others } = Object.fromEntries(new FormData(event.currentTarget as HTMLFormElement));
    const fields = Object.entries(others).flatMap(([name, value]) => (value === '' ? [] : [`${name}=${value}`]));
    act({ type: 'injectFault', kind, target: String(target), fields }, `${kind} ${target}`, `${kind} has ended`);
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
              defaultValue={isNeeded ? exampleOf(name) : ''}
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
        It {help}. Target: {expected}.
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
