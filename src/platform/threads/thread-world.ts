/**
 * Implements `HostWorld` for a real thread. It gives the host, which runs the thread's actors, its clocks, timers and
 * links to other threads, and schedules its turns on the event loop. A turn is one pass of the host's loop.
 */

import { type MessagePort, receiveMessageOnPort } from 'node:worker_threads';
import type { MonotonicMs, WallMs } from '../../base/brand.ts';
import { withChange } from '../../base/list-change.ts';
import { timerDelayMs } from '../../base/timer-limit.ts';
import type { ClockReading } from '../../runtime/actor/input.ts';
import { Directory } from '../../runtime/host/delivery/directory.ts';
import { sentMessage } from '../../runtime/host/delivery/sent-message.ts';
import type { Observe } from '../../runtime/host/delivery/transport.ts';
import type { ActorFaultRule } from '../../runtime/host/faults/actor-faults.ts';
import { type ProcessorFault, restMs, slowestOf } from '../../runtime/host/faults/slow-processor.ts';
import { Host, type HostOptions } from '../../runtime/host/host.ts';
import type { HostEvent, HostWorld } from '../../runtime/host/host-world.ts';
import { ProcessClock, processClockMemory } from '../../runtime/host/process-clock.ts';
import type { ThreadEvent } from '../../runtime/host/thread-event.ts';
import { clearTimeout, original, performance, setTimeout, wallClockMs } from '../../waiting/real-timers.ts';
import { killThisThread } from '../nodejs/kill.ts';
import { setPodFaults } from '../pod-fault-board.ts';
import { clearImmediate, nextTick, setImmediate } from '../system/real-immediates.ts';
import { batchOf, type PostedBatch, postBatch } from './batch-post.ts';
import { type MeshChange, MeshMember } from './mesh.ts';
import { type PlacementAddress, PlacementChannel } from './placement-channel.ts';
import { type ClockShare, isPause, type ThreadControl, threadStates } from './thread-control.ts';

export interface ThreadWorldOptions extends Omit<HostOptions, 'world'> {
  /** Default: a clock for this thread alone. */
  readonly clock?: ClockShare;
  readonly report: (event: ThreadEvent) => void;
  /** Worker threads flush their events, and the main thread catches up with them, so that events precede messages. */
  readonly flushReports?: () => void;
  readonly catchUpWithReports?: () => void;
  /** A shared cell with one of `threadStates`. Absent on the main thread, which is never paused. */
  readonly state?: Int32Array;
}

/**
 * An existing timer is kept if it fires at most this much too early, because a new timer in each turn would cost more
 * than one needless turn.
 */
const earlyMs = 10;

/**
 * The main thread and those of spawned actors serve callers that wait for each reply, and a round of the event loop
 * would cost more than their turn. So they take their turns eagerly, without waiting for the event loop, but only for
 * this time after each round, because timers, sockets and other ports must get their share. The cluster's own threads
 * always wait, which gives larger batches.
 */
const eagerWindowMs = 5;

/**
 * Returns the time of a clock that is equal on all threads of the process. `performance.now` counts from the start of
 * each thread.
 */
export function trueMs(): number {
  return performance.now() + threadStartMs;
}

const [startSeconds, startNanoseconds] = original(process, 'hrtime')();
const threadStartMs = startSeconds * 1_000 + startNanoseconds / 1_000_000 - performance.now();

