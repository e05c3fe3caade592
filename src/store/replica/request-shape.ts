/**
 * Validates the runtime types of a store request or watch. JavaScript callers can send anything, and a malformed value
 * that reached the Raft log would crash the replica for all clients. The checks take about a microsecond.
 */
import { shown } from '../../base/argument-checks.ts';
import type { KeyRange } from '../mvcc/key-range.ts';
import type { Compare, Operation, RangeQuery, Transaction } from '../mvcc/transaction.ts';
import type { WatchOptions } from '../mvcc/watcher.ts';
import { transactionDepthMax } from './limits.ts';
import type { StoreRequest } from './store-request.ts';

/** What is wrong, in words for people; null if nothing is. */
type Problem = string | null;

const operators: ReadonlySet<unknown> = new Set(['=', '!=', '<', '>']);
const numberFields: ReadonlySet<unknown> = new Set(['version', 'createRevision', 'modRevision', 'lease']);
const noByte = /[\u0100-\uffff]/;

/** Returns what is wrong with the form of a request, or null. */
export function requestProblem(request: StoreRequest): Problem {
  if (!isObject(request)) return expected('a request', 'an object with a type', request);
  switch (request.type) {
    case 'range':
      return (
        queryProblem(request.query) ??
        numberProblem('a revision', request.queuedAt ?? 0) ??
        numberProblem('a limit', request.replyBytesMax ?? 0)
      );
    case 'transaction':
      return transactionProblem(request.transaction) ?? numberProblem('a limit', request.replyBytesMax ?? 0);
    case 'leaseGrant':
    case 'leaseRevoke':
    case 'leaseKeepAlive':
    case 'leaseTimeToLive':
      return numberProblem('a lease', request.id);
    case 'compact':
    case 'hash':
      return numberProblem('a revision', request.revision);
    case 'transferLeadership':
      return numberProblem('a replica', request.to);
    case 'memberAdd':
    case 'memberPromote':
    case 'memberRemove':
      return numberProblem('a replica', request.replica);
    case 'leaseList':
      return eachProblem('the ranges of keys', request.withoutKeysIn ?? [], rangeProblem);
    case 'readRevision':
    case 'status':
      return null;
    default:
      return `there is no request of the type ${shown((request as { readonly type: unknown }).type)}`;
  }
}

/** Returns what is wrong with the form of a watch, or null. */
export function watchProblem({ range, startRevision, valuesOf }: WatchOptions): Problem {
  const problem = rangeProblem(range) ?? numberProblem('a revision', startRevision);
  return problem ?? (valuesOf === undefined ? null : rangeProblem(valuesOf));
}

function transactionProblem(transaction: Transaction, depth = 0): Problem {
  if (!isObject(transaction)) return expected('a transaction', 'an object', transaction);
  if (depth > transactionDepthMax)
    return `transactions can be nested at most ${transactionDepthMax} levels deep, and this one is deeper; move its operations to an outer transaction`;
  const { compares, success, failure } = transaction;
  return (
    eachProblem('the compares of a transaction', compares, compareProblem) ??
    eachProblem('the field success of a transaction', success, (each) => operationProblem(each, depth)) ??
    eachProblem('the field failure of a transaction', failure, (each) => operationProblem(each, depth))
  );
}

function compareProblem(compare: Compare): Problem {
  if (!isObject(compare)) return expected('a compare', 'an object', compare);
  const { type, range, operator, operand } = compare;
  if (!operators.has(operator)) return expected('the operator of a compare', '=, !=, < or >', operator);
  const problem = rangeProblem(range);
  if (problem !== null) return problem;
  if (type === 'value') return bytesProblem('the operand of a compare', operand);
  if (numberFields.has(type)) return numberProblem('the operand of a compare', operand);
  return expected('the type of a compare', `value, ${[...numberFields].join(', ')}`, type);
}

function operationProblem(operation: Operation, depth: number): Problem {
  if (!isObject(operation)) return expected('an operation', 'an object', operation);
  switch (operation.type) {
    case 'put': {
      const { key, value, lease } = operation;
      return keyProblem(key) ?? bytesProblem('a value', value) ?? numberProblem('a lease', lease);
    }
    case 'deleteRange':
      return rangeProblem(operation.range);
    case 'range':
      return queryProblem(operation.query);
    case 'transaction':
      return transactionProblem(operation.transaction, depth + 1);
    default:
      return `there is no operation of the type ${shown((operation as { readonly type: unknown }).type)}`;
  }
}

function queryProblem(query: RangeQuery): Problem {
  if (!isObject(query)) return expected('a query', 'an object', query);
  const { range, revision, limit } = query;
  return rangeProblem(range) ?? numberProblem('a revision', revision) ?? numberProblem('a limit', limit);
}

function rangeProblem(range: KeyRange): Problem {
  if (!isObject(range)) return expected('a range', '{ start, end }', range);
  const { start, end } = range;
  if (typeof start !== 'string' || (typeof end !== 'string' && end !== null)) {
    return expected('a range', '{ start, end }', range);
  }
  const problem = keyProblem(start) ?? (end === null ? null : keyProblem(end));
  if (problem !== null || range.except === undefined) return problem;
  return eachProblem('the exceptions of a range', range.except, (gap) =>
    gap?.except === undefined ? rangeProblem(gap) : expected('an exception', '{ start, end }', gap),
  );
}

function keyProblem(key: unknown): Problem {
  if (typeof key !== 'string') return expected('a key', 'a string', key);
  if (!noByte.test(key)) return null;
  return `a key has one character for each byte, and not ${shown(key)}; use Buffer.from(key).toString('latin1')`;
}

function numberProblem(name: string, value: unknown): Problem {
  return Number.isSafeInteger(value) && (value as number) >= 0 ? null : expected(name, 'a non-negative integer', value);
}

function bytesProblem(name: string, value: unknown): Problem {
  return value instanceof Uint8Array ? null : expected(name, 'a Uint8Array', value);
}

function eachProblem<Item>(name: string, items: readonly Item[], check: (item: Item) => Problem): Problem {
  if (!Array.isArray(items)) return expected(name, 'a list', items);
  for (const item of items) {
    const problem = check(item);
    if (problem !== null) return problem;
  }
  return null;
}

function isObject(value: unknown): boolean {
  return typeof value === 'object' && value !== null;
}

function expected(name: string, form: string, found: unknown): string {
  return `${name} must be ${form}, not ${shown(found)}`;
}
