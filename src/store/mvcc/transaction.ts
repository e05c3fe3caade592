/**
 * Requests to the keyspace and their results, as data. Follows etcd rpc.proto: RangeRequest, PutRequest,
 * DeleteRangeRequest, Compare, TxnRequest.
 */
import { isSingleKey, type KeyRange } from './key-range.ts';
import type { KeyValue, LeaseId, Revision } from './key-value.ts';

/**
 * Reads `range` at `revision`. 0 means the current revision. In a transaction, it includes earlier writes of the
 * transaction.
 */
export interface RangeQuery {
  readonly range: KeyRange;
  readonly revision: Revision;
  /** The largest number of returned keys, or 0 for all. `count` always has the number of all matching keys. */
  readonly limit: number;
  /** Returns keys without their values. */
  readonly keysOnly: boolean;
  readonly countOnly: boolean;
}

export interface RangeResult {
  /** In ascending order of keys. They are shared with the store and must not be changed. */
  readonly keyValues: readonly KeyValue[];
  readonly count: number;
  /** True if there were more keys than the limit. */
  readonly more: boolean;
}

export type CompareOperator = '=' | '!=' | '<' | '>';

/**
 * A condition on every key of the range. An absent key has version, revisions and lease 0. A comparison of values is
 * never true for an absent key.
 */
export type Compare =
  | {
      readonly type: 'version' | 'createRevision' | 'modRevision' | 'lease';
      readonly range: KeyRange;
      readonly operator: CompareOperator;
      readonly operand: number;
    }
  | {
      readonly type: 'value';
      readonly range: KeyRange;
      readonly operator: CompareOperator;
      readonly operand: Uint8Array;
    };

export type Operation =
  | {
      readonly type: 'put';
      readonly key: string;
      /** Not used with `ignoreValue`. The key then keeps its value, and must exist. */
      readonly value: Uint8Array;
      /** 0 means no lease. Not used with `ignoreLease`. The key then keeps its lease, and must exist. */
      readonly lease: LeaseId;
      readonly ignoreValue: boolean;
      readonly ignoreLease: boolean;
      readonly previous: boolean;
    }
  | { readonly type: 'deleteRange'; readonly range: KeyRange; readonly previous: boolean }
  | { readonly type: 'range'; readonly query: RangeQuery }
  | { readonly type: 'transaction'; readonly transaction: Transaction };

/** Executes `success` if all compares hold, or else `failure`. All operations have one revision. */
export interface Transaction {
  readonly compares: readonly Compare[];
  readonly success: readonly Operation[];
  readonly failure: readonly Operation[];
}

export type OperationResult =
  | { readonly type: 'put'; readonly previous: KeyValue | null }
  | { readonly type: 'deleteRange'; readonly deleted: number; readonly previous: readonly KeyValue[] }
  | { readonly type: 'range'; readonly range: RangeResult }
  | { readonly type: 'transaction'; readonly succeeded: boolean; readonly results: readonly OperationResult[] };

export interface TransactionResult {
  readonly type: 'transaction';
  readonly succeeded: boolean;
  /** One result for each operation of the executed branch, in order. */
  readonly results: readonly OperationResult[];
}

/** Returns a range query. By default, it reads all keys with their values at the current revision. */
export function rangeQuery(range: KeyRange, options: Partial<Omit<RangeQuery, 'range'>> = {}): RangeQuery {
  return {
    range,
    revision: options.revision ?? (0 as Revision),
    limit: options.limit ?? 0,
    keysOnly: options.keysOnly ?? false,
    countOnly: options.countOnly ?? false,
  };
}

/** Returns a put operation. */
export function putOperation(
  key: string,
  value: Uint8Array,
  options: { lease?: LeaseId; previous?: boolean; ignoreValue?: boolean; ignoreLease?: boolean } = {},
): Operation {
  return {
    type: 'put',
    key,
    value,
    lease: options.lease ?? (0 as LeaseId),
    ignoreValue: options.ignoreValue ?? false,
    ignoreLease: options.ignoreLease ?? false,
    previous: options.previous ?? false,
  };
}

/**
 * Returns whether no branch writes anything, also in nested transactions. Such a transaction is not written to the log.
 */
export function isReadOnly(transaction: Transaction): boolean {
  return transaction.success.every(isReadOnlyOperation) && transaction.failure.every(isReadOnlyOperation);
}

/** Returns whether a transaction can return keys, or compares a range of them. */
export function readsKeys({ compares, success, failure }: Transaction): boolean {
  return success.some(isReading) || failure.some(isReading) || compares.some(({ range }) => !isSingleKey(range));
}

function isReading(operation: Operation): boolean {
  if (operation.type === 'transaction') return readsKeys(operation.transaction);
  return operation.type === 'range' || operation.previous;
}

function isReadOnlyOperation(operation: Operation): boolean {
  if (operation.type === 'transaction') return isReadOnly(operation.transaction);
  return operation.type === 'range';
}
