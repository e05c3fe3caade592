/** Devices for claims: the nodes that have them, the selected devices, and the resulting allocation. */
import { describe, expect, test } from 'vitest';
import type { MonotonicMs } from '../../../src/base/brand.ts';
import { Random } from '../../../src/base/random.ts';
import { bindingOf } from '../../../src/control-plane/scheduler/binding.ts';
import { emptyListers, type Listers } from '../../../src/control-plane/scheduler/listers.ts';
import { dynamicResources } from '../../../src/control-plane/scheduler/plugins/dynamic-resources/dynamic-resources.ts';
import { Scheduler } from '../../../src/control-plane/scheduler/scheduler.ts';
import { ApiServerClient } from '../../../src/kubernetes/client/api-client.ts';
import type { DeviceClass } from '../../../src/kubernetes/kinds/deviceclass/types.ts';
import { deviceKey } from '../../../src/kubernetes/kinds/devices/device-key.ts';
import type { Device } from '../../../src/kubernetes/kinds/devices/types.ts';
import type {
  AllocatedDevice,
  DeviceClaim,
  DeviceRequest,
  ExactDeviceRequest,
  ResourceClaim,
  ResourceClaimStatus,
} from '../../../src/kubernetes/kinds/resourceclaim/types.ts';
import type { ResourceSlice, ResourceSliceSpec } from '../../../src/kubernetes/kinds/resourceslice/types.ts';
import { info, node, type PodShape, pod, snapshotOf } from './builders.ts';
import { defaultProfile } from './default-profile.ts';
import { judgements } from './judge.ts';

interface Stored {
  claims: ResourceClaim[];
  slices?: ResourceSlice[];
  classes?: DeviceClass[];
}

const gpu: DeviceClass = {
  apiVersion: 'resource.k8s.io/v1',
  kind: 'DeviceClass',
  metadata: { name: 'gpu' },
  spec: { selectors: [{ cel: { expression: 'device.driver == "gpu.example.com"' } }] },
};

function surroundingsOf({ claims, slices = [], classes = [gpu] }: Stored): Listers {
  const results = (claim: ResourceClaim): readonly AllocatedDevice[] =>
    claim.status?.allocation?.devices?.results ?? [];
  return {
    ...emptyListers,
    devices: {
      slices,
      claim: (namespace, name) =>
        claims.find(({ metadata }) => metadata.namespace === namespace && metadata.name === name),
      deviceClass: (name) => classes.find(({ metadata }) => metadata.name === name),
      claimsWith: (key) =>
        claims.filter((claim) => results(claim).some((each) => each.adminAccess !== true && deviceKey(each) === key)),
    },
  };
}

function claim(name: string, devices: DeviceClaim, status: ResourceClaimStatus = {}): ResourceClaim {
  const metadata = { name, namespace: 'default', uid: `uid-${name}`, resourceVersion: '7' };
  return { apiVersion: 'resource.k8s.io/v1', kind: 'ResourceClaim', metadata, spec: { devices }, status };
}

const asking = (asked: Partial<ExactDeviceRequest> = {}, more: Omit<DeviceClaim, 'requests'> = {}): DeviceClaim => ({
  requests: [{ name: 'r', exactly: { deviceClassName: 'gpu', allocationMode: 'ExactCount', count: 1, ...asked } }],
  ...more,
});
const device = (name: string, extra: Partial<Device> = {}): Device => ({ name, ...extra });

function slice(nodeName: string, devices: readonly Device[], spec: Partial<ResourceSliceSpec> = {}): ResourceSlice {
  return {
    apiVersion: 'resource.k8s.io/v1',
    kind: 'ResourceSlice',
    metadata: { name: `${nodeName}-${spec.pool?.generation ?? 1}-${spec.sharedCounters?.length ?? 0}` },
    spec: {
      driver: 'gpu.example.com',
      pool: { name: nodeName, generation: 1, resourceSliceCount: 1 },
      nodeName,
      devices,
      ...spec,
    },
  };
}

const has = (name: string, request = 'r'): ResourceClaimStatus => ({
  allocation: { devices: { results: [{ request, driver: 'gpu.example.com', pool: 'a', device: name }] } },
});
const model = (value: string): Partial<Device> => ({ attributes: { model: { string: value } } });
const using = (...names: readonly string[]): PodShape => ({
  resourceClaims: names.map((name) => ({ name, resourceClaimName: name })),
});
const none = 'cannot allocate all claims';
const crowd = Array.from({ length: 256 }, (_, index) => ({ resource: 'pods', name: `p${index}`, uid: `u${index}` }));
const onA = slice('a', [device('0'), device('1')]);
const tainted = { taints: [{ key: 'broken', effect: 'NoSchedule' as const }] };
const byModel = (expression: string) => ({ selectors: [{ cel: { expression } }] });
const same = { constraints: [{ matchAttribute: 'gpu.example.com/model' }] };

