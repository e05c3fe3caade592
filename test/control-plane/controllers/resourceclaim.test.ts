/** ResourceClaims: they are created for their pods, reserved, released and deleted. */
import { describe, expect, test } from 'vitest';
import { must } from '../../../src/base/assert.ts';
import type { AnyController } from '../../../src/control-plane/controllers/controller.ts';
import type { Plan } from '../../../src/control-plane/controllers/plan.ts';
import {
  resourceClaimController,
  withDeviceClaimsOnly,
} from '../../../src/control-plane/controllers/resourceclaim/controller.ts';
import type { KubeObject, ObjectMeta } from '../../../src/kubernetes/api/object-meta.ts';
import type { Pod, PodStatus } from '../../../src/kubernetes/kinds/pod/types.ts';
import type { ResourceClaim, ResourceClaimStatus } from '../../../src/kubernetes/kinds/resourceclaim/types.ts';
import { caches, context, createdOf, events, type PodOptions, pod, told } from './builders.ts';

const spec = { devices: { requests: [{ name: 'a', exactly: { deviceClassName: 'gpu' } }] } };
const template = {
  apiVersion: 'resource.k8s.io/v1',
  kind: 'ResourceClaimTemplate',
  metadata: { name: 'gpu', namespace: 'default' },
  spec: { metadata: { labels: { of: 'web' } }, spec },
};
const finalizers = ['resource.kubernetes.io/delete-protection'];
const allocation = { devices: { results: [{ request: 'a', driver: 'd', pool: 'p', device: 'gpu-0' }] } };
const going = { deletionTimestamp: '2026-01-01T00:00:00Z' };

function claim(name: string, status: ResourceClaimStatus = {}, metadata: ObjectMeta = {}): ResourceClaim {
  return {
    apiVersion: 'resource.k8s.io/v1',
    kind: 'ResourceClaim',
    metadata: { name, namespace: 'default', uid: `uid-${name}`, resourceVersion: '7', ...metadata },
    spec,
    status,
  };
}

/** A pod with a claim of its own, and what was made for it. */
function user(name: string, made?: string, options: PodOptions = {}): Pod {
  const status = made === undefined ? {} : { resourceClaimStatuses: [{ name: 'gpu', resourceClaimName: made }] };
  return pod(name, {
    ...options,
    spec: { nodeName: '', resourceClaims: [{ name: 'gpu', resourceClaimTemplateName: 'gpu' }], ...options.spec },
    status: { ...status, ...options.status },
  });
}

function ownedBy(owner: Pod): ObjectMeta {
  const { name = '', uid = '' } = owner.metadata;
  return {
    annotations: { 'resource.kubernetes.io/pod-claim-name': 'gpu' },
    ownerReferences: [{ apiVersion: 'v1', kind: 'Pod', name, uid, controller: true, blockOwnerDeletion: true }],
  };
}

interface Seen {
  readonly claims?: readonly KubeObject[];
  readonly templates?: readonly KubeObject[];
  readonly pods?: readonly Pod[];
  readonly slices?: readonly KubeObject[];
}

function cachesOf({ pods = [], slices = [], ...seen }: Seen): never {
  const any = resourceClaimController as unknown as AnyController;
  const known = caches(any, seen);
  const watches = any.dynamic?.watches({ ...known }, 'all') ?? {};
  return {
    ...known,
    ...caches({ ...any, watches } as AnyController, { pods: pods.map(withDeviceClaimsOnly), slices }),
  } as never;
}

function look(key: string, seen: Seen, memory = resourceClaimController.remember()): Plan | null {
  const observed = resourceClaimController.observe(key, cachesOf(seen));
  return observed === null ? null : resourceClaimController.reconcile(observed, context({ memory }));
}

test('pods are watched only where there are claims or templates', () => {
  const watches = (seen: Seen): readonly string[] =>
    Object.keys(
      resourceClaimController.dynamic?.watches(caches(resourceClaimController, seen as never) as never, 'all') ?? {},
    );
  expect(watches({})).toEqual([]);
  expect(watches({ templates: [template] })).toEqual(['pods', 'slices']);
  expect(watches({ claims: [claim('x')] })).toEqual(['pods', 'slices']);
});

