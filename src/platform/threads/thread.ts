/**
 * The handles with which the main thread starts, calls, pauses and kills the threads that run actors. Comlink does not
 * notice when a worker ends, so its calls would never settle. Therefore each call also waits for the end of the worker.
 */

import { MessageChannel, type MessagePort, type ResourceLimits } from 'node:worker_threads';
import { transfer } from 'comlink';
import type { BugName } from '../../base/bugs.ts';
import { processClockMemory } from '../../runtime/host/process-clock.ts';
import type { ThreadEvent } from '../../runtime/host/thread-event.ts';
import { clearTimeout, lateValue, setTimeout } from '../../waiting/real-timers.ts';
import { PortTable } from '../system/port-table.ts';
import { afterRunning } from '../system/running-time.ts';
import type { MeshEnd } from './mesh.ts';
import { ReportReceiver } from './report-channel.ts';
import { acquireWorker, type ControlledWorker, keepWorker } from './spare-workers.ts';
import { type ClockShare, isPause, type ThreadControl, threadStates } from './thread-control.ts';
import { ThreadWorld } from './thread-world.ts';

/** The thread ended before it responded. */
export class ThreadEndedError extends Error {
  readonly thread: string;

  constructor(thread: string) {
    super(`thread ${thread} has ended`);
    this.name = 'ThreadEndedError';
    this.thread = thread;
  }
}

export interface ThreadExit {
  readonly thread: string;
  /**
   * `killed`: by `kill()` or `finish()`. `abandoned`: the same, but the thread is still stuck in native code.
   * In all other cases, the thread ended by itself.
   */
  readonly reason: 'killed' | 'abandoned' | 'outOfMemory' | 'crashed';
  readonly message: string;
}

/** A thread that runs actors: a worker, or the main thread. */
export interface Thread {
  readonly name: string;
  /** Calls the control interface of the thread. Rejects with ThreadEndedError if the thread ends first. */
  call<Result>(use: (control: ThreadControl) => Result | Promise<Result>): Promise<Result>;
  openLink(peer: string, paths: readonly string[], port: MessagePort): Promise<void>;
}

export interface WorkerOptions {
  readonly name: string;
  /** The bundle in `#workers/` that the thread runs. */
  readonly entry: string;
  readonly clusterSeed: number;
  /** Default: none. */
  readonly bugs?: readonly BugName[];
  /** Default: a clock for this thread alone. */
  readonly clock?: ClockShare;
  /** Default: the thread does not map the ports of pods. */
  readonly podPorts?: PortTable | null;
  readonly onEvent: (event: ThreadEvent) => void;
  readonly onExit: (exit: ThreadExit) => void;
  readonly resourceLimits?: ResourceLimits;
}

/** The time in which a killed thread can end by itself. */
const killWaitMs = 200;
/** The time in which a killed thread must have ended. */
export const terminateWaitMs = 3_000;
/** The time in which the thread of a stopped cluster can end its last work. */
const finishWaitMs = 500;