test.each<[string, Stored, Record<string, string>]>([
  ['a node that has a device', { claims: [claim('c', asking())], slices: [onA] }, { a: 'ok', b: none }],
  ['a claim that is not there', { claims: [] }, { a: 'resourceclaim "c" not found', b: 'resourceclaim "c" not found' }],
  [
    'a class that is not there',
    { claims: [claim('c', asking())], classes: [] },
    { a: 'request r: device class gpu does not exist', b: 'request r: device class gpu does not exist' },
  ],
  [
    'what as many use as can',
    { claims: [claim('c', asking(), { ...has('0'), reservedFor: crowd })], slices: [onA] },
    { a: 'resourceclaim in use', b: 'resourceclaim in use' },
  ],
  ['more than there are', { claims: [claim('c', asking({ count: 3 }))], slices: [onA] }, { a: none, b: none }],
  [
    'what others have',
    { claims: [claim('c', asking({ count: 2 })), claim('d', asking(), has('0'))], slices: [onA] },
    { a: none, b: none },
  ],
  [
    'to look after what others have',
    { claims: [claim('c', asking({ count: 2, adminAccess: true })), claim('d', asking(), has('0'))], slices: [onA] },
    { a: 'ok', b: none },
  ],
  [
    'all, of which one is taken',
    { claims: [claim('c', asking({ allocationMode: 'All' })), claim('d', asking(), has('0'))], slices: [onA] },
    { a: none, b: none },
  ],
  [
    'what the claim selects',
    {
      claims: [claim('c', asking(byModel('device.attributes["gpu.example.com"].model == "x"')))],
      slices: [slice('a', [device('0', model('y'))]), slice('b', [device('0', model('x'))])],
    },
    { a: none, b: 'ok' },
  ],
  [
    'by an attribute that a device does not have',
    { claims: [claim('c', asking(byModel('device.attributes["gpu.example.com"].model == "x"')))], slices: [onA] },
    {
      a: 'claim default/c: selector #0 on device gpu.example.com/a/0: CEL runtime error: no such key: model',
      b: none,
    },
  ],
  [
    'two of one model',
    {
      claims: [claim('c', asking({ count: 2 }, same))],
      slices: [
        slice('a', [device('0', model('x')), device('1', model('y'))]),
        slice('b', [device('0', model('x')), device('1', model('y')), device('2', model('x'))]),
      ],
    },
    { a: none, b: 'ok' },
  ],
  [
    'a device with a taint',
    { claims: [claim('c', asking())], slices: [slice('a', [device('0', tainted)])] },
    { a: none, b: none },
  ],
  [
    'a device with a taint that is tolerated',
    {
      claims: [claim('c', asking({ tolerations: [{ key: 'broken', operator: 'Exists' }] }))],
      slices: [slice('a', [device('0', tainted)])],
    },
    { a: 'ok', b: none },
  ],
  [
    'a pool of which a slice is missing',
    {
      claims: [claim('c', asking())],
      slices: [slice('a', [device('0')], { pool: { name: 'a', generation: 1, resourceSliceCount: 2 } })],
    },
    { a: none, b: none },
  ],
  [
    'all of a pool of which a slice is missing',
    {
      claims: [claim('c', asking({ allocationMode: 'All' }))],
      slices: [slice('a', [device('0')], { pool: { name: 'a', generation: 1, resourceSliceCount: 2 } })],
    },
    {
      a: 'claim default/c, request r: asks for all devices, but resource pool gpu.example.com/a is currently being updated',
      b: none,
    },
  ],
  [
    'a pool that has been replaced',
    {
      claims: [claim('c', asking())],
      slices: [onA, slice('a', [], { pool: { name: 'a', generation: 2, resourceSliceCount: 1 } })],
    },
    { a: none, b: none },
  ],
  [
    'devices of the network',
    { claims: [claim('c', asking())], slices: [slice('a', [device('0')], { nodeName: '', allNodes: true })] },
    { a: 'ok', b: 'ok' },
  ],
  [
    'a claim that has devices elsewhere',
    {
      claims: [
        claim('c', asking(), {
          allocation: {
            nodeSelector: {
              nodeSelectorTerms: [{ matchFields: [{ key: 'metadata.name', operator: 'In', values: ['b'] }] }],
            },
          },
        }),
      ],
    },
    { a: 'resourceclaim not available on the node', b: 'ok' },
  ],
  [
    'more memory than a device has',
    {
      claims: [claim('c', asking({ capacity: { requests: { memory: '2Gi' } } }))],
      slices: [
        slice('a', [device('0', { capacity: { memory: { value: '1Gi' } } })]),
        slice('b', [device('0', { capacity: { 'gpu.example.com/memory': { value: '2Gi' } } })]),
      ],
    },
    { a: none, b: 'ok' },
  ],
  [
    'two halves and the whole of one card',
    {
      claims: [claim('c', asking({ count: 2 }))],
      slices: ['a', 'b'].flatMap((name) => {
        const pool = { name, generation: 1, resourceSliceCount: 2 };
        const part = (own: string, value: string): Device =>
          device(own, { consumesCounters: [{ counterSet: 'card', counters: { memory: { value } } }] });
        const parts =
          name === 'a'
            ? [part('whole', '2'), part('left', '1')]
            : [part('whole', '2'), part('left', '1'), part('right', '1')];
        const counters = { sharedCounters: [{ name: 'card', counters: { memory: { value: '2' } } }] };
        return [slice(name, parts, { pool }), { ...slice(name, [], { pool, ...counters }) }];
      }),
    },
    { a: none, b: 'ok' },
  ],
])('filter: %s', (_name, stored, wanted) => {
  const snapshot = snapshotOf([node('a'), node('b')], [], surroundingsOf(stored));
  expect(judgements(dynamicResources(), info('pod', using('c')), snapshot)).toEqual(wanted);
});

