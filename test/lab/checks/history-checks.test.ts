/** Tests the checks of histories: they find each falsified history, and accept the correct one. */
import { expect, test } from 'vitest';
import { canCause, History as Objects, unlessLateWrite } from '../../../src/lab/checks/core/history.ts';
import { historyChecks } from '../../../src/lab/checks/core/history-checks.ts';

type Change = readonly [key: string, object: object | null];

type History = readonly Change[];

function historyOf(...changes: History): History {
  return changes;
}

const failed = new Set<string>();

/** A violation that a fault could exempt counts only on the nodes that were `spared`. */
function checkOf(claim: keyof typeof historyChecks) {
  return (changes: History, spared = new Set<string>(), forced = new Set<string>()): readonly string[] => {
    const history = new Objects('default/');
    const check = historyChecks[claim].begin({ forced, nodeGraceMs: 50, evictionSeconds: 10 });
    const violations = changes.flatMap(([key, object], index) => {
      const entry = history.add(key, () => object, index * 10);
      const violation = entry === null ? null : check(entry);
      if (violation === null || typeof violation === 'string') return violation ?? [];
      return spared.has(violation.node) ? violation.text : [];
    });
    if (violations.length > 0) failed.add(claim);
    return violations;
  };
}

const checkBindings = checkOf('no pod is bound twice');
const checkRoom = checkOf('no node gets more pods than it has room for');
const checkAtMostOne = checkOf('a pod is removed only when its containers have ended');
const checkUntouched = (history: History, nodes: Set<string>): readonly string[] => [
  ...checkOf('pods on nodes without faults are not evicted')(history, nodes),
  ...checkOf('containers are restarted only if they have ended')(history, nodes),
];
const checkReplicaSets = checkOf('no ReplicaSet has more pods than replicas');
const checkRollouts = checkOf('rollouts keep to maxSurge and maxUnavailable');
const checkDaemons = checkOf('a DaemonSet has one pod on a node');
const checkJobs = checkOf('a Job counts each succeeded pod once');
const checkBudgets = checkOf('evictions keep to the disruption budgets');
const checkDisks = checkOf('a disk has one node and one claim');

function pod(name: string, nodeName: string, status: object = {}): Change {
  const metadata = { name, uid: name, ownerReferences: [{ name: 'work', uid: 'set', controller: true }] };
  return [`/registry/pods/default/${name}`, { metadata, spec: { nodeName, containers: [] }, status }];
}

function container(containerID: string, restartCount: number): object {
  return { containerStatuses: [{ containerID, restartCount }] };
}

function set(uid: string, replicas: number, availableReplicas: number, scaledFor = '3'): Change {
  const annotations = { 'deployment.kubernetes.io/desired-replicas': scaledFor };
  const metadata = { name: uid, uid, annotations, ownerReferences: [{ uid: 'web', controller: true }] };
  return [`/registry/apps/replicasets/default/${uid}`, { metadata, spec: { replicas }, status: { availableReplicas } }];
}

function deployment(replicas: number): Change {
  const strategy = { type: 'RollingUpdate', rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } };
  return [
    '/registry/apps/deployments/default/web',
    { metadata: { name: 'web', uid: 'web' }, spec: { replicas, strategy } },
  ];
}

test('a pod that is bound twice is detected', () => {
  expect(checkBindings(historyOf(pod('a', ''), pod('a', 'node-1'), pod('a', 'node-1')))).toEqual([]);
  expect(checkBindings(historyOf(pod('a', 'node-1'), pod('a', 'node-2')))).toHaveLength(1);
});

test('detects a restart, a replaced container or an eviction only on nodes without faults', () => {
  const evicted = { conditions: [{ type: 'DisruptionTarget', status: 'True', reason: 'DeletionByTaintManager' }] };
  const bad: readonly (readonly Change[])[] = [
    [pod('a', 'node-1', container('x', 0)), pod('a', 'node-1', container('x', 1))],
    [pod('a', 'node-1', container('x', 0)), pod('a', 'node-1', container('y', 0))],
    [['/registry/nodes/node-1', { metadata: { name: 'node-1' } }], pod('a', 'node-1', evicted)],
  ];
  for (const changes of bad) {
    expect(checkUntouched(historyOf(...changes), new Set(['node-1']))).toHaveLength(1);
    expect(checkUntouched(historyOf(...changes), new Set(['node-2']))).toEqual([]);
  }
});

