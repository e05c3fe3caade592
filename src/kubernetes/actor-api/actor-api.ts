/**
 * The Kubernetes API for actors that users write. It has the same methods as `cluster.api`, but returns Observables
 * instead of Promises, because an actor works only during its steps.
 */

import { map, mergeMap, type Observable, switchMap } from 'rxjs';
import { text, trueOrFalse } from '../../base/argument-checks.ts';
import type { StreamContext } from '../../runtime/actor/actor.ts';
import { callOptions, checkCalls, emits, textOptions } from '../../runtime/spawned/checked-calls.ts';
import type { KubernetesObject, NewObject, TypedObject } from '../api/kubernetes-object.ts';
import type { PatchType } from '../api/request.ts';
import { statusErrorOf } from '../api/status.ts';
import { badRequest } from '../api/status-errors.ts';
import type { RequestSubject } from '../client/api-client.ts';
import { findSelection, selectorForNames } from '../client/find-kind.ts';
import { argumentChecks, findTarget, type Operation, type OperationOptions, subjectOf } from '../client/operations.ts';
import type { ApiConnection } from '../informers/api-connection.ts';
import type { Change } from '../informers/informer.ts';
import { eachOf } from '../informers/operators.ts';
import type { Fence } from '../protocol/apiserver.ts';
import { isFenceRefusal } from '../protocol/fence-refusal.ts';
import { ActorKinds } from './actor-kinds.ts';

export interface ActorReference {
  /** Default: `default`. A watch without a namespace covers all namespaces. */
  readonly namespace?: string;
}

export interface ActorWatchOptions extends ActorReference {
  /** A label selector. */
  readonly selector?: string;
  /** Such as `spec.nodeName=node-0`. */
  readonly fieldSelector?: string;
}

export interface ActorApplyOptions extends ActorReference {
  /**
   * The field manager for server-side apply. A field that the same manager applied before and now omits is removed.
   * Default: the name of the actor.
   */
  readonly fieldManager?: string;
}

export interface ActorPatchOptions extends ActorReference {
  /** Default: `merge`. */
  readonly type?: PatchType;
  /** Such as `status`. */
  readonly subresource?: string;
}

export interface ActorUpdateOptions extends ActorReference {
  /** Such as `status`. */
  readonly subresource?: string;
}

/** A change of an object. `old` is the last known version. */
export type ObjectChange<T = KubernetesObject> =
  | { readonly type: 'added'; readonly object: T }
  | { readonly type: 'updated'; readonly old: T; readonly object: T }
  | { readonly type: 'deleted'; readonly object: T };

/** The lock or leadership on which the writes of an actor depend. */
export interface WriteGuard {
  /** Null if the writes are not fenced. */
  readonly fence: Fence | null;
  /** Called when a write was refused because the lock or leadership is lost. */
  readonly refused: (fence: Fence) => void;
}

export class ActorApi {
  readonly #guard: WriteGuard;
  readonly #connection: () => ApiConnection;
  readonly #context: StreamContext;
  readonly #random: StreamContext['random'];
  readonly #kinds: ActorKinds;

  constructor(connection: () => ApiConnection, context: StreamContext, guard: WriteGuard) {
    this.#guard = guard;
    this.#connection = connection;
    this.#context = context;
    this.#random = context.random.fork('requests');
    this.#kinds = new ActorKinds(connection, context);
  }