/** What the claims of a pod get on the node `a`. */
function allocated(stored: Stored, ...names: readonly string[]) {
  const snapshot = snapshotOf([node('a')], [], surroundingsOf(stored));
  const plugin = dynamicResources();
  expect(plugin.reserve(info('pod', using(...names)), 'a', snapshot)).toEqual({ type: 'success' });
  return snapshot.devicePlans.get('uid-pod').map(({ allocation }) => allocation);
}

describe('allocation', () => {
  test('names devices, the parameters of their drivers, and the node', () => {
    const opaque = (word: string) => ({ opaque: { driver: 'gpu.example.com', parameters: { word } } });
    const classes = [{ ...gpu, spec: { config: [opaque('class')] } }];
    const claims = [claim('c', asking({}, { config: [{ requests: ['r'], ...opaque('claim') }] }))];
    expect(allocated({ claims, classes, slices: [onA] }, 'c')).toEqual([
      {
        devices: {
          results: [{ request: 'r', driver: 'gpu.example.com', pool: 'a', device: '0' }],
          config: [
            { source: 'FromClass', ...opaque('class') },
            { source: 'FromClaim', ...opaque('claim') },
          ],
        },
        nodeSelector: {
          nodeSelectorTerms: [{ matchFields: [{ key: 'metadata.name', operator: 'In', values: ['a'] }] }],
        },
      },
    ]);
  });

  test('picks the first available alternative, and a different device for another claim', () => {
    const alternative = (name: string, value: string) => ({
      name,
      deviceClassName: 'gpu',
      allocationMode: 'ExactCount' as const,
      count: 1,
      ...byModel(`device.attributes["gpu.example.com"].model == "${value}"`),
    });
    const request: DeviceRequest = { name: 'r', firstAvailable: [alternative('big', 'x'), alternative('small', 'y')] };
    const slices = [slice('a', [device('0', model('y')), device('1', model('y'))])];
    const claims = [claim('c', { requests: [request] }), claim('d', asking())];
    const found = allocated({ claims, slices }, 'c', 'd').map(({ devices }) => devices?.results);
    expect(found).toMatchObject([[{ request: 'r/small', device: '0' }], [{ request: 'r', device: '1' }]]);
  });

  test('gives several claims their shares of one device, rounded up, while there is room', () => {
    const policy = { default: '1', validRange: { min: '1', step: '1' } };
    const wire = device('wire', {
      allowMultipleAllocations: true,
      capacity: { width: { value: '4', requestPolicy: policy } },
    });
    const wide = (name: string, width: string): ResourceClaim =>
      claim(name, asking({ capacity: { requests: { width } } }));
    const slices = [slice('a', [wire])];
    const [one, other] = allocated({ claims: [wide('c', '1500m'), wide('d', '2')], slices }, 'c', 'd');
    const share = { device: 'wire', consumedCapacity: { width: '2' }, shareID: expect.any(String) as string };
    expect([one?.devices?.results, other?.devices?.results]).toMatchObject([[share], [share]]);
    const snapshot = snapshotOf([node('a')], [], surroundingsOf({ claims: [wide('c', '3'), wide('d', '2')], slices }));
    expect(judgements(dynamicResources(), info('pod', using('c', 'd')), snapshot)).toEqual({ a: none });
  });
});