export class WorkerThread implements Thread {
  readonly name: string;
  readonly exited: Promise<ThreadExit>;
  readonly reports: ReportReceiver;
  readonly #entry: string;
  readonly #acquired: ControlledWorker;
  readonly #state: Int32Array;
  readonly #onError = (error: unknown): void => {
    this.#error = error as Error;
  };
  readonly #onExit: () => void;
  /** Each rejects a call that has no reply yet. */
  readonly #openCalls = new Set<(error: Error) => void>();
  #hasEnded = false;
  #endedAs: 'killed' | 'abandoned' | null = null;
  #error: (Error & { code?: string }) | undefined;

  constructor(options: WorkerOptions) {
    const { name: thread, entry, clusterSeed, bugs = [], podPorts, resourceLimits = {} } = options;
    this.name = thread;
    this.#entry = entry;
    const state = new SharedArrayBuffer(4);
    this.#state = new Int32Array(state);
    this.reports = new ReportReceiver(options.onEvent);
    const reports = this.reports.senderEnd;
    const clock = options.clock ?? { memory: processClockMemory(), thread: 0 };
    const assignment = { thread, clusterSeed, bugs, state, clock, podPorts: podPorts?.memory ?? null, reports };
    this.#acquired = acquireWorker({ entry, resourceLimits }, assignment);
    const { threadId } = this.#acquired.worker;
    const { promise, resolve } = Promise.withResolvers<ThreadExit>();
    this.exited = promise;
    this.#onExit = () => {
      this.#hasEnded = true;
      Atomics.notify(this.#state, 0);
      this.reports.close();
      podPorts?.forgetThread(threadId);
      const exit = this.#describeExit();
      resolve(exit);
      for (const reject of this.#openCalls) reject(new ThreadEndedError(thread));
      options.onExit(exit);
    };
    this.#acquired.worker.on('error', this.#onError).on('exit', this.#onExit);
  }

  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  call<Result>(use: (control: ThreadControl) => Result | Promise<Result>): Promise<Result> {
    if (this.#hasEnded) return Promise.reject(new ThreadEndedError(this.name));
    return new Promise((resolve, reject) => {
      const called = Promise.resolve(use(this.#acquired.control as ThreadControl));
      this.#openCalls.add(reject);
      called.then(resolve, reject).finally(() => this.#openCalls.delete(reject));
    });
  }

  joinMesh(end: MeshEnd): Promise<void> {
    return this.call((control) => control.joinMesh(transfer(end, [end.port as never])));
  }

  openLink(peer: string, paths: readonly string[], port: MessagePort): Promise<void> {
    return this.call((control) => control.connect(peer, paths, transfer(port, [port as never])));
  }

  /** Pauses the thread from its next turn on, which an idle thread takes at once. Messages wait until it resumes. */
  pause(): void {
    this.#setState('pausing');
    this.#acquired.worker.postMessage(null);
  }

  /** Resolves when the thread has really paused, or no longer has to. Until then, its sockets can respond. */
  async whenPaused(): Promise<void> {
    while (!this.#hasEnded && Atomics.load(this.#state, 0) === threadStates.pausing)
      await Atomics.waitAsync(this.#state, 0, threadStates.pausing).value;
  }

  resume(): void {
    this.#setState('running');
  }

  get isPaused(): boolean {
    return isPause(Atomics.load(this.#state, 0));
  }

  /**
   * Ends the thread at once, like `kill -9`. Resolves when it has ended. Unless it blocks, the thread ends by itself:
   * in the middle of some functions of Node.js, such as those that start to compress, `terminate` would abort the
   * process. Native code such as `execSync` cannot be terminated, so a thread that stays in it is abandoned. It runs no
   * JavaScript when that code returns.
   */
  async kill(): Promise<void> {
    if (this.#hasEnded) return;
    this.#endedAs = 'killed';
    this.#setState('killed');
    // Comlink ignores an empty message, but it wakes the thread.
    this.#acquired.worker.postMessage(null);
    const terminateTimer = setTimeout(() => void this.#acquired.worker.terminate(), killWaitMs);
    const cancel = afterRunning(terminateWaitMs, () => this.#release('abandoned'));
    await this.exited;
    clearTimeout(terminateTimer);
    cancel();
  }

  /**
   * Ends the work for this cluster. The thread itself can remain for the next one. Resolves when nothing of the cluster
   * is left in it.
   */
  async finish(): Promise<void> {
    if (this.#hasEnded) return;
    if (this.isPaused) return this.kill();
    const { control } = this.#acquired;
    const late = lateValue(finishWaitMs, false);
    const finished = this.call(() => control.finish()).catch(() => false);
    const isFinished = await Promise.race([finished, late]);
    if (this.#hasEnded) return;
    if (!isFinished || !keepWorker(this.#acquired, this.#entry, this.name)) return this.kill();
    this.#release('killed');
  }

  /** Treats the thread as ended, although its worker remains. */
  #release(reason: 'killed' | 'abandoned'): void {
    this.#acquired.worker.off('error', this.#onError).off('exit', this.#onExit).unref();
    this.#endedAs = reason;
    this.#onExit();
  }

  /** A killed thread stays so. */
  #setState(state: keyof typeof threadStates): void {
    if (Atomics.load(this.#state, 0) === threadStates.killed) return;
    Atomics.store(this.#state, 0, threadStates[state]);
    Atomics.notify(this.#state, 0);
  }

  #describeExit(): ThreadExit {
    const reason = this.#endedAs ?? (this.#error?.code === 'ERR_WORKER_OUT_OF_MEMORY' ? 'outOfMemory' : 'crashed');
    return { thread: this.name, reason, message: this.#error?.stack ?? '' };
  }
}

/** The current thread, with the same interface as the others. */
export class OwnThread implements Thread {
  readonly name: string;
  readonly #world: ThreadWorld;
  readonly #control: ThreadControl;

  constructor(world: ThreadWorld) {
    this.name = world.host.thread;
    this.#world = world;
    this.#control = world.control();
  }

  async call<Result>(use: (control: ThreadControl) => Result | Promise<Result>): Promise<Result> {
    return use(this.#control);
  }

  async openLink(peer: string, paths: readonly string[], port: MessagePort): Promise<void> {
    this.#world.connect(peer, paths, port);
  }
}

/** Creates a direct link between two threads. `paths` contains the paths of the actors on each of them. */
export async function linkThreads(
  left: { readonly thread: Thread; readonly paths: readonly string[] },
  right: { readonly thread: Thread; readonly paths: readonly string[] },
): Promise<void> {
  const { port1, port2 } = new MessageChannel();
  await Promise.all([
    left.thread.openLink(right.thread.name, right.paths, port1),
    right.thread.openLink(left.thread.name, left.paths, port2),
  ]);
}
