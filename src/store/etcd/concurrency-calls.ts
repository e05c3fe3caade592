/**
 * Translates the non-blocking RPCs of etcd's Lock and Election services (`Unlock`, `Proclaim`, `Resign`, `Leader`) into
 * store requests. `Lock` and `Campaign`, which wait, are in concurrency.ts.
 */
import { singleKey } from '../mvcc/key-range.ts';
import { type Compare, type Operation, putOperation } from '../mvcc/transaction.ts';
import { contendersQuery, oldestOf } from './concurrency.ts';
import {
  type LeaderKey,
  leaderRequest,
  leaderResponse,
  proclaimRequest,
  resignRequest,
  unlockRequest,
} from './concurrency-messages.ts';
import { type EtcdFailure, failure, failures } from './failure.ts';
import { headerOf } from './header.ts';
import { storedId } from './lease-id.ts';
import { plainResponse } from './messages.ts';
import { type CallReader, type StoreCall, storeCall } from './store-call.ts';

const noLeaderKey = failure('unknown', '"leader" field must be provided');
const notLeader = failure('unknown', 'election: not leader');
const noLeader = failure('unknown', 'election: no leader');

export const concurrencyCalls: Readonly<Record<string, CallReader>> = {
  '/v3lockpb.Lock/Unlock': (bytes) => {
    const { key } = unlockRequest.decode(bytes);
    return key === '' ? failures.emptyKey : transactionCall([], [deletion(key)]);
  },
  '/v3electionpb.Election/Proclaim': (bytes) => {
    const { leader, value } = proclaimRequest.decode(bytes);
    return asLeader(leader, ({ key, lease }) => putOperation(key, value, { lease: storedId(lease) }), notLeader);
  },
  '/v3electionpb.Election/Resign': (bytes) => {
    const { leader } = resignRequest.decode(bytes);
    return asLeader(leader, ({ key }) => deletion(key), null);
  },
  '/v3electionpb.Election/Leader': (bytes) => {
    const { name } = leaderRequest.decode(bytes);
    return {
      request: contendersQuery(name),
      toResponse: (reply, identity) => {
        const found = reply.type === 'range' ? oldestOf(reply.keyValues) : undefined;
        if (reply.type !== 'range' || found === undefined) return noLeader;
        return leaderResponse.encode({ header: headerOf(identity, reply.revision), keyValue: found });
      },
    };
  },
};

/**
 * Carries out an operation if the key still proves leadership. Otherwise the reply is `refusal`, or success if null.
 */
function asLeader(
  leader: LeaderKey | null,
  operation: (leader: LeaderKey) => Operation,
  refusal: EtcdFailure | null,
): StoreCall | EtcdFailure {
  if (leader === null) return noLeaderKey;
  if (leader.key === '') return failures.emptyKey;
  // The store accepts no negative operand, so use another revision that no key can have.
  const operand = leader.revision < 0 ? Number.MAX_SAFE_INTEGER : leader.revision;
  const proof = { type: 'createRevision', range: singleKey(leader.key), operator: '=', operand } as const;
  const call = transactionCall([proof], [operation(leader)]);
  return {
    ...call,
    toResponse: (reply, identity) => {
      const isRefused = reply.type === 'transaction' && !reply.succeeded && refusal !== null;
      return isRefused ? refusal : call.toResponse(reply, identity);
    },
  };
}

function transactionCall(compares: readonly Compare[], success: readonly Operation[]): StoreCall {
  const request = { type: 'transaction', transaction: { compares, success, failure: [] } } as const;
  return storeCall(request, 'transaction', plainResponse, ({ revision }, identity) => ({
    header: headerOf(identity, revision),
  }));
}

function deletion(key: string): Operation {
  return { type: 'deleteRange', range: singleKey(key), previous: false };
}
