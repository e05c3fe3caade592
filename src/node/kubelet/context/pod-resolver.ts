/**
 * Computes the DNS configuration of a pod's containers.
 * Models kubernetes pkg/kubelet/network/dns/dns.go GetPodDNS.
 */
import { namespaceOf } from '../../../kubernetes/api/object-meta.ts';
import type { Pod, PodDnsConfig } from '../../../kubernetes/kinds/pod/types.ts';
import { clusterDomain } from '../../../kubernetes/kinds/service/domain.ts';
import type { ResolverSettings } from '../../../kubernetes/ports/resolver-settings.ts';

export interface NodeResolver {
  /** Addresses of the cluster's name server. */
  readonly cluster: readonly string[];
  /** The configuration of the machine's own programs. */
  readonly machine: ResolverSettings;
}

export interface PodResolver {
  readonly settings: ResolverSettings;
  /** Messages about omitted parts, for an event each. */
  readonly problems: readonly string[];
}

const serversMax = 3;
const searchesMax = 32;
const searchCharactersMax = 2_048;
const clusterOptions = ['ndots:5'];
const nobody: ResolverSettings = { servers: [], searches: [], options: [] };

export function podResolverOf(pod: Pod, node: NodeResolver): PodResolver {
  const { dnsConfig } = pod.spec;
  const base = baseOf(pod, node);
  return withinLimits(dnsConfig === undefined ? base : withConfig(base, dnsConfig));
}

function baseOf(pod: Pod, { cluster, machine }: NodeResolver): ResolverSettings {
  const { dnsPolicy = 'ClusterFirst', hostNetwork } = pod.spec;
  if (dnsPolicy === 'None') return nobody;
  const asksMachine = dnsPolicy === 'Default' || (dnsPolicy === 'ClusterFirst' && hostNetwork === true);
  if (asksMachine || cluster.length === 0) return machine;
  const own = [`${namespaceOf(pod)}.svc.${clusterDomain}`, `svc.${clusterDomain}`, clusterDomain];
  return { servers: cluster, searches: once([...own, ...machine.searches]), options: clusterOptions };
}

function withConfig(base: ResolverSettings, config: PodDnsConfig): ResolverSettings {
  const { nameservers = [], searches = [], options = [] } = config;
  const merged = new Map(
    base.options.map((option) => {
      const [name = '', ...value] = option.split(':');
      return [name, value.join(':')];
    }),
  );
  for (const { name = '', value = '' } of options) merged.set(name, value);
  return {
    servers: once([...base.servers, ...nameservers]),
    searches: once([...base.searches, ...searches]),
    options: Array.from(merged, ([name, value]) => (value === '' ? name : `${name}:${value}`)),
  };
}

function withinLimits(asked: ResolverSettings): PodResolver {
  const servers = asked.servers.slice(0, serversMax);
  let searches = asked.searches.slice(0, searchesMax);
  while (searches.join(' ').length > searchCharactersMax) searches = searches.slice(0, -1);
  const problems = [
    ...(searches.length === asked.searches.length ? [] : [problem('Search Line', 'search paths', 'search', searches)]),
    ...(servers.length === asked.servers.length ? [] : [problem('Nameserver', 'nameservers', 'nameserver', servers)]),
  ];
  return { settings: { ...asked, servers, searches }, problems };
}

function problem(limits: string, omitted: string, line: string, applied: readonly string[]): string {
  return `${limits} limits were exceeded, some ${omitted} have been omitted, the applied ${line} line is: ${applied.join(' ')}`;
}

function once(values: readonly string[]): readonly string[] {
  return [...new Set(values)];
}
