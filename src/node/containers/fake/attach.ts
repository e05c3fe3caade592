/**
 * Implements `kubectl attach` for a fake container, which runs no program and only behaves as its profile says. Usually
 * the client follows the log. If the dry run of the command (fake-shell.ts) could not predict what a container with
 * `stdin` does, the first client with input starts that command in the built-in shell instead.
 */

import { interruptedExitCode, LineDiscipline, withCarriageReturns } from '../../../base/line-discipline.ts';
import type { SessionItem } from '../../../kubernetes/protocol/runtime.ts';
import { sessionChunkBytesMax } from '../../../kubernetes/protocol/session.ts';
import type { ClockReading } from '../../../runtime/actor/input.ts';
import type { LogPosition } from '../../kubelet/log-ring.ts';
import { LineLog } from '../line-log.ts';
import type { FakeContainer } from './container.ts';
import type { SimulatedRuntime } from './runtime.ts';
import type { SessionProgram } from './session-program.ts';

const followMs = 100;
/** The exit code that shells use for a program that SIGHUP has ended. */
const hangUpExitCode = 129;

/**
 * The output of the container itself, from now on. Input is ignored, except that Ctrl-C in a terminal ends the
 * container. The end of the input ends the session if the container keeps its standard input open.
 */
export class LogProgram implements SessionProgram {
  readonly wantsInput = true;
  readonly #container: FakeContainer;
  readonly #runtime: SimulatedRuntime;
  readonly #terminal: LineDiscipline | null;
  #position: LogPosition;
  #lastReadAtMs = 0;
  #isOver = false;

  constructor(container: FakeContainer, runtime: SimulatedRuntime) {
    this.#container = container;
    this.#runtime = runtime;
    this.#terminal = container.config.tty ? new LineDiscipline() : null;
    this.#position = container.log.end;
  }

  get dueAtMs(): number {
    return this.#lastReadAtMs + followMs;
  }

  write(bytes: Uint8Array, isEnd: boolean): void {
    const { stdin, stdinOnce } = this.#container.config;
    this.#isOver ||= isEnd && stdin && !stdinOnce;
    const isInterrupted = this.#terminal?.type(bytes).events.some(({ type }) => type === 'interrupt');
    if (stdin && isInterrupted === true) this.#runtime.exit(this.#container, interruptedExitCode);
  }

  read({ monotonicMs, wallMs }: ClockReading): SessionItem | null {
    this.#lastReadAtMs = monotonicMs;
    const { id, log } = this.#container;
    this.#runtime.container(id, wallMs);
    if (this.#position < log.end) {
      const { bytes, next } = log.read(this.#position, false, sessionChunkBytesMax);
      this.#position = next;
      const shown = this.#terminal === null ? bytes : withCarriageReturns(bytes);
      return { type: 'stdout', bytes: shown.subarray(0, sessionChunkBytesMax) };
    }
    return this.#isOver ? { type: 'exited', exitCode: 0 } : exitOf(this.#container);
  }
}

/**
 * The running command of an interactive container. Its output goes to the log and to all attached clients, at the pace
 * of the slowest one, and its exit ends the container. It is suspended while no client is attached.
 */
export class ContainerConsole {
  readonly container: FakeContainer;
  readonly command: SessionProgram;
  readonly #runtime: SimulatedRuntime;
  readonly #log: LineLog;
  /** The output that each client has not read yet. */
  readonly #backlogs = new Set<SessionItem[]>();
  #hasExited = false;

  constructor(container: FakeContainer, command: SessionProgram, runtime: SimulatedRuntime) {
    this.container = container;
    this.command = command;
    this.#runtime = runtime;
    this.#log = new LineLog(container.log);
  }

  get dueAtMs(): number {
    return this.#canRun ? this.command.dueAtMs : Number.POSITIVE_INFINITY;
  }

  get #canRun(): boolean {
    const isRead = [...this.#backlogs].every((backlog) => backlog.length === 0);
    return isRead && !this.#hasExited && this.container.state === 'running';
  }

  /** Adds a client, and returns the list to which its output is appended. */
  attach(): SessionItem[] {
    const backlog: SessionItem[] = [];
    this.#backlogs.add(backlog);
    return backlog;
  }

  /** Removes a client. With `hangsUp`, no other client can send input, so the command ends. */
  detach(backlog: SessionItem[], hangsUp: boolean): void {
    this.#backlogs.delete(backlog);
    if (hangsUp) this.#exit(hangUpExitCode);
  }

  /** Runs the command until its next output, unless a client has unread output. */
  run(moment: ClockReading): void {
    const item = this.#canRun ? this.command.read(moment) : null;
    if (item?.type === 'exited') {
      this.#log.end(moment.wallMs);
      this.#exit(item.exitCode);
    } else if (item !== null && item.type !== 'failed') {
      this.#log.write(item.type, item.bytes, moment.wallMs);
      for (const backlog of this.#backlogs) backlog.push(item);
    }
  }

  #exit(exitCode: number): void {
    if (!this.#hasExited) this.#runtime.exit(this.container, exitCode);
    this.#hasExited = true;
  }
}

/** A client of a console. With `stdinOnce`, the end of its input is passed on. Otherwise it ends the session. */
export class ConsoleClient implements SessionProgram {
  readonly #shared: ContainerConsole;
  readonly #backlog: SessionItem[];
  readonly #closesInput: boolean;
  #isOver = false;

  constructor(shared: ContainerConsole, hasInput: boolean) {
    this.#shared = shared;
    this.#backlog = shared.attach();
    this.#closesInput = hasInput && shared.container.config.stdinOnce;
  }

  get wantsInput(): boolean {
    return this.#shared.command.wantsInput;
  }

  get dueAtMs(): number {
    return this.#backlog.length > 0 ? 0 : this.#shared.dueAtMs;
  }

  write(bytes: Uint8Array, isEnd: boolean): void {
    this.#shared.command.write(bytes, isEnd && this.#closesInput);
    this.#isOver ||= isEnd && !this.#closesInput;
  }

  read(moment: ClockReading): SessionItem | null {
    this.#shared.run(moment);
    return this.#backlog.shift() ?? (this.#isOver ? { type: 'exited', exitCode: 0 } : exitOf(this.#shared.container));
  }

  close(): void {
    this.#shared.detach(this.#backlog, this.#closesInput);
  }
}

/** Returns the last item of an attached session, or null while the container is running. */
function exitOf(container: FakeContainer): SessionItem | null {
  const { state, exitCode } = container.status();
  return state === 'running' ? null : { type: 'exited', exitCode };
}
