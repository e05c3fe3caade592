/** The errors of requests that programs send to the store. */

import { stoppedText } from '../../base/wait-messages.ts';
import type { StoreError } from '../replica/store-error.ts';

/** The store rejected a request, or no replica replied in time. */
export class StoreRequestError extends Error {
  readonly code: string;
  /** True if the request definitely had no effect. Otherwise its outcome is indeterminate. */
  readonly definite: boolean;
  /** See StoreError. @internal */
  declare readonly replyBytes?: number;

  constructor({
    code,
    definite,
    message,
    replyBytes,
  }: Pick<StoreError, 'definite' | 'message'> & { readonly code: string; readonly replyBytes?: number }) {
    super(message);
    this.name = 'StoreRequestError';
    this.code = code;
    this.definite = definite;
    if (replyBytes !== undefined) this.replyBytes = replyBytes;
  }
}

export function invalidRequest(problem: string): StoreRequestError {
  return new StoreRequestError({ code: 'invalidRequest', definite: true, message: problem });
}

/** `title` names a lock or a leadership. */
export function lockLost(title: string, detail = 'nothing was written'): StoreRequestError {
  const message = `the ${title} is not held any more: ${detail}`;
  return new StoreRequestError({ code: 'lockLost', definite: true, message });
}

/** `what` is the phrase that follows "waiting for" in the message. */
export function storeCancelled(what: string): StoreRequestError {
  return new StoreRequestError({ code: 'cancelled', definite: false, message: stoppedText(what) });
}

/** Returns whether an error is temporary or limited to one replica, so that a retry can succeed. */
export function isTransient(code: string): boolean {
  return ['noLeader', 'proposalDropped', 'timeout', 'tooManyRequests', 'noSuchActor', 'mailboxFull'].includes(code);
}

/** Throws a failure that neither a retry nor another replica can overcome. */
export function throwIfPermanent(failure: ConstructorParameters<typeof StoreRequestError>[0]): void {
  if (failure.definite && !isTransient(failure.code) && failure.code !== 'notMember')
    throw new StoreRequestError(failure);
}
