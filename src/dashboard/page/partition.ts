/** Splits the masters into those that the user has chosen, and the others. */
import { byId, element, KeyedList } from './dom.ts';
import { command, say } from './requests.ts';

const choices = new KeyedList<null>(byId('partition-masters'), (name) => ({
  root: element('label', {}, element('input', { type: 'checkbox', value: name }), ` ${name}`),
  show: () => {},
}));

export function showPartitionChoices(masters: readonly string[]): void {
  choices.show(masters.map((name) => [name, null]));
}

export function listenToPartition(): void {
  byId('partition').addEventListener('click', () => {
    const boxes = [...byId('partition-masters').querySelectorAll('input')];
    const groups = [true, false].map((side) =>
      boxes.filter(({ checked }) => checked === side).map(({ value }) => value),
    );
    if (groups.some(({ length }) => length === 0)) return say('choose some of the masters, but not all');
    const sides = groups.map((group) => group.join(', ')).join(' | ');
    void command({ type: 'partition', groups }, `partition ${sides}`, `partitioned: ${sides}`);
  });
}
