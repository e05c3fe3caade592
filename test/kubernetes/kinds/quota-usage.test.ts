/** What a quota counts of a pod that is being deleted. */
import { expect, test } from 'vitest';
import type { WallMs } from '../../../src/base/brand.ts';
import { chargeOf } from '../../../src/kubernetes/kinds/resourcequota/usage.ts';

const deletedAtMs = Date.parse('2026-01-01T00:00:00Z');
const metadata = { name: 'web', deletionTimestamp: '2026-01-01T00:00:00Z', deletionGracePeriodSeconds: 30 };
const pod = { apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers: [{ name: 'main', image: 'web' }] } };
const quota = { apiVersion: 'v1', kind: 'ResourceQuota', metadata: { name: 'all' }, spec: { hard: { pods: '5' } } };

test.each([
  ['still counts when its grace period is over', 29_000, true],
  ['no longer counts if its node does not confirm the end for another grace period', 31_000, false],
])('a pod %s', (_, afterMs, isCounted) => {
  const usage = chargeOf(quota, { group: '', resource: 'pods' }, pod, (deletedAtMs + afterMs) as WallMs);
  expect(usage.has('pods')).toBe(isCounted);
});
