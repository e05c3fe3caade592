/** The address of a Service of the type LoadBalancer, and the time at which it is released. */
import { expect, test } from 'vitest';
import { AddressPool } from '../../../src/control-plane/controllers/loadbalancer/address-pool.ts';
import { serviceBalancerController } from '../../../src/control-plane/controllers/loadbalancer/controller.ts';
import { balancerFinalizer } from '../../../src/control-plane/controllers/loadbalancer/reconcile.ts';
import type { ObjectMeta } from '../../../src/kubernetes/api/object-meta.ts';
import type { Service, ServiceSpec } from '../../../src/kubernetes/kinds/service/types.ts';
import { caches, context } from './builders.ts';

const controller = serviceBalancerController('10.96');
const finalizers = [balancerFinalizer];
const ports = [{ port: 80, protocol: 'TCP' as const }];

function service(name: string, spec: Partial<ServiceSpec> = {}, address = '', metadata: ObjectMeta = {}): Service {
  const ingress = [{ ip: address, ipMode: 'VIP', ports }];
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name, namespace: 'default', uid: name, resourceVersion: '1', ...metadata },
    spec: { type: 'LoadBalancer', ports, ...spec },
    status: { loadBalancer: address === '' ? {} : { ingress } },
  };
}

function reconcile(services: readonly Service[], name: string, memory = new AddressPool('10.96')) {
  const observed = controller.observe(`default/${name}`, caches(controller, { services }));
  return observed === null ? null : controller.reconcile(observed, context({ memory }));
}

/** Returns what is written, group by group. */
function writes(services: readonly Service[], name: string, memory?: AddressPool): readonly unknown[] {
  return (reconcile(services, name, memory)?.groups ?? []).map((group) => group.map(({ body }) => body));
}

const reasons = (services: readonly Service[], name: string): readonly string[] =>
  (reconcile(services, name)?.events ?? []).map(({ reason }) => reason);

const given = (ip: string): object => ({ status: { loadBalancer: { ingress: [{ ip, ipMode: 'VIP', ports }] } } });
const held = (...all: readonly string[]): object => ({
  metadata: { uid: 'web', resourceVersion: '1', finalizers: all },
});

test('a Service gets a finalizer and the first free address', () => {
  const others = [service('a', {}, '10.96.240.1'), service('b', { clusterIPs: ['10.96.240.2'] }, '', { finalizers })];
  const web = service('web', {}, '', { finalizers: ['other'] });
  expect(writes([...others, web], 'web')).toEqual([[held('other', balancerFinalizer)], [given('10.96.240.3')]]);
  expect(reasons([web], 'web')).toEqual(['EnsuringLoadBalancer', 'EnsuredLoadBalancer']);
});

test('two Services get different addresses even with stale caches', () => {
  const services = [service('web', {}, '', { finalizers }), service('other', {}, '', { finalizers })];
  const pool = new AddressPool('10.96');
  expect(writes(services, 'web', pool)).toEqual([[given('10.96.240.1')]]);
  expect(writes(services, 'other', pool)).toEqual([[given('10.96.240.2')]]);
  // Tried again it gets the same; and what was promised to one that is gone is free.
  expect(writes(services, 'web', pool)).toEqual([[given('10.96.240.1')]]);
  expect(writes(services.slice(1), 'other', pool)).toEqual([[given('10.96.240.1')]]);
});

test.each<[string, Partial<ServiceSpec>, readonly unknown[], readonly string[]]>([
  [
    'in the pool',
    { loadBalancerIP: '10.96.250.7' },
    [[given('10.96.250.7')]],
    ['EnsuringLoadBalancer', 'EnsuredLoadBalancer'],
  ],
  ['that another has', { loadBalancerIP: '10.96.240.1' }, [], ['SyncLoadBalancerFailed']],
  ['that another has, spelled in another way', { loadBalancerIP: '10.96.240.01' }, [], ['SyncLoadBalancerFailed']],
  ['outside of the pool', { loadBalancerIP: '10.96.3.1' }, [], ['SyncLoadBalancerFailed']],
])('a Service that requests an address %s', (_, spec, expected, events) => {
  const services = [service('a', {}, '10.96.240.1'), service('web', spec, '', { finalizers })];
  expect(writes(services, 'web')).toEqual(expected);
  expect(reasons(services, 'web')).toEqual(events);
});

test.each<[string, Service, readonly unknown[]]>([
  ['as it is', service('web', {}, '10.96.240.9', { finalizers }), []],
  [
    'with other ports',
    service('web', { ports: [{ port: 81 }] }, '10.96.240.9', { finalizers }),
    [
      [
        {
          status: {
            loadBalancer: { ingress: [{ ip: '10.96.240.9', ipMode: 'VIP', ports: [{ port: 81, protocol: 'TCP' }] }] },
          },
        },
      ],
    ],
  ],
  ['with the class of another load balancer', service('web', { loadBalancerClass: 'own.example/lb' }), []],
  ['of another type', service('web', { type: 'ClusterIP' }), []],
  [
    'that changed its type',
    service('web', { type: 'ClusterIP' }, '10.96.240.9', { finalizers }),
    [[{ status: { loadBalancer: { ingress: null } } }], [held()]],
  ],
  [
    'that is being deleted',
    service('web', {}, '10.96.240.9', { finalizers: ['a', balancerFinalizer], deletionTimestamp: 'now' }),
    [[held('a')]],
  ],
])('a Service %s', (_, web, expected) => {
  expect(writes([web], 'web')).toEqual(expected);
});

test('releasing an address requeues the Services that wait for one', () => {
  const former = service('a', {}, '10.96.240.1', { finalizers });
  const services = [service('web', { loadBalancerIP: '10.96.240.1' }), service('plain', { type: 'ClusterIP' })];
  const known = caches(controller, { services });
  const keys = (old: Service | null, object: Service | null) =>
    controller.keys({ cache: 'services', old, object }, known);
  expect(keys(former, null)).toEqual(['default/a', 'default/web']);
  expect(keys(former, { ...former })).toEqual(['default/a']);
  expect(keys(null, service('plain', { type: 'ClusterIP' }))).toEqual([]);
});

test('the pool is at the end of the Service CIDR', () => {
  const pool = new AddressPool('127.200');
  const inside = ['127.200.240.1', '127.200.255.254'];
  expect(
    [...inside, '127.200.240.0', '127.200.255.255', '127.201.240.1', '127.200.239.9', ''].filter((each) =>
      pool.has(each),
    ),
  ).toEqual(inside);
  const taken = new Set<string>();
  const isWaiting = (): boolean => true;
  // If each address is taken, the pool tries them all.
  expect(pool.take('first', '', (each) => taken.add(each).has(each), isWaiting)).toBeUndefined();
  expect(taken.size).toBe(4_094);
  expect([...taken].filter((each) => !pool.has(each))).toEqual([]);
  for (const free of inside) expect(pool.take(free, '', (each) => each !== free, isWaiting)).toBe(free);
});
