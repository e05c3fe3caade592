/** The calls of `Cluster` and of the clients that it has. */
import { join } from 'node:path';
import { firstValueFrom } from 'rxjs';
import { putKey } from '../../src/cluster/api/transaction-parts.ts';
import type { Cluster } from '../../src/index.ts';
import { all, each, type LibraryStep, once, scene, taken } from './library-site.ts';
import { atOnce, configMap, deployment, inTurn, longWait, namesOf } from './scene.ts';

function eachNode(call: (cluster: Cluster, node: string) => unknown): LibraryStep[1] {
  return once((cluster) => inTurn(cluster.nodes(), (node) => call(cluster, node)));
}

const fork = once(async (cluster) => (await cluster.fork()).stop());
const healed: LibraryStep = [null, once((cluster) => cluster.heal().then(() => cluster.ready()))];

const nodes = scene('nodes', 10, [
  ['Cluster.start', (site) => site.start({ nodes: site.input.size })],
  ['Cluster.ready', once((cluster) => cluster.ready())],
  ['Cluster.status', once((cluster) => cluster.status())],
  ['Cluster.actors', once((cluster) => cluster.actors())],
  ['Cluster.nodes, Cluster.member', eachNode((cluster, node) => cluster.member(node))],
  ['Cluster.sleep', once((cluster) => cluster.sleep(1_000))],
  ['Cluster.messages$', once((cluster, { size }) => taken(cluster.messages$, 5 * size))],
  ['Cluster.fork', fork, 'simulated'],
  ['Cluster.partition', once((cluster) => cluster.partition(...cluster.nodes().map((node) => [node])))],
  ['Cluster.heal', once((cluster) => cluster.heal())],
  [
    'Cluster.disturb',
    once((cluster) => cluster.disturb(...cluster.nodes().map((from) => ({ from, to: 'master-0', delayMinMs: 1 })))),
  ],
  ['Cluster.sleep (with a rule for each node)', once((cluster) => cluster.sleep(1_000))],
  healed,
  ['Cluster.isolate', eachNode((cluster, node) => cluster.isolate(node))],
  healed,
  ['Cluster.pause', eachNode((cluster, node) => cluster.pause(node))],
  ['Cluster.resume', eachNode((cluster, node) => cluster.resume(node))],
  ['Cluster.slow', eachNode((cluster, node) => cluster.slow(node, { runMs: 90, ofMs: 100 }))],
  [null, eachNode((cluster, node) => cluster.resume(node))],
  [
    'FaultPlans.run, FaultPlans.ended',
    once(async (cluster) => {
      await cluster.faults.run({ steps: cluster.nodes().map((pause) => ({ at: '0s', pause, for: '10ms' })) });
      await cluster.faults.ended();
    }),
  ],
  [
    null,
    once((cluster) => {
      void cluster.faults.run({ steps: cluster.nodes().map((pause) => ({ at: '0s', pause, for: '1h' })) });
      return cluster.sleep(500);
    }),
  ],
  ['FaultPlans.heal', once((cluster) => cluster.faults.heal())],
  healed,
  ['Cluster.kill', eachNode((cluster, node) => cluster.kill(node))],
  ['Cluster.restart', eachNode((cluster, node) => cluster.restart(node))],
  healed,
  ['Cluster.stop', once((cluster) => cluster.stop())],
]);

/** These are few, because each added node has a thread of its own. */
const addedNodes = scene('nodes', 2, [
  [null, (site) => site.start({})],
  ['Cluster.addNode', each((cluster) => cluster.addNode())],
  healed,
  ['Cluster.removeNode', eachNode((cluster, node) => cluster.removeNode(node))],
]);

function putMany({ store }: Cluster, keys: readonly string[]): Promise<unknown> {
  return store.transaction({ compares: [], success: keys.map((key) => putKey(key, 'one')) });
}

