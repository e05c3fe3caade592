/**
 * Draws random cluster options for a run of `fuzz`: the timing profile, the layout of the control plane, a load
 * balancer, and a rolling upgrade.
 */

import type { Random } from '../../../base/random.ts';
import type { FaultStep } from '../../../cluster/faults/core/plan.ts';
import { type MasterGroup, mastersOf } from '../../../cluster/options/core/control-plane.ts';
import { emulatedVersions } from '../../../kubernetes/kinds/features/features.ts';
import type { Trial } from '../../engine/core/trial.ts';

export interface DrawnCluster {
  readonly options: Trial['options'] & { readonly masters: number };
  /** The steps of a rolling upgrade or restart, or none. */
  readonly steps: readonly FaultStep[];
}

/** The probability of each deviation from the default cluster. */
const chance = 0.15;
/** The profile `kubernetes`, but with short timeouts. With the real ones, a run would end before its first failover. */
const withoutShortcuts = {
  profile: 'kubernetes',
  timing: {
    heartbeatMs: 40,
    electionTimeoutMs: 200,
    roleLeaseSeconds: 2,
    nodeGraceMs: 20_000,
    evictionSeconds: 2,
    readTimeoutMs: 6_000,
    startupMs: 300,
    restartBackoffMs: 100,
  },
};
const controlPlanes: readonly (readonly MasterGroup[])[] = [
  [{ count: 3, replicas: 'own' }],
  [{ count: 2 }, { parts: ['store'] }],
  [
    { count: 3, parts: ['store'] },
    { count: 2, parts: ['apiserver', 'controllers', 'scheduler'] },
  ],
];

const tests: Readonly<Record<string, (options: Trial['options']) => boolean>> = {
  'profile kubernetes': ({ profile }) => profile === 'kubernetes',
  'a load balancer': ({ loadBalancer }) => loadBalancer !== undefined,
  'stacked etcd': (options) => mastersOf(options).some(({ replicas }) => replicas === 'own'),
  'masters with chosen parts': hasChosenParts,
};

/** The names of these deviations in reports. */
export const clusterLabels: readonly string[] = Object.keys(tests);

export function labelsOfCluster(options: Trial['options']): readonly string[] {
  return clusterLabels.filter((label) => tests[label]?.(options));
}

export function hasChosenParts(options: Parameters<typeof mastersOf>[0]): boolean {
  return mastersOf(options).some(({ parts }) => parts !== undefined);
}

/** Draws the options of a cluster. It has the given `size`, unless one of the special control planes is drawn. */
export function drawCluster(size: DrawnCluster['options'], seconds: number, random: Random): DrawnCluster {
  const controlPlane = random.pick(controlPlanes);
  const loadBalancer = { intervalMs: random.pick([100, 500]), failures: random.integer(1, 3) };
  const options = {
    ...(random.chance(chance) ? { controlPlane, masters: mastersOf({ controlPlane }).length } : size),
    ...(random.chance(chance) && { loadBalancer }),
    ...(random.chance(chance) && withoutShortcuts),
  };
  if (!random.chance(chance)) return { options, steps: [] };
  const [emulatedVersion = '', version = ''] = emulatedVersions.slice(random.integer(0, emulatedVersions.length - 2));
  // Without a new version, it is a rolling restart.
  const first = random.chance(0.3) ? version : emulatedVersion;
  const manner = random.chance(0.6) && { graceful: true };
  const steps = Array.from({ length: options.masters }, (_, index) => {
    const at = `${Math.round(((index + random.fraction()) * seconds * 1_000) / options.masters)}ms`;
    return { at, upgrade: `master-${index}`, version, ...manner, for: '200ms' };
  });
  return { options: { ...options, emulatedVersion: first }, steps };
}

/**
 * Returns the options with random timings and store sizes. A short node grace period lets a node be declared lost and
 * return within one run. With a long eviction delay, its pods are still there afterwards and show how it has recovered.
 */
export function withDrawnTimings(options: Trial['options'], random: Random): Trial['options'] {
  const timing = {
    nodeGraceMs: random.pick([2_000, 2_000, 2_000, 4_000]),
    evictionSeconds: random.pick([0, 1, 2, 300, 300]),
    roleLeaseSeconds: random.pick([1, 2, 2]),
    ...(random.chance(chance) && { electionTimeoutMs: random.pick([200, 400]) }),
    ...(random.chance(chance) && { writeTimeoutMs: 1_000 }),
  };
  const store = {
    ...(random.chance(0.3) && { snapshotEveryEntries: 25, catchUpEntries: random.pick([0, 1, 10]) }),
    ...(random.chance(0.3) && { segmentBytesMax: 20_000 }),
    ...(random.chance(0.3) && { leaseCheckpointMs: 700 }),
  };
  return { timing, ...options, store: { ...(options['store'] as object | undefined), ...store } };
}
