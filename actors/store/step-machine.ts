/**
 * The store actor, which runs one replica of the cluster's Raft-based key-value store. It connects the pure `Replica`
 * to its mailbox, its disk and its clock. It first replays its log, and inputs that arrive during this time wait.
 * `step` handles one input, and `flush` runs after each batch of inputs and takes the replica's effects once.
 */

import { assert, must } from '../../src/base/assert.ts';
import type { MonotonicMs } from '../../src/base/brand.ts';
import { ownBytes } from '../../src/base/bytes.ts';
import type { StoreArgs } from '../../src/cluster/actor-args/store.ts';
import type { IncarnationContext, StepMachine } from '../../src/runtime/actor/actor.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import type { ActorStatus } from '../../src/runtime/actor/failure.ts';
import type { ClockReading, Input } from '../../src/runtime/actor/input.ts';
import { tell } from '../../src/runtime/actor/messages.ts';
import type { DiskCommand, DiskEvent } from '../../src/runtime/ports/disk-port.ts';
import {
  describePeerMessage,
  refusalMessage,
  replayingMessage,
  type StoreLeadership,
  type StoreProtocol,
  type StoreRef,
  stopMessage,
  storeReport,
} from '../../src/store/protocol/store.ts';
import { noReplica, type ReplicaId } from '../../src/store/raft/message.ts';
import type { DiskWrite } from '../../src/store/replica/disk-plan.ts';
import { leaderlessElections } from '../../src/store/replica/limits.ts';
import type { PeerMessage } from '../../src/store/replica/peer-message.ts';
import { Replica } from '../../src/store/replica/replica.ts';
import type { ReplicaEffect } from '../../src/store/replica/replica-effect.ts';
import { Retention } from '../../src/store/replica/retention.ts';
import { watermarkFile } from '../../src/store/replica/segment-lengths.ts';
import { SnapshotParts } from '../../src/store/replica/snapshot-parts.ts';
import type { RequestHandle } from '../../src/store/replica/store-request.ts';
import { type Cut, Replay, type ReplayStep } from './replay.ts';
import { leaderlessTimer, WatchStreams } from './watch-streams.ts';

/** The events of the ports. */
interface StoreEvents {
  readonly disk: DiskEvent;
}

type StoreInput = Input<StoreProtocol, StoreEvents, StoreArgs>;

export interface StoreState {
  args: StoreArgs;
  readonly context: IncarnationContext;
  /** The replay, which holds the whole log. Null when the replica runs. */
  replay: Replay | null;
  pathOf: ReadonlyMap<ReplicaId, StoreRef>;
  idOf: ReadonlyMap<string, ReplicaId>;
  /** Inputs that arrived before the log was read. */
  readonly early: StoreInput[];
  /** The free space on the disk, as it was last reported. */
  freeBytes: number;
  running: Running | null;
}

interface Running {
  readonly replica: Replica;
  readonly watches: WatchStreams;
  readonly retention: Retention;
  /** Subscribers to leadership. */
  readonly followers: Map<number, number>;
  /** Peers that are known to be running. */
  readonly reachable: Set<ReplicaId>;
  hasStartedFirstElection: boolean;
  leadership: StoreLeadership;
  isLearner: boolean;
  /** The time of the last Raft tick that the replica has processed. */
  lastTickMs: MonotonicMs;
  /** When the tick timer fires next. No timer is set for quiet ticks, which only advance the replica's counters. */
  timerAtMs: number;
  nextDiskId: number;
  /** The time at which the length of the log was last recorded. */
  lengthsNotedMs: MonotonicMs;
  isStopping: boolean;
  /** The replica stops when this disk command is done. */
  lastDiskId: number | null;
  /** Maps each disk command to the persist that it completes. */
  readonly persists: Map<number, number>;
  saving: { readonly parts: SnapshotParts; diskId: number } | null;
}

/** The maximum number of inputs that wait until the log has been read. */
const earlyInputsMax = 10_000;
/** The replay logs its progress after this number of bytes. */
const tellReadingBytes = 16 * 1024 * 1024;
/** The interval at which the length of the log is recorded while the log grows. */
const lengthsEveryMs = 100;
/** The handle for requests of this actor itself. The requests of others have numbers from 1 on. */
const ownHandle = 0 as RequestHandle;

