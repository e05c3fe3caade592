/**
 * What pods can do with etcd's API. The judge of the generated requests is a second store, which has none of the
 * cluster's keys and leases, and which gets the same requests from an administrator.
 */
import { describe, expect, test } from 'vitest';
import { utf8 } from '../../../src/base/bytes.ts';
import { adminGroup, etcdPodUser } from '../../../src/base/etcd-service.ts';
import { Random } from '../../../src/base/random.ts';
import { type AuthStore, authKey, emptyAuthStore, encodeAuthStore } from '../../../src/store/etcd/auth/auth-store.ts';
import { podMethodRefusal, podMethods, podRequest } from '../../../src/store/etcd/pod-view.ts';
import { everyKey, singleKey } from '../../../src/store/mvcc/key-range.ts';
import { type LeaseId, noLease, type Revision } from '../../../src/store/mvcc/key-value.ts';
import { type Operation, putOperation, rangeQuery } from '../../../src/store/mvcc/transaction.ts';
import { isReservedLease, leaseIdFrom } from '../../../src/store/replica/reserved-leases.ts';
import { storeRequest, watchOptions } from '../../external/etcd/differential/generated.ts';
import { methods } from '../../external/etcd/differential/methods.ts';
import { ServedStore } from './served-store.ts';

const pod = { token: null, commonName: etcdPodUser.name, groups: [etcdPodUser.group] };
const admin = { ...pod, groups: [adminGroup] };
const clusterLease = leaseIdFrom(12_345_678_901, true);
const reservedKeys = ['/registry/', '/registry/secrets/a', '/registry/\xff', '/threemaster/', '/threemaster/b/1'];
/** The neighbours of the reserved keys, and others. */
const ownKeys = ['/', '/a', '/registry', '/registry.', '/registry0', '/s', '/threemaster', '/threemaster0', 'a'];
const isRefusal = (reply: unknown) => typeof reply === 'string' && reply.includes('a pod cannot');

const withRoles = (...roles: string[]): AuthStore => ({
  isEnabled: true,
  revision: 2,
  users: { [etcdPodUser.name]: { password: null, passwordRevision: 1, roles } },
  roles: { slash: [{ access: 'readwrite', key: '/', rangeEnd: '0' }] },
});
const books = { off: emptyAuthStore, 'on, as root': withRoles('root'), 'on, with a role': withRoles('slash') };

function write(store: ServedStore, operation: Operation): void {
  const transaction = { compares: [], success: [operation], failure: [] };
  expect(store.request({ type: 'transaction', transaction }).type).toBe('transaction');
}

function storeWith(authStore: AuthStore): ServedStore {
  const store = new ServedStore();
  write(store, putOperation(authKey, encodeAuthStore(authStore)));
  return store;
}

function clusterStore(authStore: AuthStore): ServedStore {
  const store = storeWith(authStore);
  store.request({ type: 'leaseGrant', id: clusterLease, ttlSeconds: 60 });
  return store;
}

