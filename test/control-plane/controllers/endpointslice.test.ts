/** The endpoints of a Service, and the minimum number of writes to update its slices. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { endpointSliceController } from '../../../src/control-plane/controllers/endpointslice/controller.ts';
import { portsOf } from '../../../src/control-plane/controllers/endpointslice/endpoints.ts';
import { type PortGroup, sliceChanges } from '../../../src/control-plane/controllers/endpointslice/slices.ts';
import { endpointsPerSlice } from '../../../src/control-plane/controllers/limits.ts';
import type { Endpoint, EndpointSlice } from '../../../src/kubernetes/kinds/endpointslice/types.ts';
import type { Pod } from '../../../src/kubernetes/kinds/pod/types.ts';
import type { Service, ServiceSpec } from '../../../src/kubernetes/kinds/service/types.ts';
import { caches, context, pod, told } from './builders.ts';

const service = (spec: Partial<ServiceSpec> = {}): Service => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'web', namespace: 'default', uid: 'svc' },
  spec: { selector: { app: 'web' }, ports: [{ name: 'http', port: 80, targetPort: 8080 }], ...spec },
});

const addressed = (name: string, ip: string, isReady = true, extra: Partial<Pod['metadata']> = {}): Pod =>
  pod(name, { isReady, status: { podIP: ip, podIPs: [{ ip }], ...pod(name, { isReady }).status }, metadata: extra });

function reconcile(target: Service, pods: readonly Pod[], slices: readonly EndpointSlice[] = []) {
  const known = caches(endpointSliceController, { services: [target], pods, slices });
  const observed = endpointSliceController.observe('default/web', known);
  return observed === null ? null : endpointSliceController.reconcile(observed, context());
}

function endpoints(target: Service, pods: readonly Pod[]): readonly Endpoint[] {
  const writes = reconcile(target, pods)?.groups.flat() ?? [];
  return writes.flatMap(({ body }) => (body as EndpointSlice).endpoints);
}

test.each<[string, Pod, ServiceSpec, readonly [boolean, boolean, boolean] | null]>([
  ['a ready pod', addressed('a', '10.0.0.1'), {}, [true, true, false]],
  ['a pod that is not ready', addressed('a', '10.0.0.1', false), {}, [false, false, false]],
  [
    'one that is told all the same',
    addressed('a', '10.0.0.1', false),
    { publishNotReadyAddresses: true },
    [true, false, false],
  ],
  [
    'a ready pod that is going',
    addressed('a', '10.0.0.1', true, { deletionTimestamp: 'now' }),
    {},
    [false, true, true],
  ],
  ['a pod without an address', pod('a', { isReady: true }), {}, null],
  ['a finished pod', pod('a', { status: { phase: 'Succeeded', podIP: '10.0.0.1' } }), {}, null],
  ['a pod with other labels', addressed('a', '10.0.0.1', true, { labels: { app: 'db' } }), {}, null],
])('%s', (_what, given, spec, want) => {
  const metadata = { ...pod('a').metadata, ...given.metadata };
  const found = endpoints(service(spec), [{ ...given, metadata }]);
  const conditions = found.map(({ conditions: { ready, serving, terminating } = {} }) => [ready, serving, terminating]);
  expect(conditions).toEqual(want === null ? [] : [want]);
});

test('a slice lists the pod, its node and the Service ports', () => {
  const plan = reconcile(service(), [addressed('a', '10.0.0.1')]);
  expect(plan?.groups[0]?.[0]?.body).toMatchObject({
    kind: 'EndpointSlice',
    metadata: {
      labels: {
        'kubernetes.io/service-name': 'web',
        'endpointslice.kubernetes.io/managed-by': 'endpointslice-controller.k8s.io',
      },
      ownerReferences: [{ kind: 'Service', name: 'web', controller: true }],
    },
    addressType: 'IPv4',
    ports: [{ name: 'http', protocol: 'TCP', port: 8080 }],
    endpoints: [{ addresses: ['10.0.0.1'], nodeName: 'node-0', targetRef: { kind: 'Pod', name: 'a', uid: 'uid-a' } }],
  });
});

test('a named port is resolved per pod', () => {
  const named = service({ ports: [{ port: 80, targetPort: 'web' }] });
  const ports = (number: number): Pod =>
    pod('a', { spec: { containers: [{ name: 'c', ports: [{ name: 'web', containerPort: number }] }] } });
  expect([portsOf(named, ports(1)), portsOf(named, ports(2)), portsOf(named, pod('b'))]).toEqual([
    [{ name: '', protocol: 'TCP', port: 1 }],
    [{ name: '', protocol: 'TCP', port: 2 }],
    [],
  ]);
});

test('Services without a selector and ExternalName Services are ignored', () => {
  expect(reconcile(service({ selector: {} }), [])).toBeNull();
  expect(reconcile(service({ type: 'ExternalName', externalName: 'example.org' }), [])).toBeNull();
});

test('an up-to-date slice is not rewritten', () => {
  const plan = reconcile(service(), [addressed('a', '10.0.0.1')]);
  const slice = plan?.groups[0]?.[0]?.body as EndpointSlice;
  expect(reconcile(service(), [addressed('a', '10.0.0.1')], [slice])?.groups).toEqual([]);
});

test('a service whose pods are all gone keeps one slice, empty', () => {
  const slice = reconcile(service(), [addressed('a', '10.0.0.1')])?.groups[0]?.[0]?.body as EndpointSlice;
  const plan = reconcile(service(), [], [slice]);
  expect(plan === null ? [] : told(plan)).toEqual([[`update endpointslices ${slice.metadata.name}`]]);
  expect(plan?.groups[0]?.[0]?.body).toMatchObject({ endpoints: [] });
});

const endpoint = (number: number): Endpoint => ({
  addresses: [`10.0.0.${number}`],
  targetRef: { uid: `uid-${number}` },
});
const group = (numbers: readonly number[]): PortGroup => ({ ports: [], endpoints: numbers.map(endpoint) });
let made = 0;
function sliceOf(endpoints: readonly Endpoint[]): EndpointSlice {
  made += 1;
  return {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { name: `slice-${made}` },
    addressType: 'IPv4',
    endpoints,
  };
}

/** The slices after the changes were carried out. */
function applied(slices: readonly EndpointSlice[], groups: readonly PortGroup[]): readonly EndpointSlice[] {
  const { updated, created, deleted } = sliceChanges(groups, slices);
  const kept = slices.filter((slice) => !deleted.includes(slice));
  return [
    ...kept.map((slice) => {
      const change = updated.find((each) => each.slice === slice);
      return change === undefined ? slice : { ...slice, endpoints: change.endpoints };
    }),
    ...created.map(({ endpoints }) => sliceOf(endpoints)),
  ];
}

