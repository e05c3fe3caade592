/**
 * Specs of the stress workload `conformance` for persistent volumes and their claims. Each spec is a short script that
 * creates objects and waits for the expected states (see `spec.ts`).
 */

import { nameOf } from '../../../kubernetes/api/object-meta.ts';
import type { PersistentVolumeClaim } from '../../../kubernetes/kinds/persistentvolumeclaim/types.ts';
import { hostname } from '../../checks/core/pod-rules.ts';
import type { Pattern } from '../core/conformance/pattern.ts';
import { createNodes, expectBound, expectBoundAfter, zoneLabel } from './idle-nodes.ts';
import { createPod, deleted, type PodParts, phase, ready, type SpecContext, type Specs } from './spec.ts';

const accessModes = ['ReadWriteOnce'];

export const storageSpecs: Specs = {
  'a claim gets the smallest volume that suits it': async (it) => {
    await volume(it, 'tiny', '1Gi');
    await volume(it, 'readable', '2Gi', { accessModes: ['ReadOnlyMany'] });
    await volume(it, 'reserved', '2Gi', { claimRef: { namespace: it.namespace, name: 'reserved' } });
    await volume(it, 'right', '3Gi');
    await volume(it, 'large', '4Gi');
    await claim(it, 'first', '2Gi');
    await it.expect('PersistentVolumeClaim', 'first', boundTo(it, 'right', { capacity: { storage: '3Gi' } }));
    await claim(it, 'reserved', '1Gi');
    await it.expect('PersistentVolumeClaim', 'reserved', boundTo(it, 'reserved'));
    await claim(it, 'named', '1Gi', { volumeName: it.id('large') });
    await it.expect('PersistentVolumeClaim', 'named', boundTo(it, 'large'));
  },
  'a waiting claim gets a new volume, which is protected until it is released': async (it) => {
    await claim(it, 'data', '1Gi');
    await it.create('PersistentVolume', it.id('late'), volumeFields(it, 'late', '1Gi'));
    await it.expect('PersistentVolumeClaim', 'data', boundTo(it, 'late'));
    await it.delete('PersistentVolumeClaim', 'data');
    await it.expect('PersistentVolume', it.id('late'), phase('Released'));
    await it.patch('PersistentVolume', it.id('late'), { spec: { claimRef: null } });
    await claim(it, 'next', '1Gi');
    await it.expect('PersistentVolume', it.id('late'), { spec: { claimRef: { name: 'next' } }, ...phase('Bound') });
    await it.delete('PersistentVolume', it.id('late'));
    await it.expect('PersistentVolume', it.id('late'), deleted);
    await it.patch('PersistentVolume', it.id('late'), { metadata: { finalizers: null } });
    await it.expect('PersistentVolumeClaim', 'next', phase('Lost'));
  },
  'a disk is made for its pod, attached, expanded, and deleted after the pod and the claim': async (it) => {
    await claim(it, 'data', '1Gi', { storageClassName: 'cloud' });
    await createPod(it, 'pod', mounts('data'));
    await it.expect('Pod', 'pod', ready);
    const [bound] = await it.expect<PersistentVolumeClaim>('PersistentVolumeClaim', 'data', phase('Bound'));
    const name = bound?.spec?.volumeName ?? '';
    await it.patch('PersistentVolumeClaim', 'data', { spec: { resources: { requests: { storage: '2Gi' } } } });
    await it.expect('PersistentVolumeClaim', 'data', { status: { capacity: { storage: '2Gi' } } });
    await it.expect('PersistentVolume', name, { spec: { capacity: { storage: '2Gi' } } });
    await it.delete('PersistentVolumeClaim', 'data');
    await it.expect('PersistentVolumeClaim', 'data', deleted);
    await it.delete('Pod', 'pod');
    await it.expect('PersistentVolume', name);
  },
  'a claim that waits for its pod gets a volume on a node that the pod can use': async (it) => {
    await createNodes(it, { a: {}, b: { labels: { x: '' } } });
    const waiting = { provisioner: 'kubernetes.io/no-provisioner', volumeBindingMode: 'WaitForFirstConsumer' };
    await it.create('StorageClass', it.namespace, waiting);
    await claim(it, 'data', '1Gi');
    // As in Kubernetes, a binder whose cache still lacks the class would bind the claim at once.
    await it.awaitEvent('WaitForFirstConsumer');
    await volume(it, 'a', '1Gi', pinned(it, 'a'));
    const pod = { ...mounts('data').pod, nodeSelector: { [it.namespace]: '', x: '' } };
    const add = () => it.create('PersistentVolume', it.id('b'), volumeFields(it, 'b', '1Gi', pinned(it, 'b')));
    await expectBoundAfter(it, 'pod', 'b', { pod }, add);
    await it.expect('PersistentVolumeClaim', 'data', boundTo(it, 'b'));
  },
  'a pod goes to the zone of its volume, and waits for a claim that only one pod may use': async (it) => {
    await createNodes(it, { a: { labels: { [zoneLabel]: 'one' } }, b: { labels: { [zoneLabel]: 'two' } } });
    const exclusive = { accessModes: ['ReadWriteOncePod'] };
    const labels = { [zoneLabel]: 'two' };
    await it.create('PersistentVolume', it.id('data'), volumeFields(it, 'data', '1Gi', exclusive), { labels });
    await claim(it, 'data', '1Gi', exclusive);
    await expectBound(it, 'first', 'b', mounts('data'));
    await expectBoundAfter(it, 'second', 'b', mounts('data'), () => it.delete('Pod', 'first'));
  },
  'a node gets no more volumes than its driver allows': async (it) => {
    const drivers = [{ name: 'example.com', nodeID: 'a', allocatable: { count: 1 } }];
    await it.create('CSINode', it.id('a'), { spec: { drivers } });
    await createNodes(it, { a: {} });
    for (const name of ['first', 'second']) {
      await volume(it, name, '1Gi', { hostPath: undefined, csi: { driver: 'example.com', volumeHandle: it.id(name) } });
      await claim(it, name, '1Gi', { volumeName: it.id(name) });
    }
    await expectBound(it, 'first', 'a', mounts('first'));
    await expectBoundAfter(it, 'second', 'a', mounts('second'), () => it.delete('Pod', 'first'));
  },
  'an ephemeral volume has a claim for as long as its pod exists': async (it) => {
    const spec = { accessModes, resources: { requests: { storage: '1Gi' } } };
    await createPod(it, 'pod', { pod: { volumes: [{ name: 'data', ephemeral: { volumeClaimTemplate: { spec } } }] } });
    const owned = { metadata: { ownerReferences: [{ name: 'pod', controller: true }] }, ...phase('Bound') };
    const claims = await it.expect('PersistentVolumeClaim', 'pod-', owned);
    await it.expect('Pod', 'pod', ready);
    await it.delete('Pod', 'pod');
    for (const each of claims) await it.expect('PersistentVolumeClaim', nameOf(each));
  },
};

