/**
 * The sending half of a simulated TCP connection (tcp-socket.ts): it keeps each segment until the peer has acknowledged
 * it, and retransmits with exponential backoff (RFC 6298). Nothing tells it that a partition has healed. So after an
 * outage, the bytes wait for the next timeout, which can be as far away as the outage was long.
 *
 * An acknowledgement takes no time, and the timer only starts once a loss is known. A healthy link thus costs one event
 * for each segment.
 */
import { assert } from '../../../base/assert.ts';
import { backoffMs } from '../../../base/backoff.ts';
import type { SocketEventBody } from '../../../kubernetes/ports/simulated-pods.ts';
import { retransmissionMaxMs, retransmissionMinMs } from '../../../node/network/packet-times.ts';
import type { Network, NetworkHost } from './network.ts';

export interface Segment {
  /** Counts segments, not bytes. */
  readonly sequence: number;
  readonly event: SocketEventBody;
  /** Is called when the peer takes it. */
  readonly arrived: (() => void) | undefined;
  /** The delay that a fault adds to its next transmission. */
  delayMs: number;
}

export interface SenderEvents {
  /** Hands a segment to the peer's address. Returns whether the sender gets an acknowledgement for it. */
  readonly arrive: (segment: Segment) => boolean;
  readonly timedOut: () => void;
}

/** net.ipv4.tcp_retries2, which makes 924.6 seconds. */
const retriesMax = 15;
/** net.ipv4.tcp_orphan_retries, which makes 102.2 seconds. */
const orphanRetriesMax = 8;
/** Keeps the order of two segments in spite of rounding. */
const gapMs = 1e-6;

export class TcpSender {
  /** Set when the process has closed the socket. The kernel goes on sending, but gives up sooner. */
  isOrphan = false;
  /** Unless it is 0, this limits the time without an acknowledgement, in place of the number of retries. */
  userTimeoutMs = 0;
  readonly #network: Network;
  readonly #from: NetworkHost;
  readonly #to: NetworkHost;
  readonly #events: SenderEvents;
  readonly #unacknowledged: Segment[] = [];
  #nextSequence = 0;
  /** The timeouts since the last acknowledgement. After the first, only the oldest segment is sent. */
  #retries = 0;
  /** Identifies the running timer, because a scheduled event cannot be withdrawn. */
  #timer: object | null = null;
  #firstLossMs = 0;
  #lastArrivalMs = 0;

  constructor(network: Network, from: NetworkHost, to: NetworkHost, events: SenderEvents) {
    this.#network = network;
    this.#from = from;
    this.#to = to;
    this.#events = events;
  }

  /** Whether a segment or its acknowledgement has been lost, and is still missing. */
  get isRetransmitting(): boolean {
    return this.#timer !== null;
  }

  /** Whether a segment that is sent now will need a retransmission. */
  get isBlocked(): boolean {
    const network = this.#network;
    return this.#retries > 0 || network.isCut(this.#from, this.#to) || network.receiverFor(this.#to) === undefined;
  }

  send(event: SocketEventBody, delayMs = 0, arrived?: () => void): void {
    const segment = { sequence: this.#nextSequence, event, delayMs, arrived };
    this.#nextSequence += 1;
    this.#unacknowledged.push(segment);
    if (this.#retries === 0) this.#transmit(segment);
  }

  /** Sends a reset behind the segments in flight. It is never retransmitted. */
  sendReset(onArrival: () => void): void {
    this.#travel(0, onArrival);
  }

  /** Forgets what has not been acknowledged. The segments in flight still arrive. */
  discard(): void {
    this.#unacknowledged.length = 0;
    this.#retries = 0;
    this.#timer = null;
  }

  #transmit(segment: Segment): void {
    const sentMs = this.#network.world.nowMs();
    const arrive = (): void =>
      this.#events.arrive(segment) ? this.#acknowledge(segment.sequence) : this.#noteLoss(segment, sentMs);
    if (this.#travel(segment.delayMs, arrive)) segment.delayMs = 0;
    else this.#noteLoss(segment, sentMs);
  }

  /** Returns false if the segment is lost. */
  #travel(delayMs: number, onArrival: () => void): boolean {
    const { nowMs, schedule } = this.#network.world;
    const travelMs = this.#network.travelMs(this.#from, this.#to);
    if (travelMs === null) return false;
    this.#lastArrivalMs = Math.max(this.#lastArrivalMs + gapMs, nowMs() + travelMs + delayMs);
    schedule(this.#lastArrivalMs - nowMs(), onArrival);
    return true;
  }

  /** An acknowledgement also covers all earlier segments. */
  #acknowledge(sequence: number): void {
    assert(sequence < this.#nextSequence, 'only a sent segment is acknowledged', { sequence });
    const count = this.#countUpTo(sequence);
    if (count === 0) return;
    const wasBackingOff = this.#retries > 0;
    this.#unacknowledged.splice(0, count);
    this.#retries = 0;
    if (wasBackingOff || this.#unacknowledged.length === 0) this.#timer = null;
    if (wasBackingOff) for (const segment of this.#unacknowledged) this.#transmit(segment);
  }

  /** Returns how many unacknowledged segments have at most this number. */
  #countUpTo(sequence: number): number {
    return Math.max(0, sequence + 1 - (this.#unacknowledged[0]?.sequence ?? Infinity));
  }

  #noteLoss({ sequence }: Segment, sentMs: number): void {
    if (this.#timer !== null || this.#countUpTo(sequence) === 0 || this.#from.down !== undefined) return;
    const { nowMs, schedule } = this.#network.world;
    if (this.#retries === 0) this.#firstLossMs = sentMs;
    const retryMs = sentMs + backoffMs(this.#retries, retransmissionMinMs, retransmissionMaxMs);
    const limitMs = this.#firstLossMs + (this.userTimeoutMs || Infinity);
    const timer = {};
    this.#timer = timer;
    schedule(
      Math.max(0, Math.min(retryMs, limitMs) - nowMs()),
      () => this.#timer === timer && this.#onTimeout(limitMs <= retryMs),
    );
  }

  #onTimeout(isAtLimit: boolean): void {
    const [oldest] = this.#unacknowledged;
    assert(oldest !== undefined, 'the timer only runs while a segment is unacknowledged');
    this.#timer = null;
    const hasRetriedEnough = this.#retries >= (this.isOrphan ? orphanRetriesMax : retriesMax);
    if (this.userTimeoutMs === 0 ? hasRetriedEnough : isAtLimit) return this.#events.timedOut();
    this.#retries += 1;
    this.#transmit(oldest);
  }
}
