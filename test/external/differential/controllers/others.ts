/** Scenarios for owners, namespaces, Services, quotas and disruption budgets. */
import { choose } from '../built-in/options.ts';
import type { Request, Tree } from '../request.ts';
import { ending, readiness } from './kubelet.ts';
import { podTemplate, type ScenarioGenerator, type Step, someSteps, step, webLabels } from './scenario.ts';

const names = ['a', 'b', 'c', 'd', 'e'];
const keep = ['example.com/keep'];

export const owners: ScenarioGenerator = (random, place) => {
  const objects = names.map((name) =>
    place.create('ConfigMap', name, { metadata: choose(random, { finalizers: [0.25, keep] }) }),
  );
  const references = names.map((_, index) =>
    random
      .shuffle(names.slice(0, index))
      .slice(0, random.pick([1, 1, 2]))
      .map((name) => ({
        apiVersion: 'v1',
        kind: 'ConfigMap',
        name,
        ...choose(random, {
          blockOwnerDeletion: [0.6, true, true, false],
          kind: [0.08, 'configmap', 'Other'],
          apiVersion: [0.04, 'v7'],
          uid: [0.08, 'gone'],
        }),
      })),
  );
  const link = (present: readonly Tree[]): Request[] =>
    names
      .map((name, index) => {
        const uid = (owner: string): string => present.find(({ metadata }) => metadata.name === owner).metadata.uid;
        const ownerReferences = references[index]?.map((reference) => ({ uid: uid(reference.name), ...reference }));
        return place.patch('ConfigMap', name, { metadata: { ownerReferences } });
      })
      .reverse();
  const remove = (): Step =>
    step(
      place.remove(
        'ConfigMap',
        random.pick([...names, 'a', 'b']),
        choose(random, { propagationPolicy: [0.8, 'Foreground', 'Orphan', 'Background'] }),
      ),
    );
  const release = (): Step => {
    const request = place.patch('ConfigMap', random.pick(names), [
      { op: 'test', path: '/metadata/finalizers/0', value: keep[0] },
      { op: 'remove', path: '/metadata/finalizers/0' },
    ]);
    return step({ ...request, headers: { 'Content-Type': 'application/json-patch+json' } });
  };
  return {
    kinds: ['ConfigMap'],
    steps: [
      step(...objects),
      { title: `owners: ${JSON.stringify(references)}`, actions: [link] },
      ...someSteps(random, 5, [remove, remove, release]),
    ],
  };
};

export const namespaces: ScenarioGenerator = (random, place) => {
  const kinds = ['ConfigMap', 'ServiceAccount'] as const;
  const objects = names.slice(0, 3).map((name) => ({
    name,
    kind: random.pick(kinds),
    metadata: choose(random, { finalizers: [0.5, keep, [...keep, 'example.com/more']] }),
  }));
  return {
    kinds,
    steps: [
      step(...objects.map(({ kind, name, metadata }) => place.create(kind, name, { metadata }))),
      step(place.remove('ServiceAccount', 'default')),
      step({ method: 'DELETE', path: `/api/v1/namespaces/${place.namespace}`, body: {} }),
      step(...objects.map(({ kind, name }) => place.patch(kind, name, { metadata: { finalizers: null } }))),
    ],
  };
};

export const services: ScenarioGenerator = (random, place) => {
  const pod = (name: string): Request => {
    const ports = random.pick([
      [],
      [{ name: 'http', containerPort: 8080 }],
      [{ name: 'http', containerPort: 8081 }],
      [{ name: 'http', containerPort: 53, protocol: 'UDP' }],
    ]);
    return place.create('Pod', name, {
      metadata: {
        labels: webLabels,
        ...choose(random, {
          finalizers: [0.3, keep],
          annotations: [0.9, { address: `10.1.0.${names.indexOf(name) + 1}` }],
        }),
      },
      spec: {
        containers: [{ name: 'main', image: random.pick(['ready-a', 'ready-a', 'unready']), ports }],
        ...choose(random, {
          nodeName: [1, 'plain', 'cordoned', 'reserved'],
          hostname: [0.4, name],
          subdomain: [0.5, 'web'],
        }),
      },
    });
  };
  const ports = (): Tree[] =>
    random
      .shuffle([
        { name: 'named', port: 80, targetPort: 'http' },
        { name: 'plain', port: 81, appProtocol: 'https' },
        { name: 'dns', port: 53, protocol: 'UDP', targetPort: 'http' },
      ])
      .slice(0, random.integer(1, 2));
  const spec = {
    selector: webLabels,
    ports: ports(),
    ...random.pick([{}, {}, { clusterIP: 'None' }, { clusterIP: 'None', ports: [] }]),
    ...choose(random, {
      publishNotReadyAddresses: [0.2, true],
      trafficDistribution: [0.2, 'PreferClose', 'PreferSameNode'],
    }),
  };
  const change = (body: () => Tree) => (): Step => step(place.patch('Service', 'web', body()));
  const statuses = (bodies: () => Tree[]) => (): Step => {
    const name = random.pick(names);
    return step(...bodies().map((status) => place.patch('Pod', `${name}/status`, { status })));
  };
  const subsets = [
    {
      addresses: [{ ip: '10.2.0.1' }],
      notReadyAddresses: [{ ip: '10.2.0.2', hostname: 'x' }],
      ports: [{ name: 'plain', port: 81 }],
    },
  ];
  const choices = [
    () => step(pod(random.pick(names))),
    () => step(place.remove('Pod', random.pick(names))),
    () =>
      step(place.patch('Pod', random.pick(names), { metadata: { labels: { app: random.pick(['web', 'other']) } } })),
    statuses(() => [readiness(random.chance(0.5))]),
    // The real controllers notice the end of a pod only if its readiness changes with it (differences.md).
    statuses(() => [readiness(true), ending(0)]),
    change(() => ({ spec: { ports: ports() } })),
    change(() => ({ metadata: { labels: { tier: random.pick(['a', null]) } } })),
    change(() => ({ spec: { publishNotReadyAddresses: random.chance(0.5) } })),
  ];
  const manual = step(
    place.create('Service', 'manual', { spec: { ports: [{ name: 'plain', port: 81 }] } }),
    place.create('Endpoints', 'manual', { metadata: { labels: webLabels }, subsets }),
  );
  return {
    kinds: ['Pod', 'Endpoints', 'EndpointSlice'],
    steps: [
      step(...names.slice(0, 3).map(pod)),
      step(place.create('Service', 'web', { spec })),
      ...someSteps(random, 6, choices),
      manual,
      step(place.remove('Service', 'web'), place.remove('Endpoints', 'manual')),
    ],
  };
};

