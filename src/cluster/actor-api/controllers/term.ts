/**
 * One term of a user's controller: the time for which a replica leads. It has the work loop of a built-in controller
 * (actors/controllers/controller.ts), with the user's async function in place of a plan. Each term has new caches,
 * which begin with a consistent list, so it sees what earlier leaders have written.
 */
import { EMPTY, finalize, from, map, merge, mergeMap, type Observable, of, timer } from 'rxjs';
import { ArgumentError, fields, number, optional, requireArgument } from '../../../base/argument-checks.ts';
import { timerDelayMs } from '../../../base/timer-limit.ts';
import { ControllerCaches } from '../../../control-plane/work-loop/caches.ts';
import { ChangeMapper, type MappingFailure, resyncKey } from '../../../control-plane/work-loop/change-mapper.ts';
import { KeyQueue } from '../../../control-plane/work-loop/key-queue.ts';
import type { Requirement } from '../../../control-plane/work-loop/revision-barrier.ts';
import { copyForPrograms } from '../../../kubernetes/api/json/json-for-programs.ts';
import type { KubernetesObject } from '../../../kubernetes/api/kubernetes-object.ts';
import {
  finalizersOf,
  hasFinalizer,
  isBeingDeleted,
  type KubeObject,
  nameOf,
  objectKey,
} from '../../../kubernetes/api/object-meta.ts';
import { isConflict, isNotFound } from '../../../kubernetes/api/status-errors.ts';
import type { WriteCause } from '../../../kubernetes/protocol/apiserver.ts';
import type { Effect } from '../../../runtime/actor/effect.ts';
import { describeError } from '../../../runtime/actor/thrown.ts';
import type { ActorContext } from '../../../runtime/spawned/define-actor.ts';
import type { StoreAccess } from '../../../store/client/store-access.ts';
import type { ControllerOptions, ReconcileContext } from './controller-types.ts';
import { ReconcileApi } from './reconcile-api.ts';
import { type Replica, TermClient } from './term-client.ts';
import { CacheView, type WatchedKinds } from './watched-kinds.ts';

export interface TermParts {
  readonly options: ControllerOptions;
  readonly replica: Replica;
  readonly kinds: WatchedKinds;
  readonly actor: ActorContext;
  readonly stored: StoreAccess;
}

type Outcome = { readonly requirements: readonly Requirement[] } & (
  | { readonly type: 'done'; readonly requeueAfterMs: number | undefined }
  | { readonly type: 'failed'; readonly error: unknown }
);

const requeue = fields({ requeueAfterMs: optional(number) });
const eventLengthMax = 1_000;

export class Term {
  readonly #parts: TermParts;
  readonly #caches: ControllerCaches;
  readonly #queue: KeyQueue;
  readonly #client: TermClient;
  readonly #shared: Omit<ReconcileContext, 'api' | 'cache'>;

