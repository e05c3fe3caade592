/**
 * The part of a node's container runtime that runs commands in real containers, for exec, hooks and probes, and
 * connects to ports of pods. It does no I/O: it returns commands for the Programs port, which runs each command or
 * connection as a numbered "program".
 */

import { concatBytes, emptyBytes, ownBytes } from '../../../base/bytes.ts';
import type { ProgramSpec, ProgramsEvent } from '../../../kubernetes/ports/programs-port.ts';
import type {
  AttachRequest,
  ConnectRequest,
  ExecRequest,
  RuntimeProtocol,
  SandboxStatus,
} from '../../../kubernetes/protocol/runtime.ts';
import { type Completion, type PortCalls, toPort } from '../../../node/containers/port-calls.ts';
import { done, failure, reply } from '../../../node/containers/replies.ts';
import { execOutputBytesMax } from '../../../node/kubelet/limits.ts';
import type { Effect } from '../../../runtime/actor/effect.ts';
import type { StreamId } from '../../../runtime/actor/input.ts';
import type { RequestOf } from '../../../runtime/actor/protocol.ts';
import { successAfterMs } from './exec-shortcuts.ts';
import { killedExitCode, type ProgramContainer } from './program-container.ts';
import type { ProgramSessions } from './program-sessions.ts';

export interface ExecsContext {
  readonly sessions: ProgramSessions;
  readonly calls: PortCalls;
  nextProgram(): number;
  container(id: string): ProgramContainer | undefined;
  specOf(container: ProgramContainer, command: readonly string[], stdin: boolean, tty: boolean): ProgramSpec;
  sandbox(id: string): SandboxStatus | undefined;
  /** Adds effects to those of the current step. */
  push(effects: readonly Effect[]): void;
}

/** A command whose output is returned when it has ended, for example for a probe. */
interface SyncExec {
  readonly request: number;
  readonly command: readonly string[];
  readonly output: { readonly stdout: Uint8Array[]; readonly stderr: Uint8Array[] };
  bytes: number;
  isLate: boolean;
}

type Asks = RuntimeProtocol['asks'];

const execTimer = 'program:exec:';

export class ProgramExecs {
  readonly #context: ExecsContext;
  readonly #sync = new Map<number, SyncExec>();
  /** The commands that need no program, each with the response that is due at its timer. */
  readonly #waiting = new Map<
    number,
    { readonly request: number; readonly containerId: string; readonly effect: Effect }
  >();
  /**
   * The container or sandbox of each command or connection, by the number of its program. The program is killed when
   * its container or sandbox ends.
   */
  readonly #ownerOf = new Map<number, string>();

  constructor(context: ExecsContext) {
    this.#context = context;
  }

