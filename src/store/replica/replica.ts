/**
 * One replica of the store, Threemaster's etcd-like key-value database, as a state machine without I/O. Its host (the
 * actor around it) passes in a batch of inputs (tick, receive, request, persisted and others), then calls `takeEffects`
 * and carries out the effects. One such cycle is a *turn*.
 *
 * This class takes the inputs and decides the order of work in a turn. Each part has one job: `ReplicatedLog` runs
 * Raft, the disk and snapshots, `Proposer` handles writes, `LinearizableReads` reads, `Lessor` leases, and
 * `MemberChanges` the membership.
 *
 * All writes of a turn share a log entry, and all reads share a read-index round. A write is answered after this
 * replica has applied its entry. A linearizable read is answered after the state has applied the index that Raft
 * confirmed for it. README.md describes the files of this folder. Follows etcd server/etcdserver (v3_server.go, apply).
 */
import { assert } from '../../base/assert.ts';
import type { MonotonicMs } from '../../base/brand.ts';
import { mark } from '../../base/marks.ts';
import type { Random } from '../../base/random.ts';
import { hasShortcut } from '../../base/shortcuts.ts';
import type { LeaseId, Revision } from '../mvcc/key-value.ts';
import type { Keyspace } from '../mvcc/keyspace.ts';
import { type LeaseTable } from '../mvcc/lease-table.ts';
import { usedBytes } from '../mvcc/space.ts';
import { isReadOnly } from '../mvcc/transaction.ts';
import type { PullResult, WatcherId, WatchOptions } from '../mvcc/watcher.ts';
import type { ReplicaId } from '../raft/message.ts';
import { noReplica } from '../raft/message.ts';
import type { RaftInspection } from '../raft/status.ts';
import { commandOf, type Origin, type Session } from './command.ts';
import type { DiskWrite } from './disk-plan.ts';
import { EffectQueue } from './effect-queue.ts';
import { Lessor } from './lessor.ts';
import { pendingRequestsMax } from './limits.ts';
import { LinearizableReads } from './linearizable-reads.ts';
import { MemberChanges } from './member-changes.ts';
import type { PeerMessage } from './peer-message.ts';
import { Proposer } from './proposer.ts';
import { Quota } from './quota.ts';
import type { ReplicaEffect } from './replica-effect.ts';
import { defaultReplicaSettings, type ReplicaOptions, type ReplicaSettings } from './replica-options.ts';
import { type Leadership, type LogListener, ReplicatedLog } from './replicated-log.ts';
import { readReply } from './reply.ts';
import { checkRequest, takesSpace } from './request-check.ts';
import { leaseIdFrom } from './reserved-leases.ts';
import { type AppliedBatch, StateMachine } from './state-machine.ts';
import { definiteError, type StoreError } from './store-error.ts';
import type { RequestHandle, StoreRequest, StoreStatus } from './store-request.ts';

/** The time between two checks of deadlines. */
const deadlineCheckMs = 100;

export class Replica {
  readonly id: ReplicaId;
  readonly #settings: ReplicaSettings;
  readonly #random: Random;
  readonly #origin: Origin;
  readonly #machine: StateMachine;
  readonly #effects = new EffectQueue();
  readonly #log: ReplicatedLog;
  readonly #proposer: Proposer;
  readonly #lessor: Lessor;
  readonly #reads: LinearizableReads;
  readonly #members: MemberChanges;
  readonly #startMs: MonotonicMs;
  readonly #tickMs: number;
  readonly #defersToTick: boolean;
  readonly #deadlineTicks: number;
  /** No request waits longer, whatever its client's timeout is. */
  readonly #timeoutMsMax: number;
  #nowMs: MonotonicMs;
  readonly #quota: Quota;
  /** Ticks since the last check of deadlines. */
  #ticks = 0;
  #leadership: Leadership;

