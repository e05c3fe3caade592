/** Membership changes: the guarantees always hold, and a change can be encoded and decoded. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { changeMembership, checkMembership, membershipOf } from '../../../src/store/raft/membership.ts';
import {
  decodeMembershipChange,
  encodeMembershipChange,
  type MembershipChange,
  type MembershipStep,
} from '../../../src/store/raft/membership-change.ts';
import type { Membership } from '../../../src/store/raft/message.ts';
import { id, ids } from './host.ts';

const step: fc.Arbitrary<MembershipStep> = fc.record({
  type: fc.constantFrom('addVoter', 'addLearner', 'remove', 'introduceLearner', 'promoteLearner'),
  replica: fc.integer({ min: 0, max: 6 }).map(id),
});
const change: fc.Arbitrary<MembershipChange> = fc
  .tuple(step, fc.uint8Array({ maxLength: 8 }))
  .map(([each, context]) => ({ ...each, context }));
const start = fc
  .uniqueArray(fc.integer({ min: 1, max: 6 }), { minLength: 1, maxLength: 4 })
  .map((list) => membershipOf(ids(...list.slice(0, 3)), ids(...list.slice(3))));

function apply(membership: Membership, given: MembershipChange): Membership | null {
  const outcome = changeMembership(membership, given);
  return outcome.type === 'changed' ? outcome.membership : null;
}

test('the encoding of a change matches that of earlier versions', () => {
  const bytes = encodeMembershipChange({ type: 'remove', replica: id(3), context: Uint8Array.of(7) });
  expect(Buffer.from(bytes).toString('hex')).toBe('0100000102400800000000000007');
});

test('membership invariants hold for any proposals', async () => {
  await fc.assert(
    fc.property(start, fc.array(change, { maxLength: 6 }), (before, changes) => {
      let membership = before;
      for (const each of changes) membership = apply(membership, each) ?? membership;
      checkMembership(membership);
      expect(membership.voters.length).toBeGreaterThan(0);
    }),
    { numRuns: 2000 },
  );
});

test('a change moves at most one voter', async () => {
  let moves = 0;
  await fc.assert(
    fc.property(start, step, (before, each) => {
      const after = apply(before, { ...each, context: new Uint8Array(0) });
      if (after === null) return;
      const kept = before.voters.filter((voter) => after.voters.includes(voter)).length;
      const moved = before.voters.length + after.voters.length - 2 * kept;
      expect(moved).toBeLessThanOrEqual(1);
      moves += moved;
    }),
  );
  expect(moves).toBeGreaterThan(0);
});

test('a change round-trips through its encoding', async () => {
  await fc.assert(
    fc.property(change, (given) => {
      const decoded = decodeMembershipChange(encodeMembershipChange(given));
      expect({ ...decoded, context: [...decoded.context] }).toEqual({ ...given, context: [...given.context] });
    }),
  );
});

test('truncated bytes are rejected', () => {
  const bytes = encodeMembershipChange({
    type: 'addVoter',
    replica: id(4),
    context: new Uint8Array(0),
  });
  for (let length = 0; length < bytes.length; length += 1) {
    expect(() => decodeMembershipChange(bytes.subarray(0, length))).toThrow();
  }
});

test('late or duplicate additions and promotions neither demote nor restore a member', () => {
  const apart = (type: MembershipStep['type'], before: Membership): Membership =>
    apply(before, { type, replica: id(3), context: new Uint8Array(0) }) as Membership;
  const alone = membershipOf(ids(1, 2));
  const learner = apart('introduceLearner', alone);
  const voter = apart('promoteLearner', learner);
  expect([learner, voter]).toEqual([membershipOf(ids(1, 2), ids(3)), membershipOf(ids(1, 2, 3))]);
  expect(apart('introduceLearner', learner)).toEqual(learner);
  expect(apart('introduceLearner', voter)).toEqual(voter);
  expect(apart('promoteLearner', voter)).toEqual(voter);
  expect(apart('promoteLearner', apart('remove', voter))).toEqual(alone);
});
