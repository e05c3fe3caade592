/**
 * Translates requests to Threemaster's store into unary etcd RPCs, and their responses back. It is used when a cluster
 * keeps its data in an external etcd instead of the built-in Raft store.
 */
import type { LeaseId, Revision } from '../../mvcc/key-value.ts';
import { isReadOnly } from '../../mvcc/transaction.ts';
import { membershipOf } from '../../raft/membership.ts';
import type { LogIndex, ReplicaId, Term } from '../../raft/message.ts';
import { checkRequest } from '../../replica/request-check.ts';
import { definiteError, type StoreError } from '../../replica/store-error.ts';
import type { StoreReply, StoreRequest } from '../../replica/store-request.ts';
import type { MessageType } from '../codec.ts';
import {
  leaseGrantRequest,
  leaseGrantResponse,
  leaseKeepAliveResponse,
  leaseRequest,
  leasesResponse,
  leaseTimeToLiveRequest,
  leaseTimeToLiveResponse,
} from '../lease-messages.ts';
import { hashKvRequest, hashKvResponse, statusResponse } from '../maintenance-messages.ts';
import {
  compactionRequest,
  plainResponse,
  type ResponseHeader,
  rangeRequest,
  rangeResponse,
  transactionRequest,
  transactionResponse,
} from '../messages.ts';
import type { Incoming } from './incoming.ts';
import type { KeySpace } from './key-space.ts';
import { areRangesWhole, lastCreatedOptions, rangeMessage, transactionMessage } from './outgoing.ts';
import { spaceTrouble } from './suitability.ts';

export interface EtcdCall {
  /** The path of the method in gRPC. */
  readonly method: string;
  readonly bytes: Uint8Array;
  /** The call can be retried without harm. */
  readonly isRepeatable: boolean;
  /** Translates the response. Throws if the bytes are not the expected message. */
  readonly read: (bytes: Uint8Array) => StoreReply;
}

export interface CallContext {
  readonly space: KeySpace;
  readonly incoming: Incoming;
  /** The master on which this adapter runs. */
  readonly id: ReplicaId;
  /** All masters, and the one that counts as the leader. */
  readonly masters: readonly ReplicaId[];
  readonly leader: ReplicaId;
  /** Returns an ID for a new lease. Those that etcd chooses are too large for JavaScript. */
  readonly newLease: () => LeaseId;
  /** The number of open watches. */
  readonly watchers: number;
}

/** This key is only read for the revision in the header of the response. */
const anyKey = '/threemaster/revision';
const noMembers = 'the members of the etcd are managed with etcdctl';
const splitRange =
  'with an etcd as the store, a range must lie within /registry/ or outside of it, or contain all keys';

/** Returns the call for a request, or the reason why there is none. */
export function callOf(request: StoreRequest, context: CallContext): EtcdCall | StoreError {
  return checkRequest(request) ?? translate(request, context);
}

function translate(request: StoreRequest, context: CallContext): EtcdCall | StoreError {
  const { space, incoming } = context;
  switch (request.type) {
    case 'range': {
      if (space.range(request.query.range) === null) return definiteError('unsupported', splitRange);
      const { query, serializable, queuedAt } = request;
      const message = { ...rangeMessage(space, query), serializable, ...(queuedAt && lastCreatedOptions(queuedAt)) };
      return repeatable('KV/Range', rangeRequest.encode(message), rangeResponse, (response, revision) => ({
        type: 'range',
        revision,
        ...incoming.range(response),
      }));
    }
    case 'transaction': {
      const { transaction } = request;
      if (!areRangesWhole(space, transaction)) return definiteError('unsupported', splitRange);
      const bytes = transactionRequest.encode(transactionMessage(space, transaction));
      const write = once('KV/Txn', bytes, transactionResponse, (response, revision) => {
        const { succeeded } = response;
        return { type: 'transaction', revision, succeeded, results: incoming.results(response) };
      });
      return { ...write, isRepeatable: isReadOnly(transaction) };
    }
    case 'readRevision': {
      const bytes = rangeRequest.encode({ key: space.outside(anyKey), countOnly: true });
      return repeatable('KV/Range', bytes, rangeResponse, (_response, revision) => ({
        type: 'revision',
        revision,
        // Every master is equally near to the etcd, so the balancer distributes connections among all.
        isLeader: false,
      }));
    }
    case 'compact':
      return repeatable('KV/Compact', compactionRequest.encode(request), plainResponse, (_response, revision) => ({
        type: 'compacted',
        revision,
      }));
    case 'hash':
      return repeatable('Maintenance/HashKV', hashKvRequest.encode(request), hashKvResponse, ({ hash }, revision) => ({
        type: 'hash',
        revision,
        digest: hash.toString(16).padStart(8, '0'),
      }));
    case 'status':
      return statusCall(context);
    case 'transferLeadership':
    case 'memberAdd':
    case 'memberPromote':
    case 'memberRemove':
      return definiteError('unsupported', noMembers);
    default:
      return leaseCall(request, context);
  }
}

