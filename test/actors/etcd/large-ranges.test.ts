/** Ranges whose values exceed the limit of a reply. */
import { expect, test } from 'vitest';
import { adminGroup } from '../../../src/base/etcd-service.ts';
import { sortOrders, sortTargets } from '../../../src/store/etcd/messages.ts';
import { putOperation } from '../../../src/store/mvcc/transaction.ts';
import { ServedStore } from './served-store.ts';

const admin = { token: null, commonName: 'admin', groups: [adminGroup] };

test('the last keys of a range that is too large for one reply can be read', () => {
  const store = new ServedStore();
  for (let index = 10; index < 80; index += 1) {
    const success = [putOperation(`log/${index}`, new Uint8Array(1_000_000).fill(index))];
    store.mvcc.transact({ compares: [], success, failure: [] });
  }
  const read = (options: object) => {
    const [reply] = store.call(admin, 'Range', { key: 'log/', rangeEnd: 'log0', ...options });
    if (typeof reply === 'string') return reply;
    const { count, more, keyValues } = reply;
    return [count, more, ...keyValues.map(({ key, value }) => `${key}=${value.at(-1)}`)];
  };
  const descending = { sortOrder: sortOrders.descending };
  expect(read({ ...descending, limit: 2 })).toEqual([70, true, 'log/79=79', 'log/78=78']);
  const newest = { ...descending, sortTarget: sortTargets.modRevision, limit: 1 };
  expect(read({ ...newest, revision: 70 })).toEqual([69, true, 'log/78=78']);
  expect(read({ minModRevision: 71, limit: 5 })).toEqual([70, false, 'log/79=79']);
  expect(read({ minModRevision: 72, limit: 5 })).toEqual([70, false]);
  for (const limit of [0, 70]) expect(read({ ...descending, limit })).toMatch(/larger than the limit of 64 MiB/);
});
