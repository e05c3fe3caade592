/** Each finalizer that the cluster adds has a controller that removes it. */
import { NEVER } from 'rxjs';
import { expect, test, vi } from 'vitest';
import { deletableResources } from '../../../src/control-plane/controllers/served-resources.ts';
import { Cluster } from '../../../src/index.ts';
import { apiVersionOf } from '../../../src/kubernetes/api/group-version.ts';
import { definition } from '../../control-plane/apiserver/seeds.ts';
import { examples } from '../../external/differential/built-in/examples.ts';

const options = { masters: 1, nodes: 1, simulated: { seed: 1 } };
const mutatingPolicy = {
  matchConstraints: examples['ValidatingAdmissionPolicy']?.[0].spec.matchConstraints,
  reinvocationPolicy: 'Never',
  mutations: [{ patchType: 'ApplyConfiguration', applyConfiguration: { expression: 'Object{}' } }],
};

test('an unused object of every kind disappears when it is deleted', async () => {
  await using cluster = await Cluster.start(options);
  const all: typeof examples = {
    ...examples,
    CustomResourceDefinition: [definition],
    Namespace: [{}],
    MutatingAdmissionPolicy: [{ spec: mutatingPolicy }],
    MutatingAdmissionPolicyBinding: [{ spec: { policyName: 'a' } }],
  };
  for (const info of deletableResources()) {
    const { kind, resource, group } = info;
    const apiVersion = apiVersionOf(info);
    const [example] = all[`${apiVersion} ${kind}`] ?? all[kind] ?? [];
    expect(example, `an example of ${kind}`).toBeDefined();
    const { metadata } = await cluster.api.create({
      ...example,
      apiVersion,
      kind,
      metadata: { name: 'a', ...example.metadata },
    });
    const reference = `${resource}.${group}/${metadata.name}`;
    // Controllers get the time to add their finalizers.
    await cluster.sleep(100);
    // A controller deletes an attachment that no pod needs.
    if (kind !== 'VolumeAttachment') await cluster.api.delete(reference);
    await cluster.waitForDeleted(reference);
  }
});

const storage = { storage: '1Gi' };

test.each([
  ['PersistentVolume', { capacity: storage, csi: { driver: 'example.com', volumeHandle: 'a' } }],
  ['PersistentVolumeClaim', { resources: { requests: storage }, storageClassName: '' }],
])('a VolumeAttributesClass stays while a %s uses it', async (kind, fields) => {
  await using cluster = await Cluster.start(options);
  const metadata = { name: 'gold' };
  await cluster.apply([
    {
      apiVersion: 'storage.k8s.io/v1',
      kind: 'VolumeAttributesClass',
      metadata,
      driverName: 'example.com',
      parameters: { a: 'b' },
    },
    {
      apiVersion: 'v1',
      kind,
      metadata,
      spec: { accessModes: ['ReadWriteOnce'], volumeAttributesClassName: 'gold', ...fields },
    },
  ]);
  await cluster.api.delete('vac/gold');
  await cluster.sleep(5_000);
  expect(await cluster.api.list('vac')).toHaveLength(1);
  await cluster.api.delete(`${kind}/gold`);
  await cluster.waitForDeleted('vac/gold');
});

test('a wait for a deletion sends few requests, and still ends soon after it', async () => {
  await using cluster = await Cluster.start(options);
  const metadata = { name: 'held', finalizers: ['example.com/hold'] };
  await cluster.api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata });
  await cluster.api.delete('configmap/held');
  const get = vi.spyOn(cluster.api, 'get');
  const deleted = cluster.waitForDeleted('configmap/held');
  await cluster.sleep(1_200);
  expect(get.mock.calls.length).toBeLessThanOrEqual(3);
  await cluster.api.patch('configmap/held', { metadata: { finalizers: null } });
  const goneMs = cluster.nowMs();
  await deleted;
  expect(cluster.nowMs() - goneMs).toBeLessThan(50);
});

test('a wait for a deletion ends although another object takes the name at once', async () => {
  await using cluster = await Cluster.start(options);
  const held = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'held' } };
  await cluster.api.create(held);
  const deleted = cluster.waitForDeleted('configmap/held', { timeoutMs: 2_000 });
  await cluster.sleep(1_200);
  await cluster.api.delete('configmap/held');
  await cluster.api.create(held);
  await expect(deleted).resolves.toBeUndefined();
});

test.each([0, 30, 1_030])('a wait for a deletion keeps its timeout of %d ms', async (timeoutMs) => {
  await using cluster = await Cluster.start(options);
  await cluster.api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'stays' } });
  const startMs = cluster.nowMs();
  await expect(cluster.waitForDeleted('configmap/stays', { timeoutMs })).rejects.toThrow('nobody has requested');
  expect(cluster.nowMs() - startMs).toBeLessThan(timeoutMs + 10);
});

test('a short wait notices a deletion that its watch does not show', async () => {
  await using cluster = await Cluster.start(options);
  await cluster.api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'brief' } });
  vi.spyOn(cluster.api, 'watch').mockReturnValue(NEVER);
  const deleted = cluster.waitForDeleted('configmap/brief', { timeoutMs: 300 });
  await cluster.sleep(280);
  await cluster.api.delete('configmap/brief');
  await expect(deleted).resolves.toBeUndefined();
});
