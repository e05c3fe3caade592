/**
 * A fabric runs and links the threads and actors of a cluster, and can inject faults into both. There are two fabrics:
 * `WorkerFabric` with real worker threads, and `SimulatedFabric`. The rest of this folder works with both.
 *
 * To start an actor on its own thread: call `startThread`, `link` the thread with the threads that it talks to, then
 * call `startActors`. `Launcher` does all of this, and restarts the actor after a crash.
 */

import type { Observable } from 'rxjs';
import type { WallMs } from '../../base/brand.ts';
import type { ActorSpec } from '../host/cell.ts';
import type { HostFaults } from '../host/faults/host-faults.ts';
import type { FaultRule } from '../host/faults/link-faults.ts';
import type { HostReport } from '../host/host-report.ts';
import type { ThreadEvent } from '../host/thread-event.ts';
import type { FabricEnvironment } from './environment.ts';

export interface ThreadSpec {
  readonly name: string;
  /**
   * The type of thread. It decides which roles the actors can have: with workers through the bundled file, in
   * simulation through `simulatedRoles`.
   */
  readonly entry: string;
  /** The number of members whose actors the thread runs. */
  readonly members: number;
  readonly memoryLimitMb?: number;
  /** Spawned actors whose messages wait on the thread until `startActors` or `killActor`. */
  readonly expected?: readonly string[];
}

export interface LinkEnd {
  readonly thread: string;
  readonly paths: readonly string[];
}

/** A delayed task of the runtime, as data, so that forks of a simulation can do it too. */
export type RuntimeTask =
  /** Restarts a spawned actor that has escalated a crash of this incarnation. */
  | { readonly type: 'startActor'; readonly path: string; readonly incarnation: number }
  | { readonly type: 'startThread'; readonly thread: string }
  | { readonly type: 'startChildThread'; readonly name: string; readonly asker: string }
  | { readonly type: 'lookAtChildThreads' };

export interface FabricEvents {
  /** Called for each event on a thread, and for each message while messages are observed. */
  readonly onEvent: (thread: string, event: ThreadEvent) => void;
  /** Called when a thread ended without being killed by the cluster. */
  readonly onCrash: (thread: string, reason: string) => void;
}

/** The part of the clock for deadlines and inspections. */
export type Clock = Pick<FabricClock, 'wallMs' | 'monotonicMs' | 'trueMs' | 'after' | 'afterMessage' | 'drive'>;

/** Starts, links and ends threads and their actors. */
export interface FabricThreads {
  /** Resolves when the thread can start actors. Its name must not be in use. */
  startThread(threadSpec: ThreadSpec): Promise<void>;
  /** Starts actors in order. Rejects with the error of an `init`, or if the thread has ended. */
  startActors(thread: string, specs: readonly ActorSpec[]): Promise<void>;
  stopActor(thread: string, path: string): Promise<void>;
  killActor(thread: string, path: string): Promise<void>;
  /** Sends new args to a running actor. Resolves when it is certain that the actor receives them. */
  reconfigureActor(thread: string, path: string, args: unknown): Promise<void>;
  /** Links two threads. A paused thread gets the link before it resumes. */
  link(left: LinkEnd, right: LinkEnd): Promise<void>;
  /**
   * Enters spawned actors of a thread in the directory, which the main thread and all threads of spawned actors read.
   * The fabric links these threads as needed. Call it again when the thread has restarted, to renew the watches.
   */
  addRoutes(thread: string, paths: readonly string[]): void;
  removeRoutes(paths: readonly string[]): void;
  /** Makes a thread of spawned actors report `drained` when its links are empty, except those to paused threads. */
  drainThread(name: string): void;
  /**
   * Closes the links of a thread of spawned actors that is about to be removed, so that further children wait for its
   * successor. Returns false, and does nothing, if a child runs there or is on its way.
   */
  unlinkThread(name: string): boolean;
  /** Returns the time until all messages that a thread has sent have arrived. Those of real threads arrive at once. */
  transitMs(thread: string): number;
  /** Ends a thread at once, like `kill -9`. If it has crashed, messages stop waiting for its restart. */
  killThread(name: string): Promise<void>;
  threads(): readonly string[];
}

