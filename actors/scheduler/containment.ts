/**
 * Confines an exception in the scheduler to the pod or node that caused it. A change of an informer that throws is
 * applied again with backoff, until it succeeds or the object changes again.
 */
import { ignoreElements, merge, type Observable, Subject, tap } from 'rxjs';
import { type KubeObject, uidOf } from '../../src/kubernetes/api/object-meta.ts';
import { Alarm } from '../../src/kubernetes/informers/alarm.ts';
import { WorkQueue } from '../../src/kubernetes/informers/work-queue.ts';
import type { StreamContext } from '../../src/runtime/actor/actor.ts';

type Kind = 'Pod' | 'Node';

export interface Thrown {
  /** With its kind. */
  readonly object: KubeObject;
  readonly error: unknown;
}

export class Containment {
  readonly #now: StreamContext['now'];
  readonly #backoff: WorkQueue;
  readonly #alarm: Alarm;
  /** By the uid of the object. */
  readonly #retries = new Map<string, () => void>();
  readonly #thrown$ = new Subject<Thrown>();

  constructor({ now, random, scheduler }: StreamContext) {
    this.#now = now;
    this.#backoff = new WorkQueue(random.fork('retries'));
    this.#alarm = new Alarm(scheduler);
  }

  /** Emits the exceptions to report. Changes are retried while there is a subscription. */
  get thrown$(): Observable<Thrown> {
    const retried$ = this.#alarm.rings$.pipe(tap(() => this.#retryDue()));
    return merge(this.#thrown$, retried$.pipe(ignoreElements()));
  }

  /** Reports an exception whose work the caller retries itself. */
  report(kind: Kind, object: KubeObject, error: unknown): void {
    this.#thrown$.next({ object: { ...object, apiVersion: 'v1', kind }, error });
  }

  /** Applies a change of `object`. */
  apply(kind: Kind, object: KubeObject, change: () => void): void {
    const uid = uidOf(object);
    try {
      change();
      if (this.#retries.delete(uid)) this.#backoff.forget(uid);
    } catch (error) {
      this.#retries.set(uid, () => this.apply(kind, object, change));
      this.#backoff.addAfterFailure(uid, this.#now().monotonicMs);
      this.#alarm.set(this.#backoff.nextAtMs());
      this.report(kind, object, error);
    }
  }

  #retryDue(): void {
    this.#backoff.advance(this.#now().monotonicMs);
    for (let uid = this.#backoff.take(); uid !== undefined; uid = this.#backoff.take()) {
      this.#retries.get(uid)?.();
      this.#backoff.done(uid);
    }
    this.#alarm.set(this.#backoff.nextAtMs());
  }
}
