/** The connections that NetworkPolicies allow to a pod. */
import { expect, test } from 'vitest';
import { isPermitted } from '../../../src/kubernetes/ports/connection-rules.ts';
import { limitsOf } from '../../../src/node/network/policy/node-limits.ts';
import { Policies } from '../../../src/node/network/policy/policies.ts';

const address = { web: '127.64.0.1', db: '127.64.0.2', other: '127.64.1.3', host: '127.64.0.9' };
const namespaces = { shop: { team: 'a' }, lab: { team: 'b' } };

function pod(name, namespace = 'shop', spec = {}) {
  const ports = [{ name: 'sql', containerPort: 5432 }];
  return {
    metadata: { name, namespace, uid: name, labels: { app: name } },
    spec: { containers: [{ name: 'c', ports }], ...spec },
    status: { podIP: address[name] },
  };
}

const pods = {
  web: pod('web'),
  db: pod('db'),
  other: pod('other', 'lab'),
  host: pod('host', 'shop', { hostNetwork: true }),
};

/** Returns which connections `from -> to:port` are permitted. */
function permitted(specs, connections) {
  const policies = specs.map((spec, index) => ({ metadata: { name: `p${index}`, namespace: 'shop' }, spec }));
  const table = new Policies(policies, Object.values(pods), (namespace) => namespaces[namespace] ?? {});
  return connections.filter((connection) => {
    const [from, to, port, protocol = 'TCP'] = connection.split(/[ :/]/);
    return isPermitted(table.rulesFor(pods[from]), protocol, address[to] ?? to, Number(port));
  });
}

const toDb = ['web db:5432', 'other db:5432', 'web db:80', 'db db:80', 'db web:80'];
const db = { matchLabels: { app: 'db' } };

test.each([
  ['no policy leaves all', [], toDb],
  ['an empty policy takes nothing in', [{ podSelector: db }], ['db db:80', 'db web:80']],
  ['an empty rule takes all in', [{ podSelector: db, ingress: [{}] }], toDb],
  [
    'pods of the same namespace, at a port with a name',
    [{ podSelector: db, ingress: [{ from: [{ podSelector: {} }], ports: [{ port: 'sql' }] }] }],
    ['web db:5432', 'db db:80', 'db web:80'],
  ],
  [
    'pods of namespaces by label',
    [{ podSelector: db, ingress: [{ from: [{ namespaceSelector: { matchLabels: { team: 'b' } } }] }] }],
    ['other db:5432', 'db db:80', 'db web:80'],
  ],
  [
    'both selectors of one peer must hold',
    [
      {
        podSelector: db,
        ingress: [
          {
            from: [{ namespaceSelector: { matchLabels: { team: 'b' } }, podSelector: { matchLabels: { app: 'web' } } }],
          },
        ],
      },
    ],
    ['db db:80', 'db web:80'],
  ],
  [
    'policies add up',
    [{ podSelector: db }, { podSelector: db, ingress: [{ from: [{ podSelector: { matchLabels: { app: 'web' } } }] }] }],
    ['web db:5432', 'web db:80', 'db db:80', 'db web:80'],
  ],
  ['a policy for egress alone takes all in', [{ podSelector: db, policyTypes: ['Egress'] }], toDb.slice(0, 4)],
])('%s', (_name, specs, want) => {
  expect(permitted(specs, toDb)).toEqual(want);
});

test('egress: port ranges, protocols, and IP blocks with exceptions', () => {
  const spec = {
    podSelector: { matchLabels: { app: 'web' } },
    policyTypes: ['Egress'],
    egress: [
      {
        ports: [
          { port: 8000, endPort: 8010 },
          { port: 53, protocol: 'UDP' },
        ],
      },
      { to: [{ ipBlock: { cidr: '10.0.0.0/8', except: ['10.1.0.0/16'] } }] },
      { to: [{ podSelector: db }], ports: [{ port: 'sql' }] },
    ],
  };
  const asked = ['db:8010', 'db:8011', 'db:53', 'db:53/UDP', '10.2.3.4:1', '10.1.3.4:1', 'db:5432', 'other:5432'];
  expect(
    permitted(
      [spec],
      asked.map((each) => `web ${each}`),
    ),
  ).toEqual(['db:8010', 'db:53/UDP', '10.2.3.4:1', 'db:5432'].map((each) => `web ${each}`));
});

