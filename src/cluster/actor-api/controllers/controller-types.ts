/** The types with which users write a controller. */
import type { ActorPatchOptions, ActorReference, ObjectChange } from '../../../kubernetes/actor-api/actor-api.ts';
import type { KubernetesObject, NewObject, TypedObject } from '../../../kubernetes/api/kubernetes-object.ts';
import type { ActorContext, ActorDefinition } from '../../../runtime/spawned/define-actor.ts';
import type { StoreClient } from '../../../store/client/store-client.ts';
import type { Fence } from '../../../store/replica/recipes/election.ts';

/** The result of `defineController`, which `cluster.spawn` and the lab's `controller` take. */
export interface ControllerDefinition<Args = unknown> extends ActorDefinition<Args> {
  readonly name: string;
  readonly leaderElection: boolean;
}

/**
 * `Kinds` maps the name of each watched kind, as you would type it for kubectl, to the type of its objects. `Kind` is
 * the name of the one that is reconciled.
 */
export interface ControllerOptions<
  Kinds = Record<string, KubernetesObject>,
  Kind extends keyof Kinds = keyof Kinds,
  Args = unknown,
> {
  /**
   * Names the controller's Lease in `kube-system`, its Events, its field manager, and its steps in `why`. Actors with
   * the same name are replicas of one controller.
   */
  readonly name: string;
  /** The kind to reconcile, such as `tenants`, or `cronjobs.example.com` if another group has the same plural. */
  readonly kind: Kind;
  /**
   * The kinds of the children. They are cached, and a change of one reconciles its owner. When you create or apply one
   * without `ownerReferences`, the reconciled object becomes its controller. That is refused for an object that exists
   * and has another controller or none, and for a new one in `finalize`, because it would be deleted with its owner.
   */
  readonly owns?: readonly (keyof Kinds)[];
  /** Further kinds to cache, and settings for any cached kind, including `kind` and those in `owns`. */
  readonly watches?: { readonly [Name in keyof Kinds]?: ControllerWatch<Kinds[Name], Kinds> };
  /**
   * Moves the cluster towards what the object asks for. It is not called for an object that is gone. After an error,
   * the call is retried with backoff. The object is a copy that you can change.
   */
  readonly reconcile: (
    object: Kinds[Kind],
    context: ReconcileContext<Kinds, Args>,
  ) => ReconcileResult | Promise<ReconcileResult>;
  /**
   * Cleans up before an object is deleted. The finalizer `name` is added before the first `reconcile`. For an object
   * that is being deleted, `finalize` is called in place of `reconcile`, and the finalizer is removed once it has
   * returned without `requeueAfterMs`.
   */
  readonly finalizer?: {
    readonly name: string;
    readonly finalize: ControllerOptions<Kinds, Kind, Args>['reconcile'];
  };
  /** Restricts the caches to one namespace. Default: all namespaces. */
  readonly namespace?: string;
  /** The number of objects that are reconciled at the same time. Default: 5. */
  readonly workers?: number;
  /** With false, every replica reconciles, and there is no Lease and no fence. Default: true. */
  readonly leaderElection?: boolean;
  /** With false, a deposed leader's late writes are accepted, as in Kubernetes. Default: true. */
  readonly fence?: boolean;
  /**
   * With false, a reconcile can begin before the cache shows the writes of the previous one for the same object, as in
   * controller-runtime. Default: true.
   */
  readonly readOwnWrites?: boolean;
}

/**
 * With `requeueAfterMs`, the object is reconciled again after that time, or earlier if something changes. The result of
 * a write is ignored.
 */
// biome-ignore lint/suspicious/noConfusingVoidType: a function without a return statement must fit.
export type ReconcileResult = void | undefined | TypedObject | { readonly requeueAfterMs?: number | undefined };

/** How a controller watches one kind. The objects that these functions receive are frozen. */
export interface ControllerWatch<T = KubernetesObject, Kinds = Record<string, KubernetesObject>> {
  /** A label selector. Other objects do not enter the cache. */
  readonly selector?: string;
  /** Returns whether a change causes a reconcile, like a predicate of controller-runtime. It is cached anyway. */
  readonly filter?: (change: ObjectChange<T>) => boolean;
  /**
   * Returns the objects to reconcile when `object` changes: the objects themselves, their `namespace/name`, or their
   * names in the namespace of `object`. After an update, it is called for the old and the new version.
   */
  readonly map?: (object: T, cache: Omit<ControllerCache<Kinds>, 'owned'>) => readonly (string | TypedObject)[];
  /** Functions that return the values by which `cache.list` finds an object, by the name of the index. */
  readonly indexes?: Readonly<Record<string, (object: T) => string | readonly string[] | undefined>>;
}

