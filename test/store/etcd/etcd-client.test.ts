/**
 * The store's requests as calls of an etcd. The calls are answered by the project's own implementation of etcd's API,
 * so each request must have the same reply as from a store that is asked directly.
 */
import { expect, test } from 'vitest';
import { utf8 } from '../../../src/base/bytes.ts';
import { readCall } from '../../../src/store/etcd/calls.ts';
import { callOf } from '../../../src/store/etcd/client/calls.ts';
import { storeErrorOf } from '../../../src/store/etcd/client/failure.ts';
import { Incoming } from '../../../src/store/etcd/client/incoming.ts';
import { KeySpace } from '../../../src/store/etcd/client/key-space.ts';
import { connectionProblem, unsuitability } from '../../../src/store/etcd/client/suitability.ts';
import { everyKey, type KeyRange, prefixRange, singleKey } from '../../../src/store/mvcc/key-range.ts';
import type { LeaseId, Revision } from '../../../src/store/mvcc/key-value.ts';
import { Mvcc } from '../../../src/store/mvcc/mvcc.ts';
import { type Operation, putOperation, rangeQuery, type Transaction } from '../../../src/store/mvcc/transaction.ts';
import type { ReplicaId } from '../../../src/store/raft/message.ts';
import { outcomeReply, readReply } from '../../../src/store/replica/reply.ts';
import type { StoreReply, StoreRequest } from '../../../src/store/replica/store-request.ts';

const space = new KeySpace('/registry');
const context = {
  space,
  incoming: new Incoming(space, (_key, value) => value),
  id: 1 as ReplicaId,
  masters: [1 as ReplicaId],
  leader: 1 as ReplicaId,
  newLease: () => 77 as LeaseId,
  watchers: 0,
};

function respond(mvcc: Mvcc, request: StoreRequest): StoreReply {
  if (request.type !== 'transaction') return readReply(mvcc, request as Parameters<typeof readReply>[1], false);
  const result = mvcc.transact(request.transaction);
  return outcomeReply({ result, revision: mvcc.revision });
}

function answerThroughEtcd(mvcc: Mvcc, request: StoreRequest): StoreReply {
  const call = callOf(request, context);
  if ('code' in call) return { type: 'failed', error: call };
  const read = readCall(call.method, call.bytes);
  if (!('request' in read)) throw new Error('message' in read ? read.message : 'it has to wait');
  const reply = respond(mvcc, read.request);
  const bytes = read.toResponse(reply, { clusterId: 1, memberId: 1, raftTerm: 1, members: [] });
  if (!(bytes instanceof Uint8Array)) throw new Error('the etcd answers at once');
  // A clone has plain bytes where the codec returns Buffers.
  return structuredClone(call.read(bytes));
}

const put = (key: string, value: string, options = {}): Operation => putOperation(key, utf8(value), options);
const read = (range: KeyRange, options = {}): Operation => ({ type: 'range', query: rangeQuery(range, options) });
const transaction = (parts: Partial<Transaction>): StoreRequest => ({
  type: 'transaction',
  transaction: { compares: [], success: [], failure: [], ...parts },
});
const query = (range: KeyRange, options = {}): StoreRequest => ({
  type: 'range',
  query: rangeQuery(range, options),
  serializable: false,
});
const one = singleKey('/registry/pods/default/web');

test('each request has the same reply as from the own store', () => {
  const conversation: StoreRequest[] = [
    transaction({ success: [put('/registry/pods/default/web', 'a'), put('/threemaster/x', 'b'), put('lock/a', 'c')] }),
    transaction({
      compares: [
        { type: 'modRevision', range: one, operator: '=', operand: 2 },
        { type: 'value', range: one, operator: '!=', operand: utf8('z') },
        { type: 'version', range: prefixRange('/threemaster/'), operator: '<', operand: 2 },
      ],
      success: [put('/registry/pods/default/web', 'd', { previous: true }), read(one)],
    }),
    transaction({
      compares: [{ type: 'createRevision', range: one, operator: '>', operand: 5 }],
      failure: [{ type: 'transaction', transaction: { compares: [], success: [read(one)], failure: [] } }],
    }),
    transaction({ success: [put('lock/b', ''), put('lock/a', '', { ignoreValue: true, previous: true })] }),
    query(prefixRange('/registry/')),
    query(prefixRange('lock/'), { limit: 1 }),
    query(prefixRange('lock/'), { keysOnly: true }),
    query({ start: 'lock/b', end: null }),
    query(one, { revision: 2 as Revision }),
    query(everyKey, { countOnly: true }),
    { type: 'readRevision' },
    transaction({ success: [{ type: 'deleteRange', range: prefixRange('lock/'), previous: true }] }),
    query(prefixRange('lock/')),
  ];
  const [own, outside] = [new Mvcc(), new Mvcc()];
  for (const request of conversation) expect(answerThroughEtcd(outside, request)).toEqual(respond(own, request));
  expect(own.revision).toBe(5);
});

