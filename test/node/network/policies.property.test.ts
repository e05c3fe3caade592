/**
 * Random NetworkPolicies for a few pods. A connection is permitted exactly if the policies of both pods allow it. The
 * expected result comes from a check of each single connection with the objects themselves.
 */
import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random.ts';
import type {
  NetworkPolicy,
  NetworkPolicyPeer,
  NetworkPolicyPort,
} from '../../../src/kubernetes/kinds/networkpolicy/strategy.ts';
import type { Pod } from '../../../src/kubernetes/kinds/pod/types.ts';
import { isPermitted } from '../../../src/kubernetes/ports/connection-rules.ts';
import { limitsOf } from '../../../src/node/network/policy/node-limits.ts';

type Labels = Readonly<Record<string, string>>;

const seeds = Array.from({ length: 60 }, (_, index) => index + 1);
const teams: Readonly<Record<string, Labels>> = { shop: { team: 'a' }, lab: { team: 'b' } };
const namespaces = Object.entries(teams).map(([name, labels]) => ({ metadata: { name, labels } }));
const probes = [80, 443, 5432];

const pods = ['web', 'db', 'job'].flatMap((app, index) =>
  Object.keys(teams).map((namespace, other) => ({
    metadata: { name: app, namespace, uid: `${namespace}/${app}`, labels: { app } },
    spec: { nodeName: 'node', containers: [{ name: 'c', ports: [{ name: 'main', containerPort: probes[index] }] }] },
    status: { phase: 'Running', podIP: `10.244.${other}.${index + 1}` },
  })),
) as unknown as readonly Pod[];

function randomPolicy(random: Random, index: number): NetworkPolicy {
  const some = <T>(make: () => T): T[] => Array.from({ length: random.integer(0, 2) }, make);
  const selector = (labels: readonly Labels[]) => (random.chance(0.3) ? {} : { matchLabels: random.pick(labels) });
  const apps = ['web', 'db', 'job'].map((app) => ({ app }));
  const port = (): NetworkPolicyPort =>
    random.pick([{ port: 'main' }, { port: 80 }, { port: 80, endPort: 443 }, { protocol: 'UDP', port: 80 }, {}]);
  const peer = (): NetworkPolicyPeer => ({
    ...(random.chance(0.5) ? { namespaceSelector: selector(Object.values(teams)) } : {}),
    podSelector: selector(apps),
  });
  const types = random.pick([['Ingress'], ['Egress'], ['Ingress', 'Egress']]);
  const spec = {
    podSelector: selector(apps),
    policyTypes: types,
    ingress: some(() => ({ from: some(peer), ports: some(port) })),
    egress: some(() => ({ to: some(peer), ports: some(port) })),
  };
  return { metadata: { name: `p${index}`, namespace: random.pick(Object.keys(teams)) }, spec } as NetworkPolicy;
}

const has = (labels: Labels = {}, { matchLabels = {} }: { matchLabels?: Labels } = {}): boolean =>
  Object.entries(matchLabels).every(([key, value]) => labels[key] === value);

/** Tells whether the policies of `pod` for one direction allow its connection with `peer` at a port of `server`. */
function allows(policies: readonly NetworkPolicy[], isEgress: boolean, pod: Pod, peer: Pod, server: Pod, at: number) {
  const type = isEgress ? 'Egress' : 'Ingress';
  const own = policies.filter(
    ({ metadata, spec }) =>
      metadata.namespace === pod.metadata.namespace &&
      spec?.policyTypes?.includes(type) &&
      has(pod.metadata.labels, spec.podSelector),
  );
  const isMeant = (namespace: string | undefined, { namespaceSelector, podSelector }: NetworkPolicyPeer): boolean =>
    (namespaceSelector === undefined
      ? peer.metadata.namespace === namespace
      : has(teams[peer.metadata.namespace ?? ''], namespaceSelector)) && has(peer.metadata.labels, podSelector);
  const isOpen = ({ protocol = 'TCP', port, endPort }: NetworkPolicyPort): boolean => {
    const first = port === 'main' ? server.spec.containers[0]?.ports?.[0]?.containerPort : port;
    return protocol === 'TCP' && (first === undefined || (Number(first) <= at && at <= (endPort ?? Number(first))));
  };
  const rules = own.flatMap(({ metadata, spec }) =>
    isEgress
      ? (spec?.egress ?? []).map(({ to = [], ports = [] }) => ({ metadata, peers: to, ports }))
      : (spec?.ingress ?? []).map(({ from = [], ports = [] }) => ({ metadata, peers: from, ports })),
  );
  const isAllowed = rules.some(
    ({ metadata, peers, ports }) =>
      (peers.length === 0 || peers.some((each) => isMeant(metadata.namespace, each))) &&
      (ports.length === 0 || ports.some(isOpen)),
  );
  return own.length === 0 || isAllowed;
}

test.each(seeds)('seed %i: a connection is permitted if both pods allow it', (seed) => {
  const random = new Random(seed);
  const policies = Array.from({ length: random.integer(0, 5) }, (_, index) => randomPolicy(random, index));
  const limits = limitsOf({ policies, pods, namespaces }, 'node') ?? {};
  for (const from of pods) {
    for (const to of pods) {
      for (const port of probes) {
        const rules = limits[from.status?.podIP ?? ''];
        const isExpected =
          from === to || (allows(policies, true, from, to, to, port) && allows(policies, false, to, from, to, port));
        const isAllowed = rules !== undefined && isPermitted(rules, 'TCP', to.status?.podIP ?? '', port);
        expect(isAllowed, `${from.metadata.uid} -> ${to.metadata.uid}:${port}`).toBe(isExpected);
      }
    }
  }
});
