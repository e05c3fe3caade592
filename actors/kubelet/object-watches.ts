/**
 * Watches the objects that the pods of a node refer to. Each object has its own watch, which exists as long as a pod
 * needs the object.
 */
import { type Observable, tap } from 'rxjs';
import { type KubeObject, nameOf } from '../../src/kubernetes/api/object-meta.ts';
import type { ApiConnection } from '../../src/kubernetes/informers/api-connection.ts';
import { type ObjectNeed, selectionOf } from '../../src/node/kubelet/context/object-cache.ts';
import type { Kubelet } from '../../src/node/kubelet/kubelet.ts';
import type { StreamContext } from '../../src/runtime/actor/actor.ts';

export function watchObject$(
  need: ObjectNeed,
  kubelet: Kubelet,
  api: ApiConnection,
  { now }: StreamContext,
): Observable<unknown> {
  const informer = api.informer<KubeObject>(selectionOf(need));
  let isKnown = false;
  return api.changes$(informer).pipe(
    tap((changes) => {
      for (const { type, object } of changes) {
        kubelet.objectSet(need, nameOf(object), type === 'deleted' ? null : object, now());
      }
      if (isKnown || !informer.hasSynced) return;
      isKnown = true;
      kubelet.objectsKnown(need, now());
    }),
  );
}
