/**
 * The client of the replicated store for programs and their actors: keys, transactions, watches and leases. It sends
 * requests to any replica that responds. A write is retried only if it certainly had no effect. Otherwise the caller
 * has to decide (StoreRequestError.definite).
 */

import {
  concatMap,
  defer,
  EMPTY,
  from,
  ignoreElements,
  merge,
  type Observable,
  of,
  switchMap,
  take,
  takeUntil,
  tap,
  throwError,
} from 'rxjs';
import { argumentProblem, callback, text } from '../../base/argument-checks.ts';
import { assert, must } from '../../base/assert.ts';
import { backoffMs } from '../../base/backoff.ts';
import { utf8, utf8Text } from '../../base/bytes.ts';
import { FailoverList } from '../../base/failover-list.ts';
import { outageAdvice, timedOutText } from '../../base/wait-messages.ts';
import type { AskOutcome } from '../../runtime/actor/flow.ts';
import { actorAt } from '../../runtime/actor/protocol.ts';
import { traced } from '../../runtime/spawned/call-sites.ts';
import { checkCalls } from '../../runtime/spawned/checked-calls.ts';
import { Deadline } from '../../waiting/deadline.ts';
import { retry } from '../../waiting/retry.ts';
import type { Event } from '../mvcc/event.ts';
import { type KeyRange, prefixRange, singleKey } from '../mvcc/key-range.ts';
import { type KeyValue, type LeaseId, noLease, noRevision, type Revision } from '../mvcc/key-value.ts';
import { putOperation, rangeQuery, type Transaction } from '../mvcc/transaction.ts';
import type { StoreRef, WatchItem } from '../protocol/store.ts';
import { type Fence, readWhileHeld, whileHeld } from '../replica/recipes/election.ts';
import { requestProblem, watchProblem } from '../replica/request-shape.ts';
import { definiteError } from '../replica/store-error.ts';
import type { StoreReply, StoreRequest } from '../replica/store-request.ts';
import { KeyUpdates, type ValueChange } from './key-updates.ts';
import { makesEvents, RequestWindow } from './request-window.ts';
import { storeCalls } from './store-calls.ts';
import type { StoreClock, StoreConnection } from './store-connection.ts';
import { invalidRequest, isTransient, StoreRequestError, storeCancelled } from './store-request-error.ts';
import { resumingWatch, type WatchSources } from './store-watch.ts';
import { WatchStarts } from './watch-starts.ts';

export interface StoreRequestOptions {
  /** The timeout of the whole request, including retries. Default: 5 s. */
  readonly timeoutMs?: number;
  /** The path of the replica to send the request to. Default: the replica that replied last. */
  readonly replica?: string;
}

/** The reply of a given type. */
export type StoreReplyOf<Type extends StoreReply['type']> = Extract<StoreReply, { type: Type }>;

const requestTimeoutMs = 5_000;
/** After this silence, which is longer than an election, the next replica is used. A read waits longer each time. */
const attemptTimeoutMs = 2_000;
const retryDelayMs = 10;

export class StoreClient {
  readonly #connection: StoreConnection;
  readonly #clock: StoreClock;
  readonly #running: () => readonly StoreRef[];
  readonly #fullDisks: (() => readonly string[]) | undefined;
  readonly #updates: KeyUpdates;
  readonly #watchStarts: WatchStarts;
  readonly #window: RequestWindow;
  readonly #replicas = new FailoverList<StoreRef>([]);

  /**
   * `running` returns the replicas that run at the moment, which is never an empty list. `fullDisks` returns the
   * masters whose disks a fault has filled.
   */
  constructor(
    connection: StoreConnection,
    clock: StoreClock,
    running: () => readonly StoreRef[],
    fullDisks?: () => readonly string[],
  ) {
    this.#connection = connection;
    this.#clock = clock;
    this.#running = running;
    this.#fullDisks = fullDisks;
    this.#updates = new KeyUpdates(clock);
    this.#watchStarts = new WatchStarts(connection, clock, running);
    this.#window = new RequestWindow(clock);
  }

