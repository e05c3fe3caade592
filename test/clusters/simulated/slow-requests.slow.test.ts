/**
 * Goal: components and the library wait for a slow request as long as the clients of Kubernetes do, and still leave a
 * silent API server soon. Method: webhooks that never answer and whose failure is ignored delay requests by their timeout.
 */
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { Cluster, type ClusterOptions } from '../../../src/index.ts';
import { ApiModel } from '../../../src/lab/checks/core/api-model.ts';
import { ModelCheck } from '../../../src/lab/checks/model-check.ts';
import { RunRecorder } from '../../../src/lab/recorder/run-recorder.ts';

const labels = { app: 'web' };
const spec = { containers: [{ name: 'web', image: 'web' }] };
const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web', labels }, spec };
const deployment = {
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'web' },
  spec: { replicas: 2, selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
};

async function start(options: ClusterOptions) {
  const cluster = await Cluster.start({ simulated: { seed: 1 }, masters: 1, nodes: 1, ...options });
  onTestFinished(() => cluster.stop());
  return cluster;
}

/** Delays requests by one webhook after another. Returns the requests that the first one has seen. */
async function delay(cluster: Cluster, operation: string, resource: string, seconds: readonly number[]) {
  const seen: unknown[] = [];
  const webhooks = seconds.map((timeoutSeconds, index) => {
    const url = `https://slow.example.com/${index}`;
    cluster.webhooks.handle(url, ({ request }) => {
      if (index === 0) seen.push(request);
      return null;
    });
    return {
      name: `slow-${index}.example.com`,
      clientConfig: { url },
      rules: [{ operations: [operation], apiGroups: ['*'], apiVersions: ['*'], resources: [resource] }],
      timeoutSeconds,
      failurePolicy: 'Ignore',
      sideEffects: 'None',
      admissionReviewVersions: ['v1'],
    };
  });
  const type = { apiVersion: 'admissionregistration.k8s.io/v1', kind: 'MutatingWebhookConfiguration' };
  await cluster.api.create({ ...type, metadata: { name: 'slow' }, webhooks });
  await cluster.sleep(100);
  return seen;
}

async function until(cluster: Cluster, isMet: () => boolean | Promise<boolean>, withinMs: number) {
  const endMs = cluster.nowMs() + withinMs;
  while (!(await isMet()) && cluster.nowMs() < endMs) await cluster.sleep(250);
  expect(await isMet()).toBe(true);
}

const hasPods = (cluster: Cluster, count: number) => async () => (await cluster.api.list('pods')).length === count;

describe.each(['fast', 'kubernetes'] as const)('with the profile %s', (profile) => {
  test.each([
    ['CREATE', 'pods', [30]],
    ['CREATE', 'pods', [11, 11, 11]],
    ['CREATE', 'replicasets', [12]],
    ['CREATE', 'pods/binding', [30]],
    ['UPDATE', 'pods/status', [12]],
    ['UPDATE', 'deployments/status', [12]],
  ])('a Deployment becomes available if %s %s takes %j s', async (operation, resource, seconds) => {
    const cluster = await start({ profile });
    const seen = await delay(cluster, operation, resource, seconds);
    await cluster.api.create(deployment);
    await cluster.waitFor('deployment/web', 'Available', { timeoutMs: 90_000 });
    expect(seen).not.toEqual([]);
    if (operation === 'CREATE') expect(seen).toHaveLength(resource === 'replicasets' ? 1 : 2);
  });

  test('the garbage collector and the kubelet remove pods if each deletion takes 12 s', async () => {
    const cluster = await start({ profile });
    await cluster.api.create(deployment);
    await cluster.waitFor('deployment/web', 'Available');
    await delay(cluster, 'DELETE', 'pods', [12]);
    await cluster.api.delete('deployment/web');
    await until(cluster, hasPods(cluster, 0), 90_000);
  });

  test('a node stays ready if each renewal of its Lease takes 2 s', async () => {
    const cluster = await start({ profile });
    await delay(cluster, 'UPDATE', 'leases', [2]);
    await cluster.sleep(60_000);
    const events = await cluster.api.list('events');
    expect(events.filter(({ reason }) => reason === 'NodeNotReady')).toEqual([]);
  });
});

