/**
 * Records all messages of a simulated run, each with a description and the message that caused it. `replay` and the
 * traces of failures are built from this log.
 *
 * The simulator numbers messages when they are sent, but the receiver does not get that number, because adding it would
 * change the run. So the log recognizes each message by its content when it arrives.
 */

import type { MonotonicMs } from '../../../base/brand.ts';
import type { ClientFaultListener } from '../../../cluster/fabric/core/client-faults.ts';
import { withoutNumbers } from '../../../cluster/faults/core/requests.ts';
import { firstAttemptOf } from '../../../kubernetes/client/attempts.ts';
import type { ApiRequest, ApiResponse } from '../../../kubernetes/protocol/apiserver.ts';
import type { Effect } from '../../../runtime/actor/effect.ts';
import { sendFailures } from '../../../runtime/actor/failure.ts';
import type { InputBody } from '../../../runtime/actor/input.ts';
import type { Body } from '../../../runtime/actor/protocol.ts';
import type { OwnedEnvelope } from '../../../runtime/host/delivery/codec.ts';
import { type Envelope, operation } from '../../../runtime/host/delivery/envelope.ts';
import type { Disturbance } from '../../../runtime/host/faults/link-faults.ts';
import type { SentMessage } from '../../../runtime/host/inspector.ts';
import { TrafficBody, trafficOf } from '../../../runtime/host/traffic.ts';
import { addTo } from '../../common/core/collections.ts';
import { Recorder } from '../../engine/core/recorder.ts';
import { type Attempt, CallerLog } from './caller-log.ts';
import { expiries } from './expiries.ts';
import { Lateness } from './lateness.ts';
import { faultOfLoss, withLoss } from './losses.ts';
import { ofPayload } from './messages/actor-messages.ts';
import { apiRequestIn, describe } from './messages/describe.ts';
import { PayloadAbridger } from './messages/payload-abridger.ts';
import { ActorName } from './messages/payload-tree.ts';
import { ofTraffic } from './messages/pod-messages.ts';
import { StoredSecrets } from './messages/stored-secrets.ts';
import { clientPath, displayNameOf, isStore, isUser, pathOfTarget, programPath } from './participants.ts';
import { withMasterNames } from './replica-names.ts';
import type { CallFailure, Description, Part, RunEvent, RunMessage, RunRecord } from './run-message.ts';
import { KeyVersions } from './versions.ts';

/** The port by which the program acts on the cluster. */
const programPort = 'code';

/** Statuses with which an API server says that it has done nothing. */
const notDone: ReadonlySet<number> = new Set([429, 503]);

type Query = Pick<RunMessage, 'number' | 'from' | 'to' | 'names'> & {
  readonly body: Body;
  readonly deadlineMs: number;
};

type DecodePayload = (encoded: unknown, refTo: (path: string) => object) => unknown;

interface CallEffect {
  readonly type: 'ask' | 'send' | 'subscribe';
  readonly to: string;
  readonly body: Body;
}

export class MessageLog extends Recorder {
  readonly delays = new Map<string, (readonly [atMs: number, delayMs: number])[]>();
  readonly #messages: RunMessage[] = [];
  readonly #callers = new CallerLog();
  readonly #secrets = new StoredSecrets();
  readonly #abridger = new PayloadAbridger();
  /** The calls that clients have made and not yet passed to their actor, by their bodies. */
  readonly #clientCalls = new WeakMap<object, Attempt>();
  /** The body of the last message, if it was sent after the last effect. */
  #lastBody: unknown;
  readonly #events: RunEvent[] = [];
  /** The starts of the user's actors. Traces do not show them, but they tell that a killed actor was spawned again. */
  readonly #starts: RunEvent[] = [];
  readonly #lateness = new Lateness();
  readonly #versions = new KeyVersions();
  /** The attempts at each write that may have taken effect, by the first one. */
  readonly #attempts = new WeakMap<ApiRequest, readonly number[]>();
  /** The numbers of the messages in flight, by the identity that `contentsOf` computes. */
  readonly #onTheirWay = new Map<string, number[]>();
  readonly #numbers = new WeakMap<object, number>();
  /** The last message that each actor has handled, also by the names in it. */
  readonly #handled = new Map<string, number>();
  /** The message that was the last input of each actor, if that was a message. */
  readonly #handling = new Map<string, number | undefined>();
  /** The watches, and the requests without a reply. */
  readonly #asked = new Map<string, Query>();
  /** The last term in which each store has led. */
  readonly #terms = new Map<string, number>();

  /** By the body of a request: how long a fault of its client has delayed it, and the number of its reply. */
  readonly #heldMs = new WeakMap<object, number>();
  readonly #replies = new WeakMap<object, number>();
  readonly #decode: DecodePayload;
  readonly #lineOf: (body: object) => string | undefined;

