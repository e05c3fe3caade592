/**
 * The event loop of a simulated process that uses the network: the program of a container, the prober of a kubelet, or
 * a gateway. All of them run inside one real process, and their callbacks run in the virtual time of the simulation.
 */
import { concatBytes } from '../../../base/bytes.ts';
import { Random } from '../../../base/random.ts';
import type { SocketCommand, SocketEvent } from '../../../kubernetes/ports/simulated-pods.ts';
import { busyClock } from '../../../platform/nodejs/scopes/busy-clock.ts';
import { Delays } from '../../../platform/nodejs/scopes/delays.ts';
import { awaitImmediate } from '../../../platform/nodejs/scopes/finite-work.ts';
import { inNextTurn } from '../../../platform/nodejs/scopes/real-work.ts';
import { attempt, ProcessExit, type Scope, type Simulated, scopes } from '../../../platform/nodejs/scopes/scope.ts';
import { SimulatedProcess } from '../../../platform/nodejs/scopes/simulated-process.ts';
import { simulatedTimers } from '../../../platform/nodejs/scopes/simulated-timer.ts';
import type { HostAccess } from '../../../runtime/actor/actor.ts';
import type { ClockReading } from '../../../runtime/actor/input.ts';
import type { ScopeSimulation } from '../../../runtime/ports/actor-scopes.ts';
import type { SystemCalls } from '../../../runtime/sim/disk/system-calls.ts';
import type { Network, NetworkHost } from '../network/network.ts';
import { type BoundSocket, type LookupGuard, type Router, SocketStack } from '../network/socket-stack.ts';
import { namesOf } from './net/names.ts';
import { ProcessNetwork } from './net/process-network.ts';

/** What all processes of a simulation share. */
export interface PodSimulation extends ScopeSimulation {
  readonly network: Network<BoundSocket>;
  /** Code runs between two events of the simulation. This carries out its calls in the next one, in their order. */
  readonly defer: (call: () => void) => void;
}

export interface LoopOptions {
  readonly simulation: PodSimulation;
  /** The clock of its machine, including skew and drift. */
  readonly clock: Pick<HostAccess, 'now' | 'after'>;
  readonly random: Random;
  readonly host: NetworkHost;
  readonly router: Router;
  /** Absent if no NetworkPolicy can apply. */
  readonly mayLookUp?: LookupGuard;
}

/** What the loop of a container has, unlike that of a prober or a gateway. */
export interface LoopProgram {
  readonly process: SimulatedProcess;
  /** Differs between programs that start at the same time. */
  readonly name: string;
  readonly readFile: (path: string) => string;
  readonly calls: SystemCalls;
  readonly onUncaught: NonNullable<Scope['onUncaught']>;
  readonly onExit: (code: number) => void;
  /** Is called when nothing keeps the loop alive. */
  readonly onIdle: () => void;
}

interface Task {
  readonly run: () => unknown;
  readonly isTimer: boolean;
}

/** What `performance.now()` shows when Node.js has started. */
const startupMs = 30;
/** A process that is less ahead of the simulation does not count as busy. */
const busyMinMs = 0.1;
const uptimeMs = { min: 60_000, max: 30 * 24 * 3_600_000 };

export class EventLoop {
  readonly network: ProcessNetwork;
  readonly simulated: Simulated;
  /** Keeps the process busy for a time. */
  readonly spend: (durationMs: number) => void;
  readonly #simulation: PodSimulation;
  readonly #scope: Scope;
  readonly #stack: SocketStack;
  readonly #delays: Delays;
  readonly #onIdle: (() => void) | undefined;
  readonly #calls: SystemCalls | undefined;
  /** The tasks that wait for the end of a pause, of a blocking call, or of a busy loop. */
  readonly #backlog: Task[] = [];
  /** The receive buffers of the sockets that have a read in the backlog. */
  readonly #unread = new Map<number, Uint8Array[]>();
  readonly #after: HostAccess['after'];
  /** Returns by how much the code has run ahead of the simulation. */
  readonly #leadMs: () => number;
  #isPaused = false;
  #isBusy = false;
  #wasLastTaskTimer = false;
  readonly #holds = new Set<{ readonly resource: string }>();
  #busyUntilMs = 0;
  #isAlive = true;