test('detects a surplus pod of a ReplicaSet', () => {
  const good = [set('set', 2, 0), pod('a', ''), pod('b', ''), pod('b', 'node-1')];
  expect(checkReplicaSets(historyOf(...good))).toEqual([]);
  expect(checkReplicaSets(historyOf(...good, pod('c', '')))).toHaveLength(1);
  const replaced: Change = ['/registry/pods/default/a', null];
  expect(checkReplicaSets(historyOf(...good, replaced, pod('c', '')))).toEqual([]);
});

/** The violation of a late write has the empty name as its node. */
const withoutFaults = new Set(['']);

test('only a fault exempts a pod that a ReplicaSet wanted long ago', () => {
  const shrunk = [set('set', 2, 0), pod('a', ''), set('set', 1, 0), ...Array(400).fill(pod('a', '')), pod('b', '')];
  expect(checkReplicaSets(shrunk)).toEqual([]);
  expect(checkReplicaSets(shrunk, withoutFaults)).toEqual(['work got 2 pods instead of 1']);
  expect(checkReplicaSets([...shrunk, pod('c', '')])).toEqual(['work got 3 pods instead of 1']);
});

test.each([
  ['no ReplicaSet has more pods than replicas', 'ReplicaSet'],
  ['a DaemonSet has one pod on a node', 'DaemonSet'],
  ['no Job runs more pods at a time than its parallelism', 'Job'],
  ['no Job starts more pods than it needs', 'Job'],
  ['controllers create only pods that are asked for', 'Job'],
] as const)('%s: only a fault exempts a deleted pod that is created again', (claim, kind) => {
  const owned = (name: string): Change => {
    const ownerReferences = [{ kind, name: 'work', uid: 'set', controller: true }];
    const annotations = { 'batch.kubernetes.io/job-completion-index': '0' };
    const metadata = { name, uid: name, ownerReferences, annotations };
    return [`/registry/pods/default/${name}`, { metadata, spec: { nodeName: 'node-1', containers: [] } }];
  };
  const job = { metadata: { name: 'work', uid: 'set' }, spec: { parallelism: 1, completions: 1 } };
  const owners = historyOf(set('set', 1, 0), ['/registry/batch/jobs/default/work', job]);
  const replaced = historyOf(...owners, owned('a'), ['/registry/pods/default/a', null], owned('b'));
  expect(checkOf(claim)([...replaced, owned('a')])).toEqual([]);
  expect(checkOf(claim)([...replaced, owned('a')], withoutFaults)).toHaveLength(1);
  expect(checkOf(claim)([...replaced, owned('c')])).toHaveLength(1);
});

test.each([
  [9_000, 31_000, true],
  [12_000, 30_000, true],
  [9_000, 29_000, false],
  [14_000, 31_000, false],
])('a fault from %i to %i ms can delay a write from 10 to 30 s: %s', (fromMs, untilMs, expected) => {
  expect(canCause(unlessLateWrite('a surplus pod', 10_000), 30_000)({ fromMs, untilMs })).toBe(expected);
});

test('a rollout beyond its surge, or below what must stay available, is detected', () => {
  const begun = [deployment(3), set('old', 3, 3), set('new', 1, 0)];
  expect(checkRollouts(historyOf(...begun))).toEqual([]);
  expect(checkRollouts(historyOf(...begun, set('new', 2, 0)))).toHaveLength(1);
  expect(checkRollouts(historyOf(...begun, set('old', 2, 3)))).toHaveLength(1);
  expect(checkRollouts(historyOf(deployment(3), set('old', 3, 2), set('old', 1, 2)))).toHaveLength(1);
  expect(checkRollouts(historyOf(...begun, set('new', 1, 1), set('old', 2, 3)))).toEqual([]);
  // Scaling is proportional, whatever is available.
  expect(checkRollouts(historyOf(...begun, set('old', 1, 3, '1')))).toEqual([]);
});

