/**
 * Runs the Raft node of a replica and carries out each `Ready` (a batch of work from Raft): writes to disk, sends
 * messages, applies committed entries to the state machine, and makes and installs snapshots. It reports the results to
 * its listener, the Replica.
 *
 * This class ensures the order of these steps. Entries are written before the hard state that refers to them. Votes and
 * acknowledgements are sent after their writes are durable. Entries are applied once and in order. Files are deleted
 * only when the mark of the snapshot that replaces them is durable. Follows etcd server/etcdserver raft.go and
 * snapshot_merge.go.
 */
import { assert, must } from '../../base/assert.ts';
import { nextBackoffMs } from '../../base/backoff.ts';
import type { MonotonicMs } from '../../base/brand.ts';
import { mark } from '../../base/marks.ts';
import { hasShortcut } from '../../base/shortcuts.ts';
import type { Entry, LogIndex, Membership, Message, ReplicaId, SnapshotMetadata, Term } from '../raft/message.ts';
import { RaftNode } from '../raft/node.ts';
import type { Ready } from '../raft/ready.ts';
import { hashEveryEntries, hashState, keptHashes, type StateHash } from './corruption-check.ts';
import { DiskPlan, type DiskWrite, snapshotFile } from './disk-plan.ts';
import { snapshotRetryMsMax, snapshotRetryMsMin, snapshotStaggerMs } from './limits.ts';
import type { PeerMessage } from './peer-message.ts';
import { type MembershipApplied, type Persisted, PersistQueue } from './persist-queue.ts';
import type { DiskSpace } from './quota.ts';
import type { ReplicaEffect } from './replica-effect.ts';
import type { ReplicaOptions, ReplicaSettings } from './replica-options.ts';
import { raftStart } from './replica-start.ts';
import { type ReceivedSnapshot, SnapshotTransfers } from './snapshot-transfer.ts';
import type { AppliedBatch, StateMachine } from './state-machine.ts';
import { StateExport } from './state-snapshot.ts';

/** Snapshot retries are staggered over this many slots, the maximum number of replicas in a cluster. */
const staggeredReplicas = 7;

/** The log in memory is trimmed this often while it grows by the size of the tail that it keeps. */
const trimsPerTail = 4;

export type Leadership = NonNullable<Ready['leadership']>;

/** Is called in the order of events. */
export interface LogListener {
  leadershipChanged(leadership: Leadership): void;
  batchApplied(applied: AppliedBatch): void;
  /** A change was applied and is durable, so this replica still knows it after a crash. */
  membershipPersisted(entry: Entry, membership: Membership): void;
  /** A snapshot from the leader has replaced the state. `batchApplied` is not called for the entries in it. */
  snapshotInstalled(): void;
  readConfirmed(round: number, index: LogIndex): void;
}

export class ReplicatedLog {
  readonly raft: RaftNode;
  readonly session: number;
  readonly #id: ReplicaId;
  readonly #catchUp: { readonly entries: number; readonly bytes: number };
  readonly #machine: StateMachine;
  readonly #waitsForDisk: boolean;
  readonly #plan: DiskPlan;
  readonly #persists = new PersistQueue();
  readonly #transfers: SnapshotTransfers;
  readonly #emit: (effect: ReplicaEffect) => void;
  readonly #listener: LogListener;
  #membership: Membership;
  #applied: { index: LogIndex; term: Term };
  #roundHashes: readonly StateHash[] = [];
  #received: ReceivedSnapshot | null = null;
  /** True from the installation of a received snapshot until it is durable. */
  #isStoringReceived = false;
  #saving: StateExport | null = null;
  #nowMs: MonotonicMs;
  /** After a failed snapshot: when the next one can be tried, the length of the pause, and the size of the state. */
  #retry = { atMs: Number.NEGATIVE_INFINITY, afterMs: 0, stateBytes: 0 };
  #isOpen = false;
  /** The size of the entries that were applied since the log in memory was last trimmed. */
  #untrimmedBytes = 0;
  diskSpace: DiskSpace = 'enough';

