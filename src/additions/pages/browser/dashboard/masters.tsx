/**
 * The dashboard's section about the masters. Each has a card with its parts (components such as the store replica and
 * the API server), the positions in its Raft log, and buttons for faults and repairs.
 */
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { LogPositions } from '../../../../cluster/reports/core/cluster-status.ts';
import type { BoardView, MasterView, PartView } from '../../dashboard/core/messages.ts';
import { Section } from '../components/layout.tsx';
import { useControls } from './context.ts';
import { FaultButtons } from './fault-buttons.tsx';
import { aged, Troubles } from './stale.tsx';

const partLooks = { running: 'good', paused: 'poor', silent: 'poor', down: 'bad' } as const;

export function Masters({ board: { cluster, masters, nowMs } }: { readonly board: BoardView }): VNode {
  const { act } = useControls();
  const { leader, term } = cluster;
  const killLeader = (member: string): void =>
    act({ type: 'kill', member }, `Killing ${member}`, `${member} was killed`);
  const deposed = masters.filter(({ name, role }) => role === 'leader' && leader !== null && name !== leader);
  const beside = (
    <>
      <p class="soft">
        {leader === null ? 'no leader' : `${leader} leads in term ${term}`}
        {deposed.map(({ name }) => `; ${name} still believes that it leads`)}
      </p>
      <div class="buttons end">
        <button
          type="button"
          class="harm"
          aria-disabled={leader === null}
          onClick={() => leader !== null && killLeader(leader)}
        >
          Kill the leader
        </button>
        <button type="button" onClick={() => act({ type: 'heal' }, 'Healing', 'No network fault is in effect now')}>
          Heal partitions
        </button>
        <button type="button" onClick={() => act({ type: 'addMaster' }, 'Adding a master', 'The new master is ready')}>
          Add a master
        </button>
      </div>
    </>
  );
  return (
    <Section title="Masters" beside={beside}>
      <ul class="masters">
        {masters.map((master) => (
          <Master key={master.name} master={master} nowMs={nowMs} />
        ))}
      </ul>
    </Section>
  );
}

interface MasterProps {
  readonly master: MasterView;
  readonly nowMs: number;
}

function Master({ master, nowMs }: MasterProps): VNode {
  const { name, ready, role, trouble, isDown, isPaused, parts, log, stale } = master;
  const [chosen, choose] = useState<string | null>(null);
  const part = parts.find(({ path }) => path === chosen);
  const state = isDown ? 'down' : isPaused ? 'paused' : ready ? 'ready' : 'not ready';
  return (
    <li class={`card master${role === 'leader' ? ' leads' : ''}`} aria-label={name}>
      <div class="title">
        <h3>{name}</h3>
        <span class={`state ${ready ? 'good' : state === 'paused' ? 'poor' : 'bad'}`}>{state}</span>
      </div>
      <div class="parts" role="group" aria-label={`Parts of ${name}`}>
        {parts.map((each) => (
          <Part
            part={each}
            replicaRole={role}
            isChosen={each === part}
            onClick={() => choose(each === part ? null : each.path)}
          />
        ))}
      </div>
      {part !== undefined && (
        <div class="buttons chosen">
          <code>{part.path}</code>
          {isPaused ? (
            <small class="soft">Resume {name} first</small>
          ) : (
            <FaultButtons member={part.path} isDown={part.state === 'down'} isPaused={part.state === 'paused'} />
          )}
        </div>
      )}
      <div class="buttons">
        <FaultButtons member={name} isDown={isDown} isPaused={isPaused} />
        <MembershipButtons name={name} />
      </div>
      <Troubles trouble={trouble === state ? '' : trouble} stale={aged(stale, nowMs)}>
        {log !== null && <span class={stale === null ? 'soft' : 'soft stale'}>{logText(log)}</span>}
      </Troubles>
    </li>
  );
}

function logText({ committed, applied, last }: LogPositions): string {
  return Object.entries({ committed, applied, last })
    .map(([name, index]) => `${name} ${index.toLocaleString('en')}`)
    .join(' · ');
}

interface PartProps {
  readonly part: PartView;
  readonly replicaRole: MasterView['role'];
  readonly isChosen: boolean;
  readonly onClick: () => void;
}

function Part({ part: { title, state, leads }, replicaRole, isChosen, onClick }: PartProps): VNode {
  const leaseRole = leads === null ? null : leads ? 'active' : 'standby';
  const role = (title === 'store' ? replicaRole : leaseRole) ?? 'running';
  return (
    <button
      type="button"
      class={`part${state !== 'down' && (leads || role === 'leader') ? ' leads' : ''}`}
      aria-expanded={isChosen}
      onClick={onClick}
    >
      {title} <small class={`state ${partLooks[state]}`}>{state === 'running' ? role : state}</small>
    </button>
  );
}

function MembershipButtons({ name }: { readonly name: string }): VNode {
  const { act } = useControls();
  const isolate = (): void =>
    act({ type: 'partition', groups: [[name]] }, `Isolating ${name}`, `${name} is cut off from all others`);
  const remove = (): void => {
    if (confirm(`Remove ${name} permanently?`))
      act({ type: 'removeMaster', member: name }, `Removing ${name}`, `${name} was removed`);
  };
  return (
    <>
      <button type="button" aria-label={`Isolate ${name}`} onClick={isolate}>
        Isolate
      </button>
      <button type="button" aria-label={`Remove ${name}`} onClick={remove}>
        Remove
      </button>
    </>
  );
}
