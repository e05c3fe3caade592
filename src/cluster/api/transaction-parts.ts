/** The parts of a transaction for `cluster.store.transaction` and those of locks. */
import { utf8 } from '../../base/bytes.ts';
import { singleKey } from '../../store/mvcc/key-range.ts';
import type { LeaseId } from '../../store/mvcc/key-value.ts';
import { type Compare, type Operation, putOperation, rangeQuery } from '../../store/mvcc/transaction.ts';

/**
 * Returns a transaction operation that writes a key.
 * @example await cluster.store.transaction({ compares: [], success: [putKey('a', '1'), putKey('b', '2')] });
 */
export function putKey(key: string, value: string | Uint8Array, options: { readonly lease?: LeaseId } = {}): Operation {
  return putOperation(key, bytesOf(value), options);
}

/**
 * Returns a transaction operation that deletes a key if it exists.
 * @example await cluster.store.transaction({ compares: [], success: [deleteKey('a'), deleteKey('b')] });
 */
export function deleteKey(key: string): Operation {
  return { type: 'deleteRange', range: singleKey(key), previous: false };
}

/**
 * Returns a transaction operation that reads a key.
 * @example await cluster.store.transaction({ compares: [], success: [readKey('a'), readKey('b')] });
 */
export function readKey(key: string): Operation {
  return { type: 'range', query: rangeQuery(singleKey(key)) };
}

/**
 * Returns a transaction compare that holds if the key has this value.
 * @example await cluster.store.transaction({ compares: [valueIs('a', '1')], success: [putKey('a', '2')] });
 */
export function valueIs(key: string, value: string | Uint8Array): Compare {
  return { type: 'value', range: singleKey(key), operator: '=', operand: bytesOf(value) };
}

/**
 * Returns a transaction compare that holds if the key was last written at this revision, which is its `modRevision`. An
 * absent key has the revision 0.
 * @example await cluster.store.transaction({ compares: [revisionIs('a', 7)], success: [putKey('a', '2')] });
 */
export function revisionIs(key: string, modRevision: number): Compare {
  return { type: 'modRevision', range: singleKey(key), operator: '=', operand: modRevision };
}

/**
 * Returns a transaction compare that holds if the key does not exist.
 * @example await cluster.store.transaction({ compares: [isAbsent('a')], success: [putKey('a', '1')] });
 */
export function isAbsent(key: string): Compare {
  return { type: 'createRevision', range: singleKey(key), operator: '=', operand: 0 };
}

function bytesOf(value: string | Uint8Array): Uint8Array {
  return typeof value === 'string' ? utf8(value) : value;
}
