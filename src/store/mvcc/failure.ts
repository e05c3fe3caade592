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
  | { readonly type: 'noSpace'; readonly bytes: number; readonly neededBytes: number; readonly quotaBytes: number };
