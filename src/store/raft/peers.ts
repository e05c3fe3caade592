/**
 * Handles reports of the transport: a replica's thread has died, a message was not delivered, or a snapshot has
 * arrived. These reports are only hints that avoid waiting for a timeout. Safety does not depend on them, and a wrong
 * one costs at most an election or a probe.
 */
import { assert } from '../../base/assert.ts';
import { hasShortcut } from '../../base/shortcuts.ts';
import { maybeCampaign } from './election.ts';
import type { ReplicaId } from './message.ts';
import { noReplica } from './message.ts';
import { forgetLeader, ticksBehindOthers } from './roles.ts';
import type { RaftState } from './state.ts';

/**
 * Handles the death of `peer`. Its followers replace it without waiting for a timeout, and a leader no longer counts on
 * it.
 */
export function onPeerGone(state: RaftState, peer: ReplicaId): void {
  assert(peer !== state.id, 'a replica outlives itself', { peer });
  if (state.leaseHolder === peer) state.leaseHolder = noReplica;
  if (state.role === 'leader') {
    abandon(state, peer);
  } else if (state.role === 'follower' && state.leader === peer && hasShortcut(state.timing, 'earlyElection')) {
    forgetLeader(state);
    state.deadLeader = peer;
    state.hurryUntilTick = state.tick + state.timing.electionTicks;
    const delay = ticksBehindOthers(state, peer);
    if (delay === 0) maybeCampaign(state, 'preVote');
    else state.electionTimeout = delay;
  }
}

/** As leader: entries, a snapshot or a transfer of leadership to `peer` are lost. */
function abandon(state: RaftState, peer: ReplicaId): void {
  if (state.transferee === peer) state.transferee = noReplica;
  const progress = state.progress.get(peer);
  if (progress === undefined) return;
  progress.finishSnapshot(false);
  progress.becomeProbe();
  progress.recentActive = false;
}

/** Handles the arrival or failure of the snapshot for `peer`. Replication resumes with the next message of the peer. */
export function onSnapshotDelivered(state: RaftState, peer: ReplicaId, ok: boolean): void {
  assert(peer !== state.id, 'a snapshot goes to another', { peer });
  state.progress.get(peer)?.finishSnapshot(ok);
}