describe('a pod', () => {
  const web = user('web');

  test('gets a claim from its template, with the name in its status', () => {
    const plan = must(look('pod/default/web', { pods: [web], templates: [template] }), 'plan');
    const [made] = createdOf<ResourceClaim>(plan, 'resourceclaims');
    const name = made?.metadata.name ?? '';
    expect(name).toMatch(/^web-gpu-[a-z0-9]{5}$/);
    expect(made).toMatchObject({ metadata: { labels: { of: 'web' }, ...ownedBy(web) }, spec });
    expect(told(plan)).toEqual([[`create resourceclaims ${name}`], ['patch pods/status web']]);
    expect(plan.groups[1]?.[0]?.body).toEqual({
      metadata: { uid: 'uid-web' },
      status: { resourceClaimStatuses: [{ name: 'gpu', resourceClaimName: name }] },
    });
  });

  test('gets the name of a previously created claim in its status', () => {
    const plan = look('pod/default/web', {
      pods: [web],
      templates: [template],
      claims: [claim('x', {}, ownedBy(web))],
    });
    expect(told(must(plan, 'plan'))).toEqual([['patch pods/status web']]);
  });

  test('that has its claim needs nothing, one whose claim was deleted gets another', () => {
    const told1 = user('web', 'x');
    const seen = { pods: [told1], templates: [template] };
    expect(look('pod/default/web', { ...seen, claims: [claim('x', {}, ownedBy(web))] })?.groups).toEqual([]);
    expect(look('pod/default/web', seen)?.groups).toHaveLength(2);
  });

  test('gets a warning event once its template is confirmed missing', () => {
    const plan = must(look('pod/default/web', { pods: [web], claims: [claim('other')] }), 'plan');
    expect(told(plan)).toEqual([['get resourceclaimtemplates gpu']]);
    expect(events(plan)).toEqual([
      'Warning FailedResourceClaimCreation: PodResourceClaim gpu: resource claim template "gpu": resourceclaimtemplate.resource.k8s.io "gpu" not found',
    ]);
  });

  test('with a preset node reserves claims that are already allocated', () => {
    const placed = pod('web', { spec: { resourceClaims: [{ name: 'gpu', resourceClaimName: 'x' }] } });
    const plan = must(look('pod/default/web', { pods: [placed], claims: [claim('x', { allocation })] }), 'plan');
    expect(plan.groups[0]?.[0]?.body).toEqual({
      metadata: { uid: 'uid-x' },
      status: { reservedFor: [{ resource: 'pods', name: 'web', uid: 'uid-web' }] },
    });
  });

  test("with a preset node does not reserve another owner's claim of the same name", () => {
    const placed = user('web', 'x', { spec: { nodeName: 'node-0' } });
    const plan = must(
      look('pod/default/web', {
        pods: [placed],
        templates: [template],
        claims: [claim('x', { allocation }, ownedBy(user('other')))],
      }),
      'plan',
    );
    const name = createdOf<ResourceClaim>(plan, 'resourceclaims')[0]?.metadata.name ?? '';
    expect(told(plan)).toEqual([[`create resourceclaims ${name}`], ['patch pods/status web']]);
  });
});

