/** Describes the requests to the store, its replies, and the items of its watches. */

import { utf8Text } from '../../../../base/bytes.ts';
import type { WatchItem } from '../../../../kubernetes/protocol/store.ts';
import { isSingleKey, type KeyRange } from '../../../../store/mvcc/key-range.ts';
import type { KeyValue } from '../../../../store/mvcc/key-value.ts';
import type { Compare, Operation, Transaction, TransactionResult } from '../../../../store/mvcc/transaction.ts';
import type { StoreReply, StoreRequest } from '../../../../store/replica/store-request.ts';
import { nameOfValue } from '../../../stress/core/names.ts';
import { type Description, described, mention, type Part } from '../run-message.ts';

const objectsPrefix = '/registry/';
const leaseDigits = 7;

/** The last digits are enough to tell the leases of a run apart. */
export function leaseName(id: number): string {
  return `lease ${String(id).slice(-leaseDigits)}`;
}

export function ofStoreRequest(request: StoreRequest): Description {
  switch (request.type) {
    case 'range':
      return described('get', [mention(nameOfRange(request.query.range))]);
    case 'transaction':
      return ofTransaction(request.transaction);
    case 'leaseGrant':
      return described('grant a lease');
    case 'leaseKeepAlive':
      return described('renew', [mention(leaseName(request.id))]);
    case 'leaseRevoke':
      return described('end', [{ ...mention(leaseName(request.id)), type: 'revocation' }]);
    default:
      return described(request.type);
  }
}

function ofTransaction(transaction: Transaction): Description {
  const { success, compares } = transaction;
  const kinds = new Set(
    success.map(({ type }) => (type === 'deleteRange' ? 'delete' : type === 'range' ? 'get' : type)),
  );
  const condition = compares.length === 0 ? '' : ` if ${compares.map(conditionText).join(' and ')}`;
  const parts = partsOfTransaction(transaction).map((part) =>
    part.type === 'write' ? { ...part, text: `${part.text}${condition.replaceAll(`${part.name} `, 'it ')}` } : part,
  );
  return described([...kinds].join(' and ') || 'compare', parts);
}

function conditionText({ type, range, operator, operand }: Compare): string {
  const key = nameOfRange(range);
  if (typeof operand !== 'number') return `${key} ${operator} ${nameOfValue(utf8Text(operand)) ?? 'a value'}`;
  if (operator !== '=' || type === 'version' || type === 'lease') return `${key} has ${type} ${operator} ${operand}`;
  if (operand === 0) return `${key} does not exist`;
  return `${key} ${type === 'modRevision' ? 'is still at' : 'still exists since'} revision ${operand}`;
}

export function partsOfTransaction({ compares, success, failure }: Transaction): readonly Part[] {
  const fences = compares.flatMap(({ type, range, operator, operand }) =>
    type === 'createRevision' && operator === '=' && operand > 0 ? [{ name: nameOfRange(range), since: operand }] : [],
  );
  const write = { type: 'write', isDeletion: false, basedOn: 0, reactsTo: 0, holders: [], fences } as const;
  const parts = [...success, ...failure].flatMap((step): readonly Part[] => {
    if (step.type === 'transaction')
      return partsOfTransaction({ ...step.transaction, compares: [...compares, ...step.transaction.compares] });
    if (step.type === 'range') return [mention(nameOfRange(step.query.range))];
    if (step.type === 'put') return [{ ...write, ...aboutKey(step), holders: leasesOf(step) }];
    const name = nameOfRange(step.range);
    return [{ ...write, isDeletion: true, name, related: [], text: name }];
  });
  // A transaction often reads the key that it could not write.
  const isRepeated = ({ type, name }: Part, index: number): boolean =>
    type === 'mention' && parts.findIndex((part) => part.name === name) < index;
  return parts.filter((part, index) => !isRepeated(part, index));
}