/** Pauses threads and actors, and disturbs their links, clocks and disks. */
export interface FabricFaults {
  suspendActor(thread: string, path: string): Promise<void>;
  resumeActor(thread: string, path: string): Promise<void>;
  pauseThread(name: string): void;
  resumeThread(name: string): void;
  isPaused(name: string): boolean;
  /**
   * Stops all threads and their time, as if the whole machine were paused. The program that runs the cluster continues.
   */
  pauseAll(): void;
  resumeAll(): void;
  /**
   * Waits for a limited time until these paused threads have really stopped running. Absent if a pause takes effect at
   * once.
   */
  whenThreadsPaused?(threads: readonly string[]): Promise<void>;
  /** Replaces the fault rules on all threads, including those that start later. */
  setFaults(rules: readonly FaultRule[]): Promise<void>;
  /** Replaces the faults of clocks, disks and processors on all threads, including those that start later. */
  setHostFaults(faults: HostFaults): Promise<void>;
}

/** The time of a cluster: real or simulated. `Task` describes the delayed tasks that higher layers add. */
export interface FabricClock<Task = never> {
  wallMs(): WallMs;
  /** Returns the time for deadlines. It stops while the whole cluster is paused. */
  monotonicMs(): number;
  /** Returns the time for reports. It never stops. */
  trueMs(): number;
  /** Returns how long the threads have waited for a CPU, since any fixed moment. Simulated threads never do. */
  starvedMs(): number;
  /** Returns the time until the simulated processes that are starting now have started. */
  startingMs?(): number;
  /** Resolves after `durationMs` of the fabric's time. */
  sleep(durationMs: number): Promise<void>;
  /**
   * Calls `run` after `delayMs` of the fabric's time. The returned function cancels the call. `task` describes the
   * task for forks of the cluster. Tasks without it belong to the program, and forks do not repeat them.
   */
  after(delayMs: number, run: () => void, task?: RuntimeTask | Task): () => void;
  /** Like `after`, for reports. It does not change a simulated run, and does not keep the process alive. */
  inBackground(delayMs: number, run: () => void): () => void;
  /**
   * Calls `run` when the message with this number has been sent, unless the returned function is called before. Returns
   * null on real threads, where messages have no numbers.
   */
  afterMessage(number: number, run: () => void): (() => void) | null;
  /** Awaits a promise. In simulation, the clock advances only while something is awaited with this method. */
  drive<T>(promise: Promise<T>): Promise<T>;
  /** Does work that takes real time. In simulation, the clock stands still for it, and calls end in their order. */
  whileStill<T>(work: () => Promise<T>): Promise<T>;
  /**
   * Returns an Observable for user code. In simulation, the clock advances while an idle program is subscribed to it;
   * see idle-program.ts.
   */
  observable<T>(source$: Observable<T>): Observable<T>;
}

export interface Fabric<Task = never> extends FabricThreads, FabricFaults, FabricClock<Task> {
  /** The environment of the thread on which the user's program and this library run. */
  readonly environment: FabricEnvironment;
  /**
   * Returns a digest of all messages between threads. It is equal for equal simulated runs. Returns null for real
   * threads.
   */
  traceHash(): string | null;
  observeMessages(enabled: boolean): Promise<void>;
  /**
   * Resolves with a report about a thread, or with null if it has ended or does not respond because it is paused or
   * blocked.
   */
  inspect(thread: string, extraMs?: number): Promise<HostReport | null>;
  /** Resolves with true if a thread runs and is not paused, but does not respond. */
  isBlocked(thread: string): Promise<boolean>;
  /** Ends all threads and releases the resources of the fabric. */
  close(): Promise<void>;
}
