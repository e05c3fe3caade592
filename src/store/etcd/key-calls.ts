/**
 * Serves etcd's KV service (`Range`, `Put`, `DeleteRange`, `Txn`, `Compact`): decodes each gRPC request into a request
 * to Threemaster's store, with a function that encodes the store's reply as the etcd response.
 */
import { must } from '../../base/assert.ts';
import { singleKey } from '../mvcc/key-range.ts';
import { type Operation, type OperationResult, rangeQuery } from '../mvcc/transaction.ts';
import { operationsPerTransactionMax } from '../replica/limits.ts';
import type { StoreRequest } from '../replica/store-request.ts';
import { type EtcdFailure, failureOf } from './failure.ts';
import { headerOf } from './header.ts';
import {
  compactionRequest,
  deleteRangeRequest,
  deleteRangeResponse,
  plainResponse,
  putRequest,
  putResponse,
  type RangeRequest,
  rangeRequest,
  rangeResponse,
  transactionRequest,
  transactionResponse,
} from './messages.ts';
import { checkRange, queryOf, queueOption, rangeReply, revisionOf } from './range.ts';
import { type CallReader, type ReplyOf, type StoreCall, storeCall } from './store-call.ts';
import {
  checkDeleteRange,
  checkPut,
  checkTransaction,
  deleteRangeOf,
  putOf,
  transactionOf,
  transactionReply,
} from './transaction.ts';

export const keyCalls: Readonly<Record<string, CallReader>> = {
  '/etcdserverpb.KV/Range': (bytes) => {
    const asked = rangeRequest.decode(bytes);
    const request: StoreRequest = {
      type: 'range',
      query: queryOf(asked),
      serializable: asked.serializable,
      ...queueOption(asked),
    };
    const call = storeCall(request, 'range', rangeResponse, (reply, identity) => ({
      header: headerOf(identity, reply.revision),
      ...rangeReply(asked, reply),
    }));
    const rescue = (cause: EtcdFailure): StoreCall | null =>
      cause === failureOf('replyTooLarge') ? keysFirst(asked) : null;
    return checkRange(asked) ?? { rescue, ...call };
  },
  '/etcdserverpb.KV/Put': (bytes) => {
    const asked = putRequest.decode(bytes);
    const call = storeCall(only(putOf(asked)), 'transaction', putResponse, ({ revision, results }, identity) => ({
      header: headerOf(identity, revision),
      previous: resultOf(results, 'put').previous,
    }));
    return checkPut(asked) ?? call;
  },
  '/etcdserverpb.KV/DeleteRange': (bytes) => {
    const asked = deleteRangeRequest.decode(bytes);
    const request = only(deleteRangeOf(asked));
    const call = storeCall(request, 'transaction', deleteRangeResponse, ({ revision, results }, identity) => {
      const { deleted, previous } = resultOf(results, 'deleteRange');
      return { header: headerOf(identity, revision), deleted, previous };
    });
    return checkDeleteRange(asked) ?? call;
  },
  '/etcdserverpb.KV/Txn': (bytes) => {
    const asked = transactionRequest.decode(bytes);
    const refusal = checkTransaction(asked);
    if (refusal !== null) return refusal;
    const request: StoreRequest = { type: 'transaction', transaction: transactionOf(asked) };
    return storeCall(request, 'transaction', transactionResponse, (reply, identity) => ({
      header: headerOf(identity, reply.revision),
      ...transactionReply(asked, reply, reply.revision),
    }));
  },
  '/etcdserverpb.KV/Compact': (bytes) => {
    const request: StoreRequest = { type: 'compact', revision: revisionOf(compactionRequest.decode(bytes).revision) };
    return storeCall(request, 'compacted', plainResponse, ({ revision }, identity) => ({
      header: headerOf(identity, revision),
    }));
  },
};

/**
 * The fallback for a sorted or filtered `Range` with a small limit, when the whole range is too large for one reply. It
 * reads only the keys, selects among them, and then reads their values at the same revision. Returns null if that would
 * not help.
 */
function keysFirst(asked: RangeRequest): StoreCall | null {
  const withoutValues = { ...asked, keysOnly: true };
  const query = queryOf(withoutValues);
  const isFew = asked.limit > 0 && asked.limit <= operationsPerTransactionMax;
  if (!isFew || asked.keysOnly || !query.keysOnly || query.limit > 0) return null;
  const readValues = (keys: ReplyOf<'range'>): StoreCall => {
    const chosen = rangeReply(withoutValues, keys);
    const revision = query.revision || keys.revision;
    const success = chosen.keyValues.map(
      ({ key }): Operation => ({ type: 'range', query: rangeQuery(singleKey(key), { revision }) }),
    );
    const request: StoreRequest = { type: 'transaction', transaction: { compares: [], success, failure: [] } };
    return storeCall(request, 'transaction', rangeResponse, ({ results }, identity) => ({
      ...chosen,
      header: headerOf(identity, keys.revision),
      keyValues: results.flatMap((result) => (result.type === 'range' ? result.range.keyValues : [])),
    }));
  };
  return {
    request: { type: 'range', query, serializable: asked.serializable },
    toResponse: (reply) => readValues(reply as ReplyOf<'range'>),
  };
}

function only(operation: Operation): StoreRequest {
  return { type: 'transaction', transaction: { compares: [], success: [operation], failure: [] } };
}

function resultOf<Type extends OperationResult['type']>(
  results: readonly OperationResult[],
  type: Type,
): Extract<OperationResult, { readonly type: Type }> {
  const result = results[0]?.type === type ? results[0] : undefined;
  return must(result, 'an operation has its result') as Extract<OperationResult, { readonly type: Type }>;
}
