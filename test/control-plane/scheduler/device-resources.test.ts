/** Extended resources, which pods request by name and number and devices provide. */
import { expect, test } from 'vitest';
import { demandFor } from '../../../src/control-plane/scheduler/devices/resource-claim.ts';
import { emptyListers, type Listers } from '../../../src/control-plane/scheduler/listers.ts';
import { dynamicResources } from '../../../src/control-plane/scheduler/plugins/dynamic-resources/dynamic-resources.ts';
import { nodeResourcesFitWith } from '../../../src/control-plane/scheduler/plugins/node-resources/fit.ts';
import type { DeviceClass } from '../../../src/kubernetes/kinds/deviceclass/types.ts';
import type { Container } from '../../../src/kubernetes/kinds/pod/types.ts';
import type { ResourceSlice } from '../../../src/kubernetes/kinds/resourceslice/types.ts';
import { info, node, pod, snapshotOf } from './builders.ts';
import { judgements } from './judge.ts';

const resource = 'example.com/gpu';
const deviceClass: DeviceClass = {
  apiVersion: 'resource.k8s.io/v1',
  kind: 'DeviceClass',
  metadata: { name: 'gpu' },
  spec: { extendedResourceName: resource },
};
const slice = {
  metadata: { name: 's' },
  spec: {
    driver: 'd',
    nodeName: 'devices',
    pool: { name: 'devices', generation: 1, resourceSliceCount: 1 },
    devices: [{ name: '0' }, { name: '1' }],
  },
} as unknown as ResourceSlice;

function surroundingsOf(classes: readonly DeviceClass[]): Listers {
  const devices = {
    ...emptyListers.devices,
    slices: [slice],
    deviceClass: (name: string) => classes.find(({ metadata }) => metadata.name === name),
    classServing: (name: string) => classes.find(({ spec }) => spec?.extendedResourceName === name),
  };
  return { ...emptyListers, devices };
}

const missing = `Insufficient ${resource}`;
const none = 'cannot allocate all claims';

test.each([
  [
    'by a class',
    [deviceClass],
    '2',
    { own: 'ok', devices: 'ok', bare: 'ok' },
    { own: 'ok', devices: 'ok', bare: none },
  ],
  [
    'by a class, but not so much',
    [deviceClass],
    '3',
    { own: missing, devices: 'ok', bare: 'ok' },
    { own: 'ok', devices: none, bare: none },
  ],
  ['by nobody', [], '2', { own: 'ok', devices: missing, bare: missing }, { own: 'ok', devices: 'ok', bare: 'ok' }],
])('served %s', (_name, classes, amount, fit, devices) => {
  const nodes = [node('own', { extended: { [resource]: '2' } }), node('devices'), node('bare')];
  const snapshot = snapshotOf(nodes, [], surroundingsOf(classes));
  const asking = info('pod', { requests: { [resource]: amount } });
  expect(judgements(nodeResourcesFitWith({}), asking, snapshot)).toEqual(fit);
  expect(judgements(dynamicResources(), asking, snapshot)).toEqual(devices);
});

test('a claim is planned only if the node does not advertise the resource itself', () => {
  const nodes = [node('own', { extended: { [resource]: '2' } }), node('devices')];
  const snapshot = snapshotOf(nodes, [], surroundingsOf([deviceClass]));
  const asking = info('pod', { requests: { [resource]: '1' } });
  const plugin = dynamicResources();
  const plannedOn = (name: string): number => {
    expect(plugin.reserve(asking, name, snapshot)).toEqual({ type: 'success' });
    return snapshot.devicePlans.get(asking.uid).length;
  };
  expect([plannedOn('own'), plannedOn('devices')]).toEqual([0, 1]);
});

test('init containers reuse the devices of later containers, with one request for any extra', () => {
  const container = (name: string, count: number, restartPolicy?: string): Container => ({
    name,
    resources: { requests: { cpu: '1', [resource]: String(count) } },
    ...(restartPolicy === undefined ? {} : { restartPolicy }),
  });
  const initContainers = [
    container('small', 1),
    container('large', 5),
    container('larger', 6),
    container('sidecar', 1, 'Always'),
  ];
  const containers = [container('main', 2), { name: 'other' }];
  const { claim, mappings } = demandFor(pod('web', { initContainers, containers }), [{ name: resource, deviceClass }]);
  const counts = claim.spec.devices?.requests?.map(({ name, exactly }) => [name, exactly?.count]);
  expect(counts).toEqual([
    ['container-2-request-1', 3],
    ['container-3-request-1', 1],
    ['container-4-request-1', 2],
  ]);
  expect(mappings.map(({ containerName, requestName }) => `${containerName} ${requestName.split('-')[1]}`)).toEqual([
    'sidecar 3',
    'main 4',
    'small 3',
    'large 3',
    'large 4',
    'large 2',
    'larger 3',
    'larger 4',
    'larger 2',
  ]);
  expect(claim.metadata.ownerReferences).toMatchObject([{ kind: 'Pod', name: 'web', uid: 'uid-web' }]);
});
