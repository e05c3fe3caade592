/** `node:dns` of a simulated process, which asks the name server of the cluster. */
import dns from 'node:dns';
import { callbackify } from 'node:util';
import type { NameAnswer, NameRecord } from '../../../../kubernetes/ports/name-server-port.ts';
import { PodNames } from '../../../../programs/container/pod-names.ts';
import type { Restore } from '../../patch.ts';
import { lookUp, lookUpLater } from '../../worker-pods/pod-resolver.ts';
import type { ProcessNetwork } from './process-network.ts';
import { onNetwork } from './sockets.ts';

const errorCodes = {
  NOERROR: 'ENODATA',
  NXDOMAIN: 'ENOTFOUND',
  SERVFAIL: 'ESERVFAIL',
  NOTIMP: 'ENOTIMP',
  REFUSED: 'EREFUSED',
};

export function simulateLookups(): readonly Restore[] {
  return [
    onNetwork(dns, 'lookup', ({ names }, args, real) => lookUp(names, args, real)),
    onNetwork(dns.promises, 'lookup', ({ names }, args, real) => lookUpLater(names, args, real)),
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
    family === 6 ? [] : (await query(network, name, 'A')).map(({ data, ttl }) => ({ address: String(data), ttl })),
  );
}

/** Returns the module for a pod. All its resolvers ask the cluster. */
export function dnsModule(network: ProcessNetwork): { readonly promises: object } {
  const resolve = async (name: string, type = 'A', options?: { readonly ttl?: boolean }): Promise<unknown> =>
    (await query(network, name, type)).map((record) => resultOf(record, options?.ttl === true));
  const calls: Record<string, (name: string, options: never) => Promise<unknown>> = {
    resolve,
    reverse: (address) => resolve(`${address.split('.').reverse().join('.')}.in-addr.arpa`, 'PTR'),
  };
  for (const call of Object.keys(dns).filter((name) => /^resolve./.test(name))) {
    const type = { resolve4: 'A', resolve6: 'AAAA' }[call] ?? call.slice('resolve'.length).toUpperCase();
    calls[call] = (name, options) => resolve(name, type, options);
  }
  const moduleWith = (real: object, queries: object): object => {
    const members = { ...queries, getServers: () => network.names.servers.servers, setServers() {}, cancel() {} };
    function Resolver(this: object): void {
      Object.assign(this, members);
    }
    return { ...real, ...members, Resolver };
  };
  const callbacks = Object.fromEntries(Object.entries(calls).map(([name, call]) => [name, callbackify(call)]));
  return { ...moduleWith(dns, callbacks), promises: moduleWith(dns.promises, calls) };
}

async function query(network: ProcessNetwork, hostname: string, type: string): Promise<readonly NameRecord[]> {
  const { timeoutMs, attempts } = network.names.servers;
  const socket = network.nextSocket();
  let answer: NameAnswer | undefined;
  for (let left = attempts; left > 0 && answer === undefined; left -= 1) {
    answer = await new Promise<NameAnswer | undefined>((resolve) => {
      const timer = setTimeout(resolve, timeoutMs, undefined);
      network.receivers.set(socket, {
        receive(event) {
          clearTimeout(timer);
          resolve(event.type === 'answer' ? event.answer : undefined);
        },
      });
      network.access.send({ type: 'query', socket, question: { name: hostname.replace(/\.$/, ''), type } });
    });
  }
  network.receivers.delete(socket);
  const records = answer?.answers.filter((record) => record.type === type) ?? [];
  if (records.length > 0) return records;
  const code = answer === undefined ? 'ETIMEOUT' : errorCodes[answer.code];
  const syscall = `query${type[0]}${type.slice(1).toLowerCase()}`;
  throw Object.assign(new Error(`${syscall} ${code} ${hostname}`), { code, syscall, hostname });
}

function resultOf({ type, data, ttl }: NameRecord, withTtl: boolean): unknown {
  if (type === 'SRV') return { name: data.target, port: data.port, priority: data.priority, weight: data.weight };
  return withTtl ? { address: data, ttl } : data;
}
