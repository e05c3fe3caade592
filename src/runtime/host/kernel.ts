/**
 * The lowest layer of a host (host.ts), which runs the actors of one thread: its clock and timers, its table of actors,
 * and the routing and delivery of messages. All other parts of the host use it, and it knows none of them. A `Cell` is
 * the state of one actor, and a turn is one pass of the host's loop.
 */

import type { MonotonicMs } from '../../base/brand.ts';
import { type CancelTimer, TimerQueue } from '../../base/timer-queue.ts';
import type { HostAccess } from '../actor/actor.ts';
import { parentOf } from '../actor/address.ts';
import type { Overflow } from '../actor/effect.ts';
import type { ClockReading, InputBody } from '../actor/input.ts';
import type { ThrownError } from '../actor/thrown.ts';
import { ActorTable } from './actor-table.ts';
import type { Cell } from './cell.ts';
import { type DeadLetterReason, DeadLetters } from './delivery/dead-letters.ts';
import { DeadSenders } from './delivery/dead-senders.ts';
import type { Envelope } from './delivery/envelope.ts';
import { type InboundLink, noteConsumed } from './delivery/mailbox.ts';
import type { Offer } from './delivery/outbound-link.ts';
import { Transport } from './delivery/transport.ts';
import type { FaultPlane } from './faults/link-faults.ts';
import { WithheldNotices } from './faults/withheld-notices.ts';
import { HostClock } from './host-clock.ts';
import type { HostWorld } from './host-world.ts';
import { RunQueue } from './run-queue.ts';
import { Waits } from './waits.ts';

/** The link that brought a message, and the size of the message in the link's window. */
export interface Arrival {
  readonly link: InboundLink;
  readonly bytes: number;
}

export class Kernel {
  readonly thread: string;
  readonly world: HostWorld;
  readonly clock: HostClock;
  readonly transport: Transport;
  readonly runnable: RunQueue;
  readonly actors = new ActorTable();
  readonly deadLetters = new DeadLetters();
  readonly deadSenders = new DeadSenders();
  readonly withheld: WithheldNotices;
  readonly metrics = new Map<string, number>();
  readonly waits = new Waits();
  /** See Host.clock. */
  readonly betweenTurns: Pick<HostAccess, 'now' | 'after'> = {
    now: () => this.clock.now(),
    after: (delayMs, run) => this.later(delayMs, run),
  };
  readonly #timers = new TimerQueue<() => void>();
  #stamp: ClockReading;
  /** The time at which the last pause of the thread ended. */
  #continuedAtMs = 0;

  constructor(thread: string, world: HostWorld, faults: FaultPlane) {
    this.thread = thread;
    this.world = world;
    this.clock = new HostClock(world);
    this.transport = new Transport(thread, this.deadLetters, faults, world);
    this.withheld = new WithheldNotices(faults);
    this.runnable = new RunQueue(world);
    this.#stamp = this.clock.now();
  }

  /** The time of the current turn. */
  get stamp(): ClockReading {
    return this.#stamp;
  }

  refreshStamp(): void {
    this.#stamp = this.clock.now();
  }

  /** See Host.continues. */
  continues(): void {
    this.#continuedAtMs = this.clock.now().monotonicMs;
  }

  cellAt(path: string): Cell | undefined {
    return this.actors.running.get(path);
  }

  /** Returns the crashed actor at `path` while messages wait for its restart. */
  restartingAt(path: string): Cell | undefined {
    const cell = this.actors.restarting.get(path)?.cell;
    return cell?.role.isSpawned === true ? cell : undefined;
  }

  /** Returns the error with which the actor at `path` has ended for good, if it is a spawned one. */
  crashOf(path: string, onlyOfStart = false): ThrownError | undefined {
    const crash = this.actors.crashed.get(path);
    return onlyOfStart && crash?.isLate === true ? undefined : crash?.error;
  }

  /**
   * Returns the thread of `path`, which can be this one, or undefined if the path is unknown. A child is on the thread
   * of its parent, unless it has a route of its own.
   */
  routeOf(path: string): string | undefined {
    if (this.cellAt(path) !== undefined) return this.thread;
    const peer = this.transport.routeOf(path);
    if (peer !== undefined) return peer;
    const parent = parentOf(path);
    // Unlike its placement, a child's entry in its parent's table lasts until its end is known here.
    const child = this.cellAt(parent ?? '')?.children.get(path);
    if (child?.isLost === false) return child.thread;
    if (this.restartingAt(path) !== undefined) return this.thread;
    return parent === undefined ? undefined : this.routeOf(parent);
  }

