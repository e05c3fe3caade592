/** Refuses invalid requests before they are written to the log. Follows etcd v3rpc/key.go. */
import { noLease } from '../mvcc/key-value.ts';
import type { Operation, Transaction } from '../mvcc/transaction.ts';
import { findDuplicateKey } from '../mvcc/transaction-check.ts';
import {
  leaseTtlSecondsMax,
  leaseTtlSecondsMin,
  operationsPerTransactionMax,
  requestBytesMax,
  transactionDepthMax,
  vitalValueBytesMax,
} from './limits.ts';
import { requestProblem } from './request-shape.ts';
import { definiteError, errorOf, type StoreError } from './store-error.ts';
import type { StoreRequest } from './store-request.ts';

/** Returns the reason why the request is refused, or null. */
export function checkRequest(request: StoreRequest): StoreError | null {
  const problem = requestProblem(request);
  if (problem !== null) return definiteError('invalidRequest', problem);
  switch (request.type) {
    case 'transaction':
      return checkTransaction(request.transaction);
    case 'leaseGrant':
      return checkLeaseGrant(request.id, request.ttlSeconds);
    default:
      return null;
  }
}

/**
 * Returns whether the request can store new data that the cluster can do without. All other requests are carried out
 * even if the disk is low: they free space, or keep the cluster alive.
 */
export function takesSpace(request: StoreRequest): boolean {
  return request.type === 'transaction' && request.isVital !== true && putsSomething(request.transaction);
}

function putsSomething({ success, failure }: Transaction): boolean {
  return [...success, ...failure].some(
    (operation) =>
      (operation.type === 'put' && !isClaim(operation)) ||
      (operation.type === 'transaction' && putsSomething(operation.transaction)),
  );
}

/** Returns whether the operation takes part in an election or a lock. Such keys are small and end with their lease. */
function isClaim({ lease, value }: Operation & { readonly type: 'put' }): boolean {
  return lease !== noLease && value.length <= vitalValueBytesMax;
}

function checkLeaseGrant(id: number, ttlSeconds: number): StoreError | null {
  if (!Number.isSafeInteger(id) || id < 0) return definiteError('invalidLease', `lease id ${id} is not allowed`);
  const isAllowed =
    Number.isSafeInteger(ttlSeconds) && ttlSeconds >= leaseTtlSecondsMin && ttlSeconds <= leaseTtlSecondsMax;
  return isAllowed ? null : definiteError('invalidLease', `a time to live of ${ttlSeconds} s is not allowed`);
}

function checkTransaction(transaction: Transaction): StoreError | null {
  const tally = { bytes: 0 };
  const error = checkBranches(transaction, 0, tally);
  if (error !== null) return error;
  if (tally.bytes > requestBytesMax)
    return definiteError('requestTooLarge', `the write has ${tally.bytes} bytes, and the limit is ${requestBytesMax}`);
  const duplicate = findDuplicateKey(transaction);
  return duplicate === null ? null : errorOf({ type: 'duplicateKey', key: duplicate });
}

function checkBranches(transaction: Transaction, depth: number, tally: { bytes: number }): StoreError | null {
  if (depth > transactionDepthMax) return definiteError('tooManyOperations', 'transactions are nested too deep');
  for (const list of [transaction.compares, transaction.success, transaction.failure]) {
    if (list.length > operationsPerTransactionMax) {
      return definiteError('tooManyOperations', `${list.length} operations are too many for a transaction`);
    }
  }
  for (const compare of transaction.compares) {
    tally.bytes += compare.range.start.length + (compare.type === 'value' ? compare.operand.length : 8);
  }
  for (const branch of [transaction.success, transaction.failure]) {
    for (const operation of branch) {
      const error = checkOperation(operation, depth, tally);
      if (error !== null) return error;
    }
  }
  return null;
}

function checkOperation(operation: Operation, depth: number, tally: { bytes: number }): StoreError | null {
  if (operation.type === 'transaction') return checkBranches(operation.transaction, depth + 1, tally);
  if (operation.type !== 'put') return null;
  if (operation.key === '') return definiteError('emptyKey', 'a key must not be empty');
  tally.bytes += operation.key.length + operation.value.length;
  return null;
}
