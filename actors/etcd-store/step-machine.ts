/**
 * The store actor of a master whose data is in an external etcd. It responds to the same messages as a replica of the
 * cluster's own store (actors/store), so API servers, controllers and elections work with both. It stores nothing
 * itself, and each master has its own connection to the etcd.
 *
 * API servers follow the revision of the store by a watch of all keys. If another program writes to the same etcd, the
 * revision rises without an event for them. Then this actor writes a key of its own, which is the event that they miss.
 */
import type { MonotonicMs } from '../../src/base/brand.ts';
import type { EtcdStoreArgs } from '../../src/cluster/actor-args/etcd-store.ts';
import { readStoredValue } from '../../src/kubernetes/kinds/decoding/foreign-value.ts';
import { builtInSchemas } from '../../src/kubernetes/kinds/decoding/schema.ts';
import type { IncarnationContext, StepMachine } from '../../src/runtime/actor/actor.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import type { Input } from '../../src/runtime/actor/input.ts';
import type { GrpcClientEvent } from '../../src/runtime/ports/grpc-client-port.ts';
import { callOf } from '../../src/store/etcd/client/calls.ts';
import { Incoming } from '../../src/store/etcd/client/incoming.ts';
import { KeySpace } from '../../src/store/etcd/client/key-space.ts';
import { firstRevision, type LeaseId, type Revision } from '../../src/store/mvcc/key-value.ts';
import { putOperation } from '../../src/store/mvcc/transaction.ts';
import type { StoreLeadership, StoreProtocol } from '../../src/store/protocol/store.ts';
import { noReplica } from '../../src/store/raft/message.ts';
import { requestTimeoutMs } from '../../src/store/replica/limits.ts';
import { Retention } from '../../src/store/replica/retention.ts';
import type { StoreReply, StoreRequest } from '../../src/store/replica/store-request.ts';
import { Members } from './members.ts';
import { Peers } from './peers.ts';
import { reopenTimer, WatchStreams } from './watch-streams.ts';

interface EtcdStoreState {
  args: EtcdStoreArgs;
  readonly context: IncarnationContext;
  readonly space: KeySpace;
  readonly incoming: Incoming;
  readonly members: Members;
  readonly peers: Peers;
  readonly watches: WatchStreams;
  readonly retention: Retention;
  /** The latest revision in a reply of the etcd. */
  revision: Revision;
  /** Why the masters cannot rely on their caches any more, or null. */
  rollback: string | null;
  /** The term of the etcd; null if no member responds. */
  term: StoreLeadership['term'] | null;
  leadership: StoreLeadership;
  /** Subscribers to leadership, with their credit. */
  readonly followers: Map<number, number>;
  /** The revision that the watches of all keys had reached when they were found to lag; null if they do not lag. */
  behindAt: number | null;
  /** Keys whose values could not be read since the last log entry about them. */
  readonly unreadable: string[];
}

/** The events of the ports. */
interface EtcdStoreEvents {
  readonly grpc: GrpcClientEvent;
}

type EtcdStoreInput = Input<StoreProtocol, EtcdStoreEvents, EtcdStoreArgs>;
type OnReply = (reply: StoreReply) => readonly Effect[];

/** The keys of objects. */
const objectsPrefix = '/registry/';
/** The allocations of kube-apiserver, which are no objects. */
const rangesPrefix = '/registry/ranges/';
const reportedKeysMax = 10;
const catchUpTimer = 'catch up';
/** How long an event may be on its way before it counts as missing. */
const catchUpMs = 50;
const catchUpKey = '/threemaster/revision';
const pollTimer = 'look';
const statusIntervalMs = 1_000;
/** The fraction of an ask's timeout that the etcd call may use, so that the reply arrives before the asker gives up. */
const replyShare = 0.9;
const leaseMax = Number.MAX_SAFE_INTEGER - 1;

export const etcdStoreMachine: StepMachine<EtcdStoreArgs, EtcdStoreState, StoreProtocol, EtcdStoreEvents> = {
  init,
  step,
};

function init(args: EtcdStoreArgs, context: IncarnationContext): EtcdStoreState {
  const space = new KeySpace(args.prefix);
  const unreadable: string[] = [];
  const incoming = new Incoming(space, (key, value) => {
    const isObject = key.startsWith(objectsPrefix) && !key.startsWith(rangesPrefix);
    const read = isObject ? readStoredValue(value, builtInSchemas) : value;
    if (read === null) unreadable.push(key);
    return read;
  });
  const members: Members = new Members(args.endpoints, () => watches.move());
  const watches = new WatchStreams(members, space, incoming);
  return {
    args,
    context,
    space,
    incoming,
    members,
    peers: new Peers(args),
    watches,
    retention: new Retention(args.retentionMs),
    revision: firstRevision,
    rollback: null,
    term: null,
    leadership: { role: 'follower', term: 0 as StoreLeadership['term'], leader: noReplica },
    followers: new Map(),
    behindAt: null,
    unreadable,
  };
}

function step(state: EtcdStoreState, input: EtcdStoreInput): readonly Effect[] {
  const { watches, members, followers } = state;
  const { monotonicMs: nowMs } = input;
  switch (input.type) {
    case 'started':
      return [...state.peers.replace(state.args), ...poll(state, nowMs)];
    case 'ask': {
      const { request, body, timeoutMs } = input;
      return ask(state, body.request, timeoutMs, nowMs, (reply) => [{ type: 'reply', request, body: reply }]);
    }
    case 'subscribed':
      if (input.body.type === 'watch') return watches.open(input.stream, input.credit, input.body.request, nowMs);
      followers.set(input.stream, input.credit);
      return tellFollower(state, input.stream);
    case 'credit': {
      const credit = followers.get(input.stream);
      if (credit !== undefined) followers.set(input.stream, credit + input.messages);
      return watches.addCredit(input.stream, input.messages);
    }
    case 'unsubscribed':
      followers.delete(input.stream);
      return watches.close(input.stream);
    case 'io':
      return [...members.take(input.event, nowMs), ...followRevision(state), ...tellUnreadable(state)];
    case 'timer':
      return onTimer(state, input.key, nowMs);
    case 'reconfigured':
      state.args = input.args;
      return state.peers.replace(state.args);
    case 'watched':
      state.peers.observe(input.path, input.status);
      return updateLeadership(state);
    case 'stop':
      return [{ type: 'stop' }];
    default:
      return [];
  }
}

