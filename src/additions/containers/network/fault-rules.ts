/**
 * Writes the nftables rules that drop the packets of a Linux container according to the network faults that a test has
 * injected. `packet-rules.ts` includes them in the node's table. The first rule that matches a peer decides, so they
 * are ordered from single addresses to the whole cluster.
 */

import {
  addressOfEnd,
  type Link,
  machineHost,
  nameServerEnd,
  type PodFaults,
  PodLinks,
  rangeOf,
} from '../../../kubernetes/ports/pod-faults.ts';
import type { Route } from '../../../kubernetes/ports/routes.ts';
import { blockV4, bothAddresses } from './packet-addresses.ts';

/** A node, and the addresses of what the cluster itself serves. */
export interface NodeAddresses {
  readonly name: string;
  /** The address from which the programs of the machine connect to pods. */
  readonly address: string;
  readonly apiService: string | null;
  readonly nameServer: string | null;
}

export interface FaultRulesInput {
  readonly faults: PodFaults;
  readonly place: NodeAddresses;
}

interface PodDirection {
  readonly address: string;
  readonly direction: keyof Link;
  readonly routes: readonly Route[];
  /** The routes for which the proxy of the machine chooses the endpoint. */
  readonly untranslated: readonly Route[];
}

/** The programs of the machine, such as a test behind a Service without selector. Faults leave them connected. */
const machineBlock = '127.0.0.0/16';
const clusterBlock = '127.0.0.0/8';
const chanceSteps = 10_000;

/** Returns the rules for one direction of the connections that a pod opens. */
export function faultRules({ faults, place }: FaultRulesInput, pod: PodDirection): readonly string[] {
  const { address, direction, routes, untranslated } = pod;
  const links = new PodLinks(faults, { address, node: place });
  const peer = direction === 'out' ? 'ip daddr' : 'ip saddr';
  const peerPort = direction === 'out' ? 'dport' : 'sport';
  const rules = (block: string, drop: number, ports = ''): readonly string[] => {
    const written = blockV4(block);
    const blocks = written === null ? [] : bothAddresses(written);
    return blocks.flatMap((each) => verdicts(`${peer} ${each}${ports}`, drop));
  };
  const dropTo = (host: string): number => links.toAddress(host)[direction].drop;
  const api = routes.find(({ host }) => host === place.apiService)?.endpoints ?? [];
  // The proxy knows nothing of faults, so a Service behind it loses as many packets as its worst endpoint.
  const behindProxy = untranslated.flatMap(({ host, port, protocol, endpoints }) =>
    rules(host, Math.max(0, ...endpoints.map((each) => dropTo(each.host))), ` ${protocol} ${peerPort} ${port}`),
  );
  const isRange = (block: string): boolean => block.includes('/');
  const ends = faults.rules.flatMap(({ from, to, except = [] }) => [from, to, ...except]);
  const pods = new Set([address, ...ends.flatMap((end) => addressOfEnd(end) ?? [])]);
  const named = [...pods, place.address, rangeOf(address), ...Object.keys(faults.nodes)];
  return [
    ...api.flatMap(({ host, port }) => rules(host, links.toApi()[direction].drop, ` tcp ${peerPort} ${port}`)),
    ...Object.entries(faults.etcdServers).flatMap(([port, replica]) =>
      rules(machineHost, links.to(replica)[direction].drop, ` tcp ${peerPort} ${port}`),
    ),
    ...rules(place.nameServer ?? '', links.to(nameServerEnd)[direction].drop),
    ...behindProxy,
    ...named.filter((block) => !isRange(block)).flatMap((host) => rules(host, dropTo(host))),
    ...named.filter(isRange).flatMap((range) => rules(range, dropTo(range.slice(0, range.indexOf('/'))))),
    ...rules(machineBlock, 0),
    ...rules(clusterBlock, links.to('elsewhere')[direction].drop),
  ];
}

function verdicts(match: string, drop: number): readonly string[] {
  if (drop === 1) return [`${match} drop`];
  const lost = `${match} numgen random mod ${chanceSteps} < ${Math.ceil(drop * (chanceSteps - 1))} drop`;
  return [...(drop === 0 ? [] : [lost]), `${match} accept`];
}
