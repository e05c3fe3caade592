/**
 * The blocking RPCs `Lock` and `Campaign` of the etcd-compatible API. Each contender puts the key `NAME/LEASE_ID` with
 * its own lease, and the oldest key holds the lock, or leads. Models etcd client/v3/concurrency (mutex.go,
 * election.go).
 */
import { prefixRange, singleKey } from '../mvcc/key-range.ts';
import type { KeyValue, LeaseId } from '../mvcc/key-value.ts';
import { putOperation, rangeQuery, type Transaction } from '../mvcc/transaction.ts';
import type { Fence } from '../replica/recipes/election.ts';
import { enqueue, lockKey } from '../replica/recipes/lock.ts';
import type { StoreRequest } from '../replica/store-request.ts';
import { campaignRequest, campaignResponse, lockRequest, lockResponse } from './concurrency-messages.ts';
import { type EtcdFailure, failure, grpcCodes } from './failure.ts';
import type { ResponseHeader } from './messages.ts';

/** A request for a lock or for leadership. It is answered when the client has the lock or leads. */
export interface Contest {
  readonly name: string;
  /** 0: the contender has no lease, so the server grants one. */
  readonly lease: number;
  readonly join: (lease: LeaseId) => Transaction;
  readonly won: (fence: Fence, lease: LeaseId, header: ResponseHeader) => Uint8Array;
  /** The reply if the contender's key is gone because its lease has ended. */
  readonly lost: EtcdFailure;
}

/** Parses a request, by method. Throws if the bytes are not such a message. */
export const contests: Readonly<Record<string, (bytes: Uint8Array) => Contest>> = {
  '/v3lockpb.Lock/Lock': (bytes) => {
    const { name, lease } = lockRequest.decode(bytes);
    return {
      name,
      lease,
      join: (own) => enqueue(name, own),
      won: ({ key }, _own, header) => lockResponse.encode({ header, key }),
      lost: failure('unknown', 'mutex: session is expired'),
    };
  },
  '/v3electionpb.Election/Campaign': (bytes) => {
    const { name, lease, value } = campaignRequest.decode(bytes);
    return {
      name,
      lease,
      join: (own) => candidacy(name, own, value),
      won: ({ key, createRevision: revision }, own, header) =>
        campaignResponse.encode({ header, leader: { name, key, revision, lease: own } }),
      lost: failure('unknown', 'election: not leader'),
    };
  },
};

/** Returns whether a method belongs to the service Lock or Election. */
export function isConcurrency(method: string): boolean {
  return method.startsWith('/v3');
}

/**
 * Turns an error into gRPC code `Unknown`, as etcd does: its Lock and Election services are internal clients of the
 * store, and lose the code. Connection and encoding errors keep theirs.
 */
export function relayed(response: Uint8Array | EtcdFailure): Uint8Array | EtcdFailure {
  if (response instanceof Uint8Array) return response;
  const keepsCode = response.code === grpcCodes.unavailable || response.code === grpcCodes.internal;
  return keepsCode ? response : failure('unknown', response.message);
}

/** Returns the request that reads all contenders. */
export function contendersQuery(name: string): StoreRequest & { readonly type: 'range' } {
  return { type: 'range', query: rangeQuery(prefixRange(`${name}/`)), serializable: false };
}

/** Returns the key that holds the lock, or leads; undefined if there is none. */
export function oldestOf(keyValues: readonly KeyValue[]): KeyValue | undefined {
  return keyValues.toSorted((left, right) => left.createRevision - right.createRevision)[0];
}

/** Like a lock, but the key has a value. A repeated campaign of the same client replaces it if it differs. */
function candidacy(name: string, lease: LeaseId, value: Uint8Array): Transaction {
  const key = lockKey(name, lease);
  const { failure: place } = enqueue(name, lease);
  const isSame = { type: 'value', range: singleKey(key), operator: '=', operand: value } as const;
  return { compares: [isSame], success: place, failure: [putOperation(key, value, { lease }), ...place] };
}
