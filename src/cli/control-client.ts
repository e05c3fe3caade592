/**
 * Sends the commands of the CLI to the control server (control-server.ts) of a cluster in another process. The kernel
 * accepts connections even for a process that is frozen, so the client pings the server before and during each command,
 * and tells the user what it is waiting for.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { isProcessSuspended } from '../platform/data-directory/process-identity.ts';
import { type JsonResponse, requestJson } from '../platform/system/json-request.ts';
import { CommandError } from './command-error.ts';
import type { ControlCommand, Pong } from './core/control.ts';
import type { Running } from './home.ts';
import { asTyped } from './typed-command.ts';

export interface ControlLimits {
  /** A wait that takes longer than this is explained to the user. */
  readonly noticeMs: number;
  /** A process that does not reply to a ping within this time counts as frozen. */
  readonly frozenMs: number;
  readonly responseMs: number;
  /** For adding and removing masters. A join can take 30 s, and waits for earlier ones. */
  readonly changeMs: number;
  /** For the end of the process after `stop`. */
  readonly exitMs: number;
}

export const controlLimits: ControlLimits = {
  noticeMs: 2_000,
  frozenMs: 10_000,
  responseMs: 30_000,
  changeMs: 90_000,
  exitMs: 15_000,
};

const never = new AbortController().signal;

/** The process of a cluster exists, but does not reply. */
export class FrozenError extends CommandError {
  /** What is known about the process. */
  readonly reason: string;

  constructor(message: string, reason: string) {
    super(message);
    this.reason = reason;
  }
}

export class ControlClient {
  readonly #name: string;
  readonly #running: Running;
  readonly #warn: (line: string) => void;
  readonly #limits: ControlLimits;
  #lastNotice: string | null = null;

  constructor(name: string, running: Running, warn: (line: string) => void, limits = controlLimits) {
    this.#name = name;
    this.#running = running;
    this.#warn = warn;
    this.#limits = limits;
  }

  /** Resolves when the process replies. Rejects with FrozenError, or with CommandError if it does not listen. */
  async untilResponsive(cancel = never): Promise<void> {
    const { noticeMs, frozenMs } = this.#limits;
    const notice = setTimeout(() => this.#notice(this.#frozenReason()), noticeMs);
    const late = AbortSignal.timeout(frozenMs);
    const pong = await this.#ping(AbortSignal.any([cancel, late])).finally(() => clearTimeout(notice));
    if (pong !== null || !late.aborted) return;
    const reason = this.#frozenReason();
    const { pid } = this.#running.process;
    const remedy = isProcessSuspended(this.#running.process)
      ? `Resume it with \`kill -CONT ${pid}\``
      : 'Try again later';
    throw new FrozenError(
      `cluster ${this.#name} is not responding after ${frozenMs / 1_000} s: ${reason}. ${remedy}, or end it with: threemaster stop --name ${this.#name}`,
      reason,
    );
  }

  /** Resolves with the cluster's response to a command. Rejects with CommandError. */
  async send(command: ControlCommand, cancel = never): Promise<unknown> {
    // A command that is sent to a frozen process would take effect long after it has failed here.
    await this.untilResponsive(cancel);
    const timeoutMs = this.#timeoutMsOf(command);
    const late = timeoutMs === null ? never : AbortSignal.timeout(timeoutMs);
    const answered = this.#post(command, AbortSignal.any([cancel, late])).then((response) => this.#resultOf(response));
    return this.explain(answered, { isFaultExpected: timeoutMs === null }).catch((error: unknown) => {
      if (!late.aborted) throw error;
      const reason = this.#lastNotice ?? `see: threemaster status --name ${this.#name}`;
      throw new CommandError(`cluster ${this.#name} is not responding after ${(timeoutMs ?? 0) / 1_000} s; ${reason}`);
    });
  }

  /** Sends a command without a time limit, and resolves when the response begins. */
  async open(command: ControlCommand, signal: AbortSignal): Promise<JsonResponse> {
    await this.untilResponsive();
    return this.explain(this.#post(command, signal));
  }

  /**
   * Awaits `pending`, and meanwhile tells the user if the process freezes, or if an unexpected fault blocks the
   * cluster.
   */
  async explain<Result>(pending: Promise<Result>, { isFaultExpected = false } = {}): Promise<Result> {
    const done = new AbortController();
    // If the process ends, `pending` has the error.
    this.#monitor(done.signal, isFaultExpected).catch(() => {});
    return pending.finally(() => done.abort());
  }

  async #monitor(done: AbortSignal, isFaultExpected: boolean): Promise<void> {
    const { noticeMs } = this.#limits;
    for (;;) {
      await sleep(noticeMs, null, { signal: done });
      const late = setTimeout(() => this.#notice(this.#frozenReason()), noticeMs);
      const pong = await this.#ping(done).finally(() => clearTimeout(late));
      if (pong?.obstacle !== undefined && !isFaultExpected) this.#notice(pong.obstacle);
    }
  }

  /** Resolves with null if `signal` aborts first. */
  async #ping(signal: AbortSignal): Promise<Pong | null> {
    try {
      return (await (await this.#post({ type: 'ping' }, signal)).json()) as Pong;
    } catch (error) {
      if (signal.aborted) return null;
      throw error;
    }
  }

  #post(command: ControlCommand, signal: AbortSignal): Promise<JsonResponse> {
    const { controlUrl, controlToken } = this.#running;
    const headers = { authorization: `Bearer ${controlToken}` };
    return requestJson(controlUrl, { headers, signal }, command).catch((error: Error) => {
      throw new CommandError(`cluster ${this.#name} is not responding: ${error.message}`);
    });
  }

  async #resultOf(response: JsonResponse): Promise<unknown> {
    const body = (await response.json()) as { readonly error?: string };
    if (response.status === 200 && body.error === undefined) return body;
    throw new CommandError(body.error ?? `cluster ${this.#name} responded with HTTP ${response.status}`);
  }

  /** Returns null for faults, which last as long as their plan says. */
  #timeoutMsOf({ type }: ControlCommand): number | null {
    if (type === 'runFaults' || type === 'injectFault') return null;
    return type.endsWith('Master') || type === 'recover' ? this.#limits.changeMs : this.#limits.responseMs;
  }

  #frozenReason(): string {
    const { process: owner } = this.#running;
    return isProcessSuspended(owner)
      ? `its process ${owner.pid} is suspended, as by SIGSTOP or Ctrl-Z`
      : `its process ${owner.pid} does not reply, so it is blocked or overloaded`;
  }

  #notice(reason: string): void {
    if (reason !== this.#lastNotice) this.#warn(asTyped(`waiting for cluster ${this.#name}: ${reason}`));
    this.#lastNotice = reason;
  }
}
