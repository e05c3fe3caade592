/**
 * Describes the requests to the store, its replies and its watch items for the message log of a run. A description has
 * a type, such as `put`, and one part for each key or lease that the message says something about.
 */

import { isSingleKey, type KeyRange } from '../../../../store/mvcc/key-range.ts';
import type { KeyValue } from '../../../../store/mvcc/key-value.ts';
import type { Compare, Operation, Transaction, TransactionResult } from '../../../../store/mvcc/transaction.ts';
import type { WatchItem, WatchRequest } from '../../../../store/protocol/store.ts';
import type { StoreReply, StoreRequest } from '../../../../store/replica/store-request.ts';
import { nameOfValue } from '../../../stress/core/names.ts';
import { checking, lockOrElectionOf } from '../lock-keys.ts';
import {
  type Action,
  abridged,
  covers,
  type Description,
  described,
  mention,
  type Part,
  withContent,
} from '../run-message.ts';
import { valueText } from './payload-tree.ts';

type RangeRequest = Extract<StoreRequest, { type: 'range' }>;
type RangeReply = Extract<StoreReply, { type: 'range' }>;

const objectsPrefix = '/registry/';
const leaseDigits = 7;

/** The last digits are enough to tell the leases of a run apart. */
export function leaseName(id: number): string {
  return `lease ${String(id).slice(-leaseDigits)}`;
}

