/**
 * Computes the connections that each pod may open, from all NetworkPolicies, pods and namespaces. A pod that no policy
 * selects has no restrictions. Otherwise a connection is allowed if one of its policies allows it. Both sides have to
 * allow a connection, and a pod can always connect to itself.
 * Models the rules of networking.k8s.io/v1 NetworkPolicy.
 */

import { assert } from '../../../base/assert.ts';
import { defaultServiceNetwork, nameServerAddress } from '../../../base/service-network.ts';
import { labelsOf, namespaceOf, type StringMap } from '../../../kubernetes/api/object-meta.ts';
import {
  compileLabelSelector,
  type LabelSelector,
  matchesLabels,
} from '../../../kubernetes/api/selectors/label-selector.ts';
import type {
  NetworkPolicy,
  NetworkPolicyPeer,
  NetworkPolicyPort,
} from '../../../kubernetes/kinds/networkpolicy/strategy.ts';
import { isTerminalPhase } from '../../../kubernetes/kinds/pod/phase.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import {
  type AllowedPeer,
  type AllowedPorts,
  type ConnectionRules,
  isWithin,
  type PortRange,
} from '../../../kubernetes/ports/connection-rules.ts';

const everywhere = ['0.0.0.0/0', '::/0'];
const portMax = 65_535;
const dnsPort = 53;
/** The cluster's name server is no pod, but policies select it as they would the pods of CoreDNS. */
const nameServer = {
  metadata: { name: 'coredns', namespace: 'kube-system', labels: { 'k8s-app': 'kube-dns' } },
  spec: { containers: [{ name: 'coredns', ports: [{ name: 'dns', containerPort: dnsPort, protocol: 'UDP' }] }] },
} as unknown as Pod;
/** Where other clusters have their name server, or a cache of it on each node. */
const privateBlocks = [
  '10.0.0.0/8',
  '100.64.0.0/10',
  '127.0.0.0/8',
  '169.254.0.0/16',
  '172.16.0.0/12',
  '192.168.0.0/16',
];

interface CompiledPeer {
  /** Null for pods in the policy's own namespace. */
  readonly namespaces: LabelSelector | null;
  readonly pods: LabelSelector;
  readonly block: { readonly cidr: string; readonly except: readonly string[] } | null;
}

interface CompiledRule {
  readonly ports: readonly NetworkPolicyPort[];
  /** Empty: all peers. */
  readonly peers: readonly CompiledPeer[];
}

interface CompiledPolicy {
  readonly namespace: string;
  readonly pods: LabelSelector;
  /** Null if the policy does not apply to this direction. */
  readonly ingress: readonly CompiledRule[] | null;
  readonly egress: readonly CompiledRule[] | null;
}

export class Policies {
  readonly #policies: readonly CompiledPolicy[];
  readonly #pods: readonly Pod[];
  /** The /24 ranges of the nodes that have pods. */
  readonly #ranges: readonly string[];
  readonly #labelsOfNamespace: (namespace: string) => StringMap;

  /** `pods` are all pods of the cluster. */
  constructor(
    policies: Iterable<NetworkPolicy>,
    pods: Iterable<Pod>,
    labelsOfNamespace: (namespace: string) => StringMap,
  ) {
    this.#policies = Array.from(policies, compile);
    this.#pods = Array.from(pods).filter((pod) => ownsAddress(pod) && pod.spec.hostNetwork !== true);
    this.#ranges = [...new Set(this.#pods.map((pod) => addressOf(pod).replace(/\d+$/, '0/24')))];
    this.#labelsOfNamespace = labelsOfNamespace;
  }

