/**
 * The garbage collector's view of the ownership graph. The graph is not stored separately: it consists of the metadata
 * caches of all resources, indexed by owner uid. This file finds the objects that a change concerns, and the owners and
 * dependents of an object. Work queue keys have the form `replicasets.apps default/web-5d4f`.
 */

import { hasBug } from '../../../base/bugs.ts';
import { apiVersionOf, type GroupVersionKind, parseApiVersion } from '../../../kubernetes/api/group-version.ts';
import { equalJson } from '../../../kubernetes/api/json/json.ts';
import { byOwnerUid, byUid } from '../../../kubernetes/api/object-index.ts';
import {
  isBeingDeleted,
  type KubeObject,
  namespaceOf,
  type OwnerReference,
  objectKey,
  ownerReferencesOf,
  uidOf,
} from '../../../kubernetes/api/object-meta.ts';
import { builtInRegistry, type ResourceInfo } from '../../../kubernetes/kinds/registry.ts';
import { type Cache, type CacheChange, type Caches, sidesOf, type Watched } from '../controller.ts';
import { type Discovery, extendedVersion, registrationCache, registrationWatch } from '../extended-resources.ts';
import {
  bareResource,
  cacheName,
  customResource,
  definitionCache,
  definitionWatch,
  type ServedResource,
  spellings,
} from '../served-resources.ts';
import { ExtendedKinds } from './extended-kinds.ts';
import {
  type Dependent,
  type GarbageObserved,
  isDeletingDependents,
  isOrphaningDependents,
  type OwnerState,
} from './reconcile.ts';

export type GarbageKinds = Record<string, KubeObject>;

const ownerIndex = 'owner';
const uidIndex = 'uid';
const ownerIndexes = { [ownerIndex]: byOwnerUid, [uidIndex]: byUid };

/**
 * The graph itself is in the caches. This class only keeps the known resources, and the objects that wait for another
 * resource.
 */
export class Graph {
  readonly watches: Readonly<Record<string, Watched>>;
  readonly #builtIn = new Map<string, ServedResource>();
  readonly #custom = new Map<string, ServedResource>();
  readonly #extended = new ExtendedKinds();
  #extendedByCache = new Map<string, ServedResource>();
  readonly #byKind = new Map<string, ServedResource>();
  /** The kinds that owner references have named, in any version; see `ownerKindKey`. */
  readonly #ownerKinds = new Set<string>();
  /** The caches of custom resources with dependents, by the uid of the owner. There can be hundreds without any. */
  readonly #customDependents = new Map<string, Set<string>>();
  /** Keys of objects with an owner whose kind is not served. */
  readonly #unjudged = new Set<string>();
  /**
   * The resources of deleted owners that objects still refer to, by uid. When such an object is reconciled, the
   * resource itself may not be served any more. Built-in resources are always served.
   */
  readonly #deleted = new Map<string, ServedResource>();

