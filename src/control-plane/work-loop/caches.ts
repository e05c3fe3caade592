/**
 * Manages the informer caches of one controller actor, according to the watches that the controller declares. Most
 * watches run from the start. A watch with `neededBy` is lazy, and starts when the named cache gets its first object:
 * for example, the attach/detach controller watches pods only once a claim exists. Dynamic watches come and go with the
 * objects in other caches: the quota controller and the garbage collector watch the kinds that CRDs define, and the
 * namespace controller watches the contents of terminating namespaces.
 */

import { from, map, merge, mergeMap, type Observable, Subject, takeUntil } from 'rxjs';
import { apiVersionOf } from '../../kubernetes/api/group-version.ts';
import type { KubeObject } from '../../kubernetes/api/object-meta.ts';
import type { ApiConnection } from '../../kubernetes/informers/api-connection.ts';
import type { Change, Informer, InformerOptions } from '../../kubernetes/informers/informer.ts';
import { revisionOf } from '../../kubernetes/informers/watch-event.ts';
import { builtInRegistry } from '../../kubernetes/kinds/registry.ts';
import type { Cache, Watched, Watcher } from '../controllers/controller.ts';
import { resourceKey } from './revision-barrier.ts';

export interface NamedChanges {
  readonly cache: string;
  readonly changes: readonly Change[];
}

export interface CachedObject {
  readonly cache: string;
  readonly object: KubeObject;
}

/** A cache whose watch has not begun. */
interface Unneeded {
  readonly informer: Informer;
  readonly neededBy: string;
}

interface Dynamic {
  readonly informer: Informer;
  readonly ended$: Subject<void>;
}

/** Counts the objects that the caches have listed. */
interface Reads {
  objects: number;
}

export class ControllerCaches {
  readonly reads: Reads = { objects: 0 };
  /** The caches by the names that the controller uses. */
  readonly byName: Record<string, Cache> = {};
  readonly #controller: Watcher;
  readonly #api: ApiConnection;
  /** The caches whose watches begin at once. */
  readonly #informers = new Map<string, Informer>();
  /** The caches whose watches have begun, and that may not have had a complete list yet. */
  readonly #listing = new Set<Informer>();
  readonly #unneeded = new Map<string, Unneeded>();
  readonly #byResource = new Map<string, Informer>();
  readonly #byCache = new Map<string, Informer>();
  /**
   * For each object on which the controller's `keep` (trim) function or an index function has thrown, that exception.
   */
  readonly #unindexed = new WeakMap<KubeObject, unknown>();
  /** The running dynamic watches, by the group that the controller has put them in, and then by cache name. */
  readonly #dynamic = new Map<string, Map<string, Dynamic>>();
  readonly #begun$ = new Subject<Observable<NamedChanges>>();

  constructor(controller: Watcher, api: ApiConnection) {
    this.#controller = controller;
    this.#api = api;
    for (const [name, watched] of Object.entries(controller.watches)) {
      const informer = this.#add(name, watched);
      if (watched.neededBy === undefined) this.#informers.set(name, informer);
    }
  }

