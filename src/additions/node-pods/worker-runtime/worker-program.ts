/**
 * The node's handle for one program of a container that runs on a worker thread. If the thread blocks, runs out of
 * memory or throws, other programs are not affected.
 */

import { createRequire } from 'node:module';
import { setTimeout as delay } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { type ResourceLimits, threadId, Worker } from 'node:worker_threads';
import { must } from '../../../base/assert.ts';
import { emptyBytes, ownBytes } from '../../../base/bytes.ts';
import {
  type ContainerStartup,
  type Dial,
  type FromContainer,
  type ProcessMessage,
  runStates,
  type ToContainer,
} from '../../../kubernetes/ports/container-thread.ts';
import type { PartialMisses, PodFaults } from '../../../kubernetes/ports/pod-faults.ts';
import type { RouteChanges, SocketAddress } from '../../../kubernetes/ports/routes.ts';
import { endpointConnectMs } from '../../../platform/io/forwarding/limits.ts';
import { portTable } from '../../../platform/nodejs/sockets/port-mapping.ts';
import {
  faultWaitMs,
  firstTurnWaitMs,
  killWaitMs,
  measureWaitMs,
  workerHeapMbMin,
} from '../../containers/programs/limits.ts';
import { exitCodes, type ProgramListener, type ProgramUsage } from '../../containers/programs/running-program.ts';
import type { SharedMemory } from '../../containers/programs/shared-memory.ts';
import type { ForegroundProgram } from '../../containers/programs/terminal-program.ts';
import { threadNanoseconds } from '../../containers/programs/thread-time.ts';
import type { WorkerConnections } from '../../containers/programs/worker-connections.ts';
import type { WorkerRoutes } from '../../containers/programs/worker-routes.ts';
import type { WorkerChildren } from './worker-children.ts';

export interface WorkerProgramOptions {
  readonly startup: Omit<ContainerStartup, 'outputBytes' | 'routes' | 'podPorts' | 'faults' | 'runState'>;
  readonly env: Readonly<Record<string, string>>;
  /** In bytes. 0 means no limit. */
  readonly memoryLimitBytes: number;
  readonly memory: SharedMemory;
  readonly routes: WorkerRoutes;
  readonly connections: WorkerConnections;
  /** Null for built-in programs, which start none. */
  readonly children: WorkerChildren | null;
  readonly podUid: string;
  /** What the program gets in place of SIGTERM. */
  readonly stopSignal: string;
  readonly listener: ThreadListener;
}

export interface ThreadListener extends ProgramListener {
  /** Only for a shell and its children. */
  onProcess?(message: ProcessMessage): void;
}

const bytesPerMb = 1024 * 1024;
const nanosecondsPerMs = 1_000_000;
const entry = '#workers/container';
/** By default, V8 lets the young generation of each thread grow to 48 MB. A limit of memory allows more. */
const youngGenerationMb = 4;

export class WorkerProgram implements ForegroundProgram {
  readonly #worker: Worker;
  readonly #options: WorkerProgramOptions;
  readonly #outputBytes: Int32Array;
  readonly #inputs = new Map<number, (isTaken: boolean) => void>();
  readonly #runState: Int32Array;
  /** The functions that cancel the connections which it has asked for, but not yet made. */
  readonly #dials = new Map<number, () => void>();
  /** The functions that wait until it has applied faults, one for each message. */
  readonly #applying: (() => void)[] = [];
  /** The functions that wait until it is blocked by a pause. */
  readonly #blocking: (() => void)[] = [];
  #lastInput = 0;
  #isKilled = false;
  #isOutOfMemory = false;
  #refusal: string | null = null;
  #hasStarted = false;
  #isStartReported = false;
  #thread = 0;
  /** The memory in its last report. */
  #memoryBytes = 0;
  /** Functions that wait for its next report. */
  readonly #measuring: (() => void)[] = [];
  /**
   * The output in this turn of the event loop. It is collected, so that a program with many small writes causes few
   * events.
   */
  #output: { readonly stream: 'stdout' | 'stderr'; readonly parts: Uint8Array[] }[] = [];