test.each([
  ['/registry/pods/default/web', '/registry/pods/default/web', '/k8s/one/pods/default/web'],
  [
    '/threemaster/elections/scheduler',
    '/registry.threemaster/elections/scheduler',
    '/k8s/one.threemaster/elections/scheduler',
  ],
  ['lock/a/1f', '/registry.keys/lock/a/1f', '/k8s/one.keys/lock/a/1f'],
])('the key %s is %s in the etcd', (key, standard, chosen) => {
  for (const [prefix, expected] of [
    ['/registry', standard],
    ['/k8s/one', chosen],
  ] as const) {
    const keys = new KeySpace(prefix);
    expect(keys.outside(key)).toBe(expected);
    expect(keys.inside(expected)).toBe(key);
    expect(keys.inside(`/other${expected}`)).toBeNull();
  }
});

test('ranges that are not neighbours in the etcd are refused', () => {
  for (const range of [prefixRange('/registry'), { start: '/', end: null }, { start: '/registry/z', end: 'a' }]) {
    expect(answerThroughEtcd(new Mvcc(), query(range))).toMatchObject({
      error: { code: 'unsupported', definite: true },
    });
  }
});

test.each([
  ['connect ECONNREFUSED', 14, false, 'noLeader', true],
  ['etcdserver: mvcc: required revision has been compacted', 11, true, 'compacted', true],
  ['etcdserver: mvcc: database space exceeded', 8, true, 'noSpace', true],
  ['etcdserver: requested lease not found', 5, true, 'leaseNotFound', true],
  ['etcdserver: permission denied', 7, true, 'refused', true],
  ['etcdserver: request timed out', 14, true, 'timeout', false],
  ['Connection dropped', 14, true, 'timeout', false],
  ['Deadline exceeded', 4, true, 'timeout', false],
])(
  'the failure "%s" becomes an error that says whether a write had no effect',
  (message, code, isSent, expected, definite) => {
    expect(storeErrorOf({ code, message, isSent })).toMatchObject({ code: expected, definite });
  },
);

test.each([
  ['Error: connect ECONNREFUSED 127.0.0.1:1', 'connect ECONNREFUSED 127.0.0.1:1'],
  [
    'Error: self-signed certificate in certificate chain (2026-12-21T01:06:03.429Z)',
    'self-signed certificate in certificate chain',
  ],
  [
    '80AC:error:0A000412:SSL routines:ssl3_read_bytes:sslv3 alert bad certificate:rec.c\n',
    'it refuses the certificate of this client, or requires one',
  ],
])('the connection problem "%s" gets a short message', (message, expected) => {
  expect(connectionProblem(message)).toBe(expected);
});

test('an etcd that is too old, full or damaged is refused', () => {
  const state = { errors: [] as string[], version: '3.4.0' } as unknown as Parameters<typeof unsuitability>[0];
  expect(unsuitability(state)).toBeNull();
  expect(unsuitability({ ...state, version: '4.0.1' })).toBeNull();
  expect(unsuitability({ ...state, version: '3.3.27' })).toContain('version 3.3.27');
  expect(unsuitability({ ...state, errors: ['memberID:1 alarm:NOSPACE '] })).toContain('no space');
  expect(unsuitability({ ...state, errors: ['memberID:1 alarm:CORRUPT '] })).toContain('CORRUPT');
});
