/**
 * Runs a `worker` container whose first process is the built-in shell. The shell has one worker thread, and each
 * Node.js process that it starts has another.
 */
import { emptyBytes, utf8 } from '../../../base/bytes.ts';
import type { ChildRequest, ProcessMessage } from '../../../kubernetes/ports/container-thread.ts';
import type { PartialMisses, PodFaults } from '../../../kubernetes/ports/pod-faults.ts';
import type { RouteChanges } from '../../../kubernetes/ports/routes.ts';
import { exitCodes, type ProgramListener, type ProgramUsage } from '../../containers/programs/running-program.ts';
import type { ForegroundProgram } from '../../containers/programs/terminal-program.ts';
import type { ThreadListener, WorkerProgram } from './worker-program.ts';

/** Starts the shell, or one of its children. For a child, it throws an error with a message for users. */
export type StartThread = (listener: ThreadListener, child: ChildRequest | null) => WorkerProgram;

export class WorkerProcesses implements ForegroundProgram {
  readonly #start: StartThread;
  readonly #listener: ProgramListener;
  readonly #shell: WorkerProgram;
  readonly #children = new Map<number, WorkerProgram>();
  /** The threads that have not had their first turn. The container has started when there is none. */
  #startingCount = 1;
  #isStartReported = false;
  /** The output in transit, in its order. */
  readonly #untaken: { readonly thread: WorkerProgram | undefined; bytes: number }[] = [];
  #pause: PodFaults | null = null;
  #exitCode: number | null = null;
  #wasOutOfMemory = false;

  constructor(start: StartThread, listener: ProgramListener) {
    this.#start = start;
    this.#listener = listener;
    const own: ThreadListener = {
      ...listener,
      started: () => this.#started(),
      output: (stream, bytes) => this.#output(this.#shell, stream, bytes),
      onProcess: (message) => this.#handleMessage(message),
      exited: (exitCode, isOutOfMemory) => {
        this.#exitCode = exitCode;
        this.#wasOutOfMemory ||= isOutOfMemory;
        for (const child of this.#children.values()) child.signal('SIGKILL');
        this.#reportEnd();
      },
    };
    this.#shell = start(own, null);
  }

  write(bytes: Uint8Array, isEnd: boolean, taken: (isTaken: boolean) => void): void {
    this.#shell.write(bytes, isEnd, taken);
  }

  taken(bytes: number): void {
    for (let left = bytes, [first] = this.#untaken; left > 0 && first !== undefined; [first] = this.#untaken) {
      const count = Math.min(left, first.bytes);
      first.thread?.taken(count);
      first.bytes -= count;
      left -= count;
      if (first.bytes === 0) this.#untaken.shift();
    }
  }

  signal(signal: 'SIGTERM' | 'SIGKILL'): void {
    for (const thread of signal === 'SIGKILL' ? this.#threads() : [this.#shell]) thread.signal(signal);
  }

  interrupt(): void {
    for (const thread of this.#threads()) thread.interrupt();
  }

  endOfFile(): void {
    this.#shell.endOfFile();
  }

  resize(columns: number, rows: number): void {
    for (const thread of this.#threads()) thread.resize(columns, rows);
  }

  setRoutes(changes: RouteChanges): void {
    for (const thread of this.#threads()) thread.setRoutes(changes);
  }

  async setFaults(faults: PodFaults, isPaused: boolean): Promise<string | null> {
    this.#pause = isPaused ? faults : null;
    const misses = await Promise.all(this.#threads().map((thread) => thread.setFaults(faults, isPaused)));
    return misses.find((miss) => miss !== null) ?? null;
  }

  partialMisses(): PartialMisses {
    return Object.assign({}, ...this.#threads().map((thread) => thread.partialMisses()));
  }

  async usage(): Promise<ProgramUsage | null> {
    const all = (await Promise.all(this.#threads().map((thread) => thread.usage()))).filter((each) => each !== null);
    const sum = (key: keyof ProgramUsage): number => all.reduce((total, each) => total + each[key], 0);
    return all.length === 0 ? null : { cpuNanoseconds: sum('cpuNanoseconds'), memoryBytes: sum('memoryBytes') };
  }

  #threads(): readonly WorkerProgram[] {
    return [...(this.#exitCode === null ? [this.#shell] : []), ...this.#children.values()];
  }

  #handleMessage(message: ProcessMessage): void {
    if (message.type === 'startChild') this.#startChild(message.request);
    else if (message.type === 'signalChild') this.#children.get(message.pid)?.send(message.signal);
    else if (message.type === 'childInput')
      this.#children.get(message.pid)?.write(message.bytes ?? emptyBytes, message.bytes === null, () => {});
  }

  #startChild(request: ChildRequest): void {
    const { pid, inherits } = request;
    const output: ProgramListener['output'] = (stream, bytes) => {
      const child = this.#children.get(pid);
      if (inherits[stream] !== null) return this.#output(child, inherits[stream], bytes);
      child?.taken(bytes.length);
      return this.#shell.tell({ type: 'childOutput', pid, stream, bytes });
    };
    const exited: ProgramListener['exited'] = (exitCode, isOutOfMemory) => {
      this.#children.delete(pid);
      this.#wasOutOfMemory ||= isOutOfMemory;
      this.#shell.tell({ type: 'childExited', pid, exitCode });
      this.#reportEnd();
    };
    const startFailed = (message: string): void => {
      output('stderr', utf8(`node: ${message}\n`));
      this.#started();
      exited(1, false);
    };
    const started = (): void => this.#started();
    const onProcess = (): void => this.#shell.tell({ type: 'childWantsInput', pid });
    this.#startingCount += 1;
    try {
      const child = this.#start({ ...this.#listener, started, startFailed, output, exited, onProcess }, request);
      this.#children.set(pid, child);
      if (this.#pause !== null) void child.setFaults(this.#pause, true);
    } catch (error) {
      startFailed((error as Error).message);
    }
  }

  #output(thread: WorkerProgram | undefined, stream: 'stdout' | 'stderr', bytes: Uint8Array): void {
    this.#untaken.push({ thread, bytes: bytes.length });
    this.#listener.output(stream, bytes);
  }

  #started(): void {
    this.#startingCount -= 1;
    if (this.#startingCount > 0 || this.#isStartReported) return;
    this.#isStartReported = true;
    this.#listener.started();
  }

  #reportEnd(): void {
    if (this.#exitCode === null || this.#children.size > 0) return;
    this.#listener.exited(this.#exitCode, this.#wasOutOfMemory && this.#exitCode === exitCodes.killed);
  }
}