test('only a fault exempts a step of a rollout that fits the Deployment of long ago', () => {
  const later = Array(400).fill(pod('a', ''));
  const grown = (size) => [deployment(3), deployment(0), ...later, set('new', size, 0)];
  expect(checkRollouts(grown(3))).toEqual([]);
  expect(checkRollouts(grown(3), withoutFaults)).toHaveLength(1);
  expect(checkRollouts(grown(5))).toHaveLength(1);
  const shrunk = (size) => [deployment(2), set('old', 3, 3), deployment(3), ...later, set('old', size, 3)];
  expect(checkRollouts(shrunk(2))).toEqual([]);
  expect(checkRollouts(shrunk(2), withoutFaults)).toHaveLength(1);
  expect(checkRollouts(shrunk(1))).toHaveLength(1);
});

test('detects an overcommitted node, unless another pod has ended', () => {
  const node: Change = [
    '/registry/nodes/node-1',
    { metadata: { name: 'node-1' }, status: { allocatable: { pods: '1' } } },
  ];
  const first = [node, pod('a', 'node-1')];
  expect(checkRoom(historyOf(...first, pod('b', 'node-1')))).toEqual(['b does not fit on node-1']);
  expect(checkRoom(historyOf(...first, pod('a', 'node-1', { phase: 'Failed' }), pod('b', 'node-1')))).toEqual([]);
});

test('a pod that is removed while its containers run is detected', () => {
  const state = (name: string): object => ({
    containerStatuses: [{ containerID: 'x', restartCount: 0, state: { [name]: {} } }],
  });
  const gone: Change = ['/registry/pods/default/db-0', null];
  expect(checkAtMostOne(historyOf(pod('db-0', 'node-1', state('terminated')), gone))).toEqual([]);
  expect(checkAtMostOne(historyOf(pod('db-0', '', state('running')), gone))).toEqual([]);
  expect(checkAtMostOne(historyOf(pod('db-0', 'node-1', state('running')), gone))).toHaveLength(1);
  expect(
    checkAtMostOne(historyOf(pod('db-0', 'node-1', state('running')), gone), new Set(), new Set(['db-0'])),
  ).toEqual([]);
});

test('a second pod of a DaemonSet on one node is detected, unless the first is going', () => {
  const daemon = (name: string, metadata: object = {}): Change => {
    const ownerReferences = [{ kind: 'DaemonSet', name: 'agent', uid: 'agent', controller: true }];
    const object = { metadata: { name, uid: name, ownerReferences, ...metadata }, spec: { nodeName: 'node-1' } };
    return [`/registry/pods/default/${name}`, object];
  };
  const going = daemon('a', { deletionTimestamp: '2023-11-14T22:13:32Z' });
  expect(checkDaemons(historyOf(daemon('a'), going, daemon('b')))).toEqual([]);
  expect(checkDaemons(historyOf(daemon('a'), daemon('b')))).toHaveLength(1);
});

test('a Job that counts backwards, too much, or what never succeeded is detected', () => {
  const job = (succeeded: number): Change => [
    '/registry/batch/jobs/default/work',
    { metadata: { name: 'work', uid: 'set' }, spec: { completions: 2 }, status: { succeeded } },
  ];
  const done = (name: string): Change => pod(name, 'node-1', { phase: 'Succeeded' });
  expect(checkJobs(historyOf(done('a'), job(1), done('b'), job(2)))).toEqual([]);
  expect(checkJobs(historyOf(done('a'), job(1), job(0)))).toHaveLength(1);
  expect(checkJobs(historyOf(done('a'), job(2)))).toHaveLength(1);
  expect(checkJobs(historyOf(done('a'), done('b'), done('c'), job(3)))).toHaveLength(1);
});

