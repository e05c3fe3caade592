/** Compares quorum arithmetic with a simple implementation of the definitions. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { membershipOf } from '../../../src/store/raft/membership.ts';
import type { ReplicaId } from '../../../src/store/raft/message.ts';
import { quorumInfinity, quorumValue, voteResult } from '../../../src/store/raft/quorum.ts';
import { id } from './host.ts';

const voters = fc.uniqueArray(fc.integer({ min: 1, max: 9 }), { maxLength: 7 }).map((list) => list.map(id));
const values = fc.array(fc.integer({ min: 0, max: 12 }), { minLength: 9, maxLength: 9 });
const ballots = fc.array(fc.constantFrom(true, false, undefined), { minLength: 9, maxLength: 9 });

/** Whether more than half of `all` satisfy `predicate`; nobody is needed of an empty set. */
function majority(all: readonly ReplicaId[], predicate: (voter: ReplicaId) => boolean): boolean {
  return all.length === 0 || all.filter(predicate).length > all.length / 2;
}

test('the quorum value is the largest that a majority has reached', async () => {
  await fc.assert(
    fc.property(voters, values, (all, acknowledged) => {
      const reached = (voter: ReplicaId): number => acknowledged[voter - 1] ?? 0;
      const isReached = (value: number): boolean => majority(all, (voter) => reached(voter) >= value);
      let naive = all.length === 0 ? quorumInfinity : 0;
      for (let value = 1; value <= 12; value += 1) if (naive < value && isReached(value)) naive = value;
      expect(quorumValue(membershipOf(all), reached)).toBe(naive);
    }),
    { numRuns: 5000 },
  );
});

test('a vote is won by a majority, lost when one is out of reach, and pending otherwise', async () => {
  await fc.assert(
    fc.property(voters, ballots, (all, ballot) => {
      const votes = new Map<ReplicaId, boolean>();
      ballot.forEach((vote, index) => {
        if (vote !== undefined) votes.set(id(index + 1), vote);
      });
      const won = majority(all, (voter) => votes.get(voter) === true);
      const winnable = majority(all, (voter) => votes.get(voter) !== false);
      let naive = 'pending';
      if (won) naive = 'won';
      else if (!winnable) naive = 'lost';
      expect(voteResult(membershipOf(all), votes)).toBe(naive);
    }),
    { numRuns: 5000 },
  );
});