export interface ReconcileContext<Kinds = Record<string, KubernetesObject>, Args = unknown>
  extends Pick<ActorContext<Args>, 'name' | 'args' | 'log' | 'nowMs' | 'sleep' | 'random' | 'actor'> {
  /** Reads the watched kinds without a request. */
  readonly cache: ControllerCache<Kinds>;
  /** Sends requests to the API servers. Its writes are fenced. */
  readonly api: ControllerApi;
  /** The replicated store. Its writes are fenced. */
  readonly store: Pick<StoreClient, 'get' | 'range' | 'put' | 'update' | 'delete' | 'transaction'>;
  /** The fencing token for other systems. Its `createRevision` grows with each new leader. Null without a fence. */
  readonly fence: Fence | null;
  /** Aborted when this replica stops leading. */
  readonly signal: AbortSignal;
}

/**
 * The caches of a controller. They return copies. The default namespace is that of the reconciled object, or in `map`
 * that of the changed object.
 */
export interface ControllerCache<Kinds = Record<string, KubernetesObject>> {
  /** Returns an object, or undefined if the cache has none with this name. */
  get<Name extends keyof Kinds>(kind: Name, name: string, options?: ActorReference): Kinds[Name] | undefined;
  /**
   * Returns the objects of a namespace, sorted by name. An empty namespace means all namespaces. `index` has the value
   * to look up for an index of `watches`.
   */
  list<Name extends keyof Kinds>(
    kind: Name,
    options?: ActorReference & { readonly selector?: string; readonly index?: Readonly<Record<string, string>> },
  ): Kinds[Name][];
  /** Returns the objects whose controller is the reconciled object, sorted by name. */
  owned<Name extends keyof Kinds>(kind: Name): Kinds[Name][];
}

/**
 * The Kubernetes API for one reconcile. The default namespace is that of the reconciled object, or `default` if that
 * has none. Calls reject with a StatusError, and are retried on other API servers as those of `cluster.api` are.
 */
export interface ControllerApi {
  /** Reads an object such as `secret/password` from an API server. Rejects with NotFound if it does not exist. */
  get<T = KubernetesObject>(reference: string, options?: ActorReference): Promise<T>;
  /** Lists a resource such as `pods` from an API server. An empty namespace means all namespaces. */
  list<T = KubernetesObject>(resource: string, options?: ActorReference & { readonly selector?: string }): Promise<T[]>;
  /** Creates an object. Rejects with AlreadyExists if the name is taken. */
  create<T = KubernetesObject>(object: NewObject | (T & TypedObject)): Promise<T>;
  /** Creates or updates an object with server-side apply, forcing conflicts with other field managers. */
  apply<T = KubernetesObject>(object: NewObject | (T & TypedObject)): Promise<T>;
  /** Replaces an object, and resolves with its new version. Rejects with Conflict if it has changed since. */
  update<T extends TypedObject>(object: T): Promise<T>;
  /** Replaces the status of an object, and resolves with its new version. Rejects like `update`. */
  updateStatus<T extends TypedObject & { readonly status?: unknown }>(object: T, status: T['status']): Promise<T>;
  /** Patches an object such as `deployment/web`, by default with a merge patch. */
  patch<T = KubernetesObject>(reference: string, patch: object, options?: ActorPatchOptions): Promise<T>;
  /**
   * Deletes an object, and resolves with false if it was gone already. If you pass the object instead of a reference,
   * its uid is a precondition, so a later object with the same name stays. With `resourceVersion`, the call rejects
   * with Conflict if the object has changed. The default `propagationPolicy` is `Background`.
   */
  delete(
    object: TypedObject | string,
    options?: ActorReference & {
      readonly resourceVersion?: string | undefined;
      readonly propagationPolicy?: 'Background' | 'Foreground' | 'Orphan';
      readonly gracePeriodSeconds?: number;
    },
  ): Promise<boolean>;
  /** Records an Event about the reconciled object in the background. `reason` is one word, such as `Created`. */
  recordEvent(type: 'Normal' | 'Warning', reason: string, message: string): void;
}
