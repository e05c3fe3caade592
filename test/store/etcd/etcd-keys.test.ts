/** Calls of etcd's service KV, answered by a keyspace without the rest of the store. */
import { expect, test } from 'vitest';
import { utf8, utf8Text } from '../../../src/base/bytes.ts';
import { readCall } from '../../../src/store/etcd/calls.ts';
import type { Draft, MessageType } from '../../../src/store/etcd/codec.ts';
import {
  type CompareRequest,
  deleteRangeRequest,
  deleteRangeResponse,
  putRequest,
  putResponse,
  rangeRequest,
  rangeResponse,
  sortOrders,
  sortTargets,
  transactionRequest,
  transactionResponse,
} from '../../../src/store/etcd/messages.ts';
import { Mvcc } from '../../../src/store/mvcc/mvcc.ts';
import { outcomeReply, readReply } from '../../../src/store/replica/reply.ts';
import { checkRequest } from '../../../src/store/replica/request-check.ts';

const identity = { clusterId: 7, memberId: 1, raftTerm: 3, members: [] };

class Store {
  readonly #mvcc = new Mvcc();

  /** Returns the reply, or the message of the refusal. */
  call<Request, Response>(
    method: string,
    requestType: MessageType<Request>,
    responseType: MessageType<Response>,
    request: Draft<Request>,
  ): Response | string {
    const call = readCall(`/etcdserverpb.KV/${method}`, requestType.encode(request));
    if (!('request' in call)) return 'message' in call ? call.message : 'it has to wait';
    const refused = checkRequest(call.request);
    if (refused !== null) return refused.code;
    const reply =
      call.request.type === 'transaction'
        ? outcomeReply({ result: this.#mvcc.transact(call.request.transaction), revision: this.#mvcc.revision })
        : readReply(this.#mvcc, call.request as Parameters<typeof readReply>[1], true);
    if (reply.type === 'failed') return reply.error.code;
    const response = call.toResponse(reply, identity);
    if (response instanceof Uint8Array) return responseType.decode(response);
    return 'message' in response ? response.message : 'more is asked';
  }

  put(request: Draft<Parameters<typeof putRequest.write>[1]>): unknown {
    return this.call('Put', putRequest, putResponse, request);
  }

  range(request: Parameters<typeof rangeRequest.encode>[0]): string {
    const response = this.call('Range', rangeRequest, rangeResponse, request);
    if (typeof response === 'string') return response;
    const shown = response.keyValues.map(({ key, value }) => `${key}=${utf8Text(value)}`).join(' ');
    return `${shown}${response.more ? ' ...' : ''} of ${response.count}`;
  }
}

/** `a` was written first and last, `c` is the newest. */
function written(): Store {
  const store = new Store();
  for (const [key, value] of ['a3', 'b2', 'c1', 'a9'].map((text) => [text[0], text[1]])) {
    store.put({ key: key as string, value: utf8(value as string) });
  }
  return store;
}

const all = { key: 'a', rangeEnd: 'z' };
const { ascending, descending } = sortOrders;

const lastCreated = { ...all, sortTarget: sortTargets.createRevision, sortOrder: descending, limit: 1 };

test.each([
  ['a key', { key: 'a' }, 'a=9 of 1'],
  ['an absent key', { key: 'x' }, ' of 0'],
  ['all from a key on', { key: 'b', rangeEnd: '\0' }, 'b=2 c=1 of 2'],
  ['an empty end, as some clients send it', { key: 'b', rangeEnd: '' }, 'b=2 c=1 of 2'],
  ['a limit', { ...all, limit: 2 }, 'a=9 b=2 ... of 3'],
  ['a count', { ...all, countOnly: true }, ' of 3'],
  ['keys only', { ...all, keysOnly: true }, 'a= b= c= of 3'],
  ['an earlier revision', { ...all, revision: 3 }, 'a=3 b=2 of 2'],
  ['descending keys', { ...all, sortOrder: descending }, 'c=1 b=2 a=9 of 3'],
  ['by value, without a direction', { ...all, sortTarget: sortTargets.value }, 'c=1 b=2 a=9 of 3'],
  ['by version', { ...all, sortTarget: sortTargets.version, sortOrder: descending, limit: 1 }, 'a=9 ... of 3'],
  ['by creation', { ...all, sortTarget: sortTargets.createRevision, sortOrder: descending }, 'c=1 b=2 a=9 of 3'],
  ['by change', { ...all, sortTarget: sortTargets.modRevision, sortOrder: ascending }, 'b=2 c=1 a=9 of 3'],
  ['keys only by value', { ...all, keysOnly: true, sortTarget: sortTargets.value }, 'c= b= a= of 3'],
  ['least change', { ...all, minModRevision: 4 }, 'a=9 c=1 of 3'],
  ['latest creation', { ...all, maxCreateRevision: 3, minModRevision: 3 }, 'a=9 b=2 of 3'],
  ['the last created up to a revision', { ...lastCreated, maxCreateRevision: 3 }, 'b=2 ... of 3'],
  ['the only one created up to a revision', { ...lastCreated, maxCreateRevision: 2 }, 'a=9 of 3'],
  ['the last created of those changed late', { ...lastCreated, maxCreateRevision: 9, minModRevision: 5 }, 'a=9 of 3'],
  ['the last created at an earlier revision', { ...lastCreated, maxCreateRevision: 2, revision: 3 }, 'a=3 of 2'],
  ['no key', { key: '' }, 'etcdserver: key is not provided'],
  ['an unknown order', { ...all, sortOrder: 3 }, 'etcdserver: invalid sort option'],
  ['a future revision', { ...all, revision: 99 }, 'futureRevision'],
])('a range: %s', (_name, request, expected) => {
  expect(written().range(request)).toBe(expected);
});

test('a response names the cluster, the member, the revision and the term', () => {
  const response = written().call('Put', putRequest, putResponse, { key: 'a', previous: true });
  expect(response).toMatchObject({ header: { clusterId: 7, memberId: 1, revision: 6, raftTerm: 3 } });
  expect(response).toMatchObject({ previous: { key: 'a', createRevision: 2, modRevision: 5, version: 2 } });
});

test('a put with ignore_value keeps the value, and rejects a given one', () => {
  const store = written();
  store.put({ key: 'a', ignoreValue: true });
  expect(store.range({ key: 'a' })).toBe('a=9 of 1');
  expect(store.put({ key: 'a', ignoreValue: true, value: utf8('x') })).toBe('etcdserver: value is provided');
  expect(store.put({ key: 'a', ignoreLease: true, lease: 5 })).toBe('etcdserver: lease is provided');
});

test('a deletion counts what it deleted, and returns it if asked', () => {
  const response = written().call('DeleteRange', deleteRangeRequest, deleteRangeResponse, {
    key: 'b',
    rangeEnd: 'z',
    previous: true,
  });
  expect(response).toMatchObject({ deleted: 2, previous: [{ key: 'b' }, { key: 'c' }] });
  const unasked = written().call('DeleteRange', deleteRangeRequest, deleteRangeResponse, { key: 'b', rangeEnd: 'z' });
  expect(unasked).toMatchObject({ deleted: 2, previous: [] });
});

const holds = (compare: Partial<CompareRequest>): unknown => {
  const request = { compares: [{ key: 'a', ...compare }] };
  const response = written().call('Txn', transactionRequest, transactionResponse, request);
  return typeof response === 'string' ? response : response.succeeded;
};

test.each([
  ['a version that is equal', { target: 0, result: 0, version: 2 }, true],
  ['a version that is greater', { target: 0, result: 1, version: 2 }, false],
  ['an earlier creation', { target: 1, result: 2, createRevision: 3 }, true],
  ['another change', { target: 2, result: 3, modRevision: 5 }, false],
  ['a value', { target: 3, result: 0, value: utf8('9') }, true],
  ['no lease', { target: 4, result: 0, lease: 0 }, true],
  ['all keys of a range', { target: 0, result: 1, version: 0, rangeEnd: 'z' }, true],
  ['more than a negative number', { target: 0, result: 1, version: -1 }, true],
  ['less than a negative number', { target: 0, result: 2, version: -1 }, false],
  ['no key', { key: '' }, 'etcdserver: key is not provided'],
])('a comparison: %s', (_name, compare, expected) => {
  expect(holds(compare)).toBe(expected);
});

test('a nested transaction gets a nested response', () => {
  const inner = { success: [{ put: { key: 'd', value: utf8('4') } }, { range: { ...all, sortOrder: descending } }] };
  const response = written().call('Txn', transactionRequest, transactionResponse, {
    success: [{ transaction: inner }],
  });
  const responses = [
    { put: { header: { revision: 6 } } },
    { range: { count: 4, keyValues: [{ key: 'd' }, {}, {}, {}] } },
  ];
  expect(response).toMatchObject({ succeeded: true, responses: [{ transaction: { succeeded: true, responses } }] });
});

test('a transaction is refused as a whole', () => {
  const refusal = (success: Parameters<typeof transactionRequest.encode>[0]['success'] & object): unknown =>
    written().call('Txn', transactionRequest, transactionResponse, { success });
  const put = { put: { key: 'd' } };
  expect(refusal([put, put])).toBe('duplicateKey');
  expect(refusal([{}])).toBe('etcdserver: key not found');
  expect(refusal(Array.from({ length: 129 }, () => put))).toBe('etcdserver: too many operations in txn request');
});

test('unknown methods and malformed messages are rejected', () => {
  expect(readCall('/etcdserverpb.KV/Nope', new Uint8Array())).toMatchObject({ code: 12 });
  expect(readCall('/etcdserverpb.KV/Put', Uint8Array.of(0x0a, 0xff))).toMatchObject({ code: 13 });
});