export function ofStoreRequest(request: StoreRequest): Description {
  switch (request.type) {
    case 'range': {
      const { range, revision } = request.query;
      const name = nameOfRange(range);
      if (isCheck(request)) return described(checking, [mention(name)]);
      const mode = revision > 0 ? ` at revision ${revision}` : request.serializable ? ' (serializable)' : '';
      return described('get', [mention(name, `${name}${mode}`)]);
    }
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

export function ofStoreWatch({ options: { range, startRevision, noPut, noDelete } }: WatchRequest): Description {
  const name = nameOfRange(range);
  const omits: Action[] = [
    ...(noPut ? (['created', 'changed'] as const) : []),
    ...(noDelete ? (['deleted'] as const) : []),
  ];
  const text = `${name} from ${startRevision > 0 ? `revision ${startRevision}` : 'now on'}${noPut ? ' for deletions' : noDelete ? ' for puts' : ''}`;
  return described('watch', [{ type: 'watch', omits, name, related: [], text }]);
}

function ofTransaction(transaction: Transaction): Description {
  const kinds = new Set(verbsOf(transaction));
  return described([...kinds].join(' and ') || 'compare', partsOfTransaction(transaction, true));
}

function verbsOf({ success }: Transaction): readonly string[] {
  return success.flatMap((step) => {
    if (step.type === 'transaction') return verbsOf(step.transaction);
    return step.type === 'deleteRange' ? 'delete' : step.type === 'range' ? 'get' : step.type;
  });
}

function conditionText({ type, range, operator, operand }: Compare): string {
  const key = nameOfRange(range);
  if (typeof operand !== 'number') return `${key} ${operator} ${nameOfValue(valueText(operand)) ?? 'a value'}`;
  if (operator !== '=' || type === 'version' || type === 'lease') return `${key} has ${type} ${operator} ${operand}`;
  if (operand === 0) return `${key} does not exist`;
  return `${key} ${type === 'modRevision' ? 'is still at' : 'still exists since'} revision ${operand}`;
}

/** What must be true for an operation to run: all of `holding`, and not all of each list in `failing`. */
interface Branch {
  readonly holding: readonly Compare[];
  readonly failing: readonly (readonly Compare[])[];
}

/** With `showsConditions`, the text of each write ends with its conditions. */
export function partsOfTransaction(transaction: Transaction, showsConditions = false): readonly Part[] {
  const parts = stepsOf(transaction, { holding: [], failing: [] }).map(([step, branch]): Part => {
    if (step.type === 'range') return mention(nameOfRange(step.query.range));
    const name = step.type === 'put' ? nameOfKey(step.key) : nameOfRange(step.range);
    const about = step.type === 'put' ? aboutKey(step) : { name, related: [], text: name };
    const fences = branch.holding.flatMap(({ type, range, operator, operand }) =>
      type === 'createRevision' && operator === '=' && operand > 0 && isSingleKey(range)
        ? [{ name: nameOfRange(range), since: operand }]
        : [],
    );
    return {
      type: 'write',
      isDeletion: step.type === 'deleteRange',
      basedOn: 0,
      reactsTo: 0,
      holders: step.type === 'put' ? leasesOf(step) : [],
      fences,
      compared: branch.holding.map(({ range }) => nameOfRange(range)),
      ...about,
      text: `${about.text}${showsConditions ? branchText(branch).replaceAll(` ${name} `, ' it ') : ''}`,
    };
  });
  // A transaction often reads the key that it could not write, and one that enters a lock reads its queue.
  const isRepeated = ({ type, name }: Part, index: number): boolean =>
    type === 'mention' && parts.findIndex((part) => covers(name, part.name)) < index;
  return parts.filter((part, index) => !isRepeated(part, index));
}

type Step = readonly [Exclude<Operation, { type: 'transaction' }>, Branch];

function stepsOf({ compares, success, failure }: Transaction, { holding, failing }: Branch): readonly Step[] {
  const within = (operations: readonly Operation[], branch: Branch): readonly Step[] =>
    operations.flatMap((step) => (step.type === 'transaction' ? stepsOf(step.transaction, branch) : [[step, branch]]));
  return [
    ...within(success, { holding: [...holding, ...compares], failing }),
    ...within(failure, { holding, failing: [...failing, compares] }),
  ];
}

function branchText({ holding, failing }: Branch): string {
  const clause = (word: string, compares: readonly Compare[]): string =>
    compares.length === 0 ? '' : ` ${word} ${compares.map(conditionText).join(' and ')}`;
  return [clause('if', holding), ...failing.map((compares) => clause('unless', compares))].join('');
}

export function ofStoreReply(reply: StoreReply, request: StoreRequest): Description {
  if (reply.type === 'failed') return described(`refusal (${reply.error.code})`);
  if (reply.type === 'range' && request.type === 'range')
    return described(
      'answer',
      request.queuedAt === undefined ? partsOfRead(reply, request) : partsOfQueue(reply, request),
    );
  if (reply.type === 'transaction' && request.type === 'transaction') {
    const parts = partsOfResult(request.transaction, reply, reply.revision);
    const entered = standingOf(request.transaction, reply);
    if (entered !== null) return described('answer', [...parts.filter(({ type }) => type === 'written'), entered]);
    return described(hasSucceeded(reply) ? 'answer' : 'answer (the condition does not hold)', parts);
  }
  if (reply.type === 'leaseGranted') return described('answer', [renewal(reply.id, reply.ttlSeconds)]);
  if (reply.type === 'leaseKept' && request.type === 'leaseKeepAlive')
    return described('answer', [renewal(request.id, reply.ttlSeconds)]);
  return described('answer');
}

function hasSucceeded({ succeeded, results }: Omit<TransactionResult, 'type'>): boolean {
  return succeeded && results.every((result) => result.type !== 'transaction' || hasSucceeded(result));
}

function isCheck({ query }: RangeRequest): boolean {
  return query.keysOnly && lockOrElectionOf(nameOfRange(query.range)) !== null;
}

/** Returns whether the client now holds the lock or leadership that a transaction asks for, or null for other ones. */
function standingOf({ success: [put], failure: [get] }: Transaction, result: TransactionResult): Part | null {
  if (put?.type !== 'put' || put.lease === 0 || get?.type !== 'range') return null;
  const lockOrElection = lockOrElectionOf(put.key);
  if (lockOrElection === null) return null;
  const [first] = result.results;
  const last = result.results.at(-1);
  const isAlone = last?.type === 'range' && last.range.count === 1;
  const leads = result.succeeded || (first?.type === 'range' && first.range.keyValues[0]?.lease === put.lease);
  return standing(put.key, lockOrElection, lockOrElection.startsWith('lock') ? leads && isAlone : leads);
}

/**
 * Describes a waiting client's read of a queue. The first in a lock's queue holds the lock, whereas the first in an
 * election's queue still has to win the election.
 */
function partsOfQueue({ keyValues: [own, ahead] }: RangeReply, { query, queuedAt }: RangeRequest): readonly Part[] {
  const name = nameOfRange(query.range);
  const lockOrElection = lockOrElectionOf(name) ?? name;
  if (own === undefined || own.createRevision !== queuedAt) return [mention(name, 'it has lost its place')];
  if (lockOrElection.startsWith('lock')) return [standing(own.key, lockOrElection, ahead === undefined)];
  return [mention(name, `${ahead === undefined ? 'it' : 'another client'} is next in the ${lockOrElection}`)];
}

function standing(key: string, lockOrElection: string, isHeld: boolean): Part {
  const verb = lockOrElection.startsWith('lock') ? 'holds' : 'has won';
  const text = `${isHeld ? 'it' : 'another client'} ${verb} the ${lockOrElection}`;
  return { type: 'standing', isHeld, name: key, related: [], text };
}

function renewal(id: number, ttlSeconds: number): Part {
  const name = leaseName(id);
  return { type: 'renewal', ttlMs: ttlSeconds * 1_000, name, related: [], text: `${name} lasts ${ttlSeconds} s` };
}

function partsOfRead({ keyValues, revision }: RangeReply, { query, serializable }: RangeRequest): readonly Part[] {
  const type = !serializable && query.revision === 0 ? 'read' : 'mention';
  const name = nameOfRange(query.range);
  if (query.countOnly) return [];
  if (keyValues.length === 0)
    return [{ type, revision, name, related: [], text: `${name} does not exist at revision ${revision}` }];
  return keyValues.map((keyValue) => partOfKey(type, keyValue));
}

function partOfKey(type: 'read' | 'mention', keyValue: KeyValue): Part {
  const about = aboutKey(keyValue);
  const revision = keyValue.modRevision;
  return { type, revision, ...about, text: `${about.text}, revision ${revision}` };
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
    if (step.type !== 'range' || done?.type !== 'range') return [];
    return done.range.keyValues.map((keyValue) => partOfKey('mention', keyValue));
  });
}

