/**
 * Defines a controller: the resources that it watches, the keys that a change concerns, the facts that it observes
 * about a key, and the plan that it makes of them. All of these are pure functions, so a test of a controller is a
 * table of observed facts and planned writes. The runtime (actors/controllers) keeps the caches and carries out the
 * plans.
 *
 * Contract: level-triggered and idempotent. `reconcile` sees a state, never an event. A plan may be carried out twice,
 * or may have been made from an old state: then it can fail by its preconditions or conflicts, but it does no harm. The
 * runtime reconciles a key only when its caches show the controller's own earlier writes for that key
 * (docs/internals/adr/0006-revision-barrier.md).
 */

import type { MonotonicMs, WallMs } from '../../base/brand.ts';
import type { Random } from '../../base/random.ts';
import type { GroupVersionResource } from '../../kubernetes/api/group-version.ts';
import type { IndexFunction } from '../../kubernetes/api/object-index.ts';
import type { KubeObject } from '../../kubernetes/api/object-meta.ts';
import type { Status } from '../../kubernetes/api/status.ts';
import type { ApiOutcome, RequestSubject } from '../../kubernetes/client/api-client.ts';
import type { CertificateOrder, IssuedCertificate } from '../../kubernetes/ports/certificate-port.ts';
import type { ApiCall, Plan } from './plan.ts';

/** One resource that a controller keeps a cache of. */
export interface Watched {
  readonly resource: GroupVersionResource;
  /** `metadata`: the cache holds only the metadata of the objects. */
  readonly output: 'object' | 'metadata';
  readonly indexes: Readonly<Record<string, IndexFunction<never>>>;
  readonly labelSelector?: string;
  readonly fieldSelector?: string;
  /** Absent: all namespaces. */
  readonly namespace?: string;
  /** Only objects that have owner references or are being deleted. */
  readonly isOwnedOrDeleting?: true;
  /** Returns the part of an object that the cache keeps; absent: all of it. */
  readonly keep?: (object: never) => KubeObject;
  /**
   * The name of another cache. The resource is watched from the time when that cache has an object, and is not in the
   * cache until then. Absent: the resource is watched from the start.
   */
  readonly neededBy?: string;
  /** The resource is served by an extension API server, which may be unreachable. The controller works without it. */
  readonly isAwaited?: false;
  /**
   * The controller stops waiting for the first list after a few attempts, because the resource may be gone. This is the
   * default for dynamic watches only.
   */
  readonly isOptional?: boolean;
}

/**
 * Caches that exist only while certain objects of other caches do. They are chosen in groups, so that the change of one
 * CRD costs nothing for the caches of the others.
 */
export interface DynamicWatches {
  /** Returns the groups that a change of this object concerns. */
  groupsOf(cache: string, object: KubeObject): readonly string[];
  /**
   * Returns the watches that a group needs now, by the names of their caches. A cache that exists and lacks some of
   * these objects gets all objects of its resource. No key is reconciled until it has them.
   */
  watches(caches: Caches<Record<string, KubeObject>>, group: string): Readonly<Record<string, Watched>>;
}

/** Returns `groupsOf` for a single group, which depends on all objects of these caches. */
export function anyChangeOf(...names: readonly string[]): DynamicWatches['groupsOf'] {
  return (cache) => (names.includes(cache) ? ['all'] : []);
}

/** A cache as reconcilers read it; src/kubernetes/informers keeps it. Objects are shared: never change them. */
export interface Cache<T extends KubeObject = KubeObject> {
  /** `key` is `namespace/name`, or the name at cluster scope. */
  get(key: string): T | undefined;
  by(index: string, value: string): readonly T[];
  /** Returns the number of objects that `by` would return, without reading them. */
  count(index: string, value: string): number;
  values(): Iterable<T>;
  readonly size: number;
}

/** Types of objects by the name of their cache. */
export type Kinds = object;
export type Caches<K extends Kinds> = {
  readonly [Name in keyof K]: Cache<K[Name] extends KubeObject ? K[Name] : KubeObject>;
};

/** A change of an object: `old` is null for an addition, `object` for a deletion. */
export interface ObjectChange<Object extends KubeObject = KubeObject> {
  readonly old: Object | null;
  readonly object: Object | null;
}

/** A change of one cache. The name of the cache tells the type of the objects. */
export type CacheChange<K extends Kinds> = {
  [Name in keyof K & string]: ObjectChange<K[Name] extends KubeObject ? K[Name] : KubeObject> & {
    readonly cache: Name;
  };
}[keyof K & string];

/** A write that the API server refused or did not respond to. */
export interface WriteFailure {
  readonly write: Pick<ApiCall, 'verb' | 'resource' | 'subresource' | 'name' | 'body'>;
  readonly status: Status;
}

export interface ReconcileContext<Memory = unknown> {
  readonly wallMs: WallMs;
  readonly monotonicMs: MonotonicMs;
  readonly random: Random;
  /** Why the last plan for this key failed; null if it was carried out. */
  readonly failure: WriteFailure | null;
  /**
   * The state that the controller keeps between reconciles because no object records it. A new leader starts without
   * it.
   */
  readonly memory: Memory;
  /** Replies to the requests of `reads`, in their order. */
  readonly responses: readonly ApiOutcome[];
  /** The certificate that `orders` asked for, if it was issued. */
  readonly certificate: IssuedCertificate | null;
}

export interface Controller<K extends Kinds, Observed, Memory = null> {
  /** Names the controller in logs, events and actor paths. */
  readonly name: string;
  /** The number of keys that are reconciled at the same time, if it is not the usual one. */
  readonly workers?: number;
  readonly watches: { readonly [Name in keyof K]: Watched };
  /** Caches that may be missing for a while. */
  readonly dynamic?: DynamicWatches;
  /** Returns an empty memory, for a controller that has become the leader. */
  remember(): Memory;
  /** Returns the keys that a change concerns; the runtime adds them to the queue. */
  keys(change: CacheChange<K>, caches: Caches<K>): readonly string[];
  /** Gathers the facts that `reconcile` needs; null when nothing is left to do for `key`. */
  observe(key: string, caches: Caches<K>): Observed | null;
  /**
   * Returns the requests to the API whose responses `reconcile` needs beyond the caches. They are sent before each
   * reconcile, and must change nothing. Absent: there are none.
   */
  reads?(observed: Observed, moment: ReadContext<Memory>): readonly RequestSubject[];
  /** Returns the certificate that has to be signed before `reconcile` decides; absent or null: none. */
  orders?(observed: Observed, wallMs: WallMs): CertificateOrder | null;
  reconcile(observed: Observed, context: ReconcileContext<Memory>): Plan;
}

/** The time of a reconcile, and the controller's memory. */
export type ReadContext<Memory> = Pick<ReconcileContext<Memory>, 'wallMs' | 'monotonicMs' | 'memory'>;

/** A controller without its own types, as the registry and the runtime hold it. */
export type AnyController = Controller<Record<string, KubeObject>, unknown, unknown>;

/** The part of a controller that says what it watches, and which keys a change concerns. */
export type Watcher = Pick<AnyController, 'watches' | 'dynamic' | 'keys'>;

/** Returns both sides of a change that exist, the newer one first. */
export function sidesOf<Change extends ObjectChange>({
  object,
  old,
}: Change): readonly NonNullable<Change['object']>[] {
  return [object, old].filter((side) => side !== null);
}
