/**
 * The sizes that a Deployment gives its ReplicaSets, for any sizes, statuses and annotations: the assertions in
 * sizes.ts hold, and an update completes.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  allOf,
  currentSize,
  maxSurge,
  type ReplicaSets,
  replicasOf,
  type Sizes,
  scaledSizes,
  shrunkenOld,
  totalReplicas,
} from '../../../src/control-plane/controllers/deployment/sizes.ts';
import type { ReplicaSet } from '../../../src/kubernetes/kinds/replicaset/strategy.ts';
import { deployment, replicaSet } from './builders.ts';

const count = fc.integer({ min: 0, max: 12 });
const bound = fc.oneof(
  count,
  count.map((percent) => `${percent * 10}%`),
);
const set = fc
  .record({ size: count, available: count, max: fc.option(count) })
  .map(({ size, available, max }): ReplicaSet => {
    const annotations = max === null ? {} : { 'deployment.kubernetes.io/max-replicas': String(max) };
    return replicaSet(size, { replicas: size, availableReplicas: available }, { annotations });
  });
const situation = fc
  .record({
    replicas: count,
    rollingUpdate: fc.record({ maxSurge: bound, maxUnavailable: bound }),
    status: count,
    current: fc.option(set),
    old: fc.array(set, { maxLength: 4 }),
  })
  .map(({ replicas, rollingUpdate, status, current, old }) => {
    const owner = deployment(replicas, { strategy: { type: 'RollingUpdate', rollingUpdate } });
    return { owner: { ...owner, status: { replicas: status } }, sets: { current, old } };
  });

/** Returns the sets at their new sizes, all of whose pods are available. */
function resized({ current, old }: ReplicaSets, sizes: Sizes): ReplicaSets {
  const next = (each: ReplicaSet): ReplicaSet => {
    const size = sizes.get(each) ?? replicasOf(each);
    return { ...each, spec: { ...each.spec, replicas: size }, status: { replicas: size, availableReplicas: size } };
  };
  return { current: current === null ? null : next(current), old: old.map(next) };
}

test('scaling reaches the replicas, and shrinks what exceeds the surge', async () => {
  await fc.assert(
    fc.property(situation, ({ owner, sets }) => {
      const allowed = replicasOf(owner) + maxSurge(owner);
      const before = totalReplicas(allOf(sets));
      const after = totalReplicas(allOf(resized(sets, scaledSizes(owner, sets))));
      expect(after).toBeLessThanOrEqual(Math.max(before - 1, allowed));
      if (allOf(sets).length > 0) expect(after).toBeGreaterThanOrEqual(replicasOf(owner));
    }),
    { numRuns: 2_000 },
  );
});

test('an update with pods that work replaces all of them', async () => {
  await fc.assert(
    fc.property(situation, set, ({ owner, sets: { old } }, current) => {
      let sets: ReplicaSets = { current, old };
      for (let round = 0; round < 60; round += 1) {
        const size = currentSize(owner, sets);
        const sizes = new Map(shrunkenOld(owner, sets));
        if (sets.current !== null && sizes.size === 0) sizes.set(sets.current, size);
        sets = resized(sets, sizes);
      }
      expect(allOf(sets).map(replicasOf)).toEqual([...old.map(() => 0), replicasOf(owner)]);
    }),
    { numRuns: 1_000 },
  );
});
