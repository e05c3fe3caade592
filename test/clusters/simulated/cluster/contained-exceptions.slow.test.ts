/**
 * An exception for one object stops no controller, scheduler or kubelet. Method: a function of the component throws for
 * the object `bad` until the test ends that.
 */
import { afterAll, afterEach, expect, test, vi } from 'vitest';
import { simulatedRoles } from '../../../../actors/entries/simulation.ts';
import { deploymentController } from '../../../../src/control-plane/controllers/deployment/controller.ts';
import { volumeBinderController } from '../../../../src/control-plane/controllers/volumebinder/controller.ts';
import { SchedulingCycle } from '../../../../src/control-plane/scheduler/cycle.ts';
import { defaultBinder } from '../../../../src/control-plane/scheduler/plugins/default-binder/default-binder.ts';
import { SchedulingQueue } from '../../../../src/control-plane/scheduler/queue.ts';
import { Snapshot } from '../../../../src/control-plane/scheduler/snapshot.ts';
import { Cluster } from '../../../../src/index.ts';
import { stress } from '../../../../src/lab.ts';
import { ActivePods } from '../../../../src/node/kubelet/admission/active-pods.ts';
import { PodWorker } from '../../../../src/node/kubelet/pod/pod-worker.ts';
import { replaceSimulatedRoles } from '../../../../src/platform/cluster/load-simulated-roles.ts';
import type { Tree } from '../../../external/differential/request.ts';

// The tests change the sources of actors, which simulated clusters otherwise take from their bundle.
afterAll(replaceSimulatedRoles(simulatedRoles));
afterEach(() => vi.restoreAllMocks());

interface Sabotage {
  isOn: boolean;
  throws: number;
}

/** The object and the name of a function, and how to find the Kubernetes object in a call of it. */
type Site = readonly [holder: Tree, name: string, objectOf: (self: Tree, ...args: Tree[]) => Tree];

function sabotage([holder, name, objectOf]: Site): Sabotage {
  const state = { isOn: true, throws: 0 };
  const original = holder[name];
  vi.spyOn(holder, name).mockImplementation(function (this: Tree, ...args: Tree[]) {
    if (state.isOn && objectOf(this, ...args)?.metadata.name === 'bad') {
      state.throws += 1;
      throw new RangeError('planted');
    }
    return original.apply(this, args);
  });
  return state;
}

const podSpec = { terminationGracePeriodSeconds: 1, containers: [{ name: 'main', image: 'web' }] };

function objectOf(kind: string, name: string): Tree {
  if (kind === 'pod') return { apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec: podSpec };
  const labels = { app: name };
  const spec = { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: podSpec } };
  return { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name }, spec };
}

function isReady({ status }: Tree): boolean {
  return status?.readyReplicas === 1 || status?.containerStatuses?.[0].ready === true;
}

const start = () => Cluster.start({ masters: 1, nodes: 1, simulated: { seed: 1 } });
const reconciling: Site = [deploymentController, 'reconcile', (_self, { deployment }) => deployment];
const scheduling: Site = [SchedulingCycle.prototype, 'run', (_self, { pod }) => pod];
const syncing: Site = [PodWorker.prototype, 'advance', ({ pod }) => pod];

