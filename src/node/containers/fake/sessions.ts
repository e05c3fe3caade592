/**
 * The sessions with the fake containers of the runtime `simulated`: exec, attach, and connections to ports. The program
 * of a session is read only while the client has granted credit for more messages, and receives input only when it
 * wants some. So no data accumulates if one side is slow.
 */

import { ownBytes } from '../../../base/bytes.ts';
import type {
  AttachRequest,
  ConnectRequest,
  DialRequest,
  ExecRequest,
  SessionItem,
} from '../../../kubernetes/protocol/runtime.ts';
import { noSession, type SessionInput } from '../../../kubernetes/protocol/session.ts';
import type { Effect } from '../../../runtime/actor/effect.ts';
import type { ClockReading, RequestId, StreamId } from '../../../runtime/actor/input.ts';
import { ConsoleClient, ContainerConsole, LogProgram } from './attach.ts';
import type { FakeContainer } from './container.ts';
import type { SimulatedRuntime } from './runtime.ts';
import { SimulatedServer } from './server.ts';
import type { SessionProgram } from './session-program.ts';

export type SessionOpening =
  | { readonly type: 'exec'; readonly request: ExecRequest }
  | { readonly type: 'attach'; readonly request: AttachRequest }
  | { readonly type: 'connect'; readonly request: ConnectRequest }
  | { readonly type: 'dial'; readonly request: DialRequest };

interface Session {
  readonly sessionId: string;
  readonly program: SessionProgram;
  /** The container of the program. */
  readonly container: FakeContainer;
  /**
   * True if the session is attached. It then ends with the exit code of the container. Other programs are killed when
   * the container ends.
   */
  readonly isAttached: boolean;
  /** Until this time, the session outlives its container. */
  readonly lingersUntilMs: number;
  credit: number;
  readonly inputs: { readonly request: RequestId; readonly input: SessionInput }[];
}

const killedExitCode = 137;
/**
 * How long a connection through a Service outlives its container. Like a server that shuts down gracefully, a pod still
 * responds to the clients that it has just accepted.
 */
const lingerMs = 1_000;

export class SimulatedSessions {
  readonly #runtime: SimulatedRuntime;
  readonly #sessions = new Map<StreamId, Session>();
  readonly #streamOf = new Map<string, StreamId>();
  readonly #consoles = new WeakMap<FakeContainer, ContainerConsole>();

  constructor(runtime: SimulatedRuntime) {
    this.#runtime = runtime;
  }

  get size(): number {
    return this.#sessions.size;
  }

  has(stream: StreamId): boolean {
    return this.#sessions.has(stream);
  }