export function ofStoreReply(reply: StoreReply, request: StoreRequest): Description {
  if (reply.type === 'failed') return described(`refusal (${reply.error.code})`);
  if (reply.type === 'range' && request.type === 'range') return described('answer', partsOfRead(reply, request));
  if (reply.type === 'transaction' && request.type === 'transaction') {
    const type = reply.succeeded ? 'answer' : 'answer (the condition does not hold)';
    return described(type, partsOfResult(request.transaction, reply, reply.revision));
  }
  if (reply.type === 'leaseGranted') return described('answer', [renewal(reply.id, reply.ttlSeconds)]);
  if (reply.type === 'leaseKept' && request.type === 'leaseKeepAlive')
    return described('answer', [renewal(request.id, reply.ttlSeconds)]);
  return described('answer');
}

function renewal(id: number, ttlSeconds: number): Part {
  const name = leaseName(id);
  return { type: 'renewal', ttlMs: ttlSeconds * 1_000, name, related: [], text: `${name} lasts ${ttlSeconds} s` };
}

function partsOfRead(
  { keyValues, revision }: Extract<StoreReply, { type: 'range' }>,
  { query, serializable }: Extract<StoreRequest, { type: 'range' }>,
): readonly Part[] {
  const isNewest = !serializable && query.revision === 0;
  const read = (upTo: number) =>
    isNewest ? ({ type: 'read', revision: upTo } as const) : ({ type: 'mention' } as const);
  const name = nameOfRange(query.range);
  if (query.countOnly) return [];
  if (keyValues.length === 0)
    return [{ ...read(revision), name, related: [], text: `${name} does not exist at revision ${revision}` }];
  return keyValues.map((keyValue) => {
    const about = aboutKey(keyValue);
    return { ...read(keyValue.modRevision), ...about, text: `${about.text}, revision ${keyValue.modRevision}` };
  });
}

function partsOfResult(transaction: Transaction, result: TransactionResult, revision: number): readonly Part[] {
  const steps: readonly Operation[] = result.succeeded ? transaction.success : transaction.failure;
  return steps.flatMap((step, index): readonly Part[] => {
    const done = result.results[index];
    const written = (name: string, action: 'changed' | 'deleted'): readonly Part[] => {
      const text = `${action === 'deleted' ? action : 'written'}, revision ${revision}`;
      return [{ type: 'written', revision, action, name, related: [], text }];
    };
    if (step.type === 'put') return written(nameOfKey(step.key), 'changed');
    if (step.type === 'deleteRange' && done?.type === 'deleteRange' && done.deleted > 0)
      return written(nameOfRange(step.range), 'deleted');
    if (step.type === 'transaction' && done?.type === 'transaction')
      return partsOfResult(step.transaction, done, revision);
    return [];
  });
}

export function ofStoreItem(item: WatchItem): Description {
  if (item.type !== 'events') return described('item');
  const parts = item.events.map(({ type, keyValue: { key, version, modRevision: revision } }): Part => {
    const action = type === 'delete' ? 'deleted' : version === 1 ? 'created' : 'changed';
    const name = nameOfKey(key);
    return { type: 'event', revision, action, name, related: [], text: `${name} was ${action}, revision ${revision}` };
  });
  return described('events', parts);
}

function aboutKey({ key, value, lease }: Pick<KeyValue, 'key' | 'value' | 'lease'>): Omit<Part, 'type'> {
  const name = nameOfKey(key);
  const short = key.startsWith(objectsPrefix) ? null : nameOfValue(utf8Text(value));
  const text = `${name}${short === null ? '' : ` = ${short}`}${lease === 0 ? '' : ` with ${leaseName(lease)}`}`;
  return { name, related: [...(short === null ? [] : [short]), ...leasesOf({ lease })], text };
}

function leasesOf({ lease }: Pick<KeyValue, 'lease'>): readonly string[] {
  return lease === 0 ? [] : [leaseName(lease)];
}

function nameOfKey(key: string): string {
  return key.startsWith(objectsPrefix) ? key.slice(objectsPrefix.length) : key;
}

function nameOfRange(range: KeyRange): string {
  return isSingleKey(range) ? nameOfKey(range.start) : `${nameOfKey(range.start)}*`;
}
