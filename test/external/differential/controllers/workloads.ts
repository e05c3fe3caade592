/** Scenarios for the controllers that keep pods running. */
import type { Random } from '../../../../src/base/random.ts';
import { choose } from '../built-in/options.ts';
import { edited, type Request, type Tree } from '../request.ts';
import { ending, readiness } from './kubelet.ts';
import {
  type Action,
  type Kind,
  type Place,
  podTemplate,
  type ScenarioGenerator,
  type Step,
  someSteps,
  step,
  webLabels,
} from './scenario.ts';

const images = ['ready-a', 'ready-b', 'ready-c', 'unready'];
const keep = 'example.com/keep';
const selector = { matchLabels: webLabels };

/** The steps that all workloads have. The workload is called `web`. */
function commonSteps(random: Random, place: Place, kind: Kind): (() => Step)[] {
  const image = (): Step => step(place.patch(kind, 'web', { spec: { template: podTemplate(random.pick(images)) } }));
  const onPod = (title: string, act: Parameters<Place['onPod']>[1]) => (): Step => {
    const chosen = random.pick(images.slice(0, 2));
    return { title: `a pod with the image ${chosen} ${title}`, actions: [place.onPod(chosen, act)] };
  };
  return [
    image,
    image,
    image,
    () => endTerminating(place),
    () => endTerminating(place),
    onPod('is deleted', (name) => place.remove('Pod', name)),
    onPod('fails', (name) => place.patch('Pod', `${name}/status`, { status: ending(1) })),
    () => step(place.patch(kind, 'web', { metadata: { annotations: { note: random.pick(['a', 'b', null]) } } })),
    ...(kind === 'DaemonSet'
      ? []
      : [1, 2].map(() => () => step(place.patch(kind, 'web', { spec: { replicas: random.integer(0, 5) } })))),
  ];
}

/** Gives the pods of some workloads a finalizer, so that they stay while they terminate. */
function lingering(random: Random, template: Tree): Tree {
  return random.chance(0.35) ? edited(template, [{ path: ['metadata', 'finalizers'], value: [keep] }]) : template;
}

function endTerminating(place: Place): Step {
  const release = ({ metadata }: Tree): Request =>
    place.patch('Pod', metadata.name, {
      metadata: { finalizers: metadata.finalizers.filter((name: string) => name !== keep) },
    });
  const isTerminating = ({ kind, metadata }: Tree): boolean =>
    kind === 'Pod' && metadata.deletionTimestamp !== undefined;
  return { title: 'terminating pods end', actions: [(objects) => objects.filter(isTerminating).map(release)] };
}

function removal(random: Random, place: Place, kind: Kind): Step {
  // The real controller creates the revision of a StatefulSet again while the collector deletes it, which is a race.
  const policies = ['Background', 'Orphan', ...(kind === 'StatefulSet' ? [] : ['Foreground'])];
  return step(place.remove(kind, 'web', { propagationPolicy: random.pick(policies) }));
}

export const deployments: ScenarioGenerator = (random, place) => {
  const change = (spec: Tree) => (): Step => step(place.patch('Deployment', 'web', { spec }));
  const rollingUpdate = { maxSurge: random.pick([0, 1, '25%', '100%']), maxUnavailable: random.pick([1, 2, '50%']) };
  const spec = {
    replicas: random.integer(0, 4),
    selector,
    template: lingering(random, podTemplate(random.pick(images))),
    ...choose(random, {
      strategy: [0.7, { type: 'Recreate' }, { rollingUpdate }, { rollingUpdate }],
      revisionHistoryLimit: [0.4, 0, 1],
      progressDeadlineSeconds: [0.1, 2 ** 31 - 1],
      paused: [0.05, true],
    }),
  };
  const create = step(place.create('Deployment', 'web', { spec }));
  const choices = [
    ...commonSteps(random, place, 'Deployment'),
    change({ paused: true }),
    change({ paused: false }),
    change({ minReadySeconds: 1 }),
  ];
  return {
    kinds: ['Deployment', 'ReplicaSet', 'Pod', 'Event'],
    steps: [create, ...someSteps(random, 7, choices), removal(random, place, 'Deployment'), create],
  };
};

