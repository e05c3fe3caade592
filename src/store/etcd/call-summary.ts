/**
 * Summarizes etcd gRPC requests and responses for traces, such as `put a = 1` for a transaction. Only the KV, Watch,
 * Lease, Lock and Election services are decoded. Other calls, such as those of Auth, get an empty summary.
 */
import { utf8Text } from '../../base/bytes.ts';
import { keyBytes, type MessageType } from './codec.ts';
import * as concurrency from './concurrency-messages.ts';
import * as lease from './lease-messages.ts';
import * as kv from './messages.ts';
import { compareOperators, compareTargets } from './transaction.ts';
import { watchRequest, watchResponse } from './watch-messages.ts';

export interface Summary {
  /** The key or the lock that the message is mainly about; empty if there is none. */
  readonly key: string;
  /** Returns plain data. It is computed on demand, because most runs have no trace. */
  readonly content: () => unknown;
  /** True for a transaction whose comparison has failed. */
  readonly isRefused?: boolean;
  /** True if the server has sent it without a request. */
  readonly isEvent?: boolean;
}

type Summarize = (bytes: Uint8Array) => Summary;

const nothing: Summary = { key: '', content: () => undefined };
const none = (): string => '';

const requests: Readonly<Record<string, Summarize>> = {
  Range: summarizer(
    kv.rangeRequest,
    ({ key }) => key,
    ({ revision }) => fields({ revision }),
  ),
  Put: summarizer(
    kv.putRequest,
    ({ key }) => key,
    ({ value, lease }) => fields({ value: utf8Text(value), lease }),
  ),
  DeleteRange: summarizer(kv.deleteRangeRequest, ({ key }) => key),
  Txn: summarizer(kv.transactionRequest, keyOfTransaction, transactionOf),
  Watch: summarizer(
    watchRequest,
    ({ create }) => create?.key ?? '',
    ({ create, cancel }) => fields({ from: create?.startRevision, cancel: cancel !== null }),
  ),
  LeaseGrant: summarizer(lease.leaseGrantRequest, none, ({ ttlSeconds }) => ({ ttlSeconds })),
  LeaseRevoke: summarizer(lease.leaseRequest, none, ({ id }) => ({ lease: id })),
  LeaseKeepAlive: summarizer(lease.leaseRequest, none, ({ id }) => ({ lease: id })),
  Lock: summarizer(
    concurrency.lockRequest,
    ({ name }) => name,
    ({ lease }) => fields({ lease }),
  ),
  Unlock: summarizer(concurrency.unlockRequest, ({ key }) => key),
  Campaign: summarizer(
    concurrency.campaignRequest,
    ({ name }) => name,
    ({ value, lease }) => fields({ value: utf8Text(value), lease }),
  ),
  Proclaim: summarizer(
    concurrency.proclaimRequest,
    ({ leader }) => leader?.name ?? '',
    ({ value }) => utf8Text(value),
  ),
  Resign: summarizer(concurrency.resignRequest, ({ leader }) => leader?.name ?? ''),
  Leader: summarizer(concurrency.leaderRequest, ({ name }) => name),
  Observe: summarizer(concurrency.leaderRequest, ({ name }) => name),
};

const revisionOnly = summarizer(kv.plainResponse, none, ({ header }) => fields({ revision: header?.revision }));
const leaseState = summarizer(lease.leaseGrantResponse, none, ({ id, ttlSeconds }) => ({ lease: id, ttlSeconds }));
const leader = summarizer(concurrency.leaderResponse, none, ({ keyValue }) => keyValue && entryOf(keyValue));

const responses: Readonly<Record<string, Summarize>> = {
  Range: summarizer(kv.rangeResponse, none, rangeOf),
  Put: revisionOnly,
  DeleteRange: summarizer(kv.deleteRangeResponse, none, ({ deleted }) => ({ deleted })),
  Txn: outcomeSummary,
  Watch: watchSummary,
  LeaseGrant: leaseState,
  LeaseKeepAlive: leaseState,
  Lock: summarizer(concurrency.lockResponse, none, ({ key, header }) => ({
    key: textOf(key),
    revision: header?.revision,
  })),
  Campaign: revisionOnly,
  Leader: leader,
  Observe: leader,
};

