/**
 * Declares the members that a cluster adds to the context of a spawned actor (an actor of user code): the Kubernetes
 * API, the store, locks and elections. cluster-access.ts implements them.
 */
import type { Observable } from 'rxjs';
import type { ActorApi } from '../../kubernetes/actor-api/actor-api.ts';
import type { ActorHold, ActorLockOptions } from '../../store/client/actor-locks.ts';
import type { StoreClient } from '../../store/client/store-client.ts';

/** The handle of a lock or leadership that an actor holds. Its writes are fenced, so they fail once it is lost. */
export interface ActorLockHandle extends ActorHold {
  /** A fenced Kubernetes API client, whose writes fail with a Conflict once the lock or leadership is lost. */
  readonly api: ActorApi;
}

/** The members of an actor's context that reach the store and the Kubernetes API. */
export interface ContextServices {
  /** The Kubernetes API. If a master fails, watches continue and requests are retried. */
  readonly api: ActorApi;
  /** The replicated store, with the methods of `cluster.store`. Its writes are not fenced. */
  readonly store: StoreClient;
  /**
   * Campaigns in an election while subscribed. Emits a handle while this actor is the leader, and null otherwise.
   * Writes through the handle are fenced, so they fail once leadership is lost.
   * `Cluster.winElection` uses the same elections. A number as `options`, such as the index of `mergeMap`, is ignored.
   */
  readonly leadership$: (name: string, options?: ActorLockOptions | number) => Observable<ActorLockHandle | null>;
  /**
   * Acquires a lock while subscribed. Emits a handle while this actor holds the lock, and null otherwise. The lock is
   * released when you unsubscribe. `Cluster.acquireLock` uses the same locks. `options` is as for `leadership$`.
   */
  readonly lock$: (name: string, options?: ActorLockOptions | number) => Observable<ActorLockHandle | null>;
}

type Members = ContextServices;

declare module '../../runtime/spawned/services.ts' {
  interface ContextServices extends Members {}
}
