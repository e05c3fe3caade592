/**
 * Linearizable reads (dissertation §6.4). A follower forwards the reads of one batch of inputs. A leader serves its own
 * and forwarded reads with one round of heartbeats. Without a leader or above the limit, a read is dropped, and its
 * caller times out.
 */

import { assert } from '../../base/assert.ts';
import { hasBug } from '../../base/bugs.ts';
import type { LogIndex, ReadContext, ReplicaId } from './message.ts';
import { noReplica } from './message.ts';
import { quorumInfinity, quorumValue } from './quorum.ts';
import { currentTick } from './read-lease.ts';
import { beginRound, hasCommittedInTerm } from './replication.ts';
import type { RaftState } from './state.ts';
import { settingsOf } from './timing.ts';

/** Takes a read of this replica. */
export function requestRead(state: RaftState, id: number): void {
  if (state.role === 'leader') return collectRead(state, { replica: state.id, id });
  if (state.leader === noReplica || state.forwardedReads.length >= state.limits.pendingReadsMax) return;
  BUG: if (hasBug('stale-follower')) return serveReads(state, [{ replica: state.id, id }], state.log.committed);
  state.forwardedReads.push(id);
}

/** Adds a read to the leader's current batch. */
export function collectRead(state: RaftState, context: ReadContext): void {
  assert(state.role === 'leader', 'only a leader collects reads', { role: state.role });
  if (state.rounds.waitingCount < state.limits.pendingReadsMax) state.rounds.add(context);
}

/**
 * Returns whether collected reads can be served. A new leader must first commit an entry in its own term (§6.4, step
 * 1).
 */
export function isReadBatchDue(state: RaftState): boolean {
  return state.role === 'leader' && state.rounds.hasBatch() && hasCommittedInTerm(state);
}

/** Starts the round for the collected reads. Responds to them at once if the leader needs nobody's word. */
export function serveReadBatch(state: RaftState): void {
  assert(isReadBatchDue(state), 'reads before their time', { role: state.role, committed: state.log.committed });
  if (confirmedRound(state) >= quorumInfinity || (settingsOf(state).readMode === 'lease' && isLeaseValid(state))) {
    return serveReads(state, state.rounds.takeBatch(), state.log.committed);
  }
  beginRound(state);
  state.rounds.bindBatch(state.log.committed);
}

/** Responds to the reads whose round was returned by a quorum. */
export function confirmReads(state: RaftState): void {
  assert(state.role === 'leader', 'only a leader confirms reads', { role: state.role });
  const round = Math.min(confirmedRound(state), state.rounds.latest);
  for (const pending of state.rounds.confirm(round)) serveReads(state, pending.contexts, pending.index);
}

/**
 * Returns whether the lease is valid: a quorum has replied to heartbeats so recently that it cannot have voted for
 * another leader yet.
 */
function isLeaseValid(state: RaftState): boolean {
  if (state.role !== 'leader' || state.timeoutNowSent || !hasCommittedInTerm(state)) return false;
  if (confirmedRound(state) >= quorumInfinity) return true;
  const { confirmedTick } = state.rounds;
  const leaseTicks = state.timing.electionTicks - state.limits.leaseMarginTicks;
  return confirmedTick !== null && currentTick(state) - confirmedTick < leaseTicks;
}

/** Returns whether a quorum has replied to the heartbeats of the latest round. */
export function isLatestRoundConfirmed(state: RaftState): boolean {
  return confirmedRound(state) >= state.rounds.latest;
}

/** Returns the newest round that a quorum has returned, or infinity if this replica alone is a quorum. */
function confirmedRound(state: RaftState): number {
  return quorumValue(state.membership, (voter) =>
    voter === state.id ? quorumInfinity : state.rounds.returnedBy(voter),
  );
}

function serveReads(state: RaftState, contexts: readonly ReadContext[], index: LogIndex): void {
  const remote = new Map<ReplicaId, ReadContext[]>();
  const own: ReadContext[] = [];
  for (const context of contexts) {
    if (context.replica === state.id) own.push(context);
    else if (remote.has(context.replica)) remote.get(context.replica)?.push(context);
    else remote.set(context.replica, [context]);
  }
  state.outbox.respond(own, index);
  for (const [to, asked] of remote) {
    state.outbox.send({ type: 'readIndexReply', from: state.id, to, term: state.term, contexts: asked, index });
  }
}
