/** Elections and locks with a single replica: their holders, and the writes that a fence allows. */
import { expect, test, vi } from 'vitest';
import { utf8 } from '../../../src/base/bytes.ts';
import { OrderedMap } from '../../../src/base/ordered-map.ts';
import { singleKey } from '../../../src/store/mvcc/key-range.ts';
import type { LeaseId } from '../../../src/store/mvcc/key-value.ts';
import { Mvcc } from '../../../src/store/mvcc/mvcc.ts';
import { putOperation, type Transaction } from '../../../src/store/mvcc/transaction.ts';
import {
  attach,
  campaign,
  type Fence,
  fenced,
  isAttached,
  readCampaign,
  resign,
} from '../../../src/store/replica/recipes/election.ts';
import {
  enqueue,
  enqueueIfFree,
  lockKey,
  lookAhead,
  readAhead,
  readQueueEntry,
  release,
} from '../../../src/store/replica/recipes/lock.ts';
import {
  campaignFromQueue,
  campaignOrEnqueue,
  readCandidateEntry,
} from '../../../src/store/replica/recipes/queued-election.ts';
import { readReply } from '../../../src/store/replica/reply.ts';

const one = 1 as LeaseId;
const two = 2 as LeaseId;
const three = 3 as LeaseId;

function store(): Mvcc {
  const mvcc = new Mvcc();
  for (const lease of [one, two, three]) mvcc.leaseGrant(lease, 10);
  return mvcc;
}

function run(mvcc: Mvcc, transaction: Transaction) {
  const result = mvcc.transact(transaction);
  if (result.type !== 'transaction') throw new Error(result.type);
  return { ...result, revision: mvcc.revision };
}

function campaignFor(mvcc: Mvcc, lease: LeaseId) {
  return readCampaign('leader', lease, run(mvcc, campaign('leader', utf8(`candidate ${lease}`), lease)));
}

function holds(mvcc: Mvcc, fence: Fence): boolean {
  return run(mvcc, fenced(fence, { compares: [], success: [putOperation('work', utf8('done'))], failure: [] }))
    .succeeded;
}

test('one candidate is elected, the other learns who leads', () => {
  const mvcc = store();
  const first = campaignFor(mvcc, one);
  const second = campaignFor(mvcc, two);
  expect(first.type).toBe('held');
  expect(second).toMatchObject({ type: 'occupied', holder: { key: 'leader', lease: one } });
});

test('a candidate whose reply was lost finds itself elected, with the same fence', () => {
  const mvcc = store();
  expect(campaignFor(mvcc, one)).toEqual(campaignFor(mvcc, one));
});

test('leadership ends with the lease, and the fence of the former leader is refused', () => {
  const mvcc = store();
  const first = campaignFor(mvcc, one);
  if (first.type !== 'held') throw new Error(first.type);
  expect(holds(mvcc, first.fence)).toBe(true);
  mvcc.leaseRevoke(one);
  expect(holds(mvcc, first.fence)).toBe(false);
  const second = campaignFor(mvcc, two);
  if (second.type !== 'held') throw new Error(second.type);
  expect(holds(mvcc, first.fence)).toBe(false);
  expect(holds(mvcc, second.fence)).toBe(true);
});

test('a late resignation of a deposed holder removes nobody', () => {
  const mvcc = store();
  const first = campaignFor(mvcc, one);
  if (first.type !== 'held') throw new Error(first.type);
  expect(run(mvcc, resign(first.fence)).succeeded).toBe(true);
  const second = campaignFor(mvcc, two);
  if (second.type !== 'held') throw new Error(second.type);
  expect(run(mvcc, resign(first.fence)).succeeded).toBe(false);
  expect(holds(mvcc, second.fence)).toBe(true);
});

function join(mvcc, lease) {
  return readQueueEntry(run(mvcc, enqueue('lock', lease)).results);
}

function look(mvcc, { fence }) {
  return readAhead(fence, readReply(mvcc, lookAhead('lock', fence, true), true).keyValues);
}

