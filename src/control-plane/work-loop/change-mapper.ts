/**
 * Maps the changes of a controller's informer caches to the keys that it has to reconcile, as the event handlers of a
 * Kubernetes controller do. If that throws, the keys of the change are unknown, so the controller resyncs: it maps each
 * cached object on its own, as after a start. The resync is a key in the queue, and is retried with backoff while an
 * object still throws.
 */

import type { KubeObject } from '../../kubernetes/api/object-meta.ts';
import type { Change } from '../../kubernetes/informers/informer.ts';
import { revisionOf } from '../../kubernetes/informers/watch-event.ts';
import type { CacheChange, Watcher } from '../controllers/controller.ts';
import type { CachedObject, ControllerCaches, NamedChanges } from './caches.ts';
import type { KeyQueue } from './key-queue.ts';

/** No object has this name. */
export const resyncKey = '%resync';

export interface MappingFailure extends CachedObject {
  readonly error: unknown;
}

/** One bad object can make the mapping of many others throw. */
const reportedFailuresMax = 10;

export class ChangeMapper {
  readonly #controller: Watcher;
  readonly #caches: ControllerCaches;
  readonly #queue: KeyQueue;

  constructor(controller: Watcher, caches: ControllerCaches, queue: KeyQueue) {
    this.#controller = controller;
    this.#caches = caches;
    this.#queue = queue;
  }

  /** Adds the keys that the changes concern to the queue. Returns the exceptions to report. */
  map(named: NamedChanges): readonly MappingFailure[] {
    const failures = this.#map(named);
    if (failures.length > 0) this.#queue.add([resyncKey], 0);
    this.#queue.dispatchDueKeys();
    return failures.slice(0, reportedFailuresMax);
  }

  /** Does the work of `resyncKey`, and returns it to the queue. Returns the exceptions to report. */
  resync(): readonly MappingFailure[] {
    const because = this.#queue.causeOf(resyncKey);
    const all = this.#caches.relist();
    const failures = all.flatMap((named) => this.#map(named));
    const objects = all.reduce((sum, { changes }) => sum + changes.length, 0);
    this.#queue.pace(resyncKey, objects);
    if (failures.length === 0) this.#queue.succeeded(resyncKey, []);
    else this.#queue.failed(resyncKey, [], because, null);
    return failures.slice(0, reportedFailuresMax);
  }

  #map({ cache, changes }: NamedChanges): readonly MappingFailure[] {
    const caches = this.#caches;
    const failures: MappingFailure[] = [];
    const groups = new Map<string, KubeObject>();
    for (const change of changes) {
      const { object } = change;
      try {
        for (const group of this.#controller.dynamic?.groupsOf(cache, object) ?? []) groups.set(group, object);
        this.#queue.add(this.#controller.keys(cacheChange(cache, change), caches.byName), revisionOf(object));
        caches.assertIndexed(object);
      } catch (error) {
        failures.push({ cache, object, error });
      }
    }
    if (changes.length > 0) caches.beginNeededBy(cache);
    for (const [group, object] of groups) {
      try {
        caches.choose(group);
      } catch (error) {
        failures.push({ cache, object, error });
      }
    }
    return failures;
  }
}

function cacheChange(cache: string, change: Change): CacheChange<Record<string, KubeObject>> {
  switch (change.type) {
    case 'added':
      return { cache, old: null, object: change.object };
    case 'updated':
      return { cache, old: change.old, object: change.object };
    case 'deleted':
      return { cache, old: change.object, object: null };
  }
}
