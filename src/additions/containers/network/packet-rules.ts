/**
 * The nftables rules for the Linux containers of a node, from the same routes and limits that `worker` pods use.
 *
 *   guard      before all: the machine's own programs at 127.0.0.1 stay out of reach
 *   services   connections to Services get the address of an endpoint
 *   faults     packets that an injected fault loses are dropped (fault-rules.ts)
 *   limits     new connections that NetworkPolicies forbid are dropped. The link tells the pod, whatever address its
 *              packets have
 *   inward     pods in a network of CNI plugins take no connections through their link to the cluster, because the
 *              plugins guard only their own network
 *   sources    other machines see the address of this one. A pod that reaches itself through a Service sees that of the
 *              node, so that its replies take the same way back
 *
 * UDP is not translated here, because Linux would keep a client at an endpoint that has ended. The proxy of the machine
 * listens at these addresses instead, and at those with `sources`. It also connects to endpoints at the addresses of
 * nodes on other machines, where this machine does not listen.
 *
 * nft loads all rules or none. So nothing is written that it could refuse: IPv6 addresses have no effect here, and an
 * exception that cannot be written closes what it is an exception of.
 */

import { type AllowedPeer, type AllowedPorts, isPermitted } from '../../../kubernetes/ports/connection-rules.ts';
import {
  type ConnectionLimits,
  type Route,
  routeKey,
  type SocketAddress,
  type Tunnels,
} from '../../../kubernetes/ports/routes.ts';
import { type FaultRulesInput, faultRules } from './fault-rules.ts';
import { addressV4, blockV4, bothAddresses } from './packet-addresses.ts';

export interface PodLink {
  readonly link: string;
  readonly address: string;
  /** The address that CNI plugins gave to the pod. Absent in the built-in network. */
  readonly outerAddress?: string;
  /** True if nft has refused the rules for its NetworkPolicies. Then it cannot open connections. */
  readonly isClosed?: boolean;
}

export interface PacketRulesInput {
  readonly table: string;
  /** The beginning of the names of the links to pods. */
  readonly linkPrefix: string;
  readonly nodeAddress: string;
  readonly pods: readonly PodLink[];
  readonly routes: readonly Route[];
  readonly limits: ConnectionLimits;
  readonly tunnels: Tunnels;
  /** `version` is the name of an empty chain, by which the node sees that these faults are in force. */
  readonly faults?: FaultRulesInput & { readonly version: string };
}

type Rules = NonNullable<ConnectionLimits>[string];

/** Returns one command of nft that replaces the table at once. It has no line breaks. */
export function packetRules(input: PacketRulesInput): string {
  const { table, linkPrefix, nodeAddress, pods, limits, tunnels } = input;
  const routes = writableRoutes(input.routes);
  const translated = routes.filter((route) => isTranslated(route, tunnels));
  const others = routes.filter((route) => !isTranslated(route, tunnels));
  const links = `"${linkPrefix}*"`;
  const guarded = limits === null ? [] : pods.map((pod) => ({ ...pod, rules: rulesOf(pod, limits) }));
  const fresh = guarded.filter(({ rules }) => rules === unknown).flatMap(({ address }) => bothAddresses(address));
  const inOtherNetwork = pods.filter(({ outerAddress }) => outerAddress !== undefined).map(({ link }) => `"${link}"`);
  const chains = [
    chain('guard', 'type filter hook prerouting priority raw', [`iifname ${links} ip daddr 127.0.0.0/16 drop`]),
    ...translated.map((route, index) => chain(`service${index}`, '', [translation(route)])),
    chain('services', 'type nat hook prerouting priority dstnat', [
      `iifname != ${links} return`,
      ...mapOf(
        'ip daddr . tcp dport',
        translated.map(({ host, port }, index) => `${host} . ${port} : goto service${index}`),
      ),
    ]),
    ...faultChains(input, others),
    ...guarded.flatMap(({ rules, isClosed = false }, index) =>
      isClosed ? [chain(`limit${index}`, '', ['drop'])] : limitChains(index, rules, others),
    ),
    chain('limits', 'type filter hook prerouting priority -90', [
      'ct state != new return',
      ...(fresh.length === 0 ? [] : [`ip daddr { ${fresh.join(', ')} } drop`]),
      ...mapOf(
        'iifname',
        guarded.map(({ link }, index) => `"${link}" : goto limit${index}`),
      ),
    ]),
    ...(inOtherNetwork.length === 0
      ? []
      : [
          chain('inward', 'type filter hook forward priority filter', [
            `ct state new oifname { ${inOtherNetwork.join(', ')} } drop`,
          ]),
        ]),
    chain('sources', 'type nat hook postrouting priority srcnat', [
      ...pods.map(({ link, address }) => `oifname "${link}" ip saddr ${address} snat to ${nodeAddress}`),
      'ip saddr 240.0.0.0/4 oifname != "tmc*" masquerade',
    ]),
  ];
  const whole = `table ip ${table} { flags owner; ${chains.join(' ')} }`;
  return `add table ip ${table} { flags owner; }; delete table ip ${table}; ${whole}`;
}

