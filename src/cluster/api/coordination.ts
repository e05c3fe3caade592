/**
 * Locks and leader elections for user code, based on leases of the store. A holder can lose its lease without noticing
 * in time. Therefore write with the `put` and `transaction` of the lock or leadership: the store refuses these writes
 * after the lease has ended. Jepsen's report on etcd 3.4.3 shows how locks fail without this.
 *
 * Each step can be repeated without harm. So a wait continues at another replica if one dies or is cut off.
 */
import { type Observable, Subject } from 'rxjs';
import { utf8, utf8Text } from '../../base/bytes.ts';
import type { LeaseId, Revision } from '../../store/mvcc/key-value.ts';
import { putOperation, type Transaction } from '../../store/mvcc/transaction.ts';
import { campaign, type Fence, heldCompare, readCampaign, resign } from '../../store/replica/recipes/election.ts';
import { enqueue, enqueueIfFree, readQueue, release } from '../../store/replica/recipes/lock.ts';
import type { Fabric } from '../fabric/fabric.ts';
import { type StoreClient, type StoreReplyOf, StoreRequestError } from './store-client.ts';
import { abortable, patiently, untilChanged, valueOf$ } from './wait-for-keys.ts';

export interface Held extends AsyncDisposable {
  /** The condition that the lock or leadership is still held: its key has this create revision. */
  readonly fence: Fence;
  /**
   * Emits once when the lease is lost, and completes. After that, another client can get the lock or the leadership.
   */
  readonly lost$: Observable<void>;
  /**
   * Writes a key of the store and returns the revision. If the lock or leadership is lost, writes nothing and rejects
   * with the code `lockLost`.
   */
  put(key: string, value: string | Uint8Array): Promise<Revision>;
  /**
   * Runs a transaction as `cluster.store.transaction` does. If the lock or leadership is lost, does nothing and rejects
   * with the code `lockLost`.
   */
  transaction(transaction: Partial<Transaction>): Promise<StoreReplyOf<'transaction'>>;
  release(): Promise<void>;
}

export interface CoordinationOptions {
  /** How long the lock or leadership stays with a holder that no longer responds. At least 1. */
  readonly ttlSeconds?: number;
  /** Stops waiting when the signal is aborted. The call then rejects with the reason of the signal. */
  readonly signal?: AbortSignal;
}

const ttlSecondsDefault = 5;
/** How long a release is tried at other replicas. */
const releaseTimeoutMs = 15_000;

/** The lock or election that candidates compete for. Each transaction must be safe to run twice. */
interface Contest {
  readonly enter: (lease: LeaseId) => Transaction;
  /** `waiting` is the key whose deletion the candidate has to wait for. */
  readonly read: (
    lease: LeaseId,
    result: StoreReplyOf<'transaction'>,
  ) => { readonly type: 'held'; readonly fence: Fence } | { readonly type: 'waiting'; readonly key: string };
  readonly leave: (lease: LeaseId, fence: Fence) => Transaction;
}

/** Waits for the fair lock `name`. The lock is held until it is released or its lease is lost. */
export function acquireLock(
  store: StoreClient,
  fabric: Fabric,
  name: string,
  options: CoordinationOptions = {},
): Promise<Held> {
  return win(store, fabric, lockContest(name, enqueue), options);
}

/** Takes the lock `name` if no client holds it or waits for it. Otherwise resolves with null. */
export async function tryLock(
  store: StoreClient,
  fabric: Fabric,
  name: string,
  options: CoordinationOptions = {},
): Promise<Held | null> {
  const contest = lockContest(name, enqueueIfFree);
  const lease = await keptLease(store, fabric, options);
  const held = await endingWith(lease, () => compete(store, fabric, contest, lease, { ...options, waits: false }));
  if (held === null) await lease.end();
  return held;
}

/**
 * Joins the leader election `name` and resolves when this candidate is the leader. Other clients see the name
 * `candidate`.
 */
export function winElection(
  store: StoreClient,
  fabric: Fabric,
  name: string,
  candidate: string,
  options: CoordinationOptions = {},
): Promise<Held> {
  const key = electionKey(name);
  const contest: Contest = {
    enter: (lease) => campaign(key, utf8(candidate), lease),
    read: (lease, result) => {
      const outcome = readCampaign(key, lease, result);
      return outcome.type === 'held' ? outcome : { type: 'waiting', key };
    },
    leave: (_lease, fence) => resign(fence),
  };
  return win(store, fabric, contest, options);
}

/**
 * Emits the leader of the election `name`, or null if there is none: now, and after each change. Completes when the
 * cluster stops.
 */
export function leaderOf$(store: StoreClient, fabric: Fabric, name: string): Observable<string | null> {
  return valueOf$(store, fabric, electionKey(name), (value) => (value === null ? null : utf8Text(value)));
}

function electionKey(name: string): string {
  return `election/${name}`;
}