export const quotas: ScenarioGenerator = (random, place) => {
  // The real server keeps the charge for a create that fails, so no name is used twice.
  let count = 0;
  const newName = (): string => names[count++] ?? `more-${count}`;
  const scopes = choose(random, { scopes: [0.4, ['Terminating'], ['NotTerminating'], ['NotBestEffort']] });
  const ofPods = {
    pods: [0.7, '3'],
    'requests.cpu': [0.4, '1'],
    'limits.memory': [0.3, '1Gi'],
    memory: [0.2, '500M'],
  } as const;
  const ofOthers = {
    'count/pods': [0.3, '4'],
    services: [0.3, '2'],
    'services.nodeports': [0.3, '2'],
    'count/configmaps': [0.3, '3'],
    'requests.storage': [0.3, '3Gi'],
    persistentvolumeclaims: [0.3, '2'],
    'count/deployments.apps': [0.2, '1'],
    'requests.example.com/gpu': [0.2, '1'],
  } as const;
  const quota = step(
    place.create('ResourceQuota', 'limits', {
      spec: { hard: choose(random, { ...ofPods, ...(scopes.scopes ? {} : ofOthers) }), ...scopes },
    }),
  );
  const resources = (): Tree =>
    choose(random, {
      requests: [0.8, { cpu: '250m', memory: '64Mi' }, { cpu: '0.5', memory: '100M' }],
      limits: [0.7, { memory: '256Mi' }],
    });
  const container = (name: string): Tree => ({ name, image: 'ready-a', resources: resources() });
  const pod = (): Step =>
    step(
      place.create('Pod', newName(), {
        spec: {
          containers: [container('main')],
          ...choose(random, {
            initContainers: [0.3, [container('first')], [{ ...container('beside'), restartPolicy: 'Always' }]],
            activeDeadlineSeconds: [0.3, 600],
          }),
        },
      }),
    );
  const claim = { spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1500Mi' } } } };
  const choices = [
    pod,
    pod,
    pod,
    () => step(place.remove('Pod', random.pick(names))),
    () => step(place.patch('Pod', `${random.pick(names)}/status`, { status: ending(0) })),
    () => step(place.create('ConfigMap', newName(), {})),
    () => step(place.create('PersistentVolumeClaim', newName(), claim)),
    () =>
      step(
        place.create('Service', newName(), {
          spec: { type: random.pick(['ClusterIP', 'NodePort']), ports: [{ port: 80 }] },
        }),
      ),
    () => step(place.patch('Service', random.pick(names), { spec: { type: 'NodePort' } })),
    () => step(place.patch('ResourceQuota', 'limits', { spec: { hard: { pods: random.pick(['1', '5', null]) } } })),
  ];
  return {
    kinds: ['ResourceQuota', 'Pod'],
    steps: [...someSteps(random, 2, choices), quota, ...someSteps(random, 8, choices)],
  };
};

export const budgets: ScenarioGenerator = (random, place) => {
  const limit = (): Tree => ({
    minAvailable: null,
    maxUnavailable: null,
    [random.pick(['minAvailable', 'maxUnavailable'])]: random.pick([0, 1, 2, '34%', '100%']),
  });
  const kind = random.pick(['Deployment', 'ReplicaSet', 'StatefulSet'] as const);
  const selector = { matchLabels: webLabels };
  const workload = place.create(kind, 'web', { spec: { replicas: 3, selector, template: podTemplate('ready-a') } });
  const budget = place.create('PodDisruptionBudget', 'web', {
    spec: {
      ...limit(),
      ...choose(random, { selector: [0.95, selector, selector, {}], unhealthyPodEvictionPolicy: [0.3, 'AlwaysAllow'] }),
    },
  });
  const bare = (name: string): Request =>
    place.create('Pod', name, {
      ...podTemplate(random.pick(['ready-b', 'unready'])),
      metadata: { labels: { ...webLabels, ...(kind === 'ReplicaSet' ? { app: 'other' } : {}) } },
    });
  const evict = (name: string): Request => ({
    method: 'POST',
    path: place.path('Pod', `${name}/eviction`),
    body: { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } },
  });
  const choices = [
    () => step(place.patch('PodDisruptionBudget', 'web', { spec: limit() })),
    () => step(place.patch(kind, 'web', { spec: { replicas: random.integer(0, 4) } })),
    () => step(bare(random.pick(['a', 'b']))),
    () => step(evict(random.pick(['a', 'b', 'web-0']))),
  ];
  return {
    kinds: ['PodDisruptionBudget', 'Pod'],
    steps: [...random.shuffle([step(workload), step(budget)]), ...someSteps(random, 6, choices)],
  };
};
