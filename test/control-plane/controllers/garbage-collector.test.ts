/** The objects that the garbage collector looks at when an owner changes. */
import { expect, test } from 'vitest';
import { Graph } from '../../../src/control-plane/controllers/garbagecollection/graph.ts';
import { cacheName, deletableResources } from '../../../src/control-plane/controllers/served-resources.ts';
import { Indexer } from '../../../src/kubernetes/informers/indexer.ts';

const served = deletableResources().filter(({ resource }) => resource === 'configmaps');
const cache = cacheName(served[0]);
const ownerReferences = [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'owner', uid: 'owner' }];

function owner(finalizer: string | null) {
  const deletion = finalizer === null ? {} : { deletionTimestamp: 'now', finalizers: [finalizer] };
  return { metadata: { name: 'owner', namespace: 'shop', uid: 'owner', ...deletion } };
}

test.each([null, 'orphan', 'example.com/keep'])(
  'an owner that changes from %s to foreground deletion enqueues its dependents',
  (before) => {
    const graph = new Graph(served);
    const objects = new Indexer(graph.watches[cache].indexes);
    const object = owner('foregroundDeletion');
    objects.set(object);
    objects.set({ metadata: { name: 'dependent', namespace: 'shop', uid: 'dependent', ownerReferences } });
    expect(graph.keys({ cache, old: owner(before), object }, { [cache]: objects })).toContain(
      `${cache} shop/dependent`,
    );
  },
);
