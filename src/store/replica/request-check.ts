/** Refuses invalid requests before they are written to the log. Follows etcd v3rpc/key.go. */
import { noLease } from '../mvcc/key-value.ts';
import type { Operation, Transaction } from '../mvcc/transaction.ts';
import { findDuplicateKey } from '../mvcc/transaction-check.ts';
import {
  leaseTtlSecondsMax,
  leaseTtlSecondsMin,
  operationsPerTransactionMax,
  requestBytesMax,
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
  const error = checkBranches(transaction, operationsPerTransactionMax, tally);
  if (error !== null) return error;
  if (tally.bytes > requestBytesMax)
    return definiteError('requestTooLarge', `the write has ${tally.bytes} bytes, and the limit is ${requestBytesMax}`);
  const duplicate = findDuplicateKey(transaction);
  return duplicate === null ? null : errorOf({ type: 'duplicateKey', key: duplicate });
}

/** As in etcd, a nested transaction can have the operations that the transactions around it have left. */
function checkBranches(transaction: Transaction, operationsMax: number, tally: { bytes: number }): StoreError | null {
  const count = Math.max(transaction.compares.length, transaction.success.length, transaction.failure.length);
  if (count > operationsMax) {
    const total = operationsPerTransactionMax - operationsMax + count;
    const which = total === count ? 'a transaction has' : 'a nested transaction and those around it have';
    const message = `${which} ${total} operations, and the limit is ${operationsPerTransactionMax}; split it into several transactions`;
    return definiteError('tooManyOperations', message);
  }
  for (const compare of transaction.compares) {
    tally.bytes += compare.range.start.length + (compare.type === 'value' ? compare.operand.length : 8);
  }
  for (const branch of [transaction.success, transaction.failure]) {
    for (const operation of branch) {
      const error = checkOperation(operation, operationsMax - count, tally);
      if (error !== null) return error;
    }
  }
  return null;
}

function checkOperation(operation: Operation, operationsMax: number, tally: { bytes: number }): StoreError | null {
  if (operation.type === 'transaction') return checkBranches(operation.transaction, operationsMax, tally);
  if (operation.type !== 'put') return null;
  if (operation.key === '') return definiteError('emptyKey', 'a key must not be empty');
  tally.bytes += operation.key.length + operation.value.length;
  return null;
}