  deliver(cell: Cell, input: InputBody, arrival?: Arrival): void {
    // A paused actor must not use up the window that it shares with the other actors of its thread.
    const leavesWindow = arrival !== undefined && cell.status === 'suspended' && cell.role.isSpawned === true;
    if (leavesWindow) noteConsumed(arrival.link, arrival.bytes);
    const link = leavesWindow ? null : (arrival?.link ?? null);
    const bytes = arrival?.bytes ?? 0;
    if (cell.status === 'ended' || !cell.mailbox.push({ input, link, bytes })) {
      if (link !== null) noteConsumed(link, bytes);
      if (cell.status !== 'ended')
        this.addDeadLetter('mailboxFull', cell.self.path, link?.peer ?? this.thread, input.type);
      return;
    }
    if (cell.status === 'running') this.runnable.add(cell);
  }

  /** Tells `cell` of the death of the actor at `path`: after its last messages, and not across a partition. */
  noticeDeath(path: string, cell: Cell, deliver: () => void): void {
    this.deadSenders.behind(path, () => this.withheld.whenReachable(path, cell.self.path, deliver));
  }

  /** Returns whether a partition keeps a spawned actor from learning that no actor is at `path`. */
  hidesAbsence(path: string, { role, self }: Cell): boolean {
    return role.isSpawned === true && this.transport.isCut(path, self.path);
  }

  /** Link faults do not affect an exempt envelope, but it stays behind those that they delay. */
  send(
    peer: string,
    from: string,
    to: string,
    envelope: Envelope,
    overflow: Overflow = 'reject',
    isExempt = false,
  ): Offer {
    return this.transport.send(peer, from, to, envelope, overflow, this.#stamp.monotonicMs, isExempt);
  }

  /** Calls `listener` soon after the route of `path` may have changed. Returns a function that unsubscribes. */
  followRoute(path: string, listener: () => void): () => void {
    return this.world.directory.follow(path, () => this.later(0, listener));
  }

  after(delayMs: number, run: () => void): CancelTimer {
    return this.#timers.add((this.#stamp.monotonicMs + delayMs) as MonotonicMs, run);
  }

  /** Returns how much later than `dueMs` it is. A pause of the thread does not count. */
  lateBy(dueMs: number): number {
    return Math.max(0, this.#stamp.monotonicMs - Math.max(dueMs, this.#continuedAtMs));
  }

  watchedLagMs({ watching }: Cell): number {
    let lagMs = 0;
    for (const path of watching) lagMs = Math.max(lagMs, this.world.lagMs(this.routeOf(path) ?? ''));
    return lagMs;
  }

  addDeadLetter(reason: DeadLetterReason, to: string, from: string, type: string): void {
    this.deadLetters.add({ reason, to, from, type });
  }

  logEntry(
    cell: Cell,
    level: 'debug' | 'info' | 'warn' | 'error',
    message: string,
    fields: Readonly<Record<string, unknown>>,
  ): void {
    const entry = { wallMs: this.#stamp.wallMs, actor: cell.self.path, level, message, fields };
    if (cell.log.isFull()) cell.log.shift();
    cell.log.push(entry);
    this.world.report({ type: 'log', entry });
  }

  /** Like `after`, for calls that can come between turns. */
  later(delayMs: number, run: () => void): CancelTimer {
    this.refreshStamp();
    this.world.wake();
    return this.after(delayMs, run);
  }

  fireTimers(): void {
    const nowMs = this.#stamp.monotonicMs;
    const dueMs = this.#timers.nextAtMs();
    if (dueMs !== undefined && dueMs < nowMs) this.waits.note(nowMs, this.lateBy(dueMs));
    for (let run = this.#timers.takeDue(nowMs); run !== undefined; run = this.#timers.takeDue(nowMs)) run();
  }

  /** Requests a turn for the next timer or delayed message. */
  setAlarm(): void {
    const timerAtMs = this.#timers.nextAtMs() ?? Number.POSITIVE_INFINITY;
    const atMs = Math.min(timerAtMs, this.transport.nextReleaseAtMs() ?? Number.POSITIVE_INFINITY);
    if (atMs !== Number.POSITIVE_INFINITY) this.clock.wakeAt(atMs as MonotonicMs);
  }
}