test('a lock is handed on in the order of the queue, past a waiter who gave up', () => {
  const mvcc = store();
  const [first, second, third] = [three, one, two].map((lease) => join(mvcc, lease));
  expect([first, second, third].map(({ isAlone }) => isAlone)).toEqual([true, false, false]);
  expect(look(mvcc, first)).toEqual({ type: 'first' });
  expect(look(mvcc, second)).toMatchObject({ type: 'waiting', ahead: { key: lockKey('lock', three) } });
  expect(look(mvcc, third)).toMatchObject({ type: 'waiting', ahead: { key: lockKey('lock', one) } });
  run(mvcc, release('lock', one));
  expect(look(mvcc, third)).toMatchObject({ type: 'waiting', ahead: { key: lockKey('lock', three) } });
  run(mvcc, release('lock', three));
  expect(look(mvcc, third)).toEqual({ type: 'first' });
});

test('joining twice keeps the place in the queue, and writes nothing', () => {
  const mvcc = store();
  const { fence } = join(mvcc, one);
  join(mvcc, two);
  const { revision } = mvcc;
  expect(join(mvcc, one).fence).toEqual(fence);
  expect(readQueueEntry(run(mvcc, enqueueIfFree('lock', one)).results).fence).toEqual(fence);
  expect(readQueueEntry(run(mvcc, enqueueIfFree('lock', three)).results)).toBe(null);
  expect(mvcc.revision).toBe(revision);
});

test.each([true, false])(
  'a waiter whose lease has ended does not get the lock (etcd issue 11456); released: %s',
  (isReleased) => {
    const mvcc = store();
    join(mvcc, one);
    const waiter = join(mvcc, two);
    mvcc.leaseRevoke(two);
    if (isReleased) run(mvcc, release('lock', one));
    expect(look(mvcc, waiter)).toEqual({ type: 'lost' });
  },
);

test('a late retry of a move to another lease does not undo the next move', () => {
  const mvcc = store();
  const { fence } = campaignFor(mvcc, one);
  const move = attach(fence, utf8('ann'), one, two);
  expect([isAttached(two, run(mvcc, move)), isAttached(two, run(mvcc, move))]).toEqual([true, true]);
  run(mvcc, attach(fence, utf8('ann'), two, three));
  expect(isAttached(two, run(mvcc, move))).toBe(false);
  mvcc.leaseRevoke(two);
  expect(holds(mvcc, fence)).toBe(true);
});

test('a candidate does not overtake the queue, and late retries of its requests write nothing', () => {
  const mvcc = store();
  const enter = (lease) => readCandidateEntry(run(mvcc, campaignOrEnqueue('leader', 'queue', utf8(''), lease)));
  const win = (lease) =>
    readCampaign('leader', lease, run(mvcc, campaignFromQueue('leader', 'queue', utf8(''), lease))).type;
  expect([enter(one), enter(two)?.isAlone, win(two)]).toEqual([null, true, 'occupied']);
  mvcc.leaseRevoke(one);
  expect([enter(three)?.isAlone, win(two)]).toEqual([false, 'held']);
  const { revision } = mvcc;
  expect([enter(two), win(two), enter(three)?.isAlone]).toEqual([null, 'held', true]);
  expect(mvcc.revision).toBe(revision);
});

test('the fence of a lock is the key of its holder', () => {
  const mvcc = store();
  const held = join(mvcc, one);
  expect(holds(mvcc, held.fence)).toBe(true);
  run(mvcc, {
    compares: [],
    success: [{ type: 'deleteRange', range: singleKey(held.fence.key), previous: false }],
    failure: [],
  });
  expect(holds(mvcc, held.fence)).toBe(false);
});

test('joining a queue visits no keys of former holders', () => {
  const mvcc = store();
  for (let lease = 10; lease < 200; lease += 1) {
    mvcc.leaseGrant(lease, 10);
    join(mvcc, lease);
    mvcc.leaseRevoke(lease);
  }
  const visited = new Set();
  const { scan } = OrderedMap.prototype;
  const spy = vi.spyOn(OrderedMap.prototype, 'scan').mockImplementation(function counting(start, end, visit) {
    scan.call(this, start, end, (value, key) => visited.add(key) && visit(value, key));
  });
  const outcome = look(mvcc, join(mvcc, one));
  spy.mockRestore();
  expect([outcome, [...visited]]).toEqual([{ type: 'first' }, [lockKey('lock', one)]]);
});
