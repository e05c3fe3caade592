/** The requests to a replica and its replies. Every replica takes every request, and finds the leader itself. */
import type { Brand } from '../../base/brand.ts';
import type { KeyRange } from '../mvcc/key-range.ts';
import type { KeyValue, LeaseId, Revision } from '../mvcc/key-value.ts';
import { type Lease } from '../mvcc/lease-table.ts';
import type { OperationResult, RangeQuery, Transaction } from '../mvcc/transaction.ts';
import type { LogIndex, Membership, ReplicaId, Term } from '../raft/message.ts';
import type { Role } from '../raft/ready.ts';
import type { StoreError } from './store-error.ts';

/** Identifies a request. The host chooses it, and the reply contains it. */
export type RequestHandle = Brand<number, 'RequestHandle'>;

/** Requests that only the leader can respond, because only the leader runs the clock of leases. */
export type LeaderAsk =
  | { readonly type: 'leaseKeepAlive'; readonly id: LeaseId }
  | { readonly type: 'leaseTimeToLive'; readonly id: LeaseId; readonly withKeys: boolean };

export type MemberRequest =
  | { readonly type: 'memberAdd'; readonly replica: ReplicaId; readonly learner: boolean }
  | { readonly type: 'memberPromote'; readonly replica: ReplicaId }
  | { readonly type: 'memberRemove'; readonly replica: ReplicaId };

export type StoreRequest =
  /**
   * Linearizable by default. With `serializable`, the reply comes from the state of this replica, which may be behind.
   */
  | {
      readonly type: 'range';
      readonly query: RangeQuery;
      readonly serializable: boolean;
      /**
       * For the waiter in a queue whose key has this create revision. The reply has only the two current keys of the
       * range that were created last up to then. Transactions have no such option, because they are in the log.
       * @internal
       */
      readonly queuedAt?: Revision;
      /** The reply may end before the limit of the query, and is never refused for its size. @internal */
      readonly isPage?: boolean;
      /** Lowers the limit of the reply. @internal */
      readonly replyBytesMax?: number;
    }
  /** A read-only transaction is not written to the log. */
  | {
      readonly type: 'transaction';
      readonly transaction: Transaction;
      /** For a component of the cluster, which needs the write even if the store is full. @internal */
      readonly isVital?: boolean;
      /** Lowers the limit of the reply. @internal */
      readonly replyBytesMax?: number;
    }
  /** With id 0, the store chooses the id. */
  | {
      readonly type: 'leaseGrant';
      readonly id: LeaseId;
      readonly ttlSeconds: number;
      /** For a component of the cluster. The store chooses an id that pods cannot use, even if it is full. @internal */
      readonly isReserved?: boolean;
    }
  | { readonly type: 'leaseRevoke'; readonly id: LeaseId }
  | {
      readonly type: 'leaseList';
      readonly serializable?: boolean;
      /** Leaves out each lease that has a key in one of these ranges. @internal */
      readonly withoutKeysIn?: readonly KeyRange[];
    }
  | LeaderAsk
  | { readonly type: 'compact'; readonly revision: Revision }
  /** Returns the current revision, which is at least that of every write that was acknowledged before the request. */
  | {
      readonly type: 'readRevision';
      /** The revision is also below that of every write that reaches the same replica later. @internal */
      readonly isBarrier?: boolean;
    }
  /** A digest of this replica's keys at a revision (0 for the current one), to compare replicas. */
  | { readonly type: 'hash'; readonly revision: Revision }
  | { readonly type: 'status' }
  | { readonly type: 'transferLeadership'; readonly to: ReplicaId }
  | MemberRequest;

/** `revision` is the revision of the store when the request was executed. */
export type StoreReply =
  | {
      readonly type: 'range';
      readonly revision: Revision;
      readonly keyValues: readonly KeyValue[];
      readonly count: number;
      readonly more: boolean;
    }
  | {
      readonly type: 'transaction';
      readonly revision: Revision;
      readonly succeeded: boolean;
      readonly results: readonly OperationResult[];
    }
  | { readonly type: 'leaseGranted'; readonly revision: Revision; readonly id: LeaseId; readonly ttlSeconds: number }
  | { readonly type: 'leaseRevoked'; readonly revision: Revision }
  | {
      readonly type: 'leases';
      readonly revision: Revision;
      readonly ids: readonly LeaseId[];
      /** Absent if an etcd serves as the store. */
      readonly leases?: readonly Lease[];
    }
  | { readonly type: 'leaseKept'; readonly revision: Revision; readonly ttlSeconds: number }
  | {
      readonly type: 'leaseTimeToLive';
      readonly revision: Revision;
      readonly grantedTtlSeconds: number;
      readonly remainingMs: number;
      readonly keys: readonly string[];
    }
  | { readonly type: 'compacted'; readonly revision: Revision }
  /** `isLeader` tells whether the answering replica led at that time. */
  | { readonly type: 'revision'; readonly revision: Revision; readonly isLeader: boolean }
  | { readonly type: 'hash'; readonly revision: Revision; readonly digest: string }
  | { readonly type: 'status'; readonly status: StoreStatus }
  | { readonly type: 'transferRequested' }
  | { readonly type: 'members'; readonly membership: Membership }
  | { readonly type: 'failed'; readonly error: StoreError };

export interface StoreStatus {
  readonly id: ReplicaId;
  readonly role: Role;
  readonly term: Term;
  readonly leader: ReplicaId;
  readonly commit: LogIndex;
  readonly applied: LogIndex;
  readonly lastIndex: LogIndex;
  readonly snapshotIndex: LogIndex;
  readonly revision: Revision;
  readonly compactRevision: Revision;
  /** The bytes that keys, their history and leases use of the quota. */
  readonly bytes: number;
  readonly quotaBytes: number;
  /** Whether new data is rejected because the store is out of space. */
  readonly isFull: boolean;
  /** A human-readable reason why the store is unhealthy, or null. */
  readonly trouble: string | null;
  readonly keys: number;
  readonly leases: number;
  readonly watchers: number;
  /** Hashes of the whole state at some entries, to compare replicas. Absent if an etcd serves as the store. */
  readonly hashes?: readonly { readonly index: LogIndex; readonly hash: number }[];
  readonly membership: Membership;
}
