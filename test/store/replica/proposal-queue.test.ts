/** The queue of proposals: those for any leader, and those for the leader of one term. */
import { expect, test } from 'vitest';
import type { MonotonicMs } from '../../../src/base/brand.ts';
import { utf8 } from '../../../src/base/bytes.ts';
import type { ReplicaId, Term } from '../../../src/store/raft/message.ts';
import type { Session } from '../../../src/store/replica/command.ts';
import { ProposalQueue } from '../../../src/store/replica/proposal-queue.ts';

test('a leader-only proposal is dropped in another term, or if there is no leader', () => {
  const queue = new ProposalQueue({ replica: 1 as ReplicaId, session: 1 as Session }, () => 1_000_000);
  const add = (leaderTerm: number | null): void =>
    queue.add({ handle: null, encoded: utf8('x'), deadlineMs: 1_000 as MonotonicMs, leaderTerm: leaderTerm as Term });
  for (const leaderTerm of [null, 3, 4, null]) add(leaderTerm);
  expect(queue.hasLeaderOnly).toBe(true);
  queue.dropForLeader(4 as Term);
  expect(queue.waitingCount).toBe(3);
  queue.dropForLeader(null);
  expect(queue.waitingCount).toBe(2);
  expect(queue.hasLeaderOnly).toBe(false);
});
