/** examples/devices.yaml, without changes, in whole simulated clusters whose masters die. */

import { expect, test } from 'vitest';
import { repositoryText } from '../../../scripts/repository-text.ts';
import { Cluster } from '../../../src/index.ts';
import { deviceKey } from '../../../src/kubernetes/kinds/devices/device-key.ts';
import type { Pod } from '../../../src/kubernetes/kinds/pod/types.ts';
import type { ResourceClaim } from '../../../src/kubernetes/kinds/resourceclaim/types.ts';
import type { ResourceQuota } from '../../../src/kubernetes/kinds/resourcequota/types.ts';

const example = repositoryText('examples/devices.yaml');

async function podsOf(cluster: Cluster, phase: string): Promise<readonly Pod[]> {
  const pods = (await cluster.api.list('pods')) as unknown as Pod[];
  return pods.filter(({ metadata, status }) => metadata.deletionTimestamp === undefined && status?.phase === phase);
}

/** Which device each claim has, and for how many pods. */
async function devicesOf(cluster: Cluster): Promise<readonly string[]> {
  const claims = (await cluster.api.list('resourceclaims')) as unknown as ResourceClaim[];
  const allocated = claims.filter(({ status }) => status?.allocation !== undefined);
  return allocated
    .map(
      ({ status }) => `${status?.allocation?.devices?.results?.map(deviceKey).join()} ${status?.reservedFor?.length}`,
    )
    .sort();
}

/** Pods that run where their devices are not: pools have the names of their nodes. */
async function strayPodsOf(cluster: Cluster): Promise<readonly string[]> {
  const claims = (await cluster.api.list('resourceclaims')) as unknown as ResourceClaim[];
  const poolOf = new Map(
    claims.flatMap(({ status }) =>
      (status?.reservedFor ?? []).map(({ uid }) => [uid, status?.allocation?.devices?.results?.[0]?.pool]),
    ),
  );
  const pods = (await cluster.api.list('pods')) as unknown as Pod[];
  return pods
    .filter(({ metadata, spec }) => spec.nodeName !== undefined && poolOf.has(metadata.uid ?? ''))
    .filter(({ metadata, spec }) => poolOf.get(metadata.uid ?? '') !== spec.nodeName)
    .map(({ metadata }) => metadata.name ?? '');
}

async function until(cluster: Cluster, condition: () => Promise<boolean>): Promise<void> {
  const endMs = cluster.nowMs() + 120_000;
  while (!(await condition())) {
    if (cluster.nowMs() > endMs) throw new Error('not reached within two minutes');
    await cluster.sleep(100);
  }
}

test.each([1, 2])('seed %i: available devices are allocated to pods despite master failures', async (seed) => {
  await using cluster = await Cluster.start({ simulated: { seed }, masters: 3, nodes: 2 });
  const both = ['gpu.example.com/node-0/gpu-1 1', 'gpu.example.com/node-1/gpu-0 1'];
  const isShared = async (): Promise<boolean> => (await podsOf(cluster, 'Running')).length === 2;
  const hard = { 'gpu.deviceclass.resource.k8s.io/devices': '9' };
  await cluster.apply({ apiVersion: 'v1', kind: 'ResourceQuota', metadata: { name: 'gpus' }, spec: { hard } });
  await cluster.apply(example);
  await until(cluster, isShared);
  await until(cluster, async () => (await podsOf(cluster, 'Pending')).length === 1);
  expect(await devicesOf(cluster)).toEqual(both);
  const countsAll = async (): Promise<boolean> => {
    const { status } = (await cluster.api.get('resourcequota/gpus')) as unknown as ResourceQuota;
    return Object.values(status?.used ?? {}).join() === '3';
  };
  await until(cluster, countsAll);
  const [waiting] = await podsOf(cluster, 'Pending');
  const message = waiting?.status?.conditions?.find(({ type }) => type === 'PodScheduled')?.message;
  expect(message).toContain('0/2 nodes are available: 2 cannot allocate all claims.');
  const [first] = await podsOf(cluster, 'Running');
  await (await cluster.leader()).kill();
  await cluster.api.delete(`pod/${first?.metadata.name}`);
  const isGone = async (): Promise<boolean> =>
    (await podsOf(cluster, 'Running')).every(({ metadata }) => metadata.name !== first?.metadata.name);
  await until(cluster, async () => (await isGone()) && (await isShared()));
  expect(await devicesOf(cluster)).toEqual(both);
  await cluster.api.delete('deployment/train');
  await until(cluster, async () => (await cluster.api.list('resourceclaims')).length === 0);
});

