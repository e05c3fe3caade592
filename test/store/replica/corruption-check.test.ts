/** The hash of a state covers all of it, and the comparison of hashes blames the right replicas. */
import { expect, test } from 'vitest';
import { utf8 } from '../../../src/base/bytes.ts';
import { putOperation } from '../../../src/store/mvcc/transaction.ts';
import { membershipOf } from '../../../src/store/raft/membership.ts';
import { findDivergence, hashState } from '../../../src/store/replica/corruption-check.ts';
import { StateMachine } from '../../../src/store/replica/state-machine.ts';

function hashOf({
  old = 'a',
  value = 'b',
  key = 'k',
  lease = 0,
  ttl = 9,
  left = 0,
  floor = 0,
  session = 1,
  voter = 1,
}) {
  const machine = new StateMachine();
  const { mvcc } = machine;
  mvcc.leaseGrant(7, ttl);
  mvcc.leases.checkpoint(7, left);
  for (const text of [old, value])
    mvcc.transact({ compares: [], success: [putOperation(key, utf8(text), { lease })], failure: [] });
  mvcc.compact(floor);
  machine.restoreSessions([{ replica: 1, session, lastNumber: 1 }]);
  return hashState(machine, { index: 5, term: 2, membership: membershipOf([voter]) }).hash;
}

test.for(Object.entries({ old: 'x', value: 'x', key: 'x', lease: 7, ttl: 8, left: 3, floor: 2, session: 2, voter: 2 }))(
  'another %s gives another hash',
  ([field, value]) => expect(hashOf({ [field]: value })).not.toBe(hashOf({})),
);

test('a compacted version no longer counts', () => {
  expect(hashOf({ old: 'x', floor: 3 })).toBe(hashOf({ floor: 3 }));
});

test.for([
  [[{ 5: 1 }, { 5: 1 }, { 6: 2 }], null],
  [[{ 5: 1 }, { 5: 2 }, { 5: 1 }], { index: 5, suspects: [2], hasMajority: true }],
  [[{ 5: 1 }, { 5: 2 }], { index: 5, suspects: [1, 2], hasMajority: false }],
  [
    [
      { 256: 1, 260: 3 },
      { 256: 1, 261: 4 },
      { 256: 2, 260: 5 },
    ],
    { index: 256, suspects: [3], hasMajority: true },
  ],
])('the hashes %j by index', ([replicas, expected]) => {
  const statuses = replicas.map((byIndex, at) => ({
    id: at + 1,
    hashes: Object.entries(byIndex).map(([index, hash]) => ({ index: Number(index), hash })),
  }));
  expect(findDivergence(statuses)).toEqual(expected);
});