  /** Watches the resources while there is a subscription. An emission without changes means that a watch has failed. */
  get changes$(): Observable<NamedChanges> {
    const always$ = from([...this.#informers]).pipe(mergeMap(([name, informer]) => this.#changes$(name, informer)));
    return merge(this.#begun$.pipe(mergeMap((changes$) => changes$)), always$);
  }

  /** Whether every cache has received a complete list, except for those that cannot get one. */
  get haveSynced(): boolean {
    for (const informer of this.#listing) {
      if (!informer.hasSynced) return false;
      if (informer.revision > 0) this.#listing.delete(informer);
    }
    return true;
  }

  /** Returns the cache of a resource, `group/resource`; undefined if the controller does not watch the resource. */
  of(resource: string): Informer | undefined {
    return this.#byResource.get(resource);
  }

  /** Starts the lazy watches whose `neededBy` names `cache`, if that cache has an object now. */
  beginNeededBy(cache: string): void {
    for (const [name, { informer, neededBy }] of this.#unneeded) {
      if (neededBy !== cache || this.byName[cache]?.size === 0) continue;
      this.#unneeded.delete(name);
      this.#listing.add(informer);
      this.#begun$.next(this.#changes$(name, informer));
    }
  }

  /** Throws what the controller's `keep` or one of its index functions has thrown for this object. */
  assertIndexed(object: KubeObject): void {
    if (this.#unindexed.has(object)) throw this.#unindexed.get(object);
  }

  /** Returns all objects as additions. Those that could not be indexed are indexed again. */
  relist(): readonly NamedChanges[] {
    return Array.from(this.#byCache, ([cache, { indexer }]) => {
      const objects = [...indexer.values()];
      for (const object of objects) if (this.#unindexed.delete(object)) indexer.set(object);
      return { cache, changes: objects.map((object): Change => ({ type: 'added', object })) };
    });
  }

  /**
   * Returns the cached object that a work queue key refers to, for error reports. A key is `namespace/name` or `name`,
   * optionally after a cache name, as in `volume pv-1`. For any other key, returns the object that one of `revisions`
   * has changed, if it is still cached.
   */
  subjectOf(key: string, revisions: readonly number[]): CachedObject | undefined {
    const [, prefix, rest = ''] = /^(\S+) (.*)$/.exec(key) ?? [];
    for (const [cache, informer] of this.#byCache) {
      const object = informer.get(cache === prefix || cache === `${prefix}s` ? rest : key);
      if (object !== undefined) return { cache, object };
    }
    for (const [cache, { indexer }] of this.#byCache) {
      for (const object of indexer.values()) if (revisions.includes(revisionOf(object))) return { cache, object };
    }
    return undefined;
  }

  /** Returns an object with its kind, which a cache of metadata lacks; undefined if the kind is not built in. */
  withKind({ cache, object }: CachedObject): KubeObject | undefined {
    const resource = this.#byCache.get(cache)?.selection.resource;
    const info = resource === undefined ? undefined : builtInRegistry().resource(resource);
    return info === undefined ? undefined : { ...object, apiVersion: apiVersionOf(info), kind: info.kind };
  }

  /** Starts or widens the watches that a group needs now, and ends its others. */
  choose(group: string): void {
    const wanted = this.#controller.dynamic?.watches(this.byName, group) ?? {};
    const running = this.#dynamic.get(group) ?? new Map<string, Dynamic>();
    this.#dynamic.set(group, running);
    for (const [name, { informer, ended$ }] of running) {
      const { resource } = informer.selection;
      if (resource.version === wanted[name]?.resource.version) continue;
      running.delete(name);
      this.#listing.delete(informer);
      this.#byResource.delete(resourceKey(resource));
      this.#byCache.delete(name);
      delete this.byName[name];
      ended$.next();
    }
    for (const [name, watched] of Object.entries(wanted)) {
      const known = this.#byCache.get(name);
      if (known !== undefined) {
        this.#widen(known, watched);
        continue;
      }
      const informer = this.#add(name, { isOptional: true, ...watched });
      const ended$ = new Subject<void>();
      running.set(name, { informer, ended$ });
      this.#begun$.next(this.#changes$(name, informer).pipe(takeUntil(ended$)));
    }
    if (running.size === 0) this.#dynamic.delete(group);
  }

  /**
   * If a running informer does not select all wanted objects, drops its namespace and owner filters altogether, so that
   * it needs to relist at most once.
   */
  #widen(informer: Informer, wanted: Watched): void {
    const { namespace, isOwnedOrDeleting, ...wide } = informer.requested;
    const coversPlace = namespace === undefined || namespace === wanted.namespace;
    if (coversPlace && (isOwnedOrDeleting === undefined || wanted.isOwnedOrDeleting === true)) return;
    this.#api.reselect(informer, wide);
    this.#listing.add(informer);
  }

  #add(name: string, watched: Watched): Informer {
    const informer = this.#api.informer(this.#contained(watched as InformerOptions));
    const { neededBy } = watched;
    if (neededBy === undefined) this.#listing.add(informer);
    else this.#unneeded.set(name, { informer, neededBy });
    this.#byResource.set(resourceKey(watched.resource), informer);
    this.#byCache.set(name, informer);
    this.byName[name] = new InformerCache(informer, this.reads);
    return informer;
  }

  /** An object for which a function of the controller throws still enters the cache, so the watch goes on. */
  #contained(options: InformerOptions): InformerOptions {
    const contain =
      <Result>(compute: (object: KubeObject) => Result, instead: (object: KubeObject) => Result) =>
      (object: KubeObject): Result => {
        try {
          return compute(object);
        } catch (error) {
          this.#unindexed.set(object, error);
          return instead(object);
        }
      };
    const { indexes = {}, keep } = options;
    return {
      ...options,
      indexes: Object.fromEntries(Object.entries(indexes).map(([name, index]) => [name, contain(index, () => [])])),
      ...(keep === undefined ? {} : { keep: contain(keep, (object) => object) }),
    };
  }

  #changes$(cache: string, informer: Informer): Observable<NamedChanges> {
    return this.#api.changes$(informer).pipe(map((changes) => ({ cache, changes })));
  }
}

/** The part of an informer that reconcilers can use. */
class InformerCache implements Cache {
  readonly #informer: Informer;
  readonly #reads: Reads;

  constructor(informer: Informer, reads: Reads) {
    this.#reads = reads;
    this.#informer = informer;
  }

  get size(): number {
    return this.#informer.indexer.size;
  }

  get(key: string): KubeObject | undefined {
    return this.#informer.indexer.get(key);
  }

  by(index: string, value: string): readonly KubeObject[] {
    const found = this.#informer.indexer.by(index, value);
    this.#reads.objects += found.length;
    return found;
  }

  count(index: string, value: string): number {
    return this.#informer.indexer.count(index, value);
  }

  values(): Iterable<KubeObject> {
    this.#reads.objects += this.size;
    return this.#informer.indexer.values();
  }
}
