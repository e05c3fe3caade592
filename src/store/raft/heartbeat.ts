/**
 * Handles a heartbeat from the leader. Its commit index never exceeds what this replica has acknowledged, so it needs
 * no check.
 */
import { assert } from '../../base/assert.ts';
import type { Message } from './message.ts';
import { noRound } from './read-rounds.ts';
import { confirmReads } from './reads.ts';
import { sendAppend } from './replication.ts';
import type { RaftState } from './state.ts';

export function onHeartbeat(state: RaftState, message: Extract<Message, { type: 'heartbeat' }>): void {
  assert(state.role === 'follower' && state.leader === message.from, 'heartbeat from the leader', {
    role: state.role,
    leader: state.leader,
    from: message.from,
  });
  state.log.commitTo(message.commit);
  state.othersLateness = message.lateness;
  const { from: to, readContext } = message;
  if (readContext === noRound) return;
  state.outbox.send({ type: 'heartbeatReply', from: state.id, to, term: state.term, readContext });
}

/**
 * Handles a follower's reply to a heartbeat. A paused follower can then get one more message. In this way, lost
 * appends are noticed, and a full window moves again. The reply also confirms reads and the lease.
 */
export function onHeartbeatReply(state: RaftState, message: Extract<Message, { type: 'heartbeatReply' }>): void {
  const progress = state.progress.get(message.from);
  if (state.role !== 'leader' || progress === undefined) return;
  assert(message.from !== state.id && message.term === state.term, 'heartbeat reply', { from: message.from });
  progress.recentActive = true;
  progress.flowPaused = false;
  if (progress.match < state.log.lastIndex || progress.state === 'probe') sendAppend(state, message.from, progress);
  if (state.rounds.returned(message.from, message.readContext)) confirmReads(state);
}
