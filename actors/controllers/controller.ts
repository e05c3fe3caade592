/**
 * The actor of one controller. It exists while its master leads. All controllers work in the same way:
 *
 *   changes$    The caches change. Each change concerns some keys, which are added to the queue.
 *   dueKeys$    The delay of a key is over, and the caches show the last writes for it.
 *   reconciled  The controller reads the caches and returns its writes (reconciler.ts).
 *               A key that fails returns after a back-off.
 */
import { ignoreElements, map, merge, mergeMap, tap } from 'rxjs';
import type { CacheChange } from '../../src/control-plane/controllers/controller.ts';
import { makeController } from '../../src/control-plane/controllers/registry.ts';
import type { KubeObject } from '../../src/kubernetes/api/object-meta.ts';
import { ApiConnection } from '../../src/kubernetes/informers/api-connection.ts';
import type { Change } from '../../src/kubernetes/informers/informer.ts';
import { revisionOf } from '../../src/kubernetes/informers/watch-event.ts';
import { type ControllerArgs, controllersCredentials } from '../../src/kubernetes/protocol/args/controllers.ts';
import type { Actor } from '../../src/runtime/actor/actor.ts';
import { stopsAtOnce } from '../../src/runtime/actor/inputs.ts';
import { ControllerCaches } from './caches.ts';
import { KeyQueue } from './key-queue.ts';
import { Reconciler } from './reconciler.ts';

export const controllerActor: Actor<ControllerArgs> = (inputs$, context) => {
  const { args, args$ } = context;
  const controller = makeController(args.controller, args.settings);
  const servers$ = args$.pipe(map(({ servers }) => servers));
  const userAgent = `threemaster-controllers/${controller.name}`;
  const api = new ApiConnection({ servers$, credentials: controllersCredentials, userAgent }, context);
  const caches = new ControllerCaches(controller, api);
  const queue = new KeyQueue(caches, context, controller.workers);
  const reconciler = new Reconciler({ controller, caches, queue, client: api.client }, context);

  const changes$ = caches.changes$.pipe(
    tap(({ cache, changes }) => {
      for (const change of changes) {
        queue.add(controller.keys(cacheChange(cache, change), caches.byName), revisionOf(change.object));
      }
      if (changes.length > 0) caches.follow({ cache, changes });
      queue.look();
    }),
  );
  const reconciled$ = queue.dueKeys$.pipe(mergeMap((key) => reconciler.reconcile$(key)));
  return merge(api.upkeep$, reconciled$, changes$.pipe(ignoreElements()), stopsAtOnce(inputs$));
};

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
