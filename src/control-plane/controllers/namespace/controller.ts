/**
 * Deletes everything in a namespace that is being deleted. Keys are namespaces. All namespaced kinds are watched, as
 * metadata only, because the namespace is removed when none of them is left. Models kubernetes
 * pkg/controller/namespace/deletion.
 */
import { byNamespace } from '../../../kubernetes/api/object-index.ts';
import {
  isBeingDeleted,
  type KubeObject,
  nameOf,
  namespaceOf,
  objectKey,
  uidOf,
} from '../../../kubernetes/api/object-meta.ts';
import type { Namespace } from '../../../kubernetes/kinds/namespace/strategy.ts';
import type { ResourceInfo } from '../../../kubernetes/kinds/registry.ts';
import { type Cache, type CacheChange, type Caches, type Controller, sidesOf, type Watched } from '../controller.ts';
import { extendedVersion, extendedVersions, registrationCache, registrationWatch } from '../extended-resources.ts';
import { namespaceResource } from '../resources.ts';
import {
  bareResource,
  cacheName,
  customResources,
  customWatches,
  definitionCache,
  definitionWatch,
  deletableResources,
  eventResources,
  type ServedResource,
} from '../served-resources.ts';
import { extensionReads, type Remaining } from './extension-contents.ts';
import { type NamespaceObserved, reconcileNamespace, type Sweeps } from './reconcile.ts';

/** The namespaces themselves, and one cache per namespaced resource. */
export type NamespaceKinds = Record<string, KubeObject>;

/** No namespaced resource has this name. */
const namespaces = 'namespaces';

export function namespaceController(
  served: readonly ResourceInfo[] = deletableResources(),
  unwatched: readonly ResourceInfo[] = eventResources(),
): Controller<NamespaceKinds, NamespaceObserved, Sweeps> {
  const contents = served.filter((info) => info.isNamespaced);
  const indexes = { namespace: byNamespace };
  const watches: Record<string, Watched> = {
    [namespaces]: { resource: namespaceResource, output: 'object', indexes: {} },
    [definitionCache]: definitionWatch({}),
    [registrationCache]: registrationWatch({}),
  };
  for (const info of contents) {
    watches[cacheName(info)] = { resource: bareResource(info), output: 'metadata', indexes };
  }
  return {
    name: 'namespace-controller',
    watches,
    dynamic: customWatches(indexes, ({ isNamespaced }) => isNamespaced),
    remember: () => new Map(),
    keys: (change, caches) => namespaceKeys(change, caches),
    observe: (key, caches) => observe(key, caches, contents, unwatched),
    reads: ({ namespace, extensions }, { memory }) =>
      extensionReads(extensions, memory.get(uidOf(namespace)) ?? [], nameOf(namespace)),
    reconcile: reconcileNamespace,
  };
}

/** Changes in a namespace that is not being deleted are ignored. */
function namespaceKeys(change: CacheChange<NamespaceKinds>, caches: Caches<NamespaceKinds>): readonly string[] {
  const [object] = sidesOf(change);
  if (object === undefined) return [];
  // Namespaces may have waited for an extension API server.
  if (change.cache === registrationCache) return sidesOf(change).some(extendedVersion) ? terminating(caches) : [];
  const key = change.cache === namespaces ? objectKey(object) : namespaceOf(object);
  const namespace = cacheOf(caches, namespaces).get(key);
  return namespace !== undefined && isBeingDeleted(namespace) ? [key] : [];
}

function terminating(caches: Caches<NamespaceKinds>): readonly string[] {
  return [...cacheOf(caches, namespaces).values()].filter(isBeingDeleted).map(objectKey);
}

function observe(
  key: string,
  caches: Caches<NamespaceKinds>,
  builtIn: readonly ServedResource[],
  unwatched: readonly ServedResource[],
): NamespaceObserved | null {
  const namespace = cacheOf(caches, namespaces).get(key) as Namespace | undefined;
  if (namespace === undefined || !isBeingDeleted(namespace)) return null;
  const custom = customResources(caches[definitionCache] as Cache).filter(({ isNamespaced }) => isNamespaced);
  const contents = [...builtIn, ...custom];
  const remaining: Remaining[] = [];
  for (const info of contents) {
    // Right after a CustomResourceDefinition is created, its cache does not exist yet.
    const objects = (caches[cacheName(info)] as Cache | undefined)?.by('namespace', key) ?? [];
    if (objects.length > 0) remaining.push({ resource: bareResource(info), objects });
  }
  const extensions = extendedVersions(caches[registrationCache]);
  return { namespace, contents: [...contents, ...unwatched].map(bareResource), remaining, extensions };
}

function cacheOf(caches: Caches<NamespaceKinds>, name: string): Cache {
  return caches[name] as Cache;
}
