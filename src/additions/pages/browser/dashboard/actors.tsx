/**
 * The dashboard's sections with the tree of the cluster's actors and with the rates of their messages. The data of a
 * section is read only while it is open, because reading it takes time.
 */
import type { ComponentChildren, VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { ActorInfo } from '../../../../cluster/reports/core/actor-tree.ts';
import { DataTable } from '../components/data-table.tsx';
import { useControls, useView } from './context.ts';
import { FaultButtons } from './fault-buttons.tsx';
import { Absence } from './stale.tsx';

const looks: Readonly<Record<ActorInfo['state'], string>> = {
  running: 'good',
  slowed: 'poor',
  paused: 'poor',
  restarting: 'poor',
  unresponsive: 'poor',
  killed: 'bad',
  stopped: 'bad',
};

export function Actors(): VNode {
  return (
    <>
      <Folded class="section panel" summary={<h2>Actors</h2>}>
        <ActorTree />
      </Folded>
      <Folded class="section panel" summary={<h2>Messages between actors</h2>}>
        <Rates />
      </Folded>
    </>
  );
}

interface FoldedProps {
  readonly class?: string;
  readonly summary: ComponentChildren;
  readonly startsOpen?: boolean;
  readonly children: ComponentChildren;
}

/** Draws its children only while it is open. */
function Folded({ class: name, summary, startsOpen = false, children }: FoldedProps): VNode {
  const [isOpen, setOpen] = useState(startsOpen);
  return (
    <details class={name} open={isOpen} onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>{summary}</summary>
      {isOpen && children}
    </details>
  );
}

function ActorTree(): VNode {
  const [find, setFind] = useState('');
  const watched = useView(useControls().source, { type: 'actors', find });
  const { members = [], omitted = 0 } = watched.view ?? {};
  return (
    <>
      <input
        type="search"
        aria-label="Find an actor"
        placeholder="Find an actor"
        onInput={({ currentTarget }) => setFind(currentTarget.value.trim())}
      />
      <Absence of={watched} />
      {watched.view?.members.length === 0 && <p class="soft">No actors found.</p>}
      <ul class="members" aria-label="Actors">
        {members.map(({ name, actors }) => (
          <li key={name} class="card">
            <h3>{name}</h3>
            <Branches actors={actors} parent={name} startsOpen={find !== ''} />
          </li>
        ))}
      </ul>
      {omitted > 0 && <p class="soft">and {omitted.toLocaleString('en')} more; type a path to find one</p>}
    </>
  );
}

interface BranchesProps {
  readonly actors: readonly ActorInfo[];
  readonly parent: string;
  readonly startsOpen: boolean;
}

function Branches({ actors, parent, startsOpen }: BranchesProps): VNode {
  return (
    <ul class="branches">
      {actors.map((actor) => {
        const { path, state, children } = actor;
        const summary = (
          <>
            {path === parent ? path : path.slice(parent.length + 1)}{' '}
            <small class={`state ${looks[state]}`}>{state}</small> <small class="soft">{countsOf(actor)}</small>
          </>
        );
        return (
          <li key={path} aria-label={path}>
            <Folded summary={summary} startsOpen={startsOpen}>
              <div class="buttons">
                <small class="soft">on thread {actor.thread}</small>
                <FaultButtons
                  member={path}
                  isDown={state === 'killed'}
                  isPaused={state === 'paused' || state === 'slowed'}
                />
              </div>
              {children.length > 0 && <Branches actors={children} parent={path} startsOpen={startsOpen} />}
            </Folded>
          </li>
        );
      })}
    </ul>
  );
}

/** Names the counts that are not zero. */
function countsOf({ children, restarts, mailbox, deadLetters }: ActorInfo): string {
  const counts = { children: children.length, restarts, mailbox: mailbox ?? 0, 'dead letters': deadLetters };
  return Object.entries(counts)
    .flatMap(([name, count]) => (count === 0 ? [] : [`${name}: ${count.toLocaleString('en')}`]))
    .join(', ');
}

function Rates(): VNode {
  const watched = useView(useControls().source, { type: 'rates' });
  const rows = watched.view?.map(({ from, to, messagesPerSecond, bytesPerSecond }) => [
    `${from} → ${to}`,
    messagesPerSecond.toLocaleString('en'),
    (bytesPerSecond / 1_000).toFixed(1),
  ]);
  return (
    <>
      <p class="soft">Messages are counted only while this section is open, because counting takes time.</p>
      <Absence of={watched} />
      {rows !== undefined && (
        <DataTable
          label="Message rates"
          columns={['From → to', 'Messages per second', 'kB per second']}
          rows={rows}
          hasNumbers
        />
      )}
    </>
  );
}
