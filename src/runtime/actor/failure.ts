/** Reasons for asks without a reply, ended streams and undelivered messages. */
import { reviveError, type ThrownError } from './thrown.ts';

export type SendFailureCode =
  'deadlineExceeded' | 'peerFailed' | 'noSuchActor' | 'mailboxFull' | 'cancelled' | 'unknownQuestion' | 'answerFailed';

export interface SendFailure {
  readonly code: SendFailureCode;
  /** True if the request definitely had no effect, so that it can be retried safely. */
  readonly definite: boolean;
  /** The error that the handler threw, or the error that crashed the target actor. */
  readonly cause?: ThrownError;
}

export const sendFailures: { readonly [Code in SendFailureCode]: SendFailure & { readonly code: Code } } = {
  deadlineExceeded: { code: 'deadlineExceeded', definite: false },
  peerFailed: { code: 'peerFailed', definite: false },
  noSuchActor: { code: 'noSuchActor', definite: true },
  mailboxFull: { code: 'mailboxFull', definite: true },
  cancelled: { code: 'cancelled', definite: false },
  unknownQuestion: { code: 'unknownQuestion', definite: true },
  answerFailed: { code: 'answerFailed', definite: false },
};

/**
 * The reason for the end of a stream.
 * - `completed`: the publisher has no more items.
 * - `rejected`: the publisher refused the subscription.
 * - `failed`: the publisher's stream ended with an error.
 * - `overflow`: the subscriber fell too far behind the publisher.
 * - `gap`: the link lost an item.
 * - `peerFailed` and `noSuchActor`: as for asks.
 */
export type StreamEndReason = 'completed' | 'rejected' | 'failed' | 'overflow' | 'gap' | 'peerFailed' | 'noSuchActor';

/** Explanations for the failure codes that come without an error or other details. */
const explanations: Partial<Record<SendFailureCode, string>> = {
  peerFailed: 'the actor has stopped or is unreachable',
  noSuchActor: 'no actor with this name is running',
};

/** An `ask` got no reply. If the target actor threw an error, that error is the `cause`. */
export class AskFailedError extends Error {
  readonly failure: SendFailure;

  constructor(to: string, failure: SendFailure, detail = '') {
    const { code, cause } = failure;
    const reason = [code, cause?.message ?? (detail || (explanations[code] ?? ''))]
      .filter((part) => part !== '')
      .join(': ');
    super(`request to ${to} failed: ${reason}`, cause && { cause: reviveError(cause) });
    this.name = 'AskFailedError';
    this.failure = failure;
  }
}

/** A stream ended for a reason other than `completed`. If the publisher threw an error, that error is the `cause`. */
export class StreamEndedError extends Error {
  readonly reason: StreamEndReason;

  constructor(to: string, reason: StreamEndReason, cause?: ThrownError) {
    const detail = cause === undefined ? '' : `: ${cause.message}`;
    super(`the stream from ${to} ended: ${reason}${detail}`, cause && { cause: reviveError(cause) });
    this.name = 'StreamEndedError';
    this.reason = reason;
  }
}

/**
 * The status of a watched actor. `restarting`: it has crashed, and its supervision will restart it. `unresponsive`: its
 * thread is blocked, paused or cut off. `terminated`: it has stopped, was killed, or does not exist.
 */
export type ActorStatus = 'running' | 'restarting' | 'unresponsive' | 'terminated';