test('an eviction that no budget granted, and an overdrawn budget, are detected', () => {
  const budget = (disruptionsAllowed: number, disruptedPods: object = {}): Change => [
    '/registry/policy/poddisruptionbudgets/default/web',
    { metadata: { name: 'web' }, spec: {}, status: { disruptionsAllowed, disruptedPods } },
  ];
  const ready = { type: 'Ready', status: 'True' };
  const evicted = { type: 'DisruptionTarget', status: 'True', reason: 'EvictionByEvictionAPI' };
  const member = (...conditions: object[]): Change => {
    const metadata = { name: 'a', uid: 'a', labels: { app: 'web' } };
    return ['/registry/pods/default/a', { metadata, spec: { nodeName: 'node-1' }, status: { conditions } }];
  };
  const granted = budget(0, { a: '2023-11-14T22:13:32Z' });
  expect(checkBudgets(historyOf(budget(1), member(ready), granted, member(ready, evicted)))).toEqual([]);
  expect(checkBudgets(historyOf(budget(1), member(), member(evicted)))).toEqual([]);
  expect(checkBudgets(historyOf(budget(1), member(ready), member(ready, evicted)))).toHaveLength(1);
  expect(checkBudgets(historyOf(budget(-1)))).toHaveLength(1);
  const terminating = (...conditions: object[]): Change => {
    const metadata = { name: 'a', uid: 'a', labels: { app: 'web' }, deletionTimestamp: '2023-11-14T22:13:32Z' };
    return ['/registry/pods/default/a', { metadata, spec: { nodeName: 'node-1' }, status: { conditions } }];
  };
  expect(checkBudgets(historyOf(budget(1), terminating(ready), terminating(ready, evicted)))).toEqual([]);
});

test('a disk that is attached to two nodes, or goes from one claim to another, is detected', () => {
  const attachment = (name: string, nodeName: string, attached: boolean): Change => [
    `/registry/storage.k8s.io/volumeattachments/${name}`,
    { metadata: { name }, spec: { nodeName, source: { persistentVolumeName: 'disk' } }, status: { attached } },
  ];
  const detached: Change = [attachment('a', 'node-0', true)[0], null];
  const volume = (uid: string): Change => [
    '/registry/persistentvolumes/disk',
    { metadata: { name: 'disk' }, spec: { claimRef: { uid } } },
  ];
  const first = attachment('a', 'node-0', true);
  expect(
    checkDisks(historyOf(first, attachment('b', 'node-1', false), detached, attachment('b', 'node-1', true))),
  ).toEqual([]);
  expect(checkDisks(historyOf(first, attachment('b', 'node-1', true)))).toHaveLength(1);
  expect(checkDisks(historyOf(volume('one'), volume('one')))).toEqual([]);
  expect(checkDisks(historyOf(volume('one'), volume('two')))).toHaveLength(1);
});

test('a Job may replace a pod that has failed, but not run more than it needs or than its parallelism', () => {
  const spec = { completions: 2, parallelism: 1 };
  const job: Change = ['/registry/batch/jobs/default/work', { metadata: { name: 'work', uid: 'set' }, spec }];
  const ended = (name: string, phase: string): History => [pod(name, ''), pod(name, '', { phase })];
  const good = [job, ...ended('a', 'Failed'), ...ended('b', 'Succeeded'), pod('c', '')];
  const checks = [
    checkOf('no Job starts more pods than it needs'),
    checkOf('no Job runs more pods at a time than its parallelism'),
  ];
  const countsOf = (changes: History): number[] => checks.map((check) => check(changes).length);
  expect(countsOf(good)).toEqual([0, 0]);
  expect(countsOf([...good, pod('c', '', { phase: 'Succeeded' }), pod('d', '')])).toEqual([1, 0]);
  expect(countsOf([job, pod('a', ''), pod('b', '')])).toEqual([0, 1]);
});

