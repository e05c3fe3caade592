/** `node:dns` of a simulated process, which asks the name server of the cluster. */

import dns from 'node:dns';
import { callbackify } from 'node:util';
import type { NameAnswer, NameRecord } from '../../../../kubernetes/ports/name-server-port.ts';
import { type LookupRequest, nativeResolver } from '../../../../platform/nodejs/internals.ts';
import type { Restore } from '../../../../platform/nodejs/patch.ts';
import { currentSimulation, unscoped } from '../../../../platform/nodejs/scopes/scope.ts';
import { errorNumber } from '../../../../platform/nodejs/sockets/socket-handles.ts';
import { PodNames } from '../../container/pod-names.ts';
import { lookUp, lookUpLater } from '../../threads/pod-resolver.ts';
import { notSimulated } from '../not-simulated.ts';
import type { ProcessNetwork } from './process-network.ts';
import { onNetwork } from './sockets.ts';

/** What the queries of one resolver share. */
interface Channel extends Pick<dns.ResolverOptions, 'timeout' | 'tries'> {
  /** The name servers, if they are not the pod's own. */
  servers?: string[];
  readonly cancels: Set<() => void>;
}

type Style = (query: (name: string, ...rest: never[]) => Promise<unknown>) => unknown;

const { lookup: realLookup } = dns;
const errorCodes = {
  NOERROR: 'ENODATA',
  NXDOMAIN: 'ENOTFOUND',
  SERVFAIL: 'ESERVFAIL',
  NOTIMP: 'ENOTIMP',
  REFUSED: 'EREFUSED',
};

export function simulateLookups(): readonly Restore[] {
  return [
    // Sockets ask the real module, but must see what a pod has assigned to its own.
    onNetwork(dns, 'lookup', ({ names }, args, real) => {
      const own = currentSimulation()?.process?.builtIn('node:dns') as typeof dns | undefined;
      return own === undefined ? lookUp(names, args, real) : Reflect.apply(own.lookup, own, args);
    }),
    onNetwork(dns.promises, 'lookup', ({ names }, args, real) => lookUpLater(names, args, real)),
    // A library can have kept the function that it found before the simulation began, as the clients of a test do.
    onNetwork(nativeResolver(), 'getaddrinfo', ({ names }, args) => {
      const [request, name, family] = args as [LookupRequest, string, 0 | 4 | 6];
      names.find(name, family).then(
        (found) =>
          process.nextTick(() =>
            request.oncomplete(
              0,
              found.map(({ address }) => address),
            ),
          ),
        ({ code }: NodeJS.ErrnoException) =>
          process.nextTick(() => request.oncomplete(errorNumber(code === 'ENOTFOUND' ? 'EAI_NONAME' : 'EAI_AGAIN'))),
      );
      return 0;
    }),
    ...simulateQueries([dns, dns.Resolver.prototype], (module) => module),
    ...simulateQueries([dns.promises, dns.promises.Resolver.prototype], ({ promises }) => promises),
  ];
}

/** A test has the real module, whose queries would leave the simulation. */
function simulateQueries(
  holders: readonly object[],
  partOf: (module: ReturnType<typeof dnsModule>) => object,
): readonly Restore[] {
  const names = Object.keys(dns).filter((name) => /^resolve|^reverse$/.test(name));
  return holders.flatMap((holder) =>
    names.map((name) =>
      onNetwork(holder, name, (network, args) => {
        const module = network.singleton(dnsModule, () => dnsModule(network));
        return Reflect.apply(Reflect.get(partOf(module), name), undefined, args);
      }),
    ),
  );
}

/** `read` returns the text of `/etc/hosts` and `/etc/resolv.conf`. */
export function namesOf(network: ProcessNetwork, read: (path: string) => string): PodNames {
  // The simulated network has only IPv4.
  return new PodNames(read, undefined, async (name, family) =>
    family === 6
      ? []
      : (await query(network, { cancels: new Set() }, name, 'A')).map(({ data, ttl }) => ({
          address: String(data),
          ttl,
        })),
  );
}