/**
 * Returns the chains for the faults of the connections that pods have opened. Both see the address of the endpoint:
 * one runs after the translation of a Service address, and the other before its reversal.
 */
function faultChains(
  { faults, pods, routes, nodeAddress }: PacketRulesInput,
  untranslated: readonly Route[],
): readonly string[] {
  if (faults === undefined) return [];
  const version = chain(faults.version, '', []);
  if (faults.faults.rules.length === 0) return [version];
  const directions = [
    ['out', 'prerouting priority -95', 'ct direction original', 'iifname'],
    ['back', 'postrouting priority filter', 'ct direction reply', 'oifname'],
  ] as const;
  // The rules of a pod are removed with it, and its address then belongs to the machine again. Without this chain, the
  // machine would send TCP resets across a partition.
  const toVanished = mapOf(
    `ct direction reply ip daddr != ${nodeAddress} iifname`,
    pods.map(({ link }, index) => `"${link}" : goto out${index}`),
  );
  return directions
    .flatMap(([direction, hook, isOpener, linkName]) => [
      ...pods.map(({ address }, index) =>
        chain(`${direction}${index}`, '', faultRules(faults, { address, direction, routes, untranslated })),
      ),
      chain(direction, `type filter hook ${hook}`, [
        ...mapOf(
          `${isOpener} ${linkName}`,
          pods.map(({ link }, index) => `"${link}" : goto ${direction}${index}`),
        ),
      ]),
    ])
    .concat(chain('vanished', 'type filter hook input priority filter', toVanished), version);
}

/**
 * The policies for a new pod are not known at once. Until then it can only look up names, and other pods cannot reach
 * it. Linux repeats the first packet of a connection.
 */
const unknown: Rules = { egress: [], guarded: {} };

function rulesOf({ address, outerAddress = address }: PodLink, limits: NonNullable<ConnectionLimits>): Rules {
  return (Object.hasOwn(limits, outerAddress) ? limits[outerAddress] : undefined) ?? unknown;
}

/**
 * Returns the routes at IPv4 addresses, with their endpoints there. Two Services can name the same external address.
 */
function writableRoutes(routes: readonly Route[]): readonly Route[] {
  const found = new Map<string, Route>();
  for (const route of routes) {
    const host = addressV4(route.host);
    if (host === null) continue;
    const endpoints = route.endpoints.filter((endpoint) => addressV4(endpoint.host) !== null);
    const written = { ...route, host, endpoints };
    const key = routeKey(written);
    if (!found.has(key)) found.set(key, written);
  }
  return [...found.values()];
}

function chain(name: string, base: string, rules: readonly string[]): string {
  return `chain ${name} { ${[base, ...rules]
    .filter((each) => each !== '')
    .map((each) => `${each}; `)
    .join('')}};`;
}

