/**
 * Locks and leader elections for programs: Promises around the `Contender` that actors use, too. A holder that is
 * paused can lose its lease without noticing, so it should write through its handle, whose writes the store
 * refuses after the lease has ended. Jepsen's report on etcd 3.4.3 shows how locks fail without this.
 */
import {
  AsyncSubject,
  filter,
  firstValueFrom,
  fromEvent,
  map,
  merge,
  mergeMap,
  NEVER,
  type Observable,
  ReplaySubject,
  Subject,
  take,
  takeUntil,
  takeWhile,
  throwError,
  timer,
} from 'rxjs';
import { utf8Text } from '../../base/bytes.ts';
import { majorityAdvice, timedOutText } from '../../base/wait-messages.ts';
import type { ValueChange } from '../../store/client/key-updates.ts';
import { putTransaction, type StoreClient, type StoreReplyOf } from '../../store/client/store-client.ts';
import {
  lockLost,
  StoreRequestError,
  storeCancelled,
  throwIfPermanent,
} from '../../store/client/store-request-error.ts';
import { Contender, type HoldEvent } from '../../store/coordination/contender.ts';
import { type Contest, electionKey } from '../../store/coordination/contest.ts';
import type { ContenderContext } from '../../store/coordination/hedged-requests.ts';
import type { KeyValue, Revision } from '../../store/mvcc/key-value.ts';
import type { Transaction } from '../../store/mvcc/transaction.ts';
import type { Fence } from '../../store/replica/recipes/election.ts';
import type { RoleLeader } from '../events.ts';
import { electionKeys } from '../topology/names.ts';
import { contenderContext } from './contender-context.ts';
import type { ProgramClient } from './program-client.ts';
import { valueOf$ } from './wait-for-keys.ts';
import { WaitTimeoutError } from './wait-timeout-error.ts';

/** The handle of a lock or leadership that you hold. Its writes are fenced, so they fail once it is lost. */
export interface LockHandle extends AsyncDisposable {
  /** The fencing token: the lock or leadership is held as long as its key has this create revision. */
  readonly fence: Fence;
  /**
   * Emits once when the lock or leadership is lost, including to late subscribers, and completes. Unless your program
   * is paused or a clock is skewed, it emits before another client can take over. After `release`, it only completes.
   */
  readonly lost$: Observable<void>;
  /** Aborted when `lost$` emits, and by `release`. The reason is a StoreRequestError with the code `lockLost`. */
  readonly signal: AbortSignal;
  /** Emits after each renewal for how many milliseconds nobody else can take over. @internal */
  readonly validMs$: Observable<number>;
  /**
   * Writes a key of the store and returns the revision. If the lock or leadership is lost, writes nothing and rejects
   * with the code `lockLost`.
   */
  put(key: string, value: string | Uint8Array): Promise<Revision>;
  /**
   * Changes the value of a key as `cluster.store.update` does. If the lock or leadership is lost, writes nothing and
   * rejects with the code `lockLost`.
   */
  update(key: string, change: ValueChange): Promise<KeyValue>;
  /**
   * Runs a transaction as `cluster.store.transaction` does. If the lock or leadership is lost, does nothing and rejects
   * with the code `lockLost`.
   */
  transaction(transaction: Partial<Transaction>): Promise<StoreReplyOf<'transaction'>>;
  /**
   * Releases the lock or leadership. Rejects with StoreRequestError if the store does not confirm the release within 15
   * s; the lease then expires on its own.
   */
  release(): Promise<void>;
}

export interface CoordinationOptions {
  /** The lease TTL: how long an unresponsive holder keeps the lock or leadership. At least 1. Default: 5. */
  readonly ttlSeconds?: number;
  /** Stops waiting when the signal is aborted. The call then rejects with the reason of the signal. */
  readonly signal?: AbortSignal;
  /** Stops waiting after this time, with WaitTimeoutError. Default: no limit; 30 s for `tryLock`. */
  readonly timeoutMs?: number;
}

