/**
 * The interface to the folder in which a cluster keeps its logs and its list of masters (the roster).
 * src/platform/data-directory implements it for real disks, and this file has the empty one of simulated clusters.
 */

import type { Membership } from '../../store/raft/message.ts';
import type { DiskWrite } from '../../store/replica/disk-plan.ts';
import type { MemberListRecord } from './member-list.ts';

/** The folder of a cluster, opened for this run. */
export interface DataFolder {
  readonly path: string;
  readonly clusterId: string;
  /** The masters of the existing cluster in this folder, or null for a new cluster. */
  readonly roster: MemberListRecord | null;
  /** The replicas have logs from an earlier run. */
  readonly isExisting: boolean;
  /** An earlier start of this data directory has served the Kubernetes API, and left its kubeconfig. */
  readonly hasKubeconfig?: boolean;
  /** How often the cluster was started, including this time. */
  readonly starts: number;
  /** The quota for entries of the logs that record none; see src/store/replica/former-quota.ts. */
  readonly formerQuotaBytes?: number | undefined;
  /** Only a data directory can have any. */
  readonly formerHostPaths?: FormerHostPaths | undefined;
  /** Facts about the data that the user must hear of. */
  readonly notes?: readonly string[];
  /** What this start has found to be lost. */
  readonly warnings?: readonly string[];
  /**
   * Makes the logs of a new cluster and records that it is founded. The cluster must not serve before this resolves.
   */
  found(record: MemberListRecord, membership: Membership): Promise<void>;
  /** Saves the masters. */
  saveRoster(record: MemberListRecord): Promise<void>;
  /** Reserves disk space for the next start. Call it when this start is complete. */
  keepReserve(): Promise<void>;
  /** Removes the log of a replica that will never run again. */
  eraseReplica(master: string): Promise<void>;
  /** Unlocks the folder, or removes it if it is temporary. */
  readonly cleanUp: () => Promise<void>;
}

/** The paths of the machine that pods have used as `hostPath` under a version up to 0.8.0. */
export interface FormerHostPaths {
  /** Returns those that the machine still has, or null if they were never saved. */
  existing(): readonly string[] | null;
  /** Saves those of the paths that the machine has. */
  save(paths: readonly string[]): Promise<void>;
}

/** Returns a folder that does not exist on disk, because simulated disks are in memory. */
export function simulatedFolder(seed: number): DataFolder {
  return {
    path: 'simulated',
    clusterId: `simulated-${seed}`,
    roster: null,
    isExisting: false,
    starts: 1,
    found: async () => {},
    keepReserve: async () => {},
    saveRoster: async () => {},
    eraseReplica: async () => {},
    cleanUp: async () => {},
  };
}

export interface ReplicaFiles {
  /** Returns the path of a master's folder, for messages. */
  folder(master: string): string;
  /** Resolves with the content of the files of a master's log, by name. There are none if its folder is gone. */
  read(master: string): Promise<ReadonlyMap<string, Uint8Array>>;
  /** Writes the first files of a master. Resolves when they are durable. */
  write(master: string, writes: readonly DiskWrite[]): Promise<void>;
}
