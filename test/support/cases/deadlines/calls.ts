/**
 * Every public call that returns a Promise, and how it must end when the cluster is in trouble. A tidy test fails for a
 * call without a row. `run.ts` runs the rows, and `modes.ts` makes the same calls in each kind of healthy cluster.
 */

import { buildRequest, objectIn } from '../../../../src/cluster/api/build-request.ts';
import { isAbsent, putKey } from '../../../../src/index.ts';
import { mustFindResource } from '../../../../src/kubernetes/client/find-kind.ts';
import { builtInRegistry } from '../../../../src/kubernetes/kinds/registry.ts';
import { builtInInvariants, watchInvariants } from '../../../../src/lab.ts';
import { configMap, fails, type Row, replies, resolves, timeoutMs } from './run.ts';

const listing = buildRequest('list', mustFindResource(builtInRegistry(), 'configmaps'), {}, {});
const stoppedText = /the cluster has been stopped/;

/** The same outcome without a majority and with paused masters. */
function row(unavailable, stopped, slowDisk = resolves(timeoutMs)) {
  return (call: Row['call'], rest: Partial<Row> = {}): Row => ({
    call,
    noMajority: unavailable,
    paused: unavailable,
    slowDisk,
    stopped,
    ...rest,
  });
}

const waitingFor = (what: string): RegExp => new RegExp(`Timed out after \\d+ ms waiting for ${what}`);
const storeStopped = fails('StoreRequestError', 0, stoppedText);
const apiStopped = fails('StatusError', 0, stoppedText);
const refused = fails('ClusterOptionsError', 0, stoppedText);
const lockLost = fails('StoreRequestError', 0, /not held any more/);
const membersStopped = fails('MembershipError', 0, /the cluster is stopping/);

const store = (atMs = timeoutMs) => row(fails('StoreRequestError', atMs, waitingFor('the store to')), storeStopped);
const api = (atMs = timeoutMs) => row(fails('StatusError', atMs, waitingFor('an API server to')), apiStopped);
const wait = (what: string, atMs = timeoutMs, stopped = apiStopped) =>
  row(fails('WaitTimeoutError', atMs, waitingFor(what)), stopped);
const membership = row(fails('MembershipError', 5_000, waitingFor('a majority')), membersStopped, resolves(30_000));
/** Needs neither the store nor an API server. */
const local = row(resolves(), refused, resolves());
/** The same, and a stopped cluster leaves it nothing to do. */
const anyTime = row(resolves(), resolves(), resolves());
const alone = { changesCluster: true };

