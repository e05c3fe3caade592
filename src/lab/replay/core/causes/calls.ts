/**
 * Groups the recorded messages of a run into calls: each request of a client or actor with its reply and outcome. The
 * other files of this folder search these calls for the causes of a violation.
 *
 * A party is the client or actor that makes a call. A part is what a message says about one key, object or lease.
 */

import { addTo } from '../../../common/core/collections.ts';
import { checking, lockOrElectionOf } from '../lock-keys.ts';
import { isInner, isSpawned, isStore, isUser, programPath } from '../participants.ts';
import { type Part, type RunMessage, type RunRecord, withUnsent } from '../run-message.ts';
import { difference, idsIn } from './terms.ts';

/** A request with its reply, a `tell`, or an item of a watch or a stream. */
export interface Call {
  /** The number of its first message. */
  readonly number: number;
  readonly message: RunMessage;
  readonly reply: RunMessage | undefined;
  /** The sender, or the receiver of an item. */
  readonly party: string;
  /**
   * `refused` is a normal result, such as a conflict. A call that has `failed` can still have taken effect. An `open`
   * one was on its way when the run ended.
   */
  readonly outcome: 'done' | 'refused' | 'failed' | 'open';
  /** The parts with which it asks to write. */
  readonly writes: readonly Part[];
  /** The names and values in its first message. If it writes back a list that it has read, only the changed entries. */
  readonly words: string;
  /** The parts that show its party a key or an object. */
  readonly reads: readonly Part[];
  /** The revision that it has written, or 0 if that is not known. */
  readonly revision: number;
  /** The lock, election or lease that it acquires or renews. */
  readonly hold: string | undefined;
  /** Equal for calls that repeat the same request with the same result. */
  readonly series: string;
}

export interface Calls {
  /** In the order of their first messages. */
  readonly all: readonly Call[];
  /** What each client and actor of the user has sent and received. */
  readonly ofParty: ReadonlyMap<string, readonly Call[]>;
  /** The attempts to write each key or object. */
  readonly ofKey: ReadonlyMap<string, readonly Call[]>;
  /** The calls with each id in their words. */
  readonly ofId: ReadonlyMap<string, readonly Call[]>;
  readonly ofSeries: ReadonlyMap<string, readonly Call[]>;
}

