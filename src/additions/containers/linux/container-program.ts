/**
 * A program in a Linux container, run by runc: the program of the container itself, or an additional command in it.
 * runc stays in the foreground, passes on the streams and returns the exit code. It writes a file with the process id
 * when the program has started.
 */

import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { existsSync, type FSWatcher, readFileSync, rmSync, watch } from 'node:fs';
import { constants } from 'node:os';
import { dirname, join } from 'node:path';
import type { PodFaults } from '../../../kubernetes/ports/pod-faults.ts';
import type { ProgramLimits } from '../../../kubernetes/ports/programs-port.ts';
import type { ContainerLimits } from '../oci/resources.ts';
import { ChildStreams } from '../programs/child-streams.ts';
import {
  exitCodes,
  type ProgramListener,
  type ProgramUsage,
  type RunningProgram,
} from '../programs/running-program.ts';
import { type NodeNamespaces, quoted, textOf, toolPath } from './node-namespaces.ts';

export interface ContainerProgramOptions {
  readonly node: NodeNamespaces;
  /** The arguments of runc, without the options for the log and the file with the process id. */
  readonly command: readonly string[];
  /** The arguments after the option for the file with the process id. */
  readonly args: readonly string[];
  /** Returns the command line that prepares something and then runs runc. */
  readonly within?: (line: readonly string[]) => readonly string[];
  /** The beginning of the names of its files. Nothing else writes to this folder. */
  readonly files: string;
  readonly stdin: boolean;
  readonly tty: boolean;
  /** The number of the signal that asks it to end. */
  readonly stopSignal: number;
  readonly listener: ProgramListener;
  /** Called when it has started, with its process id in the namespaces of the node. */
  readonly onStart?: (pid: number) => void;
  /** Called when it has ended. Resolves with whether it was killed because of its memory. */
  readonly onExit?: () => Promise<boolean>;
  readonly usage?: () => ProgramUsage | null;
  readonly limit?: (limits: ContainerLimits) => void;
}

/**
 * Sends a signal to all processes of a container, which are those in the mount namespace of its program. The second
 * round finds those that were started during the first. A frozen cgroup would not do: it needs root, and with cgroups
 * v1 its processes survive SIGKILL.
 */
const signalAllScript = `
for round in 1 2; do
  for process in /proc/[0-9]*; do
    if [ "$process/ns/mnt" -ef "/proc/$2/ns/mnt" ]; then kill "-$1" "\${process#/proc/}" || true; fi
  done
done
`;

export class ContainerProgram implements RunningProgram {
  readonly #options: ContainerProgramOptions;
  readonly #child: ChildProcess;
  readonly #streams: ChildStreams;
  readonly #watcher: FSWatcher;
  /** Output before the start was reported. If the program cannot start, these are only the messages of runc. */
  #early: (readonly ['stdout' | 'stderr', Uint8Array])[] | null = [];
  /** The process id in the namespaces of the node. 0 before the start. */
  #pid = 0;
  #waitingSignal: number | null = null;
  #isPaused = false;
  /** Resolves when the last pause or resume is in force. */
  #signalling = Promise.resolve();
  #size: readonly [number, number] | null = null;