const many = example.replace('replicas: 3', 'replicas: 6').replace('>= 0', '>= -1');
/** The same devices, asked for by name and number. */
const byNumber = many
  .replace('spec:\n  selectors:', 'spec:\n  extendedResourceName: example.com/gpu\n  selectors:')
  .replace(/ +resourceClaims: .*\n/, '')
  .replace('claims: [{ name: gpu }]', 'limits: { example.com/gpu: 1 }');

test.each([
  [5, 'claims', many],
  [6, 'claims', many],
  [8, 'resources', byNumber],
])('seed %i: no device is allocated twice for %s during scheduler failovers', async (seed, _name, manifest) => {
  await using cluster = await Cluster.start({ simulated: { seed }, masters: 3, nodes: 2 });
  await cluster.apply(manifest);
  const lookFor = async (ms: number): Promise<void> => {
    for (const endMs = cluster.nowMs() + ms; cluster.nowMs() < endMs;) {
      const given = (await devicesOf(cluster)).map((line) => line.replace(/ .*/, ''));
      expect(new Set(given).size, given.join()).toBe(given.length);
      expect(await strayPodsOf(cluster)).toEqual([]);
      await cluster.sleep(20);
    }
  };
  await until(cluster, async () => (await podsOf(cluster, 'Running')).length === 4);
  for (const master of ['master-0', 'master-1', 'master-2']) {
    for (const { metadata } of await podsOf(cluster, 'Running')) await cluster.api.delete(`pod/${metadata.name}`);
    await lookFor(100);
    await cluster.member(master).kill();
    await lookFor(3_000);
    await cluster.member(master).restart();
    await until(cluster, async () => (await podsOf(cluster, 'Running')).length === 4);
  }
});

test('seed 7: devices back an extended resource that pods request', async () => {
  await using cluster = await Cluster.start({ simulated: { seed: 7 }, masters: 3, nodes: 2 });
  const slices = example.split('---').slice(0, 2).join('---');
  const spec = { selectors: [{ cel: { expression: 'true' } }], extendedResourceName: 'example.com/gpu' };
  const resources = { limits: { 'example.com/gpu': '1' } };
  const metadata = { labels: { app: 'train' } };
  const template = { metadata, spec: { containers: [{ name: 'main', image: 'train:1', resources }] } };
  const deployment = { replicas: 5, selector: { matchLabels: metadata.labels }, template };
  await cluster.apply({ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'train' }, spec: deployment });
  await until(cluster, async () => (await podsOf(cluster, 'Pending')).length === 5);
  // Only now somebody says what serves it.
  await cluster.apply(slices);
  await cluster.apply({ apiVersion: 'resource.k8s.io/v1', kind: 'DeviceClass', metadata: { name: 'gpu' }, spec });
  await until(cluster, async () => (await podsOf(cluster, 'Running')).length === 4);
  const all = ['node-0/gpu-0', 'node-0/gpu-1', 'node-1/gpu-0', 'node-1/gpu-1'].map(
    (name) => `gpu.example.com/${name} 1`,
  );
  expect(await devicesOf(cluster)).toEqual(all);
  for (const {
    metadata: { name },
    status,
  } of await podsOf(cluster, 'Running')) {
    const requestMappings = [
      { containerName: 'main', resourceName: 'example.com/gpu', requestName: 'container-0-request-0' },
    ];
    expect(status).toMatchObject({ extendedResourceClaimStatus: { requestMappings } });
    await cluster.api.delete(`pod/${name}`);
  }
  await until(cluster, async () => (await podsOf(cluster, 'Running')).length === 4);
  await cluster.api.delete('deployment/train');
  await until(cluster, async () => (await cluster.api.list('resourceclaims')).length === 0);
});