test('a Job may replace a pod that it gave up before it succeeded, but not one that it has counted', () => {
  const check = checkOf('no Job starts more pods than it needs');
  const job: Change = [
    '/registry/batch/jobs/default/work',
    { metadata: { name: 'work', uid: 'set' }, spec: { completions: 1 } },
  ];
  const tracked = (phase: string): Change => {
    const [key, object] = pod('a', '', { phase });
    return [key, { ...object, metadata: { ...object.metadata, finalizers: ['batch.kubernetes.io/job-tracking'] } }];
  };
  const end = [pod('a', '', { phase: 'Succeeded' }), pod('b', '')];
  expect(check([job, tracked('Running'), pod('a', '', { phase: 'Running' }), ...end])).toEqual([]);
  expect(check([job, tracked('Running'), tracked('Succeeded'), ...end])).toHaveLength(1);
});

test('detects a StatefulSet pod that starts out of order, unless the policy is Parallel', () => {
  const check = checkOf('the pods of a StatefulSet start in order');
  const setWith = (podManagementPolicy: string): Change => [
    '/registry/apps/statefulsets/default/work',
    { metadata: { name: 'work', uid: 'set' }, spec: { podManagementPolicy } },
  ];
  const ready = pod('work-0', '', { conditions: [{ type: 'Ready', status: 'True' }] });
  expect(check([setWith('OrderedReady'), ready, pod('work-1', '')])).toEqual([]);
  expect(check([setWith('OrderedReady'), pod('work-0', ''), pod('work-1', '')])).toHaveLength(1);
  expect(check([setWith('Parallel'), pod('work-0', ''), pod('work-1', '')])).toEqual([]);
});

test('detects a binding to a node that has not recently been feasible', () => {
  const check = checkOf('a pod is bound only to a node that allows it');
  const node = (spec: object): Change => ['/registry/nodes/node-1', { metadata: { name: 'node-1' }, spec }];
  const bound = [pod('a', ''), pod('a', 'node-1')];
  expect(check([node({}), node({ unschedulable: true }), ...bound])).toEqual([]);
  expect(check([node({ unschedulable: true }), ...bound])).toEqual(['a must not run on node-1']);
  expect(check([node({ taints: [{ key: 'own', effect: 'NoSchedule' }] }), ...bound])).toHaveLength(1);
});

test.each([
  [9_000, null],
  [35_000, { text: 'a must not run on node-1', node: '', effects: ['lag'], sinceMs: 1_000, isThroughout: true }],
  [200_000, 'a must not run on node-1'],
])(
  'a binding %i ms after a cordon needs a fault that has lasted since then, if any can exempt it',
  (laterMs, expected) => {
    const history = new Objects('default/');
    const check = historyChecks['a pod is bound only to a node that allows it'].begin({});
    const take = ([key, object]: Change, atMs: number) => check(history.add(key, () => object, atMs));
    const node = (spec: object): Change => ['/registry/nodes/node-1', { metadata: { name: 'node-1' }, spec }];
    take(node({}), 0);
    take(node({ unschedulable: true }), 1_000);
    take(pod('a', ''), 1_000);
    expect(take(pod('a', 'node-1'), 1_000 + laterMs)).toEqual(expected);
  },
);

test('a kubelet that refuses a pod which fits exactly is detected', () => {
  const check = checkOf('a node accepts a pod that fits exactly');
  const refused = { phase: 'Failed', reason: 'OutOfcpu' };
  expect(check([pod('a', 'node-1', refused), pod('filler-0', 'node-1', refused)])).toEqual([
    'node-1 has refused filler-0',
  ]);
});

test('a ReplicaSet that is deleted while its owner exists is detected', () => {
  const check = checkOf('a ReplicaSet with replicas is deleted only with its owner');
  const [key, object] = set('old', 3, 3);
  const ownerReferences = [{ name: 'web', uid: 'web', controller: true }];
  const owned: Change = [key, { ...object, metadata: { name: 'old', ownerReferences } }];
  expect(check([deployment(3), owned, [deployment(3)[0], null], [key, null]])).toEqual([]);
  expect(check([deployment(3), owned, [key, null]])).toEqual(['old was deleted for no reason']);
});

function stored(path: string, spec: object, status: object = {}, metadata: object = {}): Change {
  return [`/registry/${path}`, { metadata: { name: path.split('/').at(-1), uid: 'set', ...metadata }, spec, status }];
}