export class ThreadWorld implements HostWorld {
  readonly host: Host;
  readonly sharesHeap = false;
  readonly directory = new Directory();
  place: HostWorld['place'];
  readonly #options: ThreadWorldOptions;
  readonly #state: Int32Array | undefined;
  readonly #share: ClockShare;
  readonly #clock: ProcessClock;
  readonly #ports = new Map<string, MessagePort>();
  /** Node.js crashes the process with SIGSEGV if `receiveMessageOnPort` reads a port during its `close` event. */
  readonly #closedPorts = new WeakSet<MessagePort>();
  readonly #peerClocks = new Map<string, ProcessClock>();
  #mesh: MeshMember | undefined;
  #placements: PlacementChannel | undefined;
  #actorRules: readonly ActorFaultRule[] = [];
  #slowProcessors: readonly ProcessorFault[] = [];
  /** With a slow-CPU fault, the thread alternates between running and sleeping. This is when it must sleep next. */
  #runsUntilMs = 0;
  #immediate: NodeJS.Immediate | undefined;
  #timer: NodeJS.Timeout | undefined;
  #timerAtMs = Number.POSITIVE_INFINITY;
  /** The true time at which the timer fires. */
  #alarmMs = 0;
  /** The true time at which the current turn began. Node.js counts the delay of a timer from there. */
  #turnAtMs = 0;
  /** The true time until which turns need not wait for the event loop; see `eagerWindowMs`. */
  #eagerUntilMs = 0;
  /** True if such a turn is about to begin. */
  #isEagerTurnDue = false;
  #isClosed = false;

  constructor(options: ThreadWorldOptions) {
    this.#options = options;
    this.#state = options.state;
    this.#share = options.clock ?? { memory: processClockMemory(), thread: 0 };
    this.#clock = new ProcessClock(this.#share.memory, this.#share.thread);
    this.host = new Host({ ...options, world: this });
  }

