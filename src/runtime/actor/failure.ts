/** Reasons for asks without a reply, ended streams and undelivered messages. */
import { reviveError, type ThrownError } from './thrown.ts';

export type SendFailureCode =
  | 'deadlineExceeded'
  | 'peerFailed'
  | 'noSuchActor'
  | 'mailboxFull'
  | 'cancelled'
  | 'unknownQuestion'
  | 'answerFailed';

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
 * - `overflow`: the publisher exceeded the credit of the subscriber.
 * - `gap`: the link lost an item.
 * - `peerFailed` and `noSuchActor`: as for asks.
 */
export type StreamEndReason = 'completed' | 'rejected' | 'overflow' | 'gap' | 'peerFailed' | 'noSuchActor';

/** What the codes mean that come without an error or other details. */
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

/** A stream ended for a reason other than `completed`. */
export class StreamEndedError extends Error {
  readonly reason: StreamEndReason;

  constructor(to: string, reason: StreamEndReason) {
    super(`the stream from ${to} ended: ${reason}`);
    this.name = 'StreamEndedError';
    this.reason = reason;
  }
}

export type ActorStatus = 'running' | 'unresponsive' | 'terminated';
