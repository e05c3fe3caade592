import { expect, test } from 'vitest';
import { isCrashOfCluster } from '../../../src/lab/stress/actor-crashes.ts';

test.each([
  ['master-0/store', true],
  ['balancer', true],
  ['stopped/child', false],
])('a crash of %s is one of the cluster: %s', (path, expected) => {
  expect(isCrashOfCluster({ spawned: () => [] }, { type: 'actorFailed', fault: { path } })).toBe(expected);
});
