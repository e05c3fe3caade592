/** A form for one fault of any kind. The server says which kinds and fields there are. */
import type { KindDescription } from '../../cluster/faults/core/typed-fault.ts';
import { byId, element, setText } from './dom.ts';
import { command, readJson } from './requests.ts';

const examples: Readonly<Record<string, string>> = {
  for: '3s',
  by: '50ms',
  chance: '0.2',
  run: '10ms',
  of: '200ms',
  rate: '1.1',
};

function input(name: string, expected: string, value: string, isNeeded: boolean): HTMLElement {
  const attributes = { type: 'text', name, value, title: expected, autocomplete: 'off', spellcheck: 'false' };
  return element('label', {}, `${name} `, element('input', { ...attributes, ...(isNeeded ? { required: '' } : {}) }));
}

function showFields({ help, target, fields }: KindDescription): void {
  const others = fields.map(({ name, expected, isNeeded }) =>
    input(name, expected, isNeeded ? (examples[name] ?? '') : '', isNeeded),
  );
  byId('fault-fields').replaceChildren(
    input('target', target, target.startsWith('a target') ? 'leader' : '', true),
    ...others,
  );
  setText(byId('fault-help'), `It ${help}. Target: ${target}.`);
}

export async function listenToFaults(): Promise<void> {
  const kinds = await readJson<readonly KindDescription[]>('/fault-kinds');
  const choice = byId<HTMLSelectElement>('fault-kind');
  const form = byId<HTMLFormElement>('fault-form');
  const show = (): void => showFields(kinds[choice.selectedIndex] as KindDescription);
  choice.append(...kinds.map(({ name }) => element('option', {}, name)));
  choice.addEventListener('change', show);
  show();
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    const [target, ...others] = form.querySelectorAll('input');
    const fields = others.filter(({ value }) => value !== '').map(({ name, value }) => `${name}=${value}`);
    const fault = { kind: choice.value, target: target?.value ?? '', fields };
    void command({ type: 'injectFault', ...fault }, `${fault.kind} ${fault.target}`, `${fault.kind} has ended`);
  });
}