function clusterState({ mvcc }: ServedStore): unknown {
  const all = mvcc.range(rangeQuery(everyKey));
  const keyValues = 'keyValues' in all ? all.keyValues : [];
  const keys = keyValues.filter(({ key }) => key === authKey || /^\/(registry|threemaster)\//.test(key));
  return {
    keys,
    leaseKeys: mvcc.leases.keysOf(clusterLease),
    lease: mvcc.leases.get(clusterLease),
  };
}

/** Most drawn watches have few events. Each user may read this range. */
const wideWatch = ['Watch', { create: { key: '/', rangeEnd: '0', previous: true } }] as const;

function drawRequest(random: Random, revision: number): [string, object] {
  const keys = [...ownKeys, random.pick(reservedKeys)];
  if (random.chance(0.85)) return storeRequest(random, revision, keys);
  // The queue of the empty name is the prefix `/`.
  const name = random.pick(['', '', ...keys]);
  const id = random.pick([1, 2, 3, clusterLease]);
  return random.pick([
    ['Watch', { create: { ...watchOptions(random, keys), startRevision: random.integer(0, revision) } }],
    ['Lock', { name, lease: id }],
    ['Campaign', { name, lease: id, value: utf8('v') }],
    ['Observe', { name }],
    ['Leader', { name }],
    ['Put', { key: random.pick(ownKeys), lease: id }],
    ['LeaseGrant', { id, ttlSeconds: 60 }],
    ['LeaseRevoke', { id }],
    ['LeaseKeepAlive', { id }],
    ['LeaseTimeToLive', { id, withKeys: true }],
    ['LeaseLeases', {}],
  ]);
}

describe.each(Object.entries(books))('with authentication %s', (_, authStore) => {
  test.each([1, 2, 3])('a pod has a store of its own, and the cluster keeps its data (seed %i)', (seed) => {
    const random = new Random(seed, 'pod view');
    const shared = clusterStore(authStore);
    const own = storeWith(authStore);
    const calls: { request: unknown; actual: unknown[]; expected: unknown[] }[] = [];
    for (let step = 0; step < 500; step += 1) {
      if (random.chance(0.2)) {
        const key = random.pick(reservedKeys);
        const isDeleted = shared.mvcc.keyspace.latest(key) !== null && random.chance(0.3);
        const put = putOperation(key, utf8('x'), { lease: random.pick([noLease, clusterLease]) });
        write(shared, isDeleted ? { type: 'deleteRange', range: singleKey(key), previous: false } : put);
        // Clients cannot see this key, so the write only takes a revision.
        write(own, putOperation(authKey, encodeAuthStore(authStore)));
        // Some headers have the last revision that the server has heard of. That of `own` follows the key above.
        shared.call(admin, 'LeaseLeases');
      }
      const revision = (shared.mvcc.revision - 8) as Revision;
      if (revision > 0 && random.chance(0.02))
        for (const store of [shared, own]) store.request({ type: 'compact', revision });
      const [method, request] = step % 100 === 0 ? wideWatch : drawRequest(random, shared.mvcc.revision);
      const before = clusterState(shared);
      const actual = shared.call(pod, method, request);
      const text = `${method} ${JSON.stringify(request)}`;
      expect(clusterState(shared), text).toEqual(before);
      if (isRefusal(actual[0])) {
        const reserved = `^HashKV|"/(registry|threemaster)/|"name":"/(registry|threemaster)"|${clusterLease}`;
        expect(text).toMatch(new RegExp(reserved));
      } else calls.push({ request: text, actual, expected: own.call(admin, method, request) });
    }
    // Watches and waiting calls get their replies later.
    for (const { request, actual, expected } of calls) expect(actual, String(request)).toEqual(expected);
    expect(calls.length).toBeGreaterThan(300);
    expect(calls.some(({ actual }) => actual.length > 5)).toBe(true);
  });

  test('a pod cannot administer the store', () => {
    const store = clusterStore(authStore);
    const before = clusterState(store);
    const refused = Object.keys(methods).filter((name) => isRefusal(store.call(pod, name, { lease: 1 })[0]));
    expect(refused.join(' ')).toBe(
      [
        'Defragment Hash HashKV Snapshot MoveLeader Downgrade MemberAdd MemberUpdate MemberPromote MemberRemove',
        'AuthEnable AuthDisable UserAdd UserDelete UserChangePassword UserGrantRole UserRevokeRole',
        'RoleAdd RoleDelete RoleGrantPermission RoleRevokePermission',
      ].join(' '),
    );
    expect(clusterState(store)).toEqual(before);
  });
});

test('each method that is served has a decision, and everything else is refused', () => {
  expect(Object.keys(podMethods).toSorted()).toEqual(new ServedStore().served.toSorted());
  for (const method of ['/etcdserverpb.KV/New', 'constructor'])
    expect(podMethodRefusal(method)).toMatchObject({ code: 7 });
  expect(podRequest({ type: 'hash', revision: 0 as Revision })).toMatchObject({ code: 7 });
});

test('only the group of administrators has the whole store, whatever the name is', () => {
  const store = new ServedStore();
  const put = (groups: string[]) =>
    store.call({ token: null, commonName: 'root', groups }, 'Put', { key: '/registry/a' });
  expect(put([etcdPodUser.group])).toEqual([
    '7 threemaster: permission denied: a pod cannot write "/registry/a", because the keys under /registry/ and /threemaster/ belong to the cluster. Use another prefix',
  ]);
  expect(put([adminGroup])).toMatchObject([{ header: { revision: 2 } }]);
  expect(store.call(admin, 'DeleteRange', { key: '\0', rangeEnd: '\0' })).toMatchObject([{ deleted: 1 }]);
});

test.each<[string, object]>([
  ['Txn', { compares: [{ key: '/registry/a' }] }],
  ['Txn', { compares: [{ key: '/threemaster/', rangeEnd: '/threemaster0' }] }],
  ['Txn', { failure: [{ transaction: { failure: [{ put: { key: '/registry/a' } }] } }] }],
  ['Txn', { success: [{ transaction: { compares: [{ key: '/registry/a' }] } }] }],
  ['Txn', { failure: [{ put: { key: 'a', lease: clusterLease } }] }],
  ['Lock', { name: '/registry', lease: 1 }],
  ['Lock', { name: 'a', lease: clusterLease }],
  ['Campaign', { name: '/threemaster/elections', lease: 1 }],
  ['Proclaim', { leader: { key: '/threemaster/elections/scheduler' } }],
  ['Resign', { leader: { key: '/threemaster/elections/scheduler' } }],
  ['LeaseGrant', { id: clusterLease + 1, ttlSeconds: 5 }],
  ['LeaseRevoke', { id: clusterLease }],
])('%s %j is refused with the reason', (method, request) => {
  // As in etcd, the services Lock and Election pass on an error of the store without its code.
  const code = /^(Txn|Lease)/.test(method) ? 7 : 2;
  expect(clusterStore(emptyAuthStore).call(pod, method, request)).toEqual([
    expect.stringMatching(`^${code} .* belongs? to the cluster`),
  ]);
});

test('a lease with an ordinary ID does not give a pod access to the reserved keys that it has', () => {
  const store = new ServedStore();
  store.call(admin, 'LeaseGrant', { id: 7, ttlSeconds: 60 });
  for (const key of ['/registry/events/a', 'b']) write(store, putOperation(key, utf8(''), { lease: 7 as LeaseId }));
  expect(store.call(pod, 'LeaseTimeToLive', { id: 7, withKeys: true })).toMatchObject([{ keys: ['b'] }]);
  expect(isRefusal(store.call(pod, 'LeaseRevoke', { id: 7 })[0])).toBe(true);
  expect(store.mvcc.leases.keysOf(7 as LeaseId)).toHaveLength(2);
});

test('a pod does not find a lease with an ordinary ID that has reserved keys, as after an upgrade or a restore', () => {
  const store = new ServedStore();
  for (const id of [7, 8, 9]) store.call(admin, 'LeaseGrant', { id, ttlSeconds: 60 });
  store.call(admin, 'Put', { key: '/registry/events/a', lease: 7 });
  store.call(pod, 'Put', { key: '/s', lease: 8 });
  expect(store.call(pod, 'LeaseLeases')).toMatchObject([{ leases: [{ id: 8 }, { id: 9 }] }]);
  expect(store.call(admin, 'LeaseLeases')).toMatchObject([{ leases: { length: 3 } }]);
});

test('after a compaction of a pod, the earlier revisions are gone', () => {
  const store = new ServedStore();
  for (const key of 'abcd') store.call(pod, 'Put', { key });
  expect(store.call(pod, 'Compact', { revision: 4 })).toMatchObject([{ header: { revision: 5 } }]);
  const compacted = [expect.stringContaining('has been compacted')];
  expect(store.call(pod, 'Range', { key: 'a', revision: 3 })).toEqual(compacted);
  expect(store.call(pod, 'Compact', { revision: 4 })).toEqual(compacted);
  const watch = store.call(pod, 'Watch', { create: { key: 'a', startRevision: 2 } });
  expect(watch.at(-1)).toMatchObject({ canceled: true, compactRevision: 4 });
});

test.each([
  ['/', '0'],
  ['/registry/a', '/t'],
  ['/s', '/threemaster/b'],
])('a comparison from %s to %s depends only on the keys of users', (key, rangeEnd) => {
  const store = new ServedStore();
  for (const reserved of ['/registry/b', '/threemaster/a']) store.call(admin, 'Put', { key: reserved });
  const isEmpty = { compares: [{ key, rangeEnd, version: 0 }] };
  expect(store.call(admin, 'Txn', isEmpty)).toMatchObject([{ succeeded: false }]);
  expect(store.call(pod, 'Txn', isEmpty)).toMatchObject([{ succeeded: true }]);
  store.call(pod, 'Put', { key: '/s' });
  expect(store.call(pod, 'Txn', isEmpty)).toMatchObject([{ succeeded: false }]);
});

test('the store chooses reserved IDs for the cluster, and only for it', () => {
  for (const drawn of [1, 2 ** 52, clusterLease, Number.MAX_SAFE_INTEGER - 1]) {
    expect(isReservedLease(leaseIdFrom(drawn, true))).toBe(true);
    expect(isReservedLease(leaseIdFrom(drawn))).toBe(false);
  }
});