  /** `lineOf` returns the line of the user's code that has sent a message. */
  constructor(decode: DecodePayload, lineOf: (body: object) => string | undefined = () => undefined) {
    super();
    this.#decode = decode;
    this.#lineOf = lineOf;
  }

  /** Returns what has been recorded so far. */
  record(): Required<Pick<RunRecord, 'messages' | 'unsent' | 'events' | 'histories'>> {
    const changes = [...this.#events, ...this.#starts].sort((one, other) => one.atMs - other.atMs);
    const explained = (message: RunMessage): RunMessage => withLoss(message, changes);
    return {
      messages: this.#callers.completed(this.#messages).map(explained),
      unsent: this.#callers.unsent.map(explained),
      events: [...this.#events, ...expiries(this.#messages)].toSorted((one, other) => one.after - other.after),
      histories: this.#versions.histories,
    };
  }

  /** Adds an event of the cluster. */
  addEvent(atMs: number, about: string, text: string): void {
    const handling = text.startsWith('failed') ? this.#handling.get(about) : undefined;
    if (text === 'killed') this.#lateness.forget(about);
    if (/^(killed$|failed:|crashed:)/.test(text)) this.#callers.callerEnded(about, atMs);
    this.#events.push({
      after: this.#messages.length,
      atMs,
      about: about.split(', ').map(pathOfTarget).join(', '),
      text: isStore(about) ? withMasterNames(text) : text,
      ...(handling === undefined ? {} : { handling }),
    });
  }

  /** A fault of a client acts before its request is sent, or after the reply has been recorded. */
  readonly takeClientFault: ClientFaultListener = (body, { isRequest, delayMs, isOverdue }) => {
    if (isRequest) return void this.#heldMs.set(body, delayMs);
    const index = (this.#replies.get(body) ?? 0) - 1;
    const reply = this.#messages[index];
    if (reply === undefined) return;
    const late = { lateMs: (reply.lateMs ?? 0) + delayMs, ...(isOverdue && { isOverdue }) };
    this.#messages[index] = {
      ...reply,
      ...(delayMs === Infinity ? { fault: 'lost', lostTo: `the drop at ${displayNameOf(reply.to)}` } : late),
    };
  };

  /** Takes a request that a client begins. Returns the function that takes its failure. */
  takeClientCall(client: string | undefined, to: string, body: Body, atMs: number): (failure: CallFailure) => void {
    const from = client === undefined ? programPath : clientPath(client);
    const attempt = this.#addCall(from, { type: 'ask', to, body }, atMs);
    this.#clientCalls.set(body, attempt);
    return (failure) => {
      attempt.failure = failure;
    };
  }

  performed(path: string, effect: Effect, nowMs: MonotonicMs): void {
    const sent = this.#lastBody;
    this.#lastBody = undefined;
    if (effect.type === 'cancelAsk') this.#callers.close(path, effect.id);
    if ((effect.type !== 'ask' && effect.type !== 'send' && effect.type !== 'subscribe') || !isUser(path)) return;
    const attempt = this.#clientCalls.get(effect.body) ?? this.#addCall(path, effect, nowMs);
    this.#clientCalls.delete(effect.body);
    if (sent === effect.body) attempt.number = this.#messages.length;
    if (effect.type === 'ask') this.#callers.follow(attempt, path, effect.id);
  }