/** `method` has no service, as in `Txn`. `bytes` is null for a compressed message. */
export function summarizeRequest(method: string, bytes: Uint8Array | null): Summary {
  return bytes !== null && Object.hasOwn(requests, method) ? (requests[method]?.(bytes) ?? nothing) : nothing;
}

export function summarizeResponse(method: string, bytes: Uint8Array): Summary {
  return Object.hasOwn(responses, method) ? (responses[method]?.(bytes) ?? nothing) : nothing;
}

function summarizer<Message>(
  type: MessageType<Message>,
  keyOf: (message: Message) => string,
  contentOf: (message: Message) => unknown = () => undefined,
): Summarize {
  return (bytes) => {
    try {
      const message = type.decode(bytes);
      return { key: textOf(keyOf(message)), content: () => contentOf(message) };
    } catch {
      // A malformed message needs no summary, because the server's error reply reports it.
      return nothing;
    }
  };
}

function watchSummary(bytes: Uint8Array): Summary {
  const { events, created, canceled, cancelReason } = watchResponse.decode(bytes);
  const changes = events.flatMap(({ type, keyValue }) => (keyValue === null ? [] : [{ isPut: type === 0, keyValue }]));
  if (changes.length === 0) return { key: '', content: () => fields({ created, canceled, cancelReason }) };
  const content = (): unknown =>
    changes.map(({ isPut, keyValue }) => (isPut ? entryOf(keyValue) : { deleted: textOf(keyValue.key) }));
  return { key: textOf(changes[0]?.keyValue.key ?? ''), content, isEvent: true };
}

/** A transaction is named after its first write, like the transactions of Threemaster's own store client. */
function keyOfTransaction({ compares, success, failure }: kv.TransactionRequest): string {
  const operations = [...success, ...failure];
  const written = operations.flatMap(({ put, deleteRange }) => put?.key ?? deleteRange?.key ?? []);
  return written[0] ?? compares[0]?.key ?? operations[0]?.range?.key ?? '';
}

function transactionOf({ compares, success, failure }: kv.TransactionRequest): unknown {
  return fields({
    if: compares.map(comparisonOf).join(' and '),
    do: success.map(operationOf).join(', '),
    else: failure.map(operationOf).join(', '),
  });
}

function comparisonOf(compare: kv.CompareRequest): string {
  const target = compareTargets[compare.target] ?? 'version';
  const operand = target === 'value' ? utf8Text(compare.value) : compare[target];
  return `${target}(${textOf(compare.key)}) ${compareOperators[compare.result] ?? '='} ${operand}`;
}

function operationOf({ range, put, deleteRange }: kv.RequestOperation): string {
  if (put !== null) return `put ${textOf(put.key)}${put.value.length === 0 ? '' : ` = ${utf8Text(put.value)}`}`;
  if (deleteRange !== null) return `delete ${textOf(deleteRange.key)}`;
  return range === null ? 'transaction' : `get ${textOf(range.key)}`;
}

function outcomeSummary(bytes: Uint8Array): Summary {
  const { succeeded, header, responses: results } = kv.transactionResponse.decode(bytes);
  const content = (): unknown => {
    const read = results.flatMap(({ range }) => range?.keyValues.map(entryOf) ?? []);
    return { revision: header?.revision, ...(read.length > 0 && { read }) };
  };
  return { key: '', content, isRefused: !succeeded };
}

function rangeOf({ keyValues, count }: kv.RangeResponse): unknown {
  const entries = keyValues.map(entryOf);
  if (entries.length === 0) return { count };
  return entries.length === 1 ? entries[0] : entries;
}

function entryOf({ key, value, modRevision }: kv.WireKeyValue): unknown {
  return { key: textOf(key), value: utf8Text(value), modRevision };
}

/** Returns the fields that do not have their default, or undefined if all do. */
function fields(all: Readonly<Record<string, unknown>>): unknown {
  const set = Object.entries(all).filter(([, value]) => Boolean(value));
  return set.length === 0 ? undefined : Object.fromEntries(set);
}

function textOf(key: string): string {
  return utf8Text(keyBytes(key));
}
