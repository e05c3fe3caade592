/**
 * The random choices for a seed. Each seed has a different mixture of faults instead of fixed rates, because some
 * faults hide others (swarm testing, Groce et al. 2012). Sizes are small, so that snapshots, compactions and new
 * segments are frequent.
 */
import type { Random } from '../../../../src/base/random.ts';
import { allShortcuts, type Shortcut } from '../../../../src/base/shortcuts.ts';
import { quotaBytesDefault } from '../../../../src/store/mvcc/limits.ts';
import type { RaftSettings } from '../../../../src/store/raft/timing.ts';
import type { ReplicaSettings } from '../../../../src/store/replica/replica-options.ts';

const faultNames = [
  'kill',
  'killLeader',
  'killMajority',
  'restartSoon',
  'pause',
  'pauseClient',
  'partition',
  'oneWay',
  'isolateLeader',
  'disturb',
  'slowDisk',
  'syncFailure',
  'fullDisk',
  'damage',
  'rollBack',
] as const;
export type FaultName = (typeof faultNames)[number];

export interface Swarm {
  readonly replicas: number;
  readonly clients: number;
  readonly keys: number;
  readonly faults: readonly FaultName[];
  /** Pause between two faults, on average. */
  readonly faultEveryMs: number;
  readonly faultPhaseMs: number;
  readonly thinkMaxMs: number;
  readonly latencyMaxMs: number;
  readonly diskLatencyMaxMs: number;
  readonly turnDelayMaxMs: number;
  readonly compactChance: number;
  /** After so long the leader compacts the history by itself. */
  readonly retentionMs: number;
  readonly raft: RaftSettings;
  readonly withoutShortcuts: readonly Shortcut[];
  readonly idleHeartbeatTicks: number;
  /** The quotas from which each start of a replica draws. */
  readonly quotas: readonly number[];
  /** The chance that a replica starts with other settings than the last one. */
  readonly otherSettingsChance: number;
}

export function drawSwarm(random: Random): Swarm {
  const replicas = random.pick([3, 3, 3, 3, 3, 3, 5, 5, 1]);
  const faults = faultNames.filter(() => random.chance(0.5));
  const readMode = random.pick(['readIndex', 'readIndex', 'readIndex', 'lease', 'lease', 'local'] as const);
  return {
    replicas,
    clients: random.integer(2, 4),
    keys: random.integer(2, 5),
    faults: faults.length > 0 ? faults : [random.pick(faultNames)],
    faultEveryMs: random.pick([150, 300, 600, 1_000]),
    faultPhaseMs: random.integer(3_000, 6_000),
    thinkMaxMs: random.pick([20, 50, 100]),
    latencyMaxMs: random.pick([0.5, 2, 8, 20]),
    diskLatencyMaxMs: random.pick([0.5, 2, 10]),
    turnDelayMaxMs: random.pick([0.1, 1, 5]),
    compactChance: random.pick([0, 0.02, 0.1]),
    retentionMs: random.pick([800, 60_000]),
    raft: { preVote: random.chance(0.7), checkQuorum: readMode === 'lease' || random.chance(0.7), readMode },
    withoutShortcuts: random.chance(0.7) ? [] : allShortcuts.filter(() => random.chance(0.7)),
    idleHeartbeatTicks: random.pick([5, 20]),
    quotas: random.chance(0.6)
      ? [quotaBytesDefault]
      : [random.integer(3_000, 10_000), random.integer(10_000, 40_000), quotaBytesDefault],
    otherSettingsChance: random.pick([0, 0.5]),
  };
}

export function drawSettings(random: Random, { quotas }: Swarm): Partial<ReplicaSettings> {
  return {
    quotaBytes: random.pick(quotas),
    snapshotEveryEntries: random.integer(10, 80),
    catchUpEntries: random.pick([0, 5, 20, 100]),
    segmentBytesMax: random.pick([500, 2_000, 20_000]),
    requestTimeoutMs: random.pick([500, 1_500]),
    // Leases last a second or two: these are long ones.
    leaseCheckpointMs: random.pick([150, 700, 60_000]),
  };
}