  constructor(served: readonly ResourceInfo[]) {
    const watches: Record<string, Watched> = {};
    for (const info of served) watches[cacheName(info)] = this.#watch(info);
    this.watches = {
      ...watches,
      [definitionCache]: definitionWatch(ownerIndexes),
      [registrationCache]: registrationWatch(ownerIndexes),
    };
    for (const info of served) {
      this.#builtIn.set(cacheName(info), info);
      for (const key of this.#kindKeys(info)) this.#byKind.set(key, info);
    }
  }

  /** Notes the kinds of an object's owners. Returns the caches whose watches may have to change. */
  cachesToChoose(cache: string, object: KubeObject): readonly string[] {
    const names = cache === definitionCache ? [objectKey(object)] : [];
    for (const { apiVersion, kind } of ownerReferencesOf(object)) {
      const key = ownerKindKey({ group: parseApiVersion(apiVersion)?.group ?? '', kind });
      if (this.#ownerKinds.has(key)) continue;
      this.#ownerKinds.add(key);
      for (const [name, info] of [...this.#builtIn, ...this.#custom]) if (ownerKindKey(info) === key) names.push(name);
    }
    return names;
  }

  /** Returns the watch that a built-in or custom resource needs now; none if the resource is not served. */
  watchOf(cache: string, caches: Caches<GarbageKinds>): Readonly<Record<string, Watched>> {
    const info = this.#builtIn.get(cache) ?? customResource(caches[definitionCache]?.get(cache));
    return info === undefined ? {} : { [cache]: this.#watch(info) };
  }

  #watch(info: ServedResource): Watched {
    const all: Watched = { resource: bareResource(info), output: 'metadata', indexes: ownerIndexes };
    return this.#isOwnerKind(info) ? all : { isOwnedOrDeleting: true, ...all };
  }

  #isOwnerKind(info: ServedResource): boolean {
    return this.#ownerKinds.has(ownerKindKey(info));
  }

  /** Returns the watches of the resources of extension API servers. */
  extendedWatches(): Readonly<Record<string, Watched>> {
    return this.#extended.watches(ownerIndexes);
  }

  /** Takes the result of a discovery; see ExtendedKinds. */
  learn(name: string, discovery: Discovery | null): boolean {
    const isNew = this.#extended.learn(name, discovery);
    if (isNew) this.#extendedByCache = new Map(this.#extended.collected().map((info) => [cacheName(info), info]));
    return isNew;
  }

  #resourceOf(cache: string): ServedResource | undefined {
    return this.#custom.get(cache) ?? this.#builtIn.get(cache) ?? this.#extendedByCache.get(cache);
  }

  #kindKeys(info: ServedResource): readonly string[] {
    return this.#versions(info).flatMap((version) =>
      spellings(info.kind).map((kind) => kindKey({ ...info, version, kind })),
    );
  }

