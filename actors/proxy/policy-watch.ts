/**
 * Determines the connections that NetworkPolicies allow for the pods of a node. Pods and namespaces are watched only
 * while there is a policy.
 */
import {
  defer,
  distinctUntilChanged,
  filter,
  ignoreElements,
  map,
  merge,
  type Observable,
  of,
  shareReplay,
  switchMap,
  tap,
} from 'rxjs';
import { equalJson } from '../../src/kubernetes/api/json/json.ts';
import type { KubeObject } from '../../src/kubernetes/api/object-meta.ts';
import type { ApiConnection } from '../../src/kubernetes/informers/api-connection.ts';
import type { NetworkPolicy } from '../../src/kubernetes/kinds/networkpolicy/strategy.ts';
import type { Pod } from '../../src/kubernetes/kinds/pod/types.ts';
import type { ConnectionLimits } from '../../src/kubernetes/ports/routes.ts';
import { limitsOf } from '../../src/node/network/policy/node-limits.ts';
import type { StreamContext } from '../../src/runtime/actor/actor.ts';
import type { Connect } from './service-watch.ts';

const core = { group: '', version: 'v1' };

/** Emits the current limits, and again when they change. */
export function connectionLimits$(
  nodeName: string,
  connect: Connect,
  context: StreamContext,
): Observable<ConnectionLimits> {
  return defer(() => judged$(nodeName, connect(), context)).pipe(
    distinctUntilChanged((left, right) => equalJson(left, right)),
    shareReplay({ bufferSize: 1, refCount: true }),
  );
}

function judged$(nodeName: string, api: ApiConnection, { turnEnds$ }: StreamContext): Observable<ConnectionLimits> {
  const policies = api.informer<NetworkPolicy>({
    resource: { group: 'networking.k8s.io', version: 'v1', resource: 'networkpolicies' },
  });
  const pods = api.informer<Pod>({ resource: { ...core, resource: 'pods' } });
  const namespaces = api.informer<KubeObject>({ resource: { ...core, resource: 'namespaces' }, output: 'metadata' });
  let isStale = true;
  const markStale = (): void => void (isStale = true);
  const surroundings$ = merge(api.changes$(pods), api.changes$(namespaces)).pipe(tap(markStale), ignoreElements());
  // Changes of one turn are evaluated together.
  const limits$ = turnEnds$.pipe(
    filter(() => isStale && pods.hasSynced && namespaces.hasSynced),
    map(() => {
      isStale = false;
      return limitsOf(
        {
          policies: [...policies.indexer.values()],
          pods: [...pods.indexer.values()],
          namespaces: [...namespaces.indexer.values()],
        },
        nodeName,
      );
    }),
  );
  const arePolicies$ = api.changes$(policies).pipe(
    tap(markStale),
    filter(() => policies.hasSynced),
    map(() => policies.indexer.size > 0),
    distinctUntilChanged(),
  );
  return arePolicies$.pipe(switchMap((arePolicies) => (arePolicies ? merge(surroundings$, limits$) : of(null))));
}
