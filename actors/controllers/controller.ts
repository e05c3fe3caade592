/**
 * The actor of one Kubernetes controller. It exists while its master is the elected leader of the controllers. All
 * controllers work in the same way:
 *
 *   changes$    The caches change. Each change concerns some keys, which are added to the queue (change-mapper.ts).
 *   dueKeys$    The delay of a key is over, and the caches show the last writes for it.
 *   reconciled  The controller reads the caches and returns its writes (reconciler.ts).
 *               A key that fails or throws returns after a back-off, and the other keys carry on.
 */
import { filter, map, merge, mergeMap, type Observable } from 'rxjs';
import { type ControllerArgs, controllersCredentials } from '../../src/cluster/actor-args/controllers.ts';
import { makeController } from '../../src/control-plane/controllers/registry.ts';
import { ControllerCaches } from '../../src/control-plane/work-loop/caches.ts';
import { ChangeMapper, type MappingFailure, resyncKey } from '../../src/control-plane/work-loop/change-mapper.ts';
import { KeyQueue } from '../../src/control-plane/work-loop/key-queue.ts';
import { objectKey } from '../../src/kubernetes/api/object-meta.ts';
import { ApiConnection } from '../../src/kubernetes/informers/api-connection.ts';
import type { Actor } from '../../src/runtime/actor/actor.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import { stopsAtOnce } from '../../src/runtime/actor/inputs.ts';
import { Reconciler } from './reconciler.ts';

export const controllerActor: Actor<ControllerArgs> = (inputs$, context) => {
  const { args, args$ } = context;
  const { withoutShortcuts = [] } = args;
  const controller = makeController(args.controller, args.settings);
  const servers$ = args$.pipe(map(({ servers }) => servers));
  const userAgent = `threemaster-controllers/${controller.name}`;
  const api = new ApiConnection(
    { servers$, credentials: controllersCredentials, userAgent, withoutShortcuts },
    context,
  );
  const caches = new ControllerCaches(controller, api);
  const queue = new KeyQueue(caches, context, controller.workers);
  const reconciler = new Reconciler({ controller, caches, queue, client: api.client }, context);
  const mapper = new ChangeMapper(controller, caches, queue);

  const report$ = (failures: readonly MappingFailure[]): Observable<Effect> =>
    merge(...failures.map((failure) => reconciler.reportException$(objectKey(failure.object), failure, failure.error)));
  const changes$ = caches.changes$.pipe(
    map((changes) => mapper.map(changes)),
    filter((failures) => failures.length > 0),
    mergeMap(report$),
  );
  const reconciled$ = queue.dueKeys$.pipe(
    mergeMap((key) => (key === resyncKey ? report$(mapper.resync()) : reconciler.reconcile$(key))),
  );
  return merge(api.upkeep$, reconciled$, changes$, stopsAtOnce(inputs$));
};