  constructor(
    options: ReplicaOptions,
    settings: ReplicaSettings,
    machine: StateMachine,
    emit: (effect: ReplicaEffect) => void,
    listener: LogListener,
  ) {
    const start = raftStart(options.start);
    const segments = options.start.type === 'replayed' ? options.start.log.segments : [];
    const { id, clusterId } = options;
    this.#id = id;
    this.#nowMs = options.nowMs;
    this.#catchUp = { entries: settings.catchUpEntries, bytes: settings.catchUpBytes };
    this.#machine = machine;
    this.#waitsForDisk = !hasShortcut(options.timing, 'asyncStorage');
    this.#emit = emit;
    this.#listener = listener;
    this.session = DiskPlan.nextSequence(segments);
    if (options.start.type === 'replayed') options.start.state?.install(machine);
    this.#transfers = new SnapshotTransfers(this.session);
    this.#membership = start.membership;
    this.#applied = { index: start.base.index, term: start.base.term };
    const { hardState, base: snapshot } = start;
    const snapshotBytes = machine.mvcc.keyspace.bytes;
    this.#plan = new DiskPlan({ clusterId, replica: id, segments, snapshot, snapshotBytes, hardState, ...settings });
    this.raft = new RaftNode({ ...options, ...start, ...(options.raftLimits && { limits: options.raftLimits }) });
    this.#write(this.#plan.start(), { ready: null, messages: [], mark: null, memberships: [] });
  }

  /**
   * Returns the write that records the length of the log, or null if that length is already recorded. It must be
   * carried out after all other writes.
   */
  noteLengths(): DiskWrite | null {
    return this.#plan.noteLengths();
  }

  /** False until the first write is durable. Until then, another start could use the same session. */
  get isOpen(): boolean {
    return this.#isOpen;
  }

  /**
   * True while the next Ready must wait for the previous one to be durable, as in etcd. A received snapshot lifts the
   * block, because it is only kept for this turn.
   */
  get isBlocked(): boolean {
    return this.#waitsForDisk && this.#persists.isBusy && this.#received === null;
  }

  get appliedIndex(): LogIndex {
    return this.#applied.index;
  }

  get snapshotIndex(): LogIndex {
    return this.#plan.snapshot.index;
  }

  get membership(): Membership {
    return this.#membership;
  }

