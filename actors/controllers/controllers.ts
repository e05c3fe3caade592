/**
 * The controller manager of one master. It takes part in the leader election, and while it leads, it runs each
 * controller as a child actor. If the leadership is lost, all of them end at once, together with their caches. Their
 * writes carry a fencing token (the `fence`), so the store refuses them after another master has been elected.
 */

import { combineLatest, concatMap, delay, from, map, merge, mergeMap, type Observable, of } from 'rxjs';
import {
  type ControllerArgs,
  type ControllersArgs,
  type ControllersProtocol,
  controllersCredentials,
  controllersElection,
} from '../../src/cluster/actor-args/controllers.ts';
import { whileLeading$ } from '../../src/kubernetes/election/while-leading.ts';
import { ApiConnection } from '../../src/kubernetes/informers/api-connection.ts';
import type { Actor } from '../../src/runtime/actor/actor.ts';
import { ofType, tells } from '../../src/runtime/actor/inputs.ts';
import { actorAt } from '../../src/runtime/actor/protocol.ts';

export const controllersActor: Actor<ControllersArgs, ControllersProtocol> = (inputs$, context) => {
  const { args, args$, self, child$, scheduler } = context;
  const { withoutShortcuts = [] } = args;
  const servers$ = args$.pipe(map(({ servers }) => servers));
  const api = new ApiConnection(
    { servers$, credentials: controllersCredentials, userAgent, withoutShortcuts },
    context,
  );
  const refusals$ = tells(inputs$, 'fenceLost');
  const candidacy = {
    key: controllersElection,
    name: args.candidate,
    ttlSeconds: args.roleLeaseSeconds,
    replicas$: args$.pipe(map(({ replicas }) => replicas)),
    refusals$: refusals$.pipe(map(() => 'a write was refused by the fence')),
    resign$: inputs$.pipe(ofType('stop')),
  };
  const led = {
    task: 'controllers',
    leaseName: 'kube-controller-manager',
    releasesLease: false,
    client: api.client,
    inputs$,
  };
  // The children follow this actor's choice of an API server, so they keep the shortcut `nextServer` and do not pin a
  // server themselves.
  const inherited = { withoutShortcuts: withoutShortcuts.filter((name) => name !== 'nextServer') };
  const controllers$ = whileLeading$(candidacy, led, context, (fence) => {
    const parent = actorAt<ControllersProtocol>(self.path);
    // One after the other, so that the first ones, which make pods, already work while the others start.
    const names$ = from(args.controllers).pipe(concatMap((name) => of(name).pipe(delay(0, scheduler))));
    const start$ = (controller: string): Observable<never> => {
      const childArgs$ = combineLatest([args$, api.pinned$]).pipe(
        map(([{ servers, settings, authority }, pinned]): ControllerArgs => {
          return {
            controller,
            servers: pinned === null ? servers : [pinned],
            settings,
            authority,
            fence,
            parent,
            ...inherited,
          };
        }),
      );
      const path = `${parent}/${controller}`;
      return child$({ path, role: 'controller', args$: childArgs$, ...(args.hasDedicatedThreads && { thread: path }) });
    };
    return names$.pipe(mergeMap(start$));
  });
  return merge(api.upkeep$, controllers$);
};

const userAgent = 'threemaster-controllers';