describe('a claim', () => {
  const reservedFor = [{ resource: 'pods', name: 'web', uid: 'uid-web' }];
  const used = { allocation, reservedFor };
  const at = (phase: NonNullable<PodStatus['phase']>): Pod =>
    user('web', 'x', { spec: { nodeName: 'n' }, status: { phase } });

  test.each<[string, ResourceClaim, readonly Pod[], readonly (readonly string[])[]]>([
    ['of a pod that runs stays', claim('x', used, { finalizers }), [at('Running')], []],
    [
      'of a pod that has ended gives its devices back',
      claim('x', used, { finalizers }),
      [at('Succeeded')],
      [['update resourceclaims/status x']],
    ],
    [
      'of a pod that is not there gives them back when the API does not know it either',
      claim('x', used, { finalizers }),
      [],
      [['get pods web'], ['update resourceclaims/status x']],
    ],
    [
      'that is terminating loses the finalizer when it is unused',
      claim('x', {}, { finalizers, ...going }),
      [],
      [['patch resourceclaims x']],
    ],
    ['that is terminating waits for its users', claim('x', used, { finalizers, ...going }), [at('Running')], []],
    [
      'that was generated for a pod is deleted when the pod has ended',
      claim('x', {}, ownedBy(at('Succeeded'))),
      [at('Succeeded')],
      [['delete resourceclaims x']],
    ],
    ['that was made for a pod waits with it', claim('x', {}, ownedBy(at('Pending'))), [at('Pending')], []],
    ['that the scheduler is about to allocate keeps its finalizer', claim('x', {}, { finalizers }), [], []],
  ])('%s', (_name, subject, pods, wanted) => {
    expect(told(must(look('claim/default/x', { claims: [subject], pods }), 'plan'))).toEqual(wanted);
  });

  test('keeps its other users', () => {
    const other = { resource: 'pods', name: 'other', uid: 'uid-other' };
    const both = { allocation, reservedFor: [...reservedFor, other] };
    const seen = { claims: [claim('x', both, { finalizers })], pods: [at('Failed'), user('other', 'x')] };
    const plan = must(look('claim/default/x', seen), 'plan');
    expect(plan.groups[0]?.[0]?.body).toMatchObject({ status: { allocation, reservedFor: [other] } });
  });

  test('loses its finalizer after its devices, unless it has new ones', () => {
    const memory = resourceClaimController.remember();
    look('claim/default/x', { claims: [claim('x', used, { finalizers })], pods: [at('Failed')] }, memory);
    const free = { claims: [claim('x', {}, { finalizers })] };
    expect(told(must(look('claim/default/x', free, memory), 'plan'))).toEqual([['patch resourceclaims x']]);
    look('claim/default/x', { claims: [claim('x', { allocation }, { finalizers })] }, memory);
    expect(told(must(look('claim/default/x', free, memory), 'plan'))).toEqual([]);
  });
});

describe('a device with a taint', () => {
  const reservedFor = [{ resource: 'pods', name: 'web', uid: 'uid-web' }];
  const web = user('web', 'x', { spec: { nodeName: 'n' } });
  const slice = (effect: string): KubeObject => {
    const taints = [{ key: 'broken', effect, timeAdded: '2025-12-31T23:59:00Z' }];
    const pool = { name: 'p', generation: 1, resourceSliceCount: 1 };
    const metadata = { name: 'slice' };
    const spec = { driver: 'd', pool, devices: [{ name: 'gpu-0', taints }] };
    return { apiVersion: 'resource.k8s.io/v1', kind: 'ResourceSlice', metadata, spec } as KubeObject;
  };
  const evict = (effect: string, tolerationSeconds?: number): Plan => {
    const tolerations = [{ operator: 'Exists' as const, tolerationSeconds: tolerationSeconds ?? 0 }];
    const extra = tolerationSeconds === undefined ? {} : { tolerations };
    const results = allocation.devices.results.map((device) => ({ ...device, ...extra }));
    const used = claim('x', { allocation: { devices: { results } }, reservedFor }, { finalizers });
    return must(look('claim/default/x', { claims: [used], pods: [web], slices: [slice(effect)] }), 'plan');
  };

  test('evicts its pods, at once or after a delay', () => {
    const plan = evict('NoExecute');
    expect(told(plan)).toEqual([['patch pods/status web'], ['delete pods web']]);
    expect(events(plan)).toEqual(['Normal DeviceTaintManagerEviction: Marking for deletion']);
    expect(evict('NoExecute', 90)).toEqual({ groups: [], requeueAfterMs: 30_000 });
    expect(told(evict('NoExecute', 60))).toHaveLength(2);
  });

  test('keeps its pods if the effect is NoSchedule', () => {
    expect(told(evict('NoSchedule'))).toEqual([]);
  });
});

test('changes enqueue the affected claims and pods', () => {
  const web = user('web', 'x', { status: { phase: 'Failed' } });
  const owned = claim('x', {}, ownedBy(web));
  const seen = cachesOf({ pods: [web], templates: [template], claims: [owned] });
  const keys = (cache: string, object: KubeObject): readonly string[] =>
    resourceClaimController.keys({ cache: cache as never, old: null, object }, seen);
  expect(keys('pods', withDeviceClaimsOnly(web))).toEqual(['pod/default/web', 'claim/default/x']);
  expect(keys('pods', pod('other'))).toEqual([]);
  expect(keys('templates', template)).toEqual(['pod/default/web']);
  expect(keys('claims', owned)).toEqual(['claim/default/x', 'pod/default/web']);
});
