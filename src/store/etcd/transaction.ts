/**
 * Validates etcd `Txn`, `Put` and `DeleteRange` requests, translates them into store transactions, and builds the etcd
 * responses. Errors that the store detects itself, such as a key that is written twice, are not checked here. Models
 * etcd server/etcdserver/api/v3rpc/key.go.
 */
import { must } from '../../base/assert.ts';
import type { Revision } from '../mvcc/key-value.ts';
import {
  type Compare,
  type CompareOperator,
  type Operation,
  type OperationResult,
  putOperation,
  type Transaction,
} from '../mvcc/transaction.ts';
import { operationsPerTransactionMax } from '../replica/limits.ts';
import { authKey } from './auth/auth-store.ts';
import type { Draft } from './codec.ts';
import { type EtcdFailure, failures } from './failure.ts';
import { storedId } from './lease-id.ts';
import type {
  CompareRequest,
  DeleteRangeRequest,
  PutRequest,
  RequestOperation,
  ResponseOperation,
  TransactionRequest,
  TransactionResponse,
} from './messages.ts';
import { checkRange, keyRangeOf, queryOf, rangeReply } from './range.ts';

/** The operators, by the number of `result`. */
export const compareOperators: readonly CompareOperator[] = ['=', '>', '<', '!='];
/** The compared fields, by the number of `target`. */
export const compareTargets = ['version', 'createRevision', 'modRevision', 'value', 'lease'] as const;

export function checkPut({ key, value, lease, ignoreValue, ignoreLease }: PutRequest): EtcdFailure | null {
  if (key === '') return failures.emptyKey;
  if (key === authKey) return failures.permissionDenied;
  if (ignoreValue && value.length > 0) return failures.valueProvided;
  if (ignoreLease && lease !== 0) return failures.leaseProvided;
  return null;
}

export function checkDeleteRange({ key }: DeleteRangeRequest): EtcdFailure | null {
  return key === '' ? failures.emptyKey : null;
}

/** Validates a transaction. `operationsMax` is the remaining operation budget, which nested transactions share. */
export function checkTransaction(
  { compares, success, failure }: TransactionRequest,
  operationsMax = operationsPerTransactionMax,
): EtcdFailure | null {
  const count = Math.max(compares.length, success.length, failure.length);
  if (count > operationsMax) return failures.tooManyOperations;
  if (compares.some(({ key }) => key === '')) return failures.emptyKey;
  for (const operation of [...success, ...failure]) {
    const refusal = checkOperation(operation, operationsMax - count);
    if (refusal !== null) return refusal;
  }
  return null;
}

function checkOperation(operation: RequestOperation, operationsMax: number): EtcdFailure | null {
  const { range, put, deleteRange, transaction } = operation;
  if (range !== null) return checkRange(range);
  if (put !== null) return checkPut(put);
  if (deleteRange !== null) return checkDeleteRange(deleteRange);
  return transaction === null ? failures.keyNotFound : checkTransaction(transaction, operationsMax);
}

/** Translates a request that has been checked. */
export function transactionOf({ compares, success, failure }: TransactionRequest): Transaction {
  return { compares: compares.map(compareOf), success: success.map(operationOf), failure: failure.map(operationOf) };
}

export function putOf({ key, value, lease, previous, ignoreValue, ignoreLease }: PutRequest): Operation {
  return putOperation(key, value, { lease: storedId(lease), previous, ignoreValue, ignoreLease });
}

export function deleteRangeOf(request: DeleteRangeRequest): Operation {
  return { type: 'deleteRange', range: keyRangeOf(request), previous: request.previous };
}

type Outcome = { readonly succeeded: boolean; readonly results: readonly OperationResult[] };
/** Returns the revision in the header of a result. It is called for the results in order. */
type RevisionOf = (result: OperationResult) => number;

/** Returns the reply without its header to a request that was carried out at `revision`. */
export function transactionReply(
  request: TransactionRequest,
  outcome: Outcome,
  revision: Revision,
): Draft<TransactionResponse> {
  let isBeforeWrite = outcome.results.some(hasWritten);
  return branchReply(request, outcome, (result) => {
    if (result.type !== 'transaction' && hasWritten(result)) isBeforeWrite = false;
    return isBeforeWrite ? revision - 1 : revision;
  });
}

function hasWritten(result: OperationResult): boolean {
  if (result.type === 'transaction') return result.results.some(hasWritten);
  return result.type === 'put' || (result.type === 'deleteRange' && result.deleted > 0);
}

function branchReply(
  { success, failure }: TransactionRequest,
  { succeeded, results }: Outcome,
  revisionOf: RevisionOf,
): Draft<TransactionResponse> {
  const operations = succeeded ? success : failure;
  const responses = results.map((result, index) =>
    operationReply(must(operations[index], 'a result has its operation'), result, revisionOf),
  );
  return { succeeded, responses };
}

function operationOf({ range, put, deleteRange, transaction }: RequestOperation): Operation {
  if (range !== null) return { type: 'range', query: queryOf(range) };
  if (put !== null) return putOf(put);
  if (deleteRange !== null) return deleteRangeOf(deleteRange);
  return { type: 'transaction', transaction: transactionOf(must(transaction, 'a checked operation does something')) };
}

function operationReply(
  operation: RequestOperation,
  result: OperationResult,
  revisionOf: RevisionOf,
): Draft<ResponseOperation> {
  const header = { revision: revisionOf(result) };
  switch (result.type) {
    case 'put':
      return { put: { header, previous: result.previous } };
    case 'deleteRange':
      return { deleteRange: { header, deleted: result.deleted, previous: result.previous } };
    case 'range':
      return { range: { header, ...rangeReply(must(operation.range, 'a range was asked for'), result.range) } };
    case 'transaction': {
      const asked = must(operation.transaction, 'a transaction was asked for');
      return { transaction: { header: {}, ...branchReply(asked, result, revisionOf) } };
    }
  }
}

function compareOf(compare: CompareRequest): Compare {
  const range = keyRangeOf(compare);
  const operator = compareOperators[compare.result] ?? '=';
  const type = compareTargets[compare.target] ?? 'version';
  if (type === 'value') return { type, range, operator, operand: compare.value };
  return { type, range, ...withoutSign(operator, compare[type]) };
}

/**
 * The store accepts no negative operand. A compare with one has a constant result, so it is rewritten to an equivalent
 * compare with a number that no key reaches.
 */
function withoutSign(
  operator: CompareOperator,
  operand: number,
): Pick<Compare & { type: 'lease' }, 'operator' | 'operand'> {
  if (operand >= 0) return { operator, operand };
  const isTrue = operator === '!=' || operator === '>';
  return { operator: isTrue ? '!=' : '=', operand: Number.MAX_SAFE_INTEGER };
}
