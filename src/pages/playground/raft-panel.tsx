/** Shows Raft at work: the replicas with their roles, election timers and logs, and the messages between them. */
import './raft.css';
import type { VNode } from 'preact';
import { type EntryView, isCutOff, type RaftView, type ReplicaView } from '../../playground/core/raft-view.ts';
import type { PlaygroundState } from '../../playground/core/remote.ts';
import { Messages } from './messages.tsx';
import { RaftRing } from './raft-ring.tsx';

/** While time passes, a message is drawn for this real time. */
const arrowMs = 100;
const termColors = 4;
/** Longer indexes are wider than their column, so only every second one is written. */
const narrowIndexMax = 9_999;

export function RaftPanel({ state }: { readonly state: PlaygroundState }): VNode {
  const { raft, messages, nowMs, speed, isPlaying } = state;
  const drawn = isPlaying ? messages.earlier.filter(({ atMs }) => nowMs - atMs < arrowMs * speed) : messages.stepped;
  return (
    <section class="raft" aria-label="Raft">
      <RaftRing replicas={raft.replicas} messages={drawn} />
      <Logs raft={raft} />
      <Messages messages={messages} isPlaying={isPlaying} />
    </section>
  );
}

function Logs({ raft }: { readonly raft: RaftView }): VNode {
  const { indexes, replicas } = raft;
  const gapAt = (column: number): string =>
    column > 0 && indexes[column - 1] !== (indexes[column] ?? 0) - 1 ? 'gap' : '';
  return (
    <div class="logs">
      <div class="log soft" aria-hidden="true">
        {indexes.map((index, column) => (
          <small class={gapAt(column)}>{(index <= narrowIndexMax || column % 2 === 0) && index}</small>
        ))}
      </div>
      {replicas.map((replica) => (
        <div
          key={replica.name}
          class={`replica ${replica.role}`}
          role="group"
          aria-label={`Replica of ${replica.name}`}
        >
          <ReplicaState replica={replica} isAlone={isCutOff(replica, raft)} />
          <div class="log">
            {replica.entries.map((entry, column) => (
              <span class={gapAt(column)}>
                <Entry entry={entry} index={indexes[column] ?? 0} />
              </span>
            ))}
          </div>
        </div>
      ))}
      <p class="key soft">
        Each box is a log entry with its term, below its index. <span class="entry committed">committed</span>{' '}
        <span class="entry uncommitted">uncommitted</span>
      </p>
    </div>
  );
}

function ReplicaState({ replica, isAlone }: { readonly replica: ReplicaView; readonly isAlone: boolean }): VNode {
  const { name, role, term, vote, timer } = replica;
  return (
    <p>
      <b>{name}</b> <span class="role">{role}</span> <span>term {term}</span>{' '}
      {isAlone && <span class="trouble">cut off </span>}
      <span class="soft vote">{vote}</span>{' '}
      {timer !== null && (
        <span class="timer soft">
          election in {Math.ceil(timer.leftMs)} ms
          <progress aria-label={`Election timer of ${name}`} max={timer.timeoutMs} value={timer.leftMs} />
        </span>
      )}
    </p>
  );
}

function Entry({ entry, index }: { readonly entry: EntryView; readonly index: number }): VNode {
  const term = 'term' in entry ? entry.term : null;
  const title = `Entry ${index}: ${term === null ? '' : `term ${term}, `}${entry.type}`;
  return (
    <span class={`entry ${entry.type}${term === null ? '' : ` term-${term % termColors}`}`} role="img" title={title}>
      {entry.type === 'compacted' ? '·' : term}
    </span>
  );
}
