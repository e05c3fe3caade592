/** Writes of built-in kinds with the responses that kube-apiserver gives. */
import { beforeEach, describe, expect, test } from 'vitest';
import { type Answer, Harness, resourceRequest, type Tree } from './harness.ts';

const deployments = 'apps/v1/default/deployments';
const web = `${deployments}/web`;
const pods = 'core/v1/default/pods';
const containers = [{ name: 'main', image: 'web:1' }];
const template = { metadata: { labels: { app: 'web' } }, spec: { containers } };
const workload = { selector: { matchLabels: { app: 'web' } }, template };
const named = { metadata: { name: 'a' } };
const warned = { parameters: { fieldValidation: 'Warn' } };

let harness: Harness;

beforeEach(() => {
  harness = new Harness();
});

const apply = (path: string, body: Tree, force = 'false'): Answer =>
  harness.patch(path, 'apply', body, { parameters: { fieldManager: 'me', force } });
const fieldsOf = ({ body }: Answer): string[] => body.details?.causes?.map(({ field }: Tree) => field) ?? [];

describe('the owners of a scale', () => {
  const scale = { apiVersion: 'autoscaling/v1', kind: 'Scale', metadata: { name: 'web' } };
  const owners = (): string[] =>
    harness
      .get(web)
      .body.metadata.managedFields.filter(({ fieldsV1 }: Tree) => fieldsV1['f:spec']['f:replicas'] !== undefined)
      .map(({ operation, apiVersion, subresource, time }: Tree) => [operation, apiVersion, subresource, time].join());

  beforeEach(() => {
    harness.create(deployments, { metadata: { name: 'web' }, spec: workload });
  });

  test('replicas without an owner do not get one', () => {
    for (const replicas of [0, 2]) harness.patch(`${web}/scale`, 'merge', { spec: { replicas } });
    expect(owners()).toEqual([]);
  });

  test('an applier owns the replicas in the version of the object, until it leaves them out', () => {
    apply(`${web}/scale`, { ...scale, spec: { replicas: 3 } }, 'true');
    expect(owners()).toEqual(['Apply,apps/v1,scale,']);
    apply(`${web}/scale`, { ...scale, spec: {} });
    expect(owners()).toEqual(['Apply,apps/v1,scale,']);
    apply(`${web}/scale`, scale);
    expect([owners(), harness.get(web).body.spec.replicas]).toEqual([[], 0]);
  });

  test('a conflict comes before a wrong name', () => {
    expect(apply(`${web}/scale`, { ...scale, metadata: { name: 'b' }, spec: { replicas: 3 } }).status).toBe(409);
  });

  test('a patch with another uid is refused for the subresource', () => {
    const { body } = harness.patch(`${web}/scale`, 'merge', { metadata: { uid: 'other' } });
    expect([body.code, body.details.kind]).toEqual([409, 'deployments/scale']);
  });
});

test.each([
  [web, { uid: 'a', namespace: 'other' }, 'uid mismatch'],
  [web, { name: 'b', namespace: 'other' }, 'the namespace of the provided object'],
  [`${web}/status`, { name: 'web', unknown: 1 }, '"web" not found'],
])('the first error of an apply to the absent %s with %j', (path, metadata, message) => {
  expect(apply(path, { apiVersion: 'apps/v1', kind: 'Deployment', metadata }).body.message).toContain(message);
});

test('the rules for generateName depend on the kind and the write', () => {
  const change = { metadata: { generateName: 'Not a name' } };
  harness.create(deployments, { metadata: { name: 'web' }, spec: workload });
  harness.create(pods, { ...named, spec: { containers } });
  const codes = [web, `${pods}/a`, `${pods}/a/status`].map((path) => harness.patch(path, 'merge', change).status);
  expect(codes).toEqual([200, 422, 200]);
});

test('the metadata of a disruption budget are checked last', () => {
  const create = (spec: object): string[] =>
    fieldsOf(harness.create('policy/v1/default/poddisruptionbudgets', { metadata: {}, spec }));
  expect([create({ minAvailable: -1 }), create({})]).toEqual([['spec.minAvailable'], ['metadata.name']]);
});

