/** Limits of the keyspace. */

/** Bytes of keys, values, leases and their overhead, including the history. The same as etcd's default quota. */
export const quotaBytesDefault = 2 * 1024 * 1024 * 1024;

/** The size of the keys and values in one reply; see reply-size.ts. Entries of the log rely on this number. */
export const replyBytesMax = 64 * 1024 * 1024;

/**
 * The keys that the ranges of one transaction may examine, in addition to twice the keys of the store. A count returns
 * no keys, but takes as long to find them. Entries of the log rely on this number.
 */
export const examinedKeysMax = 1_000_000;

/** The size at which a page ends, for readers that continue after its last key. */
export const pageBytes = 8 * 1024 * 1024;

/** The largest chunk of a snapshot. A heartbeat has to wait for at most one chunk. */
export const snapshotChunkBytesMax = 64 * 1024;

/** Revisions that one pull of a watcher can read, including revisions without matching events. */
export const pullRevisionsMax = 10_000;

/** The events in one response to a watcher, and their size. A heartbeat has to wait for at most one response. */
export const watchResponseEventsMax = 500;
export const watchResponseBytesMax = 64 * 1024;

/** The most responses that a watcher saves from a compaction. */
export const savedResponsesMax = 64;
