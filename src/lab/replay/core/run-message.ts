/**
 * The data model of a recorded simulated run, on which `replay` and all traces work: its messages, the parts of each
 * message (what it says about one key, object or lease), and events such as kills and elections.
 */
import type { Blockers, Connection, Traffic } from '../../../runtime/host/traffic.ts';

const uidShown = 4;
const contentMax = 20_000;
const valueShown = 80;

export interface RunMessage {
  /** Counts all messages of the run, from 1. Equal runs have equal numbers. */
  readonly number: number;
  /** When it was sent, in cluster time. */
  readonly atMs: number;
  readonly from: string;
  readonly to: string;
  /** Such as `put` or `append`. */
  readonly type: string;
  /** The keys, objects and short values that the message concerns. */
  readonly names: readonly string[];
  /** What the message says about each key, object, lease or term. */
  readonly parts: readonly Part[];
  /** The message that its sender was handling, or 0 if a timer, a disk or the program caused it. */
  readonly cause: number;
  /** The request to which this message replies. Absent for others. */
  readonly answers?: number;
  /** The message that opened the watch to which this one belongs. Absent for others. */
  readonly watch?: number;
  /** The fate of a message that a fault has lost or delayed. Absent for others. */
  readonly fault?: 'lost' | 'late';
  /** The fault that has taken it, such as `the isolation of worker`. @internal */
  readonly lostTo?: string;
  /** How a request has failed for its caller, unless a reply says so. @internal */
  readonly failure?: CallFailure;
  /** True for a call that never left. Its number is a fraction between those of two messages. @internal */
  readonly isUnsent?: true;
  /** The delay by a fault, including the wait behind earlier late messages. Absent for messages without a delay. */
  readonly lateMs?: number;
  /**
   * The earlier attempt with an indeterminate outcome that a client library retries with this write. Absent for others.
   */
  readonly repeats?: number;
  /** True for a reply that arrives after the timeout of its request, so nobody reads it. Absent for others. */
  readonly isOverdue?: true;
  /** Set for what a pod sends, receives or does. @internal */
  readonly traffic?: Traffic['type'];
  /** The connection that carries it, or for which a server acts, if its protocol has sessions. @internal */
  readonly connection?: Connection;
  /** True for the traffic between a pod and an API server. @internal */
  readonly isOfApi?: true;
  /** What triggers call it, if that is not its type. @internal */
  readonly requestName?: string;
  /** For a server's wait for a lock. @internal */
  readonly blockers?: Blockers;
  /** For traffic behind a partition: when it arrived, or null if it never did. @internal */
  readonly heldUntilMs?: number | null;
  /** True for a tell that a fault has delivered twice. @internal */
  readonly isDuplicated?: true;
  /** For a request that a fault of its client has delayed until `atMs`: when the client made it. */
  readonly issuedMs?: number;
  /** The error message with which an API server rejected a request. Absent for others, and for Secrets. */
  readonly reason?: string;
  /** The line of your code that sent it, such as `worker.ts:12`. Absent for others. */
  readonly line?: string;
}

/** @internal */
export interface CallFailure {
  /** That of a failed ask, or `callerEnded`. */
  readonly code: string;
  readonly atMs: number;
}

export type Action = 'created' | 'changed' | 'deleted';

/** What a message says about one thing. */
export type Part = Fact & {
  /** A key, an object such as `pods/default/web`, or `lease 7`. Empty for the votes and confirmations of Raft. */
  readonly name: string;
  /** Short values, the lease of a key, and the owners of an object. */
  readonly related: readonly string[];
  readonly text: string;
  /** The beginning of the value, the payload, or the object's data. Absent if there is none, and for Secrets. */
  readonly content?: string;
  /** The whole payload or value, of which `text` can be an excerpt. @internal */
  readonly whole?: string;
  /** For a list that a pod gets from an API server: the name and the text of each object. @internal */
  readonly items?: readonly (readonly [name: string, text: string])[];
  /** The uids of an object that an API server shows, and of its owners. Absent for other parts. */
  readonly uids?: { readonly own: string; readonly owners: readonly string[]; readonly isNamespaced: boolean };
};