export const storeMachine: StepMachine<StoreArgs, StoreState, StoreProtocol, StoreEvents> = {
  init,
  step,
  flush,
  describeTell: describePeerMessage,
};

function init(args: StoreArgs, context: IncarnationContext): StoreState {
  return {
    args,
    context,
    replay: new Replay(args),
    ...directoryOf(args),
    early: [],
    freeBytes: Number.POSITIVE_INFINITY,
    running: null,
  };
}

function directoryOf({ peers }: StoreArgs): Pick<StoreState, 'pathOf' | 'idOf'> {
  return {
    pathOf: new Map(peers.map(({ id, path }) => [id, path])),
    idOf: new Map(peers.map(({ id, path }) => [path, id])),
  };
}

function step(state: StoreState, input: StoreInput): readonly Effect[] {
  if (input.type === 'reconfigured') return replacePeers(state, input.args);
  if (input.type === 'io' && input.event.type === 'space') return spaceChanged(state, input.event);
  if (state.running !== null) return handle(state, state.running, input);
  const replay = must(state.replay, 'a replica that does not run replays its log');
  if (input.type === 'started') return continueReplay(state, replay.begin(), input);
  if (input.type === 'io') {
    const { readBytes } = replay;
    const next = continueReplay(state, replay.take(input.event), input);
    return [...tellReading(readBytes, replay.readBytes), ...next];
  }
  assert(state.early.length < earlyInputsMax, 'too much came before the log was read', { waiting: state.early.length });
  state.early.push(input);
  return [];
}

/** If there is little disk space, the replica refuses requests that need space, so that it can still write its log. */
function spaceChanged(state: StoreState, { freeBytes }: DiskEvent & { readonly type: 'space' }): readonly Effect[] {
  state.freeBytes = freeBytes;
  state.running?.replica.setFreeBytes(state.freeBytes);
  return [];
}

function tellSpace({ folder }: StoreArgs, noSpace: string | null): Effect {
  if (noSpace === null)
    return { type: 'log', level: 'info', message: 'the store accepts writes again', fields: { folder } };
  return { type: 'log', level: 'warn', message: `the store refuses writes: ${noSpace}`, fields: { folder } };
}

/** Applies new arguments. Only the peers and the start mode of the next start can change. */
function replacePeers(state: StoreState, args: StoreArgs): readonly Effect[] {
  const former = state.args.peers;
  state.args = args;
  Object.assign(state, directoryOf(args));
  if (state.running === null) return [];
  const others = args.peers.filter(({ id }) => id !== args.id);
  const added = others.filter(({ path }) => !former.some((peer) => peer.path === path));
  const gone = former.filter(({ path }) => !state.idOf.has(path));
  for (const { id } of gone) state.running.reachable.delete(id);
  return [
    ...added.map(({ path }): Effect => ({ type: 'watch', path })),
    ...gone.map(({ path }): Effect => ({ type: 'unwatch', path })),
  ];
}

/** Logs the progress of the replay, so that users can distinguish a long start from one that hangs. */
function tellReading(before: number, readBytes: number): Effect[] {
  if (Math.floor(before / tellReadingBytes) === Math.floor(readBytes / tellReadingBytes)) return [];
  return [storeReport('info', replayingMessage, { readBytes })];
}

