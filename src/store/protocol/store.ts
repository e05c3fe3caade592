/**
 * Messages to a replica of the store: requests, watches, and the messages between replicas. Every replica accepts all
 * requests, and forwards them to the leader if necessary.
 */
import type { MessageKind } from '../../runtime/actor/actor.ts';
import type { Effect, LogLevel } from '../../runtime/actor/effect.ts';
import type { ActorPath, Body, Protocol } from '../../runtime/actor/protocol.ts';
import type { Event } from '../mvcc/event.ts';
import type { Revision } from '../mvcc/key-value.ts';
import type { WatchOptions } from '../mvcc/watcher.ts';
import type { ReplicaId, Term } from '../raft/message.ts';
import type { Role } from '../raft/ready.ts';
import type { PeerMessage } from '../replica/peer-message.ts';
import type { Remains } from '../replica/replica-start.ts';
import type { StoreReply, StoreRequest } from '../replica/store-request.ts';

export interface WatchRequest {
  readonly options: WatchOptions;
  /** If there are no events for this time, a `progress` item is sent. 0: never. */
  readonly progressMs: number;
  /**
   * Ends the watch, and refuses new ones, while the replica has known no leader for `leaderlessElections`. Such a
   * replica may be cut off, and its subscriber should continue at another one. An external etcd decides this itself.
   */
  readonly requiresLeader?: boolean;
  /** Keeps items below this size. A revision that is larger is announced first; see stream-credit.ts. @internal */
  readonly itemBytesMax?: number;
}

/** The items of a watch. After an interruption, start a new watch at `throughRevision` + 1, on any replica. */
export type WatchItem =
  /** The first item. The watch has started, and the replica is at this revision. */
  | { readonly type: 'watching'; readonly revision: Revision }
  /** Events in the order of their revisions. All matching events up to `throughRevision` have now been delivered. */
  | {
      readonly type: 'events';
      readonly events: readonly Event[];
      readonly throughRevision: Revision;
      readonly fragment: boolean;
    }
  /** There are no further matching events up to this revision. */
  | {
      readonly type: 'progress';
      readonly revision: Revision;
      /** Announces an item of this size. @internal */
      readonly nextBytes?: number;
    }
  /**
   * The history up to this revision is gone, so the client must read the current state. This is the last item. The
   * stream then ends with `completed`.
   */
  | { readonly type: 'compacted'; readonly compactRevision: Revision };

/** The leader of the store, according to one replica. */
export interface StoreLeadership {
  readonly role: Role;
  readonly term: Term;
  /** 0 if the replica knows no leader. */
  readonly leader: ReplicaId;
  /** Present while the replica is a member without a vote. */
  readonly isLearner?: true;
}

/** The log message of a replica while it reads a large log. */
export const replayingMessage = 'the replica reads its log';

interface StoreReplaying {
  readonly readBytes: number;
}

/** The log message of a replica that must not start, because it could vote twice or lack acknowledged writes. */
export const refusalMessage = 'the replica does not start: it may have lost votes or acknowledged writes';

/** The log message of a replica that has to stop because its disk has failed. */
export const stopMessage =
  'the log could not be written; the replica stops, because what is durable is no longer known';

interface StoreStop {
  readonly error: string;
}

export interface StoreRefusal {
  /** The damaged file. If all files are missing, the folder of the replica. */
  readonly file: string;
  readonly reason: string;
  /**
   * The intact part of the log. A single replica can continue with it if the user accepts the loss of the rest. Null:
   * there is none.
   */
  readonly remains: Remains | null;
}

/** The log entries of a replica that the main thread reads: the fields of each message. */
export interface StoreReports {
  readonly [replayingMessage]: StoreReplaying;
  readonly [refusalMessage]: StoreRefusal;
  readonly [stopMessage]: StoreStop;
}

/** Returns the effect that writes such a log entry. */
export function storeReport<Message extends keyof StoreReports>(
  level: LogLevel,
  message: Message,
  fields: StoreReports[Message],
): Effect {
  return { type: 'log', level, message, fields: { ...fields } };
}

/** Returns whether a log entry is the report of a replica with this message. */
export function isStoreReport<Message extends keyof StoreReports>(
  entry: { readonly message: string; readonly fields: object },
  message: Message,
): entry is { readonly message: Message; readonly fields: StoreReports[Message] } {
  return entry.message === message;
}

export interface StoreProtocol extends Protocol {
  readonly tells: { readonly peer: PeerMessage };
  readonly asks: { readonly request: { readonly request: StoreRequest; readonly reply: StoreReply } };
  readonly streams: {
    readonly watch: { readonly request: WatchRequest; readonly item: WatchItem };
    /** Delivers the current state, then each change. */
    readonly leadership: { readonly request: null; readonly item: StoreLeadership };
  };
}

/** Describes a message to another replica. */
export function describePeerMessage({ type, message }: Body): MessageKind | null {
  if (type !== 'peer') return null;
  const peer = message as PeerMessage;
  if (peer.type !== 'raft') return { kind: peer.type };
  const { type: kind, term } = peer.message;
  return 'granted' in peer.message ? { kind, term, granted: peer.message.granted } : { kind, term };
}

/** The address of a replica. */
export type StoreRef = ActorPath<StoreProtocol>;
