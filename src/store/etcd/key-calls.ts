/** The service KV. */
import { must } from '../../base/assert.ts';
import type { Operation, OperationResult } from '../mvcc/transaction.ts';
import type { StoreRequest } from '../replica/store-request.ts';
import { headerOf } from './header.ts';
import {
  compactionRequest,
  deleteRangeRequest,
  deleteRangeResponse,
  plainResponse,
  putRequest,
  putResponse,
  rangeRequest,
  rangeResponse,
  transactionRequest,
  transactionResponse,
} from './messages.ts';
import { checkRange, queryOf, queueOption, rangeReply, revisionOf } from './range.ts';
import { type CallReader, storeCall } from './store-call.ts';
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
    return checkRange(asked) ?? call;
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
