/** EndpointSlices for Endpoints that users have written. */
import { expect, test } from 'vitest';
import { endpointSliceMirroringController as controller } from '../../../src/control-plane/controllers/endpointslicemirroring/controller.ts';
import type { ObjectMeta } from '../../../src/kubernetes/api/object-meta.ts';
import type { EndpointSubset, Endpoints } from '../../../src/kubernetes/kinds/endpoints/types.ts';
import type { EndpointSlice } from '../../../src/kubernetes/kinds/endpointslice/types.ts';
import type { Service, ServiceSpec } from '../../../src/kubernetes/kinds/service/types.ts';
import { caches, context } from './builders.ts';

const service = (spec: Partial<ServiceSpec> = {}): Service => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'db', namespace: 'default' },
  spec: { ports: [{ port: 80 }], ...spec },
});
const ports = [{ name: 'sql', port: 5432, protocol: 'TCP' as const }];

function endpoints(subsets: readonly EndpointSubset[], metadata: ObjectMeta = {}): Endpoints {
  return {
    apiVersion: 'v1',
    kind: 'Endpoints',
    metadata: { name: 'db', namespace: 'default', uid: 'e', ...metadata },
    subsets,
  };
}

function reconcile(services: readonly Service[], written: readonly Endpoints[], slices: readonly EndpointSlice[] = []) {
  const observed = controller.observe('default/db', caches(controller, { services, endpoints: written, slices }));
  return observed === null ? null : controller.reconcile(observed, context());
}

/** Returns the slices that are there after the plan. */
function slicesAfter(
  subsets: readonly EndpointSubset[],
  slices: readonly EndpointSlice[] = [],
): readonly EndpointSlice[] {
  const writes = reconcile([service()], [endpoints(subsets)], slices)?.groups.flat() ?? [];
  const gone = new Set(writes.map(({ name }) => name));
  const written = writes.filter(({ verb }) => verb !== 'delete').map(({ body }) => body as EndpointSlice);
  return [...slices.filter(({ metadata }) => !gone.has(metadata.name ?? '')), ...written];
}

test('each set of ports and each family has a slice', () => {
  const metadata = {
    labels: { app: 'db' },
    annotations: { note: 'a', 'kubectl.kubernetes.io/last-applied-configuration': '{}' },
  };
  const subsets = [
    {
      addresses: [{ ip: '10.1.1.1', hostname: 'one' }, { ip: 'fd00::1' }],
      notReadyAddresses: [{ ip: '10.1.1.2' }],
      ports,
    },
    { addresses: [{ ip: '10.1.1.3' }], ports: [{ port: 80 }] },
  ];
  const created = (reconcile([service()], [endpoints(subsets, metadata)])?.groups.flat() ?? []).map(
    ({ verb, body }) => {
      const { metadata: made, addressType, endpoints: members, ports: served } = body as EndpointSlice;
      expect(made).toMatchObject({
        generateName: 'db-',
        labels: {
          app: 'db',
          'kubernetes.io/service-name': 'db',
          'endpointslice.kubernetes.io/managed-by': 'endpointslicemirroring-controller.k8s.io',
        },
        ownerReferences: [{ kind: 'Endpoints', name: 'db', uid: 'e' }],
      });
      expect(made.annotations).toEqual({ note: 'a' });
      return [
        verb,
        addressType,
        served?.[0]?.port,
        members.map(({ addresses, conditions, hostname }) => [addresses[0], conditions?.ready, hostname]),
      ];
    },
  );
  expect(created).toEqual([
    [
      'create',
      'IPv4',
      5432,
      [
        ['10.1.1.1', true, 'one'],
        ['10.1.1.2', false, undefined],
      ],
    ],
    ['create', 'IPv6', 5432, [['fd00::1', true, undefined]]],
    ['create', 'IPv4', 80, [['10.1.1.3', true, undefined]]],
  ]);
});

test('slices follow the Endpoints and are written only on changes', () => {
  const first = slicesAfter([{ addresses: [{ ip: '10.1.1.1' }], ports }]);
  expect(first).toHaveLength(1);
  expect(reconcile([service()], [endpoints([{ addresses: [{ ip: '10.1.1.1' }], ports }])], first)?.groups).toEqual([]);
  const second = slicesAfter([{ addresses: [{ ip: '10.1.1.2' }], ports }], first);
  expect(second.map(({ metadata, endpoints: members }) => [metadata.name, members[0]?.addresses])).toEqual([
    [first[0]?.metadata.name, ['10.1.1.2']],
  ]);
  expect(slicesAfter([], second)).toEqual([]);
});

test.each<[string, readonly Service[], ObjectMeta]>([
  ['with a selector', [service({ selector: { app: 'db' } })], {}],
  ['that is not there', [], {}],
  ['that says so', [service()], { labels: { 'endpointslice.kubernetes.io/skip-mirror': 'true' } }],
  ['whose Endpoints are a lock', [service()], { annotations: { 'control-plane.alpha.kubernetes.io/leader': '{}' } }],
])('the Endpoints of a Service %s are not mirrored, and existing slices are deleted', (_, services, metadata) => {
  const written = endpoints([{ addresses: [{ ip: '10.1.1.1' }], ports }], metadata);
  expect(reconcile(services, [written])).toBeNull();
  const former = slicesAfter([{ addresses: [{ ip: '10.1.1.1' }], ports }]);
  expect(
    reconcile(services, [written], former)
      ?.groups.flat()
      .map(({ verb }) => verb),
  ).toEqual(['delete']);
});

test('mirrors up to 1,000 addresses per subset and reports the rest in an event', () => {
  const addresses = Array.from({ length: 1_005 }, (_, index) => ({ ip: `10.1.${index >> 8}.${index & 255}` }));
  const plan = reconcile([service()], [endpoints([{ addresses, ports }])]);
  expect(plan?.groups.flat()[0]?.body).toMatchObject({ endpoints: { length: 1_000 } });
  expect(plan?.events).toMatchObject([
    { reason: 'TooManyAddressesToMirror', message: expect.stringContaining('5 addresses') },
  ]);
});
