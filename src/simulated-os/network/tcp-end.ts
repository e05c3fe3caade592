/**
 * One end of a simulated TCP connection. Segments keep their order, a partition holds them back in silence, and writes
 * are sometimes split. The timeouts are the defaults of Linux and libuv.
 */
import { assert, must } from '../../base/assert.ts';
import { concatBytes } from '../../base/bytes.ts';
import type { SocketEventBody } from '../../kubernetes/ports/simulated-pods.ts';
import { keepAlive } from '../../node/network/packet-times.ts';
import { isBroken } from '../../runtime/ports/pod-faults.ts';
import type { Network, NetworkHost, TrafficObserver } from './network.ts';

interface Segment {
  readonly event: SocketEventBody;
  readonly delayMs?: number;
  readonly arrived?: (() => void) | undefined;
}

const segmentBytesMax = 65_536;
const splitChance = 0.05;
const retransmissionLimitMs = 924_600;
/** Keeps the order of two segments in spite of rounding. */
const gapMs = 1e-6;
const reset = { type: 'failed', code: 'ECONNRESET' } as const;

export class TcpEnd {
  readonly #network: Network;
  readonly #host: NetworkHost;
  readonly #observer: TrafficObserver;
  readonly #emit: (event: SocketEventBody) => void;
  readonly #written: Uint8Array[] = [];
  #other: TcpEnd | undefined;
  /** The segments behind a partition, or null if there are none. */
  #held: Segment[] | null = null;
  #lastArrivalMs = 0;
  #heardMs: number;
  #idleMs = 0;
  #isProbing = false;
  #hasSentEnd = false;
  #isClosed = false;

  constructor(network: Network, host: NetworkHost, observer: TrafficObserver, emit: (event: SocketEventBody) => void) {
    this.#network = network;
    this.#host = host;
    this.#observer = observer;
    this.#emit = emit;
    this.#heardMs = network.world.nowMs();
  }

  join(peer: TcpEnd): void {
    assert(this.#other === undefined && peer.#other === undefined, 'an end has one peer');
    this.#other = peer;
    peer.#other = this;
  }

  get #peer(): TcpEnd {
    return must(this.#other, 'the ends are joined before their first use');
  }

  /** The writes of one moment travel together, such as the head and the body of a request. */
  write(bytes: Uint8Array): void {
    if (this.#written.push(bytes) === 1) this.#network.world.schedule(0, () => this.#flush());
  }

  #flush(): void {
    const bytes = concatBytes(this.#written.splice(0));
    if (this.#isClosed || bytes.length === 0) return;
    const { random } = this.#network.world;
    const { isLost, delayMs, arrived } = this.#observer.wrote(this.#host, this.#peer.#host, bytes, this.#isCut());
    // TCP cannot skip bytes, so they can only be lost with their connection.
    if (isLost) {
      this.close(true);
      return this.#emit(reset);
    }
    for (let at = 0; at < bytes.length; ) {
      const rest = Math.min(segmentBytesMax, bytes.length - at);
      const end = at + (random.chance(splitChance) ? random.integer(1, rest) : rest);
      const event = { type: 'data', bytes: bytes.subarray(at, end) } as const;
      this.#send({ event, delayMs, arrived: end === bytes.length ? arrived : undefined });
      at = end;
    }
  }

  read(length: number): void {
    if (!this.#isClosed) this.#send({ event: { type: 'window', length } });
  }

  shutdown(): void {
    this.#flush();
    if (this.#hasSentEnd || this.#isClosed) return;
    this.#hasSentEnd = true;
    this.#send({ event: { type: 'end' } });
  }

  close(isReset: boolean): void {
    this.#flush();
    if (this.#isClosed) return;
    if (isReset) this.#send({ event: reset });
    else this.shutdown();
    this.#isClosed = true;
  }

  setKeepAlive(idleMs: number): void {
    this.#idleMs = idleMs;
    if (!this.#isProbing) this.#probe(0);
  }

  #probe(unanswered: number): void {
    const { nowMs, schedule } = this.#network.world;
    this.#isProbing = this.#idleMs > 0 && !this.#isClosed;
    if (!this.#isProbing) return;
    // While data is being retransmitted, no probe is sent.
    const leftMs = this.#held === null ? this.#heardMs + this.#idleMs - nowMs() : this.#idleMs;
    if (leftMs > gapMs) return schedule(leftMs, () => this.#probe(0));
    if (unanswered === keepAlive.probes) return this.#receive({ type: 'failed', code: 'ETIMEDOUT' });
    if (isBroken(this.#network.link(this.#host, this.#peer.#host)))
      return schedule(keepAlive.intervalMs, () => this.#probe(unanswered + 1));
    if (this.#peer.#isClosed) this.#peer.#send({ event: reset });
    schedule(this.#idleMs, () => this.#probe(0));
  }

  #isCut(): boolean {
    return this.#network.link(this.#host, this.#peer.#host).out.drop === 1;
  }

  #send(segment: Segment): void {
    if (this.#held !== null) return void this.#held.push(segment);
    const held = [segment];
    const mustWait = this.#isCut();
    this.#held = held;
    this.#network.whenOpen(this.#host, this.#peer.#host, (travelMs) => {
      this.#held = null;
      if (!mustWait || this.#host.isGone !== true) for (const each of held) this.#transmit(each, travelMs);
    });
    if (!mustWait) return;
    this.#network.world.schedule(retransmissionLimitMs, () => {
      if (this.#held !== held) return;
      held.length = 0;
      this.#receive({ type: 'failed', code: 'ETIMEDOUT' });
    });
  }

  #transmit({ event, delayMs = 0, arrived }: Segment, travelMs: number): void {
    const { nowMs, schedule } = this.#network.world;
    this.#lastArrivalMs = Math.max(this.#lastArrivalMs + gapMs, nowMs() + travelMs + delayMs);
    schedule(this.#lastArrivalMs - nowMs(), () => {
      if (!this.#peer.#isClosed) arrived?.();
      this.#peer.#receive(event);
    });
  }

  #receive(event: SocketEventBody): void {
    if (this.#isClosed) return event.type === 'data' ? this.#send({ event: reset }) : undefined;
    this.#heardMs = this.#network.world.nowMs();
    if (event.type === 'failed' || (event.type === 'end' && !this.#hasSentEnd))
      this.#observer.ended(this.#peer.#host, this.#host, event.type === 'end' ? 'close' : event.code);
    this.#isClosed = event.type === 'failed';
    this.#emit(event);
  }
}
