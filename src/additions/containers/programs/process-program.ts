/**
 * Runs the program of a `process` container as a process of this machine, in its own process group.
 * `process-runtime.ts` creates it, and `ProcessTable` enforces its limits from outside.
 */

import type { ChildProcess } from 'node:child_process';
import { constants } from 'node:os';
import { emptyBytes } from '../../../base/bytes.ts';
import type { PodFaults } from '../../../kubernetes/ports/pod-faults.ts';
import type { ProgramLimits } from '../../../kubernetes/ports/programs-port.ts';
import { signalTree, startTree } from '../../../platform/system/processes.ts';
import { system } from '../../../platform/system/system.ts';
import { ChildStreams } from './child-streams.ts';
import { type Guard, markVariable } from './guard.ts';
import type { OutputPipes } from './output-pipes.ts';
import type { ProcessTable } from './process-table.ts';
import { exitCodes, type ProgramListener, type ProgramUsage } from './running-program.ts';
import type { ForegroundProgram } from './terminal-program.ts';

export interface ProcessProgramOptions {
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly workingDirectory: string;
  readonly stdin: boolean;
  /** In bytes. 0 means no limit. */
  readonly memoryLimitBytes: number;
  /**
   * The value of the environment variable by which the processes of this program are told from others of the node. The
   * mark of an exec begins with that of its container.
   */
  readonly mark: string;
  /** True for an additional command in a container. */
  readonly isExec: boolean;
  /** Null where the streams of Node.js are good enough. */
  readonly pipes: OutputPipes | null;
  readonly guard: Guard;
  readonly table: ProcessTable;
  readonly listener: ProgramListener;
}

/** What to do on a machine with one loopback address. */
export const sharedPortsAdvice =
  'On this system, all processes share the ports of 127.0.0.1. Listen there, not at status.podIP, and give each pod ' +
  'another port. Replicas of a server need the runtime "worker", whose pods have their own ports.';
/** How Node.js, Go, Python and Java say that they cannot listen. */
const listenErrors =
  /EADDRINUSE|EADDRNOTAVAIL|address already in use|assign requested address|one usage of each socket|not valid in its context/i;

export class ProcessProgram implements ForegroundProgram {
  readonly #options: ProcessProgramOptions;
  readonly #child: ChildProcess;
  /** The process whose streams have the output. */
  readonly #relay: ChildProcess;
  readonly #streams: ChildStreams;
  /** The id of its process group, or 0 if it has not started. */
  readonly #group: number;
  #isOutOfMemory = false;
  #hasEnded = false;
  #isPaused = false;
  #couldNotListen = false;
  /** On systems without signals, the one for which the program was ended. */
  #endedFor: 'SIGTERM' | 'SIGKILL' | null = null;