test('an overhead without a RuntimeClass is refused after the validation', () => {
  const create = (spec: object): number =>
    harness.create(pods, { ...named, spec: { overhead: { cpu: '1' }, ...spec } }).status;
  expect([create({ containers: [{ name: 'main' }] }), create({ containers })]).toEqual([422, 403]);
});

test('the manifest of a pod can be sent again without its priority', () => {
  const { body } = harness.create(pods, { ...named, spec: { containers } });
  const spec = { ...body.spec, priority: undefined, preemptionPolicy: undefined, tolerations: undefined };
  expect(harness.update(`${pods}/a`, { ...named, spec }).body).toMatchObject({
    metadata: { generation: 1 },
    spec: { priority: 0, preemptionPolicy: 'PreemptLowerPriority' },
  });
});

test('a resize with other containers reports their validation errors, too', () => {
  harness.create(pods, { ...named, spec: { containers } });
  const response = harness.patch(`${pods}/a/resize`, 'merge', { spec: { containers: [{ name: 'other' }] } });
  expect(fieldsOf(response)).toEqual(['spec.containers[0].image', 'spec.containers[0].name']);
});

test('the user of a container is validated', () => {
  harness.create(pods, { ...named, spec: { containers } });
  const containerStatuses = [{ name: 'main', user: { linux: { uid: -1, gid: 0, supplementalGroups: [-1] } } }];
  expect(fieldsOf(harness.patch(`${pods}/a/status`, 'merge', { status: { containerStatuses } }))).toEqual([
    'status.containerStatuses[0].user.linux.uid',
    'status.containerStatuses[0].user.linux.supplementalGroups[0]',
  ]);
});

test('an eviction is decoded like other objects', () => {
  const { body } = harness.create(`${pods}/a/eviction`, { ...named, deleteOptions: { dryRun: [[]] } });
  expect(body.message).toMatch(/^Eviction in version "v1" cannot be handled/);
});

test('a node with deprecated fields or malformed ranges', () => {
  const create = (spec: object): Answer => harness.create('core/v1/-/nodes', { ...named, spec }, warned);
  expect(create({ podCIDRs: ['192.0.2.0/24', 'a'] }).body.message).toContain('with error:invalid CIDR[1]: <nil>');
  expect(create({ externalID: 'a' }).warnings).toEqual([expect.stringContaining('spec.externalID: ')]);
});

test('the deletion of a collection of Jobs warns of orphans', () => {
  const { warnings } = harness.call(resourceRequest('deletecollection', 'batch/v1/default/jobs', warned));
  expect(warnings).toEqual([expect.stringContaining('child pods are preserved')]);
});

test('an ExternalName has no internal traffic policy', () => {
  const spec = { type: 'ExternalName', externalName: 'a.example.com', internalTrafficPolicy: 'Local' };
  const { body } = harness.create('core/v1/default/services', { ...named, spec });
  expect(Object.keys(body.spec).sort()).toEqual(['externalName', 'sessionAffinity', 'type']);
});

test('a flexVolume is validated even as the second source of a PersistentVolume', () => {
  const spec = { accessModes: ['ReadWriteOnce'], capacity: { storage: '1' }, hostPath: { path: '/a' }, flexVolume: {} };
  expect(fieldsOf(harness.create('core/v1/-/persistentvolumes', { ...named, spec }))).toEqual([
    'spec.flexVolume.driver',
  ]);
});

test('the metadata form has no annotations that stand for fields', () => {
  const sets = 'apps/v1/default/daemonsets';
  const { body } = harness.create(sets, { ...named, spec: workload });
  const annotations = { 'deprecated.daemonset.template.generation': '1', own: 'a' };
  harness.update(`${sets}/a`, { ...body, metadata: { ...body.metadata, annotations } });
  expect(harness.get(`${sets}/a`, { output: 'metadata' }).body.metadata.annotations).toEqual({ own: 'a' });
});