  /** Begins with the same replica as `former`, so that equal calls have equal effects. @internal */
  restoreFrom(former: StoreClient): void {
    this.#replicas.follow(former.#replicas);
  }

  /** Returns the replicas that run, for requests that choose among them together with this client. @internal */
  refreshReplicas(): FailoverList<StoreRef> {
    this.#replicas.replace(this.#running());
    return this.#replicas;
  }

  /** @internal */
  prefer(replica: StoreRef): void {
    if (this.#running().includes(replica)) this.#replicas.replace([replica]);
  }

  /**
   * Reads one key. Resolves with undefined if it does not exist. The read is linearizable.
   * @example const found = await cluster.store.get('lamp');
   */
  async get(key: string, options?: StoreRequestOptions): Promise<KeyValue | undefined> {
    const { keyValues } = await this.range(singleKey(key), options);
    return keyValues[0];
  }

  /**
   * Reads a range, or all keys with a prefix, in ascending order and at one revision. The read is linearizable. It
   * rejects with the code `replyTooLarge` if the keys and values have more than 64 MiB.
   * @example await cluster.store.range('seat/');
   */
  range(range: KeyRange | string, options?: StoreRequestOptions): Promise<StoreReplyOf<'range'>> {
    return this.request({ type: 'range', query: rangeQuery(rangeOf(range)), serializable: false }, 'range', options);
  }

  /**
   * Writes one key and resolves with the revision of the write. If the value depends on the current one, use `update`.
   * @example await cluster.store.put('lamp', 'bright');
   */
  async put(
    key: string,
    value: string | Uint8Array,
    { lease, ...options }: StoreRequestOptions & { lease?: LeaseId } = {},
  ): Promise<Revision> {
    return (await this.transaction(putTransaction(key, value, lease), options)).revision;
  }

  /**
   * Changes the value of one key atomically, and resolves with the key as it was written. It reads the key, calls
   * `change`, and writes the result only if the key has not changed since the read. After a conflict it starts again,
   * until the timeout. The change is applied at most once: if the error is not `definite`, it may have been applied, or
   * may still be, but only to the state that `change` saw. The key keeps its lease. Concurrent calls of one client
   * for the same key are queued. Unless you set `timeoutMs`, waiting in a queue that moves does not count.
   * @example await cluster.store.update('visits', (found) => String(found ? Number(textOf(found)) + 1 : 1));
   */
  async update(key: string, change: ValueChange, options: StoreRequestOptions = {}): Promise<KeyValue> {
    const written = await this.#updates.run({
      key,
      change,
      timeoutMs: options.timeoutMs ?? requestTimeoutMs,
      isTimeoutFixed: options.timeoutMs !== undefined,
      replica: options.replica,
      read: (timeoutMs) => this.get(key, { ...options, timeoutMs }),
      write: (transaction, timeoutMs) => this.transaction(transaction, { ...options, timeoutMs }),
    });
    return must(written, 'only a fence refuses an update');
  }

  /**
   * Deletes one key. Resolves with false if it did not exist.
   * @example const hasExisted = await cluster.store.delete('lamp');
   */
  async delete(key: string, options?: StoreRequestOptions): Promise<boolean> {
    const operation = { type: 'deleteRange', range: singleKey(key), previous: false } as const;
    const { results } = await this.transaction({ compares: [], success: [operation] }, options);
    return results[0]?.type === 'deleteRange' && results[0].deleted > 0;
  }

  /**
   * Runs an etcd-style transaction atomically: `success` if all compares hold, and the optional `failure` otherwise.
   * @example await cluster.store.transaction({ compares: [isAbsent('seat')], success: [putKey('seat', 'ann')] });
   */
  transaction(
    transaction: Omit<Transaction, 'failure'> & Partial<Pick<Transaction, 'failure'>>,
    options?: StoreRequestOptions,
  ): Promise<StoreReplyOf<'transaction'>> {
    const { compares, success, failure = [] } = transaction;
    return this.request({ type: 'transaction', transaction: { compares, success, failure } }, 'transaction', options);
  }

  /**
   * Grants a lease with this TTL and resolves with its ID.
   * @example await cluster.store.put('alive', 'ann', { lease: await cluster.store.grantLease(5) });
   */
  async grantLease(ttlSeconds: number, options?: StoreRequestOptions): Promise<LeaseId> {
    const request: StoreRequest = { type: 'leaseGrant', id: noLease, ttlSeconds };
    return (await this.request(request, 'leaseGranted', options)).id;
  }

  /**
   * Revokes a lease, which deletes the keys that are attached to it.
   * @example await cluster.store.revokeLease(await cluster.store.grantLease(5));
   */
  async revokeLease(id: LeaseId, options?: StoreRequestOptions): Promise<void> {
    await this.request({ type: 'leaseRevoke', id }, 'leaseRevoked', options);
  }

  /**
   * Renews a lease once, like a single etcd keep-alive.
   * @example await cluster.store.keepLease(await cluster.store.grantLease(5));
   */
  async keepLease(id: LeaseId, options?: StoreRequestOptions): Promise<void> {
    await this.request({ type: 'leaseKeepAlive', id }, 'leaseKept', options);
  }

  /**
   * Resolves with the current revision. It is not lower than the revision of any write that was acknowledged before the
   * call.
   * @example const revision = await cluster.store.revision();
   */
  async revision(options?: StoreRequestOptions): Promise<Revision> {
    return (await this.request({ type: 'readRevision' }, 'revision', options)).revision;
  }

  /**
   * Watches a range, or all keys with a prefix. Emits the events from `fromRevision` on, in order and without gaps. It
   * resumes on another replica after a failover, and errors with the code `compacted` if the history that it needs has
   * been compacted. With the option `replica`, it errors with StreamEndedError when that replica dies.
   *
   * Without `fromRevision`, or with 0, it begins at the subscription: it emits no write that was acknowledged before,
   * and every write that this client makes afterwards. A write of another client is only missed if it reaches the store
   * before the watch does. To rule that out, pass `await store.revision() + 1`.
   * @example cluster.store.watch('seat/').subscribe(console.log);
   */
  watch(range: KeyRange | string, fromRevision = 0, options?: StoreRequestOptions): Observable<Event> {
    const watched = rangeOf(range);
    const given = { range: watched, startRevision: fromRevision as Revision, previous: true };
    const problem = watchProblem(given);
    if (problem !== null) return throwError(() => invalidRequest(problem));
    const itemsFrom = (startRevision: Revision): Observable<WatchItem> => {
      const request = { options: { ...given, startRevision }, progressMs: 0 };
      return options?.replica === undefined
        ? resumingWatch(request.options, this.#watchSources(watched), this.#clock)
        : this.#connection.stream(this.#target(options), { type: 'watch', request });
    };
    // A chosen replica can die before the start is known.
    const death$ = options?.replica === undefined ? EMPTY : defer(() => itemsFrom(noRevision)).pipe(ignoreElements());
    const start$ = fromRevision === 0 ? merge(this.#watchStarts.start$(), death$) : of(given.startRevision);
    const events$ = start$.pipe(take(1), switchMap(itemsFrom), concatMap(eventsOf));
    return this.#clock.observable(events$.pipe(takeUntil(this.#connection.closed$)));
  }

  /** Sends a raw store request. Resolves with the reply or rejects with StoreRequestError. */
  async request<Type extends StoreReply['type']>(
    request: StoreRequest,
    expected: Type,
    options: StoreRequestOptions = {},
  ): Promise<StoreReplyOf<Type>> {
    const problem = requestProblem(request);
    if (problem !== null) throw invalidRequest(problem);
    return (await this.#clock.drive(this.#sendInWindow(request, options))) as StoreReplyOf<typeof expected>;
  }

  /**
   * Runs a transaction only while a fence is valid, and resolves with null otherwise. No further attempt begins after
   * `isWanted` has returned false.
   * @internal
   */
  async fencedTransaction(
    fence: Fence,
    transaction: Partial<Transaction>,
    isWanted?: () => boolean,
    options: StoreRequestOptions = {},
  ): Promise<StoreReplyOf<'transaction'> | null> {
    const request = { type: 'transaction', transaction: whileHeld(fence, transaction) } as const;
    const problem = requestProblem(request);
    if (problem !== null) throw invalidRequest(problem);
    const sent = traced(() => this.#clock.drive(this.#sendInWindow(request, options, isWanted)));
    const reply = (await sent) as StoreReplyOf<'transaction'>;
    const result = readWhileHeld(reply);
    return result && { ...reply, ...result };
  }

  /** Runs `update` only while a fence is valid. See `fencedTransaction`. @internal */
  fencedUpdate(fence: Fence, key: string, change: ValueChange, isWanted?: () => boolean): Promise<KeyValue | null> {
    const problem = argumentProblem('key', text('a key'), key) ?? argumentProblem('change', callback, change);
    if (problem !== null) return Promise.reject(invalidRequest(`update: ${problem}`));
    return traced(() =>
      this.#updates.run({
        key,
        change,
        timeoutMs: requestTimeoutMs,
        isTimeoutFixed: false,
        read: (timeoutMs) => this.get(key, { timeoutMs }),
        write: (transaction, timeoutMs) => this.fencedTransaction(fence, transaction, isWanted, { timeoutMs }),
      }),
    );
  }

  #watchSources(range: KeyRange): WatchSources {
    const askAll = (request: StoreRequest): Observable<StoreReply> =>
      defer(() => merge(...this.#running().map((to) => this.#ask(to, request, attemptTimeoutMs)))).pipe(
        concatMap((outcome) => (outcome.type === 'reply' ? [outcome.reply] : [])),
      );
    return {
      open: (request) => {
        const to = this.#target(undefined);
        const items$ = this.#connection.stream(to, { type: 'watch', request });
        return { items$, avoid: () => this.#replicas.next(to) };
      },
      rangeCheck$: askAll({ type: 'range', query: rangeQuery(range, { countOnly: true }), serializable: true }).pipe(
        tap((reply) => {
          if (reply.type === 'failed' && reply.error.code === 'unsupported') throw new StoreRequestError(reply.error);
        }),
      ),
    };
  }

  #sendInWindow(given: StoreRequest, options: StoreRequestOptions, isWanted = () => true): Promise<StoreReply> {
    const deadline = new Deadline(this.#clock, options.timeoutMs ?? requestTimeoutMs);
    return this.#window.run(ofClient(given), deadline, (request) => this.#send(request, options, deadline, isWanted));
  }

  async #send(
    request: StoreRequest,
    options: StoreRequestOptions,
    deadline: Deadline,
    isWanted: () => boolean,
  ): Promise<StoreReply> {
    const { timeoutMs = requestTimeoutMs } = options;
    let silences = 0;
    const attempt = async (remainingMs: number): Promise<StoreReply> => {
      if (!isWanted()) throw storeCancelled(awaitedBy(request));
      const to = this.#target(options);
      const maxWaitMs = backoffMs(silences, attemptTimeoutMs, Infinity);
      const outcome = await this.#ask(to, request, isRead(request) ? Math.min(remainingMs, maxWaitMs) : remainingMs);
      if (outcome.type === 'reply' && outcome.reply.type !== 'failed') return outcome.reply;
      const error = errorOf(to, request, outcome);
      if (error.code === 'deadlineExceeded') silences += 1;
      // This client can use any replica, so it changes the replica sooner than an API server does
      // (src/control-plane/apiserver/objects/storage/replica-choice.ts).
      if (shouldTryOtherReplica(request, error)) this.#replicas.next(to);
      throw error;
    };
    const isRetryable = (error: unknown): boolean =>
      error instanceof StoreRequestError &&
      shouldTryOtherReplica(request, error) &&
      (error.definite || isRead(request));
    try {
      const started = makesEvents(request) ? this.#watchStarts.known(timeoutMs) : null;
      if (started !== null && !(await started))
        throw new StoreRequestError(definiteError('noLeader', 'no leader has confirmed the start of an earlier watch'));
      return await retry(deadline, attempt, { isRetryable, minMs: retryDelayMs });
    } catch (error) {
      if (!(error instanceof StoreRequestError)) throw error;
      if (error.code !== 'deadlineExceeded' && !isTransient(error.code)) throw error;
      const { code, definite } = error;
      const effect = definite || isRead(request) ? '' : ' The request may still take effect.';
      const why = `${error.message}.${effect} ${outageAdvice(this.#fullDisks?.())}`;
      const message = timedOutText(Math.min(timeoutMs, deadline.elapsedMs), awaitedBy(request), why);
      throw new StoreRequestError({ code, definite, message });
    }
  }

  async #ask(to: StoreRef, request: StoreRequest, timeoutMs: number): Promise<AskOutcome<StoreReply>> {
    const body = { type: 'request', request } as const;
    if (isRead(request) || timeoutMs <= attemptTimeoutMs) return this.#connection.ask(to, body, timeoutMs);
    // A write cannot be sent again, so it waits for its reply. Only the next requests go to another replica.
    const cancel = this.#clock.after(attemptTimeoutMs, () => this.#replicas.next(to));
    return this.#connection.ask(to, body, timeoutMs).finally(cancel);
  }

  #target(options: StoreRequestOptions | undefined): StoreRef {
    if (options?.replica !== undefined) return actorAt(options.replica);
    return must(this.#replicas.among(this.#running()), 'a replica can be asked');
  }
}

