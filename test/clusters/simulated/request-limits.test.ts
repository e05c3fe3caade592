/** What a program gets when it exceeds the limits of requests and replies. */
import { expect, test } from 'vitest';
import { Cluster, putKey } from '../../../src/index.ts';
import { prefixRange } from '../../../src/store/mvcc/key-range.ts';
import { rangeQuery } from '../../../src/store/mvcc/transaction.ts';

const options = { simulated: { seed: 1 }, nodes: 0 };
const big = prefixRange('big/');

test('a transaction with too large a reply changes no replica, and concurrent large reads all arrive', async () => {
  await using cluster = await Cluster.start({ kubernetes: false, ...options });
  const { store } = cluster;
  for (let index = 0; index < 2; index += 1) await store.put(`big/${index}`, new Uint8Array(1_000_000));
  const ranges = (count: number) => Array.from({ length: count }, () => ({ type: 'range', query: rangeQuery(big) }));
  const refused = store.transaction({ compares: [], success: [putKey('refused', 'a'), ...ranges(64)] });
  await expect(refused).rejects.toMatchObject({ code: 'replyTooLarge', definite: true });
  const before = await store.revision();
  const write = () => store.transaction({ compares: [], success: [putKey('count', 'a'), ...ranges(1)] });
  const replies = await Promise.all(Array.from({ length: 10 }, write));
  expect(replies.map(({ results }) => results[1].range.keyValues.length)).toEqual(Array(10).fill(2));
  for (const master of cluster.masters()) {
    const replica = { replica: `${master}/store` };
    expect([await store.get('refused', replica), await store.revision(replica)]).toEqual([undefined, before + 10]);
  }
});

test('writes that nobody awaits all succeed, until their backlog is full', async () => {
  await using cluster = await Cluster.start({ kubernetes: false, masters: 1, ...options });
  await Promise.all(Array.from({ length: 3_000 }, (_, index) => cluster.store.put(`k${index}`, 'a')));
  const value = new Uint8Array(1024 * 1024);
  const puts = Array.from({ length: 260 }, () => cluster.store.put('k', value, { lease: 1 as never }));
  const codes = (await Promise.allSettled(puts)).map(({ reason }) => reason.code);
  expect(codes).toEqual([...Array(256).fill('leaseNotFound'), ...Array(4).fill('tooManyRequests')]);
});

test('writes that wait in the client are sent in the order of their calls', async () => {
  await using cluster = await Cluster.start({ kubernetes: false, masters: 3, ...options });
  const { store } = cluster;
  const values = [...Array(8).fill(1_000_000), ...Array(1_100).fill(1), 100_000, 1];
  const puts = values.map((bytes) => store.put('k', new Uint8Array(bytes), { timeoutMs: Infinity }));
  const revisions = await Promise.all(puts);
  expect(revisions).toEqual(revisions.toSorted((left, right) => left - right));
});

test('writes are not sent to a slow store when their time is almost over', async () => {
  await using cluster = await Cluster.start({ kubernetes: false, masters: 1, ...options });
  await cluster.pause('master-0');
  const puts = [];
  for (let index = 0; index < 30; index += 1) {
    puts.push(cluster.store.put('k', new Uint8Array(1_100_000)).catch(({ code }) => code));
    await cluster.sleep(10);
  }
  expect(await Promise.all(puts)).toEqual([...Array(4).fill('deadlineExceeded'), ...Array(26).fill('tooManyRequests')]);
});

test('oversized input is refused with a short message that has the limit', async () => {
  await using cluster = await Cluster.start({ masters: 1, ...options });
  let transaction = { compares: [], success: [], failure: [] };
  for (let depth = 0; depth < 100_000; depth += 1)
    transaction = { compares: [], success: [{ type: 'transaction', transaction }], failure: [] };
  await expect(cluster.store.transaction(transaction)).rejects.toThrow('nested at most 8 levels');
  await expect(
    cluster.spawn('a'.repeat(1_000_000), new URL('../threads/echo-actor.ts', import.meta.url)),
  ).rejects.toThrow(/^.{0,300}at most 63 characters/);
  const copies = Array.from({ length: 30 }, (_, index) => ({ op: 'copy', from: '/spec', path: `/spec/${index}` }));
  await expect(cluster.api.patch('namespace/default', copies, { type: 'json' })).rejects.toThrow(
    /limit 3145728; copy less/,
  );
});
