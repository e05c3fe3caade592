/** The addresses of Services, and their endpoints. */
import { expect, test } from 'vitest';
import { hasAddress, healthCheckOf, refusalToListen, silentAddresses } from '../../../src/node/network/listening.ts';
import {
  machineRoutes,
  nodeRoutes,
  type ProxyLocation,
  podRoutes,
  type ServiceRoute,
} from '../../../src/node/network/service-routes.ts';
import { type EndpointSketch, service, slice, state } from './services.ts';

const node: ProxyLocation = { nodeName: 'node-0', zone: 'a', nodeAddress: '127.1.0.1', hasAddresses: true };
const machine: ProxyLocation = { nodeName: '', zone: '', nodeAddress: '127.0.0.1', hasAddresses: true };

/** `HOST:PORT > HOSTS OF ENDPOINTS`. */
const told = (routes: readonly ServiceRoute[]): string[] =>
  routes.map(({ host, port, endpoints }) => `${host}:${port} > ${endpoints.map((each) => each.host).join(' ')}`.trim());

test('every port of a Service is reached at each of its addresses', () => {
  const ports = [{ port: 80 }, { name: 'other', port: 81 }, { name: 'sctp', port: 82, protocol: 'SCTP' as const }];
  const web = service({ type: 'LoadBalancer', ports, externalIPs: ['127.9.9.9'] }, 'web', ['127.200.240.1']);
  expect(told(podRoutes(state(web, slice([{ ip: 'a' }])), node))).toEqual([
    '127.200.0.9:80 > a',
    '127.200.240.1:80 > a',
    '127.9.9.9:80 > a',
    '127.200.0.9:81 >',
    '127.200.240.1:81 >',
    '127.9.9.9:81 >',
  ]);
});

test('source ranges restrict only the load balancer address', () => {
  const sourcesOf = (loadBalancerSourceRanges: readonly string[], spec: object = {}) =>
    podRoutes(
      state(service({ type: 'LoadBalancer', loadBalancerSourceRanges, ...spec }, 'web', ['127.200.240.1'])),
      node,
    ).map(({ host, sources }) => `${host} ${sources?.join(' ') ?? 'all'}`);
  const limited = ['127.200.0.9 all', '127.200.240.1 10.0.0.0/8 127.0.0.1/32'];
  expect(sourcesOf([' 10.0.0.0/8', '127.0.0.1/32'])).toEqual(limited);
  expect(sourcesOf(['2001:db8::/64'])).toEqual(['127.200.0.9 all', '127.200.240.1 all']);
  const external = { externalIPs: ['127.200.240.1'] };
  expect(sourcesOf(['10.0.0.0/8'], external)).toEqual(['127.200.0.9 all', '127.200.240.1 all']);
});

test('an SCTP port is reported and does not affect other ports', () => {
  const ports = [{ port: 80 }, { name: 'sctp', port: 82, protocol: 'SCTP' as const }];
  const web = state(service({ type: 'LoadBalancer', ports }), slice([{ ip: 'a' }]));
  expect(told(podRoutes(web, node))).toEqual(['127.200.0.9:80 > a']);
  expect(silentAddresses(web)).toEqual(['sctp 127.200.0.9:82']);
  expect(hasAddress(web, podRoutes(web, node), node, 'sctp 127.200.0.9:82')).toBe(true);
  expect(silentAddresses(state(service({ clusterIP: 'None', ports })))).toEqual([]);
});

test('headless Services and external names have no address', () => {
  const endpoints = slice([{ ip: 'a' }]);
  expect(podRoutes(state(service({ clusterIP: 'None' }), endpoints), node)).toEqual([]);
  expect(podRoutes(state(service({ type: 'ExternalName', externalName: 'a.test' }), endpoints), node)).toEqual([]);
});

test.each(['service-proxy-name', 'headless'])('a Service with the label %s is left to others', (label) => {
  const web = service({ type: 'NodePort', ports: [{ port: 80, nodePort: 30_000 }] });
  const labelled = { ...web, metadata: { ...web.metadata, labels: { [`service.kubernetes.io/${label}`]: 'other' } } };
  const routesOf = (each: typeof web) => {
    const known = state(each, slice([{ ip: 'a' }]));
    return told([...podRoutes(known, node), ...nodeRoutes(known, node)]);
  };
  expect(routesOf(web)).toEqual(['127.200.0.9:80 > a', '127.1.0.1:30000 > a']);
  expect(routesOf(labelled)).toEqual([]);
});

const choices: readonly [string, readonly EndpointSketch[], string][] = [
  ['those that are ready', [{ ip: 'a' }, { ip: 'b', ready: false }, { ip: 'c' }], 'a c'],
  ['none that drains while one is ready', [{ ip: 'a' }, { ip: 'b', draining: true }], 'a'],
  [
    'those that drain when none is ready',
    [
      { ip: 'a', ready: false },
      { ip: 'b', draining: true },
    ],
    'b',
  ],
  [
    'those for the node before those for the zone',
    [
      { ip: 'a', forNode: 'node-0', forZone: 'a' },
      { ip: 'b', forNode: 'node-1', forZone: 'a' },
    ],
    'a',
  ],
  [
    'those for the zone when none is for the node',
    [
      { ip: 'a', forNode: 'node-2', forZone: 'b' },
      { ip: 'b', forNode: 'node-1', forZone: 'a' },
    ],
    'b',
  ],
  ['all when one has no hint', [{ ip: 'a', forZone: 'b' }, { ip: 'b' }], 'a b'],
  [
    'all when none is for the zone',
    [
      { ip: 'a', forZone: 'b' },
      { ip: 'b', forZone: 'c' },
    ],
    'a b',
  ],
];

