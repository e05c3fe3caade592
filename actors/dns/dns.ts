/**
 * The cluster's DNS server, the counterpart of CoreDNS. It listens at the address of the Service `kube-dns`, on port 53
 * if the operating system permits it, and always on a second port, which pods with real programs are configured to use.
 * Its watches start with the first query. From then on, it answers from its caches, even if no API server is available.
 */

import { delay, EMPTY, filter, map, merge, type Observable, of, share, take } from 'rxjs';
import type { DnsArgs } from '../../src/cluster/actor-args/dns.ts';
import { ApiConnection } from '../../src/kubernetes/informers/api-connection.ts';
import type { NameServerCommand, NameServerEvent } from '../../src/kubernetes/ports/name-server-port.ts';
import type { Actor } from '../../src/runtime/actor/actor.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import { eventsOf, stopsAtOnce } from '../../src/runtime/actor/inputs.ts';
import type { AnyProtocol } from '../../src/runtime/actor/protocol.ts';
import { Answers } from './answers.ts';
import { published$ } from './publication.ts';

/** The result of an attempt to listen. */
type Attempt = Exclude<NameServerEvent, { type: 'asked' }>;

const wellKnownPort = 53;
const relistenMs = 1_000;
const credentials = { type: 'component', user: 'system:kube-dns', groups: ['system:masters'] } as const;

export const dnsActor: Actor<DnsArgs, AnyProtocol, { readonly names: NameServerEvent }> = (inputs$, context) => {
  const { args, args$, scheduler } = context;
  const { address: host, port, serviceAddress, etcdAddress } = args;
  // If the server listens directly at the cluster IP of `kube-dns`, no other program uses that address, so it can also
  // try port 53 and publish that port in the Service's endpoints.
  const hasOwnAddress = host === serviceAddress;
  const servers$ = args$.pipe(map(({ apiServers }) => apiServers));
  const api = new ApiConnection({ servers$, credentials, userAgent: 'threemaster-dns' }, context);
  const events$ = eventsOf(inputs$, 'names').pipe(share());
  const attempts$ = (at: number): Observable<Attempt> =>
    events$.pipe(filter((event): event is Attempt => event.type !== 'asked' && event.port === at));
  const failures$ = attempts$(port).pipe(filter(({ type }) => type === 'failed'));
  const wellKnown$ = hasOwnAddress ? attempts$(wellKnownPort).pipe(take(1), share()) : EMPTY;
  const listen = (at: number): Effect => toPort({ type: 'listen', host, port: at });

  const answered$ = new Answers(api, { serverAddress: serviceAddress, etcdAddress }, context)
    .answered$(events$)
    .pipe(map(toPort));
  const listensAgain$ = failures$.pipe(
    delay(relistenMs, scheduler),
    map(() => listen(port)),
  );
  const problems$ = merge(failures$.pipe(take(1)), wellKnown$.pipe(filter(({ type }) => type === 'failed'))).pipe(
    map((attempt) => failureLog(attempt, args)),
  );
  const publishedPort$ = wellKnown$.pipe(map(({ type }) => (type === 'listening' ? wellKnownPort : port)));
  const reported$ =
    args.balancer === undefined
      ? EMPTY
      : published$({ address: host, port$: publishedPort$, balancer: args.balancer }, api, context);
  const listens = (hasOwnAddress ? [wellKnownPort, port] : [port]).map(listen);
  return merge(api.upkeep$, answered$, listensAgain$, problems$, reported$, stopsAtOnce(inputs$), of(listens));
};

function toPort(command: NameServerCommand): Effect {
  return { type: 'io', port: 'names', command };
}

function failureLog(attempt: Attempt, { address, port }: DnsArgs): Effect {
  const error = 'message' in attempt ? attempt.message : '';
  if (attempt.port === port) {
    return {
      type: 'log',
      level: 'error',
      message: 'the name server cannot listen, and tries again',
      fields: { error },
    };
  }
  const fields = {
    error,
    remedy: 'if the system forbids it, run as root or set net.ipv4.ip_unprivileged_port_start to 53',
  };
  const message = `port 53 is not available, so DNS is served at ${address}:${port}, which pods are configured to use`;
  return { type: 'log', level: 'info', message, fields };
}