  now(): ClockReading {
    return { monotonicMs: this.#clock.read(trueMs()) as MonotonicMs, wallMs: wallClockMs() as WallMs };
  }

  turnMs(): number {
    return trueMs() - this.#turnAtMs;
  }

  lagMs(peer: string): number {
    return this.#peerClocks.get(peer)?.lagMs(trueMs()) ?? 0;
  }

  wake(): void {
    if (this.#isClosed || this.#isEagerTurnDue || this.#immediate !== undefined) return;
    if (this.#mayRunEagerly()) {
      this.#isEagerTurnDue = true;
      // A tick runs after all Promise reactions, so the requests that they send are in the same turn.
      nextTick(this.#eagerTurn);
    } else {
      // An immediate runs after the event loop has polled for I/O. So all waiting messages are processed in the same
      // turn.
      this.#immediate = setImmediate(this.#polledTurn);
    }
  }

  wakeAt(atMs: MonotonicMs): void {
    const isSet = this.#timer !== undefined && this.#timerAtMs <= atMs && atMs < this.#timerAtMs + earlyMs;
    if (this.#isClosed || isSet) return;
    clearTimeout(this.#timer);
    this.#timerAtMs = atMs;
    const nowMs = trueMs();
    // Whole milliseconds, as in Node.js. Otherwise the timer would fire a little too early, and once more.
    const sinceMs = Math.floor(this.#turnAtMs === 0 ? nowMs : this.#turnAtMs);
    const dueMs = nowMs + atMs - this.#clock.read(nowMs);
    const delayMs = timerDelayMs(Math.ceil(dueMs - sinceMs));
    this.#alarmMs = sinceMs + delayMs;
    this.#timer = setTimeout(() => {
      this.#timer = undefined;
      this.#timerAtMs = Number.POSITIVE_INFINITY;
      this.wake();
    }, delayMs);
  }

  post(peer: string, batch: Uint8Array): void {
    const port = this.#ports.get(peer);
    if (this.#mesh !== undefined) this.#options.flushReports?.();
    if (port !== undefined) postBatch(port, batch);
  }

  report(event: HostEvent): void {
    this.#options.report(event);
  }

  connect(peer: string, paths: readonly string[], port: MessagePort): void {
    this.#ports.get(peer)?.close();
    this.#ports.set(peer, port);
    this.#peerClocks.delete(peer);
    this.host.connect(peer, paths);
    port.postMessage(this.#share);
    port.on('message', (message: PostedBatch | ClockShare) => {
      if (this.#ports.get(peer) !== port) return;
      if (typeof message === 'string' || ArrayBuffer.isView(message)) this.#receive(peer, batchOf(message));
      else this.#peerClocks.set(peer, new ProcessClock(message.memory, message.thread));
    });
    port.on('close', () => {
      this.#closedPorts.add(port);
      this.#mesh?.catchUp();
      if (this.#ports.get(peer) === port) this.#disconnect(peer);
    });
  }

  /** Begins to receive the placements of children. They apply when the result is opened. */
  followPlacements(address: PlacementAddress): PlacementChannel {
    const placements = new PlacementChannel(address, this.directory);
    this.#placements = placements;
    this.place = (path, change) => placements.place(path, change);
    return placements;
  }

  /**
   * Returns the interface for the creator of the thread, which calls it through Comlink. On the main thread, it is
   * called directly.
   */
  control(): ThreadControl {
    const { host } = this;
    return {
      start: (specs) => {
        for (const spec of specs) host.start(spec);
      },
      stop: (path) => host.stop(path),
      kill: (path) => host.kill(path),
      reconfigure: (path, args) => host.reconfigure(path, args),
      suspend: (path) => host.suspend(path),
      resume: (path) => host.resume(path),
      connect: (peer, paths, port) => this.connect(peer, paths, port),
      unlink: (peer) => this.unlink(peer),
      followPlacements: (address) => void this.followPlacements(address),
      joinMesh: (end) => {
        this.#mesh = new MeshMember(end, (change) => this.#apply(change));
      },
      catchUp: () => this.#mesh?.catchUp(),
      setFaults: (rules) => host.setFaults(rules),
      setHostFaults: (faults, change) => {
        this.#actorRules = change === undefined ? (faults.actors ?? []) : withChange(this.#actorRules, change);
        this.#slowProcessors = faults.processors.filter(({ thread }) => thread === host.thread);
        this.#runsUntilMs = 0;
        host.setHostFaults({ ...faults, actors: this.#actorRules });
      },
      setPodFaults,
      inspect: () => {
        this.#mesh?.catchUp();
        return host.inspect();
      },
      deadLetters: () => host.kernel.deadLetters.newest(),
      observe: (enabled) => {
        const report: Observe = (from, ...sent) =>
          this.#options.report(sentMessage(host.cellAt(from)?.role, from, ...sent));
        host.transport.observe = enabled ? report : null;
      },
    };
  }

  /** Returns the types of the resources with which this host keeps its thread running. */
  activeResources(): readonly string[] {
    return [...Array.from(this.#ports, () => 'MessagePort'), ...(this.#timer === undefined ? [] : ['Timeout'])];
  }

  /** Closes all links and stops the host. For hosts on a thread that continues. */
  close(): void {
    this.#isClosed = true;
    for (const port of this.#ports.values()) port.close();
    this.#ports.clear();
    this.#mesh?.close();
    this.#placements?.close();
    clearImmediate(this.#immediate);
    clearTimeout(this.#timer);
  }

  /** Ends all actors, and then does the same as `close`. */
  end(): void {
    this.host.endAll();
    this.close();
  }

  endIfKilled(): void {
    if (this.#state !== undefined && Atomics.load(this.#state, 0) === threadStates.killed) killThisThread();
  }

  #apply(change: MeshChange): void {
    const { host } = this;
    switch (change.type) {
      case 'link':
        return this.connect(change.peer, [], change.port);
      case 'unlink':
        return this.unlink(change.peer);
      case 'placements':
        return this.#placements?.open(change.known);
      case 'drain':
        return host.drain(change.paused);
      case 'routes':
        return this.directory.set(change.thread, change.paths);
      case 'supervised':
        for (const thread of change.threads) this.directory.supervised.add(thread);
        return;
      case 'unsupervised':
        this.directory.supervised.delete(change.thread);
        return host.giveUp(change.thread);
      case 'start':
        // The user and the supervisor can restart an actor at the same time.
        return host.cellAt(change.spec.path) === undefined ? host.start(change.spec) : undefined;
      case 'reconfigure':
        return host.reconfigure(change.path, change.args);
      default:
        return host[change.type](change.path);
    }
  }

  /** Closes a link without losing the batches that have arrived on it. */
  unlink(peer: string): void {
    const port = this.#ports.get(peer);
    if (port === undefined) return;
    if (this.#closedPorts.has(port)) return this.#disconnect(peer);
    for (let next = receiveMessageOnPort(port); next !== undefined; next = receiveMessageOnPort(port)) {
      const message = next.message as PostedBatch | ClockShare;
      if (typeof message === 'string' || ArrayBuffer.isView(message)) this.host.receive(peer, batchOf(message));
    }
    port.close();
    this.#disconnect(peer);
  }

  #disconnect(peer: string): void {
    this.#ports.delete(peer);
    this.#peerClocks.delete(peer);
    // The host dispatches what has arrived, which can refer to new children.
    this.#placements?.catchUp();
    this.host.disconnected(peer);
  }

  #mayRunEagerly(): boolean {
    return this.#eagerUntilMs !== 0 && this.#turnAtMs === 0 && trueMs() < this.#eagerUntilMs;
  }

  #receive(peer: string, batch: Uint8Array): void {
    const isAtOnce = !this.#isEagerTurnDue && this.#immediate === undefined && this.#mayRunEagerly();
    this.#isEagerTurnDue ||= isAtOnce;
    this.host.receive(peer, batch);
    if (isAtOnce) this.#eagerTurn();
  }

  readonly #polledTurn = (): void => {
    this.#immediate = undefined;
    if (this.#state === undefined || this.#mesh !== undefined) this.#eagerUntilMs = trueMs() + eagerWindowMs;
    this.#turn();
  };

  readonly #eagerTurn = (): void => {
    this.#isEagerTurnDue = false;
    if (!this.#isClosed) this.#turn();
  };

  #turn(): void {
    this.#blockWhilePaused();
    this.#blockWhileThrottled();
    this.#mesh?.catchUp();
    this.#placements?.catchUp();
    this.#options.catchUpWithReports?.();
    this.#turnAtMs = trueMs();
    this.#clock.turnBegins(this.#turnAtMs);
    this.host.turn();
    const alarmMs = this.#timer === undefined ? null : this.#alarmMs;
    this.#clock.turnEnds(trueMs(), { beganMs: this.#turnAtMs, alarmMs, hasWork: this.#immediate !== undefined });
    this.#turnAtMs = 0;
  }

  /** Blocks while the thread is paused. */
  #blockWhilePaused(): void {
    const state = this.#state;
    if (state === undefined || Atomics.load(state, 0) === threadStates.running) return;
    this.#clock.noteIdle();
    while (isPause(Atomics.compareExchange(state, 0, threadStates.pausing, threadStates.paused))) {
      Atomics.notify(state, 0);
      Atomics.wait(state, 0, threadStates.paused);
    }
    this.endIfKilled();
    this.host.continues();
  }

  /**
   * Sleeps for the idle part of a slow-CPU fault's cycle. The running part counts from the actual wake-up, because a
   * busy machine can wake the thread so late that it would miss that part completely.
   */
  #blockWhileThrottled(): void {
    const state = this.#state;
    if (state === undefined || this.#slowProcessors.length === 0 || trueMs() < this.#runsUntilMs) return;
    for (let ms = restMs(this.#slowProcessors, trueMs()); ms > 0; ms = restMs(this.#slowProcessors, trueMs())) {
      this.#clock.noteIdle(trueMs() + ms);
      // A change of the state ends the wait early.
      const hasRested = Atomics.wait(state, 0, threadStates.running, ms) === 'timed-out';
      this.#blockWhilePaused();
      if (!hasRested) continue;
      this.#runsUntilMs = trueMs() + slowestOf(this.#slowProcessors).runMs;
      return;
    }
  }
}
