/**
 * Handles every message: applies the rules for terms (Raft §5.1) and for the lease (dissertation §4.2.3), and then
 * calls the file for the type of the message. Proposals, reads and transfers are requests to the leader of any term, so
 * their terms are ignored.
 */

import { assert, unreachable } from '../../base/assert.ts';
import { onAppend, onAppendReply } from './append.ts';
import { onHeartbeat, onHeartbeatReply } from './heartbeat.ts';
import { type Message, noReplica } from './message.ts';
import { onPropose } from './on-propose.ts';
import { onReadIndex, onReadIndexReply } from './on-read-index.ts';
import { onSnapshot } from './on-snapshot.ts';
import { mayHaveGrantedLease } from './read-lease.ts';
import { noRound } from './read-rounds.ts';
import { becomeFollower, hearLeader } from './roles.ts';
import type { RaftState } from './state.ts';
import { settingsOf } from './timing.ts';
import { onTimeoutNow, onTransferLeader } from './transfer.ts';
import { learnCommit, onPreVote, onVote, onVoteReply, refuseEarlierPreVote } from './vote.ts';

/** Handles a message of another replica. Messages can be lost, repeated, delayed and reordered. */
export function step(state: RaftState, message: Message): void {
  assert(message.to === state.id, 'a message for another replica', { to: message.to, id: state.id });
  assert(message.from !== noReplica && message.from !== state.id, 'sender of a message', { from: message.from });
  if (!isRequestToLeader(message)) {
    if (message.term < state.term) return onEarlierTerm(state, message);
    if (message.term > state.term && !admitLaterTerm(state, message)) return;
  }
  dispatch(state, message);
}

function isRequestToLeader({ type }: Message): boolean {
  return type === 'propose' || type === 'readIndex' || type === 'transferLeader';
}

/**
 * Responds to messages of an earlier term if their sender would be stuck without a reply. A leader of an earlier term
 * must learn that it was replaced, because the lease prevents a candidate from replacing it by requests for votes. A
 * pre-candidate must learn the term that it has missed. The commit index in a reply is valid in any term.
 */
function onEarlierTerm(state: RaftState, message: Message): void {
  const { id: from, term } = state;
  const to = message.from;
  if (message.type === 'append' || message.type === 'heartbeat' || message.type === 'snapshot') {
    state.outbox.send({ type: 'heartbeatReply', from, to, term, readContext: noRound });
  } else if (message.type === 'preVote') {
    refuseEarlierPreVote(state, message);
  } else if (message.type === 'preVoteReply' || message.type === 'voteReply') {
    learnCommit(state, message);
  }
}

/** Changes to a later term if the message proves it. Returns false if the message must be ignored. */
function admitLaterTerm(state: RaftState, message: Message): boolean {
  const { type } = message;
  if ((type === 'vote' || type === 'preVote') && !message.transfer && isLeaderAlive(state)) return false;
  // A pre-vote has the term that the sender would start, but has not started yet.
  if (type === 'preVote' || (type === 'preVoteReply' && message.granted)) return true;
  becomeFollower(state, message.term, isFromLeader(message) ? message.from : noReplica);
  assert(state.term === message.term, 'the later term was adopted', { term: state.term, message: message.term });
  return true;
}

/**
 * Returns whether the leader has sent something within the last election timeout. If so, requests for votes are
 * ignored.
 */
function isLeaderAlive(state: RaftState): boolean {
  // An idle leader checks its quorum less often, so its count of ticks says nothing here.
  const isHeard =
    state.role === 'leader' || (state.leader !== noReplica && state.electionElapsed < state.timing.electionTicks);
  return settingsOf(state).checkQuorum && (isHeard || mayHaveGrantedLease(state));
}

function isFromLeader({ type }: Message): boolean {
  return type === 'append' || type === 'heartbeat' || type === 'snapshot';
}

function dispatch(state: RaftState, message: Message): void {
  if (isFromLeader(message)) follow(state, message);
  switch (message.type) {
    case 'vote':
      return onVote(state, message);
    case 'preVote':
      return onPreVote(state, message);
    case 'voteReply':
    case 'preVoteReply':
      return onVoteReply(state, message);
    case 'append':
      return onAppend(state, message);
    case 'appendReply':
      return onAppendReply(state, message);
    case 'heartbeat':
      return onHeartbeat(state, message);
    case 'heartbeatReply':
      return onHeartbeatReply(state, message);
    case 'snapshot':
      return onSnapshot(state, message);
    case 'timeoutNow':
      return onTimeoutNow(state, message);
    case 'propose':
      return onPropose(state, message);
    case 'readIndex':
      return onReadIndex(state, message);
    case 'readIndexReply':
      return onReadIndexReply(state, message);
    case 'transferLeader':
      return onTransferLeader(state, message);
    default:
      return unreachable(message);
  }
}

/** Accepts the sender as the leader of the current term. There is only one in each term. */
function follow(state: RaftState, message: Message): void {
  assert(state.role !== 'leader', 'two leaders in one term', { term: state.term, id: state.id, other: message.from });
  assert(state.leader === noReplica || state.leader === message.from, 'two leaders in one term', {
    term: state.term,
    leader: state.leader,
    other: message.from,
  });
  if (state.role !== 'follower') becomeFollower(state, state.term, message.from);
  hearLeader(state, message.from);
}
