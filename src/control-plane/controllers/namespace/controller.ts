/**
 * Deletes everything in a namespace that is being deleted. Keys are namespaces. The namespace is removed when no object
 * is left in it, so the metadata of all namespaced kinds are watched, but only while a namespace waits for this. The
 * watches are limited to that namespace unless there are several. Models kubernetes pkg/controller/namespace/deletion.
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
  definitionCache,
  definitionWatch,
  deletableResources,
  eventResources,
  type ServedResource,
} from '../served-resources.ts';
import { extensionReads, type Remaining } from './extension-contents.ts';
import { awaitsContents, type NamespaceObserved, reconcileNamespace, type Sweeps } from './reconcile.ts';

/** The namespaces themselves, and one cache per namespaced resource. */
export type NamespaceKinds = Record<string, KubeObject>;

/** No namespaced resource has this name. */
const namespaces = 'namespaces';
/** The index of the namespaces whose contents have to be deleted, and its only value. */
const emptying = 'emptying';
const namespaceIndexes = { [emptying]: (namespace: Namespace) => (awaitsContents(namespace) ? [emptying] : []) };
const contentIndexes = { namespace: byNamespace };

export function namespaceController(
  served: readonly ResourceInfo[] = deletableResources(),
  unwatched: readonly ResourceInfo[] = eventResources(),
): Controller<NamespaceKinds, NamespaceObserved, Sweeps> {
  const contents = served.filter((info) => info.isNamespaced);
  const watches: Record<string, Watched> = {
    [namespaces]: { resource: namespaceResource, output: 'object', indexes: namespaceIndexes },
    [definitionCache]: definitionWatch({}),
    [registrationCache]: registrationWatch({}),
  };
  return {
    name: 'namespace-controller',
    watches,
    dynamic: {
      groupsOf: (cache, object) =>
        cache === definitionCache || (cache === namespaces && isBeingDeleted(object)) ? ['contents'] : [],
      watches: (caches) => contentWatches(caches, contents),
    },
    remember: () => new Map(),
    keys: (change, caches) => namespaceKeys(change, caches),
    observe: (key, caches) => observe(key, caches, contents, unwatched),
    reads: ({ namespace, extensions }, { memory }) =>
      extensionReads(extensions, memory.get(uidOf(namespace)) ?? [], nameOf(namespace)),
    reconcile: reconcileNamespace,
  };
}

function contentWatches(caches: Caches<NamespaceKinds>, builtIn: readonly ServedResource[]): Record<string, Watched> {
  const [first, second] = cacheOf(caches, namespaces).by(emptying, emptying);
  if (first === undefined) return {};
  const target = second === undefined ? { namespace: nameOf(first) } : {};
  const common = { output: 'metadata', indexes: contentIndexes, ...target } as const;
  const watches: Record<string, Watched> = {};
  for (const info of customContents(caches)) watches[cacheName(info)] = { resource: bareResource(info), ...common };
  for (const info of builtIn) watches[cacheName(info)] = { resource: bareResource(info), isOptional: false, ...common };
  return watches;
}

function customContents(caches: Caches<NamespaceKinds>): readonly ServedResource[] {
  return customResources(caches[definitionCache]).filter(({ isNamespaced }) => isNamespaced);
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
  if (namespace === undefined || !awaitsContents(namespace)) return null;
  const contents = [...builtIn, ...customContents(caches)];
  const remaining: Remaining[] = [];
  for (const info of contents) {
    const objects = cacheOf(caches, cacheName(info)).by('namespace', key);
    if (objects.length > 0) remaining.push({ resource: bareResource(info), objects });
  }
  const extensions = extendedVersions(caches[registrationCache]);
  return { namespace, contents: [...contents, ...unwatched].map(bareResource), remaining, extensions };
}

function cacheOf(caches: Caches<NamespaceKinds>, name: string): Cache {
  return caches[name] as Cache;
}