const keys = scene('keys', 300, [
  [null, (site) => site.start({})],
  ['StoreClient.put', each((cluster, key) => cluster.store.put(key, 'one'))],
  ['StoreClient.get', each((cluster, key) => cluster.store.get(key))],
  ['StoreClient.range, StoreClient.request', once((cluster) => cluster.store.range('item-'))],
  ['StoreClient.watch (history)', once((cluster, { size }) => taken(cluster.store.watch('item-', 1), size))],
  ['StoreClient.watch (a watch for each key)', all((cluster, key) => taken(cluster.store.watch(key, 1), 1))],
  ['StoreClient.update', each((cluster, key) => cluster.store.update(key, () => 'two'))],
  ['StoreClient.transaction', once((cluster, { size }) => putMany(cluster, namesOf(size / 30, 'batch')))],
  ['Cluster.saveSnapshot', once((cluster, { folder }) => cluster.saveSnapshot(join(folder, 'saved.db'))), 'threads'],
  ['Cluster.fork', fork, 'simulated'],
  ['Cluster.addMaster', once((cluster) => cluster.addMaster({ learner: true }))],
  ['Cluster.promoteMaster', once((cluster) => cluster.promoteMaster('master-1'))],
  ['Cluster.removeMaster', once((cluster) => cluster.removeMaster('master-0'))],
  ['Cluster.restart (a master)', once((cluster) => cluster.restart('master-1').then(() => cluster.ready()))],
  [null, once(async (cluster) => (await cluster.addMaster()).kill())],
  ['Cluster.recover', once((cluster) => cluster.recover({ survivor: 'master-1' }))],
  ['StoreClient.delete', each((cluster, key) => cluster.store.delete(key))],
  [
    'StoreClient.grantLease, StoreClient.keepLease, StoreClient.revokeLease',
    once(async ({ store }, { names }) => {
      const leases = await atOnce(names, () => store.grantLease(600, longWait));
      await inTurn(leases, (lease) => store.keepLease(lease));
      await inTurn(leases, (lease) => store.revokeLease(lease));
    }),
  ],
]);

const held = { ttlSeconds: 600, ...longWait };
const holders = scene('holders', 100, [
  [null, (site) => site.start({})],
  ['Cluster.acquireLock (one lock)', all(async (cluster) => (await cluster.acquireLock('one', held)).release())],
  ['Cluster.tryLock', each((cluster, name) => cluster.tryLock(name, held))],
  ['Cluster.winElection', each((cluster, name) => cluster.winElection(name, 'ann', held))],
  ['Cluster.leaderOf$', all((cluster, name) => firstValueFrom(cluster.leaderOf$(name)))],
  ['Cluster.roleLeader$', all((cluster) => firstValueFrom(cluster.roleLeader$('scheduler')))],
  ['Cluster.storeLeader$', all((cluster) => firstValueFrom(cluster.storeLeader$))],
  ['Cluster.stop', once((cluster) => cluster.stop())],
]);

const objects = scene('objects', 100, [
  [null, (site) => site.start({})],
  ['ApiClient.create, ApiClient.request, ApiClient.send', each(({ api }, name) => api.create(configMap(name)))],
  ['ApiClient.get', each(({ api }, name) => api.get(`configmap/${name}`))],
  ['ApiClient.list', once(({ api }) => api.list('configmaps'))],
  ['ApiClient.watch, ApiClient.stream', once(({ api }, { size }) => taken(api.watch('configmaps'), size))],
  ['ApiClient.watch$', once(({ api }, { size }) => taken(api.watch$('configmaps'), size))],
  [
    'ApiClient.update, ApiClient.retryOnConflict',
    each(({ api }, name) => api.retryOnConflict(() => api.update(configMap(name, ['key'], 'two')))),
  ],
  ['ApiClient.patch', each(({ api }, name) => api.patch(`configmap/${name}`, { data: { key: 'three' } }))],
  ['Cluster.waitFor', all((cluster, name) => cluster.waitFor(`configmap/${name}`, () => true, longWait))],
  [
    'ApiClient.delete, Cluster.waitForDeleted',
    once((cluster, { names }) =>
      Promise.all([
        atOnce(names, (name) => cluster.waitForDeleted(`configmap/${name}`, longWait)),
        inTurn(names, (name) => cluster.api.delete(`configmap/${name}`)),
      ]),
    ),
  ],
  [
    'Cluster.apply, ApiClient.apply',
    once((cluster, { names }) => cluster.apply(names.map((name) => JSON.stringify(configMap(name))).join('\n---\n'))),
  ],
  ['MetricPublisher.publish', each(({ metrics }, name) => metrics.publish({ name, value: '1' }))],
  ['MetricPublisher.withdraw', each(({ metrics }, name) => metrics.withdraw({ name }))],
]);