  /** Returns the connections that `source` may open. */
  rulesFor(source: Pod): ConnectionRules {
    assert(ownsAddress(source), 'connections come from a pod with an address', { uid: source.metadata.uid });
    const limiting = this.#policies.filter((policy) => policy.egress !== null && selects(policy, source));
    const guarded = this.#pods.flatMap((pod): (readonly [string, AllowedPorts])[] => {
      if (pod.metadata.uid === source.metadata.uid) return [];
      const guards = this.#policies.filter((policy) => policy.ingress !== null && selects(policy, pod));
      return guards.length === 0 ? [] : [[addressOf(pod), this.#portsFor(source, pod, guards)]];
    });
    const itself = { block: addressOf(source), except: [], ports: null };
    const allowed = limiting.flatMap((policy) =>
      (policy.egress ?? []).flatMap((rule) => this.#peersOf(policy.namespace, rule)),
    );
    const rules = { egress: limiting.length === 0 ? null : [itself, ...allowed], guarded: Object.fromEntries(guarded) };
    return this.#mayLookUp(source, limiting) ? rules : { isNameServerDenied: true, ...rules };
  }

  /** `limiting` has the policies for the connections from `source`. A query uses UDP. */
  #mayLookUp(source: Pod, limiting: readonly CompiledPolicy[]): boolean {
    const guards = this.#policies.filter((policy) => policy.ingress !== null && selects(policy, nameServer));
    const allows = (namespace: string, { ports, peers }: CompiledRule): boolean => {
      const isMeant = (peer: CompiledPeer): boolean =>
        peer.block === null ? this.#isMeant(namespace, peer, nameServer) : hasNameServer(peer.block, ports);
      return hasDnsPort(peerOf(nameServer, ports).ports) && (peers.length === 0 || peers.some(isMeant));
    };
    if (guards.length > 0 && !hasDnsPort(this.#portsFor(source, nameServer, guards))) return false;
    return (
      limiting.length === 0 || limiting.some(({ namespace, egress }) => egress?.some((rule) => allows(namespace, rule)))
    );
  }

  /** Returns the ports of `pod` to which some policy lets `source` connect. */
  #portsFor(source: Pod, pod: Pod, guards: readonly CompiledPolicy[]): AllowedPorts {
    const open: PortRange[] = [];
    for (const { namespace, ingress } of guards) {
      for (const { ports, peers } of ingress ?? []) {
        if (peers.length > 0 && !peers.some((peer) => this.#isMeant(namespace, peer, source))) continue;
        if (ports.length === 0) return null;
        open.push(...rangesOf(ports, pod));
      }
    }
    return open;
  }

  #isMeant(namespace: string, { namespaces, pods, block }: CompiledPeer, pod: Pod): boolean {
    // An ipBlock is for machines outside of the cluster, in both directions, because addresses of pods change.
    if (block !== null) return false;
    const isNear =
      namespaces === null
        ? namespaceOf(pod) === namespace
        : matchesLabels(namespaces, this.#labelsOfNamespace(namespaceOf(pod)));
    return isNear && matchesLabels(pods, labelsOf(pod));
  }

  #peersOf(namespace: string, { ports, peers }: CompiledRule): readonly AllowedPeer[] {
    const numbered = ports.length === 0 ? null : rangesOf(ports, null);
    if (peers.length === 0) {
      const named = ports.some(({ port }) => typeof port === 'string');
      const pods = named ? this.#pods.map((pod) => peerOf(pod, ports)) : [];
      return [...everywhere.map((block) => ({ block, except: [], ports: numbered })), ...pods];
    }
    return peers.flatMap((peer): readonly AllowedPeer[] => {
      if (peer.block !== null) {
        const { cidr, except } = peer.block;
        return [{ block: cidr, except: [...except, ...this.#ranges], ports: numbered }];
      }
      return this.#pods.filter((pod) => this.#isMeant(namespace, peer, pod)).map((pod) => peerOf(pod, ports));
    });
  }
}

function hasDnsPort(ports: AllowedPorts): boolean {
  return ports?.some(({ protocol, first, last }) => protocol === 'UDP' && first <= dnsPort && dnsPort <= last) ?? true;
}

/** A manifest is written for another cluster, so any private block counts if its rule names the port of DNS. */
function hasNameServer(
  { cidr, except }: NonNullable<CompiledPeer['block']>,
  ports: readonly NetworkPolicyPort[],
): boolean {
  const usual = nameServerAddress(defaultServiceNetwork);
  if (isWithin(usual, cidr)) return !except.some((each) => isWithin(usual, each));
  const [first = ''] = cidr.split('/');
  return ports.some(({ port }) => port === dnsPort) && privateBlocks.some((block) => isWithin(first, block));
}

function peerOf(pod: Pod, ports: readonly NetworkPolicyPort[]): AllowedPeer {
  return { block: addressOf(pod), except: [], ports: ports.length === 0 ? null : rangesOf(ports, pod) };
}

/** Returns the ranges of ports. Named ports are looked up in `pod`, and left out without one. */
function rangesOf(ports: readonly NetworkPolicyPort[], pod: Pod | null): readonly PortRange[] {
  return ports.flatMap(({ protocol = 'TCP', port, endPort }): readonly PortRange[] => {
    if (port === undefined) return [{ protocol, first: 1, last: portMax }];
    if (typeof port === 'number') return [{ protocol, first: port, last: endPort ?? port }];
    const named = (pod?.spec.containers ?? []).flatMap((container) => container.ports ?? []);
    return named
      .filter((each) => each.name === port && (each.protocol ?? 'TCP') === protocol)
      .map(({ containerPort }) => ({ protocol, first: containerPort, last: containerPort }));
  });
}

function compile(policy: NetworkPolicy): CompiledPolicy {
  const { podSelector, ingress = [], egress = [], policyTypes } = policy.spec ?? {};
  // The default for policyTypes is Ingress, and also Egress if the policy has egress rules.
  const types = policyTypes ?? ['Ingress', ...(egress.length > 0 ? ['Egress'] : [])];
  const rule = (ports: readonly NetworkPolicyPort[] = [], peers: readonly NetworkPolicyPeer[] = []): CompiledRule => ({
    ports,
    peers: peers.map(compilePeer),
  });
  return {
    namespace: namespaceOf(policy),
    pods: compileLabelSelector(podSelector ?? {}),
    ingress: types.includes('Ingress') ? ingress.map(({ ports, from }) => rule(ports, from)) : null,
    egress: types.includes('Egress') ? egress.map(({ ports, to }) => rule(ports, to)) : null,
  };
}

function compilePeer({ podSelector, namespaceSelector, ipBlock }: NetworkPolicyPeer): CompiledPeer {
  return {
    namespaces: namespaceSelector === undefined ? null : compileLabelSelector(namespaceSelector),
    pods: compileLabelSelector(podSelector ?? {}),
    block: ipBlock === undefined ? null : { cidr: ipBlock.cidr, except: ipBlock.except ?? [] },
  };
}

function selects({ namespace, pods }: CompiledPolicy, pod: Pod): boolean {
  return namespaceOf(pod) === namespace && pod.spec.hostNetwork !== true && matchesLabels(pods, labelsOf(pod));
}

/**
 * Tells whether a pod has an address. A finished pod has released it, and another pod may have it while the object
 * still exists.
 */
export function ownsAddress(pod: Pod): boolean {
  return addressOf(pod) !== '' && !isTerminalPhase(pod.status?.phase);
}

function addressOf({ status }: Pod): string {
  return status?.podIP ?? '';
}
