/** The routes to pods of other machines. */
import { expect, test } from 'vitest';
import type { Node } from '../../../src/kubernetes/kinds/node/strategy.ts';
import type { Pod, PodSpec, PodStatus } from '../../../src/kubernetes/kinds/pod/types.ts';
import { tunnelTo, tunnelToPod } from '../../../src/kubernetes/ports/routes.ts';
import { declaredRoutes, endpointRoutes, tunnelsOf, withTunnels } from '../../../src/node/network/distant-pods.ts';
import { machineRoutes } from '../../../src/node/network/service-routes.ts';
import { service, slice, state } from './services.ts';

const via = { host: '10.0.0.2', port: 9 };

function node(machine: string, address: string, podCIDR?: string): Node {
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name: address, labels: { 'threemaster.dev/machine': machine } },
    spec: podCIDR === undefined ? {} : { podCIDR },
    status: {
      addresses: [
        { type: 'InternalIP', address },
        { type: 'Hostname', address: 'node' },
      ],
    },
  };
}

const nodes = [
  node('10.0.0.1', '127.9.0.1', '127.70.0.0/24'),
  node('10.0.0.2', '127.9.4.1', '127.70.1.0/24'),
  node('10.0.0.2', '127.9.4.2'),
];
const tunnels = tunnelsOf(nodes, { address: '10.0.0.1', passagePort: 9 });

test('the address of a pod or node tells which tunnel leads to it', () => {
  expect(tunnels).toEqual({ pods: { '127.70.1.0/24': via }, nodes: { '127.9.4.1': via, '127.9.4.2': via } });
  expect([tunnelTo('127.70.1.7', tunnels), tunnelToPod('127.70.1.7', tunnels)]).toEqual([via, via]);
  expect([tunnelTo('127.9.4.1', tunnels), tunnelToPod('127.9.4.1', tunnels)]).toEqual([via, undefined]);
  for (const other of ['127.70.0.7', '127.70.11.7', '127.9.0.1', '127.9.4.3', '127.0.0.1', 'localhost', '::1']) {
    expect(tunnelTo(other, tunnels)).toBeUndefined();
  }
});

const web = state(service(), slice(['127.70.0.2', '127.70.1.2', '127.9.4.1'].map((ip) => ({ ip }))));

test('a Service reaches its endpoints on other machines through their tunnels', () => {
  const place = { nodeName: '', nodeAddress: '127.0.0.1', zone: '', hasAddresses: true };
  const [route, ...others] = withTunnels(machineRoutes(web, place, []), tunnels);
  expect(others).toEqual([]);
  expect(route?.endpoints.map((endpoint) => [endpoint.host, endpoint.via])).toEqual([
    ['127.70.0.2', undefined],
    ['127.70.1.2', via],
    ['127.9.4.1', via],
  ]);
});

test('this machine listens for endpoints of others, but not at the addresses of their nodes', () => {
  const own = { host: '127.70.1.2', port: 8_080 };
  expect(endpointRoutes(web, tunnels)).toMatchObject([{ ...own, endpoints: [{ ...own, via }] }]);
});

const declaring: PodSpec = {
  initContainers: [{ name: 'sidecar', image: 'proxy', ports: [{ containerPort: 15_000 }] }],
  containers: [
    { name: 'quiet', image: 'shell' },
    {
      name: 'web',
      image: 'nginx',
      ports: [
        { containerPort: 80 },
        { containerPort: 53, protocol: 'UDP' },
        { containerPort: 36_412, protocol: 'SCTP' },
      ],
    },
  ],
};

function declaredBy(status: PodStatus): readonly string[] {
  const metadata = { namespace: 'default', name: 'web', uid: '1' };
  const pod: Pod = { apiVersion: 'v1', kind: 'Pod', metadata, spec: declaring, status };
  const routes = declaredRoutes({ key: 'pod default/web', pod }, tunnels);
  for (const { host, port, endpoints } of routes) expect(endpoints).toMatchObject([{ host, port, via }]);
  return routes.map(({ protocol, host, port }) => `${protocol} ${host}:${port}`);
}

test('the ports that a pod of another machine declares are reached, until the pod has ended', () => {
  const podIP = '127.70.1.2';
  expect(declaredBy({ phase: 'Running', podIP })).toEqual([`tcp ${podIP}:15000`, `tcp ${podIP}:80`, `udp ${podIP}:53`]);
  expect(declaredBy({ phase: 'Running', podIP: '127.70.0.2' })).toEqual([]);
  expect(declaredBy({ phase: 'Pending' })).toEqual([]);
  expect(declaredBy({ phase: 'Succeeded', podIP })).toEqual([]);
  expect(declaredRoutes({ key: 'pod default/web', pod: null }, tunnels)).toEqual([]);
});

test('this machine does not listen for a pod in the network of its node', () => {
  expect(declaredBy({ phase: 'Running', podIP: '127.9.4.1' })).toEqual([]);
});