  #versions(info: ServedResource): readonly string[] {
    const registry = builtInRegistry();
    const builtIn = registry.versions(info.group).filter((version) => registry.resource({ ...info, version }));
    return info.versions ?? [info.version, ...builtIn];
  }

  keys(change: CacheChange<GarbageKinds>, caches: Caches<GarbageKinds>): readonly string[] {
    const { cache, old, object } = change;
    const keys = new Set<string>(mayServeMore(change) ? this.#unjudged : []);
    if (cache === definitionCache) this.#followDefinitions(change, caches, keys);
    else if (!this.#builtIn.has(cache)) this.#followDependents(change, caches);
    const [present] = sidesOf({ old, object });
    // Most changes do not matter here. For example, a Lease that is renewed has an owner, but there is nothing to
    // collect.
    if (present === undefined || (old !== null && object !== null && isAlike(old, object))) return [...keys];
    if (object === null) this.#unjudged.delete(`${cache} ${objectKey(present)}`);
    else if (concernsItself(object)) keys.add(`${cache} ${objectKey(object)}`);
    if (object === null || begins(isBeingDeleted, old, object) || begins(isDeletingDependents, old, object)) {
      this.#addDependents(uidOf(present), object === null ? this.#resourceOf(cache) : undefined, caches, keys);
    }
    if (old === null) return [...keys];
    for (const reference of ownerReferencesOf(old)) {
      this.#addWaitingOwner(old, reference, caches, keys);
      const { uid } = reference;
      if (this.#deleted.has(uid) && !this.#hasDependents(uid, caches)) this.#deleted.delete(uid);
    }
    return [...keys];
  }

  /** When a CustomResourceDefinition is deleted, its cache is removed soon. All objects in it are already gone. */
  #followDefinitions(
    { old, object }: CacheChange<GarbageKinds>,
    caches: Caches<GarbageKinds>,
    keys: Set<string>,
  ): void {
    const name = objectKey(object ?? (old as KubeObject));
    const former = this.#custom.get(name);
    const info = customResource(object);
    for (const key of former === undefined ? [] : this.#kindKeys(former)) {
      if (this.#byKind.get(key) === former) this.#byKind.delete(key);
    }
    if (info === undefined) this.#custom.delete(name);
    else {
      this.#custom.set(name, info);
      for (const key of this.#kindKeys(info)) this.#byKind.set(key, info);
    }
    const ended = object === null ? former : undefined;
    const owners = ended === undefined ? [] : (cacheOf(caches, ended)?.values() ?? []);
    for (const owner of owners) this.#addDependents(uidOf(owner), ended, caches, keys);
  }

  #followDependents({ cache, old, object }: CacheChange<GarbageKinds>, caches: Caches<GarbageKinds>): void {
    for (const { uid } of sidesOf({ old, object }).flatMap(ownerReferencesOf)) {
      const names = this.#customDependents.get(uid) ?? new Set();
      const isPresent = object !== null && ownerReferencesOf(object).some((reference) => reference.uid === uid);
      if (isPresent || (caches[cache]?.count(ownerIndex, uid) ?? 0) > 0) names.add(cache);
      else names.delete(cache);
      if (names.size > 0) this.#customDependents.set(uid, names);
      else this.#customDependents.delete(uid);
    }
  }

  /** `deleted` is the resource of the owner if the owner is gone. */
  #addDependents(
    uid: string,
    deleted: ServedResource | undefined,
    caches: Caches<GarbageKinds>,
    keys: Set<string>,
  ): void {
    const dependents = this.#dependents(uid, caches);
    for (const { info, object } of dependents) keys.add(`${cacheName(info)} ${objectKey(object)}`);
    if (deleted === undefined || this.watches[cacheName(deleted)] !== undefined) return;
    // If no owner reference has named this kind yet, its cache holds only owned or terminating objects. An object can
    // then leave the cache without having been deleted, so its deletion is not recorded.
    if (dependents.length > 0 && this.#isOwnerKind(deleted)) this.#deleted.set(uid, deleted);
  }

  observe(key: string, caches: Caches<GarbageKinds>): GarbageObserved | null {
    const space = key.indexOf(' ');
    const info = this.#resourceOf(key.slice(0, space));
    const item = info === undefined ? undefined : cacheOf(caches, info)?.get(key.slice(space + 1));
    if (info === undefined || item === undefined) return null;
    const dependents = this.#dependents(uidOf(item), caches).map(
      ({ info: kind, object }): Dependent => ({ resource: bareResource(kind), object }),
    );
    const references = ownerReferencesOf(item);
    if (references.every((reference) => this.#infoOf(reference) !== undefined)) this.#unjudged.delete(key);
    else this.#unjudged.add(key);
    return {
      resource: bareResource(info),
      item: { ...item, apiVersion: apiVersionOf(info), kind: info.kind },
      misplaced: references.filter((reference) => this.#isMisplaced(item, reference, caches)),
      owners: references.map((reference) => this.#ownerState(item, reference, caches)),
      dependents,
    };
  }

  /** Tells whether the owner exists in another namespace. An owner must be in the same namespace or cluster-scoped. */
  #isMisplaced(item: KubeObject, reference: OwnerReference, caches: Caches<GarbageKinds>): boolean {
    const info = this.#infoOf(reference);
    if (info?.isNamespaced !== true) return false;
    const [owner] = cacheOf(caches, info)?.by(uidIndex, reference.uid) ?? [];
    return owner !== undefined && namespaceOf(owner) !== namespaceOf(item);
  }

  #ownerState(item: KubeObject, reference: OwnerReference, caches: Caches<GarbageKinds>): OwnerState {
    const info = this.#infoOf(reference) ?? this.#deleted.get(reference.uid);
    // If the owner's kind is not known, nothing can be decided about it.
    if (info === undefined) return { type: this.#isPending(reference, caches) ? 'pending' : 'unknown', reference };
    if (info.isNamespaced && namespaceOf(item) === '') return { type: 'unknown', reference };
    const namespace = info.isNamespaced ? namespaceOf(item) : '';
    const owner = cacheOf(caches, info)?.get(namespace === '' ? reference.name : `${namespace}/${reference.name}`);
    BUG: if (hasBug('old-owner') && owner !== undefined) return { type: 'present', reference };
    if (owner === undefined || uidOf(owner) !== reference.uid) {
      return { type: 'absent', reference, resource: bareResource(info), namespace };
    }
    return { type: isDeletingDependents(owner) ? 'waiting' : 'present', reference };
  }

  #addWaitingOwner(item: KubeObject, reference: OwnerReference, caches: Caches<GarbageKinds>, keys: Set<string>): void {
    const info = this.#infoOf(reference);
    if (info === undefined) return;
    const namespace = info.isNamespaced ? namespaceOf(item) : '';
    const key = namespace === '' ? reference.name : `${namespace}/${reference.name}`;
    const owner = cacheOf(caches, info)?.get(key);
    if (owner === undefined || uidOf(owner) !== reference.uid) return;
    if (isDeletingDependents(owner) || isOrphaningDependents(owner)) keys.add(`${cacheName(info)} ${key}`);
  }

  #dependents(uid: string, caches: Caches<GarbageKinds>): { info: ServedResource; object: KubeObject }[] {
    const found: { info: ServedResource; object: KubeObject }[] = [];
    for (const info of this.#dependentKinds(uid)) {
      const cache = cacheOf(caches, info);
      if (cache === undefined || cache.size === 0) continue;
      for (const object of cache.by(ownerIndex, uid)) found.push({ info, object });
    }
    return found;
  }

  #hasDependents(uid: string, caches: Caches<GarbageKinds>): boolean {
    return this.#dependentKinds(uid).some((info) => (cacheOf(caches, info)?.count(ownerIndex, uid) ?? 0) > 0);
  }

  /** Returns the resources that may have dependents of an owner. */
  #dependentKinds(uid: string): readonly ServedResource[] {
    const custom = [...(this.#customDependents.get(uid) ?? [])].flatMap((name) => this.#custom.get(name) ?? []);
    return [...this.#extendedByCache.values(), ...this.#builtIn.values(), ...custom];
  }

  /**
   * Finds the resource of an owner. As in client-go's RESTMapper, the kind may be in small letters, and the version
   * must be served.
   */
  #infoOf({ apiVersion, kind }: OwnerReference): ServedResource | undefined {
    const groupVersion = parseApiVersion(apiVersion);
    if (groupVersion === undefined) return undefined;
    return this.#byKind.get(kindKey({ kind, ...groupVersion })) ?? this.#extended.find({ kind, ...groupVersion });
  }

  /** Tells whether the kind may be served by an extension API server that has not answered yet. */
  #isPending({ apiVersion }: OwnerReference, caches: Caches<GarbageKinds>): boolean {
    const { group, version } = parseApiVersion(apiVersion) ?? { group: '', version: '' };
    const registration = (caches[registrationCache] as Cache).get(`${version}.${group}`);
    return extendedVersion(registration) !== undefined && !this.#extended.isKnown({ group, version });
  }
}

/** Tells whether a change may have added new kinds. */
function mayServeMore({ cache, old, object }: CacheChange<GarbageKinds>): boolean {
  if (cache !== registrationCache) return cache === definitionCache;
  return extendedVersion(object ?? undefined) !== undefined && extendedVersion(old ?? undefined) === undefined;
}

function ownerKindKey({ group, kind }: Pick<GroupVersionKind, 'group' | 'kind'>): string {
  return `${kind.toLowerCase()}.${group}`;
}

function kindKey({ group, version, kind }: GroupVersionKind): string {
  return `${kind}.${version}.${group}`;
}

/**
 * Tells whether two versions of an object are the same to the graph. A plan that failed for the earlier version is
 * repeated anyway.
 */
function isAlike({ metadata: old }: KubeObject, { metadata }: KubeObject): boolean {
  return (
    old.uid === metadata.uid &&
    old.deletionTimestamp === metadata.deletionTimestamp &&
    equalJson(old.finalizers, metadata.finalizers) &&
    equalJson(old.ownerReferences, metadata.ownerReferences)
  );
}

/** A second deletion can turn an owner that was orphaning its dependents into one that waits for them. */
function begins(isSo: (object: KubeObject) => boolean, old: KubeObject | null, object: KubeObject): boolean {
  return isSo(object) && (old === null || !isSo(old));
}

function concernsItself(object: KubeObject): boolean {
  return ownerReferencesOf(object).length > 0 || isDeletingDependents(object) || isOrphaningDependents(object);
}

/** Right after a CustomResourceDefinition is created, its cache does not exist yet. */
function cacheOf(caches: Caches<GarbageKinds>, info: ServedResource): Cache | undefined {
  return caches[cacheName(info)] as Cache | undefined;
}
