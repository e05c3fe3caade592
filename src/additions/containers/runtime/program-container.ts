/**
 * The record that a node's container runtime keeps of one container with a real program: its configuration, its state
 * and its log. It does no I/O; the Programs port, which does the node's I/O, runs the program.
 */

import { assert } from '../../../base/assert.ts';
import type { WallMs } from '../../../base/brand.ts';
import { utf8Text } from '../../../base/bytes.ts';
import type { ProgramSpec, ProgramsEvent, ProgramType, Uncaught } from '../../../kubernetes/ports/programs-port.ts';
import type { ContainerEnd } from '../../../kubernetes/protocol/container-end.ts';
import type {
  ContainerConfig,
  ContainerState,
  RuntimeContainer,
  SandboxConfig,
} from '../../../kubernetes/protocol/runtime.ts';
import { LineLog } from '../../../node/containers/line-log.ts';
import { userOf } from '../../../node/containers/user.ts';

/** The end of a program. */
export interface ProgramEnd {
  readonly exitCode: number;
  readonly isOutOfMemory: boolean;
  /** The content of its termination message file. */
  readonly message: string;
}

export const killedExitCode = 137;
export const startErrorExitCode = 128;

/** With FallbackToLogsOnError, this number of last log lines becomes the termination message. */
const fallbackLinesMax = 80;
const fallbackCharactersMax = 2_048;
/** The part of the log that the report of an end has. The errors of HTTP clients have hundreds of lines. */
const lastLogMs = 1_000;
const lastLinesMax = 1_000;
const lastCharactersMax = 65_536;
/**
 * How long after an uncaught error an exit still counts as caused by it, because a handler may first flush its logs and
 * close its servers. After an unhandled rejection a program usually continues, so a later exit has another cause.
 */
const shutdownMs = { exception: 30_000, rejection: 1_000 };
/** The exit codes after SIGKILL and SIGTERM. */
const signalExitCodes: ReadonlySet<number> = new Set([killedExitCode, 143]);

export class ProgramContainer {
  readonly id: string;
  readonly sandboxId: string;
  readonly podUid: string;
  readonly type: ProgramType;
  config: ContainerConfig;
  readonly log = new LineLog();
  /** The number by which the Programs port knows its program. 0 before it is started. */
  program = 0;
  /** The end of its program, while the report of it is delayed. */
  delayedExit: Extract<ProgramsEvent, { type: 'exited' }> | null = null;
  readonly #createdAtMs: WallMs;
  #state: ContainerState = 'created';
  #startedAtMs: WallMs | null = null;
  #finishedAtMs: WallMs | null = null;
  #exitCode = 0;
  #reason = '';
  #message = '';
  #thrown: { readonly error: string; readonly untilMs: number } | null = null;

  constructor(
    id: string,
    place: { readonly sandboxId: string; readonly podUid: string; readonly type: ProgramType },
    config: ContainerConfig,
    createdAtMs: WallMs,
  ) {
    this.id = id;
    this.sandboxId = place.sandboxId;
    this.podUid = place.podUid;
    this.type = place.type;
    this.config = config;
    this.#createdAtMs = createdAtMs;
  }

  get state(): ContainerState {
    return this.#state;
  }

  /** False if the container is declared as not simulated. It then gets a program number, but nothing is run. */
  get isRun(): boolean {
    return this.config.notSimulated !== 'container';
  }

  status(): RuntimeContainer {
    return {
      id: this.id,
      sandboxId: this.sandboxId,
      podUid: this.podUid,
      config: this.config,
      state: this.#state,
      createdAtMs: this.#createdAtMs,
      startedAtMs: this.#startedAtMs,
      finishedAtMs: this.#finishedAtMs,
      exitCode: this.#exitCode,
      reason: this.#reason,
      message: this.#message,
    };
  }

