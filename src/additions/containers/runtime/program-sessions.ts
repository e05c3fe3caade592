/**
 * The sessions of exec, attach and port forwarding with real containers, with flow control. Each session gets as many
 * messages as its client has granted credit for, and the rest waits here. A program can write more only after all its
 * output was sent, so a slow client slows the program down.
 */

import { assert } from '../../../base/assert.ts';
import { ownBytes } from '../../../base/bytes.ts';
import type { SessionItem } from '../../../kubernetes/protocol/runtime.ts';
import type { Effect } from '../../../runtime/actor/effect.ts';
import type { StreamId } from '../../../runtime/actor/input.ts';

export interface Session {
  readonly id: string;
  readonly stream: StreamId;
  readonly program: number;
  /**
   * `program`: the session has started the program, which ends with it. `attached`: the program belongs to a container.
   */
  readonly type: 'program' | 'attached';
  readonly wantsStdout: boolean;
  readonly wantsStderr: boolean;
  /** True if the end of the session closes the standard input of the program. */
  readonly closesInput: boolean;
  /** True if the session ends with its input, although the program continues. */
  readonly endsWithInput?: boolean;
}

interface OpenSession extends Session {
  credit: number;
  readonly waiting: SessionItem[];
  waitingBytes: number;
  hasEnded: boolean;
}

/** Returns the effect that allows a program to write this number of additional bytes. */
type Taken = (program: number, bytes: number) => Effect;

export class ProgramSessions {
  readonly #sessions = new Map<StreamId, OpenSession>();
  /** The number of bytes that each program has written since it was last allowed to write more. */
  readonly #held = new Map<number, number>();
  readonly #taken: Taken;

  constructor(taken: Taken) {
    this.#taken = taken;
  }

  open(session: Session, credit: number): void {
    assert(!this.#sessions.has(session.stream), 'a stream has one session', { stream: session.stream });
    this.#sessions.set(session.stream, { ...session, credit, waiting: [], waitingBytes: 0, hasEnded: false });
  }

  /** Returns an open session by the id that its client has chosen. */
  find(id: string): Session | undefined {
    return [...this.#sessions.values()].find((session) => session.id === id && !session.hasEnded);
  }

  /** Sends the output of a program to its sessions. When everything is sent, allows the program to write more. */
  output(program: number, stream: 'stdout' | 'stderr', bytes: Uint8Array): readonly Effect[] {
    const effects: Effect[] = [];
    const item: SessionItem = { type: stream, bytes: ownBytes(bytes) };
    for (const session of this.#of(program)) {
      if (stream === 'stdout' ? !session.wantsStdout : !session.wantsStderr) continue;
      session.waiting.push(item);
      session.waitingBytes += bytes.length;
      effects.push(...this.#drain(session));
    }
    this.#held.set(program, (this.#held.get(program) ?? 0) + bytes.length);
    return [...effects, ...this.#release(program)];
  }

  /** Called when a program has ended or could not be started. `last` is the last item of its sessions. */
  ended(program: number, last: SessionItem): readonly Effect[] {
    const effects: Effect[] = [];
    for (const session of this.#of(program)) effects.push(...this.#end(session, last));
    this.#held.delete(program);
    return effects;
  }

  /** Ends a session whose program continues. */
  finish(stream: StreamId): readonly Effect[] {
    const session = this.#sessions.get(stream);
    if (session === undefined || session.hasEnded) return [];
    return [...this.#end(session, { type: 'exited', exitCode: 0 }), ...this.#release(session.program)];
  }

  /** Returns null if the stream is not a session. */
  grant(stream: StreamId, messages: number): readonly Effect[] | null {
    const session = this.#sessions.get(stream);
    if (session === undefined) return null;
    session.credit += messages;
    return [...this.#drain(session), ...this.#release(session.program)];
  }

  /**
   * Called when a client has disconnected. Returns its session. Returns null if the stream is not a session, or if the
   * session has ended.
   */
  close(stream: StreamId): { readonly session: Session; readonly effects: readonly Effect[] } | null {
    const session = this.#sessions.get(stream);
    this.#sessions.delete(stream);
    if (session === undefined || session.hasEnded) return null;
    return { session, effects: this.#release(session.program) };
  }

  #of(program: number): readonly OpenSession[] {
    return [...this.#sessions.values()].filter((session) => session.program === program && !session.hasEnded);
  }

  #end(session: OpenSession, last: SessionItem): readonly Effect[] {
    session.waiting.push(last);
    session.hasEnded = true;
    return this.#drain(session);
  }

  #drain(session: OpenSession): readonly Effect[] {
    const effects: Effect[] = [];
    const { stream } = session;
    while (session.credit > 0) {
      const body = session.waiting.shift();
      if (body === undefined) break;
      session.credit -= 1;
      if (body.type === 'stdout' || body.type === 'stderr') session.waitingBytes -= body.bytes.length;
      effects.push({ type: 'emit', stream, body });
    }
    const { waiting, waitingBytes } = session;
    assert(waiting.length > 0 || waitingBytes === 0, 'a session counts the output that waits', { waitingBytes });
    if (!session.hasEnded || waiting.length > 0) return effects;
    this.#sessions.delete(stream);
    return [...effects, { type: 'end', stream, reason: 'completed' }];
  }

  #release(program: number): readonly Effect[] {
    const bytes = this.#held.get(program) ?? 0;
    if (bytes === 0 || this.#of(program).some(({ waitingBytes }) => waitingBytes > 0)) return [];
    this.#held.delete(program);
    return [this.#taken(program, bytes)];
  }
}
