/** Warnings about objects that are accepted. */
import { expect, test } from 'vitest';
import type { AnyObject } from '../../../src/kubernetes/api/object-meta.ts';
import { warningsOf } from '../../../src/kubernetes/kinds/warnings/warnings.ts';

const main = { name: 'c', image: 'nginx' };
const c0 = 'spec.containers[0]';

function warnings(kind: string, object: object, old: object | null = null): readonly string[] {
  const [group = '', name = ''] = kind.split('/');
  const complete = (tree: object) => ({ metadata: { name: 'a' }, ...tree }) as unknown as AnyObject;
  return warningsOf({ group, kind: name }, complete(object), old === null ? null : complete(old));
}

const container = (more: object, rest: object = {}): object => ({ containers: [{ ...main, ...more }], ...rest });

test.each<[string, object, readonly string[]]>([
  ['nothing', container({}), []],
  [
    'a label of nodes that was replaced',
    container({}, { nodeSelector: { 'beta.kubernetes.io/os': 'linux' } }),
    ['spec.nodeSelector[beta.kubernetes.io/os]: deprecated since v1.14; use "kubernetes.io/os" instead'],
  ],
  [
    'a variable that hides another',
    container({
      env: [
        { name: 'A', value: '1' },
        { name: 'A', value: '2' },
      ],
    }),
    [`${c0}.env[1]: hides previous definition of "A", which may be dropped when using apply`],
  ],
  [
    'a variable that builds upon another',
    container({
      env: [
        { name: 'A', value: '1' },
        { name: 'A', value: '$(A)2' },
      ],
    }),
    [],
  ],
  [
    'a tenth of a byte',
    container({ resources: { requests: { memory: '100m', cpu: '100m' }, limits: { memory: '1Gi' } } }),
    [`${c0}.resources.requests[memory]: fractional byte value "100m" is invalid, must be an integer`],
  ],
  [
    'two ports that are one',
    container({
      ports: [
        { containerPort: 80, name: 'a' },
        { containerPort: 80, name: 'b' },
      ],
    }),
    [`${c0}.ports[1]: duplicate port definition with ${c0}.ports[0]`],
  ],
  [
    'the same port in two protocols',
    container({ ports: [{ containerPort: 53 }, { containerPort: 53, protocol: 'UDP' }] }),
    [],
  ],
  [
    'a port name in two containers',
    {
      containers: [
        { ...main, ports: [{ containerPort: 80, name: 'web' }] },
        { ...main, name: 'd', ports: [{ containerPort: 81, name: 'web' }] },
      ],
    },
    [
      `spec.containers[1].ports[0]: duplicate port name "web" with ${c0}.ports[0], ` +
        `services and probes that select ports by name will use ${c0}.ports[0]`,
    ],
  ],
  [
    'an address of the host without a port of the host',
    container({ ports: [{ containerPort: 80, protocol: 'TCP', hostIP: '10.0.0.1' }] }),
    [`${c0}.ports[0]: hostIP set without hostPort: {Name: HostPort:0 ContainerPort:80 Protocol:TCP HostIP:10.0.0.1}`],
  ],
  [
    'files at one place',
    container(
      {},
      {
        volumes: [
          {
            name: 'v',
            configMap: {
              name: 'm',
              items: [
                { key: 'a', path: 'x' },
                { key: 'b', path: 'x/y' },
              ],
            },
          },
        ],
      },
    ),
    ['volume "v" (ConfigMap "m"): overlapping paths: "x/y" with "x"'],
  ],
  [
    'files of several sources at one place',
    container(
      {},
      {
        volumes: [
          {
            name: 'v',
            projected: {
              sources: [
                { secret: { name: 's', items: [{ key: 'a', path: 'x' }] } },
                { serviceAccountToken: { path: 'x' } },
              ],
            },
          },
        ],
      },
    ),
    ['volume "v" (Projected): overlapping paths: "x" (ServiceAccountToken) with "x" (Secret "s")'],
  ],
  [
    'a volume of a type that is gone',
    container({}, { volumes: [{ name: 'v', glusterfs: {} }] }),
    ['spec.volumes[0].glusterfs: deprecated in v1.25, non-functional in v1.26+'],
  ],
  [
    'secrets without a name, and one twice',
    container({}, { imagePullSecrets: [{ name: 's' }, { name: 's' }, {}] }),
    ['spec.imagePullSecrets[1].name: duplicate name "s"', 'spec.imagePullSecrets[2].name: invalid empty name ""'],
  ],
  [
    'a grace period below zero',
    container({}, { terminationGracePeriodSeconds: -1 }),
    ['spec.terminationGracePeriodSeconds: must be >= 0; negative values are invalid and will be treated as 1'],
  ],
  [
    'an affinity to nobody',
    container(
      {},
      { affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: 'zone' }] } } },
    ),
    [
      'spec.affinity.podAffinity.requiredDuringSchedulingIgnoredDuringExecution[0].labelSelector: ' +
        'a null labelSelector results in matching no pod',
    ],
  ],
  [
    'an address that is written in another way',
    container({}, { dnsConfig: { nameservers: ['2001:DB8:0::1', '10.0.0.1'] } }),
    [
      'spec.dnsConfig.nameservers[0]: IPv6 address "2001:DB8:0::1" should be in RFC 5952 canonical format ("2001:db8::1")',
    ],
  ],
])('warnings for a pod: %s', (_what, spec, want) => {
  expect(warnings('/Pod', { spec })).toEqual(want);
});

