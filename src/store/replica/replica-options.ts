/** The options of a replica: its identity, its start state, and sizes that tests and simulations reduce. */
import type { MonotonicMs } from '../../base/brand.ts';
import type { Random } from '../../base/random.ts';
import { quotaBytesDefault } from '../mvcc/limits.ts';
import type { RaftLimits } from '../raft/limits.ts';
import type { ReplicaId } from '../raft/message.ts';
import type { RaftTiming } from '../raft/timing.ts';
import {
  catchUpBytes,
  catchUpEntries,
  leaseCheckpointMs,
  requestTimeoutMs,
  segmentBytesMax,
  snapshotEveryBytes,
  snapshotEveryEntries,
} from './limits.ts';
import type { ReplicaStart } from './replica-start.ts';

/** These can differ between replicas and between starts. None of them changes what an entry of the log does. */
export interface ReplicaSettings {
  readonly quotaBytes: number;
  readonly segmentBytesMax: number;
  readonly snapshotEveryEntries: number;
  readonly snapshotEveryBytes: number;
  readonly catchUpEntries: number;
  readonly catchUpBytes: number;
  readonly requestTimeoutMs: number;
  readonly leaseCheckpointMs: number;
}

export interface ReplicaOptions {
  readonly id: ReplicaId;
  readonly clusterId: string;
  readonly start: ReplicaStart;
  readonly random: Random;
  readonly timing: RaftTiming;
  /** The planned time between two ticks, in milliseconds. */
  readonly tickMs: number;
  readonly nowMs: MonotonicMs;
  readonly settings?: Partial<ReplicaSettings>;
  /** The quota for entries that record none; see former-quota.ts. */
  readonly formerQuotaBytes?: number | undefined;
  readonly raftLimits?: RaftLimits;
}

export const defaultReplicaSettings: ReplicaSettings = {
  quotaBytes: quotaBytesDefault,
  segmentBytesMax,
  snapshotEveryEntries,
  snapshotEveryBytes,
  catchUpEntries,
  catchUpBytes,
  requestTimeoutMs,
  leaseCheckpointMs,
};
