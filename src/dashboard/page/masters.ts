/** A card for each master, with buttons for faults and repairs. */
import type { ClusterView, MasterView, Tally } from '../core/messages.ts';
import { button, byId, element, KeyedList, setText } from './dom.ts';
import { command } from './requests.ts';

function card(name: string) {
  const state = element('span', { class: 'light' });
  const roles = element('span', { class: 'roles' });
  const positions = ['Committed', 'Applied', 'Last'].map((label) => ({ label, value: element('dd') }));
  const trouble = element('p', { class: 'trouble' });
  const act = (type: string, doing: string, done: string) => () =>
    void command({ type, member: name }, `${doing} ${name}`, `${name} ${done}`);
  const buttons = {
    kill: button('Kill', act('kill', 'killing', 'was killed'), { class: 'harm' }),
    restart: button('Restart', act('restart', 'restarting', 'was restarted')),
    pause: button('Pause', act('pause', 'pausing', 'is paused')),
    resume: button('Resume', act('resume', 'resuming', 'was resumed')),
    isolate: button(
      'Isolate',
      () =>
        void command(
          { type: 'partition', groups: [[name]] },
          `isolating ${name}`,
          `${name} is disconnected from the others`,
        ),
    ),
    remove: button('Remove', () => {
      if (confirm(`Remove ${name} permanently?`)) act('removeMaster', 'removing', 'was removed')();
    }),
  };
  for (const [action, each] of Object.entries(buttons)) each.setAttribute('aria-label', `${action} ${name}`);
  const facts = positions.flatMap(({ label, value }) => [element('dt', {}, label), value]);
  const root = element(
    'li',
    {},
    element('div', { class: 'title' }, element('h3', {}, name), state, roles),
    element('dl', {}, ...facts),
    trouble,
    element('div', { class: 'buttons' }, ...Object.values(buttons)),
  );
  const show = (master: MasterView): void => {
    const { ready, leads, isDown, isPaused, log } = master;
    root.classList.toggle('leads', leads.includes('store'));
    state.className = `light ${ready ? 'good' : 'bad'}`;
    setText(state, isDown ? 'down' : isPaused ? 'paused' : ready ? 'ready' : 'not ready');
    setText(roles, leads.length === 0 ? '' : `leads ${leads.join(', ')}`);
    for (const [index, at] of [log?.committed, log?.applied, log?.last].entries()) {
      const value = positions[index]?.value;
      if (value !== undefined) setText(value, at === undefined ? '-' : at.toLocaleString('en'));
    }
    setText(trouble, isDown || master.trouble === 'paused' ? '' : master.trouble);
    buttons.kill.disabled = isDown;
    buttons.pause.disabled = isDown || isPaused;
    buttons.resume.disabled = !isPaused;
  };
  return { root, show };
}

const list = new KeyedList<MasterView>(byId('master-list'), card);
let leader: string | null = null;

export function showMasters(masters: readonly MasterView[]): void {
  list.show(masters.map((master) => [master.name, master]));
}

export function showCluster(cluster: ClusterView): void {
  leader = cluster.leader;
  document.title = `${cluster.name}: ${cluster.leader ?? 'no leader'}`;
  setText(byId('name'), `threemaster ${cluster.name}`);
  const state = byId('state');
  const isDegraded = cluster.impaired.length > 0;
  state.className = `state ${cluster.ready ? (isDegraded ? 'poor' : 'good') : 'bad'}`;
  setText(state, cluster.ready ? (isDegraded ? 'degraded' : 'ready') : 'not ready');
  const reason = cluster.missing ?? (isDegraded ? `problems with ${cluster.impaired.join(', ')}` : '');
  setText(byId('missing'), [reason, ...cluster.notes].filter(Boolean).join('. '));
  setText(byId('term'), cluster.leader === null ? 'no leader' : `${cluster.leader} leads in term ${cluster.term}`);
  byId<HTMLButtonElement>('kill-leader').disabled = cluster.leader === null;
  const { nodes, pods } = cluster;
  setText(byId('node-count'), `${tallyText(nodes)} ready, ${tallyText(pods)} pods ready`);
  rollouts.show(cluster.rollouts.map((text) => [text, text]));
}

function tallyText(tally: Tally | null): string {
  return tally === null ? '…' : `${tally.ready} of ${tally.count}`;
}

const rollouts = new KeyedList<string>(byId('rollouts'), (text) => ({ root: element('li', {}, text), show: () => {} }));

export function listenToMasters(): void {
  byId('kill-leader').addEventListener('click', () => {
    if (leader !== null) void command({ type: 'kill', member: leader }, `killing ${leader}`, `${leader} was killed`);
  });
  byId('heal').addEventListener(
    'click',
    () => void command({ type: 'heal' }, 'ending partitions', 'all partitions have ended'),
  );
  byId('add-master').addEventListener(
    'click',
    () => void command({ type: 'addMaster' }, 'adding a master', 'the new master is ready'),
  );
}