/** The results with which a healthy cluster refuses a request. */
const normalRefusal = /^(refusal \((4(?!29)|leaseNotFound)|answer \()/;
/** How long a request can wait for its reply at the end of a run without being lost. */
const openMs = 1_000;
const callsOfIdMax = 12;
const granting = 'grant a lease';
const leaseObject = /^coordination\.k8s\.io\/leases\//;

/** Returns the calls that begin up to the message `end`. */
export function callsOf(record: RunRecord, end: number): Calls {
  const { messages } = record;
  const replies = new Map(messages.flatMap((each) => (each.answers === undefined ? [] : [[each.answers, each]])));
  const lastSent = new Map(messages.map((message) => [message.from, message]));
  const endMs = messages.at(-1)?.atMs ?? 0;
  const known = new Map<string, string>();
  const all = withUnsent(record, end).flatMap((message) => {
    const isRead = message.answers !== undefined || message.watch !== undefined;
    for (const { type, name, content = '' } of isRead && isUser(message.to) ? message.parts : [])
      if (type !== 'written') known.set(`${message.to} ${name}`, content);
    if (!isCall(message, messages)) return [];
    const reply = replies.get(message.number);
    const isLast = lastSent.get(message.from) === message && endMs - message.atMs < openMs;
    const outcome = outcomeOf(message, reply, isLast);
    return [callOf(message, reply, { outcome, words: wordsOf(message, known) }, end)];
  });
  const ofParty = new Map<string, Call[]>();
  const ofId = new Map<string, Call[]>();
  const ofKey = new Map<string, Call[]>();
  for (const call of all) {
    const { from, to, watch } = call.message;
    const parties = watch !== undefined ? [to] : neverArrived(call) ? [from] : [from, to];
    for (const party of new Set(parties.filter(isUser))) addTo(ofParty, party, call);
    for (const id of new Set(isCoordination(call) ? [] : idsIn(call.words))) addTo(ofId, id, call);
    for (const key of new Set(call.writes.map(({ name }) => name))) addTo(ofKey, key, call);
  }
  return { all, ofParty, ofKey, ofId, ofSeries: Map.groupBy(all, ({ series }) => series) };
}

function isCall(message: RunMessage, messages: readonly RunMessage[]): boolean {
  const { from, to, type, answers, watch, parts } = message;
  if (answers !== undefined || isInner(message)) return false;
  if (watch !== undefined) return parts.length > 0 && isOwnWatch(messages[watch - 1] ?? message);
  if (type === granting) return isUser(from);
  if (isSubscription(message)) return isOwnWatch(message);
  // The components of the cluster only matter as the writers of what the user's code reads.
  return isUser(from) || isSpawned(to) ? parts.length > 0 : parts[0]?.type === 'write';
}

/**
 * Returns whether the user's code has opened a watch itself. The lab's invariants also watch the store, and so do
 * clients that wait for a lock.
 */
function isOwnWatch({ from, to, line, parts }: RunMessage): boolean {
  const isOfLockOrElection = parts.some(({ name }) => lockOrElectionOf(name) !== null);
  return (
    isUser(from) &&
    parts.length > 0 &&
    !(isStore(to) && (isOfLockOrElection || (from === programPath && line === undefined)))
  );
}

export function isSubscription({ type }: Pick<RunMessage, 'type'>): boolean {
  return type === 'watch' || type.startsWith('subscribe ');
}

/** `known` has the last value that each party has read of each key. */
function wordsOf({ from, parts }: RunMessage, known: ReadonlyMap<string, string>): string {
  const texts = parts.map(({ type, name, content = '' }) => {
    const read = type === 'write' ? (known.get(`${from} ${name}`) ?? '') : '';
    return `${name} ${idsIn(read).length > 1 ? difference(read, content) : content}`;
  });
  return texts.join(' ');
}

/** `response` can come after the message `end`. */
function callOf(
  message: RunMessage,
  response: RunMessage | undefined,
  { outcome, words }: Pick<Call, 'outcome' | 'words'>,
  end: number,
): Call {
  const { number, from, to, type, watch, parts } = message;
  const reply = response !== undefined && response.number <= end ? response : undefined;
  const writes = parts.filter((part) => part.type === 'write');
  const results = response?.parts ?? [];
  const written = results.flatMap((part) => (part.type === 'written' ? [part] : []));
  const shown = watch === undefined ? (reply?.parts ?? []) : parts;
  const party = watch === undefined ? from : to;
  // The server completes a generated name.
  const generated = type === 'create' && writes[0]?.name.endsWith('*') ? written[0]?.name : undefined;
  return {
    number,
    words: generated === undefined ? words : `${generated} ${words}`,
    message,
    reply,
    party,
    outcome,
    writes: generated === undefined ? writes : writes.map((part) => ({ ...part, name: generated })),
    reads: shown.filter((part) => part.type !== 'written' && 'revision' in part),
    revision: written[0]?.revision ?? 0,
    hold: holdOf(message, response),
    series: seriesOf(message, response, outcome),
  };
}

/**
 * Returns a key that is equal for retries of a request with the same result. It leaves out what varies between them:
 * the master, the lease id, and the store revision at which a key was found absent.
 */
function seriesOf(
  { from, to, type, watch, parts }: RunMessage,
  reply: RunMessage | undefined,
  outcome: string,
): string {
  const results = outcome === 'failed' ? [] : (reply?.parts ?? []);
  const newest = results.reduce((most, part) => Math.max(most, part.content === undefined ? 0 : revisionOf(part)), 0);
  const texts = [...parts, ...results.slice(0, 2)].flatMap(({ text, content, whole }) =>
    isSpawned(watch === undefined ? to : from) ? [whole] : [text, content],
  );
  const parties = watch === undefined ? [from, isSpawned(to) ? to : ''] : [to];
  return [...parties, type, outcome, results.length, newest, ...texts]
    .join()
    .replace(/(exist at revision|with lease) \d+/g, '');
}

function outcomeOf(
  { type, watch, fault, failure }: RunMessage,
  reply: RunMessage | undefined,
  isLast: boolean,
): Call['outcome'] {
  if (fault === 'lost' || failure !== undefined || reply?.fault === 'lost' || reply?.isOverdue) return 'failed';
  if (watch !== undefined || type.startsWith('tell ') || isSubscription({ type })) return 'done';
  if (reply === undefined) return isLast ? 'open' : 'failed';
  if (reply.parts.some((part) => part.type === 'standing' && !part.isHeld)) return 'refused';
  return reply.type === 'answer' ? 'done' : normalRefusal.test(reply.type) ? 'refused' : 'failed';
}

function holdOf({ type, parts: [part] }: RunMessage, reply: RunMessage | undefined): string | undefined {
  if (type === granting) return reply?.parts[0]?.name ?? 'a lease';
  if (type === 'renew' || type === 'end') return part?.name;
  if (type === checking) return lockOrElectionOf(part?.name ?? '') ?? undefined;
  if (part?.type !== 'write') return undefined;
  if (leaseObject.test(part.name)) return part.name;
  return part.compared !== undefined && part.holders.length > 0
    ? (lockOrElectionOf(part.name) ?? part.name)
    : undefined;
}

export function neverArrived({ message, reply }: Call): boolean {
  return message.fault === 'lost' || reply?.type === 'failed: noSuchActor';
}

/** Returns the calls with an id, or none if they are too many for one order, job or message. */
export function callsWithId(id: string, { ofId }: Calls): readonly Call[] {
  const calls = ofId.get(id) ?? [];
  const changes = new Set<string>();
  for (const call of calls) if (canChange(call) && changes.add(call.series).size > callsOfIdMax) return [];
  return calls;
}

/** Returns whether a call only gets, keeps or ends a lease, which happens beside the work of its party. */
export function isLeaseUpkeep({ message: { type } }: Call): boolean {
  return type === granting || type === 'renew' || type === 'end';
}

/** Returns whether a call is a step in the protocol of a lock, an election or a lease, and no work of its own. */
export function isCoordination(call: Call): boolean {
  const { name = '' } = call.writes[0] ?? {};
  if (isLeaseUpkeep(call) || call.message.type === checking) return true;
  return call.hold !== undefined && (lockOrElectionOf(name) !== null || leaseObject.test(name));
}

/** Returns whether a call has made its party the holder of a lock, an election, a Lease or a key with a lease. */
export function acquires(call: Call): boolean {
  const standing = call.reply?.parts.find((part) => part.type === 'standing');
  return standing === undefined ? call.hold !== undefined && call.revision > 0 : standing.isHeld;
}

/** Returns the lease of the store that a call uses. */
export function leaseOf(call: Call): string | undefined {
  const [part] = call.message.parts;
  return isLeaseUpkeep(call) ? call.hold : part?.type === 'write' && part.compared ? part.holders[0] : undefined;
}

/** Returns whether a call can change something: it writes, or it goes to an actor of the user. */
export function canChange({ writes, message }: Call): boolean {
  return writes.length > 0 || (message.watch === undefined && isSpawned(message.to) && !isSubscription(message));
}

/** Returns the number of the last message of a call. */
export function endOf({ number, reply }: Call): number {
  return reply?.number ?? number;
}

/** Returns the revision that a reply or an event shows, or 0. */
export function revisionOf(part: Part | undefined): number {
  return part !== undefined && 'revision' in part ? (part.revision ?? 0) : 0;
}
