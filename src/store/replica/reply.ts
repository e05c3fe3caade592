/**
 * Builds a store replica's replies to clients: from the outcome of an applied command for writes, and from the current
 * MVCC state for reads and lease queries.
 */

import { assert } from '../../base/assert.ts';
import type { MonotonicMs } from '../../base/brand.ts';
import { replyBytesMax } from '../mvcc/limits.ts';
import type { Mvcc } from '../mvcc/mvcc.ts';
import type { LeaseClock } from './lease-clock.ts';
import type { CommandOutcome } from './state-machine.ts';
import { definiteError, errorOf, type StoreError } from './store-error.ts';
import type { LeaderAsk, StoreReply, StoreRequest } from './store-request.ts';

/** Requests that are answered from the state as soon as the state is recent enough. */
export type ReadRequest = Extract<
  StoreRequest,
  { readonly type: 'range' | 'transaction' | 'readRevision' | 'leaseList' | 'hash' }
>;

export function failed(error: StoreError): StoreReply {
  return { type: 'failed', error };
}

/** Converts the outcome of a command into the reply to its request. */
export function outcomeReply({ revision, result }: CommandOutcome): StoreReply {
  switch (result.type) {
    case 'transaction':
      return { type: 'transaction', revision, succeeded: result.succeeded, results: result.results };
    case 'leaseGranted':
      return { type: 'leaseGranted', revision, id: result.id, ttlSeconds: result.ttlSeconds };
    case 'leaseRevoked':
      return { type: 'leaseRevoked', revision };
    case 'leaseCheckpointed':
      return { type: 'revision', revision, isLeader: false };
    case 'compactionDone':
      return { type: 'compacted', revision };
    default:
      return failed(errorOf(result));
  }
}

/**
 * Responds to a read from the current state. A transaction must be read-only. `isLeader` tells whether this replica
 * leads.
 */
export function readReply(mvcc: Mvcc, request: ReadRequest, isLeader: boolean): StoreReply {
  const { revision } = mvcc;
  switch (request.type) {
    case 'range': {
      const { query, queuedAt, isPage } = request;
      if (queuedAt !== undefined) return { ...mvcc.lastCreated(query, queuedAt), revision };
      const result = isPage === true ? mvcc.page(query) : mvcc.range(query, request.replyBytesMax);
      return result.type === 'range' ? { ...result, revision } : failed(errorOf(result));
    }
    case 'transaction': {
      const result = mvcc.transact(request.transaction, undefined, request.replyBytesMax ?? replyBytesMax);
      assert(mvcc.revision === revision, 'a read changes nothing', { revision, after: mvcc.revision });
      return outcomeReply({ revision, result });
    }
    case 'readRevision':
      return { type: 'revision', revision, isLeader };
    case 'leaseList': {
      const leases = mvcc.leases.all().filter(({ id }) => !mvcc.leases.hasKeyIn(id, request.withoutKeysIn ?? []));
      return { type: 'leases', revision, ids: leases.map(({ id }) => id), leases };
    }
    case 'hash': {
      const result = mvcc.hash(request.revision);
      return result.type === 'hash' ? { ...result, revision } : failed(errorOf(result));
    }
  }
}

/** Responds to a request to the leader. This replica must be the leader. A keep-alive renews the lease. */
export function leaderReply(mvcc: Mvcc, clock: LeaseClock, ask: LeaderAsk, nowMs: MonotonicMs): StoreReply {
  const { revision } = mvcc;
  const lease = mvcc.leases.get(ask.id);
  const remainingMs = clock.remainingMs(ask.id, nowMs);
  const notFound = (): StoreReply => failed(definiteError('leaseNotFound', `lease ${ask.id} does not exist`));
  if (lease === null || remainingMs === null) return notFound();
  if (ask.type === 'leaseKeepAlive') {
    if (!clock.renew(ask.id, nowMs)) return notFound();
    return { type: 'leaseKept', revision, ttlSeconds: lease.ttlSeconds };
  }
  const keys = ask.withKeys ? mvcc.leases.keysOf(ask.id) : [];
  return { type: 'leaseTimeToLive', revision, grantedTtlSeconds: lease.ttlSeconds, remainingMs, keys };
}
