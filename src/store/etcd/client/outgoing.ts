/**
 * Converts range and transaction requests of Threemaster's store into protobuf messages for an external etcd. The
 * reverse conversion, for serving etcd's API, is in ../transaction.ts and ../range.ts.
 */
import { assert } from '../../../base/assert.ts';
import type { KeyRange } from '../../mvcc/key-range.ts';
import type { Compare, CompareOperator, Operation, RangeQuery, Transaction } from '../../mvcc/transaction.ts';
import type { Draft } from '../codec.ts';
import {
  type RangeRequest,
  type RequestOperation,
  sortOrders,
  sortTargets,
  type TransactionRequest,
} from '../messages.ts';
import type { EtcdRange, KeySpace } from './key-space.ts';

/** The numbers of `result` and `target` in a compare. */
const operators: Readonly<Record<CompareOperator, number>> = { '=': 0, '>': 1, '<': 2, '!=': 3 };
const targets: Readonly<Record<Compare['type'], number>> = {
  version: 0,
  createRevision: 1,
  modRevision: 2,
  value: 3,
  lease: 4,
};

/** Returns whether the etcd can take the request: each range must lie in one region of the key space. */
export function areRangesWhole(space: KeySpace, { compares, success, failure }: Transaction): boolean {
  return (
    compares.every(({ range }) => space.range(range) !== null) &&
    [...success, ...failure].every((operation) => {
      if (operation.type === 'transaction') return areRangesWhole(space, operation.transaction);
      if (operation.type === 'put') return true;
      return space.range(operation.type === 'range' ? operation.query.range : operation.range) !== null;
    })
  );
}

export function rangeMessage(space: KeySpace, query: RangeQuery): Draft<RangeRequest> {
  const { revision, limit, keysOnly, countOnly } = query;
  return { ...rangeOf(space, query.range), revision, limit, keysOnly, countOnly };
}

/** Returns the options of a range that select the two keys that were created last up to a revision. */
export function lastCreatedOptions(revision: number): Draft<RangeRequest> {
  return {
    maxCreateRevision: revision,
    sortTarget: sortTargets.createRevision,
    sortOrder: sortOrders.descending,
    limit: 2,
  };
}

/** Translates a transaction whose ranges have been checked. */
export function transactionMessage(space: KeySpace, transaction: Transaction): Draft<TransactionRequest> {
  const { compares, success, failure } = transaction;
  const operations = (list: readonly Operation[]): Draft<RequestOperation>[] =>
    list.map((operation) => operationMessage(space, operation));
  return {
    compares: compares.map((compare) => ({
      ...rangeOf(space, compare.range),
      result: operators[compare.operator],
      target: targets[compare.type],
      [compare.type]: compare.operand,
    })),
    success: operations(success),
    failure: operations(failure),
  };
}

function operationMessage(space: KeySpace, operation: Operation): Draft<RequestOperation> {
  switch (operation.type) {
    case 'put': {
      const { value, lease, ignoreValue, ignoreLease, previous } = operation;
      const put = { key: space.outside(operation.key), previous, ignoreValue, ignoreLease };
      return { put: { ...put, ...(ignoreValue ? {} : { value }), ...(ignoreLease ? {} : { lease }) } };
    }
    case 'deleteRange':
      return { deleteRange: { ...rangeOf(space, operation.range), previous: operation.previous } };
    case 'range':
      return { range: rangeMessage(space, operation.query) };
    case 'transaction':
      return { transaction: transactionMessage(space, operation.transaction) };
  }
}

function rangeOf(space: KeySpace, range: KeyRange): EtcdRange {
  const found = space.range(range);
  assert(found !== null, 'the ranges of a request were checked', { start: range.start });
  return found;
}