/** Decodes a value as UTF-8 text. */
export function textOf(keyValue: KeyValue): string {
  return utf8Text(keyValue.value);
}

export function putTransaction(key: string, value: string | Uint8Array, lease: LeaseId = noLease): Transaction {
  const bytes = typeof value === 'string' ? utf8(value) : value;
  return { compares: [], success: [putOperation(key, bytes, { lease })], failure: [] };
}

function rangeOf(range: KeyRange | string): KeyRange {
  return typeof range === 'string' ? prefixRange(range) : range;
}

/** Drops the fields with which the cluster's own components write to a full store. */
function ofClient(request: StoreRequest): StoreRequest {
  if (request.type === 'transaction') return { type: 'transaction', transaction: request.transaction };
  return request.type === 'leaseGrant'
    ? { type: 'leaseGrant', id: request.id, ttlSeconds: request.ttlSeconds }
    : request;
}

function errorOf(to: StoreRef, request: StoreRequest, outcome: AskOutcome<StoreReply>): StoreRequestError {
  if (outcome.type === 'reply') {
    assert(outcome.reply.type === 'failed', 'an error is made of a failure');
    return new StoreRequestError(outcome.reply.error);
  }
  const { code, definite } = outcome.failure;
  if (code === 'cancelled') return storeCancelled(awaitedBy(request));
  return new StoreRequestError({ code, definite, message: `${to} did not reply (${code})` });
}

/** Returns whether another replica may do better after this failure. */
function shouldTryOtherReplica(request: StoreRequest, { code, definite }: StoreRequestError): boolean {
  return (
    !['cancelled', 'compacted', 'replyTooLarge'].includes(code) && (isTransient(code) || !definite || isRead(request))
  );
}

/** Returns the phrase that follows "waiting for" in a timeout message. */
function awaitedBy(request: StoreRequest): string {
  if (request.type === 'leaseKeepAlive') return 'the store to renew a lease';
  return isRead(request) ? 'the store to serve a read' : 'the store to commit a write';
}

function isRead(request: StoreRequest): boolean {
  return (
    request.type === 'range' ||
    request.type === 'readRevision' ||
    request.type === 'status' ||
    request.type === 'leaseList'
  );
}

function eventsOf(item: WatchItem): Observable<Event> {
  if (item.type === 'compacted')
    throw new StoreRequestError({ code: 'compacted', definite: true, message: `compacted at ${item.compactRevision}` });
  return from(item.type === 'events' ? item.events : []);
}

checkCalls(StoreClient, invalidRequest, storeCalls);
