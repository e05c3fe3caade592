/**
 * The counterpart of kube-proxy. There is one such actor for each node, and one for the machine's own programs. It
 * chooses the endpoint of a Service for each connection. Programs in pods connect to the endpoint directly. For other
 * programs, the proxy listens at the Service's address and forwards the bytes.
 */

import { filter, map, merge, type Observable, ReplaySubject, switchMap } from 'rxjs';
import type { ProxyArgs, ProxyEvents } from '../../src/cluster/actor-args/proxy.ts';
import { type ProxyInput } from '../../src/cluster/actor-args/proxy.ts';
import type { ApiConnection } from '../../src/kubernetes/informers/api-connection.ts';
import { onDemand, whenServing$ } from '../../src/kubernetes/informers/operators.ts';
import type { ProxyProtocol } from '../../src/kubernetes/protocol/proxy.ts';
import type { Actor } from '../../src/runtime/actor/actor.ts';
import { type StreamContext } from '../../src/runtime/actor/actor.ts';
import { type Effect } from '../../src/runtime/actor/effect.ts';
import { stopsAtOnce } from '../../src/runtime/actor/inputs.ts';
import { connectToApi } from './connect-to-api.ts';
import { machineProxy } from './machine-proxy.ts';
import { needsProxy, nodeProxy, startupNotices } from './node-proxy.ts';
import { ServiceWatch } from './service-watch.ts';

export const proxyActor: Actor<ProxyArgs, ProxyProtocol, ProxyEvents> = (inputs$, context) => {
  if (context.args.nodeName === '') return merge(serve(inputs$, context), stopsAtOnce(inputs$));
  const served$ = inputs$.pipe(onDemand(needsProxy, (all$) => serve(all$, context)));
  return merge(startupNotices(context), served$, stopsAtOnce(inputs$));
};

function serve(
  inputs$: Observable<ProxyInput>,
  context: StreamContext<ProxyArgs>,
): Observable<Effect | readonly Effect[]> {
  const connection$ = new ReplaySubject<ApiConnection>(1);
  let connection: ApiConnection | undefined;
  const api = (): ApiConnection => {
    if (connection === undefined) connection$.next((connection = connectToApi('kube-proxy', context)));
    return connection;
  };
  const { balancer, nodeName } = context.args;
  const etcd$ = context.args$.pipe(
    map(({ etcd }) => etcd),
    filter((route) => route !== undefined),
  );
  const watch = new ServiceWatch(api, context, context.args, etcd$);
  const proxy$ = (nodeName === '' ? machineProxy : nodeProxy)(inputs$, watch, api, context);
  const begun$ = balancer === undefined ? proxy$ : whenServing$(balancer, context).pipe(switchMap(() => proxy$));
  const upkeep$ = connection$.pipe(switchMap((each) => each.upkeep$));
  return merge(upkeep$, begun$);
}
