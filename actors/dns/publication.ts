/**
 * Publishes the DNS server's address and port as the endpoints of the Service `kube-dns`. The server is an actor and
 * not a pod, so the endpoint controllers cannot find it.
 */

import { concatMap, ignoreElements, map, mergeMap, type Observable, of, retry, take, throwError, timer } from 'rxjs';
import { StatusError, statusErrorOf } from '../../src/kubernetes/api/status.ts';
import type { ApiConnection } from '../../src/kubernetes/informers/api-connection.ts';
import { whenServing$ } from '../../src/kubernetes/informers/operators.ts';
import type { BalancerRef } from '../../src/kubernetes/protocol/balancer.ts';
import { type Publication, publicationOf } from '../../src/node/network/dns/publication.ts';
import type { StreamContext } from '../../src/runtime/actor/actor.ts';

const retryMs = 1_000;

export interface DnsAddress {
  readonly address: string;
  /** Emits the port when the name server listens. */
  readonly port$: Observable<number>;
  /** The path of the balancer. */
  readonly balancer: BalancerRef;
}

/** Writes the address when a master can accept the write. Emits nothing. */
export function published$(
  { address, port$, balancer }: DnsAddress,
  api: ApiConnection,
  context: StreamContext,
): Observable<never> {
  const { run$, now, scheduler } = context;
  const write$ = ({ resource, object }: Publication): Observable<unknown> => {
    const { name = '', namespace = '' } = object.metadata;
    const send$ = (subject: Parameters<typeof api.client.send>[0]) =>
      run$(() => api.client.send(subject, () => now().monotonicMs));
    return send$({ verb: 'update', resource, namespace, name, body: object }).pipe(
      mergeMap((reply) =>
        reply.type === 'refused' && reply.status.code === 404
          ? send$({ verb: 'create', resource, namespace, body: object })
          : of(reply),
      ),
      map((reply) => {
        if (reply.type === 'refused') throw statusErrorOf(reply.status);
      }),
      retry({
        delay: (error: unknown) => (error instanceof StatusError ? timer(retryMs, scheduler) : throwError(() => error)),
      }),
    );
  };
  return port$.pipe(
    take(1),
    mergeMap((port) => whenServing$(balancer, context).pipe(mergeMap(() => publicationOf(address, port)))),
    concatMap(write$),
    ignoreElements(),
  );
}
