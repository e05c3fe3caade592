/** Majorities. An empty set of voters agrees to everything. Follows etcd-io/raft quorum/majority.go. */
import { assert } from '../../base/assert.ts';
import { hasBug } from '../../base/bugs.ts';
import type { Membership, ReplicaId } from './message.ts';

export type VoteResult = 'won' | 'lost' | 'pending';

/** The value that an empty set of voters commits. */
export const quorumInfinity = Number.MAX_SAFE_INTEGER;

/**
 * Returns the largest value that a quorum has reached. `acknowledged` returns the value of a voter, or 0 if it is
 * unknown. This works for commit indexes and for heartbeat rounds, because both only increase.
 */
export function quorumValue({ voters }: Membership, acknowledged: (voter: ReplicaId) => number): number {
  if (voters.length === 0) return quorumInfinity;
  const values: number[] = [];
  for (const voter of voters) insertDescending(values, acknowledged(voter));
  BUG: if (hasBug('early-answer')) return values[0] ?? 0;
  const value = values[voters.length >> 1];
  assert(value !== undefined && value >= 0, 'quorum value', { voters, values });
  return value;
}

/**
 * Returns the current result of a vote. `votes` has the replies so far. Replies of replicas without a vote are ignored.
 */
export function voteResult({ voters }: Membership, votes: ReadonlyMap<ReplicaId, boolean>): VoteResult {
  if (voters.length === 0) return 'won';
  let granted = 0;
  let missing = 0;
  for (const voter of voters) {
    const vote = votes.get(voter);
    if (vote === undefined) missing += 1;
    else if (vote) granted += 1;
  }
  const needed = (voters.length >> 1) + 1;
  assert(granted + missing <= voters.length, 'vote count', { granted, missing, voters });
  if (granted >= needed) return 'won';
  return granted + missing >= needed ? 'pending' : 'lost';
}

/** Inserts into a sorted list. There are few voters, and each heartbeat counts them, so this is faster than sorting. */
function insertDescending(values: number[], value: number): void {
  let at = values.length;
  for (; at > 0 && (values[at - 1] as number) < value; at -= 1) values[at] = values[at - 1] as number;
  values[at] = value;
}