/** Returns the module for a pod. All its resolvers ask the cluster. */
export function dnsModule(network: ProcessNetwork): { readonly promises: object } {
  const shared: Channel = { cancels: new Set() };
  const moduleWith = (real: object, style: Style): object => {
    function Resolver(this: object, options?: dns.ResolverOptions): void {
      if (options !== undefined) realResolver(options);
      Object.assign(this, resolverOf(network, { ...options, cancels: new Set() }, style));
    }
    return { ...real, ...resolverOf(network, shared, style), Resolver };
  };
  const lookup = new Proxy(realLookup, {
    apply(real, _, given) {
      const args = given.slice(0, typeof given[1] === 'function' ? 2 : 3);
      // Node.js checks the options, and needs no query for an address.
      if (args.length > 2) unscoped(() => real('127.0.0.1', args[1], () => {}));
      return lookUp(network.names, args, () => Reflect.apply(real, dns, args));
    },
  });
  const promises = moduleWith(dns.promises, (call) => call);
  return Object.assign(moduleWith(dns, callbackify as Style), { lookup, promises });
}

/** This resolver only checks arguments, and is never asked for a name. */
function realResolver(options?: dns.ResolverOptions): dns.Resolver {
  return unscoped(() => new dns.Resolver(options));
}

function resolverOf(network: ProcessNetwork, channel: Channel, style: Style): object {
  const resolve = async (name: string, type = 'A', options?: { readonly ttl?: boolean }): Promise<unknown> =>
    (await query(network, channel, name, type)).map((record) => resultOf(record, options?.ttl === true));
  const calls: Record<string, unknown> = {
    resolve: style(resolve),
    reverse: style((address) => resolve(`${address.split('.').reverse().join('.')}.in-addr.arpa`, 'PTR')),
  };
  for (const call of Object.keys(dns).filter((name) => /^resolve./.test(name))) {
    const type = { resolve4: 'A', resolve6: 'AAAA' }[call] ?? call.slice('resolve'.length).toUpperCase();
    calls[call] = style((name, options) => resolve(name, type, options));
  }
  return Object.assign(calls, {
    getServers: () => [...(channel.servers ?? network.names.servers.servers)],
    setServers(servers: readonly string[]): void {
      const real = realResolver();
      real.setServers(servers);
      channel.servers = real.getServers();
    },
    setLocalAddress: (...addresses: string[]) => realResolver().setLocalAddress(...addresses),
    cancel(): void {
      for (const cancel of channel.cancels) cancel();
    },
  });
}

async function query(
  network: ProcessNetwork,
  channel: Channel,
  hostname: string,
  type: string,
): Promise<readonly NameRecord[]> {
  const { timeoutMs, attempts, servers } = network.names.servers;
  if (channel.servers?.some((server) => servers.includes(server)) === false)
    throw notSimulated(`the name servers ${JSON.stringify(channel.servers)}`, 'leave out the call of setServers');
  const { timeout = -1, tries = attempts } = channel;
  const socket = network.nextSocket();
  let answer: NameAnswer | undefined;
  let isCancelled = false;
  for (let left = tries; left > 0 && answer === undefined; left -= 1) {
    if (isCancelled) break;
    answer = await new Promise<NameAnswer | undefined>((resolve) => {
      const end = (reply?: NameAnswer): void => {
        clearTimeout(timer);
        channel.cancels.delete(cancel);
        resolve(reply);
      };
      const cancel = (): void => {
        isCancelled = true;
        end();
      };
      const timer = setTimeout(end, timeout < 0 ? timeoutMs : timeout);
      channel.cancels.add(cancel);
      network.receivers.set(socket, { receive: (event) => end(event.type === 'answer' ? event.answer : undefined) });
      network.access.send({ type: 'query', socket, question: { name: hostname.replace(/\.$/, ''), type } });
    });
  }
  network.receivers.delete(socket);
  const records = answer?.answers.filter((record) => record.type === type) ?? [];
  if (records.length > 0) return records;
  const code = answer === undefined ? (isCancelled ? 'ECANCELLED' : 'ETIMEOUT') : errorCodes[answer.code];
  const syscall = `query${type[0]}${type.slice(1).toLowerCase()}`;
  throw Object.assign(new Error(`${syscall} ${code} ${hostname}`), { code, syscall, hostname });
}

function resultOf({ type, data, ttl }: NameRecord, withTtl: boolean): unknown {
  if (type === 'SRV') return { name: data.target, port: data.port, priority: data.priority, weight: data.weight };
  return withTtl ? { address: data, ttl } : data;
}
