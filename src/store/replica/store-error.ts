/**
 * The reason why a request failed. `definite` means that it certainly had no effect and can be sent again. Otherwise
 * the outcome is unknown, and the store never retries the request itself.
 */
import type { MvccFailure } from '../mvcc/failure.ts';
import type { Revision } from '../mvcc/key-value.ts';
import { replyBytesMax } from '../mvcc/limits.ts';
import { fullStoreText } from './quota.ts';

export type StoreErrorCode =
  | MvccFailure['type']
  /** No leader was found in time, so the request was never proposed. */
  | 'noLeader'
  /** The request was proposed and lost, and can never be applied. */
  | 'proposalDropped'
  /** The request was proposed, but this replica received its entry only in a snapshot, which contains no results. */
  | 'outcomeUnknown'
  | 'timeout'
  /** The request does not have the form that its type requires. */
  | 'invalidRequest'
  | 'requestTooLarge'
  | 'tooManyRequests'
  | 'emptyKey'
  | 'invalidLease'
  | 'invalidMembership'
  | 'notMember'
  /** An etcd that serves as the store does not allow the request. */
  | 'refused'
  /** The request is not possible while an etcd serves as the store. */
  | 'unsupported';

export interface StoreError {
  readonly code: StoreErrorCode;
  readonly definite: boolean;
  /** For people and logs. */
  readonly message: string;
  /** The compaction revision for `compacted`, the current revision for `futureRevision`, otherwise null. */
  readonly revision: Revision | null;
  /** For `replyTooLarge`, the size of the reply if a request without a lower limit can get it. @internal */
  readonly replyBytes?: number;
}

export const replyTooLargeText = `the reply would be larger than the limit of ${replyBytesMax / 2 ** 20} MiB, so the request had no effect; read fewer keys at a time, with a limit or a narrower range`;

/** Returns the error for a refusal by the keyspace, which is always definite. */
export function errorOf(failure: MvccFailure): StoreError {
  const error = (message: string, revision: Revision | null = null): StoreError => ({
    code: failure.type,
    definite: true,
    message,
    revision,
  });
  switch (failure.type) {
    case 'compacted':
      return error(`the revision was compacted at ${failure.compactRevision}`, failure.compactRevision);
    case 'futureRevision':
      return error(`the revision is above the current one, ${failure.revision}`, failure.revision);
    case 'leaseNotFound':
      return error(`lease ${failure.lease} does not exist`);
    case 'leaseExists':
      return error(`lease ${failure.lease} exists already`);
    case 'keyNotFound':
      return error('a key that must keep its value or lease does not exist');
    case 'duplicateKey':
      return error('a transaction can change a key only once');
    case 'replyTooLarge':
      if (failure.bytes > replyBytesMax) return error(replyTooLargeText);
      return { ...error(`the reply would have ${failure.bytes} bytes`), replyBytes: failure.bytes };
    case 'tooManyOperations':
      return error(
        `the ranges of the transaction would examine more than ${failure.keysMax} keys; split it into several transactions`,
      );
    case 'noSpace':
      return error(fullStoreText(failure.bytes, failure.quotaBytes, failure.neededBytes));
  }
}

/** Returns the error for a request that certainly had no effect. */
export function definiteError(code: StoreErrorCode, message: string): StoreError {
  return { code, definite: true, message, revision: null };
}

/** Returns the error for a request that may have had an effect. */
export function indefiniteError(code: StoreErrorCode, message: string): StoreError {
  return { code, definite: false, message, revision: null };
}