export const replicaSets: ScenarioGenerator = (random, place) => {
  const kind = random.pick(['ReplicaSet', 'ReplicaSet', 'ReplicationController'] as const);
  const spec = {
    replicas: random.integer(0, 3),
    selector: kind === 'ReplicaSet' ? selector : webLabels,
    template: podTemplate('ready-a'),
  };
  const create = step(place.create(kind, 'web', { spec }));
  const scale = (): Step => step(place.patch(kind, 'web', { spec: { replicas: random.integer(0, 4) } }));
  const onPod = (title: string, subresource: string, body: Tree) => (): Step => ({
    title: `a pod ${title}`,
    actions: [place.onPod('ready-a', (name) => place.patch('Pod', name + subresource, body))],
  });
  const stray = (): Step => step(place.create('Pod', `stray-${random.integer(1, 9)}`, podTemplate('unready')));
  const first = random.pick([
    [],
    [stray()],
    [step(place.create('ResourceQuota', 'pods', { spec: { hard: { pods: '2' } } }))],
  ]);
  const disturbance = random.pick([
    onPod('loses its label', '', { metadata: { labels: { app: 'other' } } }),
    onPod('gets a low deletion cost', '', {
      metadata: { annotations: { 'controller.kubernetes.io/pod-deletion-cost': '-5' } },
    }),
    onPod('becomes unready', '/status', { status: readiness(false) }),
    onPod('fails', '/status', { status: ending(1) }),
  ]);
  return {
    kinds: [kind, 'Pod', 'ResourceQuota', 'Event'],
    steps: [...first, create, scale(), disturbance(), scale(), removal(random, place, kind), create],
  };
};

export const statefulSets: ScenarioGenerator = (random, place) => {
  const change = (spec: () => Tree) => (): Step => step(place.patch('StatefulSet', 'web', { spec: spec() }));
  const retention = (): Tree => ({
    whenDeleted: random.pick(['Retain', 'Delete']),
    whenScaled: random.pick(['Retain', 'Delete']),
  });
  const claim = {
    metadata: { name: 'data' },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
  };
  const spec = {
    replicas: random.integer(0, 3),
    selector,
    template: lingering(random, podTemplate(random.pick(images))),
    ...choose(random, {
      serviceName: [0.7, 'web'],
      podManagementPolicy: [0.4, 'Parallel'],
      updateStrategy: [0.3, { type: 'OnDelete' }, { rollingUpdate: { partition: 1 } }],
      revisionHistoryLimit: [0.3, 0, 1],
      volumeClaimTemplates: [0.5, [claim]],
      persistentVolumeClaimRetentionPolicy: [0.5, retention()],
    }),
  };
  const create = step(place.create('StatefulSet', 'web', { spec }));
  const choices = [
    ...commonSteps(random, place, 'StatefulSet'),
    change(() => ({ updateStrategy: { type: 'RollingUpdate', rollingUpdate: { partition: random.integer(0, 2) } } })),
    change(() => ({ ordinals: { start: random.integer(0, 2) } })),
    change(() => ({ persistentVolumeClaimRetentionPolicy: retention() })),
  ];
  return {
    kinds: ['StatefulSet', 'ControllerRevision', 'Pod', 'PersistentVolumeClaim', 'Event'],
    steps: [create, ...someSteps(random, 7, choices), removal(random, place, 'StatefulSet'), create],
  };
};

/** The nodes of both servers. */
export const nodes: readonly Tree[] = [
  { metadata: { name: 'plain', labels: { disk: 'ssd', 'topology.kubernetes.io/zone': 'a' } }, spec: {} },
  {
    metadata: { name: 'cordoned', labels: { disk: 'ssd', 'topology.kubernetes.io/zone': 'b' } },
    spec: { unschedulable: true },
  },
  { metadata: { name: 'reserved' }, spec: { taints: [{ key: 'reserved', effect: 'NoSchedule' }] } },
  { metadata: { name: 'drained' }, spec: { taints: [{ key: 'drained', effect: 'NoExecute' }] } },
];