const ttlSecondsDefault = 5;
const releaseTimeoutMs = 15_000;
export const tryLockTimeoutMs = 30_000;

/** Resolves with the lock or leadership, or with null if it is taken and the contest does not wait. */
export async function acquire(
  client: ProgramClient,
  contest: Contest,
  options: CoordinationOptions = {},
): Promise<LockHandle | null> {
  options.signal?.throwIfAborted();
  return client.parts.fabric.drive(new ProgramHold(client, contest, options).acquired);
}

/**
 * Emits the leader of the election `name`, or null if there is none: now, and after each change. Completes when the
 * cluster stops.
 */
export function leaderOf$({ store, parts }: ProgramClient, name: string): Observable<string | null> {
  const read = (found: KeyValue | undefined): string | null => (found === undefined ? null : utf8Text(found.value));
  return valueOf$(store, parts.fabric, electionKey(name), read).pipe(takeUntil(parts.bridge.closed$));
}

/** Does the same as `leaderOf$` for an election of the masters. A holder that moves to another lease is no change. */
export function roleLeader$(
  { store, parts }: ProgramClient,
  role: keyof typeof electionKeys,
): Observable<RoleLeader | null> {
  const key = electionKeys[role];
  const read = (found: KeyValue | undefined): RoleLeader | null =>
    found === undefined
      ? null
      : { leader: utf8Text(found.value), fence: { key, createRevision: found.createRevision } };
  const isSame = (last: RoleLeader | null, next: RoleLeader | null): boolean =>
    last?.fence.createRevision === next?.fence.createRevision;
  return valueOf$(store, parts.fabric, key, read, isSame).pipe(takeUntil(parts.bridge.closed$));
}

class ProgramHold {
  readonly acquired: Promise<LockHandle | null>;
  readonly #client: ProgramClient;
  readonly #title: string;
  readonly #context: ContenderContext;
  readonly #contender: Contender;
  readonly #lost$ = new AsyncSubject<void>();
  readonly #validMs$ = new ReplaySubject<number>(1);
  /** `#won$` emits when the program holds the lock, and `#over$` when it no longer does. */
  readonly #won$ = new Subject<void>();
  readonly #over$ = new Subject<void>();
  /** Made when the program first reads `signal`, because most never do, and an abort costs as much as a request. */
  #ending: AbortController | undefined;
  #endReason: string | null = null;
  #held: LockHandle | null = null;
  #isLost = false;

