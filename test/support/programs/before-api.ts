/**
 * A program for version 0.1.0, when `cluster.api` had no types of its own. It uses most options of a cluster, its API,
 * external clients and faults. Do not change it: it must continue to compile and work.
 */
import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  type Access,
  type ApiClient,
  type ApiEvent,
  type Applied,
  Cluster,
  type ClusterEvent,
  type ClusterOptions,
  ClusterOptionsError,
  type ClusterStatus,
  type KubeConfigOptions,
  type LogEntry,
  type MachineProfile,
  Member,
  MembershipError,
  type PushedImage,
  type Reference,
  StatusError,
  timingProfiles,
  type WaitCondition,
  WaitTimeoutError,
} from 'threemaster';

/** How the type of objects was named then. */
type Found = Awaited<ReturnType<ApiClient['get']>>;
type Made = Awaited<ReturnType<Cluster['api']['create']>>;

const folder = mkdtempSync(join(tmpdir(), 'before-'));
const entries: LogEntry[] = [];
const machine: MachineProfile = { capacity: { cpu: '8' }, labels: { disk: 'ssd' }, zone: 'a' };
const options: ClusterOptions = {
  masters: 3,
  nodes: 1,
  threadsPerMaster: 2,
  nodesPerThread: 1,
  machines: [machine],
  name: 'before',
  profile: 'fast',
  dataDirectory: join(folder, 'data'),
  adminToken: 'token-of-before',
  seed: 7,
  store: {},
  controllers: ['*', '-job-controller'],
  scheduler: { profiles: [{}] },
  nodeGroups: [{ name: 'spot', min: 0, max: 1 }],
  runtime: 'simulated',
  images: { hello: 'data:text/javascript,' },
  registry: true,
  log: (entry) => entries.push(entry),
  progress: () => {},
};
const manifest = `apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 1
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: web}]}
`;

await assert.rejects(Cluster.start({ masters: 8 }), ClusterOptionsError);
const cluster = await Cluster.start(options);
const happened: ClusterEvent[] = [];
cluster.events$.subscribe((event) => happened.push(event));
try {
  assert.deepEqual([cluster.name, cluster.masters().length, cluster.nodes()], ['before', 3, ['node-0']]);
  assert.equal(timingProfiles.fast === timingProfiles.kubernetes, false);

  const applied: Applied[] = await cluster.apply(manifest);
  assert.deepEqual(
    applied.map(({ change, object }) => [change, object.kind, object.metadata.name]),
    [['created', 'Deployment', 'web']],
  );
  const isScaled: WaitCondition = (object) =>
    (object as { status?: { readyReplicas?: number } }).status?.readyReplicas === 2;
  const available = await cluster.waitFor('deployment/web', 'Available');
  assert.equal(available.metadata.name, 'web');
  const place: Reference = { namespace: 'default' };
  await cluster.api.scale('deployment/web', 2, place);
  await cluster.waitFor('deploy/web', isScaled, { ...place, timeoutMs: 30_000 });
  await assert.rejects(
    cluster.waitFor('deploy/web', () => false, { timeoutMs: 50 }),
    WaitTimeoutError,
  );

  const pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'one' },
    spec: { containers: [{ name: 'a', image: 'a' }] },
  };
  let current: Made = await cluster.api.create(pod);
  current = await cluster.api.get('pod/one');
  current = await cluster.api.patch('pod/one', { metadata: { labels: { tier: 'old' } } }, { type: 'merge' });
  const labelled: Found[] = await cluster.api.list('pods', { namespace: 'default', selector: 'tier=old' });
  assert.deepEqual(
    labelled.map(({ metadata }) => metadata.uid),
    [current.metadata.uid],
  );
  const { nodeName } = (await cluster.waitFor('pod/one', 'Ready')).spec as { nodeName: string };
  assert.equal(nodeName, 'node-0');
  const seen: ApiEvent = await new Promise((resolve) => {
    const watching = cluster.api.watch('pods', { name: 'one' }).subscribe((event) => {
      resolve(event);
      queueMicrotask(() => watching.unsubscribe());
    });
  });
  assert.equal(seen.type, 'ADDED');
  await cluster.api.evict('one', { uid: current.metadata.uid ?? '' });
  await assert.rejects(cluster.api.get('configmap/none'), (error: unknown) => {
    return error instanceof StatusError && error.status.reason === 'NotFound';
  });
  await cluster.api.delete('deployment/web', { body: { propagationPolicy: 'Background' } });
  assert.equal((await cluster.api.referenceOf('deploy/web')).apiVersion, 'apps/v1');

  const access: Access = cluster.access;
  assert.equal(access.token, 'token-of-before');
  assert.equal(cluster.kubeconfigPath, access.kubeconfigPath);
  assert.match(readFileSync(cluster.kubeconfigPath, 'utf8'), /token-of-before/);
  assert.match(await cluster.kubeconfigFor('jane', ['dev']), /client-certificate-data/);
  const forClients: KubeConfigOptions = cluster.kubeConfig();
  assert.equal(forClients.currentContext, 'threemaster-before');
  const pushed: PushedImage = await cluster.pushImage('shop:v1', {
    files: { 'main.mjs': '' },
    entrypoint: ['/main.mjs'],
  });
  assert.match(pushed.imageId, /sha256:/);

  const leader: Member = await cluster.leader();
  await leader.kill();
  assert.notEqual((await cluster.leader()).name, leader.name);
  await leader.restart();
  await cluster.ready();
  await cluster.member('node-0/kubelet').pause({ forMs: 10 });
  await cluster.pause('node-0');
  await cluster.resume('node-0');
  await cluster.partition(['master-0'], ['master-1', 'master-2']);
  await cluster.heal();
  await cluster.ready();
  const status: ClusterStatus = await cluster.status();
  assert.deepEqual([status.ready, status.missing], [true, null]);
  await assert.rejects(
    cluster.removeMaster('master-9'),
    (error) => error instanceof ClusterOptionsError || error instanceof MembershipError,
  );
  assert.ok(happened.some(({ type }) => type === 'killed'));
  assert.ok(entries.length > 0);
} finally {
  await cluster.stop();
}
assert.ok(existsSync(join(folder, 'data')));
const { masters, ...others } = options;
const again = await Cluster.start(others);
assert.equal(again.masters().length, masters);
await again[Symbol.asyncDispose]();
rmSync(folder, { recursive: true });
