/** The nodes with the number of their pods. Nodes with problems come first. The others follow, up to a limit. */
import type { NodeView } from '../core/messages.ts';
import { button, byId, element, KeyedList, setText } from './dom.ts';
import { showPods } from './objects.ts';
import { command } from './requests.ts';

const shownMax = 60;
const numbers = new Intl.Collator('en', { numeric: true });

/** Nodes can have the same faults as masters. */
const faults = [
  ['Kill', 'kill', 'was killed'],
  ['Restart', 'restart', 'was restarted'],
  ['Pause', 'pause', 'is paused'],
  ['Resume', 'resume', 'was resumed'],
] as const;

function open(name: string): void {
  const buttons = faults.map(([label, type, done]) =>
    button(label, () => void command({ type, member: name }, `${label} ${name}`, `${name} ${done}`)),
  );
  void showPods(name, element('div', { class: 'buttons' }, ...buttons));
}

const list = new KeyedList<NodeView>(byId('node-list'), (name) => {
  const state = element('span', { class: 'light' }, name);
  const reported = element('small');
  return {
    root: element('li', {}, element('button', { type: 'button', click: () => open(name) }, state, reported)),
    show: ({ ready, trouble, pods }) => {
      state.className = `light ${ready ? 'good' : 'bad'}`;
      setText(reported, ready ? `${pods.ready} of ${pods.count} pods` : trouble);
    },
  };
});

/** Takes the nodes by name. */
export function showNodes(nodes: ReadonlyMap<string, NodeView>): void {
  const wanted = byId<HTMLInputElement>('node-filter').value.trim();
  const found = [...nodes].filter(([name]) => name.includes(wanted));
  const sorted = found.sort(
    ([left, one], [right, other]) => Number(one.ready) - Number(other.ready) || numbers.compare(left, right),
  );
  list.show(sorted.slice(0, shownMax));
  const rest = sorted.length - shownMax;
  setText(byId('node-rest'), rest > 0 ? `and ${rest} more; type a name to find one` : '');
}