test('warns once about a name that becomes a hostname but is not a DNS label', () => {
  const [warning = ''] = warnings('/Pod', { metadata: { name: 'a.b' }, spec: container({}) });
  expect(warning).toMatch(
    /^metadata\.name: this is used in the Pod's hostname, which can result in surprising behavior; a DNS label/,
  );
  expect(warnings('/Pod', { metadata: { name: 'a.b' }, spec: container({}) }, { spec: container({}) })).toEqual([]);
});

test('template warnings have their field path, and recur only when the spec changes', () => {
  const template = { spec: container({ resources: { limits: { memory: '1m' } } }) };
  const deployment = (generation: number): object => ({ metadata: { name: 'a', generation }, spec: { template } });
  const want = [
    `spec.template.${c0}.resources.limits[memory]: fractional byte value "1m" is invalid, must be an integer`,
  ];
  expect(warnings('apps/Deployment', deployment(1))).toEqual(want);
  expect(warnings('apps/Deployment', deployment(2), deployment(1))).toEqual(want);
  expect(warnings('apps/Deployment', deployment(1), deployment(1))).toEqual([]);
  const cronJob = { spec: { schedule: '@daily', jobTemplate: { spec: { template } } } };
  expect(warnings('batch/CronJob', cronJob)).toEqual([
    expect.stringMatching(/^spec\.jobTemplate\.spec\.template\.spec\./),
  ]);
});

test.each<[string, object, readonly string[]]>([
  [
    '/Service',
    { spec: { clusterIP: 'None', externalIPs: ['10.0.0.1'], sessionAffinity: 'ClientIP' } },
    ['spec.externalIPs is ignored for headless services', 'spec.SessionAffinity is ignored for headless services'],
  ],
  [
    '/Service',
    { spec: { type: 'LoadBalancer', loadBalancerSourceRanges: ['10.0.0.1/24'] } },
    [
      'spec.loadBalancerSourceRanges[0]: CIDR value "10.0.0.1/24" is ambiguous in this context (should be "10.0.0.0/24" or "10.0.0.1/32"?)',
    ],
  ],
  [
    'networking.k8s.io/Ingress',
    { metadata: { name: 'a', annotations: { 'kubernetes.io/ingress.class': 'x' } } },
    [`annotation "kubernetes.io/ingress.class" is deprecated, please use 'spec.ingressClassName' instead`],
  ],
  [
    '/PersistentVolumeClaim',
    { spec: { resources: { requests: { storage: '1500m' } } } },
    ['spec.resources.requests[storage]: fractional byte value "1500m" is invalid, must be an integer'],
  ],
  [
    '/ResourceQuota',
    { spec: { hard: { 'requests.cpu': '2', 'limits.cpu': '1', memory: '1Gi' } } },
    ['ResourceQuota requests.cpu (2) should be less than limits.cpu (1)'],
  ],
  [
    'discovery.k8s.io/EndpointSlice',
    { addressType: 'FQDN', endpoints: [] },
    ['spec.addressType: FQDN endpoints are deprecated'],
  ],
])('warnings for %s', (kind, object, want) => {
  expect(warnings(kind, object)).toEqual(want);
});
