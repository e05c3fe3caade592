/**
 * Handles requests for votes and pre-votes (Raft §5.2, §5.4.1; dissertation §4.2.3, §9.6). step.ts has already checked
 * terms and the lease. Learners respond, too, because they may be voters of a configuration that they have not applied
 * yet.
 */
import { assert, must } from '../../base/assert.ts';
import { hasBug } from '../../base/bugs.ts';
import { mark } from '../../base/marks.ts';
import { isPromotable, recordVote } from './election.ts';
import { type Message, noReplica, type Term } from './message.ts';
import { firstElectionTerm, mayHaveGrantedLease } from './read-lease.ts';
import { becomeFollower } from './roles.ts';
import type { RaftState } from './state.ts';

type VoteRequest = Extract<Message, { type: 'vote' | 'preVote' }>;

/**
 * Responds to a vote request of the current term. Votes once per term, and only for a log that is at least as up to
 * date.
 */
export function onVote(state: RaftState, message: VoteRequest): void {
  assert(message.term === state.term, 'term of a vote request', { message: message.term, current: state.term });
  BUG: if (hasBug('two-leaders')) [state.votedFor, state.leader] = [noReplica, noReplica];
  // This replica can have learnt of the term from another message, which the lease does not stop.
  if (!message.transfer && state.term > firstElectionTerm && mayHaveGrantedLease(state)) return;
  const free = state.votedFor === noReplica && state.leader === noReplica;
  const granted = (free || state.votedFor === message.from) && isLogSufficient(state, message);
  if (!granted) return reply(state, message, state.term, false);
  mark('voteGranted');
  state.votedFor = message.from;
  state.electionElapsed = 0;
  reply(state, message, message.term, true);
}

/** Responds to a pre-vote request. The reply is not binding, so several candidates can get one. */
export function onPreVote(state: RaftState, message: VoteRequest): void {
  assert(message.term >= state.term, 'term of a pre-vote request', { message: message.term, current: state.term });
  const later = message.term > state.term;
  const possible =
    later || state.votedFor === message.from || (state.votedFor === noReplica && state.leader === noReplica);
  if (!possible || !isLogSufficient(state, message)) return reply(state, message, state.term, false);
  reply(state, message, message.term, true);
  maybeYield(state, message);
}

/**
 * Ends this replica's own pre-vote in favour of an equally good candidate. If two replicas ask each other at the same
 * time, the one with the higher id continues. Otherwise both would become candidates and split the vote. In
 * etcd-io/raft, only random timeouts decide this.
 */
function maybeYield(state: RaftState, message: VoteRequest): void {
  if (state.role !== 'preCandidate' || message.term !== state.term + 1 || message.from < state.id) return;
  becomeFollower(state, state.term, noReplica);
}

function isLogSufficient(state: RaftState, message: VoteRequest): boolean {
  return state.log.isUpToDate({ index: message.lastIndex, term: message.lastTerm });
}

/** Refuses a pre-vote for a past term. The reply has the current term. */
export function refuseEarlierPreVote(state: RaftState, message: VoteRequest): void {
  assert(message.term < state.term, 'term of an outdated request', { message: message.term, current: state.term });
  reply(state, message, state.term, false);
}

function reply(state: RaftState, request: VoteRequest, term: Term, granted: boolean): void {
  const { id, log } = state;
  const type = request.type === 'vote' ? 'voteReply' : 'preVoteReply';
  const commitTerm = must(log.termAt(log.committed), 'term of the commit index');
  const message: Message = { type, from: id, to: request.from, term, granted, commit: log.committed, commitTerm };
  if (type === 'voteReply' && granted) state.outbox.sendAfterPersist(message);
  else state.outbox.send(message);
}

type VoteReply = Extract<Message, { type: 'voteReply' | 'preVoteReply' }>;

/**
 * Handles replies to a campaign. Replies to an earlier campaign or of the wrong type are ignored. Every reply has the
 * commit index of its sender. Without it, a candidate can be stuck that needs the vote of a leader that removed itself.
 * The candidate does not know that the removal is committed. The removed leader has a longer log, so it does not vote
 * for the candidate, and it cannot campaign itself. etcd-io/raft can stay stuck in this case. raft-rs also sends commit
 * indexes with votes.
 */
export function onVoteReply(state: RaftState, message: VoteReply): void {
  const preVote = message.type === 'preVoteReply';
  assert(message.term >= state.term, 'term of a vote reply', { message: message.term, current: state.term });
  learnCommit(state, message);
  if (state.role !== (preVote ? 'preCandidate' : 'candidate')) return;
  // A granted pre-vote has the term of the campaign. Only the next term was requested.
  if (preVote && message.granted && message.term !== state.term + 1) return;
  recordVote(state, message.from, message.granted);
}

/**
 * Commits what the other replica knows to be committed, if this log has the same entry. This is valid for a reply in
 * any term. Ends a campaign if its membership is now outdated.
 */
export function learnCommit(state: RaftState, message: VoteReply): void {
  const { log } = state;
  if (!log.matches({ index: message.commit, term: message.commitTerm }) || !log.commitTo(message.commit)) return;
  assert(state.role !== 'leader' || message.commit <= log.lastIndex, 'commit of a leader', { commit: message.commit });
  if (state.role !== 'follower' && state.role !== 'leader' && !isPromotable(state)) {
    becomeFollower(state, state.term, noReplica);
  }
}
