/**
 * The start arguments of a store replica, which is one member of the Raft group. ../topology/masters.ts builds them.
 */

import type { StoreRef } from '../../store/protocol/store.ts';
import type { ReplicaId } from '../../store/raft/message.ts';
import type { RaftTiming } from '../../store/raft/timing.ts';
import type { ReplicaSettings } from '../../store/replica/replica-options.ts';
import type { StartIntent } from '../../store/replica/replica-start.ts';

export interface StoreArgs {
  readonly clusterId: string;
  readonly id: ReplicaId;
  /** The actors of all replicas that this replica may communicate with, including itself. */
  readonly peers: readonly { readonly id: ReplicaId; readonly path: StoreRef }[];
  readonly intent: StartIntent;
  readonly timing: RaftTiming;
  readonly tickMs: number;
  /** The replica's own folder, for the disk port. */
  readonly folder: string;
  readonly isDurable: boolean;
  /**
   * If the log is damaged, cuts it where the damage begins instead of refusing to start. Only for a single replica
   * whose user accepts the loss.
   */
  readonly cutsDamage?: boolean;
  /** The minimum time for which the history is kept. */
  readonly retentionMs: number;
  /** The quota for log entries that record none, because an earlier version wrote them. The data directory saves it. */
  readonly formerQuotaBytes?: number;
  readonly settings?: Partial<ReplicaSettings>;
}
