/**
 * Redirects the module `dns` of Node.js in a container's thread to the name servers in the pod's files. `lookup`, which
 * all connections to names use, supports the hosts file and short names. `resolve` and related functions only send full
 * names to name servers, as in pods of any cluster. This is not a security boundary: threads and processes that a
 * module starts use the original module.
 */

import dns, { type LookupAddress, type LookupOptions } from 'node:dns';
import { isIP } from 'node:net';
import type { ContainerStartup } from '../../../kubernetes/ports/container-thread.ts';
import { publishPatches, replace } from '../../../platform/nodejs/patch.ts';
import type { ContainerFaults } from '../container/container-faults.ts';
import { ContainerPaths } from '../container/container-paths.ts';
import { type AskServers, type Family, PodNames, readNameFile } from '../container/pod-names.ts';
import type { ServiceRoutes } from '../container/service-routes.ts';
import { FaultyQueries } from './faulty-queries.ts';

type Callback = (error: Error | null, found?: string | readonly LookupAddress[], family?: number) => void;
type Functions = Record<string, (...args: unknown[]) => unknown>;

/** The functions that use the shared resolver of the module. */
const sharedResolver = [
  'getServers',
  'reverse',
  'resolve',
  ...Object.keys(dns).filter((name) => /^resolve./.test(name)),
];

/**
 * Redirects the name lookups of this thread to the name servers in its container's files. Until the program resolves a
 * name, this sends no question and opens no socket.
 */
export function resolveAsPod(startup: ContainerStartup, faults: ContainerFaults, routes: ServiceRoutes): void {
  const paths = new ContainerPaths(startup);
  const queries = new FaultyQueries(faults, routes, () => names.servers.timeoutMs * names.servers.attempts);
  const names: PodNames = new PodNames(
    (path) => readNameFile(paths.find('/', path).host),
    startup.nameServer,
    askingServers(queries),
  );
  const hasServers = names.servers.servers.length > 0;
  redirectLookups(names, (name) => hasServers || names.listed(String(name)).length > 0);
  if (hasServers) redirectResolvers(names, queries);
  publishPatches();
}

/** The machine looks up the names for which `isOfPod` returns false. */
function redirectLookups(names: PodNames, isOfPod: (name: unknown) => boolean): void {
  for (const [module, find] of [
    [dns, lookUp],
    [dns.promises, lookUpLater],
  ] as const) {
    const apply = (real: Functions[string], _: unknown, args: unknown[]): unknown =>
      isOfPod(args[0]) ? find(names, args, () => real(...args)) : real(...args);
    replace(module, 'lookup', new Proxy(module.lookup as Functions[string], { apply }) as never);
  }
}

/** Does what `dns.lookup` does. The `real` function reports invalid arguments and handles addresses. */
export function lookUp(names: PodNames, [hostname, ...rest]: unknown[], real: () => unknown): unknown {
  const hasOptions = typeof rest[0] !== 'function';
  const callback = rest[Number(hasOptions)] as Callback;
  const asked = askedFor(hostname, hasOptions ? rest[0] : undefined);
  if (asked === null || typeof callback !== 'function') return real();
  names.find(asked.name, asked.family).then(
    (found) => {
      const sorted = inOrder(found, asked.isSixFirst);
      // An error in the callback belongs to the program, not to this promise.
      process.nextTick(() =>
        asked.isAll ? callback(null, sorted) : callback(null, sorted[0]?.address, sorted[0]?.family),
      );
    },
    (error: Error) => process.nextTick(callback, error),
  );
  return {};
}

/** The promise form of the pod's lookup, in place of `dns.promises.lookup`. */
export async function lookUpLater(
  names: PodNames,
  [hostname, options]: unknown[],
  real: () => unknown,
): Promise<unknown> {
  const asked = askedFor(hostname, options);
  if (asked === null) return real();
  const sorted = inOrder(await names.find(asked.name, asked.family), asked.isSixFirst);
  return asked.isAll ? sorted : sorted[0];
}

interface Asked {
  readonly name: string;
  readonly family: Family;
  readonly isAll: boolean;
  readonly isSixFirst: boolean;
}

/** Returns null if the name is an address, or if the arguments are invalid. */
function askedFor(hostname: unknown, given: unknown): Asked | null {
  if (typeof hostname !== 'string' || hostname === '' || isIP(hostname) !== 0) return null;
  const options = (typeof given === 'number' ? { family: given } : (given ?? {})) as LookupOptions;
  const family = Number(String(options.family ?? 0).replace('IPv', ''));
  if (typeof options !== 'object' || (family !== 0 && family !== 4 && family !== 6)) return null;
  return { name: hostname, family, isAll: options.all === true, isSixFirst: options.order === 'ipv6first' };
}

function inOrder(found: readonly LookupAddress[], isSixFirst: boolean): readonly LookupAddress[] {
  return isSixFirst ? found.toSorted((left, right) => right.family - left.family) : found;
}

/**
 * Sets the name servers of the shared resolver when it is first used. Creating a resolver takes longer than the start
 * of many programs.
 */
function redirectResolvers(names: PodNames, queries: FaultyQueries): void {
  const { setServers } = dns;
  let isRedirected = false;
  const redirect = (): void => {
    if (isRedirected) return;
    isRedirected = true;
    queries.add(new OriginalResolver());
    // `setServers` also restores the original functions, which then use these servers.
    setServers(names.servers.servers);
    publishPatches();
  };
  // The types of Node.js have no common signature for these functions.
  for (const module of [dns, dns.promises] as unknown as Functions[]) {
    for (const name of [...sharedResolver, 'setServers']) {
      const own = module[name];
      if (own === undefined) continue;
      replace(module, name, (...args) => {
        redirect();
        const current = name === 'setServers' ? own : module[name];
        return current?.(...args);
      });
    }
  }
  const serversOf = (): readonly string[] => names.servers.servers;
  replace(
    dns,
    'Resolver',
    class extends dns.Resolver {
      constructor(...args: ConstructorParameters<typeof dns.Resolver>) {
        super(...args);
        queries.add(this, ...args);
        this.setServers(serversOf());
      }
    },
  );
  replace(
    dns.promises,
    'Resolver',
    class extends dns.promises.Resolver {
      constructor(...args: ConstructorParameters<typeof dns.promises.Resolver>) {
        super(...args);
        queries.add(this, ...args);
        this.setServers(serversOf());
      }
    },
  );
}

const OriginalResolver = dns.promises.Resolver;

function askingServers(queries: FaultyQueries): AskServers {
  let asker: { readonly resolver: InstanceType<typeof OriginalResolver>; readonly key: string } | undefined;
  return async (name, family, { servers, timeoutMs, attempts }) => {
    const key = `${timeoutMs} ${attempts} ${servers.join()}`;
    if (asker?.key !== key) {
      const resolver = new OriginalResolver({ timeout: timeoutMs, tries: attempts });
      resolver.setServers(servers);
      queries.add(resolver);
      asker = { resolver, key };
    }
    const { resolver } = asker;
    return family === 4 ? resolver.resolve4(name, { ttl: true }) : resolver.resolve6(name, { ttl: true });
  };
}
