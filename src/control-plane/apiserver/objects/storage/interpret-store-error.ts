/**
 * Translates errors of the store into replies for clients. A write without effect is repeated. A write that may have
 * taken effect is answered with 504, and the client has to check the result before it tries again.
 */

import type { StatusError } from '../../../../kubernetes/api/status.ts';
import {
  expired,
  internalError,
  requestEntityTooLarge,
  tooManyRequests,
} from '../../../../kubernetes/api/status-errors.ts';
import { storeFailure } from '../../../../kubernetes/api/store-failures.ts';
import { allottedTimeout } from '../../../../kubernetes/protocol/request-timeout.ts';
import type { SendFailure } from '../../../../runtime/actor/failure.ts';
import type { StoreError, StoreErrorCode } from '../../../../store/replica/store-error.ts';

/** `retry`: the request had no effect, and may succeed later or at another replica. */
export type StoreVerdict =
  | { readonly type: 'retry'; readonly isReplicaSuspect: boolean }
  | { readonly type: 'refuse'; readonly error: StatusError };

const compactedMessage = 'The resourceVersion for the provided list is too old.';

const elsewhere: ReadonlySet<StoreErrorCode> = new Set(['noLeader', 'notMember', 'timeout']);

/** Interprets an error from the store. `isRead`: the request changes nothing, so it can always be repeated. */
export function interpretStoreError(error: StoreError, isRead: boolean): StoreVerdict {
  switch (error.code) {
    case 'compacted':
      return { type: 'refuse', error: expired(compactedMessage) };
    case 'requestTooLarge':
    case 'tooManyOperations':
      return { type: 'refuse', error: requestEntityTooLarge(error.message) };
    case 'noSpace':
      // Not 503, which clients would repeat until their deadline.
      return {
        type: 'refuse',
        error: internalError(`etcdserver: mvcc: database space exceeded: ${error.message}`),
      };
    case 'tooManyRequests':
      return { type: 'refuse', error: tooManyRequests('the store has too many requests', 1) };
    case 'noLeader':
    case 'proposalDropped':
    case 'notMember':
    case 'timeout':
    case 'outcomeUnknown':
    case 'futureRevision':
      if (error.definite || isRead) return { type: 'retry', isReplicaSuspect: elsewhere.has(error.code) };
      return { type: 'refuse', error: allottedTimeout() };
    default:
      return { type: 'refuse', error: internalError(`store: ${error.code}: ${error.message}`) };
  }
}

/** Interprets a request without a response. */
export function interpretSendFailure(failure: SendFailure, isRead: boolean): StoreVerdict {
  if (failure.definite || isRead) return { type: 'retry', isReplicaSuspect: true };
  return { type: 'refuse', error: allottedTimeout() };
}

/**
 * Returns the error that kube-apiserver gives for a failed write, or null if `interpretStoreError` or
 * `interpretSendFailure` should decide. With etcd 3.6, a write that no leader has accepted waits for a leader until the
 * request times out, whereas etcd 3.4 fails it like a lost write.
 */
export function interpretSingleWrite(failure: StoreError | SendFailure): StoreVerdict | null {
  switch (failure.code) {
    case 'timeout':
    case 'outcomeUnknown':
      return { type: 'refuse', error: storeFailure('lostWrite') };
    case 'deadlineExceeded':
      return { type: 'refuse', error: storeFailure('silentConnection') };
    case 'peerFailed':
      return { type: 'refuse', error: storeFailure('brokenConnection') };
    case 'noSpace':
      return { type: 'refuse', error: storeFailure('noSpace') };
    default:
      return null;
  }
}
