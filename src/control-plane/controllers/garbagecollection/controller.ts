/**
 * Deletes objects whose owners are gone, and carries out foreground deletion and orphaning. Keys are `CACHE
 * NAMESPACE/NAME`, where the cache is that of the object's resource. Only metadata are watched. The caches with their
 * index by owner are the ownership graph, so there is no second copy of it.
 * Models kubernetes pkg/controller/garbagecollector.
 *
 * An object without owners matters only while it is being deleted, or as an owner. So the cache of a resource has just
 * the objects that are owned or being deleted, until the first owner reference names its kind. Then it is listed again
 * and has all objects, and no key is reconciled in between. An owner that was deleted before is missing from that list.
 *
 * The kinds of extension API servers are discovered from time to time, under keys of their own: `discovery NAME`, with
 * the name of the APIService.
 */
import type { KubeObject } from '../../../kubernetes/api/object-meta.ts';
import type { ResourceInfo } from '../../../kubernetes/kinds/registry.ts';
import { type CacheChange, type Caches, type Controller, sidesOf } from '../controller.ts';
import {
  discoveryIn,
  discoveryRead,
  type ExtendedVersion,
  extendedVersion,
  registrationCache,
} from '../extended-resources.ts';
import { extensionLookMs, extensionRetryMs, garbageWorkers } from '../limits.ts';
import { plan } from '../plan.ts';
import { deletableResources } from '../served-resources.ts';
import { type GarbageKinds, Graph } from './graph.ts';
import { type GarbageObserved, reconcileGarbage } from './reconcile.ts';

/** An extension API server. `version` is undefined if its APIService is gone. */
interface ServerObserved {
  readonly name: string;
  readonly version: ExtendedVersion | undefined;
}

type Observed = GarbageObserved | ServerObserved;

/**
 * The group of the watches for extension API servers. Any other cache is a group of its own, and none has this name.
 */
const extendedGroup = 'extended';
/** No resource has this name. */
const serverPrefix = 'discovery ';

export function garbageCollectionController(
  served: readonly ResourceInfo[] = deletableResources(),
): Controller<GarbageKinds, Observed> {
  const graph = new Graph(served);
  return {
    name: 'garbage-collector',
    workers: garbageWorkers,
    watches: graph.watches,
    dynamic: {
      groupsOf: (cache, object) => graph.cachesToChoose(cache, object),
      watches: (caches, group) => (group === extendedGroup ? graph.extendedWatches() : graph.watchOf(group, caches)),
    },
    remember: () => null,
    keys: (change, caches) => [...serverKeys(change), ...graph.keys(change, caches)],
    observe: (key, caches) =>
      key.startsWith(serverPrefix) ? observeServer(key.slice(serverPrefix.length), caches) : graph.observe(key, caches),
    reads: (observed) =>
      isOfServer(observed) && observed.version !== undefined ? [discoveryRead(observed.version)] : [],
    reconcile: (observed, { responses }) => {
      if (!isOfServer(observed)) return reconcileGarbage(observed);
      const { name, version } = observed;
      const discovery = version === undefined ? null : discoveryIn(version, responses[0]);
      const changedWatches = graph.learn(name, discovery) ? extendedGroup : undefined;
      if (version === undefined) return plan([], { changedWatches });
      const isLate = discovery?.type === 'failed' && version.isAvailable;
      return plan([], { changedWatches, requeueAfterMs: isLate ? extensionRetryMs : extensionLookMs });
    },
  };
}

function isOfServer(observed: Observed): observed is ServerObserved {
  return 'name' in observed;
}

function serverKeys({ cache, old, object }: CacheChange<GarbageKinds>): readonly string[] {
  if (cache !== registrationCache) return [];
  const version = sidesOf({ old, object })
    .map(extendedVersion)
    .find((side) => side !== undefined);
  return version === undefined ? [] : [serverPrefix + version.name];
}

function observeServer(name: string, caches: Caches<GarbageKinds>): ServerObserved {
  const registration: KubeObject | undefined = caches[registrationCache]?.get(name);
  return { name, version: extendedVersion(registration) };
}
