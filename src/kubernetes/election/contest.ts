/** What the users' programs and actors compete for: a fair lock or the leadership of an election. */
import { utf8 } from '../../base/bytes.ts';
import type { LeaseId } from '../../store/mvcc/key-value.ts';
import type { Transaction } from '../../store/mvcc/transaction.ts';
import { campaign, type Fence, readCampaign } from '../../store/replica/recipes/election.ts';
import { enqueue, enqueueIfFree, readQueue } from '../../store/replica/recipes/lock.ts';
import type { StoreReply } from '../../store/replica/store-request.ts';

export type Standing =
  | { readonly type: 'held'; readonly fence: Fence }
  /** Enter again when `key` is deleted. */
  | { readonly type: 'waiting'; readonly key: string }
  /** Somebody else has it, and this contender does not wait. */
  | { readonly type: 'taken' };

export interface Contest {
  /** For messages, such as `lock "printer"`. */
  readonly title: string;
  /** The value of the holder's key. */
  readonly value: string;
  /** Returns a transaction that is safe to run any number of times. */
  readonly enter: (lease: LeaseId) => Transaction;
  readonly read: (lease: LeaseId, reply: Extract<StoreReply, { type: 'transaction' }>) => Standing;
}

/** Without `waits`, a contender does not join a queue that has anybody in it. */
export function lockContest(name: string, { waits }: { readonly waits: boolean }): Contest {
  const prefix = `lock/${name}`;
  return {
    title: `lock ${JSON.stringify(name)}`,
    value: '',
    enter: (lease) => (waits ? enqueue : enqueueIfFree)(prefix, lease),
    read: (lease, { results }) => {
      const outcome = readQueue(prefix, lease, results);
      if (outcome.type === 'held') return outcome;
      return outcome.type === 'waiting' ? { type: 'waiting', key: outcome.behind.key } : { type: 'taken' };
    },
  };
}

export function electionContest(name: string, candidate: string): Contest {
  const key = electionKey(name);
  return {
    title: `leadership of ${JSON.stringify(name)}`,
    value: candidate,
    enter: (lease) => campaign(key, utf8(candidate), lease),
    read: (lease, reply) => {
      const outcome = readCampaign(key, lease, reply);
      return outcome.type === 'held' ? outcome : { type: 'waiting', key };
    },
  };
}

/** Returns the key that has the name of an election's leader. */
export function electionKey(name: string): string {
  return `election/${name}`;
}