  override sends(message: SentMessage, planned: Disturbance): Disturbance {
    const decided = super.sends(message, planned);
    const { number, atMs, thread, peer, to, envelope } = message;
    const query = this.#requestOf(message);
    const { type, parts: unredacted, reason, leadsTerm } = this.#describe(message, query?.body ?? null);
    const parts = this.#secrets.take(message, unredacted);
    if (query !== null && hadNoEffect(envelope)) this.#forgetAttempt(query);
    if (query !== null && isStore(message.from)) this.#versions.takeResponse(number, envelope, query.body);
    const repeats = parts[0]?.type === 'write' ? this.#addAttempt(message) : undefined;
    const client = this.clientOf(message);
    const from = client === undefined ? message.from : clientPath(client);
    const traffic = trafficOf(envelope);
    // The connections between two pods do not wait for each other.
    const lateMs = traffic === undefined ? this.#lateness.of(message, decided) : decided.delayMs;
    const isItem = envelope[0] === operation.item;
    const own = namesOf(parts);
    // A reply concerns what the request named.
    const names = [...new Set(query === null || isItem ? own : [...query.names, ...own])];
    const fault = decided.copies === 0 ? 'lost' : decided.delayMs > 0 ? 'late' : null;
    const { identity, body } = contentsOf(thread, peer, envelope) ?? {};
    this.#lastBody = body;
    const line = this.#lineOf(body as object);
    const heldMs = this.#heldMs.get(body as object);
    this.#heldMs.delete(body as object);
    if (query !== null && !isItem) this.#replies.set(query.body, number);
    this.#messages.push({
      number,
      atMs,
      from,
      to: query?.from ?? to,
      type,
      names,
      parts,
      cause: this.#causeOf(message.from, names),
      ...(query === null ? {} : isItem ? { watch: query.number } : { answers: query.number }),
      ...(fault === null ? {} : { fault }),
      ...(fault === 'lost' && { lostTo: faultOfLoss(planned) }),
      ...(decided.copies > 1 && { isDuplicated: true }),
      ...(lateMs === 0 ? {} : { lateMs }),
      ...(repeats === undefined ? {} : { repeats }),
      ...(query !== null && atMs + lateMs > query.deadlineMs ? { isOverdue: true } : {}),
      ...(traffic && { traffic: traffic.type }),
      ...(traffic?.connection && { connection: traffic.connection }),
      ...(traffic?.isOfApi && { isOfApi: true }),
      ...(traffic?.name && { requestName: traffic.name }),
      ...(traffic?.blockers && { blockers: traffic.blockers }),
      ...(traffic?.isHeld && { heldUntilMs: null }),
      ...(reason === undefined ? {} : { reason }),
      ...(line === undefined ? {} : { line }),
      ...(heldMs === undefined ? {} : { issuedMs: atMs - heldMs }),
    });
    if (envelope[0] === operation.ask || envelope[0] === operation.subscribe) {
      const deadlineMs = envelope[0] === operation.ask ? atMs + envelope[5] : Infinity;
      const asked = { number, from, to, names, body: envelope[6], deadlineMs };
      this.#asked.set(`${thread} ${envelope[0]} ${envelope[4]}`, asked);
    }
    if (leadsTerm !== undefined && leadsTerm > (this.#terms.get(from) ?? 0)) {
      this.#terms.set(from, leadsTerm);
      this.#events.push({ after: number - 1, atMs, about: from, text: `leads the store in term ${leadsTerm}` });
    }
    if (traffic !== undefined) this.#numbers.set(body as object, number);
    else if (identity !== undefined)
      for (let copy = 0; copy < decided.copies; copy += 1) addTo(this.#onTheirWay, identity, number);
    return decided;
  }

  override arrived(thread: string, peer: string, messages: readonly OwnedEnvelope[]): void {
    for (const { envelope } of messages) {
      const { identity = '', body } = contentsOf(peer, thread, envelope) ?? {};
      const numbers = this.#onTheirWay.get(identity);
      const number = numbers?.shift();
      if (numbers?.length === 0) this.#onTheirWay.delete(identity);
      if (number !== undefined && typeof body === 'object' && body !== null) this.#numbers.set(body, number);
    }
  }

  override handles(path: string, input: InputBody, nowMs: MonotonicMs): void {
    this.#callers.take(path, input, nowMs);
    if (input.type === 'started' && isUser(path))
      this.#starts.push({ after: this.#messages.length, atMs: nowMs, about: path, text: 'started' });
    // An event of a disk continues the work on an earlier message. Timers and the program begin something new.
    if (input.type === 'timer' || (input.type === 'io' && input.port === programPort)) this.#handled.delete(path);
    const body = 'body' in input ? (input.body as unknown) : null;
    const number = typeof body === 'object' && body !== null ? this.#numbers.get(body) : undefined;
    this.#handling.set(path, number);
    if (number === undefined) return;
    this.#handled.set(path, number);
    const message = this.#messages[number - 1];
    if (message?.heldUntilMs === null) this.#messages[number - 1] = { ...message, heldUntilMs: nowMs };
    for (const name of this.#messages[number - 1]?.names ?? []) this.#handled.set(`${path} ${name}`, number);
  }

  override latencyMs(from: string, to: string, nowMs: MonotonicMs, drawnMs: number): number {
    const delayMs = super.latencyMs(from, to, nowMs, drawnMs);
    addTo(this.delays, `${from} ${to}`, [nowMs, delayMs]);
    return delayMs;
  }

  override turnDelayMs(thread: string, nowMs: MonotonicMs, drawnMs: number): number {
    const delayMs = super.turnDelayMs(thread, nowMs, drawnMs);
    addTo(this.delays, thread, [nowMs, delayMs]);
    return delayMs;
  }

  #describe(message: Pick<SentMessage, 'from' | 'to' | 'envelope'>, asked: Body | null): Description {
    const traffic = trafficOf(message.envelope);
    if (traffic !== undefined) {
      const kind = withoutNumbers(
        `${message.from} ${traffic.head} ${asked instanceof TrafficBody && asked.traffic.head}`,
      );
      return ofTraffic(traffic, (tree, pinned) => this.#abridger.lineOf(kind, tree, pinned));
    }
    return describe(message, asked, (type, encoded) => {
      const payload = this.#decode(encoded, (path) => new ActorName(path));
      return ofPayload(type, payload, (tree) => this.#abridger.lineOf(`${type} ${asked?.type}`, tree));
    });
  }

  #addCall(from: string, { type: verb, to, body }: CallEffect, atMs: number): Attempt {
    const line = this.#lineOf(body);
    const known = {
      number: this.#messages.length,
      atMs,
      from,
      to,
      cause: this.#causeOf(from, []),
      ...(line && { line }),
    };
    const unsent = (): RunMessage => {
      const envelope: Envelope =
        verb === 'send' ? [operation.tell, to, from, 0, body] : [operation[verb], to, from, 0, 0, 0, body];
      const { type, parts } = this.#describe({ from, to, envelope }, null);
      return { type, parts, names: namesOf(parts), fault: 'lost', isUnsent: true, ...known };
    };
    return this.#callers.add({ unsent });
  }

  /** An actor can handle several messages in a turn. The one about the same key or object is the cause. */
  #causeOf(from: string, names: readonly string[]): number {
    for (const name of names) {
      const number = this.#handled.get(`${from} ${name}`);
      if (number !== undefined) return number;
    }
    return this.#handled.get(from) ?? 0;
  }

  /** Returns the request to which a reply or an item belongs, or null. */
  #requestOf({ peer, envelope }: SentMessage): Query | null {
    if (envelope[0] === operation.item) return this.#asked.get(`${peer} ${operation.subscribe} ${envelope[1]}`) ?? null;
    if (envelope[0] !== operation.reply && envelope[0] !== operation.askFailed) return null;
    const id = `${peer} ${operation.ask} ${envelope[1]}`;
    const query = this.#asked.get(id) ?? null;
    this.#asked.delete(id);
    return query;
  }

  /** Takes a write. Returns the last earlier attempt at it that may have taken effect. */
  #addAttempt({ number, envelope }: SentMessage): number | undefined {
    const request = envelope[0] === operation.ask ? apiRequestIn(envelope[1], envelope[6]) : null;
    if (request === null) return undefined;
    const first = firstAttemptOf(request);
    const earlier = this.#attempts.get(first) ?? [];
    this.#attempts.set(first, [...earlier, number]);
    return earlier.at(-1);
  }

  #forgetAttempt({ number, to, body }: Query): void {
    const request = apiRequestIn(to, body);
    if (request === null) return;
    const first = firstAttemptOf(request);
    this.#attempts.set(first, this.#attempts.get(first)?.filter((each) => each !== number) ?? []);
  }
}