  constructor(options: ReplicaOptions) {
    const { id, nowMs, timing, tickMs } = options;
    this.id = id;
    this.#settings = { ...defaultReplicaSettings, ...options.settings };
    this.#random = options.random;
    this.#startMs = nowMs;
    this.#tickMs = tickMs;
    this.#defersToTick = timing.defersToTick === true;
    this.#deadlineTicks = Math.ceil(deadlineCheckMs / tickMs);
    this.#nowMs = nowMs;
    this.#machine = new StateMachine(options.formerQuotaBytes);
    this.#quota = new Quota(this.#settings.quotaBytes);
    const effects = this.#effects;
    const emit = (effect: ReplicaEffect): void => effects.add(effect);
    this.#log = new ReplicatedLog(options, this.#settings, this.#machine, emit, this.#listener());
    const { raft, session } = this.#log;
    const { mvcc } = this.#machine;
    const { requestTimeoutMs, leaseCheckpointMs } = this.#settings;
    if (options.start.type === 'replayed') mark('logReplayed');
    this.#origin = { replica: id, session: session as Session };
    const reportsLosses = hasShortcut(timing, 'repeatedWrites');
    this.#timeoutMsMax = reportsLosses ? Number.POSITIVE_INFINITY : requestTimeoutMs;
    const { space } = this.#quota;
    this.#proposer = new Proposer({ origin: this.#origin, space, raft, effects, reportsLosses }, nowMs);
    const electionMs = timing.electionTicks * tickMs;
    this.#lessor = new Lessor(mvcc, this.#proposer, { electionMs, requestTimeoutMs, leaseCheckpointMs });
    const readsLocally = timing.settings?.readMode === 'local';
    this.#reads = new LinearizableReads({
      id,
      readsLocally,
      session,
      requestTimeoutMs,
      raft,
      mvcc,
      lessor: this.#lessor,
      effects,
    });
    this.#members = new MemberChanges(this.#origin, this.#log, effects);
    this.#leadership = { role: 'follower', term: raft.status().term, leader: noReplica };
  }

  /**
   * Sets the time. Call it before the inputs of a turn. Otherwise their leases and deadlines would count from the last
   * tick, which may be long ago after a stall.
   */
  setTime(nowMs: MonotonicMs): void {
    assert(nowMs >= this.#nowMs, 'the clock goes forward', { nowMs, before: this.#nowMs });
    this.#nowMs = nowMs;
    this.#log.raft.setClock(Math.floor((nowMs - this.#startMs) / this.#tickMs));
  }

  /**
   * Counts one tick. Call it once for each tick that has passed, after the waiting messages. The time may be ahead of
   * the ticks.
   */
  tick(nowMs: MonotonicMs = this.#nowMs): void {
    this.setTime(nowMs);
    this.#ticks += 1;
    this.#log.raft.tick();
    this.#machine.mvcc.watches.releaseDeferred();
    if (this.#ticks < this.#deadlineTicks) return;
    this.#ticks = 0;
    this.#proposer.expire(nowMs);
    this.#members.expire(nowMs);
    this.#reads.expire(nowMs);
    this.#reads.retry(nowMs);
    this.#proposer.retry(nowMs);
    this.#log.retryTransfers(nowMs);
    this.#lessor.tick(nowMs);
  }

  /**
   * Reports by how many ticks the host of this replica was scheduled late, and by how many the hosts of its peers lag.
   */
  ranLate(ticks: number, othersTicks: number): void {
    this.#log.raft.ranLate(ticks, othersTicks);
  }

  /**
   * Returns how many of the next ticks are *quiet*: unless an input arrives, they only advance counters, so the host
   * can sleep through them.
   */
  quietTicks(): number {
    const { raft } = this.#log;
    if (this.#machine.mvcc.watches.hasDeferred) return 0;
    // A leader wakes up for heartbeats often enough to check request deadlines. That does not hold while it is blocked
    // on its disk, because it would not notice that it was deposed.
    if ((this.#isLeader && !this.#log.isBlocked) || !this.#isWaiting) return raft.quietTicks();
    return Math.min(raft.quietTicks(), Math.max(0, this.#deadlineTicks - this.#ticks - 1));
  }

  /**
   * Has the same effect as this number of calls of `tick`, which must be quiet. Call it before inputs that arrive after
   * them.
   */
  passQuietTicks(ticks: number): void {
    this.#ticks += ticks;
    this.#log.raft.passQuietTicks(ticks);
  }

  /** Takes a message of another replica. The data of its entries must own its memory. */
  receive(message: PeerMessage): void {
    assert(message.to === this.id, 'a message for this replica', { to: message.to });
    switch (message.type) {
      case 'raft':
        this.#log.raft.step(message.message);
        return;
      case 'snapshotChunk':
        this.#log.receiveChunk(message);
        return;
      case 'snapshotProgress':
        this.#log.receiveProgress(message, this.#nowMs);
        return;
      case 'leaderAsk':
        if (this.#isLeader) this.#reads.asked(message.from, message.id, message.ask, this.#nowMs);
        return;
      case 'leaderAnswer':
        this.#reads.replied(message.id, message.reply);
    }
  }

  /** Takes a request. There is exactly one `reply` effect with its handle, at the latest at the deadline. */
  request(handle: RequestHandle, request: StoreRequest, timeoutMs: number = this.#settings.requestTimeoutMs): void {
    const refused = checkRequest(request) ?? this.#checkLoad(request);
    if (refused !== null) this.#effects.fail(handle, refused);
    else this.#accept(handle, request, (this.#nowMs + Math.min(timeoutMs, this.#timeoutMsMax)) as MonotonicMs);
  }

  /** Sets the free space on the disk. Requests that store data are refused if it is low. */
  setFreeBytes(bytes: number): void {
    this.#quota.setFree(bytes);
    this.#checkSpace();
  }

  /** Reports that all writes up to `number` are durable. */
  persisted(number: number): void {
    this.#log.persisted(number);
  }

  /** Reports that the thread of `peer` has died. */
  peerGone(peer: ReplicaId): void {
    this.#log.peerGone(peer);
  }

  /** Returns the next chunk of the snapshot being saved, or null at its end. */
  readSnapshot(): Uint8Array | null {
    return this.#log.readSnapshot();
  }

  /** Reports whether the snapshot was saved. If not, a later one is tried when it is due. */
  snapshotSaved(ok: boolean): void {
    if (ok) mark('snapshotSaved');
    this.#log.snapshotSaved(ok);
  }

  /**
   * Returns an unsynced write that records the length of the log, or null if that length is already recorded. See
   * segment-lengths.ts.
   */
  noteLengths(): DiskWrite | null {
    return this.#log.noteLengths();
  }

  /** Starts a watch on the state of this replica. `watchReady` effects announce events, and `pullWatch` reads them. */
  watch(options: WatchOptions): WatcherId {
    return this.#machine.mvcc.watches.watch(options);
  }

  cancelWatch(id: WatcherId): void {
    this.#machine.mvcc.watches.cancel(id);
  }

  /** Reads the next events of a watcher; see WatchHub.pull. Returns null if the watcher was cancelled. */
  pullWatch(id: WatcherId, eventsMax: number, bytesMax: number): PullResult | null {
    const { watches } = this.#machine.mvcc;
    return watches.has(id) ? watches.pull(id, eventsMax, bytesMax) : null;
  }

  /** Returns the revision up to which the watcher has all events, or null while events wait for it. */
  watchProgress(id: WatcherId): Revision | null {
    const { watches } = this.#machine.mvcc;
    return watches.has(id) ? watches.progress(id) : null;
  }

  /** Starts an election at once. The replica first asks whether it could win (pre-vote). */
  campaign(): void {
    this.#log.raft.campaign();
  }

  /** Returns all effects of the inputs so far, in order. */
  takeEffects(): ReplicaEffect[] {
    this.#proposer.dropDeposed();
    const { leader } = this.#leadership;
    // Send nothing until this incarnation's first WAL write is durable. After a crash before that, the next incarnation
    // would reuse the same session and request numbers.
    if (this.#log.isOpen && leader !== noReplica) {
      this.#proposer.flush(this.#nowMs);
      this.#reads.flush(leader, this.#nowMs);
    }
    this.#log.advance();
    this.#checkSpace();
    const { watches } = this.#machine.mvcc;
    // An API server that reads the revision then waits for its watch to reach it.
    if (!this.#defersToTick || this.#reads.length > 0) watches.releaseDeferred();
    this.#reads.serve(this.#log.appliedIndex, this.#isLeader, this.#nowMs);
    for (const watcher of watches.takeReady()) this.#effects.add({ type: 'watchReady', watcher });
    this.#log.raft.awaitLeader(this.#isWaiting);
    return this.#effects.takeAll();
  }

  /** False while writes are refused for lack of space. */
  get hasSpace(): boolean {
    return !this.#quota.isShort;
  }

  /** The applied state, for checks. A snapshot replaces it. */
  get keyspace(): Keyspace {
    return this.#machine.mvcc.keyspace;
  }

  get leases(): LeaseTable {
    return this.#machine.mvcc.leases;
  }

  get appliedIndex(): number {
    return this.#log.appliedIndex;
  }

  /** The candidate that has the vote of this replica in its term. */
  get votedFor(): ReplicaId {
    return this.#log.raft.status().votedFor;
  }

  get revision(): Revision {
    return this.#machine.mvcc.revision;
  }

  /** Returns the state of Raft for the playground, with the election timer on the clock of the replica. */
  inspect(): RaftInspection & { readonly timeoutMs: number; readonly dueMs: number } {
    const raft = this.#log.raft.inspect();
    return { timeoutMs: raft.timeoutTicks * this.#tickMs, dueMs: this.#startMs + raft.dueTick * this.#tickMs, ...raft };
  }

  /** Returns the state of the replica, for people, metrics and tests. */
  status(): StoreStatus {
    const { role, term, leader, commit, lastIndex } = this.#log.raft.status();
    const { mvcc } = this.#machine;
    const { problem } = this.#quota;
    return {
      id: this.id,
      role,
      term,
      leader,
      commit,
      lastIndex,
      applied: this.#log.appliedIndex,
      snapshotIndex: this.#log.snapshotIndex,
      revision: mvcc.revision,
      compactRevision: mvcc.compactRevision,
      bytes: usedBytes(mvcc),
      quotaBytes: this.#settings.quotaBytes,
      isFull: problem !== null,
      trouble: problem === null ? null : `the store refuses writes: ${problem}`,
      keys: mvcc.keyspace.liveKeys,
      leases: mvcc.leases.size,
      watchers: mvcc.watches.size,
      membership: this.#log.membership,
      hashes: this.#log.hashes(),
    };
  }

  /** Whether there are unanswered requests. */
  get #isWaiting(): boolean {
    return this.#proposer.length + this.#reads.length + this.#members.length > 0 || this.#proposer.hasBarriers;
  }

  get #isLeader(): boolean {
    return this.#leadership.role === 'leader';
  }

  #accept(handle: RequestHandle, request: StoreRequest, deadlineMs: MonotonicMs): void {
    switch (request.type) {
      case 'range':
      case 'leaseList':
        if (request.serializable) this.#effects.reply(handle, readReply(this.#machine.mvcc, request, this.#isLeader));
        else this.#reads.read(handle, request, deadlineMs);
        return;
      case 'hash':
        this.#effects.reply(handle, readReply(this.#machine.mvcc, request, this.#isLeader));
        return;
      case 'readRevision':
        if (request.isBarrier === true) this.#proposer.barrier(handle, deadlineMs);
        else this.#reads.read(handle, request, deadlineMs);
        return;
      case 'transaction':
        if (isReadOnly(request.transaction)) this.#reads.read(handle, request, deadlineMs);
        else this.#proposer.propose(commandOf(request), handle, deadlineMs);
        return;
      case 'leaseGrant': {
        const { ttlSeconds, isReserved = false } = request;
        const id = request.id === 0 ? this.#chooseLeaseId(isReserved) : request.id;
        this.#proposer.propose({ type: 'leaseGrant', id, ttlSeconds, isVital: isReserved }, handle, deadlineMs);
        return;
      }
      case 'leaseRevoke':
      case 'compact':
        this.#proposer.propose(request, handle, deadlineMs);
        return;
      case 'leaseKeepAlive':
      case 'leaseTimeToLive':
        this.#reads.askLeader(handle, request, deadlineMs);
        return;
      case 'status':
        this.#effects.reply(handle, { type: 'status', status: this.status() });
        return;
      case 'transferLeadership':
        this.#log.raft.transferLeadership(request.to);
        this.#effects.reply(handle, { type: 'transferRequested' });
        return;
      default:
        this.#members.propose(request, handle, deadlineMs);
    }
  }

  /** Finds out whether there is room for new data, and reports a change. */
  #checkSpace(): void {
    const hadRoom = this.#quota.problem === null;
    this.#quota.measure(usedBytes(this.#machine.mvcc));
    const { disk, problem } = this.#quota;
    this.#log.diskSpace = disk;
    if (hadRoom !== (problem === null)) this.#effects.add({ type: 'space', noSpace: problem });
  }

  #checkLoad(request: StoreRequest): StoreError | null {
    const { diskProblem } = this.#quota;
    if (diskProblem !== null && takesSpace(request)) return definiteError('noSpace', diskProblem);
    const waiting = this.#proposer.length + this.#reads.length;
    return waiting < pendingRequestsMax
      ? null
      : definiteError('tooManyRequests', `${waiting} requests already wait for a reply`);
  }

  /**
   * Lease ids are random, so replicas need no common counter. They are below 2^53, so that every client can represent
   * them exactly.
   */
  #chooseLeaseId(isReserved: boolean): LeaseId {
    for (;;) {
      const id = leaseIdFrom(this.#random.uint32() * 0x10_0000 + (this.#random.uint32() & 0xf_ffff), isReserved);
      if (id !== 0 && !this.#machine.mvcc.leases.has(id)) return id;
    }
  }

  #listener(): LogListener {
    return {
      leadershipChanged: (leadership) => this.#changeLeadership(leadership),
      batchApplied: (applied) => this.#complete(applied),
      membershipPersisted: (entry, membership) => this.#members.applied(entry, membership),
      snapshotInstalled: () => this.#proposer.snapshotInstalled(this.#machine.lastNumberOf(this.#origin)),
      readConfirmed: (round, index) => this.#reads.confirmed(round, index),
    };
  }

  #changeLeadership(leadership: Leadership): void {
    const before = this.#leadership;
    const { role, term, leader } = leadership;
    assert(term >= before.term, 'terms only rise', { term, before: before.term });
    assert((role === 'leader') === (leader === this.id), 'only the leader leads', { role, leader });
    const isOnlyLeader = term > before.term || [leader, before.leader].includes(noReplica) || leader === before.leader;
    assert(isOnlyLeader, 'a term has one leader', { term, leader, before: before.leader });
    if (before.role === 'leader' && role !== 'leader') mark('leaderSteppedDown');
    this.#leadership = leadership;
    this.#lessor.leadershipChanged(leadership, this.#nowMs);
    if (leadership.leader === noReplica) return;
    if (leadership.leader === before.leader && leadership.term === before.term) return;
    this.#proposer.leaderChanged();
    this.#reads.leaderChanged(this.#nowMs);
  }

  #complete(applied: AppliedBatch): void {
    if (applied.type === 'stale') return;
    for (const { result } of applied.outcomes) if (result.type === 'noSpace') this.#quota.refused(result.neededBytes);
    this.#lessor.applied(applied.outcomes, this.#nowMs);
    this.#proposer.applied(applied);
  }
}
