/** The timings and addresses of clusters with many nodes. */
import { expect, test } from 'vitest';
import { isInDefaultPodNetwork, podNetworksOf } from '../../src/base/pod-network.ts';
import { checkOptions } from '../../src/cluster/options/check-options.ts';
import { nodesMax } from '../../src/cluster/options/core/table.ts';
import { kubeletLimitsOf } from '../../src/cluster/options/large-clusters.ts';
import { missingNodes } from '../../src/cluster/reports/node-readiness.ts';
import { NodeMemory } from '../../src/control-plane/controllers/nodelifecycle/memory.ts';
import { allocateRange } from '../../src/control-plane/controllers/nodelifecycle/pod-range.ts';

test.each([
  [{ nodes: 100 }, 1, 4],
  [{ nodes: 1_000 }, 10, 40],
  [{ nodes: 5_000 }, 50, 200],
  [{ nodes: 1_000, timing: { nodeGraceMs: 9_000 } }, 2, 9],
  [{ nodes: 1_000, profile: 'kubernetes' }, 10, 50],
  [{ nodes: 5_000, profile: 'kubernetes' }, 50, 250],
  [{ nodes: 5_000, profile: 'kubernetes', timing: { nodeGraceMs: 50_000 } }, 10, 50],
])('%j has a heartbeat every %i s, and %i s of grace', (options, heartbeat, grace) => {
  const { profile, timing } = checkOptions(options);
  expect([kubeletLimitsOf(profile, timing).leaseRenewMs, timing.nodeGraceMs]).toEqual([
    heartbeat * 1_000,
    grace * 1_000,
  ]);
});

test('each node up to the limit gets its own range in one reconcile, and ranges of deleted nodes are used again', () => {
  const memory = new NodeMemory();
  const present = new Map();
  let looks = 0;
  const count = () => {
    looks += 1;
    return 0;
  };
  const join = (name: string) => {
    present.set(name, { metadata: { name } });
    return allocateRange(present.get(name), { get: (key) => present.get(key), count }, memory);
  };
  const ranges = Array.from({ length: nodesMax }, (_, index) => join(`node-${index}`));
  expect(new Set(ranges.filter((range) => isInDefaultPodNetwork(range.split('/')[0]))).size).toBe(nodesMax);
  expect(looks).toBe(nodesMax);
  while (join(`node-${present.size}`) !== null);
  present.delete('node-7');
  expect(join('last')).toBe('10.244.7.0/24');
});

test('the networks of pods begin with those of earlier releases, and avoid those of nodes and Services', () => {
  for (let second = 64; second < 192; second += 1) {
    const all = podNetworksOf(`127.${second}`).map((network) => Number(network.slice(4)));
    expect(all.slice(0, 4)).toEqual([second, second + 1, second + 2, second + 3]);
    expect(new Set(all.filter((each) => each >= 64 && each < 196)).size).toBe(20);
  }
});

test('a start that waits for many nodes names their number and a cause', () => {
  const names = ['a', 'b', 'c', 'd', 'e'];
  expect(missingNodes(names, null)).toBe('a is not Ready (no API server is responding), and neither are 4 other nodes');
});