  open(stream: StreamId, opening: SessionOpening, credit: number, moment: ClockReading): readonly Effect[] {
    const { sessionId } = opening.request;
    const container = this.#containerOf(opening, moment);
    if (container === undefined || container.state !== 'running' || this.#streamOf.has(sessionId)) {
      const body = refusalOf(opening);
      const refusal: readonly Effect[] = credit > 0 ? [{ type: 'emit', stream, body }] : [];
      return [...refusal, { type: 'end', stream, reason: credit > 0 ? 'completed' : 'rejected' }];
    }
    const program = this.#programOf(opening, container);
    const isAttached = opening.type === 'attach';
    const isDialed = opening.type === 'dial';
    const accepted: readonly Effect[] = isDialed ? [{ type: 'emit', stream, body: { type: 'accepted' } }] : [];
    const lingersUntilMs = isDialed ? moment.monotonicMs + lingerMs : 0;
    const left = credit - accepted.length;
    this.#sessions.set(stream, { sessionId, program, container, isAttached, lingersUntilMs, credit: left, inputs: [] });
    this.#streamOf.set(sessionId, stream);
    return [...accepted, ...this.#pump(stream, moment)];
  }

  grant(stream: StreamId, messages: number, moment: ClockReading): readonly Effect[] {
    const session = this.#sessions.get(stream);
    if (session === undefined) return [];
    session.credit += messages;
    return this.#pump(stream, moment);
  }

  input(request: RequestId, input: SessionInput, moment: ClockReading): readonly Effect[] {
    const stream = this.#streamOf.get(input.sessionId);
    const session = stream === undefined ? undefined : this.#sessions.get(stream);
    if (stream === undefined || session === undefined) {
      return [{ type: 'reply', request, body: noSession(input.sessionId) }];
    }
    session.inputs.push({ request, input: { ...input, bytes: ownBytes(input.bytes) } });
    return this.#pump(stream, moment);
  }

  /** Must be called when the client has disconnected. */
  close(stream: StreamId): readonly Effect[] {
    const session = this.#sessions.get(stream);
    return session === undefined ? [] : this.#forget(stream, session);
  }

  /** Must be called when time has passed or containers have changed. */
  advance(moment: ClockReading): readonly Effect[] {
    return [...this.#sessions.keys()].flatMap((stream) => this.#pump(stream, moment));
  }

  /** Returns when `advance` must be called next, or infinity if nothing is scheduled. */
  nextAtMs(): number {
    let nextAtMs = Number.POSITIVE_INFINITY;
    for (const { program, container, lingersUntilMs, credit } of this.#sessions.values()) {
      if (container.isPaused) continue;
      if (credit > 0) nextAtMs = Math.min(nextAtMs, program.dueAtMs);
      if (credit > 0 && lingersUntilMs > 0 && container.state !== 'running')
        nextAtMs = Math.min(nextAtMs, lingersUntilMs);
    }
    return nextAtMs;
  }

  #containerOf(opening: SessionOpening, { monotonicMs, wallMs }: ClockReading): FakeContainer | undefined {
    if (opening.type === 'connect') return this.#runtime.serving(opening.request.sandboxId, monotonicMs);
    if (opening.type === 'dial') return this.#runtime.servingPod(opening.request.podUid, monotonicMs);
    return this.#runtime.container(opening.request.containerId, wallMs);
  }

  #programOf(opening: SessionOpening, container: FakeContainer): SessionProgram {
    if (opening.type === 'attach') return this.#attach(container, opening.request);
    if (opening.type === 'exec') return this.#runtime.run(container, opening.request);
    const pod = this.#runtime.sandbox(container.sandboxId)?.config;
    return new SimulatedServer(`${container.config.name} of pod ${pod?.namespace}/${pod?.name}`);
  }

  #attach(container: FakeContainer, { stdin }: AttachRequest): SessionProgram {
    const { config, profile } = container;
    if (stdin && profile.isInteractive && !this.#consoles.has(container)) {
      const words = [...config.command, ...config.args];
      const command = this.#runtime.run(container, { ...config, command: words.length === 0 ? ['sh'] : words });
      this.#consoles.set(container, new ContainerConsole(container, command, this.#runtime));
    }
    const running = this.#consoles.get(container);
    return running === undefined ? new LogProgram(container, this.#runtime) : new ConsoleClient(running, stdin);
  }

  #pump(stream: StreamId, moment: ClockReading): readonly Effect[] {
    const session = this.#sessions.get(stream);
    if (session === undefined || session.container.isPaused) return [];
    const { program } = session;
    this.#runtime.noteTime(moment.wallMs);
    const effects: Effect[] = [];
    for (;;) {
      const item = session.credit > 0 ? this.#next(session, moment) : null;
      if (item !== null) {
        session.credit -= 1;
        effects.push({ type: 'emit', stream, body: item });
        if (item.type !== 'exited' && item.type !== 'failed') continue;
        return [...effects, ...this.#forget(stream, session), { type: 'end', stream, reason: 'completed' }];
      }
      if (!program.wantsInput) return effects;
      const next = session.inputs.shift();
      if (next === undefined) return effects;
      program.write(next.input.bytes, next.input.isEnd);
      effects.push({ type: 'reply', request: next.request, body: { type: 'done' } });
    }
  }

  #next({ program, container, isAttached, lingersUntilMs }: Session, moment: ClockReading): SessionItem | null {
    if (container.state === 'running' || isAttached || moment.monotonicMs < lingersUntilMs) return program.read(moment);
    return { type: 'exited', exitCode: killedExitCode };
  }

  #forget(stream: StreamId, { sessionId, program, inputs }: Session): readonly Effect[] {
    program.close?.();
    this.#sessions.delete(stream);
    this.#streamOf.delete(sessionId);
    return inputs.map(({ request }) => ({ type: 'reply', request, body: noSession(sessionId) }));
  }
}

function refusalOf({ request }: SessionOpening): SessionItem {
  if ('containerId' in request) {
    return { type: 'failed', code: 'notFound', message: `container ${request.containerId} is not running` };
  }
  const message = `dial tcp4 127.0.0.1:${request.port}: connect: connection refused`;
  return { type: 'failed', code: 'wrongState', message };
}