function continueReplay(state: StoreState, progress: ReplayStep, stamp: ClockReading): readonly Effect[] {
  const { args, context } = state;
  if (progress.type === 'reading') return [{ type: 'io', port: 'disk', command: progress.command }];
  if (progress.type === 'refused') {
    const { file, reason, remains } = progress;
    const path = file === null ? args.folder : `${args.folder}/${file}`;
    return [storeReport('error', refusalMessage, { file: path, reason, remains }), { type: 'stop' }];
  }
  const replica = new Replica({
    id: args.id,
    clusterId: args.clusterId,
    start: progress.start,
    random: context.random,
    timing: args.timing,
    tickMs: args.tickMs,
    nowMs: stamp.monotonicMs,
    formerQuotaBytes: args.formerQuotaBytes,
    ...(args.settings === undefined ? {} : { settings: args.settings }),
  });
  replica.setFreeBytes(state.freeBytes);
  const running: Running = {
    replica,
    watches: new WatchStreams(replica, leaderlessElections * args.timing.electionTicks * args.tickMs),
    retention: new Retention(args.retentionMs, args.timing),
    followers: new Map(),
    reachable: new Set(),
    hasStartedFirstElection: false,
    isLearner: replica.status().membership.learners.includes(args.id),
    leadership: { role: 'follower', term: replica.status().term, leader: noReplica },
    lastTickMs: stamp.monotonicMs,
    timerAtMs: Number.POSITIVE_INFINITY,
    nextDiskId: 1,
    lengthsNotedMs: stamp.monotonicMs,
    isStopping: false,
    lastDiskId: null,
    persists: new Map(),
    saving: null,
  };
  context.exposed?.set(replica, 'replica');
  state.running = running;
  state.replay = null;
  const watches = args.peers.flatMap(({ id, path }): Effect[] => (id === args.id ? [] : [{ type: 'watch', path }]));
  const early = state.early
    .splice(0)
    .flatMap((input) => handle(state, running, { ...input, monotonicMs: stamp.monotonicMs }));
  startFirstElection(args, running);
  return [...tellCut(args, progress.cut), ...watches, ...running.watches.noteLeader(false), ...early];
}

function tellCut({ folder }: StoreArgs, cut: Cut | null): readonly Effect[] {
  if (cut === null) return [];
  const message =
    cut.damage === null
      ? 'a crash cut the last write to the log short: what there was of it, never acknowledged, is set aside'
      : 'the log was damaged: what could be saved of it is kept, and the log as it was is set aside';
  const { file, keptAs, ...fields } = cut;
  const paths = { file: `${folder}/${file}`, keptAs: `${folder}/${keptAs}` };
  return [{ type: 'log', level: 'warn', message, fields: { ...paths, ...fields } }];
}

function handle(state: StoreState, running: Running, input: StoreInput): readonly Effect[] {
  const { replica, watches } = running;
  replica.setTime(input.monotonicMs);
  passQuietTicks(state.args, running, input.monotonicMs);
  switch (input.type) {
    case 'tell':
      replica.receive(owned(input.body.message));
      return [];
    case 'ask':
      replica.request(input.request as RequestHandle, input.body.request, input.timeoutMs);
      return [];
    case 'subscribed':
      if (input.body.type === 'watch')
        return watches.open(input.stream, input.credit, input.body.request, input.monotonicMs);
      running.followers.set(input.stream, input.credit);
      return tellFollower(running, input.stream);
    case 'credit':
      if (!running.followers.has(input.stream))
        return watches.addCredit(input.stream, input.messages, input.monotonicMs);
      running.followers.set(input.stream, must(running.followers.get(input.stream), 'a follower') + input.messages);
      return [];
    case 'unsubscribed':
      running.followers.delete(input.stream);
      watches.close(input.stream);
      return [];
    case 'timer':
      if (input.key === leaderlessTimer) return watches.leaderless();
      return tick(state, running, input);
    case 'io':
      return input.event.type === 'space' ? [] : diskDone(running, input.event);
    case 'watched': {
      const peer = state.idOf.get(input.path);
      if (peer === undefined) return [];
      peerChanged(running, peer, input.status);
      startFirstElection(state.args, running);
      return [];
    }
    case 'stop':
      running.isStopping = true;
      return [];
    default:
      return [];
  }
}

function peerChanged({ replica, reachable }: Running, peer: ReplicaId, status: ActorStatus): void {
  if (status === 'running') reachable.add(peer);
  if (status !== 'terminated') return;
  reachable.delete(peer);
  replica.peerGone(peer);
}

/**
 * Starts the first election of a new cluster. The first member starts it as soon as it can win, without waiting for an
 * election timeout.
 */
function startFirstElection({ id, intent }: StoreArgs, running: Running): void {
  if (running.hasStartedFirstElection || intent.type !== 'found') return;
  const { voters } = intent.membership;
  if (id !== Math.min(...voters) || (running.reachable.size + 1) * 2 <= voters.length) return;
  running.hasStartedFirstElection = true;
  if (running.leadership.leader === noReplica) running.replica.campaign();
}

/**
 * Copies the data of entries. Raft keeps these entries, and without a copy they would keep the whole received batch in
 * memory.
 */
