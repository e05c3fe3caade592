/**
 * An RxJS operator that removes the endpoints of a Service from a proxy's routes only after a delay, as a real
 * kube-proxy lags behind the API. It does nothing unless `removesEndpointsLate` is set.
 */
import {
  defer,
  filter,
  identity,
  type MonoTypeOperatorFunction,
  map,
  merge,
  mergeMap,
  of,
  timeInterval,
  timer,
} from 'rxjs';
import type { ProxyArgs } from '../../src/cluster/actor-args/proxy.ts';
import type { RouteChanges } from '../../src/kubernetes/ports/routes.ts';
import type { ServiceEndpoint } from '../../src/node/network/service-endpoint.ts';
import { removalDelayMs, StaleEndpoints } from '../../src/node/network/stale-endpoints.ts';
import type { StreamContext } from '../../src/runtime/actor/actor.ts';

export function withLateRemovals({
  args,
  random,
  scheduler,
}: StreamContext<ProxyArgs>): MonoTypeOperatorFunction<RouteChanges<ServiceEndpoint>> {
  if (args.removesEndpointsLate !== true) return identity;
  return (changes$) =>
    defer(() => {
      const stale = new StaleEndpoints();
      return changes$.pipe(
        timeInterval(scheduler),
        mergeMap(({ value: changes, interval }) => {
          const { now, kept } = stale.take(changes);
          if (kept.length === 0) return of(now);
          const synced$ = timer(removalDelayMs(interval, random), scheduler);
          return merge(of(now), synced$.pipe(map(() => stale.remove(kept))));
        }),
        filter((changes) => changes !== null),
      );
    });
}
