/**
 * The watches of pods and nodes that a Service proxy needs to reach the pods of other machines. A cluster on one
 * machine does not start them.
 */
import { distinctUntilChanged, filter, map, type Observable, startWith } from 'rxjs';
import { equalJson } from '../../src/kubernetes/api/json/json.ts';
import type { ApiConnection } from '../../src/kubernetes/informers/api-connection.ts';
import type { Node } from '../../src/kubernetes/kinds/node/strategy.ts';
import type { Pod } from '../../src/kubernetes/kinds/pod/types.ts';
import type { Tunnels } from '../../src/kubernetes/ports/routes.ts';
import { type MachineAddress, type PodState, podKey, tunnelsOf } from '../../src/node/network/distant-pods.ts';
import type { KnownNodes } from './known-nodes.ts';

const core = { group: '', version: 'v1' };

/** Emits all pods when they are known, then the changed ones. */
export function podStates$(api: ApiConnection): Observable<readonly PodState[]> {
  const pods = api.informer<Pod>({ resource: { ...core, resource: 'pods' } });
  return api.changes$(pods).pipe(
    startWith([]),
    filter(() => pods.hasSynced),
    map((changes, index) =>
      index === 0
        ? Array.from(pods.indexer.values(), (pod) => ({ key: podKey(pod), pod }))
        : changes.map(({ type, object }) => ({ key: podKey(object), pod: type === 'deleted' ? null : object })),
    ),
  );
}

/** Emits the tunnels of the other machines when the nodes are known, and again when they change. */
export function tunnels$({ nodes, changes$ }: KnownNodes<Node>, machine: MachineAddress): Observable<Tunnels> {
  return changes$.pipe(
    filter(() => nodes.hasSynced),
    map(() => tunnelsOf(nodes.indexer.values(), machine)),
    distinctUntilChanged((left, right) => equalJson(left, right)),
  );
}