  constructor(parts: TermParts, fence: ReconcileContext['fence']) {
    const { options, replica, kinds, actor, stored } = parts;
    this.#parts = parts;
    this.#caches = new ControllerCaches(kinds, replica.connection);
    this.#queue = new KeyQueue(this.#caches, replica.context, options.workers);
    this.#client = new TermClient(replica, kinds, this.#caches, fence);
    const store =
      fence === null
        ? stored.store
        : stored.fencedStore(fence, `leadership of ${options.name}`, () => this.#client.refused());
    const { name, args, log, nowMs, sleep, random } = actor;
    const { signal } = this.#client;
    this.#shared = { name, args, log, nowMs, sleep, random, actor: actor.actor, store, fence, signal };
  }

  /** Reconciles while there is a subscription, and emits log entries. */
  get effects$(): Observable<Effect> {
    const mapper = new ChangeMapper(this.#parts.kinds, this.#caches, this.#queue);
    const reconciled$ = this.#queue.dueKeys$.pipe(
      mergeMap((key) => (key === resyncKey ? this.#report(mapper.resync()) : this.#reconcile$(key))),
    );
    const changes$ = this.#caches.changes$.pipe(mergeMap((changes) => this.#report(mapper.map(changes))));
    return merge(reconciled$, changes$).pipe(finalize(() => this.#client.end()));
  }

  #reconcile$(key: string): Observable<Effect> {
    const { options, replica } = this.#parts;
    const because = this.#queue.causeOf(key);
    const object = this.#caches.byName[options.kind]?.get(key);
    if (object === undefined) {
      this.#queue.succeeded(key, []);
      return EMPTY;
    }
    return from(this.#attempt(object, because)).pipe(
      // The next key waits for a step of the actor. Otherwise a long queue would keep the lease from being renewed.
      mergeMap((outcome) => timer(0, replica.context.scheduler).pipe(map(() => outcome))),
      mergeMap((outcome) => this.#finish$(object, because, outcome)),
    );
  }

  async #attempt(object: KubeObject, because: WriteCause): Promise<Outcome> {
    const isFinalizing = this.#parts.options.finalizer !== undefined && isBeingDeleted(object);
    const api = new ReconcileApi(this.#client, object, because, isFinalizing);
    const cache = new CacheView(this.#parts.kinds, this.#caches.byName, object);
    try {
      const requeueAfterMs = await this.#handle(object, { api, cache, ...this.#shared });
      return { type: 'done', requeueAfterMs, requirements: await ReconcileApi.close(api) };
    } catch (error) {
      return { type: 'failed', error, requirements: await ReconcileApi.close(api) };
    }
  }

  /** Calls the user's function that fits the object, and resolves with its `requeueAfterMs`. */
  async #handle(object: KubeObject, context: ReconcileContext): Promise<number | undefined> {
    const { reconcile, finalizer } = this.#parts.options;
    const copy = copyForPrograms(object as KubernetesObject);
    if (finalizer === undefined) return delayOf(await reconcile(copy, context));
    const isProtected = hasFinalizer(object, finalizer.name);
    if (!isBeingDeleted(object)) {
      const finalizers = [...finalizersOf(object), finalizer.name];
      const current = isProtected ? copy : await this.#setFinalizers(context, object, finalizers);
      return delayOf(await reconcile(current, context));
    }
    if (!isProtected) return undefined;
    const requeueAfterMs = delayOf(await finalizer.finalize(copy, context));
    if (requeueAfterMs === undefined) await this.#removeFinalizer(context, object, finalizer.name);
    return requeueAfterMs;
  }

  #setFinalizers({ api }: ReconcileContext, object: KubeObject, finalizers: string[]): Promise<KubernetesObject> {
    const { resourceVersion } = object.metadata;
    return api.patch(this.#referenceTo(object), { metadata: { resourceVersion, finalizers } });
  }

  /** After a conflict it reads the object again, because `finalize` may have changed it, for example its status. */
  async #removeFinalizer(context: ReconcileContext, object: KubeObject, name: string): Promise<void> {
    const remove = (from: KubeObject): Promise<unknown> =>
      this.#setFinalizers(
        context,
        from,
        finalizersOf(from).filter((each) => each !== name),
      );
    try {
      await remove(object).catch(async (error: unknown) => {
        if (!isConflict(error)) throw error;
        const current = await context.api.get<KubeObject>(this.#referenceTo(object));
        if (current.metadata.uid === object.metadata.uid) await remove(current);
      });
    } catch (error) {
      if (!isNotFound(error)) throw error;
    }
  }

  #referenceTo(object: KubeObject): string {
    return `${this.#parts.options.kind}/${nameOf(object)}`;
  }

  #finish$(object: KubeObject, because: WriteCause, outcome: Outcome): Observable<Effect> {
    const { options, replica } = this.#parts;
    const key = objectKey(object);
    const requirements = options.readOwnWrites === false ? [] : outcome.requirements;
    if (outcome.type === 'done') {
      const { requeueAfterMs: afterMs } = outcome;
      this.#queue.succeeded(key, requirements, afterMs === undefined ? undefined : { afterMs, because });
      return EMPTY;
    }
    const error = describeError(outcome.error);
    replica.gate?.note(`failed to reconcile ${key}: ${error.name}: ${error.message}`);
    // A conflict only means that the cache was behind.
    const isRoutine = isConflict(outcome.error);
    const message = error.message.slice(0, eventLengthMax);
    if (!isRoutine) this.#client.recordEvent({ object, type: 'Warning', reason: 'ReconcileError', message });
    const failures = this.#queue.failed(key, requirements, because, error.message);
    return of({
      type: 'log',
      level: isRoutine ? 'info' : 'warn',
      message: 'a reconcile failed, and will be retried',
      fields: { controller: options.name, key, failures, error },
    });
  }

  #report(failures: readonly MappingFailure[]): readonly Effect[] {
    const { options, replica } = this.#parts;
    return failures.map(({ cache, object, error: thrown }) => {
      const error = describeError(thrown);
      const key = objectKey(object);
      replica.gate?.note(`failed in watches.${cache} for ${key}: ${error.name}: ${error.message}`);
      const message = 'a filter, map or index function failed, and will be retried';
      return { type: 'log', level: 'warn', message, fields: { controller: options.name, kind: cache, key, error } };
    });
  }
}

/** Returns the delay that a reconcile asks for. Other results are ignored, such as that of its last write. */
function delayOf(result: unknown): number | undefined {
  if (typeof result === 'number' || (result instanceof Object && ('requeueAfter' in result || 'requeue' in result)))
    throw new ArgumentError('to be called again, reconcile must return { requeueAfterMs }');
  if (typeof result !== 'object' || result === null || Array.isArray(result)) return undefined;
  requireArgument('the result of reconcile', requeue, result);
  const { requeueAfterMs } = result as { readonly requeueAfterMs?: number };
  return requeueAfterMs === undefined ? undefined : Math.max(1, timerDelayMs(requeueAfterMs));
}
