/**
 * All links of one host: the paths at the other ends, the messages that wait to be sent, and the faults of links. Every
 * message of an actor goes through `send`, even to an actor of the same thread. So all messages can be observed and
 * disturbed here.
 */
import { must } from '../../base/assert.ts';
import type { MonotonicMs } from '../../base/brand.ts';
import { TimerQueue } from '../../base/timer-queue.ts';
import type { Overflow } from '../actor/effect.ts';
import { type Envelope, isControl, operation } from './envelope.ts';
import type { FaultPlane } from './faults.ts';
import type { HostInspector } from './inspector.ts';
import type { InboundLink } from './mailbox.ts';
import { type Offer, OutboundLink, type Parcel } from './outbound-link.ts';
import { type Batch, copying, encoding, type Packing } from './packing.ts';

/** `bounded` is for replies and stream items, which wait for credit. Tells and asks have an overflow policy. */
export type Handling = 'control' | 'bounded' | Overflow;

interface Delayed {
  readonly peer: string;
  /**
   * The link of a delayed message. The message is dropped if the link is replaced, because its ask number has another
   * meaning on the next link. Null for a tell, which is addressed to a path.
   */
  readonly link: OutboundLink | null;
  readonly parcel: Parcel;
  readonly handling: Handling;
}

/** Both halves of the open link to one thread. */
interface Link {
  readonly outbound: OutboundLink;
  readonly inbound: InboundLink;
}

/** Is called with each message that is sent. */
export type Observe = (from: string, to: string, envelope: Envelope, bytes: number) => void;

/** The number of consumed messages after which the window of a link is refilled. */
const refillMessages = 1_024;
const refillBytes = 1024 * 1024;

export class Transport {
  readonly thread: string;
  observe: Observe | null = null;
  /** Only in simulation. */
  inspector: HostInspector | null = null;
  readonly #faults: FaultPlane;
  readonly #ownPacking: Packing = copying();
  readonly #othersPacking: Packing;
  readonly #links = new Map<string, Link>();
  /** The links to other threads, in the order of #links. Each turn iterates over them. */
  #others: readonly Link[] = [];
  readonly #routes = new Map<string, string>();
  readonly #delayed = new TimerQueue<Delayed>();
  /** The last item that the current effects have sent. */
  #lastItem: { readonly peer: string; readonly body: unknown; readonly parcel: Parcel } | null = null;
  /** The time at which the last delayed message of a pair is sent. Later messages of the pair wait for it. */
  readonly #releaseAtMs = new Map<string, MonotonicMs>();

  constructor(thread: string, faults: FaultPlane, sharesHeap: boolean) {
    this.thread = thread;
    this.#faults = faults;
    this.#othersPacking = sharesHeap ? this.#ownPacking : encoding;
    this.connect(thread, []);
  }

  /** Opens the link to a thread with the actors at `paths`. Drops an earlier link and its waiting messages. */
  connect(peer: string, paths: readonly string[]): void {
    this.#links.set(peer, { outbound: new OutboundLink(), inbound: { peer, messages: 0, bytes: 0 } });
    for (const path of paths) this.#routes.set(path, peer);
    this.#linksChanged();
  }

  disconnect(peer: string): void {
    this.#links.delete(peer);
    this.#linksChanged();
  }

  isConnected(peer: string): boolean {
    return this.#links.has(peer);
  }

