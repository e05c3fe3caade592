/**
 * One end of an established TCP connection in the simulated pod network, with the defaults of Linux and libuv.
 * `TcpSender` gets its segments to the other end. Flow control is left to the process, which sends `window` when it has
 * read.
 *
 * An end learns of trouble in only three ways: a FIN, a reset, or a timeout of its own. A peer without power sends
 * neither of the first two, so an idle connection to it stays half-open, unless keep-alive probes are on.
 */
import { assert, must } from '../../../base/assert.ts';
import { backoffMs } from '../../../base/backoff.ts';
import { concatBytes } from '../../../base/bytes.ts';
import type { KeepAlive, SocketEventBody } from '../../../kubernetes/ports/simulated-pods.ts';
import { retransmissionMaxMs, retransmissionMinMs } from '../../../node/network/packet-times.ts';
import type { Network, NetworkHost, TrafficObserver } from './network.ts';
import { type Segment, TcpSender } from './tcp-sender.ts';

export interface SocketOwner {
  readonly host: NetworkHost;
  readonly emit: (event: SocketEventBody) => void;
}

/** An orphan is closed by its process, but the kernel still sends what was written. */
type State = 'open' | 'orphan' | 'aborted';

/** The buffers of both kernels together. A process writes no more until its peer has read. */
export const windowBytes = 512 * 1024;
const segmentBytesMax = 65_536;
/** How often a write arrives in two pieces. */
const splitChance = 0.05;
/** Below this, two times differ only by rounding. */
const epsilonMs = 1e-6;

export class TcpSocket {
  readonly #network: Network;
  readonly #observer: TrafficObserver;
  readonly #host: NetworkHost;
  readonly #sender: TcpSender;
  readonly #written: Uint8Array[] = [];
  /** Null once the process is done with the socket, so that no timer keeps a dead process in memory. */
  #emit: SocketOwner['emit'] | null;
  #other: TcpSocket | undefined;
  #state: State = 'open';
  #hasSentFin = false;
  #hasReceivedFin = false;
  #expectedSequence = 0;
  #sentBytes = 0;
  #bytesReadByPeer = 0;
  #lastHeardMs: number;
  #keepAlive: KeepAlive = { idleMs: 0, intervalMs: 0, probes: 0 };
  /** Identifies the running keep-alive timer. */
  #keepAliveTimer: object | null = null;

  /** Returns both ends of a new connection. */
  static pair(
    network: Network,
    observer: TrafficObserver,
    client: SocketOwner,
    server: SocketOwner,
  ): readonly [TcpSocket, TcpSocket] {
    const left = new TcpSocket(network, observer, client, server.host);
    const right = new TcpSocket(network, observer, server, client.host);
    left.#other = right;
    right.#other = left;
    return [left, right];
  }