const ready = { podIP: 'a', conditions: [{ type: 'Ready', status: 'True' }] };
const running = (isReady: boolean): Change =>
  pod('a', 'node-1', { ...ready, containerStatuses: [{ ready: isReady, state: { running: {} } }] });
const work = (spec: object, status = {}, generation = 1): Change =>
  stored('batch/jobs/default/work', spec, status, { generation });
const budget = (disruptionsAllowed: number): Change =>
  stored(
    'policy/poddisruptionbudgets/default/a',
    { minAvailable: '50%' },
    { expectedPods: 3, currentHealthy: 3, disruptionsAllowed },
  );
const service = (name: string, clusterIP: string): Change => stored(`services/default/${name}`, { clusterIP });
const claim = (finalizers: string[]): Change => stored('persistentvolumeclaims/default/a', {}, {}, { finalizers });
const web = (spec: object = {}): Change =>
  stored('services/default/web', { selector: {}, ...spec }, {}, { namespace: 'default' });
const slice = (address = 'a'): Change => {
  const labels = {
    'endpointslice.kubernetes.io/managed-by': 'endpointslice-controller.k8s.io',
    'kubernetes.io/service-name': 'web',
  };
  const endpoints = [{ conditions: { ready: true }, addresses: [address], targetRef: { uid: 'a' } }];
  return [
    '/registry/discovery.k8s.io/endpointslices/default/a',
    { metadata: { namespace: 'default', labels }, endpoints },
  ];
};
const owned = (uid: string): Change =>
  stored('pods/default/a', {}, {}, { ownerReferences: [{ uid, controller: true }] });
const counting = (status: object): Change =>
  stored('apps/replicasets/default/work', { selector: { matchLabels: { app: 'web' } } }, status);
const orphan = (app: string): Change => stored('pods/default/a', {}, {}, { labels: { app } });
const complete = (succeeded: number): Change =>
  work({ completions: 2 }, { succeeded, conditions: [{ type: 'Complete', status: 'True' }] });
const rollout = (availableReplicas: number, ...conditions: object[]): Change =>
  stored(
    'apps/deployments/default/web',
    { replicas: 3 },
    { observedGeneration: 1, updatedReplicas: 3, availableReplicas, conditions },
    { generation: 1 },
  );
const available = (status: string): object => ({ type: 'Available', status });
const rolledOut = { type: 'Progressing', reason: 'NewReplicaSetAvailable' };
const volumeOf = (uid: string): Change => stored('persistentvolumes/disk', { claimRef: { uid } });
const boundClaim = stored('persistentvolumeclaims/default/a', { volumeName: 'disk' }, { phase: 'Bound' });
const autoscaler = (desiredReplicas: number): Change =>
  stored('autoscaling/horizontalpodautoscalers/default/a', { maxReplicas: 2 }, { desiredReplicas });
const cronJob = (suspend: boolean): Change => stored('batch/cronjobs/default/tick', { suspend }, {}, { generation: 1 });
const scheduledJob = stored(
  'batch/jobs/default/a',
  {},
  {},
  {
    ownerReferences: [{ name: 'tick', uid: 'set', controller: true }],
    annotations: { 'batch.kubernetes.io/cronjob-scheduled-timestamp': '' },
  },
);
const calm = stored('nodes/node-1', {});
const lost = stored(
  'nodes/node-1',
  { taints: [{ key: 'lost', effect: 'NoExecute' }] },
  { conditions: [{ type: 'Ready', status: 'Unknown' }] },
);
const renewal = stored('coordination.k8s.io/leases/kube-node-lease/node-1', {});
const evicted = (tolerationSeconds: number): Change =>
  stored(
    'pods/default/a',
    { nodeName: 'node-1', tolerations: [{ operator: 'Exists', tolerationSeconds }] },
    { conditions: [{ type: 'DisruptionTarget', reason: 'DeletionByTaintManager' }] },
  );