export const rows: Readonly<Record<string, Row>> = {
  'StoreClient.get': store()(({ cluster }, options) => cluster.store.get('key', options)),
  'StoreClient.range': store()(({ cluster }, options) => cluster.store.range({ start: 'a', end: 'b' }, options)),
  'StoreClient.revision': store()(({ cluster }, options) => cluster.store.revision(options)),
  'StoreClient.request': store()(({ cluster }, options) =>
    cluster.store.request({ type: 'leaseList' }, 'leases', options),
  ),
  'StoreClient.put': store()(({ cluster }, options) => cluster.store.put('key', 'value', options)),
  'StoreClient.update': store()(({ cluster }, options) => cluster.store.update('updated', () => 'value', options)),
  'StoreClient.delete': store()(({ cluster }, options) => cluster.store.delete('key', options)),
  'StoreClient.transaction': store()(({ cluster }, options) =>
    cluster.store.transaction({ compares: [isAbsent('a')], success: [putKey('a', 'b')], failure: [] }, options),
  ),
  'StoreClient.grantLease': store()(({ cluster }, options) => cluster.store.grantLease(60, options)),
  'StoreClient.keepLease': store()(({ cluster, leases }, options) => cluster.store.keepLease(leases[0], options)),
  'StoreClient.revokeLease': store()(({ cluster, leases }, options) => cluster.store.revokeLease(leases[1], options)),
  'MetricPublisher.publish': store(5_000)(({ cluster }) => cluster.metrics.publish({ name: 'load', value: '1' })),
  'MetricPublisher.withdraw': store(5_000)(({ cluster }) => cluster.metrics.withdraw({ name: 'load' })),
  'InvariantWatch.violations': store(5_000)(({ watch }) => watch.violations(), {
    prepare: ({ cluster }) => ({ watch: watchInvariants(cluster, builtInInvariants(cluster)) }),
    stopped: resolves(),
    ...alone,
  }),

  'ApiClient.get': api()(({ cluster }, options) => cluster.api.get('configmap/kept', options)),
  'ApiClient.list': api()(({ cluster }, options) => cluster.api.list('configmaps', options)),
  'ApiClient.create': api()(({ cluster }, options) => cluster.api.create(configMap('created'), options)),
  'ApiClient.update': api()(({ cluster }, options) => cluster.api.update(configMap('updated', { a: 'b' }), options)),
  'ApiClient.patch': api()(({ cluster }, options) =>
    cluster.api.patch('configmap/kept', { data: { a: 'b' } }, options),
  ),
  'ApiClient.delete': api()(({ cluster }, options) => cluster.api.delete('configmap/deleted', options)),
  'ApiClient.scale': api()(({ cluster }, options) => cluster.api.scale('deployment/scaled', 0, options)),
  'ApiClient.evict': api()(({ cluster }, options) => cluster.api.evict('pod/evicted', options), {
    // The outcome is indeterminate, and an eviction must not be retried.
    noMajority: replies(504),
  }),
  'ApiClient.apply': api()(({ cluster }, options) => cluster.api.apply(configMap('applied'), options)),
  'Cluster.apply': api()(({ cluster }, options) => cluster.apply(configMap('applied-too'), options)),
  'ApiClient.request': api()(({ cluster }, options) => cluster.api.request(listing, options)),
  'ApiClient.send': api()(({ cluster }, options) => cluster.api.send(listing, options).then(objectIn)),
  'ApiClient.referenceOf': api()(({ cluster }, options) => cluster.api.referenceOf('widgets/a', options), {
    slowDisk: fails('StatusError', 0, /widgets/),
  }),
  'ApiClient.retryOnConflict': api(30_000)(({ cluster: { api } }) =>
    api.retryOnConflict(() => api.get('configmap/kept')),
  ),
  'Cluster.why': api()(({ cluster }, options) => cluster.why('configmap/kept', options), { noMajority: resolves() }),
  'Cluster.podLog': api()(({ cluster }, options) => cluster.podLog('pod/kept', options), {
    slowDisk: fails('StatusError', 0, /does not have a host/),
  }),
  'Cluster.exec': api()(({ cluster }, options) => cluster.exec('pod/kept', ['true'], options), {
    slowDisk: fails('StatusError', 0, /is not running/),
  }),

  'Cluster.waitFor': wait('configmap/absent to be Ready')(
    ({ cluster }, options) => cluster.waitFor('configmap/absent', 'Ready', options),
    { slowDisk: fails('WaitTimeoutError', timeoutMs, /it does not exist/) },
  ),
  'Cluster.waitForDeleted': wait('configmap/kept to be deleted')(
    ({ cluster }, options) => cluster.waitForDeleted('configmap/kept', options),
    { slowDisk: fails('WaitTimeoutError', timeoutMs, /nobody has requested its deletion/) },
  ),
  'Cluster.settled': wait('the cluster to settle')(({ cluster }, options) => cluster.settled(options), {
    slowDisk: fails('WaitTimeoutError', timeoutMs, /to settle: deployment default\//),
  }),
  'Cluster.leader': wait('the store to elect a leader', 10_000)(({ cluster }) => cluster.leader()),
  'Cluster.waitForNewLeader': wait('a store leader other than', 10_000)(
    ({ cluster, leader }) => cluster.waitForNewLeader(leader),
    { slowDisk: fails('WaitTimeoutError', 10_000, /still leads/) },
  ),
  'Cluster.ready': wait('the cluster to be ready', 30_100)(({ cluster }) => cluster.ready()),
  'Cluster.actors': anyTime(({ cluster }) => cluster.actors()),
  'Cluster.status': anyTime(({ cluster }) => cluster.status()),
  'Cluster.storeStatuses': anyTime(({ cluster }) => cluster.storeStatuses()),

  'Cluster.acquireLock': wait(
    'the lock "a"',
    timeoutMs,
    storeStopped,
  )(({ cluster }, options) => cluster.acquireLock('a', options), { aborted: 'rejects' }),
  'Cluster.tryLock': wait(
    'the lock "b"',
    timeoutMs,
    storeStopped,
  )(({ cluster }, options) => cluster.tryLock('b', options), { aborted: 'rejects' }),
  'Cluster.winElection': wait(
    'the leadership of "c"',
    timeoutMs,
    storeStopped,
  )(({ cluster }, options) => cluster.winElection('c', 'ann', options), { aborted: 'rejects' }),
  'LockHandle.put': store(5_000)(({ locks }) => locks[0].put('key', 'value'), { stopped: lockLost }),
  'LockHandle.update': store(5_000)(({ locks }) => locks[0].update('fenced', () => 'value'), { stopped: lockLost }),
  'LockHandle.transaction': store(5_000)(({ locks }) => locks[0].transaction({ success: [putKey('key', 'value')] }), {
    stopped: lockLost,
  }),
  'LockHandle.release': store(15_000)(({ locks }) => locks[1].release()),

  'Cluster.addMaster': membership(({ cluster }) => cluster.addMaster(), alone),
  'Cluster.promoteMaster': membership(({ cluster }) => cluster.promoteMaster('master-0'), alone),
  'Cluster.removeMaster': membership(({ cluster }) => cluster.removeMaster('master-2'), alone),
  'Cluster.recover': row(
    resolves(5_000),
    membersStopped,
    fails('RecoveryError', 0, /nothing to recover/),
  )(({ cluster }) => cluster.recover(), { paused: fails('RecoveryError', 0, /Start or resume them/), ...alone }),
  'Cluster.addNode': local(({ cluster }) => cluster.addNode(), alone),
  'Cluster.removeNode': row(fails('StatusError', 30_000, waitingFor('the store to record the removal')), apiStopped)(
    ({ cluster }) => cluster.removeNode('node-0'),
    alone,
  ),

  'Cluster.kill': anyTime(({ cluster, member }) => cluster.kill(member.name), { inTurn: true }),
  'Cluster.restart': local(({ cluster, member }) => cluster.restart(member.name), { inTurn: true }),
  'Cluster.pause': anyTime(({ cluster, member }) => cluster.pause(member.name), { inTurn: true }),
  'Cluster.slow': anyTime(({ cluster, member }) => cluster.slow(member.name, { runMs: 10, ofMs: 20 }), {
    inTurn: true,
  }),
  'Cluster.resume': anyTime(({ cluster, member }) => cluster.resume(member.name), { inTurn: true }),
  'Member.kill': anyTime(({ member }) => member.kill(), { inTurn: true }),
  'Member.restart': local(({ member }) => member.restart(), { inTurn: true }),
  'Member.pause': anyTime(({ member }) => member.pause(), { inTurn: true }),
  'Member.slow': anyTime(({ member }) => member.slow({ runMs: 10, ofMs: 20 }), { inTurn: true }),
  'Member.resume': anyTime(({ member }) => member.resume(), { inTurn: true }),
  'Cluster.partition': anyTime(({ cluster, member }) => cluster.partition([member.name]), { inTurn: true }),
  'Cluster.isolate': anyTime(({ cluster, member }) => cluster.isolate(member.name), { inTurn: true }),
  'Cluster.disturb': anyTime(({ cluster, member }) => cluster.disturb({ from: member.name, to: '*', drop: 1 }), {
    inTurn: true,
  }),
  'Cluster.heal': anyTime(({ cluster }) => cluster.heal(), { inTurn: true }),
  'FaultPlans.run': local(
    ({ cluster, member }, options) => cluster.faults.run({ steps: [{ pause: member.name, for: '500ms' }] }, options),
    {
      inTurn: true,
      aborted: 'resolves',
    },
  ),
  'FaultPlans.heal': anyTime(({ cluster }) => cluster.faults.heal(), { inTurn: true }),
  'FaultPlans.ended': row(resolves(), resolves(), resolves(600_000))(({ cluster }) => cluster.faults.ended(), alone),

  'Cluster.spawn': local(({ cluster, module }) => cluster.spawn('other', module), { inTurn: true }),
  'SpawnedActor.ask': row(
    fails('AskFailedError', timeoutMs, waitingFor('a reply to "never"')),
    fails('AskFailedError', 0, /cancelled/),
  )(({ actor }, options) => actor.ask('never', null, options), {
    slowDisk: fails('AskFailedError', timeoutMs, waitingFor('a reply to "never"')),
  }),
  'SpawnedActor.send': row(
    resolves(),
    fails('AskFailedError', 0, /cancelled/),
    resolves(),
  )(({ actor }, options) => actor.send('note', null, options)),
  'CustomActorContext.sleep': row(
    resolves(),
    fails('AskFailedError', 0, /cancelled/),
    resolves(),
  )(({ actor }) => actor.ask('sleep', 500)),
  'SpawnedActor.pause': anyTime(({ actor }) => actor.pause({ forMs: 10 }), { inTurn: true }),
  'SpawnedActor.stop': anyTime(({ actor }) => actor.stop(), { inTurn: true }),

  'Cluster.sleep': anyTime(({ cluster }) => cluster.sleep(500)),
  'Cluster.fork': local(({ cluster }) => cluster.fork().then((fork) => fork.stop()), {
    // The time of the original passes while it is copied, because its fault plan is awaited.
    slowDisk: resolves(100_000),
    stopped: fails('ForkError', 0, /stopped/),
    ...alone,
  }),
  'Cluster.stop': row(resolves(4_000), resolves(), resolves(4_000))(({ cluster }) => cluster.stop(), alone),
};

const webhooks = {
  apiVersion: 'admissionregistration.k8s.io/v1',
  kind: 'ValidatingWebhookConfiguration',
  metadata: { name: 'none' },
};
const extension = {
  apiVersion: 'apiregistration.k8s.io/v1',
  kind: 'APIService',
  metadata: { name: 'v1.example.com' },
  spec: {
    group: 'example.com',
    version: 'v1',
    groupPriorityMinimum: 1,
    versionPriority: 1,
    service: { namespace: 'default', name: 'own' },
  },
};

/** These need sockets or files, so they run on threads. */
export const rowsOnThreads: Readonly<Record<string, Row>> = {
  'Cluster.saveSnapshot': store(5_000)(({ cluster, folder }) => cluster.saveSnapshot(`${folder}/saved.db`), {
    noMajority: resolves(),
    stopped: refused,
  }),
  'Cluster.pushImage': local(({ cluster }) => cluster.pushImage('web:v1', { files: { 'main.mjs': '' } })),
  'Cluster.publish': local(({ cluster }) => cluster.publish('web')),
  'Published.withdraw': anyTime(({ published }) => published.withdraw(), {
    prepare: async ({ cluster }) => ({ published: await cluster.publish('other') }),
  }),
  'Cluster.dashboard': local(({ cluster }) => cluster.dashboard()),
  'Dashboard.close': anyTime(({ dashboard }) => dashboard.close(), {
    prepare: async ({ cluster }) => ({ dashboard: await cluster.dashboard() }),
  }),
  'Cluster.kubeconfigFor': anyTime(({ cluster }) => cluster.kubeconfigFor('jane', [])),
  'Access.kubeconfigFor': anyTime(({ cluster }) => cluster.access.kubeconfigFor('jane', [])),
  'ClusterWebhooks.install': api(30_000)(({ cluster }) => cluster.webhooks.install(webhooks), { stopped: refused }),
  'ClusterExtensions.install': api(30_000)(({ cluster }) => cluster.extensions.install(extension), {
    stopped: refused,
    slowDisk: resolves(30_000),
  }),
};

/** The calls to which the conditions do not apply, by the reason. */
export const exemptions: Readonly<Record<string, RegExp>> = {
  'runs inside a container, and uses only its files and sockets': /^(Container|ContainerFiles|Input)\./,
  'is a function that the user passes, or calls one': /^(DesignOptions\.workload|OwnWorkloadContext\.record|shrink)$/,
  'has the code of the same call of SpawnedActor or Cluster':
    /^(ActorMessages\.ask|ActorRef\.(ask|send|stop)|CustomActorContext\.spawn)$/,
  'starts its own cluster':
    /^(Cluster\.(start|join)|Run\.\w+|ControllerContext\.sleep|compare|exploreCrashes|fuzz|measureFailover|replay|score|stress|sweep)$/,
  'runs in a reconcile; define-controller.test.ts shows how it ends': /^ControllerApi\./,
  'is the `sleep` of an actor': /^ReconcileContext\.sleep$/,
  'works on the files of a stopped cluster': /^recoverDataDirectory$/,
  'needs an etcd in place of the store': /^Cluster\.joinToken$/,
};
