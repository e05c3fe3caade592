/**
 * Everything that an actor can ask its host to do. The union is complete: an actor affects the world only through these
 * effects, and the host carries them out in the order in which the step returned them. Effects are plain data, so tests
 * can compare them, and the simulator can carry them out.
 */

import type { SendFailureCode, StreamEndReason } from './failure.ts';
import type { RequestId, StreamId } from './input.ts';
import type { Body } from './protocol.ts';
import type { Supervision } from './supervision.ts';
import type { ThrownError } from './thrown.ts';

/**
 * The treatment of a tell if the window and the backlog of its link are full. `reject` makes it a dead letter, and so
 * does `queue`, but only when a much longer queue is full.
 */
export type Overflow = 'reject' | 'queue' | 'dropOldest' | { readonly coalesce: string };

export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

export type Effect =
  | { readonly type: 'send'; readonly to: string; readonly body: Body; readonly overflow?: Overflow }
  /** `id` must differ from the ids of other open asks of this actor. */
  | {
      readonly type: 'ask';
      readonly to: string;
      readonly id: number;
      readonly body: Body;
      readonly timeoutMs: number;
      /** True if the request and its reply are retransmitted when a fault drops them. */
      readonly isReliable?: boolean;
    }
  | { readonly type: 'cancelAsk'; readonly id: number }
  | { readonly type: 'reply'; readonly request: RequestId; readonly body: unknown }
  /** Fails the ask instead of a reply. */
  | {
      readonly type: 'refuse';
      readonly request: RequestId;
      readonly code: SendFailureCode;
      readonly cause?: ThrownError;
    }
  /** `id` must differ from the ids of other open subscriptions of this actor. */
  | {
      readonly type: 'subscribe';
      readonly to: string;
      readonly id: number;
      readonly body: Body;
      readonly credit: number;
      /** True if both ends retransmit what a fault drops. Otherwise the stream can stall, or end with `gap`. */
      readonly isReliable?: boolean;
    }
  | { readonly type: 'credit'; readonly id: number; readonly messages: number }
  | { readonly type: 'unsubscribe'; readonly id: number }
  | { readonly type: 'emit'; readonly stream: StreamId; readonly body: unknown }
  | { readonly type: 'end'; readonly stream: StreamId; readonly reason: StreamEndReason; readonly cause?: ThrownError }
  | { readonly type: 'watch'; readonly path: string }
  | { readonly type: 'unwatch'; readonly path: string }
  /**
   * Fires once after `afterMs`. Setting a timer with the same key again moves it. `tellsLag` requests the field
   * `watchedLagMs` in the input `timer`.
   */
  | { readonly type: 'timer'; readonly key: string; readonly afterMs: number; readonly tellsLag?: boolean }
  | { readonly type: 'cancelTimer'; readonly key: string }
  /** A command for the port of that name, such as a disk or a listener. The result arrives as an `io` input. */
  | { readonly type: 'io'; readonly port: string; readonly command: unknown }
  /** Starts a child at `path`. The child ends with its parent. */
  | {
      readonly type: 'spawn';
      readonly path: string;
      readonly role: string;
      readonly args: unknown;
      readonly supervision?: Supervision;
      /**
       * The name of the thread for the child, which is started if necessary. Default: that of the parent. On another
       * thread, `path` must lie below the parent's, and an error of the child's `init` fails the parent later.
       */
      readonly thread?: string;
    }
  /** Replaces the arguments of a child. */
  | { readonly type: 'reconfigure'; readonly path: string; readonly args: unknown }
  /** Ends this actor at once. With a path, asks a child or this actor to stop. */
  | { readonly type: 'stop'; readonly path?: string }
  /** Asks all children to stop. The input `childrenEnded` follows. */
  | { readonly type: 'stopChildren' }
  /** Ends this incarnation and starts the next one, like a process that exits under a service manager. */
  | { readonly type: 'exit' }
  /**
   * Fails this actor like an error of its step, but after the effects before this one. `hasStarted`: a spawned actor
   * had called its function, so this is no error of its `spawn`.
   */
  | { readonly type: 'crash'; readonly error: unknown; readonly hasStarted?: boolean }
  /** Reports a message that this actor has received and will not handle. */
  | {
      readonly type: 'deadLetter';
      readonly reason: 'unhandled' | 'mailboxFull';
      readonly from: string;
      readonly body: string;
    }
  | {
      readonly type: 'log';
      readonly level: LogLevel;
      readonly message: string;
      readonly fields?: Readonly<Record<string, unknown>>;
    }
  | { readonly type: 'metric'; readonly name: string; readonly value: number };
