/**
 * The interface of what a client talks to in a session (exec, attach or a connection) with a fake container. Such a
 * container runs no real program, so this is the built-in shell, a reader of its log, or a stub HTTP server.
 * `sessions.ts` drives it.
 */

import type { SessionItem } from '../../../kubernetes/protocol/runtime.ts';
import type { ClockReading } from '../../../runtime/actor/input.ts';

export interface SessionProgram {
  /**
   * Returns the next output. Returns null if there is none before `dueAtMs` or the next input. Must not be called again
   * after `exited` or `failed`.
   */
  read(moment: ClockReading): SessionItem | null;
  /** True if `write` can be called. False while the program has enough input. */
  readonly wantsInput: boolean;
  /** With `isEnd`, these bytes are the end of the input. */
  write(bytes: Uint8Array, isEnd: boolean): void;
  /** The time of its next output without more input. Infinite if there is none. */
  readonly dueAtMs: number;
  /** Called when its session has ended. */
  close?(): void;
}
