/**
 * A contest is what a `Contender` (contender.ts) competes for: a lock or the leadership of an election. A contest only
 * makes decisions and does no I/O. It yields its steps, and the contender carries them out, with retries. So each write
 * has a comparison that makes a retry harmless.
 */
import { assert } from '../../base/assert.ts';
import { binaryText, utf8 } from '../../base/bytes.ts';
import { singleKey } from '../mvcc/key-range.ts';
import type { KeyValue, LeaseId, Revision } from '../mvcc/key-value.ts';
import { type RangeQuery, rangeQuery, type Transaction } from '../mvcc/transaction.ts';
import { campaign, type Fence, readCampaign } from '../replica/recipes/election.ts';
import { enqueue, enqueueIfFree, lookAhead, readAhead, readQueueEntry } from '../replica/recipes/lock.ts';
import { campaignFromQueue, campaignOrEnqueue, readCandidateEntry } from '../replica/recipes/queued-election.ts';
import type { StoreReply, StoreRequest } from '../replica/store-request.ts';

/** A key that existed at `revision`, and must be deleted before the contender can continue. */
export interface Blocker {
  readonly ahead: KeyValue;
  readonly revision: Revision;
}

type ContestStep =
  /** Resumes with the reply. */
  | { readonly type: 'request'; readonly request: StoreRequest }
  /** Resumes with a revision at which the key is gone. */
  | ({ readonly type: 'wait' } & Blocker);

export type ContestOutcome =
  | { readonly type: 'held'; readonly fence: Fence }
  /** Somebody else has it, and this contender does not wait. */
  | { readonly type: 'taken' }
  /** Somebody else has it. The contender has no place in a queue, so it waits without a lease, and begins again. */
  | ({ readonly type: 'occupied' } & Blocker)
  /** The contender's key is gone. */
  | { readonly type: 'expired' };

export type Steps<Result> = Generator<ContestStep, Result, StoreReply | Revision>;

export interface Contest {
  /** For messages, such as `lock "printer"`. */
  readonly title: string;
  /** The value of the holder's key. */
  readonly value: string;
  readonly enter: (lease: LeaseId) => Steps<ContestOutcome>;
}

/** Without `waits`, a contender does not join a queue that has anybody in it. */
export function lockContest(name: string, { waits }: { readonly waits: boolean }): Contest {
  const queue = keyOf(`lock/${name}`);
  return {
    title: `lock ${JSON.stringify(name)}`,
    value: '',
    *enter(lease) {
      const entry = readQueueEntry((yield* transact((waits ? enqueue : enqueueIfFree)(queue, lease))).results);
      if (entry === null) return { type: 'taken' };
      const { fence, isAlone } = entry;
      return isAlone || (yield* waitUntilFirst(queue, fence)) ? { type: 'held', fence } : { type: 'expired' };
    },
  };
}

/** An election of programs and actors. Candidates lead in the order of their arrival. */
export function electionContest(name: string, candidate: string): Contest {
  const key = electionKey(name);
  // The queue of the election `a` must not contain that of `a/b`.
  const queue = keyOf(`election-queue/${name.replaceAll('%', '%25').replaceAll('/', '%2F')}`);
  return {
    title: `leadership of ${JSON.stringify(name)}`,
    value: candidate,
    *enter(lease) {
      const entered = yield* transact(campaignOrEnqueue(key, queue, utf8(candidate), lease));
      const entry = readCandidateEntry(entered);
      if (entry === null) {
        const outcome = readCampaign(key, lease, entered);
        assert(outcome.type === 'held', 'a candidate without a place in the queue leads', { key });
        return outcome;
      }
      const { fence, isAlone } = entry;
      if (!isAlone && !(yield* waitUntilFirst(queue, fence))) return { type: 'expired' };
      const { keyValues, revision } = yield* read({ type: 'range', query: keyQuery(key), serializable: true });
      if (keyValues[0] !== undefined) yield { type: 'wait', ahead: keyValues[0], revision };
      for (;;) {
        const reply = yield* transact(campaignFromQueue(key, queue, utf8(candidate), lease));
        const outcome = readCampaign(key, lease, reply);
        if (outcome.type === 'held') return outcome;
        yield { type: 'wait', ahead: outcome.holder, revision: reply.revision };
      }
    },
  };
}

/**
 * An election of a few candidates, such as the masters. They do not queue, so a candidate that has died cannot delay
 * the others, and only the leader has a lease to renew.
 */
export function raceContest(key: string, candidate: string): Contest {
  return {
    title: `leadership of ${key}`,
    value: candidate,
    *enter(lease) {
      const reply = yield* transact(campaign(key, utf8(candidate), lease));
      const outcome = readCampaign(key, lease, reply);
      return outcome.type === 'held' ? outcome : { type: 'occupied', ahead: outcome.holder, revision: reply.revision };
    },
  };
}

/** Returns the key that has the name of an election's leader. */
export function electionKey(name: string): string {
  return keyOf(`election/${name}`);
}

/** A name is text, which etcd clients send as UTF-8, whereas a key has one character for each byte. */
function keyOf(text: string): string {
  return binaryText(utf8(text));
}

/** Returns the query that tells whether a key exists, and with which lease. */
export function keyQuery(key: string): RangeQuery {
  return rangeQuery(singleKey(key), { keysOnly: true });
}

/** Returns false if the contender's own key is gone. */
function* waitUntilFirst(queue: string, own: Fence): Steps<boolean> {
  for (let known = own.createRevision; ;) {
    const local = yield* read(lookAhead(queue, own, true));
    const { keyValues, revision } = local.revision >= known ? local : yield* read(lookAhead(queue, own, false));
    const outcome = readAhead(own, keyValues);
    if (outcome.type !== 'waiting') return outcome.type === 'first';
    known = (yield { type: 'wait', ahead: outcome.ahead, revision }) as Revision;
  }
}

function transact(transaction: Transaction): Steps<Extract<StoreReply, { type: 'transaction' }>> {
  return send({ type: 'transaction', transaction }, 'transaction');
}

function read(request: StoreRequest): Steps<Extract<StoreReply, { type: 'range' }>> {
  return send(request, 'range');
}

function* send<Type extends StoreReply['type']>(
  request: StoreRequest,
  expected: Type,
): Steps<Extract<StoreReply, { type: Type }>> {
  const reply = (yield { type: 'request', request }) as Extract<StoreReply, { type: Type }>;
  assert(reply.type === expected, 'a reply has the type of its request', { expected, actual: reply.type });
  return reply;
}
