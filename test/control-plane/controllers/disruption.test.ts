/** The number of evictions that a disruption budget allows. */
import { expect, test } from 'vitest';
import { disruptionController } from '../../../src/control-plane/controllers/disruption/controller.ts';
import type { DisruptionObserved } from '../../../src/control-plane/controllers/disruption/observe.ts';
import type { Plan } from '../../../src/control-plane/controllers/plan.ts';
import { controllerReference } from '../../../src/kubernetes/api/object-meta.ts';
import type { StatusError } from '../../../src/kubernetes/api/status.ts';
import { notFound, notServed } from '../../../src/kubernetes/api/status-errors.ts';
import type { ApiOutcome } from '../../../src/kubernetes/client/api-client.ts';
import type { Pod } from '../../../src/kubernetes/kinds/pod/types.ts';
import type {
  PodDisruptionBudget,
  PodDisruptionBudgetSpec,
  PodDisruptionBudgetStatus,
} from '../../../src/kubernetes/kinds/poddisruptionbudget/strategy.ts';
import { caches, context, deployment, events, nowMs, pod, replicaSet, statusOf } from './builders.ts';

const at = (beforeMs: number): string => new Date(nowMs - beforeMs).toISOString().replace('.000', '');
const parent = deployment(4);
const set = replicaSet(3, {}, { ownerReferences: [controllerReference(parent)] });

function budget(spec: PodDisruptionBudgetSpec, status?: Partial<PodDisruptionBudgetStatus>): PodDisruptionBudget {
  return {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: { name: 'web', namespace: 'default', uid: 'pdb', generation: 2, resourceVersion: '1' },
    spec: { selector: { matchLabels: { app: 'web' } }, ...spec },
    ...(status === undefined ? {} : { status: status as PodDisruptionBudgetStatus }),
  };
}

function reconcile(subject: PodDisruptionBudget, pods: readonly Pod[]): Plan {
  const known = caches(disruptionController, { budgets: [subject], pods, replicaSets: [set], deployments: [parent] });
  const observed = disruptionController.observe('default/web', known);
  if (observed === null) throw new Error('nothing observed');
  return disruptionController.reconcile(observed, context());
}

const group = 'example.com';
const definition = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: `webs.${group}` },
  spec: {
    group,
    scope: 'Namespaced',
    names: { plural: 'webs', kind: 'Web' },
    versions: [{ name: 'v1', served: true }],
  },
  status: { conditions: [{ type: 'Established', status: 'True' }] },
};

function scaleOf(uid: string, replicas: number): ApiOutcome {
  const object = { apiVersion: 'autoscaling/v1', kind: 'Scale', metadata: { name: 'o', uid }, spec: { replicas } };
  return { type: 'done', object, revision: 1 };
}

function refused(error: StatusError): ApiOutcome {
  return { type: 'refused', status: error.status };
}

function syncFailed(message: string): object {
  return { disruptionsAllowed: 0, conditions: [{ reason: 'SyncFailed', message }] };
}

const status = (plan: Plan): PodDisruptionBudgetStatus | undefined => statusOf<PodDisruptionBudgetStatus>(plan);
const ready = (name: string): Pod => pod(name, { owner: set, isReady: true });
const four = ['a', 'b', 'c', 'd'].map(ready);
const three = [...four.slice(0, 3), pod('d', { owner: set })];

test.each<[PodDisruptionBudgetSpec, readonly Pod[], number, number, number]>([
  [{ minAvailable: 2 }, four, 4, 2, 2],
  [{ minAvailable: 2 }, three, 4, 2, 1],
  [{ minAvailable: '50%' }, four, 4, 2, 2],
  [{ minAvailable: '60%' }, four, 4, 3, 1],
  [{ maxUnavailable: 1 }, four, 4, 3, 1],
  [{ maxUnavailable: 1 }, three, 4, 3, 0],
  [{ maxUnavailable: '30%' }, four, 4, 2, 2],
  [{ maxUnavailable: 10 }, four, 4, 0, 4],
  [{ minAvailable: 5 }, four, 4, 5, 0],
])('%j of the pods: expected %#', (spec, pods, expectedPods, desiredHealthy, disruptionsAllowed) => {
  const told = status(reconcile(budget(spec), pods));
  expect(told).toMatchObject({ expectedPods, desiredHealthy, disruptionsAllowed, observedGeneration: 2 });
  const [condition] = told?.conditions ?? [];
  expect(condition).toMatchObject({
    type: 'DisruptionAllowed',
    status: disruptionsAllowed > 0 ? 'True' : 'False',
    reason: disruptionsAllowed > 0 ? 'SufficientPods' : 'InsufficientPods',
  });
});

test('an eviction that was granted counts until its pod is deleted, or two minutes have passed', () => {
  const disruptedPods = { a: at(30_000), gone: at(30_000) };
  const plan = reconcile(budget({ minAvailable: 2 }, { disruptedPods }), four);
  expect(status(plan)).toMatchObject({ disruptedPods: { a: at(30_000) }, currentHealthy: 3, disruptionsAllowed: 1 });
  expect(plan.requeueAfterMs).toBe(90_001);
  const late = reconcile(budget({ minAvailable: 2 }, { disruptedPods: { a: at(130_000) } }), four);
  expect(status(late)).toMatchObject({ currentHealthy: 4, disruptionsAllowed: 2 });
  expect(status(late)?.disruptedPods).toBeUndefined();
  expect(events(late)).toEqual(["Warning NotDeleted: Pod was expected by PDB default/web to be deleted but it wasn't"]);
});