function owned(message: PeerMessage): PeerMessage {
  if (message.type === 'snapshotChunk') return { ...message, bytes: ownBytes(message.bytes) };
  if (message.type !== 'raft') return message;
  const raft = message.message;
  if (raft.type !== 'append' && raft.type !== 'propose') return message;
  const entries = raft.entries.map((entry) => ({ ...entry, data: ownBytes(entry.data) }));
  return { ...message, message: { ...raft, entries } as typeof raft };
}

/**
 * Catches up on elapsed quiet ticks, which only advance the replica's counters. This happens before an input is
 * handled, because the input may reset a timeout, and earlier ticks must not count against it. Ticks with real work,
 * such as an election, wait for the timer, so that queued messages are handled first.
 */
function passQuietTicks({ tickMs }: StoreArgs, running: Running, nowMs: MonotonicMs): void {
  const passed = Math.floor((nowMs - running.lastTickMs) / tickMs);
  if (passed <= 0) return;
  const quiet = Math.min(passed, running.replica.quietTicks());
  running.lastTickMs = (running.lastTickMs + quiet * tickMs) as MonotonicMs;
  running.replica.passQuietTicks(quiet);
}

/** Processes the elapsed Raft ticks. There are several after the event loop was blocked. */
function tick(
  { args }: StoreState,
  running: Running,
  { monotonicMs: nowMs, lateMs, watchedLagMs }: StoreInput & { readonly type: 'timer' },
): readonly Effect[] {
  running.replica.ranLate(Math.floor(lateMs / args.tickMs), Math.floor(watchedLagMs / args.tickMs));
  running.timerAtMs = Number.POSITIVE_INFINITY;
  while (running.lastTickMs + args.tickMs <= nowMs) {
    running.lastTickMs = (running.lastTickMs + args.tickMs) as MonotonicMs;
    running.replica.tick();
  }
  if (running.leadership.role === 'leader') compact(running, nowMs);
  return [...running.watches.tellProgress(nowMs), ...saveMore(running)];
}

/**
 * Sets the timer to the next tick in which the replica has work. If the timer fires too early, there is nothing to do,
 * and it is set again.
 */
function setTimer({ tickMs }: StoreArgs, running: Running, nowMs: MonotonicMs, effects: Effect[]): void {
  const toProgress = Math.max(1, Math.ceil((running.watches.progressAtMs - running.lastTickMs) / tickMs));
  const ticks = running.saving === null ? Math.min(running.replica.quietTicks() + 1, toProgress) : 1;
  const atMs = running.lastTickMs + tickMs * ticks;
  if (atMs >= running.timerAtMs) return;
  running.timerAtMs = atMs;
  effects.push({ type: 'timer', key: 'tick', afterMs: Math.max(0, atMs - nowMs), tellsLag: true });
}

function compact({ replica, retention }: Running, nowMs: MonotonicMs): void {
  const revision = retention.due(nowMs, replica.revision, replica.hasSpace);
  if (revision !== null && revision > replica.keyspace.compactRevision)
    replica.request(ownHandle, { type: 'compact', revision });
}

function diskDone(running: Running, event: Exclude<DiskEvent, { type: 'space' }>): readonly Effect[] {
  const { id } = event;
  if (running.saving?.diskId === id) {
    running.saving.diskId = 0;
    if (event.type === 'done' && !running.saving.parts.isComplete) return [];
    running.saving = null;
    running.replica.snapshotSaved(event.type === 'done');
    return [];
  }
  if (event.type === 'failed') {
    return [storeReport('error', stopMessage, { error: event.message }), { type: 'stop' }];
  }
  if (id === running.lastDiskId) return [{ type: 'stop' }];
  const number = running.persists.get(id);
  if (number === undefined) return [];
  running.persists.delete(id);
  running.replica.persisted(number);
  return [];
}

function flush(state: StoreState, stamp: ClockReading): readonly Effect[] {
  if (state.running === null) return [];
  const { running } = state;
  const effects: Effect[] = [];
  // A persist without writes completes at once, which may lead to more effects.
  for (let batch = running.replica.takeEffects(); batch.length > 0; batch = running.replica.takeEffects()) {
    for (const effect of batch) carryOut(state, running, effect, stamp, effects);
  }
  noteLengths(state.args, running, stamp.monotonicMs, effects);
  setTimer(state.args, running, stamp.monotonicMs, effects);
  return effects;
}

/**
 * Records the length of the log, periodically and before the replica ends. The record is written after all writes that
 * it counts, and the disk performs commands in order. So the record never exceeds the actual length.
 */