function namesOf(parts: readonly Part[]): readonly string[] {
  return parts.flatMap(({ name, related }) => (name === '' ? [] : [name, ...related]));
}

function hadNoEffect(reply: Envelope): boolean {
  if (reply[0] === operation.askFailed) return sendFailures[reply[2]].definite;
  return reply[0] === operation.reply && notDone.has((reply[2] as ApiResponse | null)?.status ?? 0);
}

/** Returns a string that is the same when a message is sent and when it arrives. Null for messages between hosts. */
function contentsOf(from: string, to: string, envelope: Envelope): { identity: string; body: unknown } | null {
  const way = `${from} ${to} ${envelope[0]}`;
  switch (envelope[0]) {
    case operation.tell:
      return { identity: `${way} ${envelope[1]} ${envelope[2]} ${fingerprintOf(envelope[4])}`, body: envelope[4] };
    case operation.ask:
    case operation.subscribe:
      return { identity: `${way} ${envelope[4]}`, body: envelope[6] };
    case operation.reply:
      return { identity: `${way} ${envelope[1]}`, body: envelope[2] };
    case operation.item:
      return { identity: `${way} ${envelope[1]} ${envelope[2]}`, body: envelope[3] };
    default:
      return null;
  }
}

/** Distinguishes messages that can be lost or overtake each other. */
function fingerprintOf({ type, message }: Body): string {
  const { message: inner } = (message ?? {}) as { readonly message?: Readonly<Record<string, unknown>> };
  if (!inner) return type;
  const { type: kind, term, index, previousIndex, commit, readContext, entries } = inner;
  const count = Array.isArray(entries) ? entries.length : 0;
  return `${type} ${[kind, term, index, previousIndex, commit, readContext, count].join(' ')}`;
}
