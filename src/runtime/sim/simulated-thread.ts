/**
 * Simulates one thread: the clock, the timer and the links that a host needs. Links keep the order of batches. While
 * the thread is paused, everything waits.
 */

import { assert, must } from '../../base/assert.ts';
import type { MonotonicMs, WallMs } from '../../base/brand.ts';
import { fnv1a, type RunningHash } from '../../base/hash.ts';
import type { ClockReading } from '../actor/input.ts';
import { repeatablePart } from '../host/envelope.ts';
import type { Host } from '../host/host.ts';
import type { HostEvent, HostWorld } from '../host/host-world.ts';
import type { Batch } from '../host/packing.ts';

/** The parts of the universe that a thread uses. */
export interface ThreadEnvironment {
  readonly nowMs: MonotonicMs;
  /** The clock of the threads, which stops while all threads are paused. */
  readonly runningMs: MonotonicMs;
  /** Returns the time until the clock of the threads reaches `runningMs`. */
  untilMs(runningMs: MonotonicMs): number;
  readonly isTimeStopped: boolean;
  isPaused(name: string): boolean;
  /** Returns how long the slow processor of a thread rests from now on, or 0 if the thread can run. */
  restMs(name: string): number;
  readonly wallMs: WallMs;
  /** Records all events in order. */
  readonly trace: RunningHash;
  thread(name: string): SimulatedThread | undefined;
  /** Runs something after a delay of virtual time. */
  schedule(delayMs: number, run: () => void): void;
  latencyMs(from: string, to: string): number;
  turnDelayMs(thread: string): number;
  readonly onReport: (thread: string, event: HostEvent) => void;
}

interface SimulatedLink {
  /** Different for each opening, so that the end of an earlier link does not close a later one. */
  readonly id: number;
  /** Stands for the names of both threads in the trace. */
  readonly hash: number;
  lastArrivalMs: number;
}

export class SimulatedThread implements HostWorld {
  readonly name: string;
  readonly sharesHeap = true;
  isAlive = true;
  isPaused = false;
  readonly #universe: ThreadEnvironment;
  readonly #links = new Map<string, SimulatedLink>();
  #host: Host | undefined;
  #isAwake = false;
  readonly #takeTurn = (): void => this.#turn();
  #wakeAtMs = Number.POSITIVE_INFINITY;
  /**
   * The time of the next event that wakes the thread, at the latest #wakeAtMs. Each turn sets a new wake time, which is
   * seldom earlier.
   */
  #alarmAtMs = Number.POSITIVE_INFINITY;

  constructor(name: string, universe: ThreadEnvironment) {
    this.name = name;
    this.#universe = universe;
  }

  get host(): Host {
    return must(this.#host, 'the host is set right after construction');
  }

  set host(host: Host) {
    assert(this.#host === undefined, 'a thread has one host', { thread: this.name });
    this.#host = host;
  }

  now(): ClockReading {
    return { monotonicMs: this.#universe.runningMs, wallMs: this.#universe.wallMs };
  }

  /** No virtual time passes within a turn. */
  turnMs(): number {
    return 0;
  }

  lagMs(): number {
    return 0;
  }

  wake(): void {
    if (this.#isAwake) return;
    this.#isAwake = true;
    this.#universe.schedule(this.#universe.turnDelayMs(this.name), this.#takeTurn);
  }

  wakeAt(atMs: MonotonicMs): void {
    this.#wakeAtMs = atMs;
    if (this.#alarmAtMs <= atMs) return;
    this.#alarmAtMs = atMs;
    this.#universe.schedule(this.#universe.untilMs(atMs), () => this.#ring(atMs));
  }

  post(peer: string, batch: Batch): void {
    const link = this.#links.get(peer);
    if (link === undefined) return;
    const { nowMs, trace } = this.#universe;
    // A link keeps the order: a batch never arrives before an earlier one.
    link.lastArrivalMs = Math.max(link.lastArrivalMs, nowMs + this.#universe.latencyMs(this.name, peer));
    trace.addNumber(link.hash);
    trace.addNumber(nowMs);
    if (batch instanceof Uint8Array) trace.addBytes(batch);
    else for (const { envelope } of batch) trace.addData(repeatablePart(envelope));
    const { id } = link;
    this.#universe.schedule(link.lastArrivalMs - nowMs, () =>
      this.#universe.thread(peer)?.batchArrived(this.name, id, batch),
    );
  }

  report(event: HostEvent): void {
    this.#universe.onReport(this.name, event);
  }

  openLink(peer: string, id: number): void {
    this.#links.set(peer, { id, hash: fnv1a(`${this.name} ${peer}`), lastArrivalMs: 0 });
  }

  linkId(peer: string): number {
    return this.#links.get(peer)?.id ?? 0;
  }

  linkedPeers(): readonly string[] {
    return [...this.#links.keys()];
  }

  batchArrived(peer: string, link: number, batch: Batch): void {
    assert(this.isAlive, 'a dead thread receives nothing');
    if (this.linkId(peer) === link) this.host.receive(peer, batch);
  }

  linkClosed(peer: string, link: number): void {
    if (this.linkId(peer) !== link) return;
    this.#links.delete(peer);
    this.host.disconnected(peer);
  }

  #ring(atMs: MonotonicMs): void {
    // An earlier alarm has replaced this one.
    if (this.#alarmAtMs !== atMs || !this.isAlive) return;
    this.#alarmAtMs = Number.POSITIVE_INFINITY;
    const wakeAtMs = this.#wakeAtMs as MonotonicMs;
    // When the time continues, all threads are woken.
    if (this.#universe.isTimeStopped) return;
    if (wakeAtMs > this.#universe.runningMs) return this.wakeAt(wakeAtMs);
    this.#wakeAtMs = Number.POSITIVE_INFINITY;
    this.wake();
  }

  #turn(): void {
    if (!this.isAlive) return;
    const restMs = this.#universe.restMs(this.name);
    if (restMs > 0) return this.#universe.schedule(restMs, this.#takeTurn);
    this.#isAwake = false;
    if (this.#universe.isPaused(this.name)) return;
    this.host.turn();
  }
}