  constructor({ simulation, clock, random, host, router, mayLookUp }: LoopOptions, program?: LoopProgram) {
    const stack = new SocketStack(simulation.network, host, router, (event) => this.#receive(event), mayLookUp);
    const originMs = program === undefined ? 0 : Math.floor(clock.now().monotonicMs) - startupMs;
    const read = (): ClockReading => {
      const { monotonicMs, wallMs } = clock.now();
      const leadMs = Math.max(0, this.#busyUntilMs - (monotonicMs - originMs));
      return { monotonicMs: monotonicMs - originMs + leadMs, wallMs: wallMs + leadMs } as ClockReading;
    };
    const spend = (durationMs: number): number => (this.#busyUntilMs = read().monotonicMs + durationMs);
    // After a callback for I/O, the timers have their turn, and the other way round.
    const resume = (): void => this.#resume(!this.#wasLastTaskTimer);
    this.spend = spend;
    this.#calls = program?.calls;
    program?.calls.attach({ wallMs: () => read().wallMs, spend, resume });
    this.#simulation = simulation;
    this.#stack = stack;
    this.#onIdle = program?.onIdle;
    this.#after = deferred(simulation, clock);
    this.#leadMs = () => this.#busyUntilMs - (clock.now().monotonicMs - originMs);
    this.#delays = new Delays(() => read().monotonicMs, this.#after);
    this.#delays.loaded();
    this.network = new ProcessNetwork({
      send: (command) => this.#send(command),
      hold: this.hold,
      names: (network) => namesOf(network, program?.readFile ?? (() => '')),
      ports: {
        bind: (...port) => (this.#isAlive ? stack.bind(...port) : 'EADDRINUSE'),
        unbind: (socket) => stack.unbind(socket),
      },
    });
    this.simulated = {
      // The realm never ends, so that what is left of a dead process cannot reach the real machine.
      realm: { isOver: false, machine: this, nowMs: simulation.nowMs },
      process: program?.process ?? new SimulatedProcess({ isPod: true }),
      network: this.network,
      now: busyClock(read, spend),
      ...(program && {
        uptimeAtOriginMs: new Random(Math.abs(originMs), program.name).integer(uptimeMs.min, uptimeMs.max),
      }),
      random: () => random,
      startTimer: simulatedTimers({
        after: this.#delays.after,
        dispatch: (fire) => this.#task(fire, true),
        hold: this.hold,
        noteTimeout: program && simulation.noteTimeout,
        program: program && {
          nowMs: simulation.nowMs,
          pendingTimers: simulation.pendingTimers,
          isAlive: () => this.#isAlive,
        },
      }),
      isAlive: () => this.#isAlive,
      // It shares no locks with other processes.
      atDeath: () => () => {},
      exit: ({ exitCode }) => program?.onExit(exitCode),
    };
    const onUncaught: Scope['onUncaught'] = (error, rejected) => {
      if (this.#isAlive && !(error instanceof ProcessExit)) program?.onUncaught(error, rejected);
    };
    this.#scope = { simulated: this.simulated, onLeak: simulation.onLeak, ...(program && { onUncaught }) };
  }

  get isIdle(): boolean {
    return this.#holds.size === 0;
  }

  /** The names of what keeps the loop alive, as Node.js has them. */
  get activeResources(): string[] {
    return Array.from(this.#holds, ({ resource }) => resource);
  }

  /** Keeps the loop alive, like a referenced handle of libuv. Returns the function that releases it. */
  readonly hold = (resource: string): (() => void) => {
    const hold = { resource };
    this.#holds.add(hold);
    return () => {
      this.#holds.delete(hold);
      if (this.isIdle && this.#onIdle !== undefined) this.post(() => this.isIdle && this.#onIdle?.());
    };
  };

  /** Runs code in a task of the process, by default at the current virtual time. */
  post(run: () => unknown, delayMs = 0): void {
    if (delayMs > 0) this.#delays.after(delayMs, () => this.#task(run));
    else this.#simulation.defer(() => this.#task(run));
  }

  /** As after SIGCONT, the overdue timers run before the process reads what has arrived meanwhile. */
  setPaused(isPaused: boolean): void {
    const wasPaused = this.#isPaused;
    this.#isPaused = isPaused;
    this.#calls?.setPaused(isPaused);
    if (wasPaused && !isPaused) this.#simulation.defer(() => this.#resume(true));
  }

  /** Ends its timers and closes its sockets, without running any of its code. What it has sent leaves first. */
  end(): void {
    for (const socket of this.#unread.keys()) this.#send({ type: 'reset', socket });
    if (this.#isAlive) this.network.abandon();
    this.#isAlive = false;
    this.#delays.close();
    this.#afterCalls(() => this.#stack.close());
  }

  /** One read gets all that has arrived until the process comes to it. */
  #receive(event: SocketEvent): void {
    this.#waitWhileBusy();
    if (event.type !== 'data') return this.#task(() => this.network.receive(event));
    const waiting = this.#unread.get(event.socket);
    if (waiting !== undefined) return void waiting.push(event.bytes);
    const buffer = [event.bytes];
    this.#unread.set(event.socket, buffer);
    this.#task(() => {
      this.#unread.delete(event.socket);
      this.network.receive(buffer.length === 1 ? event : { ...event, bytes: concatBytes(buffer) });
    });
  }

  /** A loop that waits for the clock has run ahead, and its process reads nothing until that time has come. */
  #waitWhileBusy(): void {
    if (this.#isBusy || this.#busyUntilMs === 0 || this.#calls?.mainThread.isBlocked) return;
    const leadMs = this.#leadMs();
    if (leadMs < busyMinMs) return;
    this.#isBusy = true;
    this.#after(leadMs, () => {
      this.#isBusy = false;
      this.#resume(!this.#wasLastTaskTimer);
    });
  }

  #send(command: SocketCommand): void {
    if (this.#isAlive) this.#afterCalls(() => this.#stack.handle(command));
  }

  /** The code runs ahead of its blocking calls, but nobody else may notice that. */
  #afterCalls(run: () => void): void {
    if (this.#calls === undefined) this.#simulation.defer(run);
    else this.#calls.mainThread.afterCalls(() => this.#simulation.defer(run));
  }

  #resume(hasTimersFirst: boolean): void {
    const backlog = this.#backlog.splice(0);
    const isFirst = ({ isTimer }: Task): boolean => isTimer && hasTimersFirst;
    for (const { run } of backlog.filter(isFirst)) this.#task(run, true);
    // The scheduler of a machine that was paused, too, has not reported them yet.
    if (hasTimersFirst) this.#delays.endOverdue();
    for (const task of backlog) if (!isFirst(task)) this.#task(task.run, task.isTimer);
  }

  #task(run: () => unknown, isTimer = false): void {
    if (!this.#isAlive) return;
    this.#simulation.willRun();
    inNextTurn(() => {
      if (this.#isPaused || this.#isBusy || this.#calls?.mainThread.isBlocked) this.#backlog.push({ run, isTimer });
      else if (this.#isAlive) {
        this.#wasLastTaskTimer = isTimer;
        scopes.run(this.#scope, attempt, run);
      }
      if (this.network.usesHttp2) awaitImmediate(this.simulated);
    });
  }
}

/** A timer wakes the thread of its machine, which draws a random number. So it starts in an event, too. */
function deferred({ defer }: PodSimulation, { after }: LoopOptions['clock']): HostAccess['after'] {
  return (delayMs, run) => {
    let cancel: (() => void) | undefined;
    let isCancelled = false;
    defer(() => isCancelled || (cancel = after(delayMs, run)));
    return () => {
      isCancelled = true;
      cancel?.();
    };
  };
}