function noteLengths({ id, isDurable }: StoreArgs, running: Running, nowMs: MonotonicMs, effects: Effect[]): void {
  const { isStopping, lastDiskId } = running;
  if (lastDiskId !== null || (!isStopping && nowMs - running.lengthsNotedMs < lengthsEveryMs)) return;
  running.lengthsNotedMs = nowMs;
  const write = isDurable ? running.replica.noteLengths() : null;
  if (write !== null) {
    for (const file of [write.file, watermarkFile(id)])
      effects.push(disk(running, { ...diskCommand(write), file, sync: false } as DiskCommand));
  }
  if (!isStopping) return;
  if (write === null) effects.push({ type: 'stop' });
  else running.lastDiskId = running.nextDiskId - 1;
}

function carryOut(
  state: StoreState,
  running: Running,
  effect: ReplicaEffect,
  stamp: ClockReading,
  effects: Effect[],
): void {
  switch (effect.type) {
    case 'persist':
      persist(running, effect, effects);
      return;
    case 'send': {
      const to = state.pathOf.get(effect.message.to);
      if (to !== undefined) effects.push(tell(to, 'peer', effect.message, 'dropOldest'));
      return;
    }
    case 'reply':
      if (effect.handle !== ownHandle) effects.push({ type: 'reply', request: effect.handle, body: effect.reply });
      return;
    case 'watchReady':
      effects.push(...running.watches.ready(effect.watcher, stamp.monotonicMs));
      return;
    case 'saveSnapshot':
      running.saving = { parts: new SnapshotParts(effect.file, effect.mayNotFit), diskId: 0 };
      return;
    case 'deleteFiles':
      for (const file of effect.files) effects.push(disk(running, { type: 'delete', id: 0, file }));
      return;
    case 'leadership':
      running.leadership = { role: effect.role, term: effect.term, leader: effect.leader };
      effects.push(...running.watches.noteLeader(effect.leader !== noReplica));
      for (const stream of running.followers.keys()) effects.push(...tellFollower(running, stream));
      return;
    case 'space':
      effects.push(tellSpace(state.args, effect.noSpace));
      return;
    case 'membership':
      effects.push({ type: 'log', level: 'info', message: 'membership changed', fields: { ...effect.membership } });
      if (running.isLearner === effect.membership.learners.includes(state.args.id)) return;
      running.isLearner = !running.isLearner;
      for (const stream of running.followers.keys()) effects.push(...tellFollower(running, stream));
  }
}

function persist(running: Running, effect: Extract<ReplicaEffect, { type: 'persist' }>, effects: Effect[]): void {
  for (const write of effect.writes) effects.push(disk(running, diskCommand(write)));
  if (effect.writes.length > 0) running.persists.set(running.nextDiskId - 1, effect.number);
  else running.replica.persisted(effect.number);
}

function diskCommand(write: DiskWrite): DiskCommand {
  if (write.type === 'replace')
    return { type: 'replace', id: 0, file: write.file, chunks: write.chunks, isOptional: false };
  return { type: write.type, id: 0, file: write.file, bytes: write.bytes, sync: true };
}

/** Returns the effect for a disk command, with the next command number of this replica. */
function disk(running: Running, command: DiskCommand): Effect {
  const numbered = { ...command, id: running.nextDiskId };
  running.nextDiskId += 1;
  return { type: 'io', port: 'disk', command: numbered };
}

function saveMore(running: Running): readonly Effect[] {
  const { saving } = running;
  if (saving === null || saving.diskId !== 0) return [];
  const part = saving.parts.next(() => running.replica.readSnapshot());
  if (part === null) return [];
  saving.diskId = running.nextDiskId;
  return [disk(running, { type: 'replace', id: 0, isOptional: true, ...part })];
}

/**
 * Sends the current leadership to a subscriber. Without credit, a subscriber misses changes and receives the next one,
 * because only the current state matters.
 */
function tellFollower(running: Running, stream: number): Effect[] {
  const credit = running.followers.get(stream) ?? 0;
  if (credit === 0) return [];
  running.followers.set(stream, credit - 1);
  const { leadership, isLearner } = running;
  return [{ type: 'emit', stream, body: isLearner ? { ...leadership, isLearner } : leadership }];
}