test('slices hold each endpoint once and stay within their size limit after any history', async () => {
  const numbers = fc.uniqueArray(fc.integer({ min: 0, max: 400 }), { maxLength: 320 });
  await fc.assert(
    fc.property(fc.array(numbers, { minLength: 1, maxLength: 4 }), (rounds) => {
      let slices: readonly EndpointSlice[] = [];
      for (const wanted of rounds) {
        slices = applied(slices, [group(wanted)]);
        const held = slices.flatMap(({ endpoints }) => endpoints.map(({ addresses }) => addresses[0]));
        expect(held.toSorted()).toEqual(wanted.map((number) => `10.0.0.${number}`).toSorted());
        expect(slices.every(({ endpoints }) => endpoints.length <= endpointsPerSlice)).toBe(true);
        const again = sliceChanges([group(wanted)], slices);
        expect([...again.updated, ...again.created, ...again.deleted]).toEqual([]);
      }
    }),
    { numRuns: 60 },
  );
});

test('adding an endpoint changes one slice', () => {
  const numbers = Array.from({ length: 150 }, (_, index) => index);
  const slices = applied([], [group(numbers)]);
  const { updated, created, deleted } = sliceChanges([group([...numbers, 200])], slices);
  expect([updated.length, created.length, deleted.length]).toEqual([1, 0, 0]);
});

