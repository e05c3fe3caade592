/**
 * The work queue of one controller. It wraps a `WorkQueue`, as in client-go, and adds three things: a key waits until
 * the caches show the last writes for it (revision-barrier.ts), a key whose reconcile reads many objects is
 * rate-limited, and the changes that caused each reconcile are recorded for traces.
 *
 * A key is due when all its delays are over. A few keys are processed at the same time, but never the same key twice.
 */
import { ignoreElements, merge, type Observable, Subject, tap } from 'rxjs';
import type { MonotonicMs } from '../../base/brand.ts';
import { Alarm } from '../../kubernetes/informers/alarm.ts';
import { WorkQueue } from '../../kubernetes/informers/work-queue.ts';
import type { WriteCause } from '../../kubernetes/protocol/apiserver.ts';
import type { StreamContext } from '../../runtime/actor/actor.ts';
import { pacedObjectsMin, paceMsPerObject, usualWorkers } from '../controllers/limits.ts';
import { Triggers } from '../controllers/triggers.ts';
import type { ControllerCaches } from './caches.ts';
import { type Requirement, RevisionBarrier } from './revision-barrier.ts';

/** A key that has to be reconciled again after some time. */
export interface Requeue {
  readonly afterMs: number;
  readonly because: WriteCause;
}

export class KeyQueue {
  readonly #caches: ControllerCaches;
  readonly #now: StreamContext['now'];
  readonly #queue: WorkQueue;
  readonly #barrier: RevisionBarrier;
  readonly #triggers = new Triggers();
  readonly #alarm: Alarm;
  readonly #dueKeys$ = new Subject<string>();
  readonly #workers: number;
  /** The time before which a key with much to read is not due again. */
  readonly #pacedUntil = new Map<string, number>();
  #isDispatching = false;
  /** While a cache has no list, the alarm for the delayed keys is not set. */
  #awaitsCaches = false;

  constructor(caches: ControllerCaches, { random, scheduler, now }: StreamContext, workers: number = usualWorkers) {
    this.#workers = workers;
    this.#caches = caches;
    this.#now = now;
    this.#queue = new WorkQueue(random.fork('queue'));
    this.#barrier = new RevisionBarrier((resource) => caches.of(resource));
    this.#alarm = new Alarm(scheduler);
  }

  /**
   * Emits a key when it is due and a worker is free. The subscriber must call `succeeded` or `failed` after its work.
   */
  get dueKeys$(): Observable<string> {
    const delaysEnd$ = this.#alarm.rings$.pipe(tap(() => this.#dispatch()));
    return merge(this.#dueKeys$, delaysEnd$.pipe(ignoreElements()));
  }

  /** Adds the keys that a change concerns. */
  add(keys: readonly string[], revision: number): void {
    for (const key of keys) {
      this.#triggers.note(key, revision);
      this.#queue.add(key);
    }
  }

  /** Returns the changes for which a due key is reconciled. */
  causeOf(key: string): WriteCause {
    return this.#triggers.take(key);
  }

  /**
   * Notes how many objects the current reconcile of a key has read. The more it has read, the later the next one can
   * start.
   */
  pace(key: string, objects: number): void {
    if (objects < pacedObjectsMin) this.#pacedUntil.delete(key);
    else this.#pacedUntil.set(key, this.#now().monotonicMs + objects * paceMsPerObject);
  }

  /** Emits the keys that have become due. Must be called when the caches have changed. */
  dispatchDueKeys(): void {
    // Most events of a watch are bookmarks, which arrive when no key waits.
    if (this.#queue.length > 0 || this.#barrier.isHolding || this.#awaitsCaches) this.#dispatch();
  }

  #dispatch(): void {
    // If a key is finished within the step that started it, the running loop continues with the next key.
    if (this.#isDispatching) return;
    this.#isDispatching = true;
    for (const key of this.#take()) this.#dueKeys$.next(key);
    this.#isDispatching = false;
  }

  /** Ends the work on a key. `requirements`: the changes that the caches must show before the key is due again. */
  succeeded(key: string, requirements: readonly Requirement[], again?: Requeue): void {
    this.#queue.forget(key);
    if (again !== undefined) {
      this.#triggers.waits(key, again.because);
      this.#queue.addAfter(key, again.afterMs, this.#now().monotonicMs);
    }
    this.#finishKey(key, requirements);
  }

  /**
   * Ends the work on a key that has failed. The key returns after a back-off. Returns the number of failures in a row.
   */
  failed(key: string, requirements: readonly Requirement[], because: WriteCause, message: string | null): number {
    this.#triggers.failed(key, because, message);
    this.#queue.addAfterFailure(key, this.#now().monotonicMs);
    const failures = this.#queue.failuresOf(key);
    this.#finishKey(key, requirements);
    return failures;
  }

  #finishKey(key: string, requirements: readonly Requirement[]): void {
    this.#barrier.hold(key, requirements, this.#now().monotonicMs);
    this.#queue.done(key);
    this.#dispatch();
  }

  *#take(): Generator<string> {
    this.#awaitsCaches = !this.#caches.haveSynced;
    if (this.#awaitsCaches) return;
    const nowMs = this.#now().monotonicMs;
    this.#queue.advance(nowMs);
    for (const key of this.#barrier.released(nowMs)) this.#queue.add(key);
    while (this.#queue.processing < this.#workers) {
      const key = this.#queue.take();
      if (key === undefined) break;
      const earlyMs = Math.floor((this.#pacedUntil.get(key) ?? nowMs) - nowMs);
      if (earlyMs > 0) this.#queue.addAfter(key, earlyMs, nowMs);
      if (earlyMs > 0 || this.#barrier.mustWait(key, nowMs)) this.#queue.done(key);
      else yield key;
    }
    this.#alarm.set(earliest(this.#queue.nextAtMs(), this.#barrier.nextAtMs()));
  }
}

function earliest(left: MonotonicMs | undefined, right: MonotonicMs | undefined): MonotonicMs | undefined {
  if (left === undefined || right === undefined) return left ?? right;
  return left < right ? left : right;
}
