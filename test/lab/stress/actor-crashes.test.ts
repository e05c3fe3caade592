import { expect, test } from 'vitest';
import { ActorCrashes } from '../../../src/lab/stress/actor-crashes.ts';

test.each([
  ['master-0/store', true],
  ['balancer', true],
  ['stopped/child', false],
])('a crash of %s is one of the cluster: %s', (path, expected) => {
  const crashes = new ActorCrashes({ spawned: () => [] }, () => {});
  expect(crashes.isOfCluster({ type: 'actorFailed', fault: { path } })).toBe(expected);
});
