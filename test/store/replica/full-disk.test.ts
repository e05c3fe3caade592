/**
 * A replica with an almost full disk continues. It answers requests that need no space, and retries its snapshots with
 * growing pauses.
 */
import { expect, test } from 'vitest';
import { utf8 } from '../../../src/base/bytes.ts';
import { prefixRange, singleKey } from '../../../src/store/mvcc/key-range.ts';
import type { LeaseId, Revision } from '../../../src/store/mvcc/key-value.ts';
import { type Operation, putOperation, rangeQuery } from '../../../src/store/mvcc/transaction.ts';
import type { StoreRequest } from '../../../src/store/replica/store-request.ts';
import { StoreGroup, tickMs } from './store-group.ts';

function change(...success: Operation[]): StoreRequest {
  return { type: 'transaction', transaction: { compares: [], success, failure: [] } };
}

const put = putOperation('key', utf8('value'));

test('on a nearly full disk, puts are rejected, even in nested transactions, but reads and deletes work', () => {
  const group = new StoreGroup({ seed: 1, replicas: 1 });
  group.untilLeader();
  expect(group.call(1, change(put))).toMatchObject({ type: 'transaction' });
  group.replica(1).setFreeBytes(1_000_000);
  const nested: Operation = { type: 'transaction', transaction: { compares: [], success: [], failure: [put] } };
  for (const request of [change(put), change(nested)]) {
    expect(group.call(1, request)).toMatchObject({ type: 'failed', error: { code: 'noSpace', definite: true } });
  }
  const read: StoreRequest = { type: 'range', query: rangeQuery(singleKey('key')), serializable: false };
  expect(group.call(1, read)).toMatchObject({ type: 'range', count: 1 });
  const deletion = change({ type: 'deleteRange', range: singleKey('key'), previous: false });
  expect(group.call(1, deletion)).toMatchObject({ type: 'transaction' });
  // A node's lease, an object that is being deleted, an election: without them, the cluster would fall apart.
  expect(group.call(1, { ...change(put), isVital: true } as StoreRequest)).toMatchObject({ type: 'transaction' });
  const lease = (group.call(1, { type: 'leaseGrant', id: 7 as LeaseId, ttlSeconds: 60 }) as { id: LeaseId }).id;
  expect(group.call(1, change(putOperation('leader', utf8('me'), { lease })))).toMatchObject({ type: 'transaction' });
  const event = change(putOperation('event', new Uint8Array(1_000), { lease }));
  expect(group.call(1, event)).toMatchObject({ type: 'failed', error: { code: 'noSpace' } });
  group.replica(1).setFreeBytes(Number.POSITIVE_INFINITY);
  expect(group.call(1, change(put))).toMatchObject({ type: 'transaction' });
});

test('a snapshot that does not fit is retried with backoff until there is space', () => {
  const group = new StoreGroup({ seed: 1, replicas: 1, settings: { snapshotEveryEntries: 10 } });
  const triedAtMs: number[] = [];
  group.onEffect.push((_id, effect) => effect.type === 'saveSnapshot' && triedAtMs.push(group.nowMs));
  group.full.add(1);
  group.untilLeader();
  for (let count = 0; count < 12; count += 1) group.call(1, change(put));
  group.run(20_000 / tickMs);
  const pausesMs = triedAtMs.slice(1).map((atMs, index) => atMs - (triedAtMs[index] as number));
  expect(pausesMs.map((pauseMs) => Math.round(pauseMs / 1_000))).toEqual([1, 2, 4, 8]);
  group.full.clear();
  group.runUntil(() => group.replica(1).status().snapshotIndex > 10);
});

test('a follower whose disk is stalled holds one received snapshot at most, and catches up afterwards', () => {
  const group = new StoreGroup({ seed: 1, settings: { snapshotEveryEntries: 10, catchUpEntries: 2 } });
  const leader = group.untilLeader().id;
  const follower = (leader % 3) + 1;
  const waiting = new Set<string>();
  group.onEffect.push((id, effect) => {
    if (id !== follower || effect.type !== 'persist') return;
    for (const { file } of effect.writes) if (file.startsWith('snapshot-')) waiting.add(file);
  });
  group.stalled.add(follower);
  for (let count = 0; count < 2_000; count += 1) group.call(leader, change(put));
  expect(waiting.size).toBe(1);
  group.stalled.clear();
  const { revision } = group.replica(leader).status();
  expect(revision).toBeGreaterThan(2_000);
  group.runUntil(() => group.replica(follower).status().revision === revision);
});

test('a disk that the store itself has filled has space again after its data were deleted and compacted', () => {
  const settings = { snapshotEveryBytes: 1_000_000, segmentBytesMax: 100_000_000 };
  const group = new StoreGroup({ seed: 1, replicas: 1, settings });
  const replica = group.replica(1);
  const diskBytes = 40_000_000;
  const held = (): number => group.diskBytes(1);
  group.untilLeader();
  const value = new Uint8Array(500_000).fill(1);
  const write = (key: string): unknown => {
    replica.setFreeBytes(diskBytes - held());
    return group.call(1, change(putOperation(`big/${key}`, value)));
  };
  let written = 0;
  while ((write(`${written}`) as { type: string }).type === 'transaction') written += 1;
  expect(written).toBeGreaterThan(15);
  expect(replica.status().trouble).toContain('free space on the disk, or delete objects');
  // There is always room for a snapshot, so the log cannot fill the disk for ever.
  expect(diskBytes - held()).toBeGreaterThan(replica.status().bytes);
  group.call(1, change({ type: 'deleteRange', range: prefixRange('big/'), previous: false }));
  group.call(1, { type: 'compact', revision: replica.revision as Revision });
  group.runUntil(() => held() < 2_000_000);
  expect(write('again')).toMatchObject({ type: 'transaction' });
});

test('the last part of the quota is reserved for essential writes', () => {
  const group = new StoreGroup({ seed: 1, replicas: 1, settings: { quotaBytes: 100_000 } });
  group.untilLeader();
  const big = putOperation('big', new Uint8Array(95_000));
  expect(group.call(1, change(big))).toMatchObject({ type: 'transaction' });
  group.run(20);
  expect(group.call(1, change(put))).toMatchObject({ type: 'failed', error: { code: 'noSpace' } });
  expect(group.call(1, { ...change(put), isVital: true } as StoreRequest)).toMatchObject({ type: 'transaction' });
});