type Fact =
  /** Nothing that other messages could contradict. The reply to a read that may be stale has a revision. */
  | { readonly type: 'mention'; readonly revision?: number }
  /** A request to watch the store, with the changes that it filters out. */
  | { readonly type: 'watch'; readonly omits: readonly Action[] }
  /** The reply to a contender for a lock or an election. The name is that of its key. */
  | { readonly type: 'standing'; readonly isHeld: boolean }
  /** A request to write. */
  | {
      readonly type: 'write';
      readonly isDeletion: boolean;
      /** The revision of the object that the sender has changed, or 0. */
      readonly basedOn: number;
      /** The newest revision that a controller names as its reason, or 0. */
      readonly reactsTo: number;
      /** The lease of the key, or the names of the owners of the object. */
      readonly holders: readonly string[];
      /** The keys that must still exist, each since a revision. */
      readonly fences: readonly { readonly name: string; readonly since: number }[];
      /** The keys and ranges that the conditions of a transaction compare. Absent for objects. */
      readonly compared?: readonly string[];
    }
  /** The reply that a write is done. */
  | { readonly type: 'written'; readonly revision: number; readonly action: Action }
  /** The reply to a read that must return the newest state. It has no change after `revision`. 0: not found. */
  | { readonly type: 'read'; readonly revision: number }
  /** A change in a watch. */
  | { readonly type: 'event'; readonly revision: number; readonly action: Action }
  /** A write in the entry of the log with this index, and a follower's reply that it has the log up to an index. */
  | { readonly type: 'entry' | 'confirmation'; readonly index: number }
  | { readonly type: 'candidacy' | 'vote'; readonly term: number }
  /** The reply that a lease is granted or renewed. */
  | { readonly type: 'renewal'; readonly ttlMs: number }
  /** The end of a lease, as a request or in an entry of the log. */
  | { readonly type: 'revocation' };

/** Returns a part that only names something. */
export function mention(name: string, text = name, related: readonly string[] = []): Part {
  return { type: 'mention', name, related, text };
}

/** Returns the beginning and the end of a long value, because a list grows at its end. */
export function abridged(value: string): string {
  const half = valueShown / 2;
  return (value.length > valueShown ? `${value.slice(0, half)}...${value.slice(-half)}` : value).replace(/\s+/g, ' ');
}

/** Returns the member `content` of a part. */
export function withContent(text: string): Pick<Part, 'content'> {
  return text === '' ? {} : { content: text.slice(0, contentMax) };
}

/** Returns whether the name of a part is a key or an object, or a range (`seat/*`) or a collection that has it. */
export function covers(name: string, key: string): boolean {
  return name === key || key.startsWith(name.endsWith('*') ? name.slice(0, -1) : `${name}/`);
}

/** The first digits are enough to tell the objects of a trace apart. */
export function shortUid(uid: unknown): string {
  return `uid ${String(uid).slice(0, uidShown)}`;
}

/** A change of a member, such as a kill or an election, between two messages. */
export interface RunEvent {
  /** The number of the last message before it. */
  readonly after: number;
  readonly atMs: number;
  readonly about: string;
  readonly text: string;
  /** For an actor that has failed: the message that it was handling. Absent for others. */
  readonly handling?: number;
}

export interface KeyVersion {
  readonly revision: number;
  /** Null after a deletion. */
  readonly value: string | null;
  /** The number of the first message that shows it. */
  readonly seenIn: number;
}

/** The versions of each key or object, in the order of their revisions. */
export type KeyHistories = readonly (readonly [name: string, versions: readonly KeyVersion[]])[];

export interface RunRecord {
  readonly messages: readonly RunMessage[];
  readonly events: readonly RunEvent[];
  /** The calls of the user's code that never became a message. */
  readonly unsent?: readonly RunMessage[];
  /** The faults that a search has chosen, in words. Absent if there are none. */
  readonly plan?: string | undefined;
  /** How the cluster of the run differs from that of its test. */
  readonly notes?: readonly string[];
  readonly histories?: KeyHistories;
}

/** Returns the lines that say under which conditions a run took place. */
export function conditionsOf({ plan, notes = [] }: RunRecord): readonly string[] {
  return [...(plan === undefined ? [] : [`Faults: ${plan}`]), ...notes];
}

/** Puts events between the messages. */
export function inOrder(messages: readonly RunMessage[], events: readonly RunEvent[]): (RunMessage | RunEvent)[] {
  const positionOf = (each: RunMessage | RunEvent): number => {
    if (!('number' in each)) return each.after + 0.5;
    return each.isUnsent ? Math.floor(each.number) + 0.5 : each.number;
  };
  return [...events, ...messages].toSorted(
    (one, other) => positionOf(one) - positionOf(other) || one.atMs - other.atMs,
  );
}

/** Returns the messages up to the number `end`, and the calls that were not sent before the next one. */
export function withUnsent({ messages, unsent = [] }: RunRecord, end = messages.length): readonly RunMessage[] {
  const all = [...messages.slice(0, end), ...unsent.filter(({ number }) => number < end + 1)];
  return all.sort((one, other) => one.number - other.number);
}

/** What a message is, in a few words. */
export interface Description extends Pick<RunMessage, 'type' | 'parts' | 'reason'> {
  /** The term of a message with which a leader leads. Absent for others. */
  readonly leadsTerm?: number;
}

export function described(type: string, parts: readonly Part[] = []): Description {
  return { type, parts };
}
