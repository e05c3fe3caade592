/**
 * The name servers of a pod's containers, and the files with them. The expected files are those of a kubelet with
 * containerd.
 */
import { expect, test } from 'vitest';
import type { PodSpec } from '../../../src/kubernetes/kinds/pod/types.ts';
import { podResolverOf } from '../../../src/node/kubelet/context/pod-resolver.ts';
import { podFiles } from '../../../src/node/kubelet/pod/pod-files.ts';
import { NodeBench } from './node-bench.ts';

const node = {
  cluster: ['10.96.0.10'],
  machine: { servers: ['192.168.1.1'], searches: ['home.example'], options: ['edns0'] },
};
const own = ['shop.svc.cluster.local', 'svc.cluster.local', 'cluster.local'];

function resolverOf(spec: Partial<PodSpec>, of = node) {
  const metadata = { name: 'web', namespace: 'shop' };
  return podResolverOf({ apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers: [], ...spec } }, of);
}

const cluster = { servers: ['10.96.0.10'], searches: [...own, 'home.example'], options: ['ndots:5'] };

test.each<[string, Partial<PodSpec>, object]>([
  ['a pod without DNS settings', {}, cluster],
  ['ClusterFirst', { dnsPolicy: 'ClusterFirst' }, cluster],
  ['ClusterFirst with the network of the machine', { dnsPolicy: 'ClusterFirst', hostNetwork: true }, node.machine],
  ['ClusterFirstWithHostNet', { dnsPolicy: 'ClusterFirstWithHostNet', hostNetwork: true }, cluster],
  ['Default', { dnsPolicy: 'Default' }, node.machine],
  [
    'None',
    { dnsPolicy: 'None', dnsConfig: { nameservers: ['1.1.1.1'], searches: ['a'], options: [{ name: 'rotate' }] } },
    { servers: ['1.1.1.1'], searches: ['a'], options: ['rotate'] },
  ],
  [
    'a policy and more',
    {
      dnsConfig: { nameservers: ['1.1.1.1', '10.96.0.10'], searches: ['a'], options: [{ name: 'ndots', value: '2' }] },
    },
    { servers: ['10.96.0.10', '1.1.1.1'], searches: [...own, 'home.example', 'a'], options: ['ndots:2'] },
  ],
])('%s', (_, spec, expected) => {
  expect(resolverOf(spec)).toEqual({ settings: expected, problems: [] });
});

test("falls back to the host's resolver without cluster DNS", () => {
  expect(resolverOf({}, { ...node, cluster: [] }).settings).toEqual(node.machine);
});

test('entries beyond the limits are dropped with a warning', () => {
  const searches = Array.from({ length: 32 }, (_, index) => `${index}.${'a'.repeat(80)}`);
  const { settings, problems } = resolverOf({
    dnsConfig: { nameservers: ['1.1.1.1', '2.2.2.2', '3.3.3.3'], searches },
  });
  expect(settings.servers).toEqual(['10.96.0.10', '1.1.1.1', '2.2.2.2']);
  expect(settings.searches.join(' ').length).toBeLessThanOrEqual(2_048);
  expect(problems).toEqual([
    expect.stringMatching(
      /^Search Line limits were exceeded, some search paths have been omitted, the applied search line/,
    ),
    'Nameserver limits were exceeded, some nameservers have been omitted, the applied nameserver line is: 10.96.0.10 1.1.1.1 2.2.2.2',
  ]);
});

test('the files of a pod name it, its aliases and its name server', () => {
  const bench = new NodeBench({ node: { resolver: node } });
  bench.add('named', {
    hostname: 'db',
    subdomain: 'dbs',
    hostAliases: [{ ip: '1.2.3.4', hostnames: ['a', 'b'] }],
  });
  bench.add('host', { hostNetwork: true });
  const files = (name: string) =>
    Object.fromEntries(podFiles(bench.sandbox(name).config).map(({ path, ...rest }) => [path, rest]));
  const address = bench.status('named').podIP ?? '';
  const { '/etc/hosts': hosts, ...others } = files('named');
  expect(others).toEqual({
    '/etc/hostname': { text: 'db\n' },
    '/etc/resolv.conf': {
      text: `search ${['default.svc.cluster.local', 'svc.cluster.local', 'cluster.local', 'home.example'].join(' ')}
nameserver 10.96.0.10
options ndots:5
`,
    },
  });
  expect(hosts?.text).toMatch(/^# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n/);
  expect(hosts?.text.split('\n').slice(-5)).toEqual([
    `${address}\tdb.dbs.default.svc.cluster.local\tdb`,
    '',
    '# Entries added by HostAliases.',
    '1.2.3.4\ta\tb',
    '',
  ]);
  expect(files('host')).toEqual({
    '/etc/hostname': { text: 'node-0\n' },
    '/etc/hosts': { head: '# Kubernetes-managed hosts file (host network).\n', machineFile: '/etc/hosts', text: '' },
    '/etc/resolv.conf': { text: 'search home.example\nnameserver 192.168.1.1\noptions edns0\n' },
  });
});
