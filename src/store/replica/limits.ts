/** Limits of a store replica. */

/** Bytes of keys and values in one request. The same as etcd's default. */
export const requestBytesMax = 1536 * 1024;

/**
 * Operations in one branch of a transaction, and compares of a transaction. A nested transaction shares the number with
 * those around it. The same as etcd's default.
 */
export const operationsPerTransactionMax = 128;

/** Levels of nested transactions. */
export const transactionDepthMax = 8;

/** Requests of one replica that wait for a reply. */
export const pendingRequestsMax = 10_000;

/**
 * The maximum number of in-flight writes of one store client. The same limit applies separately to its other requests.
 */
export const clientWindowRequests = 1_000;

/** The maximum number of unfinished requests of one store client, and their total size. */
export const clientBacklogMax = 100_000;
export const clientBacklogBytesMax = 256 * 1024 * 1024;

/**
 * The number of election timeouts without a leader after which a replica ends the watches that require a leader. A
 * usual election takes one to two.
 */
export const leaderlessElections = 4;

/** The size at which a log entry is complete. All writes of a turn share an entry up to this size. */
export const entryBytesTarget = 512 * 1024;

/** The time after which an unanswered request fails. */
export const requestTimeoutMs = 5_000;

/**
 * The time after which a replica repeats an unanswered request to the leader. Requests are reads and keep-alives,
 * which can be retried safely.
 */
export const askRetryMs = 250;

/** The size after which a new segment of the log begins. */
export const segmentBytesMax = 64 * 1024 * 1024;

/** A snapshot is made after this many applied entries or bytes, whichever comes first. */
export const snapshotEveryEntries = 10_000;
export const snapshotEveryBytes = 16 * 1024 * 1024;

/**
 * The free space on the disk below which a replica refuses new data. The size of the state is added, because the next
 * snapshot needs as much. Without room for snapshots, the log could never shrink again.
 */
export const diskLowBytes = 8 * 1024 * 1024;

/**
 * The part of the quota that is kept for vital commands (writes that the cluster needs to keep running or to free
 * space): this many bytes, but not more than a tenth.
 */
export const quotaReserveBytes = 32 * 1024 * 1024;

/** The largest leased value that is still accepted when disk space is low, so that locks and elections keep working. */
export const vitalValueBytesMax = 256;

/** On a disk that is almost full, a snapshot is due when it frees this many bytes and half of its own size. */
export const snapshotGainBytesMin = 1024 * 1024;

/**
 * The pause after a snapshot that could not be saved. It doubles with each failure, from the first value up to the
 * second.
 */
export const snapshotRetryMsMin = 1_000;
export const snapshotRetryMsMax = 60_000;

/** Staggers the snapshot retries of replicas by this much each, because they may share a disk. */
export const snapshotStaggerMs = 400;

/** Entries and bytes before a snapshot that stay in memory, so that a slow follower does not need the snapshot. */
export const catchUpEntries = 5_000;
export const catchUpBytes = 8 * 1024 * 1024;

/** Unacknowledged chunks of a snapshot in transit. */
export const snapshotWindowChunks = 16;

/** The times without an acknowledgement after which chunks are first repeated, and their transfer is given up. */
export const snapshotRetryMs = 100;
export const snapshotStallMs = 2_000;

/**
 * The shortest and the longest time to live of a lease. The same as in etcd, where the minimum follows from the
 * election timeout.
 */
export const leaseTtlSecondsMin = 1;
export const leaseTtlSecondsMax = 9_000_000_000;

/** Leases that the leader revokes with one log entry. */
export const leaseRevocationsPerTurn = 1_000;

/**
 * How often the remaining time of longer leases is written to the log, so that a new leader does not start them with
 * their full time.
 */
export const leaseCheckpointMs = 5 * 60 * 1000;