/** The class has the name of the namespace. */
function volumeFields(it: SpecContext, name: string, storage: string, more: object = {}): object {
  const hostPath = { path: `/${it.id(name)}` };
  return { spec: { storageClassName: it.namespace, capacity: { storage }, accessModes, hostPath, ...more } };
}

async function volume(it: SpecContext, name: string, storage: string, more: object = {}): Promise<void> {
  await it.create('PersistentVolume', it.id(name), volumeFields(it, name, storage, more));
  await it.expect('PersistentVolume', it.id(name), phase('Available'));
}

function claim(it: SpecContext, name: string, storage: string, more: object = {}): Promise<void> {
  const spec = { storageClassName: it.namespace, accessModes, resources: { requests: { storage } }, ...more };
  return it.create('PersistentVolumeClaim', name, { spec });
}

function pinned(it: SpecContext, node: string): object {
  const nodeSelectorTerms = [{ matchExpressions: [{ key: hostname, operator: 'In', values: [it.id(node)] }] }];
  return { nodeAffinity: { required: { nodeSelectorTerms } } };
}

function mounts(claimName: string): PodParts {
  return {
    container: { volumeMounts: [{ name: 'data', mountPath: '/data' }] },
    pod: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName } }] },
  };
}

function boundTo(it: SpecContext, name: string, status: object = {}): Pattern {
  return { spec: { volumeName: it.id(name) }, status: { phase: 'Bound', ...status } };
}