  constructor(options: ContainerProgramOptions) {
    this.#options = options;
    const { node, command, args, files, stdin, tty } = options;
    const log = ['--log', `${files}.log`, '--log-format', 'json'];
    const runc = ['runc', ...log, ...command, '--pid-file', `${files}.pid`, ...args];
    const line = node.enter(options.within?.(runc) ?? runc);
    const [file = '', ...rest] = tty ? withTerminal(line, `${files}.tty`) : line;
    this.#watcher = watch(dirname(files), () => this.#checkStarted());
    this.#watcher.on('error', () => {});
    this.#child = spawn(file, rest, {
      env: { PATH: toolPath(), SHELL: '/bin/sh' },
      detached: true,
      stdio: [stdin || tty ? 'pipe' : 'ignore', 'pipe', 'pipe'],
    });
    this.#streams = new ChildStreams(this.#child, (stream, bytes) => {
      if (this.#early === null) options.listener.output(stream, bytes);
      else this.#early.push([stream, bytes]);
    });
    this.#child.once('error', (error) => this.#failed(error.message));
    this.#child.once('close', (code) => void this.#ended(code ?? exitCodes.killed));
  }

  write(bytes: Uint8Array, isEnd: boolean, taken: (isTaken: boolean) => void): void {
    this.#streams.write(bytes, isEnd, taken);
  }

  taken(bytes: number): void {
    this.#streams.taken(bytes);
  }

  signal(signal: 'SIGTERM' | 'SIGKILL'): void {
    const sent = signal === 'SIGTERM' ? this.#options.stopSignal : constants.signals.SIGKILL;
    if (this.#pid === 0) this.#waitingSignal = sent;
    else this.#options.node.signal(this.#pid, sent);
  }

  async setFaults(_faults: PodFaults, isPaused: boolean): Promise<null> {
    if (isPaused !== this.#isPaused && this.#pid !== 0) this.#signalAll(isPaused ? 'STOP' : 'CONT');
    this.#isPaused = isPaused;
    await this.#signalling;
    return null;
  }

  #signalAll(signal: 'STOP' | 'CONT'): void {
    const send = (): Promise<void> => this.#options.node.run(signalAllScript, [signal, String(this.#pid)]);
    // The script only fails if the node has ended.
    this.#signalling = this.#signalling.then(send).catch(() => {});
  }

  limit({ memoryLimitBytes, cpuLimitMillis = 0, cpuRequestMillis = 0 }: ProgramLimits): void {
    this.#options.limit?.({ memoryLimitBytes, cpuLimitMillis, cpuRequestMillis });
  }

  resize(columns: number, rows: number): void {
    this.#size = [columns, rows];
    const terminal = textOf(`${this.#options.files}.tty`).trim();
    if (this.#pid === 0 || terminal === '') return;
    // runc follows the size of its own terminal.
    execFile('stty', ['-F', terminal, 'cols', String(columns), 'rows', String(rows)], () => {});
  }

  async usage(): Promise<ProgramUsage | null> {
    return this.#options.usage?.() ?? null;
  }

  /** Reports the start once the file with the process id exists. */
  #checkStarted(): void {
    if (this.#early === null || !existsSync(`${this.#options.files}.pid`)) return;
    const { listener, onStart, files } = this.#options;
    this.#pid = Number(readFileSync(`${files}.pid`, 'utf8'));
    this.#watcher.close();
    if (this.#isPaused) this.#signalAll('STOP');
    onStart?.(this.#pid);
    listener.started();
    for (const [stream, bytes] of this.#early) listener.output(stream, bytes);
    this.#early = null;
    if (this.#waitingSignal !== null) this.#options.node.signal(this.#pid, this.#waitingSignal);
    if (this.#size !== null) this.resize(...this.#size);
  }

  async #ended(code: number): Promise<void> {
    this.#checkStarted();
    const { files, listener, onExit } = this.#options;
    const isOutOfMemory = (await onExit?.()) ?? false;
    if (this.#early === null) listener.exited(isOutOfMemory ? exitCodes.killed : code, isOutOfMemory);
    else this.#failed(errorOf(textOf(`${files}.log`)));
    for (const kind of ['pid', 'log', 'tty', 'json']) rmSync(`${files}.${kind}`, { force: true });
  }

  #failed(message: string): void {
    if (this.#early === null) return;
    this.#early = null;
    this.#watcher.close();
    this.#options.listener.startFailed(message);
  }
}

/** Returns the command line that runs another one with a terminal, whose name is written to `file`. */
function withTerminal(line: readonly string[], file: string): readonly string[] {
  return ['script', '-qefc', `tty > ${quoted(file)}; exec ${line.map(quoted).join(' ')}`, '/dev/null'];
}

/** Returns the last error in the log of runc. */
function errorOf(log: string): string {
  const messages = log.split('\n').flatMap((line) => /"level":"error","msg":"((?:[^"\\]|\\.)*)"/.exec(line)?.[1] ?? []);
  const last = messages.at(-1);
  return last === undefined ? 'runc could not start the program' : (JSON.parse(`"${last}"`) as string);
}

/** Returns the files of a program in the folder `folder`. */
export function filesOf(folder: string, program: number): string {
  return join(folder, `program-${program}`);
}