function mapOf(key: string, entries: readonly string[]): readonly string[] {
  return entries.length === 0 ? [] : [`${key} vmap { ${entries.join(', ')} }`];
}

function isTranslated(route: Route, { nodes }: Tunnels): boolean {
  const { protocol, endpoints, sources } = route;
  const isThroughTunnel = endpoints.some((endpoint) => Object.hasOwn(nodes, endpoint.host));
  const isServed = endpoints.length > 0 && !isOfCluster(route);
  return protocol === 'tcp' && isServed && sources === undefined && !isThroughTunnel;
}

/** Returns whether the cluster itself listens at the address of a Service, as its name server does. */
function isOfCluster({ host, port, endpoints }: Route): boolean {
  return endpoints.some((endpoint) => endpoint.host === host && endpoint.port === port);
}

/** With session affinity, the client's address decides. So it keeps its endpoint while the endpoints do not change. */
function translation({ endpoints, affinityMs }: Route): string {
  const [first] = endpoints;
  if (endpoints.length === 1) return `ip protocol tcp dnat to ${first?.host}:${first?.port}`;
  const choice = affinityMs > 0 ? 'jhash ip saddr' : 'numgen random';
  const mapEntries = endpoints.map(({ host, port }, index) => `${index} : ${host} . ${port}`);
  return `ip protocol tcp dnat to ${choice} mod ${endpoints.length} map { ${mapEntries.join(', ')} }`;
}

/**
 * Returns the chains for the new connections of one pod: first the policies of the pods that it connects to, then its
 * own. Addresses of Services have been translated already, except for those in `untranslated`.
 */
function limitChains(index: number, rules: Rules, untranslated: readonly Route[]): readonly string[] {
  const { egress, guarded } = rules;
  const behindProxy = untranslated
    .filter(({ endpoints }) => endpoints.length > 0)
    .map((route) => {
      const { host, port, protocol, endpoints } = route;
      // Policies cannot name what the cluster itself serves, because it has no pods. For other Services the proxy
      // chooses the endpoint, and does not know the policies, so each one must be allowed.
      const isAllowed = isOfCluster(route) || endpoints.every((endpoint) => mayReach(rules, route, endpoint));
      return `ip daddr ${host} ${protocol} dport ${port} ${isAllowed ? 'accept' : 'drop'}`;
    });
  const own = egress === null ? ['accept'] : [...egress.flatMap(peerRules), 'drop'];
  const closed = Object.entries(guarded).flatMap(([pod, ports]) => {
    const address = addressV4(pod);
    return (address === null ? [] : bothAddresses(address)).flatMap((each) => [
      ...matches(`ip daddr ${each}`, ports).map((match) => `${match} goto egress${index}`),
      `ip daddr ${each} drop`,
    ]);
  });
  return [
    chain(`egress${index}`, '', own),
    chain(`limit${index}`, '', [...behindProxy, ...closed, `goto egress${index}`]),
  ];
}

function mayReach(rules: Rules, { protocol }: Route, { host, port }: SocketAddress): boolean {
  return isPermitted(rules, protocol.toUpperCase(), host, port);
}

function peerRules({ block, except, ports }: AllowedPeer): readonly string[] {
  const allowed = blockV4(block);
  const excluded = except.map(blockV4);
  if (allowed === null || excluded.includes(null)) return [];
  const conditions = excluded.flatMap((each) => bothAddresses(each ?? '')).map((each) => ` ip daddr != ${each}`);
  // A block in a policy is for machines outside of the cluster. Only a pod has a second address.
  const addresses = block.includes('/') ? [allowed] : bothAddresses(allowed);
  return addresses
    .flatMap((address) => matches(`ip daddr ${address}${conditions.join('')}`, ports))
    .map((match) => `${match} accept`);
}

/** Returns the conditions for packets to the ports. */
function matches(match: string, ports: AllowedPorts): readonly string[] {
  if (ports === null) return [match];
  return ports.map(({ protocol, first, last }) => `${match} ${protocol.toLowerCase()} dport ${first}-${last}`);
}