function onTimer(state: EtcdStoreState, key: string, nowMs: MonotonicMs): readonly Effect[] {
  if (key === reopenTimer) return state.watches.reopen();
  if (key === pollTimer) return poll(state, nowMs);
  const { behindAt, watches } = state;
  state.behindAt = null;
  // While events arrive, the missing ones are only late.
  if (watches.reached !== behindAt || watches.reached >= state.revision) return followRevision(state);
  const success = [putOperation(catchUpKey, new Uint8Array(0))];
  const request: StoreRequest = { type: 'transaction', transaction: { compares: [], success, failure: [] } };
  return ask(state, request, requestTimeoutMs, nowMs, () => []);
}

/** Makes sure that the subscribers who follow all keys learn of the latest revision. */
function followRevision(state: EtcdStoreState): readonly Effect[] {
  const { reached } = state.watches;
  if (state.behindAt !== null || reached >= state.revision) return [];
  state.behindAt = reached;
  return [{ type: 'timer', key: catchUpTimer, afterMs: catchUpMs }];
}

function tellUnreadable({ unreadable }: EtcdStoreState): readonly Effect[] {
  if (unreadable.length === 0) return [];
  const keys = [...new Set(unreadable.splice(0))].slice(0, reportedKeysMax);
  return [
    { type: 'log', level: 'warn', message: 'objects in the etcd cannot be read and are ignored', fields: { keys } },
  ];
}

function ask(
  state: EtcdStoreState,
  request: StoreRequest,
  timeoutMs: number,
  nowMs: MonotonicMs,
  onReply: OnReply,
): readonly Effect[] {
  const { args, context, space, incoming, watches, members, peers } = state;
  const call = callOf(request, {
    space,
    incoming,
    id: args.id,
    masters: peers.ids,
    leader: peers.leader,
    newLease: () => Math.max(1, Math.floor(context.random.fraction() * leaseMax)) as LeaseId,
    watchers: watches.size,
  });
  if ('code' in call) return onReply({ type: 'failed', error: call });
  const endMs = nowMs + Math.min(timeoutMs * replyShare, requestTimeoutMs);
  const known = state.revision;
  return members.ask(call, endMs, nowMs, (reply) => {
    if (reply.type === 'status') {
      const { rollback: trouble } = state;
      state.revision = Math.max(state.revision, reply.status.revision) as Revision;
      return onReply(trouble === null ? reply : { type: 'status', status: { ...reply.status, trouble } });
    }
    const revision = 'revision' in reply ? reply.revision : state.revision;
    if (revision > state.revision) state.revision = revision;
    return [...(isLinearizable(request) ? detectRollback(state, known, revision) : []), ...onReply(reply)];
  });
}

function isLinearizable(request: StoreRequest): boolean {
  return request.type === 'readRevision' || request.type === 'transaction';
}

/**
 * Notices that somebody has restored an older snapshot of the etcd. Its watches are then silent until it reaches the
 * former revision again, and the masters would go on with objects that do not exist any more.
 */
function detectRollback(state: EtcdStoreState, known: Revision, found: Revision): readonly Effect[] {
  if (found >= known || state.rollback !== null) return [];
  state.rollback = `the etcd has gone back from revision ${known} to ${found}, as after the restore of an older snapshot; stop the cluster and start it again`;
  return [{ type: 'log', level: 'error', message: state.rollback, fields: {} }];
}

/** Finds out whether the etcd has a leader, and compacts its history from time to time, as kube-apiserver does. */
function poll(state: EtcdStoreState, nowMs: MonotonicMs): readonly Effect[] {
  const { args, watches, retention } = state;
  const effects = ask(state, { type: 'status' }, statusIntervalMs, nowMs, (reply) => {
    state.term = reply.type === 'status' ? reply.status.term : null;
    return updateLeadership(state);
  });
  const revision = retention.due(nowMs, state.revision);
  const compaction: readonly Effect[] =
    revision === null || revision === state.revision
      ? []
      : ask(state, { type: 'compact', revision }, args.retentionMs, nowMs, () => []);
  return [
    ...effects,
    ...compaction,
    ...watches.tellProgress(nowMs),
    { type: 'timer', key: pollTimer, afterMs: statusIntervalMs },
  ];
}

/** Tells the subscribers to leadership if it has changed. */
function updateLeadership(state: EtcdStoreState): readonly Effect[] {
  const { args, peers, term, leadership: before } = state;
  const leader = term === null ? noReplica : peers.leader;
  const role = leader === args.id ? 'leader' : 'follower';
  if (before.role === role && before.leader === leader && before.term === (term ?? before.term)) return [];
  state.leadership = { role, term: term ?? before.term, leader };
  return [...state.followers.keys()].flatMap((stream) => tellFollower(state, stream));
}

function tellFollower({ followers, leadership }: EtcdStoreState, stream: number): readonly Effect[] {
  const credit = followers.get(stream) ?? 0;
  if (credit === 0) return [];
  followers.set(stream, credit - 1);
  return [{ type: 'emit', stream, body: leadership }];
}