function lockContest(name: string, enter: (prefix: string, lease: LeaseId) => Transaction): Contest {
  const prefix = `lock/${name}`;
  return {
    enter: (lease) => enter(prefix, lease),
    read: (lease, { results }) => {
      const outcome = readQueue(prefix, lease, results);
      if (outcome.type === 'held') return outcome;
      return { type: 'waiting', key: outcome.type === 'waiting' ? outcome.behind.key : prefix };
    },
    leave: (lease) => release(prefix, lease),
  };
}

/**
 * Competes until it wins. If the lease expires before that, because no majority answered for a long time, begins again
 * with a new lease.
 */
async function win(store: StoreClient, fabric: Fabric, contest: Contest, options: CoordinationOptions): Promise<Held> {
  for (;;) {
    const lease = await keptLease(store, fabric, options);
    const held = await endingWith(lease, async () => {
      try {
        return await compete(store, fabric, contest, lease, { ...options, waits: true });
      } catch (error) {
        if (error instanceof StoreRequestError && error.code === 'leaseNotFound') return null;
        throw error;
      }
    });
    if (held !== null) return held;
    await lease.end();
  }
}

/** Resolves with null if another client holds the lock or leadership and `waits` is false. */
async function compete(
  store: StoreClient,
  fabric: Fabric,
  contest: Contest,
  lease: KeptLease,
  { signal, waits }: CoordinationOptions & { readonly waits: boolean },
): Promise<Held | null> {
  for (;;) {
    const result = await patiently(fabric, signal, () => store.transaction(contest.enter(lease.id)));
    const outcome = contest.read(lease.id, result);
    if (outcome.type === 'held')
      return held(store, fabric, lease, outcome.fence, contest.leave(lease.id, outcome.fence));
    if (!waits) return null;
    await abortable(signal, untilChanged(store, fabric, outcome.key, result.revision));
  }
}

/**
 * Ends the lease if `run` fails. A failed request may have written a key, and a renewed lease would keep that key
 * forever.
 */
async function endingWith<Result>(lease: KeptLease, run: () => Promise<Result>): Promise<Result> {
  try {
    return await run();
  } catch (error) {
    void lease.end();
    throw error;
  }
}

interface KeptLease {
  readonly id: LeaseId;
  readonly lost$: Observable<void>;
  end(): Promise<void>;
}

/** Grants a lease and renews it until the lease is ended or lost. */
async function keptLease(
  store: StoreClient,
  fabric: Fabric,
  { ttlSeconds = ttlSecondsDefault, signal }: CoordinationOptions,
): Promise<KeptLease> {
  const id = await patiently(fabric, signal, () => store.grantLease(ttlSeconds));
  const ttlMs = ttlSeconds * 1_000;
  const lost$ = new Subject<void>();
  let keptAtMs = fabric.monotonicMs();
  let isOver = false;
  const over = (): void => {
    if (isOver) return;
    isOver = true;
    cancel();
    lost$.next();
    lost$.complete();
  };
  const keep = async (): Promise<void> => {
    // An answer counts from the time of its request, also if it arrives after the next request was sent.
    cancel = fabric.after(ttlMs / 3, () => void keep());
    const askedAtMs = fabric.monotonicMs();
    try {
      await store.keepLease(id, { timeoutMs: ttlMs });
      keptAtMs = Math.max(keptAtMs, askedAtMs);
    } catch (error) {
      if (!(error instanceof StoreRequestError)) throw error;
      if (error.code === 'leaseNotFound' || fabric.monotonicMs() - keptAtMs >= ttlMs) over();
    }
  };
  let cancel = fabric.after(ttlMs / 3, () => void keep());
  const end = async (): Promise<void> => {
    isOver = true;
    cancel();
    lost$.complete();
    await store.revokeLease(id).catch(() => {});
  };
  return { id, lost$: fabric.observable(lost$), end };
}

function held(store: StoreClient, fabric: Fabric, lease: KeptLease, fence: Fence, giveUp: Transaction): Held {
  const transaction = async (wanted: Partial<Transaction>): Promise<StoreReplyOf<'transaction'>> => {
    const inner: Transaction = { compares: [], success: [], failure: [], ...wanted };
    const success = [{ type: 'transaction', transaction: inner }] as const;
    const reply = await store.transaction({ compares: [heldCompare(fence)], success, failure: [] });
    const [result] = reply.results;
    if (result?.type === 'transaction') return { ...reply, succeeded: result.succeeded, results: result.results };
    const message = `${fence.key} is not held any more: nothing was written`;
    throw new StoreRequestError({ code: 'lockLost', definite: true, message });
  };
  const releaseOnce = async (): Promise<void> => {
    // If this fails, the key is deleted later, when the lease expires.
    const endMs = fabric.monotonicMs() + releaseTimeoutMs;
    await patiently(fabric, undefined, () => store.transaction(giveUp), endMs).finally(() => lease.end());
  };
  return {
    fence,
    lost$: lease.lost$,
    put: async (key, value) => {
      const bytes = typeof value === 'string' ? utf8(value) : value;
      return (await transaction({ success: [putOperation(key, bytes)] })).revision;
    },
    transaction,
    release: releaseOnce,
    [Symbol.asyncDispose]: releaseOnce,
  };
}
