/**
 * The links from one thread to the others, which are its peers: the paths of the actors at the other ends, the messages
 * that wait to be sent, and the faults of links. Every message of an actor goes through `send`, even to an actor of the
 * same thread. So all messages can be observed and disturbed here.
 */
import { assert, must } from '../../../base/assert.ts';
import type { MonotonicMs } from '../../../base/brand.ts';
import { TimerQueue } from '../../../base/timer-queue.ts';
import type { Overflow } from '../../actor/effect.ts';
import { type FaultPlane, undisturbed } from '../faults/link-faults.ts';
import type { HostWorld } from '../host-world.ts';
import type { HostInspector } from '../inspector.ts';
import type { OwnedEnvelope } from './codec.ts';
import type { DeadLetter, DeadLetters } from './dead-letters.ts';
import type { DirectoryView } from './directory.ts';
import { type Envelope, isControl, isOrderedStatus, operation } from './envelope.ts';
import { type InboundLink, isRefillDue } from './mailbox.ts';
import { type Offer, OutboundLink, type Parcel } from './outbound-link.ts';
import { type Batch, copying, encoding, type Packing } from './packing.ts';

/** `bounded` is for replies and stream items, which wait for credit. Tells and asks have an overflow policy. */
export type Handling = 'control' | 'bounded' | Overflow;

interface Delayed {
  readonly peer: string;
  readonly from: string;
  /**
   * The link of a delayed message. The message is dropped if the link is replaced, because its ask number has another
   * meaning on the next link. Null for a tell, which is addressed to a path.
   */
  readonly link: OutboundLink | null;
  readonly parcel: Parcel;
  readonly handling: Handling;
  /** For a tell: the description to report if it becomes a dead letter. */
  readonly letter: Omit<DeadLetter, 'reason'> | null;
  /** An item of a lagging stream is still inside of its server, and dies with it. */
  readonly isLagging: boolean;
}

/** A delayed message whose sender has died. */
export interface InFlightMessage extends OwnedEnvelope {
  /** The thread of the receiver, and the path of the sender. */
  readonly peer: string;
  readonly from: string;
  /** The rest of its delay. */
  readonly delayMs: number;
}

/** Both halves of the link to one thread. */
interface Link {
  readonly outbound: OutboundLink;
  readonly inbound: InboundLink;
  /** Counts the links of a host in the order of their opening. */
  readonly number: number;
  isMarked: boolean;
  /** False while its thread is starting. Messages wait in the link until then. */
  isOpen: boolean;
}

/** Is called with each message that is sent. */
export type Observe = (from: string, to: string, envelope: Envelope, bytes: number) => void;

interface Router {
  routeOf(path: string): string | undefined;
}

export class Transport {
  readonly thread: string;
  observe: Observe | null = null;
  /** Only in simulation. */
  inspector: HostInspector | null = null;
  readonly #deadLetters: DeadLetters;
  readonly #faults: FaultPlane;
  readonly #ownPacking: Packing = copying();
  readonly #othersPacking: Packing;
  readonly #links = new Map<string, Link>();
  readonly #own: Link;
  #lastLink = 0;
  /** The links to other threads that may have something to send. A host can have thousands of idle ones. */
  #marked: Link[] = [];
  readonly #directory: DirectoryView;
  readonly #routes = new Map<string, string>();
  readonly #delayed = new TimerQueue<Delayed>();
  /** The last item that the current effects have sent. */
  #lastItem: { readonly peer: string; readonly body: unknown; readonly parcel: Parcel } | null = null;
  /** The time at which the last delayed message of a pair is sent. Later messages of the pair wait for it. */
  readonly #releaseAtMs = new Map<string, MonotonicMs>();

  constructor(
    thread: string,
    deadLetters: DeadLetters,
    faults: FaultPlane,
    { sharesHeap, directory }: Pick<HostWorld, 'sharesHeap' | 'directory'>,
  ) {
    this.thread = thread;
    this.#deadLetters = deadLetters;
    this.#faults = faults;
    this.#directory = directory;
    this.#othersPacking = sharesHeap ? this.#ownPacking : encoding;
    this.connect(thread, []);
    this.#own = must(this.#links.get(thread), 'the own link');
  }