  private constructor(network: Network, observer: TrafficObserver, { host, emit }: SocketOwner, peer: NetworkHost) {
    this.#network = network;
    this.#observer = observer;
    this.#host = host;
    this.#emit = emit;
    this.#lastHeardMs = network.world.nowMs();
    this.#sender = new TcpSender(network, host, peer, {
      arrive: (segment) => this.#arriveAtPeer(segment),
      timedOut: () => this.#fail('ETIMEDOUT'),
    });
  }

  get #peer(): TcpSocket {
    return must(this.#other, 'a socket has a peer');
  }

  get #isOpen(): boolean {
    return this.#state === 'open' && this.#host.down === undefined;
  }

  /** The writes of one moment travel together, such as the head and the body of a request. */
  write(bytes: Uint8Array): void {
    if (this.#written.push(bytes) === 1) this.#network.world.schedule(0, () => this.#flush());
  }

  /** Tells the peer that the process has consumed this many bytes. */
  read(length: number): void {
    if (this.#isOpen) this.#sender.send({ type: 'window', length });
  }

  shutdown(): void {
    this.#flush();
    if (this.#hasSentFin || !this.#isOpen) return;
    this.#hasSentFin = true;
    this.#sender.send({ type: 'end' });
  }

  close(): void {
    this.shutdown();
    if (this.#state === 'open') this.#state = 'orphan';
    this.#sender.isOrphan = true;
    this.#emit = null;
  }

  /** Closes the connection with a reset. What would need a retransmission is lost. */
  reset(): void {
    this.#flush();
    if (this.#state === 'open') this.#abortWithReset();
  }

  setKeepAlive(keepAlive: KeepAlive): void {
    const hasNewTime = keepAlive.idleMs !== this.#keepAlive.idleMs;
    this.#keepAlive = keepAlive;
    if (hasNewTime) this.#probe(0);
  }

  setUserTimeout(timeoutMs: number): void {
    this.#sender.userTimeoutMs = timeoutMs;
  }

  #flush(): void {
    const bytes = concatBytes(this.#written.splice(0));
    if (!this.#isOpen || this.#hasSentFin || bytes.length === 0) return;
    const { random } = this.#network.world;
    const isHeld = this.#sender.isBlocked || this.#network.link(this.#host, this.#peer.#host).out.delayMaxMs > 0;
    const { isLost, delayMs, arrived } = this.#observer.wrote(this.#host, this.#peer.#host, bytes, isHeld);
    // TCP cannot skip bytes, so a fault can only drop them with their connection.
    if (isLost) {
      this.#emit?.({ type: 'failed', code: 'ECONNRESET' });
      return this.#abortWithReset();
    }
    for (let at = 0; at < bytes.length;) {
      const rest = Math.min(segmentBytesMax, bytes.length - at);
      const end = at + (random.chance(splitChance) ? random.integer(1, rest) : rest);
      const event = { type: 'data', bytes: bytes.subarray(at, end) } as const;
      this.#sender.send(event, delayMs, end === bytes.length ? arrived : undefined);
      at = end;
    }
    this.#sentBytes += bytes.length;
    this.#probeWindow(0);
  }

  /** While the window is closed, an empty segment finds out whether the peer is still there (RFC 9293, 3.8.6.1). */
  #probeWindow(count: number): void {
    const sentBytes = this.#sentBytes;
    if (!this.#isOpen || sentBytes - this.#bytesReadByPeer < windowBytes) return;
    if (count > 0 && !this.#sender.isRetransmitting) this.#sender.send({ type: 'window', length: 0 });
    this.#network.world.schedule(
      backoffMs(count, retransmissionMinMs, retransmissionMaxMs),
      () => this.#sentBytes === sentBytes && this.#probeWindow(count + 1),
    );
  }

  /** Returns whether an acknowledgement comes back. `segment` is null for a keep-alive probe. */
  #arriveAtPeer(segment: Segment | null): boolean {
    const network = this.#network;
    const peer = this.#peer;
    const receiver = network.receiverFor(peer.#host);
    if (receiver === undefined) return false;
    if (receiver !== peer.#host) {
      // The machine has booted again, and does not know this connection.
      network.sendSegment(receiver, this.#host, () => this.#fail('ECONNRESET'));
      return false;
    }
    if (!peer.#receive(segment) || network.isCut(receiver, this.#host)) return false;
    this.#lastHeardMs = network.world.nowMs();
    return true;
  }

  /** Returns whether it acknowledges the segment. */
  #receive(segment: Segment | null): boolean {
    // An orphan has no reader for new data, and forgets the connection once it has nothing left to send.
    const isUnwanted =
      segment === null
        ? !this.#sender.isRetransmitting
        : segment.event.type === 'data' && segment.sequence >= this.#expectedSequence;
    if (this.#state === 'aborted' || (this.#state === 'orphan' && isUnwanted)) {
      this.#abortWithReset();
      return false;
    }
    this.#lastHeardMs = this.#network.world.nowMs();
    // A duplicate is acknowledged again. A segment behind a gap is dropped, and comes again after the missing one.
    if (segment === null || segment.sequence < this.#expectedSequence) return true;
    if (segment.sequence > this.#expectedSequence) return false;
    this.#expectedSequence += 1;
    if (this.#state === 'open') this.#deliver(segment);
    return true;
  }

  #deliver({ event, arrived }: Segment): void {
    assert(!this.#hasReceivedFin || event.type === 'window', 'no data follows a FIN', { type: event.type });
    this.#hasReceivedFin ||= event.type === 'end';
    if (event.type === 'window') this.#bytesReadByPeer += event.length;
    arrived?.();
    if (event.type === 'end' && !this.#hasSentFin) this.#observer.ended(this.#peer.#host, this.#host, 'close');
    this.#emit?.(event);
  }

  #abortWithReset(): void {
    this.#abort();
    this.#sender.sendReset(() => this.#peer.#fail('ECONNRESET'));
  }

  #abort(): void {
    this.#state = 'aborted';
    this.#sender.discard();
    this.#emit = null;
  }

  #fail(code: 'ECONNRESET' | 'ETIMEDOUT'): void {
    if (this.#isOpen) {
      this.#observer.ended(this.#peer.#host, this.#host, code);
      this.#emit?.({ type: 'failed', code });
    }
    this.#abort();
  }

  #probe(unanswered: number): void {
    const { nowMs, schedule } = this.#network.world;
    const timer = {};
    const probeAfter = (delayMs: number, count: number): void =>
      schedule(delayMs, () => this.#keepAliveTimer === timer && this.#probe(count));
    this.#keepAliveTimer = timer;
    const { idleMs, intervalMs, probes } = this.#keepAlive;
    if (idleMs === 0 || !this.#isOpen) return;
    // During a retransmission, its timeout decides.
    if (this.#sender.isRetransmitting) return probeAfter(idleMs, 0);
    const silentMs = nowMs() - this.#lastHeardMs;
    if (idleMs - silentMs > epsilonMs) return probeAfter(idleMs - silentMs, 0);
    const { userTimeoutMs } = this.#sender;
    const isOver = userTimeoutMs === 0 ? unanswered >= probes : unanswered > 0 && userTimeoutMs - silentMs < epsilonMs;
    if (isOver) return this.#fail('ETIMEDOUT');
    if (!this.#network.isCut(this.#host, this.#peer.#host) && this.#arriveAtPeer(null)) return probeAfter(idleMs, 0);
    probeAfter(intervalMs, unanswered + 1);
  }
}
