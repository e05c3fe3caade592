/** Shows an informer to the checks of a simulation, which compare it with the store. */

import { type MonoTypeOperatorFunction, tap } from 'rxjs';
import { assert } from '../../base/assert.ts';
import { type KubeObject, objectKey } from '../api/object-meta.ts';
import type { Change, Informer } from './informer.ts';
import { revisionOf } from './watch-event.ts';

export interface ExposedInformer {
  readonly informer: Pick<Informer, 'selection' | 'revision'> & {
    readonly indexer: { values(): Iterable<KubeObject> };
  };
  /** The objects as the subscriber knows them from the changes. */
  readonly emitted: ReadonlyMap<string, KubeObject>;
}

/** Exposes the informer while its changes have a subscriber. */
export function exposeInformer<T extends KubeObject>(
  informer: Informer<T>,
  exposed: Map<object, string>,
): MonoTypeOperatorFunction<readonly Change<T>[]> {
  const emitted = new Map(Array.from(informer.indexer.values(), (object) => [objectKey(object), object]));
  const shown: ExposedInformer = { informer, emitted };
  return tap({
    subscribe: () => exposed.set(shown, 'informer'),
    finalize: () => exposed.delete(shown),
    next: (changes) => {
      for (const { type, object } of changes) {
        const key = objectKey(object);
        const revision = revisionOf(object);
        const known = emitted.get(key);
        const isNew = type === 'deleted' || known === undefined || revision === 0 || revision > revisionOf(known);
        assert(isNew, 'an informer tells of each version once, and in order', { key, revision });
        if (type === 'deleted') emitted.delete(key);
        else emitted.set(key, object);
      }
    },
  });
}
