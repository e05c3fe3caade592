/** The watches of one controller: which of them begin at once, and which when they are needed. */
import { NEVER } from 'rxjs';
import { expect, test, vi } from 'vitest';
import type { AnyController } from '../../../src/control-plane/controllers/controller.ts';
import { garbageCollectionController } from '../../../src/control-plane/controllers/garbagecollection/controller.ts';
import { definitionCache } from '../../../src/control-plane/controllers/served-resources.ts';
import { statefulSetController } from '../../../src/control-plane/controllers/statefulset/controller.ts';
import { ControllerCaches } from '../../../src/control-plane/work-loop/caches.ts';
import { ChangeMapper } from '../../../src/control-plane/work-loop/change-mapper.ts';
import type { KeyQueue } from '../../../src/control-plane/work-loop/key-queue.ts';
import type { ApiConnection } from '../../../src/kubernetes/informers/api-connection.ts';
import { Informer, type InformerOptions } from '../../../src/kubernetes/informers/informer.ts';
import { Memo } from '../../../src/runtime/actor/memo.ts';

test('pods are watched when there is an object that needs them', () => {
  const informers = new Map<string, Informer>();
  const watched: string[] = [];
  const api = {
    informer: (options: InformerOptions) => {
      const informer = new Informer(options, new Memo());
      informers.set(options.resource.resource, informer);
      return informer;
    },
    changes$: (informer: Informer) => {
      watched.push(informer.selection.resource.resource);
      return NEVER;
    },
  } as unknown as ApiConnection;
  const caches = new ControllerCaches(statefulSetController as unknown as AnyController, api);
  caches.changes$.subscribe();
  expect(watched).toEqual(['statefulsets', 'controllerrevisions', 'persistentvolumeclaims']);
  expect(caches.byName['pods']?.size).toBe(0);
  caches.beginNeededBy('statefulSets');
  expect(watched).toHaveLength(3);
  const metadata = { name: 'web', namespace: 'default', uid: '1' };
  informers.get('statefulsets')?.indexer.set({ apiVersion: 'apps/v1', kind: 'StatefulSet', metadata });
  caches.beginNeededBy('statefulSets');
  caches.beginNeededBy('statefulSets');
  expect(watched.slice(3)).toEqual(['pods']);
});

test("a custom kind's cache is created and removed with its CRD, without reading other CRDs", () => {
  const informers = new Map<string, Informer>();
  const api = {
    informer: (options: InformerOptions) => {
      const informer = new Informer(options, new Memo());
      informers.set(options.resource.resource, informer);
      return informer;
    },
    changes$: () => NEVER,
  } as unknown as ApiConnection;
  const controller = garbageCollectionController([]);
  const watch = vi.spyOn(controller.dynamic, 'watches');
  const caches = new ControllerCaches(controller as unknown as AnyController, api);
  const queue = { add: () => {}, dispatchDueKeys: () => {} } as unknown as KeyQueue;
  const mapper = new ChangeMapper({ ...controller, keys: () => [] } as unknown as AnyController, caches, queue);
  const { indexer } = informers.get('customresourcedefinitions');
  const define = (plural: string, isServed: boolean) => {
    const versions = [{ name: 'v1', served: isServed }];
    const spec = { group: 'a.io', scope: 'Namespaced', names: { plural, kind: 'Pet' }, versions };
    const status = { conditions: [{ type: 'Established', status: 'True' }] };
    const object = { metadata: { name: `${plural}.a.io` }, spec, status };
    indexer.set(object);
    mapper.map({ cache: definitionCache, changes: [{ type: 'added', object }] });
    return Object.keys(caches.byName).filter((name) => name.endsWith('.a.io'));
  };
  expect(define('cats', true)).toEqual(['cats.a.io']);
  expect(define('dogs', true)).toEqual(['cats.a.io', 'dogs.a.io']);
  expect(define('cats', false)).toEqual(['dogs.a.io']);
  expect(watch).toHaveBeenCalledTimes(3);
});
