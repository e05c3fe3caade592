/** Public streams about which users can state invariants, in addition to those of `Cluster`, such as `events$`. */

import { defer, map, type Observable, switchMap } from 'rxjs';
import { text } from '../../../base/argument-checks.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import type { Leadership } from '../../../cluster/events.ts';
import { storagePrefix } from '../../../control-plane/apiserver/objects/storage/storage-prefix.ts';
import { readForPrograms } from '../../../kubernetes/api/json/json-for-programs.ts';
import type { KubernetesObject } from '../../../kubernetes/api/kubernetes-object.ts';
import { checkArguments, runningCluster } from '../../common/argument-checks.ts';
import { keys$ } from './feed.ts';

/** A change to an object, or an object that existed at the time of subscription. */
export interface ObjectsSeen<T = KubernetesObject> {
  readonly type: 'put' | 'delete';
  /** For a deletion: the last state of the object. */
  readonly object: T;
  readonly revision: number;
  /** All existing objects after this change, by namespace and name (`default/web-0`). Later changes modify this map. */
  readonly all: ReadonlyMap<string, T>;
}

/**
 * Returns the committed changes of a resource such as `pods`, in all namespaces.
 * @example objects$(cluster, 'pods').subscribe(({ all }) => console.log(all.size));
 */
export function objects$<T = KubernetesObject>(cluster: Cluster, resource: string): Observable<ObjectsSeen<T>> {
  checkArguments({ cluster: [cluster, runningCluster], resource: [resource, text('a resource such as "pods"')] });
  return defer(() => cluster.api.referenceOf(`${resource}/`)).pipe(
    switchMap(({ info }) => {
      const prefix = storagePrefix(info);
      const all = new Map<string, T>();
      return keys$(cluster, prefix).pipe(
        map(({ type, key, value, previous, revision }) => {
          const path = key.slice(prefix.length);
          const object = readObject<T>(value ?? previous ?? '{}', revision);
          if (type === 'put') all.set(path, object);
          else all.delete(path);
          return { type, object, revision, all };
        }),
      );
    }),
  );
}

function readObject<T>(text: string, revision: number): T {
  const object = readForPrograms(text) as { metadata?: object };
  return { ...object, metadata: { ...object.metadata, resourceVersion: String(revision) } } as T;
}

/**
 * Emits whenever a store replica reports that it is the leader. Unlike `cluster.storeLeader$`, it also shows a second
 * leader in the same term, which must never happen.
 * @example leaderClaims$(cluster).subscribe(({ leader, term }) => console.log(leader, term));
 */
export function leaderClaims$(cluster: Cluster): Observable<Leadership> {
  checkArguments({ cluster: [cluster, runningCluster] });
  return cluster.inspection.leaderClaims$;
}
