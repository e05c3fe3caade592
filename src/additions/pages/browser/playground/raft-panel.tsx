/**
 * The playground's panel about Raft: the replicas with their roles, election timers and logs, and the messages between
 * them.
 */
import './raft.css';
import type { VNode } from 'preact';
import { attributesOf, inkOn } from '../../../../lab/reports/core/picture/looks.ts';
import { drawIndexes, drawLog } from '../../../../lab/reports/core/picture/raft.ts';
import { isCutOff, logLegend, type RaftView, type ReplicaView, ringOf } from '../../playground/core/raft-view.ts';
import type { PlaygroundState } from '../../playground/core/remote.ts';
import { Svg } from '../components/svg.tsx';
import { useWidth } from '../components/use-width.ts';
import { Messages } from './messages.tsx';

/** While time passes, a message is drawn for this real time. */
const arrowMs = 100;
const entryHeight = 23;
const logWidthMin = 240;

export function RaftPanel({ state }: { readonly state: PlaygroundState }): VNode {
  const { raft, messages, nowMs, speed, isPlaying } = state;
  const drawn = isPlaying ? messages.earlier.filter(({ atMs }) => nowMs - atMs < arrowMs * speed) : messages.stepped;
  return (
    <section class="raft" aria-label="Raft">
      <Svg label="The ring of replicas" drawing={ringOf(raft, drawn)} />
      <Logs raft={raft} />
      <Messages messages={messages} isPlaying={isPlaying} />
    </section>
  );
}

function Logs({ raft }: { readonly raft: RaftView }): VNode {
  const { indexes, replicas } = raft;
  const [measured, room] = useWidth();
  const width = Math.max(logWidthMin, room);
  return (
    <div class="logs" ref={measured}>
      <Svg label={`Log indexes ${indexes.join(', ')}`} drawing={drawIndexes(indexes, width)} />
      {replicas.map((replica) => (
        <div key={replica.name} class="replica" role="group" aria-label={`Replica of ${replica.name}`}>
          <ReplicaState replica={replica} isAlone={isCutOff(replica, raft)} />
          <Svg label={`Log of ${replica.name}`} drawing={drawLog(indexes, replica.entries, width, entryHeight)} />
        </div>
      ))}
      <Svg label="Legend of the logs" drawing={logLegend(raft, width)} />
    </div>
  );
}

function ReplicaState({ replica, isAlone }: { readonly replica: ReplicaView; readonly isAlone: boolean }): VNode {
  const { name, role, term, vote, timer } = replica;
  return (
    <p>
      <b>{name}</b>{' '}
      <span class="role" style={{ color: inkOn(role), background: attributesOf(role)['fill'] }}>
        {role}
      </span>{' '}
      <span>term {term}</span> {isAlone && <span class="trouble">cut off </span>}
      <span class="soft vote">{vote}</span>{' '}
      {timer !== null && (
        <span class="timer soft">
          election in {Math.ceil(timer.leftMs)} ms
          <progress
            style={{ accentColor: attributesOf('timer')['stroke'] }}
            aria-label={`Election timer of ${name}`}
            max={timer.timeoutMs}
            value={timer.leftMs}
          />
        </span>
      )}
    </p>
  );
}