  /** Opens the link to a thread with the actors at `paths`. Drops an earlier open link and its waiting messages. */
  connect(peer: string, paths: readonly string[]): void {
    if (this.isConnected(peer)) this.disconnect(peer);
    const link = this.#linkTo(peer);
    link.isOpen = true;
    if (link.outbound.hasBatch()) this.#markForFlush(link);
    for (const path of paths) this.#routes.set(path, peer);
  }

  /** Lets messages to a thread wait until it is connected. */
  expect(peer: string): void {
    this.#linkTo(peer);
  }

  isExpected(peer: string): boolean {
    return this.#links.get(peer)?.isOpen === false;
  }

  /** Returns whether a thread of spawned actors has crashed, and waits for its restart. */
  isRestarting(peer: string): boolean {
    return !this.isConnected(peer) && this.#directory.isSupervised(peer);
  }

  disconnect(peer: string): void {
    this.#links.delete(peer);
  }

  isConnected(peer: string): boolean {
    return this.#links.get(peer)?.isOpen === true;
  }

  /** Returns the other threads that are connected, or for whose start messages are waiting. */
  peers(): readonly string[] {
    const used = [...this.#links].filter(([, link]) => link !== this.#own && (link.isOpen || link.outbound.hasBatch()));
    return used.map(([peer]) => peer);
  }

  /** Returns the thread of `path`, or undefined if no link leads there. It can be starting or restarting. */
  routeOf(path: string): string | undefined {
    const peer = this.#routes.get(path) ?? this.#directory.threadOf(path);
    if (peer === undefined || this.isConnected(peer)) return peer;
    if (this.#directory.placementOf(path) === undefined && !this.isRestarting(peer)) return undefined;
    this.expect(peer);
    return peer;
  }

  /** Packs and sends one envelope. Fault rules refer to `from` and `to`, which are paths or threads. */
  send(
    peer: string,
    from: string,
    to: string,
    envelope: Envelope,
    overflow: Overflow,
    nowMs: MonotonicMs,
    isExempt = false,
  ): Offer {
    const behindMs =
      this.#releaseAtMs.size === 0 ? 0 : this.#behindMs(pairOf(from, isOrderedStatus(envelope) ? anyOn(peer) : to));
    const onLink = isExempt ? undisturbed : this.#faults.judge(from, to, envelope[0] === operation.tell);
    const lagMs = this.#faults.lags.delayMs(from, peer, envelope, nowMs, Math.max(onLink.delayMs, behindMs - nowMs));
    const planned = lagMs === null ? onLink : { copies: onLink.copies, delayMs: lagMs, reorder: true };
    const { copies, delayMs, reorder } = this.inspector?.sends(peer, from, to, envelope, planned) ?? planned;
    const isLate = delayMs > 0 || behindMs > 0;
    const packing = peer === this.thread ? this.#ownPacking : this.#othersPacking;
    const parcel = copies === 1 && !isLate ? this.#pack(packing, peer, envelope) : packing.packToKeep(envelope);
    this.observe?.(from, to, envelope, parcel.length);
    if (copies === 0) return 'lost';
    const handling = handlingOf(envelope, overflow);
    const duplicate = copies === 2 ? packing.packToKeep(envelope) : null;
    if (isLate) {
      const atMs = (reorder ? nowMs + delayMs : Math.max(nowMs + delayMs, behindMs)) as MonotonicMs;
      if (!reorder) {
        this.#releaseAtMs.set(pairOf(from, to), atMs);
        const toThread = pairOf(from, anyOn(peer));
        if (atMs > this.#behindMs(toThread)) this.#releaseAtMs.set(toThread, atMs);
      }
      const letter = envelope[0] === operation.tell ? { from, to, type: envelope[4].type } : null;
      const link = letter === null ? (this.#links.get(peer)?.outbound ?? null) : null;
      const delayed = { peer, from, link, parcel, handling, letter, isLagging: lagMs !== null };
      if (duplicate !== null) this.#delayed.add(atMs, { ...delayed, parcel: duplicate, letter: null });
      this.#delayed.add(atMs, delayed);
      return 'taken';
    }
    if (duplicate !== null) this.#enqueue(peer, duplicate, handling);
    return this.#enqueue(peer, parcel, handling);
  }

  /** Sends an envelope that no fault affects and no observer sees, for the hosts themselves. */
  pass(peer: string, envelope: Envelope): void {
    const packing = peer === this.thread ? this.#ownPacking : this.#othersPacking;
    this.#lastItem = null;
    this.#enqueue(peer, packing.pack(envelope), isControl(envelope) ? 'control' : 'bounded');
  }

  /** Returns whether a fault drops all messages from one end to the other. */
  isCut(from: string, to: string): boolean {
    return this.#faults.isCut(from, to);
  }

  /**
   * Must be called before the effects of a step are carried out. The body of a stream item can change between two
   * steps, but not while the effects of one step are carried out.
   */
  beginEffects(): void {
    this.#lastItem = null;
  }

  /** Sends the delayed messages that are due. */
  release(nowMs: MonotonicMs, router: Router): void {
    for (let due = this.#delayed.takeDue(nowMs); due !== undefined; due = this.#delayed.takeDue(nowMs)) {
      const { peer, link, parcel, handling, letter } = due;
      // The thread of a stopped actor is removed, and would take the tell along.
      if (letter !== null && router.routeOf(letter.to) !== peer)
        this.#deadLetters.add({ reason: 'noRoute', ...letter });
      else if (link !== null && link !== this.#links.get(peer)?.outbound) continue;
      else if (this.#enqueue(peer, parcel, handling) === 'rejected' && letter !== null)
        this.#deadLetters.add({ reason: 'mailboxFull', ...letter });
    }
    // Clearing a map allocates a new table, even if the map is empty.
    if (this.#releaseAtMs.size > 0 && this.#delayed.length === 0) this.#releaseAtMs.clear();
  }

  /** Removes the delayed messages of a simulated thread that has died. Returns those that can still arrive. */
  takeInFlight(nowMs: MonotonicMs): readonly InFlightMessage[] {
    assert(this.#othersPacking === this.#ownPacking, 'only messages in a shared heap outlive their thread');
    const messages: InFlightMessage[] = [];
    for (let atMs = this.#delayed.nextAtMs(); atMs !== undefined; atMs = this.#delayed.nextAtMs()) {
      const { peer, from, link, parcel, isLagging } = must(this.#delayed.takeDue(atMs), 'a delayed message');
      if (isLagging) continue;
      const { envelope, length } = parcel as OwnedEnvelope;
      const isDeliverable = envelope[0] === operation.tell || link === this.#links.get(peer)?.outbound;
      if (isDeliverable && peer !== this.thread) messages.push({ peer, from, envelope, length, delayMs: atMs - nowMs });
    }
    return messages;
  }

  nextReleaseAtMs(): MonotonicMs | undefined {
    return this.#delayed.nextAtMs();
  }

  /** Returns the receiving half of the open link to `peer`. Inputs refer to it until they are consumed. */
  inbound(peer: string): InboundLink | undefined {
    return this.#links.get(peer)?.inbound;
  }

  peerConsumed(peer: string, messages: number, bytes: number): void {
    const link = this.#links.get(peer);
    if (link === undefined) return;
    link.outbound.consumed(messages, bytes);
    if (link.outbound.hasBatch()) this.#markForFlush(link);
  }

  /** Sends the messages that wait for credit, because this thread is about to end. */
  sendWaiting(): void {
    for (const link of this.#links.values()) {
      link.outbound.sendWaiting();
      if (link.outbound.hasBatch()) this.#markForFlush(link);
    }
  }

  /** Returns whether there are messages between actors of this host. */
  hasLocal(): boolean {
    return this.#own.outbound.hasBatch();
  }

  /** Returns and clears the messages between actors of this host, or null if there are none. */
  takeLocal(): Batch | null {
    return takeBatch(this.#own, true, this.#ownPacking);
  }

  /** Passes the batch for each thread to `post`, in the order in which the links were opened. */
  flush(post: (peer: string, batch: Batch) => void): void {
    const marked = this.#marked;
    if (marked.length === 0) return;
    this.#marked = [];
    if (marked.length > 1) marked.sort((left, right) => left.number - right.number);
    for (const link of marked) {
      link.isMarked = false;
      if (this.#links.get(link.inbound.peer) !== link) continue;
      const batch = takeBatch(link, false, this.#othersPacking);
      if (batch !== null) post(link.inbound.peer, batch);
    }
  }

  /**
   * Packs an envelope that is sent at once. If an actor emits the same item on several streams to one thread, its bytes
   * are sent once.
   */
  #pack(packing: Packing, peer: string, envelope: Envelope): Parcel {
    if (envelope[0] !== operation.item) return packing.pack(envelope);
    const body = envelope[3];
    const last = this.#lastItem;
    if (last?.peer === peer && last.body === body && this.#links.get(peer)?.outbound.mayGo() === true)
      return packing.packRepeated(envelope, last.parcel);
    const parcel = packing.pack(envelope);
    this.#lastItem = { peer, body, parcel };
    return parcel;
  }

  /** Returns when the last delayed message of a pair is due, or 0 if it has been sent. It can be overdue. */
  #behindMs(pair: string): number {
    const atMs = this.#releaseAtMs.get(pair) ?? 0;
    return atMs >= (this.#delayed.nextAtMs() ?? Infinity) ? atMs : 0;
  }

  #linkTo(peer: string): Link {
    const known = this.#links.get(peer);
    if (known !== undefined) return known;
    this.#lastLink += 1;
    const inbound = { peer, messages: 0, bytes: 0, onRefillDue: () => this.#markForFlush(link) };
    const link: Link = {
      outbound: new OutboundLink(),
      inbound,
      number: this.#lastLink,
      isMarked: false,
      isOpen: false,
    };
    this.#links.set(peer, link);
    return link;
  }

  #markForFlush(link: Link): void {
    if (link.isMarked || !link.isOpen || link === this.#own) return;
    link.isMarked = true;
    this.#marked.push(link);
  }

  #enqueue(peer: string, parcel: Parcel, handling: Handling): Offer {
    const link = this.#links.get(peer);
    if (link === undefined) return 'taken';
    this.#markForFlush(link);
    const { outbound } = link;
    if (handling === 'control') outbound.addControl(parcel);
    else if (handling === 'bounded') outbound.addBounded(parcel);
    else return outbound.offer(parcel, handling);
    return 'taken';
  }
}

/**
 * Returns everything that can be sent over a link now. Includes a refill of its window if one is due, or if there are
 * other messages anyway.
 */
function takeBatch({ outbound, inbound }: Link, refillAlways: boolean, packing: Packing): Batch | null {
  const canPiggyback = inbound.messages >= packing.refillFrom && (refillAlways || outbound.hasBatch());
  if (canPiggyback || isRefillDue(inbound)) {
    outbound.addControl(packing.pack([operation.consumed, inbound.messages, inbound.bytes]));
    inbound.messages = 0;
    inbound.bytes = 0;
  }
  const parcels = outbound.takeBatch();
  return parcels === null ? null : packing.join(parcels);
}

function pairOf(from: string, to: string): string {
  return `${from} ${to}`;
}

/** A status goes to a thread, so it stays behind the delayed messages to all actors there. */
function anyOn(peer: string): string {
  return `* ${peer}`;
}

function handlingOf(envelope: Envelope, overflow: Overflow): Handling {
  if (isControl(envelope)) return 'control';
  if (envelope[0] === operation.tell || envelope[0] === operation.ask || envelope[0] === operation.subscribe)
    return overflow;
  return 'bounded';
}
