/**
 * Goal: `why` names the cause of each prepared situation in its first or last line, and its times add up. Method: one
 * simulated cluster for each situation. The test asks until the cause has had its effect.
 */
import { afterEach, expect, test } from 'vitest';
import { Cluster, type Why } from '../../../src/index.ts';
import { checkTimes, explained } from '../../support/cases/why-checks.ts';
import { otherSituations, type Situation, situations } from '../../support/cases/why-situations.ts';

let cluster: Cluster | undefined;

afterEach(async () => {
  await cluster?.stop();
  cluster = undefined;
});

async function start(nodes = 2): Promise<Cluster> {
  cluster = await Cluster.start({ masters: 3, nodes, simulated: { seed: 1 } });
  return cluster;
}

test.each<Situation>([...situations, ...otherSituations])('$name', async (situation) => {
  const started = await start();
  await situation.prepare(started);
  const why = await explained(started, situation);
  checkTimes(why);
  expect(why.steps.length).toBeGreaterThan(0);
});

test('a condition that is False in a healthy node is no cause', async () => {
  const started = await start(1);
  const conditions = [{ type: 'GpuLost', status: 'False', reason: 'GpuFound', message: 'the GPU is fine' }];
  const { status } = await started.api.get('node/node-0');
  const own = (status as { readonly conditions: readonly object[] }).conditions;
  await started.api.patch(
    'node/node-0',
    { status: { conditions: [...conditions, ...own] } },
    { subresource: 'status' },
  );
  expect((await started.why('node/node-0')).cause).toBeNull();
});

const manifest = `
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec: { containers: [{ name: main, image: web }] }
`;

/** Returns who did what, without the names that the cluster has chosen. */
function chainOf({ steps }: Why): string[] {
  return steps
    .filter(({ revision }) => revision !== null)
    .map(({ who, what }) => `${who}: ${what.replace(/-[0-9a-f]{8,10}(-\w{5})?\b/g, '-*')}`);
}

test('the chain leads from the edit of the user to the pod, over all API servers', async () => {
  const started = await start();
  for (const node of started.nodes()) await started.api.patch(`node/${node}`, { spec: { unschedulable: true } });
  // Each edit goes to the API server of another master.
  await started.apiOf('master-2').apply(manifest);
  await started.waitFor('deployment/web', ({ status }) => JSON.stringify(status ?? {}).includes('unavailableReplicas'));
  await started.sleep(4_000);
  await started.apiOf('master-1').patch('node/node-1', { spec: { unschedulable: false } });
  await started.waitFor('deployment/web', 'Available');
  const [pod] = await started.api.list('pods');
  const why = await started.why(`pod/${pod?.metadata.name}`);
  expect(why.cause).toBeNull();
  expect(chainOf(why)).toEqual([
    'you: created deployment/web',
    'deployment controller: created replicaset/web-*',
    'replicaset controller: created pod/web-*',
    'you: uncordoned node/node-1',
    'node controller: changed taints of node/node-1',
    'scheduler: chose node-1',
    'kubelet node-1: reported that pod/web-* is ready',
  ]);
  // Each step names the revisions of the steps that led to it.
  const revisions = why.steps.map(({ revision }) => revision);
  const [, replicaSet, created, uncordoned, untainted, chosen] = why.steps.filter(({ revision }) => revision !== null);
  expect(replicaSet?.because).toEqual([revisions[0]]);
  expect(created?.because).toEqual([replicaSet?.revision]);
  expect(chosen?.because).toEqual([created?.revision, uncordoned?.revision, untainted?.revision]);
  expect(untainted?.because).toEqual([uncordoned?.revision]);
  checkTimes(why);
  const noNode = why.spent?.parts.find(({ what }) => what === 'no node');
  expect(noNode?.ms).toBeGreaterThan(4_000);
  expect(noNode?.ms).toBeCloseTo((chosen?.afterMs ?? 0) - (created?.afterMs ?? 0), 3);
});

test("a pod's elapsed time starts at its creation, even if its node is the cause", async () => {
  const started = await start();
  await started.sleep(10_000);
  const createdMs = started.nowMs();
  const situation = situations.find(({ name }) => name === 'a node is dead') as Situation;
  await situation.prepare(started);
  const why = await explained(started, situation);
  checkTimes(why);
  expect(why.spent?.wholeMs).toBeLessThanOrEqual(started.nowMs() - createdMs);
});

test('a write that no API server remembers is not explained', async () => {
  const started = await start();
  await started.apply(manifest);
  await started.waitFor('deployment/web', 'Available');
  for (const master of started.masters()) await started.restart(`${master}/apiserver`);
  await started.ready();
  const [pod] = await started.api.list('pods');
  const { steps, text } = await started.why(`pod/${pod?.metadata.name}`);
  expect(steps[0]).toMatchObject({ who: null, because: [] });
  expect(text).toContain('before the retained history begins');
});

test('creations without a record are listed after the writes that precede them', async () => {
  const started = await start();
  await started.apply(manifest);
  await started.waitFor('deployment/web', 'Available');
  for (const master of started.masters()) {
    await started.restart(`${master}/apiserver`);
    await started.ready();
    const { steps } = await started.why('deployment/web');
    const revisions = steps.flatMap(({ revision }) => revision ?? []);
    expect(revisions).toEqual(revisions.toSorted((left, right) => left - right));
  }
});

test('an API server that does not answer is named, because its writes are missing', async () => {
  const started = await start();
  await started.apply(manifest);
  await started.waitFor('deployment/web', 'Available');
  await started.kill('master-2/apiserver');
  const { text } = await started.why('deployment/web');
  expect(text).toContain('master-2/apiserver is not responding');
});

test('an unknown object is an error, and a wrong argument says what was expected', async () => {
  const started = await start();
  await expect(started.why('pod/nothing')).rejects.toThrow('pods "nothing" not found');
  await expect(started.why('pod')).rejects.toThrow('expected a reference such as deployment/web, not "pod"');
  await expect(started.why(5 as unknown as string)).rejects.toThrow('why: reference must be a reference');
});

test('only the last steps are shown on request', async () => {
  const started = await start();
  await started.apply(manifest);
  await started.waitFor('deployment/web', 'Available');
  await started.sleep(10_000);
  await started.api.scale('deployment/web', 2);
  const { steps } = await started.why('deployment/web', { sinceMs: 5_000 });
  expect(steps[0]).toMatchObject({ who: 'you', what: 'changed replicas from 1 to 2 of deployment/web' });
  expect(steps[0]?.afterMs).toBeGreaterThan(10_000);
});
