/**
 * The API objects that the pods of a node refer to: ConfigMaps, Secrets, Services, claims and volumes. Each is watched
 * by itself, from the first pod that needs it until the last such pod is gone, so a kubelet reads no Secret that its
 * pods do not use. The cache decides which watches are needed; the actor opens and closes them, and passes on what they
 * bring.
 * Models kubernetes pkg/kubelet/util/manager/watch_based_manager.go.
 */

import { must } from '../../../base/assert.ts';
import type { GroupVersionResource } from '../../../kubernetes/api/group-version.ts';
import type { KubeObject } from '../../../kubernetes/api/object-meta.ts';

export type NeededResource =
  | 'configmaps'
  | 'secrets'
  | 'services'
  | 'persistentvolumeclaims'
  | 'persistentvolumes'
  | 'csidrivers'
  | 'resourceclaims';

/** A need for one object or, with an empty name, for all objects of a namespace. */
export interface ObjectNeed {
  readonly resource: NeededResource;
  /** Empty for resources without a namespace. */
  readonly namespace: string;
  readonly name: string;
}

/** Reads objects from the cache. */
export interface ObjectSource {
  /** Returns null when there is no such object, and undefined while that is not known. */
  find<T extends KubeObject>(resource: NeededResource, namespace: string, name: string): T | null | undefined;
  /**
   * Returns all objects of a namespace, sorted by name; undefined unless a pod needs all of them and they are known.
   */
  list<T extends KubeObject>(resource: NeededResource, namespace: string): readonly T[] | undefined;
}

/** The objects from the watch of one need. */
interface CachedObjects {
  readonly need: ObjectNeed;
  /** Uids of the pods that have this need. */
  readonly users: Set<string>;
  /** By name. */
  readonly objects: Map<string, KubeObject>;
  /** The watch has brought all objects that there are. */
  isKnown: boolean;
}

export class ObjectCache implements ObjectSource {
  /** By `keyOfNeed`. */
  readonly #cached = new Map<string, CachedObjects>();
  /** Keys of needs by the uid of the pod. */
  readonly #needsOf = new Map<string, ReadonlySet<string>>();
  #opened: ObjectNeed[] = [];
  #closed: ObjectNeed[] = [];

  /** Replaces the needs of a pod; a pod that has ended needs nothing. */
  want(uid: string, needs: readonly ObjectNeed[]): void {
    const former = this.#needsOf.get(uid);
    const keys = new Set(needs.map(keyOfNeed));
    for (const need of needs) this.#cachedFor(need).users.add(uid);
    for (const key of former ?? []) if (!keys.has(key)) this.#release(key, uid);
    if (keys.size === 0) this.#needsOf.delete(uid);
    else this.#needsOf.set(uid, keys);
  }

  /** Returns which watches have to be opened and closed since the last call. */
  takeChanges(): { readonly opened: readonly ObjectNeed[]; readonly closed: readonly ObjectNeed[] } {
    const changes = { opened: this.#opened, closed: this.#closed };
    this.#opened = [];
    this.#closed = [];
    return changes;
  }

  /** Takes an object from the watch of `need`, null when it was deleted; returns the uids of the pods that need it. */
  set(need: ObjectNeed, name: string, object: KubeObject | null): readonly string[] {
    const cached = this.#cached.get(keyOfNeed(need));
    if (cached === undefined) return [];
    if (object === null) cached.objects.delete(name);
    else cached.objects.set(name, object);
    return cached.isKnown ? [...cached.users] : [];
  }

  /** The watch of `need` has brought all its objects; returns the uids of the pods that waited for them. */
  known(need: ObjectNeed): readonly string[] {
    const cached = this.#cached.get(keyOfNeed(need));
    if (cached === undefined || cached.isKnown) return [];
    cached.isKnown = true;
    return [...cached.users];
  }

  find<T extends KubeObject>(resource: NeededResource, namespace: string, name: string): T | null | undefined {
    const cached = this.#cached.get(keyOfNeed({ resource, namespace, name }));
    if (cached?.isKnown !== true) return undefined;
    return (cached.objects.get(name) as T | undefined) ?? null;
  }

  list<T extends KubeObject>(resource: NeededResource, namespace: string): readonly T[] | undefined {
    const cached = this.#cached.get(keyOfNeed({ resource, namespace, name: '' }));
    if (cached?.isKnown !== true) return undefined;
    return [...cached.objects].sort(([left], [right]) => (left < right ? -1 : 1)).map(([, object]) => object as T);
  }

  #cachedFor(need: ObjectNeed): CachedObjects {
    const key = keyOfNeed(need);
    const known = this.#cached.get(key);
    if (known !== undefined) return known;
    const cached: CachedObjects = { need, users: new Set(), objects: new Map(), isKnown: false };
    this.#cached.set(key, cached);
    this.#opened.push(need);
    return cached;
  }

  #release(key: string, uid: string): void {
    const cached = must(this.#cached.get(key), 'an object that a pod needs is watched');
    cached.users.delete(uid);
    if (cached.users.size > 0) return;
    this.#cached.delete(key);
    // If `takeChanges` was not called since the need came up, there is no watch to close.
    if (this.#opened.includes(cached.need)) this.#opened = this.#opened.filter((need) => need !== cached.need);
    else this.#closed.push(cached.need);
  }
}

export function keyOfNeed({ resource, namespace, name }: ObjectNeed): string {
  return `${resource}/${namespace}/${name}`;
}

/** The API groups of the resources that are not in the core group. */
const groups: Partial<Record<NeededResource, string>> = {
  csidrivers: 'storage.k8s.io',
  resourceclaims: 'resource.k8s.io',
};

/** Returns the resource, namespace and selector to watch for `need`. */
export function selectionOf({ resource, namespace, name }: ObjectNeed): {
  readonly resource: GroupVersionResource;
  readonly namespace: string;
  readonly fieldSelector?: string;
} {
  const group = groups[resource] ?? '';
  return {
    resource: { group, version: 'v1', resource },
    namespace,
    ...(name === '' ? {} : { fieldSelector: `metadata.name=${name}` }),
  };
}