test('a block covers what is outside of the cluster, and no pods, in both directions', () => {
  const anywhere = { ipBlock: { cidr: '0.0.0.0/0', except: ['10.0.0.0/8'] } };
  const web = { matchLabels: { app: 'web' } };
  const egress = [{ podSelector: web, policyTypes: ['Egress'], egress: [{ to: [anywhere] }] }];
  expect(permitted(egress, ['web db:80', 'web 127.64.0.77:80', 'web 10.1.1.1:80', 'web 1.2.3.4:80'])).toEqual([
    'web 1.2.3.4:80',
  ]);
  expect(permitted([{ podSelector: db, ingress: [{ from: [anywhere] }] }], ['web db:80'])).toEqual([]);
});

test('a pod that has ended has no address, so its policies do not hold for the next one there', () => {
  const ended = { ...pods.db, status: { podIP: address.db, phase: 'Succeeded' } };
  const next = { ...pod('next'), status: { podIP: address.db }, spec: { containers: [], nodeName: 'n0' } };
  const source = { ...pods.web, spec: { containers: [], nodeName: 'n0' } };
  const policies = [
    { metadata: { name: 'p', namespace: 'shop' }, spec: { podSelector: db, policyTypes: ['Ingress', 'Egress'] } },
  ];
  for (const all of [
    [ended, next, source],
    [next, source, ended],
  ]) {
    const limits = limitsOf({ policies, pods: all, namespaces: [] }, 'n0');
    expect(isPermitted(limits[address.web], 'TCP', address.db, 80)).toBe(true);
    expect(isPermitted(limits[address.db], 'TCP', address.web, 80)).toBe(true);
  }
});

test('hostNetwork pods are exempt from policies', () => {
  expect(permitted([{ podSelector: {}, policyTypes: ['Ingress', 'Egress'] }], ['host host:80', 'web db:80'])).toEqual([
    'host host:80',
  ]);
});

const udp = [{ protocol: 'UDP', port: 53 }];
const system = { matchLabels: { 'kubernetes.io/metadata.name': 'kube-system' } };
const kubeDns = { matchLabels: { 'k8s-app': 'kube-dns' } };

test.each([
  [true, {}],
  [true, { ports: udp }],
  [true, { to: [{ namespaceSelector: system }] }],
  [true, { to: [{ namespaceSelector: {}, podSelector: kubeDns }], ports: [{ protocol: 'UDP', port: 'dns' }] }],
  [true, { to: [{ ipBlock: { cidr: '0.0.0.0/0' } }] }],
  [true, { to: [{ ipBlock: { cidr: '172.20.0.10/32' } }], ports: udp }],
  [false, { ports: [{ port: 53 }] }],
  [false, { to: [{ podSelector: kubeDns }], ports: udp }],
  [false, { to: [{ namespaceSelector: system }], ports: [{ port: 443 }] }],
  [false, { to: [{ ipBlock: { cidr: '8.8.8.8/32' } }], ports: udp }],
  [false, { to: [{ ipBlock: { cidr: '0.0.0.0/0', except: ['10.0.0.0/8'] } }] }],
])('DNS is allowed: %s, by the egress rule %j', (isAllowed, rule) => {
  const policy = { metadata: { name: 'p', namespace: 'shop' }, spec: { podSelector: {}, egress: [rule] } };
  const table = new Policies([policy], Object.values(pods), (name) => ({ 'kubernetes.io/metadata.name': name }));
  expect(table.rulesFor(pods.web).isNameServerDenied !== true).toBe(isAllowed);
  expect(table.rulesFor(pods.other).isNameServerDenied).toBeUndefined();
});
