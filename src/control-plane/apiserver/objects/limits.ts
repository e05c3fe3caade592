/**
 * The timeouts, intervals and size limits of an API server. "The store" is the replicated key-value store that has the
 * role of etcd, and "the cache" is the API server's watch cache.
 */

/** The time limit of requests other than watches, as in kube-apiserver. A client may set a shorter limit. */
export const requestTimeoutMs = 34_000;

/**
 * The time limit of a write in the store. It is longer than the store's own limit, so that the store's response says
 * whether the write took effect.
 */
export const storeWriteTimeoutMs = 6_000;

/** The time limit of a read from the store. It is short, because a read can safely be repeated at another replica. */
export const storeReadTimeoutMs = 2_000;

/**
 * The time that a read waits until the store has confirmed its current revision. Without a majority, the store never
 * confirms it.
 */
export const barrierTimeoutMs = 6_000;

/** The pause before a request without effect is sent to the store again. */
export const storeRetryMs = 20;

/** If a watch of the store ends while no replica is trusted, it is opened again after this time. */
export const followRetryMs = 50;

/**
 * If no replica has served a watch of the store for this time, the API server ends the watches of the cluster's own
 * clients, so that they continue at another API server. New watches wait for the same time before they are refused.
 */
export const storeLostMs = 500;

/** A replica that did not respond is avoided for this time, unless no other replica can be used. */
export const replicaSuspicionMs = 1_000;

/**
 * An idle API server requests the current revision from its replica at this interval, to notice if the replica is cut
 * off from the others.
 */
export const storeProbeMs = 1_000;

/**
 * If the store has not replied to an API server for this time, the API server reports this, so that its clients move to
 * another one.
 */
export const storeSilenceMs = 3_000;

/** kube-apiserver closes a connection to etcd that has been silent for this time. */
export const keepaliveMs = 40_000;

/** The time in which the store must respond to a health check, as in kube-apiserver. */
export const healthTimeoutMs = 2_000;

/** kube-apiserver gives up its cache when etcd has refused its watch for this time, for lack of a leader. */
export const leaderlessCacheMs = 30_000;

/** The number of keys on one page of the initial read of the store. */
export const syncPageKeys = 500;

/**
 * The store may send `storeWatchCredit` items before the cache has taken them. The cache returns the credit after each
 * `storeWatchCreditBatch` items.
 */
export const storeWatchCredit = 64;
export const storeWatchCreditBatch = 32;

/**
 * A new cache reads the store as it was this number of revisions ago, then follows the changes. So clients can resume
 * watches that they had at another API server.
 */
export const historyRevisions = 1_000;

/**
 * The history of changes that is kept for each resource, so that a watch can start in the past. It contains at least
 * `historyEventsMin` events. As in kube-apiserver, more events are kept while they are younger than `historyAgeMs`, up
 * to `historyEventsMax` or `historyBytesMax`.
 */
export const historyEventsMin = 2_048;
export const historyEventsMax = 102_400;
export const historyBytesMax = 32 * 1024 * 1024;
export const historyAgeMs = 75_000;

/** The number and size of the events that may wait for one watcher. If there are more, its stream is ended. */
export const watchQueueEventsMax = 1_000;
export const watchQueueBytesMax = 4 * 1024 * 1024;

/** The size of one item of a stream. It is small, so that a heartbeat waits for one item at most. */
export const chunkBytesMax = 64 * 1024;

/**
 * A client that follows logs receives the head of the response after this time, even if the container has written
 * nothing.
 */
export const relayHeadMs = 500;

/** The API server beside the store's leader creates the default roles. The others create them after this time. */
export const permissionsTimeoutMs = 200;

/** The time between bookmarks for watchers that requested them. */
export const bookmarkMs = 10_000;

/**
 * The time that a read waits for a revision that the cache has not reached. Then the read fails, because the revision
 * may not exist.
 */
export const futureRevisionWaitMs = 3_000;

/** The number of names that are tried for an object with a generated name. */
export const generateNameAttemptsMax = 8;

/** The number of attempts of a server-side apply that keeps losing the race to create its object. */
export const changeAttemptsMax = 32;

/**
 * The number of addresses that are tried for one Service while other API servers allocate addresses at the same time.
 */
export const allocationAttemptsMax = 16;

/** The number of transactions for one object that may be in flight at the same time. */
export const openWritesMax = 32;

/** A change builds on one that is not committed yet only if the object has at most this size. */
export const draftBytesMax = 16 * 1024;

/** Kubernetes Events are deleted after this time, as in kube-apiserver. */
export const eventTtlSeconds = 3_600;

/**
 * One lease of the store is shared by the Events of `eventLeaseReuseMs`, up to `eventLeaseObjectsMax` Events, as in
 * kube-apiserver.
 */
export const eventLeaseReuseMs = 60_000;
export const eventLeaseObjectsMax = 1_000;

/**
 * An API server that has handled a write of a CustomResourceDefinition within `definitionWriterMs` updates its status
 * at once. Other API servers wait for `definitionWorkDelayMs`, then update the status if that is still necessary.
 */
export const definitionWriterMs = 2_000;
export const definitionWorkDelayMs = 250;

/** The size of a request body, as in kube-apiserver. */
export const bodyBytesMax = 3 * 1024 * 1024;

/** The number of operations in a JSON patch, as in kube-apiserver. */
export const jsonPatchOperationsMax = 10_000;

/** The number of objects on one page that is read from the store's history. */
export const historyPageKeys = 500;

/** The number of service account tokens that are remembered after their signature has been verified. */
export const tokensVerifiedMax = 1_000;

/** The time that a new pod waits for the default service account of a new namespace. kube-apiserver tries ten times. */
export const defaultAccountWaitMs = 1_500;

/** The number of evictions that the budget's controller has not confirmed, as in kube-apiserver. */
export const disruptedPodsMax = 2_000;

/** The number of attempts to evict a pod that keeps changing. */
export const evictionAttemptsMax = 5;

/** The time limit for a kubelet's response to nodes/proxy, and the port that its Node object contains. */
export const nodeProxyTimeoutMs = 10_000;
export const kubeletPort = 10_250;

/** Kubelets that have not reported their usage after this time are omitted from the response. */
export const usageGatherMs = 2_000;

/** The usage of all kubelets is collected again after this time. */
export const usageFreshMs = 1_000;

/**
 * An API server remembers who made its last writes, and why. Leases and Events are not counted, because they are
 * renewed all the time.
 */
export const writesRememberedMax = 10_000;

/** The number of refused writes that an API server remembers. */
export const refusalsRememberedMax = 1_000;

/** The number of batches of changes whose arrival time an API server remembers, to turn revisions into times. */
export const momentsRememberedMax = 10_000;

/** The number of changed fields that are remembered of an update. */
export const fieldChangesMax = 6;

/** The number of distinct field changes that the write history deduplicates to save memory. */
export const sharedChangesMax = 2_000;

/** The time that an API server waits until another one has looked up writes in its memory. */
export const recallTimeoutMs = 1_000;

/** The depth to which `why` follows the chain of writes that caused a write. */
export const recallRoundsMax = 30;

/** The concurrency limit of each priority level for requests from nodes, and the length of each level's queue. */
export const levelSeats = { leases: 64, others: 48, events: 24 } as const;
export const levelQueueMax = 10_000;

/** The share of its time limit for which a request may wait. The rest must be enough to handle it. */
export const queuedShareMax = 0.7;