  constructor(options: ProcessProgramOptions) {
    this.#options = options;
    const { argv, env, workingDirectory, stdin, guard, table, mark, memoryLimitBytes } = options;
    const start = (stdout: number | 'pipe', stderr: number | 'pipe'): ChildProcess =>
      startTree(argv, {
        cwd: workingDirectory,
        env: { ...env, [markVariable]: mark },
        stdio: [stdin ? 'pipe' : 'ignore', stdout, stderr],
      });
    const piped = options.pipes?.open(start);
    this.#child = piped?.started ?? start('pipe', 'pipe');
    this.#relay = piped?.relay ?? this.#child;
    const output = (stream: 'stdout' | 'stderr', bytes: Uint8Array): void => {
      if (!system.hasLoopbackNetwork) this.#couldNotListen ||= listenErrors.test(Buffer.from(bytes).toString('latin1'));
      options.listener.output(stream, bytes);
    };
    this.#streams = new ChildStreams(this.#child, output, this.#relay);
    this.#group = this.#child.pid ?? 0;
    if (this.#group > 0) {
      guard.add(this.#group);
      const onExcess = (excess: 'memory' | 'processes'): void => this.#exceeded(excess);
      table.watch(this.#group, { mark: `${markVariable}=${mark}`, memoryLimitBytes, onExcess });
    }
    this.#listen();
  }

  write(bytes: Uint8Array, isEnd: boolean, taken: (isTaken: boolean) => void): void {
    this.#streams.write(bytes, isEnd, taken);
  }

  taken(bytes: number): void {
    this.#streams.taken(bytes);
  }

  signal(signal: 'SIGTERM' | 'SIGKILL'): void {
    if (this.#group === 0 || this.#hasEnded) return;
    if (!system.hasSignals && this.#child.exitCode === null) this.#endedFor ??= signal;
    signalTree(this.#child, signal);
    // Processes that have left the group are found by the mark in their environment.
    if (signal === 'SIGKILL') this.#options.table.signalMarked(this.#group, 'SIGKILL');
  }

  async setFaults(_faults: PodFaults, isPaused: boolean): Promise<string | null> {
    if (!system.hasSignals) return isPaused ? 'this system has no SIGSTOP: use the runtime worker' : null;
    if (isPaused === this.#isPaused || this.#group === 0 || this.#hasEnded) return null;
    this.#isPaused = isPaused;
    const signal = isPaused ? 'SIGSTOP' : 'SIGCONT';
    signalTree(this.#child, signal);
    this.#options.table.signalMarked(this.#group, signal);
    return null;
  }

  interrupt(): void {
    if (this.#group !== 0 && !this.#hasEnded) signalTree(this.#child, 'SIGINT');
  }

  /** A pipe can end only once, so this also ends the input of a shell that has started the reader. */
  endOfFile(): void {
    this.write(emptyBytes, true, () => {});
  }

  limit({ memoryLimitBytes }: ProgramLimits): void {
    this.#options.table.limit(this.#group, memoryLimitBytes);
  }

  resize(): void {
    // The process has no kernel terminal, so there is nothing to resize.
  }

  async usage(): Promise<ProgramUsage | null> {
    return this.#options.table.usageOf(this.#group);
  }

  #listen(): void {
    const child = this.#child;
    const { listener } = this.#options;
    child.once('spawn', () => listener.started());
    child.once('error', (error) => {
      if (this.#group === 0) listener.startFailed(startError(this.#options.argv[0] ?? '', error));
    });
    const relay = this.#relay;
    const closed = (each: ChildProcess): Promise<void> => new Promise((resolve) => each.once('close', () => resolve()));
    child.once('exit', () => {
      // When the first process ends, the container ends. What a hook has left in the background runs until then, if it
      // can be found by its mark.
      if (!this.#options.isExec || !system.hasProc) {
        signalTree(child, 'SIGKILL');
        this.#options.table.signalMarked(this.#group, 'SIGKILL');
      }
      this.#options.guard.remove(this.#group);
      this.#streams.drain(() => {
        if (relay !== child) signalTree(relay, 'SIGKILL');
        for (const stream of relay.stdio) stream?.destroy();
      });
    });
    void Promise.all([closed(child), closed(relay)]).then(() => this.#ended());
  }

  #ended(): void {
    if (this.#group === 0) return;
    const { exitCode: code, signalCode: signal } = this.#child;
    this.#hasEnded = true;
    this.#options.table.forget(this.#group);
    if (this.#couldNotListen && code !== 0) this.#streams.wrote('stderr', Buffer.from(`${sharedPortsAdvice}\n`));
    const exitCode = this.#endedFor === null ? codeOf(code, signal) : codeOf(null, this.#endedFor);
    this.#options.listener.exited(this.#isOutOfMemory ? exitCodes.killed : exitCode, this.#isOutOfMemory);
  }

  #exceeded(excess: 'memory' | 'processes'): void {
    this.#isOutOfMemory = excess === 'memory';
    if (excess === 'processes') this.#streams.wrote('stderr', Buffer.from('killed: too many processes\n'));
    this.signal('SIGKILL');
  }
}

function codeOf(code: number | null, signal: NodeJS.Signals | null): number {
  if (code !== null) return code;
  return signal === null ? 1 : 128 + (constants.signals[signal] ?? 0);
}

function startError(program: string, error: NodeJS.ErrnoException): string {
  if (error.code === 'ENOENT') return `exec: "${program}": executable file not found in $PATH`;
  if (error.code === 'EACCES') return `exec: "${program}": permission denied`;
  return `exec: "${program}": ${error.message}`;
}