  constructor(client: ProgramClient, contest: Contest, options: CoordinationOptions) {
    const { ttlSeconds = ttlSecondsDefault } = options;
    this.#client = client;
    this.#title = contest.title;
    this.#context = contenderContext(client);
    const replicas = client.store.refreshReplicas();
    const settings = {
      ttlSeconds,
      isTtlFixed: true,
      replicas,
      spare: client.spareLease,
      checkFailure: throwIfPermanent,
    };
    this.#contender = new Contender(contest, settings, this.#context);
    this.acquired = new Promise((resolve, reject) => {
      merge(this.#stopped$(`the ${this.#title}`), this.#givenUp$(options), this.#events$())
        .pipe(
          takeWhile(({ type }) => type === 'held', true),
          takeUntil(this.#over$),
        )
        .subscribe({
          next: (event) => resolve(this.#take(event)),
          error: (error: unknown) => {
            if (this.#held !== null) return this.#end('the cluster has been stopped', true);
            this.#leave();
            reject(error);
          },
        });
    });
  }

  /** A waiter whose lease has expired begins again with a new one. */
  #events$(): Observable<Exclude<HoldEvent, { type: 'waiting' }>> {
    return this.#client.joins.admit$(this.#contender.compete$()).pipe(
      filter((event) => event.type !== 'waiting'),
      filter(({ type }) => type !== 'lost' || this.#held !== null),
    );
  }

  #take(event: Exclude<HoldEvent, { type: 'waiting' }>): LockHandle | null {
    if (event.type === 'taken') this.#leave();
    // The lease is left to expire, which gives the holder a little time to end its work.
    else if (event.type === 'lost') this.#end(event.reason, true);
    else {
      if (this.#held === null) this.#client.noteHold(this.#title, true);
      this.#held ??= this.#handle(event.fence);
      this.#won$.next();
      this.#validMs$.next(event.validMs);
    }
    return this.#held;
  }

  /** Fails when the wait is aborted or has timed out. */
  #givenUp$({ signal, timeoutMs = Infinity }: CoordinationOptions): Observable<never> {
    const aborted$ = signal === undefined ? NEVER : fromEvent(signal, 'abort').pipe(map(() => signal.reason));
    const why = 'another client holds it, or the store is unavailable';
    const late$ = (timeoutMs === Infinity ? NEVER : timer(timeoutMs, this.#context.scheduler)).pipe(
      map(() => new WaitTimeoutError(`the ${this.#title}`, timeoutMs, undefined, why)),
    );
    return merge(aborted$, late$).pipe(
      takeUntil(this.#won$),
      mergeMap((error: unknown) => throwError(() => error)),
    );
  }

  #stopped$(what: string): Observable<never> {
    return this.#client.parts.bridge.closed$.pipe(mergeMap(() => throwError(() => storeCancelled(what))));
  }

  /** Leaves the queue in the background. If that fails, the lease expires. */
  #leave(): void {
    this.#release$().subscribe({ error: () => {} });
  }

  #release$(): Observable<boolean> {
    const what = `the store to release the ${this.#title}`;
    return merge(this.#stopped$(what), this.#contender.release$(releaseTimeoutMs)).pipe(take(1));
  }

  async #release(): Promise<void> {
    this.#end('it was released', false);
    if (await this.#client.parts.fabric.drive(firstValueFrom(this.#release$()))) return;
    const why = `it is released when its lease expires. ${majorityAdvice}`;
    const message = timedOutText(releaseTimeoutMs, `the store to release the ${this.#title}`, why);
    throw new StoreRequestError({ code: 'timeout', definite: false, message });
  }

  #end(reason: string, isLost: boolean): void {
    if (this.#endReason !== null) return;
    this.#endReason = reason;
    this.#isLost = isLost;
    this.#client.noteHold(this.#title, false);
    this.#over$.next();
    this.#ending?.abort(lockLost(this.#title, reason));
    if (isLost) this.#lost$.next();
    this.#lost$.complete();
    this.#validMs$.complete();
  }

  #signal(): AbortSignal {
    if (this.#ending !== undefined) return this.#ending.signal;
    this.#ending = new AbortController();
    if (this.#endReason !== null) this.#ending.abort(lockLost(this.#title, this.#endReason));
    return this.#ending.signal;
  }

  /** `write` resolves with null if the fence has refused it. */
  async #fenced<Reply>(write: (store: StoreClient) => Promise<Reply | null>): Promise<Reply> {
    if (!this.#isLost) {
      const reply = await write(this.#client.store);
      if (reply !== null) return reply;
      this.#end('the store has refused a write', true);
    }
    throw lockLost(this.#title);
  }

  #handle(fence: Fence): LockHandle {
    const release = (): Promise<void> => this.#release();
    const signal = (): AbortSignal => this.#signal();
    const transaction: LockHandle['transaction'] = (wanted) =>
      this.#fenced((store) => store.fencedTransaction(fence, wanted));
    return {
      fence,
      lost$: this.#client.parts.fabric.observable(this.#lost$),
      get signal() {
        return signal();
      },
      validMs$: this.#validMs$,
      put: async (key, value) => (await transaction(putTransaction(key, value))).revision,
      update: (key, change) => this.#fenced((store) => store.fencedUpdate(fence, key, change)),
      transaction,
      release,
      [Symbol.asyncDispose]: release,
    };
  }
}
