/**
 * Campaigns: the conditions for a campaign, the pre-vote before the vote, and the counting of votes (Raft §5.2, §5.4.1;
 * dissertation §9.6). A pre-vote is not binding, so the replica's own pre-vote counts at once. Its own vote counts only
 * once it is durable (node.ts).
 */

import { assert } from '../../base/assert.ts';
import { nextIndex } from './log-index.ts';
import { isVoter } from './membership.ts';
import type { Message, ReplicaId, Term } from './message.ts';
import { noReplica } from './message.ts';
import { voteResult } from './quorum.ts';
import { mayHaveGrantedLease } from './read-lease.ts';
import { becomeCandidate, becomeFollower, becomeLeader, becomePreCandidate } from './roles.ts';
import type { RaftState } from './state.ts';
import { settingsOf } from './timing.ts';

/**
 * `transfer` means that the leader has requested the campaign. Then there is no pre-vote, and the leader's lease is
 * ignored.
 */
export type CampaignType = 'preVote' | 'vote' | 'transfer';

/**
 * Returns whether this replica can start a campaign. It must be a voter of the applied membership and have installed
 * its snapshot. There must be no committed membership change that is not applied yet, because the replica would count
 * the votes of an outdated membership.
 */
export function isPromotable(state: RaftState): boolean {
  const { log } = state;
  if (!isVoter(state.membership, state.id) || log.isInstalling()) return false;
  return !log.slice(nextIndex(log.applied), log.committed).some((entry) => entry.type === 'membership');
}

/** Starts a campaign if this replica can. A leader and a replica without a vote do nothing. */
export function maybeCampaign(state: RaftState, type: CampaignType): void {
  if (state.role === 'leader' || !isPromotable(state)) return;
  if (type !== 'transfer' && mayHaveGrantedLease(state)) return;
  if (type === 'preVote' && settingsOf(state).preVote) campaignForPreVotes(state);
  else campaignForVotes(state, type === 'transfer');
}

/** Counts the reply of `from` to the current campaign. Only the first reply of each replica counts. */
export function recordVote(state: RaftState, from: ReplicaId, granted: boolean): void {
  assert(state.role === 'candidate' || state.role === 'preCandidate', 'votes need a campaign', { role: state.role });
  if (!state.votes.has(from)) state.votes.set(from, granted);
  const result = voteResult(state.membership, state.votes);
  if (result === 'pending') return;
  if (result === 'lost') becomeFollower(state, state.term, noReplica);
  else if (state.role === 'preCandidate') campaignForVotes(state, false);
  else becomeLeader(state);
}

function campaignForPreVotes(state: RaftState): void {
  becomePreCandidate(state);
  askForVotes(state, 'preVote', (state.term + 1) as Term, false);
  recordVote(state, state.id, true);
}

function campaignForVotes(state: RaftState, transfer: boolean): void {
  becomeCandidate(state);
  askForVotes(state, 'vote', state.term, transfer);
}

/**
 * Requests for votes wait until the replica's own vote is durable. Otherwise a candidate could win with the votes of
 * others, lead, crash, and forget the term. After its restart it could win the same votes again, and lead in the same
 * term a second time with other entries.
 */
function askForVotes(state: RaftState, type: 'preVote' | 'vote', term: Term, transfer: boolean): void {
  const { lastIndex, lastTerm } = state.log;
  for (const to of state.membership.voters) {
    if (to === state.id) continue;
    const message: Message = { type, from: state.id, to, term, lastIndex, lastTerm, transfer };
    if (type === 'vote') state.outbox.sendAfterPersist(message);
    else state.outbox.send(message);
  }
}