const fields = scene('fields of an object', 500, [
  [null, (site) => site.start({})],
  ['Cluster.apply', once((cluster, { names }) => cluster.apply(configMap('large', names)))],
  ['Cluster.apply (a change)', once((cluster, { names }) => cluster.apply(configMap('large', names, 'two')))],
  ['ApiClient.patch', once(({ api }, { names }) => api.patch('configmap/large', configMap('large', names, 'three')))],
  ['ApiClient.update', once(({ api }, { names }) => api.update(configMap('large', names, 'four')))],
  ['Cluster.why', once((cluster) => cluster.why('configmap/large'))],
]);

async function eachPod({ api }: Cluster, call: (pod: string) => unknown): Promise<void> {
  await inTurn(await api.list('pods'), ({ metadata }) => call(`pod/${metadata.name}`));
}

const pods = scene('pods', 20, [
  [null, (site) => site.start({ nodes: 10 })],
  [null, once((cluster) => cluster.apply(deployment(0)))],
  [
    'ApiClient.scale (until settled)',
    once((cluster, { size }) => cluster.api.scale('deployment/web', size).then(() => cluster.settled(longWait))),
  ],
  ['Cluster.settled', once((cluster) => cluster.settled(longWait))],
  ['Cluster.why (the Deployment)', once((cluster) => cluster.why('deployment/web'))],
  ['Cluster.podLog', once((cluster) => eachPod(cluster, (pod) => cluster.podLog(pod)))],
  ['ApiClient.evict', once((cluster) => eachPod(cluster, (pod) => cluster.api.evict(pod)))],
]);

function printer(lines: number) {
  const containers = [{ name: 'main', image: 'busybox', command: ['sh', '-c', `seq ${lines}; sleep 9999`] }];
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'printer' }, spec: { containers } } as const;
}

const lines = scene('lines', 2_000, [
  [null, (site) => site.start({ nodes: 1, runtime: 'worker' })],
  [null, once((cluster, { size }) => cluster.apply(printer(size)).then(() => cluster.settled()))],
  ['Cluster.podLog', once((cluster) => cluster.podLog('pod/printer'))],
  ['Cluster.exec', once((cluster, { size }) => cluster.exec('pod/printer', ['seq', String(size)]))],
]);

const service = { namespace: 'default', name: 'own' };

function webhook(name: string) {
  const hook = { name: 'own.example.com', admissionReviewVersions: ['v1'], sideEffects: 'None' };
  const webhooks = [{ ...hook, clientConfig: { service } }];
  return {
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'ValidatingWebhookConfiguration',
    metadata: { name },
    webhooks,
  };
}

function extension(name: string) {
  const group = `${name}.example.com`;
  const spec = { group, version: 'v1', groupPriorityMinimum: 1, versionPriority: 1, service };
  return { apiVersion: 'apiregistration.k8s.io/v1', kind: 'APIService', metadata: { name: `v1.${group}` }, spec };
}

const unused = (): never => {
  throw new Error('no request of this benchmark reaches a webhook or an extension');
};

const entries = scene('entries', 10, [
  [null, (site) => site.start(site.input.mode === 'threads' ? { registry: true } : {})],
  ['Cluster.kubeconfigFor', once((cluster, { names }) => cluster.kubeconfigFor('jane', names)), 'threads'],
  [
    'Cluster.pushImage',
    once((cluster, { names }) => cluster.pushImage('web:v1', { files: configMap('', names).data })),
    'threads',
  ],
  ['Cluster.publish', each((cluster, name) => cluster.publish(name)), 'threads'],
  ['ClusterWebhooks.install', once(({ webhooks }, { names }) => webhooks.install(names.map(webhook))), 'threads'],
  [
    'ClusterExtensions.install',
    once(({ extensions }, { names }) => extensions.install(names.map(extension))),
    'threads',
  ],
  [
    'ClusterWebhooks.handle',
    each(({ webhooks }, name) => webhooks.handle(`https://${name}.test/`, unused)),
    'simulated',
  ],
  [
    'ClusterExtensions.handle',
    each(({ extensions }, name) => extensions.handle(`https://${name}.test`, unused)),
    'simulated',
  ],
]);

export const clusterScenes = [nodes, keys, holders, objects, fields, pods, lines, entries, addedNodes] as const;