test('terminating pods are not healthy', () => {
  const going = { ...four[0], metadata: { ...four[0]?.metadata, deletionTimestamp: at(0) } } as Pod;
  expect(status(reconcile(budget({ minAvailable: 2 }), [going, ...four.slice(1)]))).toMatchObject({
    currentHealthy: 3,
  });
});

test('a budget without pods allows no disruptions and reports that once', () => {
  const plan = reconcile(budget({ minAvailable: 1 }), []);
  expect(events(plan)).toEqual(['Normal NoPods: No matching pods found']);
  const told = status(plan);
  expect(reconcile(budget({ minAvailable: 1 }, told), []).groups).toEqual([]);
  expect(reconcile(budget({ minAvailable: 1 }, told), []).events).toBeUndefined();
});

test.each([
  ['v1', 'Strange', 'no matches for kind "Strange" in version "v1"'],
  ['batch/v1', 'Job', 'jobs.batch does not implement the scale subresource'],
])('pods of an owner without a scale (%s %s) allow nothing, and the budget says why', (apiVersion, kind, message) => {
  const strange = pod('x', { owner: { apiVersion, kind, metadata: { name: 's', uid: 's' } } });
  const plan = reconcile(budget({ maxUnavailable: 1 }, { disruptionsAllowed: 3 }), [strange]);
  expect(status(plan)).toMatchObject(syncFailed(message));
  expect(events(plan)[0]).toMatch(/^Warning CalculateExpectedPodCountFailed/);
});

test('a ReplicaSet that the cache does not show is asked for its scale', () => {
  const owner = { apiVersion: 'apps/v1', kind: 'ReplicaSet', metadata: { name: 'o', uid: 'o' } };
  const known = caches(disruptionController, { budgets: [budget({ maxUnavailable: 1 })], pods: [pod('x', { owner })] });
  const observed = disruptionController.observe('default/web', known) as DisruptionObserved;
  const [read] = disruptionController.reads?.(observed, context()) ?? [];
  expect(read).toMatchObject({ resource: { resource: 'replicasets' }, subresource: 'scale', name: 'o' });
});

test.each<[string, ApiOutcome, object]>([
  ['says it', scaleOf('o', 5), { expectedPods: 5, desiredHealthy: 4, conditions: [{ reason: 'InsufficientPods' }] }],
  ['is a fraction', scaleOf('o', 5.5), { expectedPods: 5, desiredHealthy: 4 }],
  ['is another one by now', scaleOf('other', 5), syncFailed('found no controllers for pod "x"')],
  ['is gone', refused(notFound({ group, resource: 'webs' }, 'o')), syncFailed('found no controllers for pod "x"')],
  ['has none', refused(notServed()), syncFailed('webs.example.com does not implement the scale subresource')],
  ['is not told', { type: 'unanswered', definite: true }, syncFailed('the API server did not respond')],
])('the scale of a custom resource %s', (_name, response, expected) => {
  const owner = { apiVersion: `${group}/v1`, kind: 'Web', metadata: { name: 'o', uid: 'o' } };
  const pods = ['x', 'y'].map((name) => pod(name, { owner, isReady: true }));
  const subject = budget({ maxUnavailable: 1 });
  const known = caches(disruptionController, { budgets: [subject], pods, definitions: [definition] });
  const observed = disruptionController.observe('default/web', known) as DisruptionObserved;
  const resource = { group, version: 'v1', resource: 'webs' };
  expect(disruptionController.reads?.(observed, context())).toEqual([
    { verb: 'get', resource, subresource: 'scale', namespace: 'default', name: 'o' },
  ]);
  expect(disruptionController.reads?.({ ...observed, budget: budget({ minAvailable: 1 }) }, context())).toEqual([]);
  const plan = disruptionController.reconcile(observed, { ...context(), responses: [response] });
  expect(status(plan)).toMatchObject(expected);
  expect(plan.requeueAfterMs).toBe('expectedPods' in expected ? undefined : 5_001);
});

test('unmanaged pods cause a warning if the budget is a percentage', () => {
  const plan = reconcile(budget({ minAvailable: '50%' }), [...four, pod('stray', { isReady: true })]);
  expect(events(plan)[0]).toMatch(
    /^Warning UnmanagedPods: Pods selected by this PodDisruptionBudget \(selector: app=web\)/,
  );
  expect(events(reconcile(budget({ minAvailable: 1 }), [pod('stray', { isReady: true })]))).toEqual([]);
});

test('a budget is reconciled for pods that it selects or used to select', () => {
  const known = caches(disruptionController, { budgets: [budget({ minAvailable: 1 })] });
  const keys = (old: Pod | null, object: Pod | null): readonly string[] =>
    disruptionController.keys({ cache: 'pods', old, object }, known);
  const other = pod('a', { metadata: { labels: { app: 'other' } } });
  expect(keys(null, pod('a'))).toEqual(['default/web']);
  expect(keys(pod('a'), other)).toEqual(['default/web']);
  expect(keys(null, other)).toEqual([]);
});
