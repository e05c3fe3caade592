/**
 * The reason why the keyspace refused an operation. A refusal is definite: nothing was changed, and no revision was
 * used.
 */
import type { LeaseId, Revision } from './key-value.ts';

export type MvccFailure =
  | { readonly type: 'compacted'; readonly compactRevision: Revision }
  | { readonly type: 'futureRevision'; readonly revision: Revision }
  | { readonly type: 'leaseNotFound'; readonly lease: LeaseId }
  | { readonly type: 'leaseExists'; readonly lease: LeaseId }
  | { readonly type: 'keyNotFound'; readonly key: string }
  | { readonly type: 'duplicateKey'; readonly key: string }
  /** `bytes` is the size of the reply, or any number above `replyBytesMax` if the reply is larger than that. */
  | { readonly type: 'replyTooLarge'; readonly bytes: number }
  /** The ranges of a transaction would examine more than `keysMax` keys. */
  | { readonly type: 'tooManyOperations'; readonly keysMax: number }
  | { readonly type: 'noSpace'; readonly bytes: number; readonly neededBytes: number; readonly quotaBytes: number };
