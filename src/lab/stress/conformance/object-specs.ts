/**
 * Specs of the stress workload `conformance` for owners, namespaces, accounts, roles and nodes. Each spec is a short
 * script that creates objects and waits for the expected states (see `spec.ts`).
 */

import { condition, empty, only } from '../core/conformance/pattern.ts';
import { createNodes } from './idle-nodes.ts';
import { deleted, ownedBy, type Specs } from './spec.ts';

const finalizers = ['stress.threemaster.dev/kept'];
const release = { metadata: { finalizers: null } };
const widgets = {
  group: 'stress.threemaster.dev',
  names: { kind: 'Widget', plural: 'widgets' },
  scope: 'Namespaced',
  versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }],
};

export const objectSpecs: Specs = {
  'a dependent stays until the last of its owners is gone, also one of a custom kind': async (it) => {
    await it.create('CustomResourceDefinition', `widgets.${widgets.group}`, { spec: widgets });
    await it.create('Widget', 'owner');
    await it.create('ConfigMap', 'owner');
    const owners = [...(await it.expect('Widget', 'owner', {})), ...(await it.expect('ConfigMap', 'owner', {}))];
    await it.create('Secret', 'dependent', {}, { ownerReferences: owners.map((owner) => ownedBy(owner)) });
    await it.delete('ConfigMap', 'owner');
    await it.expect('Secret', 'dependent', { metadata: { ownerReferences: only({ kind: 'Widget' }) } });
    await it.delete('Widget', 'owner');
    await it.expect('Secret', 'dependent');
  },
  'an owner that is deleted in the foreground waits for the dependents that block it': async (it) => {
    await it.create('ConfigMap', 'owner');
    const [owner] = await it.expect('ConfigMap', 'owner', {});
    const ownerReferences = [ownedBy(owner, { blockOwnerDeletion: true })];
    await it.create('ConfigMap', 'dependent', {}, { ownerReferences, finalizers });
    await it.delete('ConfigMap', 'owner', { propagationPolicy: 'Foreground' });
    await it.expect('ConfigMap', 'dependent', deleted);
    await it.expect('ConfigMap', 'owner', deleted);
    await it.patch('ConfigMap', 'dependent', release);
    await it.expect('ConfigMap', 'owner');
  },
  'a namespace in deletion takes no objects, and says what it waits for': async (it) => {
    await it.create('Secret', 'kept', {}, { finalizers });
    await it.delete('Namespace', it.namespace);
    await it.expect('Namespace', it.namespace, condition('NamespaceFinalizersRemaining', 'True'));
    await it.refuse(403, 'Secret', 'late', {});
    await it.patch('Secret', 'kept', release);
    await it.expect('Namespace', it.namespace);
  },
  'a namespace keeps its default account and the certificate of the cluster': async (it) => {
    const certificate = { data: { 'ca.crt': (text: unknown) => typeof text === 'string' && text !== 'wrong' } };
    await it.expect('ConfigMap', 'kube-root-ca.crt', certificate);
    await it.patch('ConfigMap', 'kube-root-ca.crt', { data: { 'ca.crt': 'wrong' }, metadata: { labels: { x: '' } } });
    await it.expect('ConfigMap', 'kube-root-ca.crt', { ...certificate, metadata: { labels: { x: '' } } });
    const [former] = await it.expect('ServiceAccount', 'default', {});
    await it.delete('ServiceAccount', 'default');
    await it.expect('ServiceAccount', 'default', { metadata: { uid: (uid: string) => uid !== former?.metadata.uid } });
  },
  'a Secret for a token is filled, and is deleted with its account': async (it) => {
    const annotations = { 'kubernetes.io/service-account.name': 'robot' };
    await it.create('ServiceAccount', 'robot');
    await it.create('Secret', 'token', { type: 'kubernetes.io/service-account-token' }, { annotations });
    await it.expect('Secret', 'token', { data: { token: /./, namespace: /./ } });
    await it.delete('ServiceAccount', 'robot');
    await it.expect('Secret', 'token');
  },
  'an aggregated role has the rules of the roles that it selects': async (it) => {
    const labels = { [it.namespace]: '' };
    const rules = [{ apiGroups: [''], resources: ['pods'], verbs: ['get'] }];
    await it.create('ClusterRole', it.id('all'), {
      aggregationRule: { clusterRoleSelectors: [{ matchLabels: labels }] },
    });
    await it.create('ClusterRole', it.id('part'), { rules }, { labels });
    await it.expect('ClusterRole', it.id('all'), { rules: only(...rules) });
    await it.delete('ClusterRole', it.id('part'));
    await it.expect('ClusterRole', it.id('all'), { rules: empty });
  },
  'the taints of a node follow its cordon and its conditions': async (it) => {
    const name = it.id('a');
    const tainted = (key: string) => ({
      spec: { taints: [{ key: `node.kubernetes.io/${key}`, effect: 'NoSchedule' }] },
    });
    await createNodes(it, { a: {} });
    await it.patch('Node', name, { spec: { unschedulable: true } });
    await it.expect('Node', name, tainted('unschedulable'));
    await it.patch('Node', name, condition('NetworkUnavailable', 'True'), 'status');
    await it.expect('Node', name, tainted('network-unavailable'));
    await it.expect('Node', name, condition('Ready', 'Unknown', 'NodeStatusUnknown'));
    await it.expect('Node', name, tainted('unreachable'));
  },
};