describe('from choice to binding', () => {
  const at = (ms: number): MonotonicMs => ms as MonotonicMs;
  const credentials = { type: 'component', user: 'scheduler', groups: [] } as const;
  const api = new ApiServerClient({ servers: ['api'], credentials, userAgent: 'test' });
  const writer = {
    api,
    fence: { key: 'k', createRevision: 1 },
    now: () => ({ wallMs: 0 }),
  } as unknown as Parameters<typeof bindingOf>[2];

  function step(flow: Generator<unknown, unknown, unknown>, response?: object, status = 200): unknown {
    const reply = response === undefined ? undefined : new TextEncoder().encode(JSON.stringify(response));
    const { value, done } = flow.next(
      response === undefined ? undefined : { type: 'reply', reply: { status, bytes: reply } },
    );
    if (done === true) return value;
    const asked = value as { type: string; durationMs?: number; body?: { request: Record<string, unknown> } };
    if (asked.type === 'sleep') return `sleep ${asked.durationMs}`;
    const { verb, subresource = '', name, body } = asked.body?.request ?? {};
    const bytes = (body as { bytes: Uint8Array } | undefined)?.bytes;
    return { verb, subresource, name, body: bytes === undefined ? null : JSON.parse(new TextDecoder().decode(bytes)) };
  }

  function schedulerOf(stored: Stored, ...pods: readonly string[]): Scheduler {
    const it = new Scheduler({
      profiles: [defaultProfile],
      random: new Random(1),
      surroundings: surroundingsOf(stored),
    });
    it.nodeSet(node('a'), at(0));
    for (const name of pods) it.podSet(pod(name, using(name)), at(0));
    return it;
  }

  const conditional = { bindingConditions: ['Attached'], bindingFailureConditions: ['Lost'] };

  test('two pods of one turn do not get the same device, and one whose binding fails gives it back', () => {
    const stored = { claims: ['one', 'two', 'three'].map((name) => claim(name, asking())), slices: [onA] };
    const it = schedulerOf(stored, 'one', 'two', 'three');
    expect([it.next(at(0)), it.next(at(0)), it.next(at(0))].map((decision) => decision?.type)).toEqual([
      'bind',
      'bind',
      'rejected',
    ]);
    expect(it.snapshot.devicePlans.holders('gpu.example.com/a/1')).toMatchObject([{ claimUid: 'uid-two' }]);
    it.bindFailed('uid-two', at(1));
    expect(it.snapshot.devicePlans.holders('gpu.example.com/a/1')).toEqual([]);
    expect(it.next(at(60_000))).toMatchObject({ type: 'bind' });
  });

  test('a pod stays gated until it has the name of its generated claim', () => {
    const it = schedulerOf({ claims: [claim('made', asking())], slices: [onA] });
    const own = pod('x', { resourceClaims: [{ name: 'gpu', resourceClaimTemplateName: 't' }] });
    it.podSet(own, at(0));
    it.happened({ type: 'devicesChanged', claim: null }, at(1));
    expect(it.next(at(1))).toBeNull();
    // Without a name: no claim is needed after all.
    it.podSet({ ...own, status: { resourceClaimStatuses: [{ name: 'gpu' }] } }, at(2));
    expect(it.next(at(2))).toMatchObject({ type: 'bind' });
  });

  test('the claim gets a finalizer, is allocated and reserved, and the pod is bound once the cache shows that', () => {
    const stored = { claims: [claim('x', asking())], slices: [onA] };
    const it = schedulerOf(stored, 'x');
    const decision = it.next(at(0));
    if (decision?.type !== 'bind') throw new Error('not bound');
    const { flow } = bindingOf(decision, it.snapshot, writer);
    const finalizers = ['resource.kubernetes.io/delete-protection'];
    expect(step(flow)).toMatchObject({
      verb: 'patch',
      name: 'x',
      body: { metadata: { resourceVersion: '7', finalizers } },
    });
    const held = {
      ...claim('x', asking()),
      metadata: { ...claim('x', {}).metadata, finalizers, resourceVersion: '8' },
    };
    const reservedFor = [{ resource: 'pods', name: 'x', uid: 'uid-x' }];
    const allocation = { ...has('0').allocation, allocationTimestamp: '1970-01-01T00:00:00Z' };
    const wanted = { allocation, reservedFor };
    expect(step(flow, held)).toMatchObject({
      verb: 'update',
      subresource: 'status',
      body: { metadata: { resourceVersion: '8' }, status: wanted },
    });
    // Somebody else was faster.
    expect(step(flow, { kind: 'Status', status: 'Failure', code: 409 }, 409)).toMatchObject({ verb: 'get', name: 'x' });
    expect(step(flow, held)).toMatchObject({ verb: 'update', subresource: 'status' });
    expect(step(flow, { ...held, status: wanted })).toBe('sleep 10');
    stored.claims.splice(0, 1, claim('x', asking(), wanted));
    expect(step(flow)).toMatchObject({ verb: 'create', name: 'x', body: { kind: 'Binding', target: { name: 'a' } } });
  });

  test('a pod waits until its devices are ready, and not for those that never will be', () => {
    const stored = { claims: [claim('x', asking())], slices: [slice('a', [device('0', conditional)])] };
    const it = schedulerOf(stored, 'x');
    const decision = it.next(at(0));
    if (decision?.type !== 'bind') throw new Error('not bound');
    const [plan] = it.snapshot.devicePlans.get('uid-x');
    const allocation = plan?.allocation ?? {};
    const reservedFor = [{ resource: 'pods', name: 'x', uid: 'uid-x' }];
    const told = (type: string): ResourceClaim => {
      const conditions = [{ type, status: 'True' as const, reason: 'Pulled', message: 'out' }];
      const devices = [{ driver: 'gpu.example.com', pool: 'a', device: '0', conditions }];
      return claim('x', asking(), { allocation, reservedFor, devices });
    };
    stored.claims.splice(0, 1, claim('x', asking(), { allocation, reservedFor }));
    const { flow } = bindingOf(decision, it.snapshot, writer);
    expect(step(flow)).toBe('sleep 10');
    stored.claims.splice(0, 1, told('Lost'));
    expect(step(flow)).toEqual({
      type: 'failed',
      message: 'running PreBind plugin "DynamicResources": claim x binding failed: reason=Pulled, message="out"',
    });
  });

  test('devices that never become ready are deallocated', () => {
    const stored = { claims: [claim('x', asking())], slices: [slice('a', [device('0', conditional)])] };
    const it = schedulerOf(stored, 'x');
    const decision = it.next(at(0));
    if (decision?.type !== 'bind') throw new Error('not bound');
    const allocation = it.snapshot.devicePlans.get('uid-x')[0]?.allocation ?? {};
    const reservedFor = [{ resource: 'pods', name: 'x', uid: 'uid-x' }];
    stored.claims.splice(0, 1, claim('x', asking(), { allocation, reservedFor }));
    const { flow } = bindingOf(decision, it.snapshot, writer);
    let waitedMs = 0;
    let next = step(flow);
    for (; typeof next === 'string'; next = step(flow)) waitedMs += Number(next.replace('sleep ', ''));
    expect(waitedMs).toBeGreaterThanOrEqual(600_000);
    expect(next).toMatchObject({ verb: 'update', subresource: 'status', body: { status: {} } });
    expect(step(flow, {})).toEqual({
      type: 'failed',
      message: 'running PreBind plugin "DynamicResources": device binding timeout',
    });
  });

  test('devices that keep a pod from fitting are given up, unless others use them', () => {
    const elsewhere = {
      nodeSelector: {
        nodeSelectorTerms: [{ matchFields: [{ key: 'metadata.name', operator: 'In' as const, values: ['gone'] }] }],
      },
    };
    const plugin = dynamicResources();
    const giveUp = (reservedFor: ResourceClaimStatus['reservedFor']) => {
      const stored = { claims: [claim('x', asking(), { allocation: elsewhere, reservedFor: reservedFor ?? [] })] };
      return (
        plugin.giveUp?.(info('x', using('x')), snapshotOf([node('a')], [], surroundingsOf(stored)), writer) ?? null
      );
    };
    const flow = giveUp([{ resource: 'pods', name: 'x', uid: 'uid-x' }]);
    expect(flow === null ? null : step(flow)).toMatchObject({
      verb: 'update',
      subresource: 'status',
      body: { status: {} },
    });
    expect(giveUp([{ resource: 'pods', name: 'y', uid: 'uid-y' }])).toBeNull();
  });
});

test('a pod is not scheduled before its claims are created', () => {
  const own = { resourceClaims: [{ name: 'gpu', resourceClaimTemplateName: 't' }] };
  expect(dynamicResources().preEnqueue(info('x', own))).toMatchObject({
    reasons: ['pod "default/x": ResourceClaim not created yet'],
  });
  expect(dynamicResources().preEnqueue(info('x', using('c')))).toEqual({ type: 'success' });
});