test('endpoints have their zone, and hints if the Service prefers close endpoints', () => {
  const placed = addressed('a', '10.0.0.1');
  const there = { ...placed, spec: { ...placed.spec, nodeName: 'n0' } };
  const nodes = [
    {
      apiVersion: 'v1',
      kind: 'Node',
      metadata: { name: 'n0', labels: { 'topology.kubernetes.io/zone': 'z' } },
    },
  ];
  const toldFor = (trafficDistribution: string): unknown => {
    const target = service(trafficDistribution === '' ? {} : { trafficDistribution });
    const known = caches(endpointSliceController, { services: [target], pods: [there], nodes });
    const observed = endpointSliceController.observe('default/web', known);
    if (observed === null) throw new Error('there is a service');
    const [write] = endpointSliceController.reconcile(observed, context()).groups.flat();
    const [endpoint] = (write?.body as EndpointSlice | undefined)?.endpoints ?? [];
    return [endpoint?.zone, endpoint?.hints];
  };
  const forZones = [{ name: 'z' }];
  expect(toldFor('')).toEqual(['z', undefined]);
  expect(toldFor('PreferClose')).toEqual(['z', { forZones }]);
  expect(toldFor('PreferSameNode')).toEqual(['z', { forZones, forNodes: [{ name: 'n0' }] }]);
});

const zonedNode = (name: string, zone: string, cpu = '4', isReady = true) => ({
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name, labels: zone === '' ? {} : { 'topology.kubernetes.io/zone': zone } },
  spec: {},
  status: { allocatable: { cpu }, conditions: [{ type: 'Ready', status: isReady ? 'True' : 'False' }] },
});

test.each<[string, readonly ReturnType<typeof zonedNode>[], readonly string[], string]>([
  [
    'each its own zone when these are alike',
    [zonedNode('a', 'x'), zonedNode('b', 'y')],
    ['a', 'a', 'b', 'b'],
    'x x y y',
  ],
  ['other zones where one has too many', [zonedNode('a', 'x'), zonedNode('b', 'y')], ['a', 'a', 'a', 'a'], 'y y x x'],
  [
    'more of them the zone with more processors',
    [zonedNode('a', 'x', '6'), zonedNode('b', 'y', '2')],
    ['a', 'a', 'b', 'b'],
    'x x x y',
  ],
  ['all when there is one zone', [zonedNode('a', 'x'), zonedNode('b', 'x')], ['a', 'b'], ''],
  ['all when a node has no zone', [zonedNode('a', 'x'), zonedNode('b', 'y'), zonedNode('c', '')], ['a', 'b'], ''],
  ['all when there are too few', [zonedNode('a', 'x'), zonedNode('b', 'y')], ['a'], ''],
  ['all when one zone is away', [zonedNode('a', 'x'), zonedNode('b', 'y', '4', false)], ['a', 'a'], ''],
])('with the topology mode Auto endpoints serve %s', (_what, nodes, places, want) => {
  const target = service({ trafficDistribution: 'PreferClose' });
  const annotated = {
    ...target,
    metadata: { ...target.metadata, annotations: { 'service.kubernetes.io/topology-mode': 'Auto' } },
  };
  const pods = places.map((nodeName, index) => {
    const placed = addressed(`p${index}`, `10.0.0.${index + 1}`);
    return { ...placed, spec: { ...placed.spec, nodeName } };
  });
  const observed = endpointSliceController.observe(
    'default/web',
    caches(endpointSliceController, { services: [annotated], pods, nodes }),
  );
  if (observed === null) throw new Error('there is a service');
  const plan = endpointSliceController.reconcile(observed, context());
  const found = plan.groups.flat().flatMap(({ body }) => (body as EndpointSlice).endpoints);
  const zones = found.flatMap(({ hints }) => hints?.forZones?.map(({ name }) => name) ?? []);
  expect(zones.join(' ')).toBe(want);
  expect(plan.events?.map(({ reason }) => reason)).toEqual([
    want === '' ? 'TopologyAwareHintsDisabled' : 'TopologyAwareHintsEnabled',
  ]);
});