  peers(): readonly string[] {
    return [...this.#links.keys()].filter((peer) => peer !== this.thread);
  }

  /** Returns the thread of `path`, or undefined if no open link leads there. */
  routeOf(path: string): string | undefined {
    const peer = this.#routes.get(path);
    return peer !== undefined && this.#links.has(peer) ? peer : undefined;
  }

  /** Packs and sends one envelope. Fault rules refer to `from` and `to`, which are paths or threads. */
  send(peer: string, from: string, to: string, envelope: Envelope, overflow: Overflow, nowMs: MonotonicMs): Offer {
    const behindMs = this.#releaseAtMs.size === 0 ? 0 : (this.#releaseAtMs.get(pairOf(from, to)) ?? 0);
    const onLink = this.#faults.judge(from, to, envelope[0] === operation.tell);
    const lagMs = this.#faults.lags.delayMs(from, peer, envelope, nowMs, Math.max(onLink.delayMs, behindMs - nowMs));
    const planned = lagMs === null ? onLink : { copies: onLink.copies, delayMs: lagMs, reorder: true };
    const { copies, delayMs, reorder } = this.inspector?.sends(peer, from, to, envelope, planned) ?? planned;
    const isLate = delayMs > 0 || behindMs > nowMs;
    const packing = peer === this.thread ? this.#ownPacking : this.#othersPacking;
    const parcel = copies === 1 && !isLate ? this.#pack(packing, peer, envelope) : packing.packToKeep(envelope);
    this.observe?.(from, to, envelope, parcel.length);
    if (copies === 0) return 'lost';
    const handling = handlingOf(envelope, overflow);
    const twin = copies === 2 ? packing.packToKeep(envelope) : null;
    if (isLate) {
      const atMs = (reorder ? nowMs + delayMs : Math.max(nowMs + delayMs, behindMs)) as MonotonicMs;
      if (!reorder) this.#releaseAtMs.set(pairOf(from, to), atMs);
      const link = envelope[0] === operation.tell ? null : (this.#links.get(peer)?.outbound ?? null);
      if (twin !== null) this.#delayed.add(atMs, { peer, link, parcel: twin, handling });
      this.#delayed.add(atMs, { peer, link, parcel, handling });
      return 'taken';
    }
    if (twin !== null) this.#hand(peer, twin, handling);
    return this.#hand(peer, parcel, handling);
  }

  /**
   * Must be called before the effects of a step are carried out. The body of a stream item can change between two
   * steps, but not while the effects of one step are carried out.
   */
  beginEffects(): void {
    this.#lastItem = null;
  }

  /** Sends the delayed messages that are due. */
  release(nowMs: MonotonicMs): void {
    for (let due = this.#delayed.takeDue(nowMs); due !== undefined; due = this.#delayed.takeDue(nowMs)) {
      if (due.link === null || due.link === this.#links.get(due.peer)?.outbound)
        this.#hand(due.peer, due.parcel, due.handling);
    }
    // Clearing a map allocates a new table, even if the map is empty.
    if (this.#releaseAtMs.size > 0 && this.#delayed.length === 0) this.#releaseAtMs.clear();
  }

  nextReleaseAtMs(): MonotonicMs | undefined {
    return this.#delayed.nextAtMs();
  }

  /** Returns the receiving half of the open link to `peer`. Inputs refer to it until they are consumed. */
  inbound(peer: string): InboundLink | undefined {
    return this.#links.get(peer)?.inbound;
  }

  peerConsumed(peer: string, messages: number, bytes: number): void {
    this.#links.get(peer)?.outbound.consumed(messages, bytes);
  }

  /** Returns whether there are messages between actors of this host. */
  hasLocal(): boolean {
    return must(this.#links.get(this.thread), 'the own link').outbound.hasBatch();
  }

  /** Returns and clears the messages between actors of this host, or null if there are none. */
  takeLocal(): Batch | null {
    return takeBatch(must(this.#links.get(this.thread), 'the own link'), true, this.#ownPacking);
  }

  /** Passes the batch for each thread to `post`. */
  flush(post: (peer: string, batch: Batch) => void): void {
    for (const link of this.#others) {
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

  #linksChanged(): void {
    this.#others = [...this.#links.values()].filter(({ inbound }) => inbound.peer !== this.thread);
  }

  #hand(peer: string, parcel: Parcel, handling: Handling): Offer {
    const link = this.#links.get(peer)?.outbound;
    if (link === undefined) return 'taken';
    if (handling === 'control') link.addControl(parcel);
    else if (handling === 'bounded') link.addBounded(parcel);
    else return link.offer(parcel, handling);
    return 'taken';
  }
}

/**
 * Returns everything that can be sent over a link now. Includes a refill of its window if one is due, or if there are
 * other messages anyway.
 */
function takeBatch({ outbound, inbound }: Link, refillAlways: boolean, packing: Packing): Batch | null {
  const isDue = inbound.messages >= refillMessages || inbound.bytes >= refillBytes;
  if (inbound.messages > 0 && (isDue || refillAlways || outbound.hasBatch())) {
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

function handlingOf(envelope: Envelope, overflow: Overflow): Handling {
  if (isControl(envelope)) return 'control';
  if (envelope[0] === operation.tell || envelope[0] === operation.ask || envelope[0] === operation.subscribe)
    return overflow;
  return 'bounded';
}