test('a dry run of a TokenRequest has a token, and another name is invalid', () => {
  const path = 'core/v1/default/serviceaccounts/default/token';
  expect(harness.create(path, { spec: {} }, { parameters: { dryRun: 'All' } }).body.status.token).toMatch(/^ey/);
  expect(fieldsOf(harness.create(path, { ...named, spec: {} }))).toEqual(['metadata.name']);
});

test.each([
  [{ fieldSelector: { rawSelector: 'a' } }, 'fieldSelector'],
  [{ fieldSelector: { requirements: [{ key: 'a', operator: 'Exists' }] } }, 'fieldSelector'],
  [{ labelSelector: { rawSelector: 'a=(' } }, 'labelSelector'],
])('a review ignores %j', (resourceAttributes, name) => {
  const { body } = harness.create('authorization.k8s.io/v1/-/selfsubjectaccessreviews', {
    spec: { resourceAttributes },
  });
  expect(body.status.evaluationError).toBe(`spec.resourceAttributes.${name} ignored due to parse error`);
});

test('a client cannot make a TokenReview authenticated', () => {
  const review = { spec: { token: 'a' }, status: { authenticated: true, user: { uid: 'a' } } };
  expect(harness.create('authentication.k8s.io/v1/-/tokenreviews', review).body.status).toEqual({
    user: { uid: 'a' },
    error: 'invalid bearer token',
  });
});

test('the first deletion of a namespace only marks it, and both deletions answer with it', () => {
  const path = 'core/v1/-/namespaces/a';
  harness.create('core/v1/-/namespaces', named);
  harness.update(`${path}/finalize`, { ...named, spec: {} });
  const refused = harness.delete(path, { body: { preconditions: { uid: 'other' } } });
  expect(refused.body.message).toContain('namespaces "a": Precondition failed: UID in precondition: other');
  expect([harness.delete(path).body.status.phase, harness.get(path).status]).toEqual(['Terminating', 200]);
  expect([harness.delete(path).body.status.phase, harness.get(path).status]).toEqual(['Terminating', 404]);
});

test('the lowest node ports are left for Services that ask for them, and a dry run counts on', () => {
  const create = (name: string, ports: object[], parameters = {}): number[] =>
    harness
      .create('core/v1/default/services', { metadata: { name }, spec: { type: 'NodePort', ports } }, { parameters })
      .body.spec.ports.map(({ nodePort }: Tree) => nodePort);
  const ports = Array.from({ length: 300 }, (_, index) => ({ name: `p${index}`, port: index + 1 }));
  expect(Math.min(...create('a', ports))).toBeGreaterThanOrEqual(30_086);
  expect(create('b', [{ ...ports[0], nodePort: 30_001 }, { ...ports[1] }], { dryRun: 'All' })).toEqual([
    30_001, 30_002,
  ]);
});

test('the node affinity of a volume can change from a beta label to its successor', () => {
  const volumes = 'core/v1/-/persistentvolumes';
  const spec = (key: string): object => ({
    accessModes: ['ReadWriteOnce'],
    capacity: { storage: '1' },
    hostPath: { path: '/a' },
    nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key, operator: 'Exists' }] }] } },
  });
  harness.create(volumes, { ...named, spec: spec('beta.kubernetes.io/os') });
  const change = (key: string): number => harness.patch(`${volumes}/a`, 'merge', { spec: spec(key) }).status;
  expect(['kubernetes.io/arch', 'kubernetes.io/os', 'beta.kubernetes.io/os'].map(change)).toEqual([422, 200, 422]);
});

test('an autoscaler needs policies if it names them, and resources that containers have', () => {
  const target = { type: 'Utilization', averageUtilization: 1 };
  const spec = {
    scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' },
    maxReplicas: 2,
    metrics: [{ type: 'ContainerResource', containerResource: { name: 'pods', container: 'main', target } }],
    behavior: { scaleUp: { policies: [] } },
  };
  expect(fieldsOf(harness.create('autoscaling/v2/default/horizontalpodautoscalers', { ...named, spec }))).toEqual([
    'spec.metrics[0].containerResource.name',
    'spec.behavior.scaleUp.policies',
  ]);
});