test.each<readonly [keyof typeof historyChecks, right: History, wrong: History]>([
  [
    'objects keep their identity, and generations only rise',
    [work({}), work({ suspend: true }, {}, 2)],
    [work({}), work({ suspend: true })],
  ],
  ['the status of a pod agrees with its containers', [running(true)], [running(false)]],
  ['a kubelet forgets nothing about running pods', [running(false), running(true)], [running(true), running(false)]],
  ['a Job fails only for a reason, and ends once', [work({}), work({})], [work({}), work({}, { failed: 1 })]],
  [
    'controllers create only pods that are asked for',
    [work({ suspend: true }, {}, 2), pod('a', '')],
    [work({ suspend: true }), pod('a', '')],
  ],
  [
    'a status counts only pods that have existed',
    [orphan('web'), counting({ replicas: 1 })],
    [orphan('other'), counting({ replicas: 1 })],
  ],
  ['claims are protected and retained', [claim(['kubernetes.io/pvc-protection'])], [claim([])]],
  ['a disruption budget keeps its minimum', [budget(1)], [budget(2)]],
  ['no address is given twice', [service('a', '1'), service('a', '1')], [service('a', '1'), service('b', '1')]],
  [
    'only pods that were ready get requests',
    [web(), running(true), slice()],
    [web(), pod('a', '', { podIP: 'a' }), slice()],
  ],
  [
    'only pods that were ready get requests',
    [web({ publishNotReadyAddresses: true }), pod('a', '', { podIP: 'a' }), slice()],
    [web(), running(true), slice('b')],
  ],
  [
    'only pods that were ready get requests',
    [web(), web({ selector: { a: 'b' } }), running(true), slice()],
    [web({ selector: { a: 'b' } }), running(true), slice()],
  ],
  [
    'the status of a pod agrees with its containers',
    [pod('a', ''), pod('a', '', { phase: 'Failed' })],
    [pod('a', '', { phase: 'Failed' }), pod('a', '')],
  ],
  [
    'a pod keeps its controller',
    [owned('one'), stored('pods/default/a', {}), owned('two')],
    [owned('one'), owned('two')],
  ],
  [
    'a status counts only pods that have existed',
    [running(true), pod('a', ''), counting({ readyReplicas: 1 })],
    [pod('a', ''), counting({ readyReplicas: 1 })],
  ],
  [
    'a status counts only pods that have existed',
    [pod('a', ''), pod('b', ''), counting({ replicas: 2 })],
    [pod('a', ''), [pod('a', '')[0], null], pod('b', ''), counting({ replicas: 2 })],
  ],
  ['the conditions of a workload agree with its counts', [work({}), complete(2)], [work({}), complete(1)]],
  [
    'the conditions of a workload agree with its counts',
    [rollout(0), rollout(3, available('True'))],
    [rollout(0), rollout(1, available('True'))],
  ],
  [
    'the conditions of a workload agree with its counts',
    [rollout(0), rollout(1, available('False'))],
    [rollout(0), rollout(3, available('False'))],
  ],
  [
    'the conditions of a workload agree with its counts',
    [rollout(0), rollout(3, rolledOut), rollout(2, rolledOut)],
    [rollout(0), rollout(2, rolledOut)],
  ],
  ['a claim is bound only to a volume that names it', [volumeOf('set'), boundClaim], [volumeOf('other'), boundClaim]],
  ['an autoscaler keeps to its maximum', [autoscaler(0), autoscaler(2)], [autoscaler(0), autoscaler(3)]],
  ['a suspended CronJob starts no Job', [cronJob(false), scheduledJob], [cronJob(true), scheduledJob]],
  ['a node is lost only after its grace period', [renewal, calm, calm, lost], [calm, renewal, renewal, lost]],
  ['a pod stays for as long as it tolerates a taint', [calm, lost, evicted(0)], [calm, lost, evicted(1)]],
])('%s', (name, right, wrong) => {
  expect(checkOf(name)(right, new Set(['node-1']))).toEqual([]);
  expect(checkOf(name)(wrong, new Set(['node-1']))).toHaveLength(1);
});

test('each check has failed in a test above', () => {
  expect(Object.keys(historyChecks).filter((name) => !failed.has(name))).toEqual([]);
});