export const daemonSets: ScenarioGenerator = (random, place) => {
  const placement = choose(random, {
    nodeSelector: [0.3, { disk: 'ssd' }, { disk: 'none' }],
    tolerations: [0.6, [{ operator: 'Exists' }], [{ key: 'reserved', operator: 'Exists' }]],
    hostNetwork: [0.2, true],
  });
  const spec = {
    selector,
    template: lingering(random, podTemplate(random.pick(images), placement)),
    ...choose(random, {
      updateStrategy: [
        0.6,
        { type: 'OnDelete' },
        { rollingUpdate: { maxUnavailable: '100%' } },
        { rollingUpdate: { maxUnavailable: 0, maxSurge: '100%' } },
      ],
      revisionHistoryLimit: [0.4, 0, 1],
    }),
  };
  const create = step(place.create('DaemonSet', 'web', { spec }));
  const move = (): Step => {
    const nodeSelector = random.pick([null, { disk: 'ssd' }]);
    const template = podTemplate(`ready-${random.text(4, 'uvwxyz')}`, {
      nodeSelector,
      tolerations: random.pick([null, [{ operator: 'Exists' }]]),
    });
    return step(place.patch('DaemonSet', 'web', { spec: { template } }));
  };
  // With the default strategy, chance decides at which node an update gets stuck.
  const isOrdered = spec.updateStrategy === undefined;
  const steps = someSteps(random, 6, [...commonSteps(random, place, 'DaemonSet'), move]).filter(
    ({ title }) => !isOrdered || !title.includes('unready'),
  );
  return {
    kinds: ['DaemonSet', 'ControllerRevision', 'Pod', 'Event'],
    steps: [create, ...steps, removal(random, place, 'DaemonSet'), create],
  };
};

export const jobs: ScenarioGenerator = (random, place) => {
  const isIndexed = random.chance(0.6);
  const onExit = (action: string): Tree => ({ rules: [{ action, onExitCodes: { operator: 'In', values: [3] } }] });
  const perIndex = isIndexed && random.chance(0.5);
  const spec = {
    template: lingering(
      random,
      podTemplate(
        random.pick(['ready-a', 'ready-a', 'ready-a', 'succeeds', ...(perIndex ? ['fails-1', 'fails-02'] : [])]),
        { restartPolicy: 'Never' },
      ),
    ),
    parallelism: random.integer(1, 3),
    ...(isIndexed ? { completionMode: 'Indexed', completions: 3 } : choose(random, { completions: [0.7, 0, 1, 3] })),
    ...(perIndex
      ? { backoffLimitPerIndex: random.pick([0, 1]), ...choose(random, { maxFailedIndexes: [0.2, 2] }) }
      : { backoffLimit: random.pick([0, 1, 6]) }),
    ...choose(random, {
      suspend: [0.15, true],
      podFailurePolicy: [0.3, onExit(perIndex ? 'FailIndex' : 'FailJob'), onExit('Count')],
      successPolicy: [
        isIndexed && !perIndex ? 0.4 : 0,
        { rules: [{ succeededIndexes: '0' }] },
        { rules: [{ succeededCount: 2 }] },
      ],
      podReplacementPolicy: [0.3, 'Failed'],
      ttlSecondsAfterFinished: [0.1, 0],
    }),
  };
  const onRunning =
    (act: (name: string) => Request): Action =>
    (objects) =>
      place.onPod('ready-a', act)(objects.filter(({ status }) => status?.phase === 'Running'));
  const end = (code: number) => (): Step => ({
    title: `a running pod ends with ${code}`,
    actions: [onRunning((name) => place.patch('Pod', `${name}/status`, { status: ending(code) }))],
  });
  const change = (fields: () => Tree) => (): Step => step(place.patch('Job', 'web', { spec: fields() }));
  const choices = [
    end(0),
    end(0),
    end(0),
    end(3),
    end(3),
    () => endTerminating(place),
    change(() => ({ activeDeadlineSeconds: 1 })),
    (): Step => ({ title: 'a running pod is deleted', actions: [onRunning((name) => place.remove('Pod', name))] }),
    change(() => ({ suspend: random.chance(0.4) })),
    change(() => ({ parallelism: random.integer(isIndexed ? 3 : 0, 3) })),
  ];
  return {
    kinds: ['Job', 'Pod', 'Event'],
    steps: [
      step(place.create('Job', 'web', { spec })),
      ...someSteps(random, 5, choices),
      removal(random, place, 'Job'),
    ],
  };
};