  constructor(options: WorkerProgramOptions) {
    this.#options = options;
    const { startup, env, memoryLimitBytes } = options;
    const outputBytes = new SharedArrayBuffer(4);
    this.#outputBytes = new Int32Array(outputBytes);
    const ports = must(portTable(), 'the thread of a node has the port table of its cluster');
    const podPorts = { memory: ports.memory, nodeThread: threadId };
    const runState = new SharedArrayBuffer(4);
    this.#runState = new Int32Array(runState);
    const current = { routes: options.routes.whole(), faults: options.connections.faults };
    const workerData: ContainerStartup = { ...startup, podPorts, ...current, outputBytes, runState };
    const { resolve } = createRequire(import.meta.url);
    this.#worker = new Worker(pathToFileURL(resolve(entry)), {
      name: startup.container,
      workerData,
      env: { ...env },
      argv: [...startup.argv],
      execArgv: (startup.node?.flags ?? []).filter((flag) => flag !== '--expose-gc'),
      // The output of the program has its own channel with back-pressure. These streams only have messages from Node.js
      // itself.
      stdout: true,
      stderr: true,
      resourceLimits: limitsOf(memoryLimitBytes),
    });
    const { threadId: own } = this.#worker;
    this.#worker.once('exit', () => ports.forgetThread(own));
    this.#listen();
  }

  write(bytes: Uint8Array, isEnd: boolean, taken: (isTaken: boolean) => void): void {
    this.#lastInput += 1;
    this.#inputs.set(this.#lastInput, taken);
    // The thread would get the whole buffer of a view, with messages for other pods.
    this.tell({ type: 'input', id: this.#lastInput, bytes: ownBytes(bytes), isEnd });
  }

  taken(bytes: number): void {
    Atomics.sub(this.#outputBytes, 0, bytes);
    Atomics.notify(this.#outputBytes, 0);
  }

  signal(signal: 'SIGTERM' | 'SIGKILL'): void {
    this.send(signal === 'SIGTERM' ? this.#options.stopSignal : signal);
  }

  /**
   * A killed thread ends by itself if it can. In the middle of some functions of Node.js, such as those that start to
   * compress, `terminate` would abort the process.
   */
  send(signal: string): void {
    this.tell({ type: 'signal', signal });
    if (signal !== 'SIGKILL' || this.#isKilled) return;
    this.#isKilled = true;
    this.#setRunState(runStates.killed);
    // A thread that waits in `execSync` cannot end before its child.
    this.#options.children?.kill();
    const killTimer = setTimeout(() => void this.#worker.terminate(), killWaitMs);
    this.#worker.once('exit', () => clearTimeout(killTimer));
  }

  interrupt(): void {
    this.tell({ type: 'interrupt' });
  }

  endOfFile(): void {
    this.write(emptyBytes, false, () => {});
  }

  resize(columns: number, rows: number): void {
    this.tell({ type: 'resize', columns, rows });
  }

  setRoutes(changes: RouteChanges): void {
    this.tell({ type: 'routes', changes });
  }

  async setFaults(faults: PodFaults, isPaused: boolean): Promise<string | null> {
    if (this.#isKilled) return null;
    const applied = new Promise<void>((resolve) => {
      this.#applying.push(resolve);
      // A paused thread gets the faults when it resumes, before its program runs again.
      if (isPaused) this.#blocking.push(resolve);
    });
    if (isPaused) this.#setRunState(runStates.paused);
    this.tell({ type: 'faults', faults });
    if (!isPaused) this.#setRunState(runStates.running);
    this.#options.children?.setPaused(isPaused);
    // A thread that is still starting has run nothing of its program, and looks at the cell first.
    if (!this.#hasStarted) return null;
    const isLate = await Promise.race([applied, delay(faultWaitMs, true, { ref: false })]);
    return isLate === true && isPaused
      ? 'its thread is busy, and pauses only when it yields: use the runtime process'
      : null;
  }

  partialMisses(): PartialMisses {
    return this.#options.children?.misses() ?? {};
  }

  #setRunState(state: number): void {
    Atomics.store(this.#runState, 0, state);
    Atomics.notify(this.#runState, 0);
  }

  #dial(id: number, dial: Dial): void {
    const { connections, routes, startup } = this.#options;
    const routed = dial.isApi ? dial : { ...dial, peer: routes.withTunnel(dial.peer) };
    const reply = (address: SocketAddress | null): void =>
      this.tell({ type: 'endpoints', id, endpoints: address === null ? [] : [address] });
    this.#dials.set(
      id,
      connections.open(startup.location, routed, reply, () => this.#dials.delete(id)),
    );
  }

  #cancelDial(id: number): void {
    this.#dials.get(id)?.();
    this.#dials.delete(id);
  }

  async usage(): Promise<ProgramUsage | null> {
    if (!this.#hasStarted) return null;
    const reported = new Promise<void>((resolve) => this.#measuring.push(resolve));
    this.tell({ type: 'measure' });
    await Promise.race([reported, delay(measureWaitMs, undefined, { ref: false })]);
    return { cpuNanoseconds: this.#cpuNanoseconds(), memoryBytes: this.#memoryBytes };
  }

  /**
   * Returns the CPU time of its thread. Where threads have no ids, returns the time in which its event loop was active.
   */
  #cpuNanoseconds(): number {
    const onProcessor = this.#thread === 0 ? null : threadNanoseconds(this.#thread);
    return onProcessor ?? Math.round(this.#worker.performance.eventLoopUtilization().active * nanosecondsPerMs);
  }

  tell(message: ToContainer): void {
    this.#worker.postMessage(message);
  }

  #listen(): void {
    const { listener } = this.#options;
    const worker = this.#worker;
    worker.on('message', (message: FromContainer) => this.#handleMessage(message));
    worker.on('error', (error: Error & { readonly code?: string }) => {
      this.#isOutOfMemory = error.code === 'ERR_WORKER_OUT_OF_MEMORY';
      const text = error instanceof Error ? (error.stack ?? error.message) : `Uncaught ${String(error)}`;
      this.#write('stderr', Buffer.from(`${text}\n`));
    });
    worker.stdout.on('data', (bytes: Buffer) => this.#write('stdout', bytes));
    worker.stderr.on('data', (bytes: Buffer) => this.#write('stderr', bytes));
    worker.once('exit', (code) => {
      this.#options.children?.kill();
      for (const taken of this.#inputs.values()) taken(false);
      this.#inputs.clear();
      for (const resolve of this.#applying.splice(0)) resolve();
      // Its last connections may still wait to be accepted.
      for (const cancel of this.#dials.values()) setTimeout(cancel, endpointConnectMs).unref();
      this.#tellOutput();
      if (this.#refusal !== null) return listener.startFailed(this.#refusal);
      this.#reportStart();
      const isKilled = this.#isKilled || this.#isOutOfMemory;
      return listener.exited(isKilled ? exitCodes.killed : code & 0xff, this.#isOutOfMemory);
    });
  }

  #handleMessage(message: FromContainer): void {
    switch (message.type) {
      case 'output':
        return this.#gather(message.stream, message.bytes);
      case 'threw':
        return this.#options.listener.threw?.(message.error);
      case 'obstacle':
        return this.#options.listener.metObstacle?.(message.text);
      case 'process':
        return this.#options.listener.onProcess?.(message.message);
      case 'inputTaken':
        this.#inputs.get(message.id)?.(true);
        this.#inputs.delete(message.id);
        return undefined;
      case 'wantMemory': {
        const buffer = this.#options.memory.get(this.#options.podUid, message.key, message.bytes);
        return this.tell({ type: 'memory', id: message.id, buffer });
      }
      case 'wantEndpoints': {
        const endpoints = this.#options.routes.endpoints(message.route, this.#options.startup.address);
        return this.tell({ type: 'endpoints', id: message.id, endpoints });
      }
      case 'dial':
        return this.#dial(message.id, message.dial);
      case 'cancelDial':
        return this.#cancelDial(message.id);
      case 'child':
      case 'thread':
        return this.#options.children?.note(message);
      case 'faultsApplied':
        return this.#applying.shift()?.();
      case 'blocked':
        for (const resolve of this.#blocking.splice(0)) resolve();
        return undefined;
      case 'started':
        this.#hasStarted = true;
        this.#thread = message.thread;
        this.#memoryBytes = message.memoryBytes;
        setTimeout(() => this.#reportStart(), firstTurnWaitMs).unref();
        return undefined;
      case 'initialized':
        this.#tellOutput();
        return this.#reportStart();
      case 'holds':
        this.#memoryBytes = message.memoryBytes;
        for (const resolve of this.#measuring.splice(0)) resolve();
        return undefined;
      case 'notFound':
        this.#refusal = message.message;
        return undefined;
    }
  }

  /** A pod without probes is Ready after this report, so the report waits for the first turn of the program. */
  #reportStart(): void {
    if (this.#isStartReported) return;
    this.#isStartReported = true;
    this.#options.listener.started();
  }

  /** Adds output that the counter of the thread does not include. */
  #write(stream: 'stdout' | 'stderr', bytes: Uint8Array): void {
    Atomics.add(this.#outputBytes, 0, bytes.length);
    this.#gather(stream, bytes);
  }

  #gather(stream: 'stdout' | 'stderr', bytes: Uint8Array): void {
    const last = this.#output.at(-1);
    if (last === undefined) setImmediate(() => this.#tellOutput());
    if (last?.stream === stream) last.parts.push(bytes);
    else this.#output.push({ stream, parts: [bytes] });
  }

  #tellOutput(): void {
    const gathered = this.#output;
    this.#output = [];
    for (const { stream, parts } of gathered) this.#options.listener.output(stream, Buffer.concat(parts));
  }
}

function limitsOf(memoryLimitBytes: number): ResourceLimits {
  if (memoryLimitBytes === 0) return { maxYoungGenerationSizeMb: youngGenerationMb };
  const heapMb = Math.max(workerHeapMbMin, Math.floor(memoryLimitBytes / bytesPerMb));
  return {
    maxOldGenerationSizeMb: heapMb,
    maxYoungGenerationSizeMb: Math.max(youngGenerationMb, Math.floor(heapMb / 8)),
  };
}