export function ofStoreItem(item: WatchItem): Description {
  if (item.type === 'compacted')
    return described('events', [
      mention('', `it ends, because the history was compacted at revision ${item.compactRevision}`),
    ]);
  if (item.type !== 'events') return described('item');
  const parts = item.events.map(({ type, keyValue: { key, value, version, modRevision: revision } }): Part => {
    const action = type === 'delete' ? 'deleted' : version === 1 ? 'created' : 'changed';
    const name = nameOfKey(key);
    const text = `${name} was ${action}, revision ${revision}`;
    return { type: 'event', revision, action, name, related: [], text, ...withContent(textOfValue(key, value)) };
  });
  return described('events', parts);
}

function aboutKey({ key, value, lease }: Pick<KeyValue, 'key' | 'value' | 'lease'>): Omit<Part, 'type'> {
  const name = nameOfKey(key);
  const content = textOfValue(key, value);
  const short = nameOfValue(content);
  const shown = content === '' ? '' : ` = ${short ?? abridged(content)}`;
  const text = `${name}${shown}${lease === 0 ? '' : ` with ${leaseName(lease)}`}`;
  return {
    name,
    related: [...(short === null ? [] : [short]), ...leasesOf({ lease })],
    text,
    whole: content,
    ...withContent(content),
  };
}

/** Returns no text for a Kubernetes object, because the API server's messages show it better than its stored form. */
function textOfValue(key: string, value: Uint8Array): string {
  return key.startsWith(objectsPrefix) ? '' : valueText(value);
}

function leasesOf({ lease }: Pick<KeyValue, 'lease'>): readonly string[] {
  return lease === 0 ? [] : [leaseName(lease)];
}

export function nameOfKey(key: string): string {
  return key.startsWith(objectsPrefix) ? key.slice(objectsPrefix.length) : key;
}

function nameOfRange(range: KeyRange): string {
  return isSingleKey(range) ? nameOfKey(range.start) : `${nameOfKey(range.start)}*`;
}