type LeaseCall = Extract<
  StoreRequest,
  { readonly type: 'leaseGrant' | 'leaseRevoke' | 'leaseList' | 'leaseKeepAlive' | 'leaseTimeToLive' }
>;

function leaseCall(request: LeaseCall, { space, newLease }: CallContext): EtcdCall {
  switch (request.type) {
    case 'leaseGrant': {
      const { ttlSeconds } = request;
      const id = request.id === 0 ? newLease() : request.id;
      const bytes = leaseGrantRequest.encode({ id, ttlSeconds });
      return once('Lease/LeaseGrant', bytes, leaseGrantResponse, (response, revision) => ({
        type: 'leaseGranted',
        revision,
        id,
        ttlSeconds: response.ttlSeconds,
      }));
    }
    case 'leaseRevoke':
      return once('Lease/LeaseRevoke', leaseRequest.encode(request), plainResponse, (_response, revision) => ({
        type: 'leaseRevoked',
        revision,
      }));
    // `LeaseKeepAlive` is a streaming RPC, but a unary call looks the same on the wire as a stream with one message.
    case 'leaseKeepAlive':
      return repeatable(
        'Lease/LeaseKeepAlive',
        leaseRequest.encode(request),
        leaseKeepAliveResponse,
        (response, revision) =>
          response.ttlSeconds <= 0
            ? leaseNotFound(request.id)
            : { type: 'leaseKept', revision, ttlSeconds: response.ttlSeconds },
      );
    case 'leaseTimeToLive': {
      const bytes = leaseTimeToLiveRequest.encode(request);
      return repeatable('Lease/LeaseTimeToLive', bytes, leaseTimeToLiveResponse, (response, revision) => {
        const { ttlSeconds, grantedTtlSeconds } = response;
        if (ttlSeconds < 0) return leaseNotFound(request.id);
        const keys = response.keys.flatMap((key) => space.inside(key) ?? []);
        return { type: 'leaseTimeToLive', revision, grantedTtlSeconds, remainingMs: ttlSeconds * 1_000, keys };
      });
    }
    case 'leaseList':
      return repeatable('Lease/LeaseLeases', new Uint8Array(0), leasesResponse, ({ leases }, revision) => ({
        type: 'leases',
        revision,
        ids: leases.map(({ id }) => id as LeaseId),
      }));
  }
}

function statusCall({ id, masters, leader, watchers }: CallContext): EtcdCall {
  return repeatable('Maintenance/Status', new Uint8Array(0), statusResponse, (response, revision) => {
    const { raftIndex, raftTerm, dbSizeInUse } = response;
    const index = raftIndex as LogIndex;
    const noSpace = spaceTrouble(response.errors);
    return {
      type: 'status',
      status: {
        id,
        role: id === leader ? 'leader' : 'follower',
        leader,
        term: raftTerm as Term,
        commit: index,
        applied: index,
        lastIndex: index,
        snapshotIndex: index,
        revision,
        compactRevision: 0 as Revision,
        bytes: dbSizeInUse,
        quotaBytes: response.dbSizeQuota,
        isFull: noSpace !== null,
        trouble: noSpace === null ? null : `the etcd refuses writes: ${noSpace}`,
        keys: 0,
        leases: 0,
        watchers,
        membership: membershipOf(masters),
      },
    };
  });
}

function leaseNotFound(id: LeaseId): StoreReply {
  return { type: 'failed', error: definiteError('leaseNotFound', `lease ${id} does not exist`) };
}

type Read<Reply> = (response: Reply, revision: Revision) => StoreReply;

/** Creates a call that must not be retried, because it may have taken effect even if its response is lost. */
function once<Reply extends { readonly header: ResponseHeader | null }>(
  method: string,
  bytes: Uint8Array,
  type: MessageType<Reply>,
  read: Read<Reply>,
): EtcdCall {
  return {
    method: `/etcdserverpb.${method}`,
    bytes,
    isRepeatable: false,
    read: (responseBytes) => {
      const response = type.decode(responseBytes);
      return read(response, (response.header?.revision ?? 0) as Revision);
    },
  };
}

function repeatable<Reply extends { readonly header: ResponseHeader | null }>(
  ...parts: Parameters<typeof once<Reply>>
): EtcdCall {
  return { ...once(...parts), isRepeatable: true };
}