test('the library sends a creation that takes 20 s once', async () => {
  const cluster = await start({ masters: 3 });
  const seen = await delay(cluster, 'CREATE', 'pods', [20]);
  await expect(cluster.api.create(pod)).resolves.toMatchObject({ metadata: { name: 'web' } });
  expect(seen).toHaveLength(1);
});

test('a controller does not wait for the time limit of a write that is lost in a paused replica', async () => {
  const cluster = await start({ masters: 3, timing: { writeTimeoutMs: 30_000 } });
  const seen = await delay(cluster, 'CREATE', 'pods', [1]);
  const { controllers } = (await cluster.status()).leaders;
  await cluster.api.create({ ...deployment, spec: { ...deployment.spec, replicas: 1 } });
  await until(cluster, () => seen.length === 1, 500);
  await cluster.pause(`${controllers}/store`);
  await until(cluster, () => seen.length === 2, 6_000);
});

test('the library gives up a slow request at its own timeout, and so does the server', async () => {
  const cluster = await start({});
  await delay(cluster, 'CREATE', 'pods', [20]);
  const sinceMs = cluster.nowMs();
  await expect(cluster.api.create(pod, { timeoutMs: 15_000 })).rejects.toMatchObject({ status: { code: 504 } });
  expect((cluster.nowMs() - sinceMs) / 1_000).toBeCloseTo(15, 0);
  await cluster.sleep(10_000);
  expect(await cluster.api.list('pods')).toEqual([]);
});

test.each([
  ['kill', '/apiserver'],
  ['pause', '/apiserver'],
  ['pause', ''],
  ['isolate', ''],
] as const)(
  'a controller retries a slow creation elsewhere within 6 s after the fault %s of its master%s',
  async (fault, part) => {
    const cluster = await start({ masters: 3 });
    const seen = await delay(cluster, 'CREATE', 'pods', [20]);
    await cluster.api.create({ ...deployment, spec: { ...deployment.spec, replicas: 1 } });
    await cluster.sleep(8_000);
    expect(seen).toHaveLength(1);
    await cluster[fault](`${(await cluster.status()).leaders.controllers}${part}`);
    await until(cluster, () => seen.length === 2, 6_000);
    await until(cluster, hasPods(cluster, 1), 30_000);
  },
);

test('the checks of the lab follow a slow deletion to its final response', async () => {
  const cluster = await start({ nodes: 0 });
  const claim = { note: vi.fn(), skip: vi.fn() };
  const check = new ModelCheck(
    cluster.inspection.universe,
    { agreement: claim, deletions: claim, changes: claim },
    { audits: true, confirmsReads: true },
  );
  const judged = vi.spyOn(ApiModel.prototype, 'replyProblem');
  onTestFinished(() => judged.mockRestore());
  await cluster.api.create(deployment);
  await until(cluster, hasPods(cluster, 2), 5_000);
  await delay(cluster, 'DELETE', 'pods', [12]);
  await cluster.api.patch('deployment/web', { spec: { replicas: 1 } });
  await until(cluster, hasPods(cluster, 1), 20_000);
  expect([claim.note.mock.calls, check.failure]).toEqual([[], null]);
  expect(judged.mock.calls.flatMap(([{ verb }, { status }]) => (verb === 'delete' ? [status] : []))).toEqual([200]);
});

test('a run diagram draws a slow request until its final response', async () => {
  const cluster = await start({ masters: 3, nodes: 0 });
  await delay(cluster, 'CREATE', 'pods', [20]);
  const recorder = new RunRecorder(cluster.inspection);
  await cluster.api.create(pod);
  recorder.close();
  const drawn = recorder.recording().clients.flatMap(({ operations }) => operations);
  expect(drawn.filter(({ text }) => text.startsWith('create'))).toMatchObject([
    { text: expect.stringMatching(/: 201$/), untilMs: expect.closeTo(20_000, -3) },
  ]);
});
