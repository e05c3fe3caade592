/**
 * Serves etcd's Lease service by translating each gRPC request into a request to Threemaster's store. `LeaseKeepAlive`
 * is a stream, and each of its messages is handled like a unary call.
 */
import type { LeaseId } from '../mvcc/key-value.ts';
import { leaseTtlSecondsMin } from '../replica/limits.ts';
import { failure, failures } from './failure.ts';
import { headerOf } from './header.ts';
import { isLeaseId, storedId } from './lease-id.ts';
import {
  leaseGrantRequest,
  leaseGrantResponse,
  leaseKeepAliveResponse,
  leaseRequest,
  leasesResponse,
  leaseTimeToLiveRequest,
  leaseTimeToLiveResponse,
} from './lease-messages.ts';
import { plainResponse } from './messages.ts';
import { type CallReader, type StoreCall, storeCall } from './store-call.ts';

const badId = failure('invalidArgument', 'threemaster: the ID of a lease must be from 0 to 2^53 - 2');

export const leaseCalls: Readonly<Record<string, CallReader>> = {
  '/etcdserverpb.Lease/LeaseGrant': (bytes) => {
    const { id, ttlSeconds: asked } = leaseGrantRequest.decode(bytes);
    if (!isLeaseId(id)) return badId;
    const request = { type: 'leaseGrant', id: id as LeaseId, ttlSeconds: Math.max(asked, leaseTtlSecondsMin) } as const;
    return storeCall(request, 'leaseGranted', leaseGrantResponse, (reply, identity) => ({
      header: headerOf(identity, reply.revision),
      id: reply.id,
      ttlSeconds: reply.ttlSeconds,
    }));
  },
  '/etcdserverpb.Lease/LeaseRevoke': (bytes) => {
    const { id } = leaseRequest.decode(bytes);
    if (!isLeaseId(id)) return failures.leaseNotFound;
    const request = { type: 'leaseRevoke', id: id as LeaseId } as const;
    return storeCall(request, 'leaseRevoked', plainResponse, ({ revision }, identity) => ({
      header: headerOf(identity, revision),
    }));
  },
  '/etcdserverpb.Lease/LeaseTimeToLive': (bytes) => {
    const { id, withKeys } = leaseTimeToLiveRequest.decode(bytes);
    const request = { type: 'leaseTimeToLive', id: storedId(id), withKeys } as const;
    const call = storeCall(request, 'leaseTimeToLive', leaseTimeToLiveResponse, (reply, identity) => ({
      header: headerOf(identity, reply.revision),
      id,
      ttlSeconds: Math.floor(reply.remainingMs / 1_000),
      grantedTtlSeconds: reply.grantedTtlSeconds,
      keys: reply.keys,
    }));
    const absent = { id, ttlSeconds: -1 };
    return {
      ...call,
      rescue: (cause, header) =>
        cause === failures.leaseNotFound ? leaseTimeToLiveResponse.encode({ header, ...absent }) : null,
    };
  },
  '/etcdserverpb.Lease/LeaseLeases': () =>
    storeCall({ type: 'leaseList' }, 'leases', leasesResponse, ({ revision, ids }, identity) => ({
      header: headerOf(identity, revision),
      leases: ids.map((id) => ({ id })),
    })),
};

/** Translates a keep-alive. For a lease that does not exist, the reply is a time of 0, not an error. */
export function keepAliveCall(id: number): StoreCall {
  const request = { type: 'leaseKeepAlive', id: storedId(id) } as const;
  const call = storeCall(request, 'leaseKept', leaseKeepAliveResponse, ({ revision, ttlSeconds }, identity) => ({
    header: headerOf(identity, revision),
    id,
    ttlSeconds,
  }));
  return {
    ...call,
    rescue: (cause, header) =>
      cause === failures.leaseNotFound ? leaseKeepAliveResponse.encode({ header, id }) : null,
  };
}