test.each(choices)('connections go to %s', (_name, endpoints, expected) => {
  expect(told(podRoutes(state(service(), slice(endpoints)), node))).toEqual([`127.200.0.9:80 > ${expected}`]);
});

test('internal and external traffic policies of Local independently keep connections on their node', () => {
  const endpoints = slice([
    { ip: 'a', node: 'node-0' },
    { ip: 'b', node: 'node-1' },
  ]);
  const ports = [{ port: 80, nodePort: 30_080 }];
  const inner = state(service({ type: 'NodePort', internalTrafficPolicy: 'Local', ports }), endpoints);
  const outer = state(service({ type: 'NodePort', externalTrafficPolicy: 'Local', ports }), endpoints);
  expect(told(podRoutes(inner, node))).toEqual(['127.200.0.9:80 > a']);
  expect(told(nodeRoutes(inner, node))).toEqual(['127.1.0.1:30080 > a b']);
  expect(told(podRoutes(outer, node))).toEqual(['127.200.0.9:80 > a b']);
  expect(told(nodeRoutes(outer, node))).toEqual(['127.1.0.1:30080 > a']);
  expect(told(nodeRoutes(outer, { ...node, nodeName: 'node-2' }))).toEqual(['127.1.0.1:30080 >']);
});

test('host programs belong to no node and can use all endpoints', () => {
  const endpoints = slice([
    { ip: 'a', node: 'node-0' },
    { ip: 'b', node: 'node-1' },
  ]);
  const web = service({ type: 'NodePort', internalTrafficPolicy: 'Local', ports: [{ port: 80, nodePort: 30_080 }] });
  expect(told(machineRoutes(state(web, endpoints), machine, []))).toEqual(['127.200.0.9:80 > a b']);
  const elsewhere = { ...machine, hasAddresses: false };
  expect(told(machineRoutes(state(web, endpoints), elsewhere, []))).toEqual(['127.0.0.1:30080 > a b']);
});

test('no proxy listens for an endpoint that listens on the Service address itself', () => {
  const dns = service({ ports: [{ port: 8_080 }] });
  expect(machineRoutes(state(dns, slice([{ ip: '127.200.0.9' }])), machine, [])).toEqual([]);
  expect(told(podRoutes(state(dns, slice([{ ip: '127.200.0.9' }])), node))).toHaveLength(1);
});

test('a published port leads to a port of the Service, by number or name, and to the first one without either', () => {
  const web = state(service({ ports: [{ port: 80 }, { name: 'other', port: 81 }] }), slice([{ ip: 'a' }]));
  const at = (servicePort: string, name = 'default/web') =>
    told(machineRoutes(web, machine, [{ host: '127.0.0.1', port: 8_000, service: name, servicePort }])).slice(2);
  expect(at('')).toEqual(['127.0.0.1:8000 > a']);
  expect(at('80')).toEqual(['127.0.0.1:8000 > a']);
  expect(at('other')).toEqual(['127.0.0.1:8000 >']);
  expect(at('99')).toEqual([]);
  expect(at('', 'default/db')).toEqual([]);
});

test("session affinity uses the Service's timeout, three hours by default", () => {
  const affinityOf = (spec: object): number | undefined => podRoutes(state(service(spec)), node)[0]?.affinityMs;
  expect(affinityOf({})).toBe(0);
  expect(affinityOf({ sessionAffinity: 'ClientIP' })).toBe(10_800_000);
  const sessionAffinityConfig = { clientIP: { timeoutSeconds: 5 } };
  expect(affinityOf({ sessionAffinity: 'ClientIP', sessionAffinityConfig })).toBe(5_000);
});

test('a health check counts the ready pods of the node', () => {
  const local = { type: 'LoadBalancer', externalTrafficPolicy: 'Local', healthCheckNodePort: 30_001 } as const;
  const endpoints = slice([
    { ip: 'a', node: 'node-0' },
    { ip: 'b', node: 'node-0', ready: false },
    { ip: 'c', node: 'node-1' },
  ]);
  expect(healthCheckOf(state(service(local), endpoints), node)).toEqual({
    host: '127.1.0.1',
    port: 30_001,
    namespace: 'default',
    name: 'web',
    localEndpoints: 1,
  });
  expect(healthCheckOf(state(service(), endpoints), node)).toBeNull();
  const datagrams = state(service({ ...local, ports: [{ port: 80, protocol: 'UDP' }] }), {
    ...endpoints,
    ports: [{ name: '', port: 8_080, protocol: 'UDP' }],
  });
  expect(healthCheckOf(datagrams, node)?.localEndpoints).toBe(1);
  expect(hasAddress(datagrams, [], node, 'http 127.1.0.1:30001')).toBe(true);
});

test('a listen failure suggests a remedy', () => {
  const told = (code: string): string => refusalToListen(service(), 'tcp 127.200.0.9:80', code).message;
  expect(told('EACCES')).toContain('net.ipv4.ip_unprivileged_port_start');
  expect(told('EADDRINUSE')).toContain('127.200.0.9:80 (tcp)');
  expect(told('ENOBUFS')).toContain('the system says ENOBUFS');
  expect(refusalToListen(service(), 'sctp 127.200.0.9:82', 'SCTP').message).toContain('82 (SCTP) carries nothing');
});