  /** Runs a command and responds with its output. */
  run(request: number, { containerId, command, timeoutMs, sleepMs }: RequestOf<Asks['execSync']>): readonly Effect[] {
    const container = this.#context.container(containerId);
    if (container?.state !== 'running')
      return [failure(request, 'notFound', `container ${containerId} is not running`)];
    const program = this.#context.nextProgram();
    const afterMs = sleepMs ?? successAfterMs(container, command);
    if (afterMs !== null) {
      const timedOut = failure(request, 'timedOut', timedOutText(command));
      const effect = afterMs > timeoutMs ? timedOut : exitReply(request, 0);
      this.#waiting.set(program, { request, containerId, effect });
      return [{ type: 'timer', key: `${execTimer}${program}`, afterMs: Math.min(afterMs, timeoutMs) }];
    }
    const output = { stdout: [], stderr: [] };
    this.#ownerOf.set(program, containerId);
    this.#sync.set(program, { request, command, output, bytes: 0, isLate: false });
    return [
      toPort({ type: 'start', program, spec: this.#context.specOf(container, command, false, false) }),
      { type: 'timer', key: `${execTimer}${program}`, afterMs: timeoutMs },
    ];
  }

  /** Runs a command whose output is streamed. */
  open(stream: StreamId, credit: number, asked: ExecRequest): readonly Effect[] {
    const { containerId, command, stdin, stdout, stderr, tty, sessionId } = asked;
    const container = this.#context.container(containerId);
    if (container?.state !== 'running') return refusal(stream, `container ${containerId} is not running`);
    const program = this.#context.nextProgram();
    this.#ownerOf.set(program, containerId);
    const session = { id: sessionId, stream, program, type: 'program' } as const;
    this.#context.sessions.open({ ...session, wantsStdout: stdout, wantsStderr: stderr, closesInput: false }, credit);
    return [toPort({ type: 'start', program, spec: this.#context.specOf(container, command, stdin, tty) })];
  }

  /** Streams the output of the container's own program. */
  attach(stream: StreamId, credit: number, asked: AttachRequest): readonly Effect[] {
    const { containerId, stdin, stdout, stderr, sessionId } = asked;
    const container = this.#context.container(containerId);
    if (container?.state !== 'running' || container.delayedExit !== null) {
      return refusal(stream, `container ${containerId} is not running`);
    }
    const { program, config } = container;
    const sendsInput = stdin && config.stdin;
    const closesInput = sendsInput && config.stdinOnce;
    const endsWithInput = sendsInput && !config.stdinOnce;
    const session = { id: sessionId, stream, program, type: 'attached', closesInput, endsWithInput } as const;
    this.#context.sessions.open({ ...session, wantsStdout: stdout, wantsStderr: stderr }, credit);
    return [];
  }

  /** Connects to a port of a pod. */
  connect(stream: StreamId, credit: number, { sandboxId, port, sessionId }: ConnectRequest): readonly Effect[] {
    const sandbox = this.#context.sandbox(sandboxId);
    if (sandbox?.state !== 'ready') return refusal(stream, `no ready sandbox ${sandboxId}`);
    const program = this.#context.nextProgram();
    this.#ownerOf.set(program, sandboxId);
    const session = { id: sessionId, stream, program, type: 'program' } as const;
    this.#context.sessions.open({ ...session, wantsStdout: true, wantsStderr: false, closesInput: false }, credit);
    return [toPort({ type: 'connect', program, host: sandbox.config.podIp, port })];
  }

  /** Sends input to a program. Responds when the program has received it. */
  input(request: number, { sessionId, bytes, isEnd }: RequestOf<Asks['sendInput']>): readonly Effect[] {
    const session = this.#context.sessions.find(sessionId);
    if (session === undefined) return [failure(request, 'notFound', `no session ${sessionId}`)];
    const { program, stream } = session;
    // The standard input of a container stays open for later sessions, unless `stdinOnce` is set.
    const endsInput = isEnd && (session.type === 'program' || session.closesInput);
    const command = { type: 'write', program, bytes: ownBytes(bytes), isEnd: endsInput } as const;
    const onCompletion = (completion: Completion): void =>
      this.#context.push([
        completion.type === 'failed' ? failure(request, 'notFound', completion.message) : done(request),
        ...(isEnd && session.endsWithInput === true ? this.#context.sessions.finish(stream) : []),
      ]);
    return [this.#context.calls.call(command, onCompletion)];
  }

  resize({ sessionId, columns, rows }: RuntimeProtocol['tells']['resizeSession']): readonly Effect[] {
    const session = this.#context.sessions.find(sessionId);
    return session === undefined ? [] : [toPort({ type: 'resize', program: session.program, columns, rows })];
  }

  /**
   * Called when the client of a session has disconnected. Kills the command that the client has started. If it was
   * attached to a container, the container continues.
   */
  close(stream: StreamId): readonly Effect[] {
    const closed = this.#context.sessions.close(stream);
    if (closed === null) return [];
    const { session, effects } = closed;
    const { program, type, closesInput } = session;
    if (type === 'program') return [...effects, toPort({ type: 'signal', program, signal: 'SIGKILL' })];
    if (!closesInput) return effects;
    const body = { type: 'write', program, bytes: new Uint8Array(0), isEnd: true } as const;
    return [...effects, this.#context.calls.call(body, () => {})];
  }

  output({ program, stream, bytes }: Extract<ProgramsEvent, { type: 'output' }>): readonly Effect[] {
    const sync = this.#sync.get(program);
    if (sync === undefined) return this.#context.sessions.output(program, stream, bytes);
    const kept = bytes.subarray(0, Math.max(0, execOutputBytesMax - sync.bytes));
    sync.bytes += kept.length;
    if (kept.length > 0) sync.output[stream].push(ownBytes(kept));
    return [toPort({ type: 'taken', program, bytes: bytes.length })];
  }

  exited({ program, exitCode }: Extract<ProgramsEvent, { type: 'exited' }>): readonly Effect[] {
    this.#ownerOf.delete(program);
    const sync = this.#sync.get(program);
    if (sync === undefined) return this.#context.sessions.ended(program, { type: 'exited', exitCode });
    this.#sync.delete(program);
    if (sync.isLate) return [];
    const { stdout, stderr } = sync.output;
    const body = { type: 'done', exitCode, stdout: concatBytes(stdout), stderr: concatBytes(stderr) };
    return [{ type: 'cancelTimer', key: `${execTimer}${program}` }, reply(sync.request, body)];
  }

  startFailed(program: number, message: string): readonly Effect[] {
    this.#ownerOf.delete(program);
    const sync = this.#sync.get(program);
    const last = { type: 'failed', code: 'startFailed', message } as const;
    if (sync === undefined) return this.#context.sessions.ended(program, last);
    this.#sync.delete(program);
    return [{ type: 'cancelTimer', key: `${execTimer}${program}` }, reply(sync.request, last)];
  }

  /** Kills a command that has exceeded its time limit, and responds at once. */
  timedOut(timer: string): readonly Effect[] {
    const program = Number(timer.slice(execTimer.length));
    const sync = timer.startsWith(execTimer) ? this.#sync.get(program) : undefined;
    const waiting = timer.startsWith(execTimer) ? this.#waiting.get(program) : undefined;
    if (waiting !== undefined) {
      this.#waiting.delete(program);
      return [waiting.effect];
    }
    if (sync === undefined) return [];
    sync.isLate = true;
    const message = timedOutText(sync.command);
    return [toPort({ type: 'signal', program, signal: 'SIGKILL' }), failure(sync.request, 'timedOut', message)];
  }

  /** Returns the commands in a container, without its own program. */
  programsOf(containerId: string): readonly number[] {
    return [...this.#ownerOf].filter(([, owner]) => owner === containerId).map(([program]) => program);
  }

  /** Kills the commands and connections of a container or sandbox that has ended. */
  ownerEnded(owner: string): readonly Effect[] {
    const waiting = [...this.#waiting].filter(([, { containerId }]) => containerId === owner);
    for (const [program] of waiting) this.#waiting.delete(program);
    return [
      ...waiting.map(([, { request }]) => exitReply(request, killedExitCode)),
      ...this.programsOf(owner).map((program) => toPort({ type: 'signal', program, signal: 'SIGKILL' })),
    ];
  }
}

function exitReply(request: number, exitCode: number): Effect {
  return reply(request, { type: 'done', exitCode, stdout: emptyBytes, stderr: emptyBytes });
}

function timedOutText(command: readonly string[]): string {
  return `command "${command.join(' ')}" timed out`;
}

function refusal(stream: StreamId, message: string): readonly Effect[] {
  return [
    { type: 'emit', stream, body: { type: 'failed', code: 'notFound', message } },
    { type: 'end', stream, reason: 'completed' },
  ];
}