test('the restarts of finished init containers are not shown', () => {
  const initContainers = [{ name: 'setup', image: 'web:1' }];
  harness.create(pods, { ...named, spec: { containers, initContainers } });
  const status = {
    initContainerStatuses: [{ name: 'setup', restartCount: 3, state: { terminated: { exitCode: 0 } } }],
    containerStatuses: [{ name: 'main', restartCount: 1 }],
  };
  harness.patch(`${pods}/a/status`, 'merge', { status });
  expect(harness.get(`${pods}/a`, { output: 'table' }).body.rows[0].cells[3]).toBe('1');
});

test('a DaemonSet that is updated on deletion has both amounts', () => {
  const updateStrategy = { type: 'OnDelete', rollingUpdate: { maxUnavailable: 1 } };
  const { body } = harness.create('apps/v1/default/daemonsets', { ...named, spec: { ...workload, updateStrategy } });
  expect(body.spec.updateStrategy.rollingUpdate).toEqual({ maxUnavailable: 1, maxSurge: 0 });
});

test('the volumes of a StatefulSet are counted after its claims', () => {
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1' } } };
  const spec = {
    ...workload,
    template: { ...template, spec: { containers, volumes: [{ name: 'not valid' }] } },
    volumeClaimTemplates: [{ ...named, spec: claim }],
  };
  expect(fieldsOf(harness.create('apps/v1/default/statefulsets', { ...named, spec }))).toEqual([
    'spec.template.spec.volumes[1].name',
  ]);
});

test('an applied class of volume attributes cannot be removed from a claim', () => {
  const path = 'core/v1/default/persistentvolumeclaims';
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1' } } };
  harness.create(path, { ...named, spec: { ...spec, volumeAttributesClassName: 'a' } });
  harness.patch(`${path}/a/status`, 'merge', { status: { phase: 'Bound', currentVolumeAttributesClassName: 'a' } });
  expect(fieldsOf(harness.patch(`${path}/a`, 'merge', { spec: { volumeAttributesClassName: null } }))).toEqual([
    'spec.volumeAttributesClassName',
  ]);
});

test('an image volume gets no defaults while its gate is off', () => {
  harness = new Harness({ settings: { flags: { emulatedVersion: '1.34' } } });
  const volumes = [{ name: 'a', emptyDir: {}, image: { reference: 'a' } }];
  const { body } = harness.create(pods, { ...named, spec: { containers, volumes } });
  const owned = body.metadata.managedFields[0].fieldsV1['f:spec']['f:volumes']['k:{"name":"a"}']['f:image'];
  expect(Object.keys(owned)).toEqual(['.', 'f:reference']);
});

test('the port of an Ingress backend has one owner', () => {
  const spec = { defaultBackend: { service: { name: 'a', port: { number: 1 } } } };
  const { body } = harness.create('networking.k8s.io/v1/default/ingresses', { ...named, spec });
  expect(body.metadata.managedFields[0].fieldsV1['f:spec']['f:defaultBackend']['f:service']['f:port']).toEqual({});
});

test('one true condition of a repeated type completes a Job', () => {
  const jobs = 'batch/v1/default/jobs';
  harness.create(jobs, { ...named, spec: { template: { spec: { containers, restartPolicy: 'Never' } } } });
  const conditions = [
    { type: 'SuccessCriteriaMet', status: 'True' },
    { type: 'Complete', status: 'Unknown' },
    { type: 'Complete', status: 'True' },
  ];
  const status = { conditions, startTime: '2020-01-02T00:00:00Z', completionTime: '2020-01-02T00:00:00Z' };
  expect(harness.patch(`${jobs}/a/status`, 'merge', { status }).status).toBe(200);
});

test('a new CSIDriver keeps the generation that it was sent with', () => {
  const { body } = harness.create('storage.k8s.io/v1/-/csidrivers', {
    metadata: { name: 'a', generation: 5 },
    spec: {},
  });
  expect(body.metadata.generation).toBe(5);
});

test('the data of a ControllerRevision must be an object', () => {
  expect(fieldsOf(harness.create('apps/v1/default/controllerrevisions', { ...named, data: [] }))).toEqual(['data']);
});