  /**
   * Returns the specification for a command in the container. The container's own program has the same, with an image,
   * arguments and a message file.
   */
  specOf(command: readonly string[], stdin: boolean, tty: boolean, sandbox: SandboxConfig | undefined): ProgramSpec {
    const {
      env,
      workingDirectory,
      memoryLimitBytes,
      cpuLimitMillis,
      cpuRequestMillis = 0,
      privileges = {},
    } = this.config;
    const shared = {
      container: this.id,
      podUid: this.podUid,
      pod: { namespace: sandbox?.namespace ?? '', name: sandbox?.name ?? '' },
      image: null,
      command,
      args: [],
      env,
      workingDirectory,
      hostname: sandbox?.hostname ?? '',
      address: sandbox?.podIp ?? null,
      memoryLimitBytes,
      stdin,
      tty,
      messagePath: '',
      user: userOf(privileges),
      ...(Object.keys(privileges).length > 0 && { privileges }),
      isRootReadOnly: privileges.isRootReadOnly === true,
      ...(sandbox?.namespaces?.processes !== undefined && { sharesProcesses: true }),
    };
    const { type } = this;
    if (type !== 'containers') return { type, ...shared };
    return { type, ...shared, linux: { sandbox: this.sandboxId, cpuLimitMillis, cpuRequestMillis, privileges } };
  }

  endReport(type: ContainerEnd['type'], sandbox: SandboxConfig | undefined, wallMs: WallMs): ContainerEnd {
    const { ring } = this.log;
    const from = ring.start({ tailLines: lastLinesMax, sinceMs: (wallMs - lastLogMs) as WallMs });
    const needsLog = type === 'stopping' || type === 'unhealthy' || type === 'exited' || this.#exitCode !== 0;
    return {
      namespace: sandbox?.namespace ?? '',
      pod: sandbox?.name ?? '',
      container: this.config.name,
      image: this.config.image,
      type,
      exitCode: this.#state === 'exited' ? this.#exitCode : null,
      isOutOfMemory: this.#reason === 'OOMKilled',
      isLongRunning: this.config.isLongRunning === true,
      awaitsProbe: this.config.awaitsProbe === true,
      uptimeMs: wallMs - (this.#startedAtMs ?? wallMs),
      log: needsLog ? utf8Text(ring.read(from, false, Infinity).bytes).slice(-lastCharactersMax) : '',
      ...this.#fatalException(type, wallMs),
    };
  }

  /** Returns the text of an exception, or null if it only repeats the last one. */
  threw({ text, isRejection }: Uncaught, atMs: WallMs): string | null {
    const error = text.slice(0, lastCharactersMax);
    const isNew = error !== this.#thrown?.error;
    this.#thrown = { error, untilMs: atMs + (isRejection ? shutdownMs.rejection : shutdownMs.exception) };
    return isNew ? error : null;
  }

  /** A handler that logs an exception and then exits has not recovered from it, whatever the exit code is. */
  #fatalException(type: ContainerEnd['type'], wallMs: WallMs): Pick<ContainerEnd, 'exception'> {
    const isOwnExit = !signalExitCodes.has(this.#exitCode) && (type === 'exited' || this.#exitCode !== 0);
    const thrown = this.#thrown;
    return isOwnExit && thrown !== null && wallMs <= thrown.untilMs ? { exception: thrown.error } : {};
  }

  started(wallMs: WallMs): void {
    assert(this.#state === 'created', 'a container is started once', { id: this.id });
    this.#state = 'running';
    this.#startedAtMs = wallMs;
  }

  ended({ exitCode, isOutOfMemory, message }: ProgramEnd, wallMs: WallMs): void {
    assert(this.#state === 'running', 'a container ends once', { id: this.id });
    this.log.end(wallMs);
    this.#state = 'exited';
    this.#finishedAtMs = wallMs;
    this.#exitCode = exitCode;
    this.#reason = isOutOfMemory ? 'OOMKilled' : exitCode === 0 ? 'Completed' : 'Error';
    const fallsBack = message === '' && exitCode !== 0;
    this.#message =
      fallsBack && this.config.terminationMessagePolicy === 'FallbackToLogsOnError'
        ? this.log.ring.tail(fallbackLinesMax, fallbackCharactersMax)
        : message;
  }
}