  /** Returns the hashes of the current state and of some earlier ones, the oldest first. */
  hashes(): readonly StateHash[] {
    const earlier = this.#roundHashes.filter(({ index }) => index < this.#applied.index);
    return [...earlier, hashState(this.#machine, this.#position())];
  }

  /** Carries out everything that Raft requests after the inputs so far. */
  advance(): void {
    while (!this.isBlocked && this.raft.hasReady()) this.#handle(this.raft.ready());
    this.#received = null;
    if (this.#untrimmedBytes * trimsPerTail > this.#catchUp.bytes) this.#trim();
    const { bytes } = this.#machine.mvcc.keyspace;
    if (this.#saving !== null || this.#mustPause(bytes)) return;
    if (!this.#plan.isSnapshotDue(this.#applied.index, bytes, this.diskSpace)) return;
    this.#saving = this.#export();
    this.#plan.beginSnapshot(bytes, this.diskSpace);
    const { metadata } = this.#saving;
    this.#emit({
      type: 'saveSnapshot',
      file: snapshotFile(metadata),
      index: metadata.index,
      mayNotFit: this.diskSpace !== 'enough',
    });
  }

  persisted(number: number): void {
    this.#isOpen = true;
    for (const then of this.#persists.complete(number)) this.#release(then);
  }

  peerGone(peer: ReplicaId): void {
    if (this.#transfers.giveUp(peer)) this.raft.snapshotDelivered(peer, false);
    this.raft.peerGone(peer);
  }

  /**
   * Repeats lost chunks, and gives up snapshot transfers without progress. Raft starts them again when the peer sends
   * something. Call it regularly.
   */
  retryTransfers(nowMs: MonotonicMs): void {
    this.#nowMs = nowMs;
    for (const peer of this.#transfers.takeStalled(nowMs)) this.raft.snapshotDelivered(peer, false);
    for (const chunk of this.#transfers.takeOverdue(nowMs)) this.#send(chunk);
  }

  /**
   * Ignores the chunk while the last received snapshot is not durable, and the leader repeats it later. Otherwise a
   * stalled disk would queue one whole state in memory for each snapshot that the leader makes.
   */
  receiveChunk(chunk: PeerMessage & { readonly type: 'snapshotChunk' }): void {
    if (this.#isStoringReceived) return;
    const result = this.#transfers.onChunk(chunk);
    if (result === null) return;
    this.#send(result.reply);
    if (result.received === null) return;
    this.#received = result.received;
    this.raft.step(result.received.message);
    // Installs this snapshot before another one can arrive in the same turn and replace it in #received.
    this.advance();
  }

  receiveProgress(message: PeerMessage & { readonly type: 'snapshotProgress' }, nowMs: MonotonicMs): void {
    const { isDone, chunks } = this.#transfers.onProgress(message, nowMs);
    for (const chunk of chunks) this.#send(chunk);
    if (isDone) this.raft.snapshotDelivered(message.from, true);
  }

  readSnapshot(): Uint8Array | null {
    return must(this.#saving, 'a snapshot is being saved').next();
  }

  snapshotSaved(ok: boolean): void {
    const saving = must(this.#saving, 'a snapshot was being saved');
    const { metadata } = saving;
    saving.close();
    this.#saving = null;
    const afterMs = ok ? 0 : nextBackoffMs(this.#retry.afterMs, snapshotRetryMsMin, snapshotRetryMsMax);
    // Replicas on the same disk do not try at the same time, because together they need several times the space.
    const staggerMs = ok ? 0 : ((this.#id - 1) % staggeredReplicas) * snapshotStaggerMs;
    const { bytes: stateBytes } = this.#machine.mvcc.keyspace;
    this.#retry = { atMs: this.#nowMs + afterMs + staggerMs, afterMs, stateBytes };
    if (!ok) return;
    if (metadata.index <= this.#plan.snapshot.index) {
      this.#emit({ type: 'deleteFiles', files: [snapshotFile(metadata)] });
      return;
    }
    this.#write(this.#plan.markSnapshot(metadata), { ready: null, messages: [], mark: metadata, memberships: [] });
  }

  /** After a failure, waits before the next attempt, unless the state has become much smaller. */
  #mustPause(stateBytes: number): boolean {
    return this.#nowMs < this.#retry.atMs && stateBytes * 2 > this.#retry.stateBytes;
  }

  #handle(ready: Ready): void {
    if (ready.leadership !== null) this.#changeLeadership(ready.leadership);
    for (const message of ready.messages) this.#sendRaft(message);
    const writes = ready.snapshot === null ? [] : this.#install(ready.snapshot);
    if (ready.hardState !== null || ready.entries.length > 0) {
      writes.push(...this.#plan.persist(ready.hardState, ready.entries));
    }
    const memberships: MembershipApplied[] = [];
    const then = { ready: ready.number, messages: ready.messagesAfterPersist, mark: ready.snapshot, memberships };
    const isDurable = writes.length === 0 && !this.#persists.isBusy;
    if (writes.length > 0) this.#write(writes, then);
    else if (!isDurable) this.#persists.follow(then);
    else this.#release(then);
    for (const entry of ready.committed) this.#apply(entry, memberships);
    if (isDurable) this.#reportMemberships(memberships);
    const last = ready.committed[ready.committed.length - 1];
    if (last !== undefined) this.raft.applied(last.index);
    for (const { context, index } of ready.reads) this.#listener.readConfirmed(context.id, index);
  }

  #changeLeadership(leadership: Leadership): void {
    if (leadership.role !== 'leader') this.#transfers.stopSending();
    this.#emit({ type: 'leadership', ...leadership });
    this.#listener.leadershipChanged(leadership);
  }

  #write(writes: readonly DiskWrite[], then: Persisted): void {
    this.#emit({ type: 'persist', number: this.#persists.begin(then), writes });
  }

  #release(then: Persisted): void {
    if (then.ready !== null) this.raft.persisted(then.ready);
    for (const message of then.messages) this.#sendRaft(message);
    this.#reportMemberships(then.memberships);
    if (then.mark === null) return;
    // After a received snapshot, Raft's own log already begins behind that snapshot or a newer one.
    if (then.ready === null) this.#shorten(then.mark);
    else this.#isStoringReceived = false;
    this.#deleteObsolete(then.mark);
  }

  /**
   * Drops the entries from memory that a snapshot of this replica replaces. The mark of the snapshot is durable, and so
   * are all earlier writes.
   */
  #shorten(mark: SnapshotMetadata): void {
    assert(mark.index <= this.#applied.index, 'a snapshot holds what is applied', { mark: mark.index });
    this.raft.compact(mark.index, mark.membership, this.raft.tailStart(mark.index, this.#catchUp));
  }

  /**
   * Drops applied entries from memory between two snapshots, which are rare if the state is large. This needs no file,
   * because a follower that is too far behind gets the current state. A leader keeps what a follower still lacks.
   */
  #trim(): void {
    const { index } = this.#applied;
    const { stableIndex, progress } = this.raft.status();
    if (index > stableIndex) return;
    const dropTo = Math.min(this.raft.tailStart(index, this.#catchUp), ...progress.map(({ match }) => match));
    this.raft.compact(index, this.#membership, dropTo as LogIndex);
    this.#untrimmedBytes = 0;
  }

  #deleteObsolete(mark: SnapshotMetadata): void {
    const files = this.#plan.takeObsolete(mark);
    if (files.length > 0) this.#emit({ type: 'deleteFiles', files });
  }

  #reportMemberships(memberships: readonly MembershipApplied[]): void {
    for (const { entry, membership } of memberships) this.#listener.membershipPersisted(entry, membership);
  }

  #apply(entry: Entry, memberships: MembershipApplied[]): void {
    assert(entry.index === this.#applied.index + 1, 'entries are applied in order', {
      index: entry.index,
      applied: this.#applied.index,
    });
    assert(entry.term >= this.#applied.term, 'terms ascend in the log', { index: entry.index, term: entry.term });
    this.#applied = { index: entry.index, term: entry.term };
    this.#untrimmedBytes += entry.data.length;
    if (entry.type === 'membership') {
      this.#setMembership(this.raft.applyMembership(entry));
      mark('membershipApplied');
      memberships.push({ entry, membership: this.#membership });
    } else if (entry.data.length > 0) this.#listener.batchApplied(this.#machine.apply(entry.data));
    if (entry.index % hashEveryEntries === 0) this.#roundHashes = this.hashes().slice(-keptHashes);
  }

  /** Replaces the state with the one that was received for this snapshot. Returns the writes that make it durable. */
  #install(snapshot: SnapshotMetadata): DiskWrite[] {
    const received = must(this.#received, 'an installed snapshot was received');
    assert(received.message.snapshot.index === snapshot.index, 'the received snapshot is installed', {
      received: received.message.snapshot.index,
      index: snapshot.index,
    });
    assert(snapshot.index > this.#applied.index, 'an installed snapshot is ahead of the state', {
      index: snapshot.index,
      applied: this.#applied.index,
    });
    received.state.install(this.#machine);
    mark('snapshotInstalled');
    this.#isStoringReceived = true;
    this.#roundHashes = [];
    this.#applied = { index: snapshot.index, term: snapshot.term };
    this.#setMembership(snapshot.membership);
    this.#listener.snapshotInstalled();
    return this.#plan.install(snapshot, received.chunks);
  }

  #setMembership(membership: Membership): void {
    this.#membership = membership;
    this.#emit({ type: 'membership', membership });
  }

  #export(): StateExport {
    return new StateExport(this.#machine, this.#position());
  }

  #position(): SnapshotMetadata {
    return { ...this.#applied, membership: this.#membership };
  }

  /**
   * Sends a Raft message. For a snapshot message, it transfers the current state, which is at least as new as
   * requested.
   */
  #sendRaft(message: Message): void {
    if (message.type !== 'snapshot') this.#send({ type: 'raft', from: this.#id, to: message.to, message });
    else for (const chunk of this.#transfers.start(message, this.#export())) this.#send(chunk);
  }

  #send(message: PeerMessage): void {
    this.#emit({ type: 'send', message });
  }
}
