/** An informer of nodes that the parts of a Service proxy share. One watch runs while there is any subscription. */
import { type Observable, share } from 'rxjs';
import type { KubeObject } from '../../src/kubernetes/api/object-meta.ts';
import type { ApiConnection } from '../../src/kubernetes/informers/api-connection.ts';
import type { Change, Informer } from '../../src/kubernetes/informers/informer.ts';
import type { Node } from '../../src/kubernetes/kinds/node/strategy.ts';

export interface KnownNodes<T extends KubeObject = KubeObject> {
  /** The informer, reduced to what its users read. */
  readonly nodes: { readonly hasSynced: boolean; readonly indexer: { values(): Iterable<T> } };
  readonly changes$: Observable<readonly Change<T>[]>;
}

const resource = { group: '', version: 'v1', resource: 'nodes' };

export function watchNodes(api: ApiConnection): KnownNodes<Node> {
  return known(api, api.informer<Node>({ resource }));
}

/** Watches only the metadata of nodes. */
export function watchNodeNames(api: ApiConnection): KnownNodes {
  return known(api, api.informer({ resource, output: 'metadata' }));
}

function known<T extends KubeObject>(api: ApiConnection, nodes: Informer<T>): KnownNodes<T> {
  return { nodes, changes$: api.changes$(nodes).pipe(share()) };
}
