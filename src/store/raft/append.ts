/**
 * Handles entries from the leader (Raft §5.3, AppendEntries receiver). An acknowledgement waits for the disk. A refusal
 * is sent at once. It names the last position at which the logs may be equal, and skips whole terms. So the leader
 * needs one message for each term instead of each entry.
 */
import { assert } from '../../base/assert.ts';
import { minIndex, nextIndex } from './log-index.ts';
import type { AppendRejection, LogIndex, Message, ReplicaId } from './message.ts';
import type { Progress } from './progress.ts';
import { maybeCommit, sendAll, sendAppend, sendCommit, sendTimeoutNow } from './replication.ts';
import type { RaftState } from './state.ts';

export function onAppend(state: RaftState, message: Extract<Message, { type: 'append' }>): void {
  const { log } = state;
  assert(state.role === 'follower' && state.leader === message.from, 'append from the leader', {
    role: state.role,
    leader: state.leader,
    from: message.from,
  });
  // Entries up to the commit index never change. So this delayed append has nothing new.
  if (message.previousIndex < log.committed) return acknowledge(state, message.from, log.committed);
  const previous = { index: message.previousIndex, term: message.previousTerm };
  const lastNew = log.maybeAppend(previous, message.entries);
  if (lastNew === null) return refuse(state, message.from, previous.index, rejectionAt(state, message));
  log.commitTo(minIndex(message.commit, lastNew));
  if (message.isNotice !== true) acknowledge(state, message.from, lastNew);
}

/** Tells the leader that this log is equal to its own up to `index`, as soon as that part is durable. */
export function acknowledge(state: RaftState, to: ReplicaId, index: LogIndex): void {
  assert(index <= state.log.lastIndex, 'acknowledged beyond the log', { index, lastIndex: state.log.lastIndex });
  state.outbox.acknowledge({ type: 'appendReply', from: state.id, to, term: state.term, index, rejection: null });
}

function refuse(state: RaftState, to: ReplicaId, index: LogIndex, rejection: AppendRejection): void {
  state.outbox.send({ type: 'appendReply', from: state.id, to, term: state.term, index, rejection });
}

function rejectionAt(state: RaftState, message: Extract<Message, { type: 'append' }>): AppendRejection {
  const { log } = state;
  const index = message.previousIndex;
  assert(nextIndex(index) > log.committed, 'refused an append of committed entries', {
    index,
    committed: log.committed,
  });
  const hint = log.findConflictByTerm(minIndex(index, log.lastIndex), message.previousTerm);
  return { index, hintIndex: hint.index, hintTerm: hint.term };
}

/**
 * Handles acknowledgements and refusals of appends (Raft §5.3; follows etcd-io/raft stepLeader MsgAppResp). README.md
 * shows how they change the state of a follower between probe, replicate and snapshot.
 */
export function onAppendReply(state: RaftState, message: Extract<Message, { type: 'appendReply' }>): void {
  const progress = state.progress.get(message.from);
  if (state.role !== 'leader' || progress === undefined) return;
  progress.recentActive = true;
  if (message.rejection === null) onAccepted(state, message.from, progress, message.index);
  else onRefused(state, message.from, progress, message.rejection);
}

function onAccepted(state: RaftState, from: ReplicaId, progress: Progress, index: LogIndex): void {
  const { log } = state;
  assert(index <= log.lastIndex, 'acknowledged beyond the log', { from, index, lastIndex: log.lastIndex });
  const hasAdvanced = progress.maybeUpdate(index);
  if (!hasAdvanced && !(progress.match === index && progress.state === 'probe')) return;
  advanceState(state, progress, index);
  maybeCommit(state);
  sendAll(state, from, progress);
  if (!state.broadcastDue) sendCommit(state, from, progress);
  if (from === state.transferee && progress.match === log.lastIndex) sendTimeoutNow(state, from);
}

function advanceState(state: RaftState, progress: Progress, index: LogIndex): void {
  if (progress.state === 'probe') progress.becomeReplicate();
  else if (progress.state === 'replicate') progress.inflights.freeUpTo(index);
  else if (progress.match + 1 >= state.log.firstIndex) {
    // The follower's log connects to this one again, perhaps because of a snapshot from another leader. So it does not
    // need the snapshot that is being sent.
    progress.becomeProbe();
    progress.becomeReplicate();
  }
  assert(progress.next > progress.match, 'progress bounds', { match: progress.match, next: progress.next });
}

function onRefused(state: RaftState, from: ReplicaId, progress: Progress, rejection: AppendRejection): void {
  const { log } = state;
  let hint = minIndex(rejection.hintIndex, log.lastIndex);
  // Terms before the first index are unknown. The follower will get a snapshot.
  if (hint >= log.firstIndex) hint = log.findConflictByTerm(hint, rejection.hintTerm).index;
  if (!progress.maybeDecrease(rejection.index, hint)) return;
  if (progress.state === 'replicate') progress.becomeProbe();
  sendAppend(state, from, progress);
}