test.each<[string, string, string, Site]>([
  ['deployment-controller', 'reconciles', 'deployment', reconciling],
  [
    'deployment-controller',
    'observes',
    'deployment',
    [deploymentController, 'observe', (_self, key, { deployments }) => deployments.get(key)],
  ],
  [
    'deployment-controller',
    'maps to keys',
    'deployment',
    [deploymentController, 'keys', (_self, { object }) => object],
  ],
  ['scheduler', 'queues', 'pod', [SchedulingQueue.prototype, 'set', (_self, { pod }) => pod]],
  ['scheduler', 'looks for a node for', 'pod', scheduling],
  ['scheduler', 'assumes', 'pod', [Snapshot.prototype, 'assume', (_self, { pod }) => pod]],
  ['scheduler', 'binds', 'pod', [defaultBinder, 'bind', (_self, { pod }) => pod]],
  ['kubelet', 'admits', 'pod', [ActivePods.prototype, 'without', (_self, { worker }) => worker.pod]],
  ['kubelet', 'syncs', 'pod', syncing],
])(
  'if the %s throws when it %s one %s, it reports the error, retries with backoff, and serves the others',
  async (component, _when, kind, site) => {
    const planted = sabotage(site);
    await using cluster = await start();
    const crashes: unknown[] = [];
    cluster.inspection.events$.subscribe((event) => event.type === 'actorFailed' && crashes.push(event));
    await cluster.api.create(objectOf(kind, 'bad'));
    await cluster.api.create(objectOf(kind, 'good'));
    await cluster.waitFor(`${kind}/good`, isReady);
    await cluster.sleep(10_000);
    const early = planted.throws;
    await cluster.sleep(20_000);
    expect(planted.throws - early).toBeGreaterThan(0);
    expect(planted.throws - early).toBeLessThan(early);
    const message = expect.stringContaining(`the ${component} threw RangeError: planted`);
    const involvedObject = expect.objectContaining({ name: 'bad', kind: objectOf(kind, 'bad').kind });
    expect(await cluster.api.list('events')).toContainEqual(
      expect.objectContaining({ type: 'Warning', reason: 'InternalError', message, involvedObject }),
    );
    expect((await cluster.why(`${kind}/bad`)).cause).toEqual(message);
    expect(isReady(await cluster.api.get(`${kind}/bad`))).toBe(false);
    planted.isOn = false;
    await cluster.waitFor(`${kind}/bad`, isReady, { timeoutMs: 60_000 });
    expect((await cluster.why(`${kind}/bad`)).cause).toBeNull();
    expect(crashes).toEqual([]);
  },
);

test('an object that cannot be indexed is reported, and indexed again later', async () => {
  const planted = sabotage([deploymentController.watches.deployments.indexes, 'namespace', (_self, object) => object]);
  await using cluster = await start();
  await cluster.apply([objectOf('deployment', 'bad'), objectOf('deployment', 'good')]);
  await cluster.waitFor('deployment/good', isReady);
  await cluster.sleep(5_000);
  expect((await cluster.why('deployment/bad')).cause).toContain('threw RangeError: planted');
  planted.isOn = false;
  const index = vi.mocked(deploymentController.watches.deployments.indexes['namespace'] as () => string[]);
  index.mockClear();
  await cluster.sleep(10_000);
  expect(index).toHaveBeenCalledWith(expect.objectContaining({ metadata: expect.objectContaining({ name: 'bad' }) }));
});

test('if one object makes the changes of others throw, their keys are still reconciled', async () => {
  await using cluster = await start();
  await cluster.api.create(objectOf('deployment', 'bad'));
  sabotage([
    deploymentController,
    'keys',
    (_self, { cache }, { deployments }) => (cache === 'deployments' ? null : deployments.get('default/bad')),
  ]);
  await cluster.api.create(objectOf('deployment', 'good'));
  await cluster.waitFor('deployment/good', isReady);
});

test('the event goes to the object of a key that names its cache', async () => {
  sabotage([volumeBinderController, 'reconcile', (_self, { claim }) => claim]);
  await using cluster = await start();
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  await cluster.api.create({ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'bad' }, spec });
  await cluster.sleep(2_000);
  expect((await cluster.why('pvc/bad')).cause).toContain('the persistentvolume-binder threw');
});

test('a kubelet forgets a pod that always throws once it is deleted by force', async () => {
  await using cluster = await start();
  await cluster.api.create(objectOf('pod', 'bad'));
  await cluster.waitFor('pod/bad', isReady);
  const planted = sabotage(syncing);
  await cluster.api.delete('pod/bad', { body: { gracePeriodSeconds: 0 } });
  await cluster.sleep(1_000);
  const { throws } = planted;
  await cluster.sleep(10_000);
  expect(throws).toBeGreaterThan(0);
  expect(planted.throws).toBe(throws);
});

test.each<[string, string, Site]>([
  ['a controller', 'deployment', reconciling],
  ['the scheduler', 'pod', scheduling],
  ['a kubelet', 'pod', syncing],
])('the lab reports an exception of %s as a bug', async (_component, kind, site) => {
  sabotage(site);
  await using cluster = await start();
  const run = ({ cluster: { api } }: { cluster: Cluster }) => api.create(objectOf(kind, 'bad'));
  const { findings } = await stress(cluster, { workloads: [{ run, rate: 0.01 }], seconds: 1 });
  const finding = findings.find(({ claim }) => claim === 'nothing crashes by itself');
  expect(finding?.outcome).toBe('violated');
  expect(finding?.details[0]).toContain('RangeError: planted');
});