  /**
   * Emits the existing objects of a resource, and then each change, while there is a subscriber. The watch continues
   * when an API server fails: no change is lost or duplicated. The objects are frozen. With `emitSynced: true`, it also
   * emits `{ type: 'synced' }` once, after the existing objects.
   */
  watch$<T = KubernetesObject>(
    resource: string,
    options: ActorWatchOptions & { readonly emitSynced: boolean },
  ): Observable<ObjectChange<T> | { readonly type: 'synced' }>;
  watch$<T = KubernetesObject>(resource: string, options?: ActorWatchOptions): Observable<ObjectChange<T>>;
  watch$(resource: string, options: ActorWatchOptions & { readonly emitSynced?: boolean } = {}): Observable<unknown> {
    const { namespace = '', selector = '', fieldSelector = '', emitSynced = false } = options;
    return this.#kinds.find$(findSelection, resource).pipe(
      switchMap(({ info, name }) => {
        const selection = {
          resource: info,
          namespace,
          labelSelector: selector,
          ...selectorForNames([name], fieldSelector),
          isOfUser: true,
        } as const;
        const informer = this.#connection().informer(selection);
        let owesSynced = emitSynced;
        const withSynced = (changes: readonly Change[]): readonly unknown[] => {
          if (!owesSynced || !informer.hasSynced) return changes;
          owesSynced = false;
          return [...changes, { type: 'synced' }];
        };
        return this.#connection().changes$(informer).pipe(eachOf(withSynced));
      }),
    );
  }

  /** Reads an object such as `deployment/web`. Fails with a StatusError NotFound if it does not exist. */
  get$<T = KubernetesObject>(reference: string, options: ActorReference = {}): Observable<T> {
    return this.#perform$({ type: 'get', target: reference }, options);
  }

  /** Lists a resource such as `pods`, in one namespace, or in all of them if `namespace` is empty. */
  list$<T = KubernetesObject>(resource: string, options: ActorWatchOptions = {}): Observable<T[]> {
    const selection = { ...options, selector: options.selector ?? '' };
    return this.#perform$<{ items: T[] }>({ type: 'list', target: resource }, selection).pipe(
      map(({ items }) => items),
    );
  }

  /** Replaces an object. Fails with a StatusError Conflict if its resourceVersion is outdated. */
  update$<T = KubernetesObject>(
    object: NewObject | (T & TypedObject),
    options: ActorUpdateOptions = {},
  ): Observable<T> {
    return this.#perform$({ type: 'update', target: object }, options);
  }

  /** Creates an object. Fails with a StatusError AlreadyExists if the name is taken. */
  create$<T = KubernetesObject>(object: NewObject | (T & TypedObject), options: ActorReference = {}): Observable<T> {
    return this.#perform$({ type: 'create', target: object }, options);
  }

  /** Patches an object, and emits the whole updated object. */
  patch$<T = KubernetesObject>(reference: string, patch: object, options: ActorPatchOptions = {}): Observable<T> {
    return this.#perform$({ type: 'patch', target: reference, patch }, options);
  }

  /** Creates or updates an object with server-side apply, forcing conflicts with other field managers. */
  apply$<T = KubernetesObject>(object: NewObject | TypedObject, options: ActorApplyOptions = {}): Observable<T> {
    const { fieldManager = this.#context.self.path } = options;
    return this.#perform$({ type: 'apply', target: object, fieldManager }, options);
  }

  /** Deletes an object. Fails with a StatusError NotFound if it does not exist. */
  delete$(reference: string, options: ActorReference = {}): Observable<KubernetesObject> {
    return this.#perform$({ type: 'delete', target: reference }, options);
  }

  #perform$<T>(operation: Operation, options: OperationOptions): Observable<T> {
    return this.#kinds
      .find$(findTarget, operation)
      .pipe(mergeMap((found) => this.#send$<T>(subjectOf(operation, options, found, this.#random))));
  }

  #send$<T>(subject: RequestSubject): Observable<T> {
    const { fence } = this.#guard;
    const { run$, now } = this.#context;
    return run$(() => this.#connection().client.send({ fence, ...subject }, () => now().monotonicMs)).pipe(
      map((reply) => {
        if (reply.type === 'done') return reply.object as T;
        if (fence !== null && isFenceRefusal(reply.status)) this.#guard.refused(fence);
        throw statusErrorOf(reply.status);
      }),
    );
  }
}

const { reference, resource, typedObject, patch } = argumentChecks;
const selectionOptions = textOptions('namespace', 'selector', 'fieldSelector');

checkCalls(ActorApi, badRequest, {
  watch$: emits({
    resource,
    options: callOptions({ namespace: text(), selector: text(), fieldSelector: text(), emitSynced: trueOrFalse }),
  }),
  list$: emits({ resource, options: selectionOptions }),
  update$: emits({ object: typedObject, options: textOptions('namespace', 'subresource') }),
  get$: emits({ reference, options: textOptions('namespace') }),
  create$: emits({ object: typedObject, options: textOptions('namespace') }),
  patch$: emits({ reference, patch, options: textOptions('namespace', 'type', 'subresource') }),
  apply$: emits({ object: typedObject, options: textOptions('namespace', 'fieldManager') }),
  delete$: emits({ reference, options: textOptions('namespace') }),
});
