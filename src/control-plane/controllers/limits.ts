/** The limits, batch sizes and intervals of the built-in controllers. "Upstream" is kube-controller-manager. */

/** Pods that one reconcile of a ReplicaSet creates or deletes, or of a StatefulSet creates; the upstream default. */
export const burstReplicas = 500;

/** Writes of one reconcile that are sent at once. The next ones wait for the responses. */
export const writesAtOnceMax = 8;

/** The size of the first batch of creations. Each batch that succeeds doubles the next. */
export const slowStartBatch = 1;

/**
 * How often a creation is sent again if its outcome is unknown, the pause before each attempt, and how long the API
 * server may be silent about each.
 */
export const repeatsMax = 10;
export const retryPauseMs = 250;
export const retrySilenceMs = 1_000;

/** Endpoints in one slice; the upstream default. */
export const endpointsPerSlice = 100;

/** Addresses that an Endpoints object holds before it is truncated. */
export const endpointsAddressesMax = 1_000;

/** Addresses of one subset of Endpoints that are mirrored into a slice; the upstream default. */
export const mirroredAddressesMax = 1_000;

/** Finished pods that are kept before the oldest are deleted; the upstream default. */
export const finishedPodsMax = 12_500;

/** Pods that one reconcile of a DaemonSet creates, or deletes; the upstream default. */
export const daemonBurst = 250;

/** How long a failed pod of a DaemonSet is kept if the pod before it on the same node had failed, too. */
export const failedDaemonBackoffMinMs = 1_000;
export const failedDaemonBackoffMaxMs = 900_000;

/** Finished pods of a Job that its status lists as not yet counted; the upstream value. */
export const uncountedPodsMax = 500;

/** Pods of a Job that one reconcile creates, or deletes; the upstream value. */
export const jobBurst = 500;

/** The longest back-off of a Job after failures. The shortest comes from the cluster's timing. */
export const jobBackoffMaxMs = 600_000;

/** Missed start times of a CronJob that cause no warning; the upstream value. */
export const missedTimesMax = 100;

/**
 * How long after its last change the usage of a ResourceQuota may be lowered. The object that it was charged for may
 * not exist before.
 */
export const quotaLoweringDelayMs = 1_000;

/** How long it may take until a pod whose eviction was granted is being deleted; the upstream value. */
export const evictionTimeoutMs = 120_000;

/** The time between two discoveries of an extension API server; that of the upstream garbage collector. */
export const extensionLookMs = 30_000;

/** The same for an extension API server that is available but whose resources are not known yet. */
export const extensionRetryMs = 1_000;

/** The time between two reconciles of a namespace that waits for an extension API server. */
export const namespaceRetryMs = 5_000;

/**
 * The time between two requests for the scale of a custom resource, if the first failed and a disruption budget depends
 * on it.
 */
export const scaleRetryMs = 5_000;

/** The number of revisions that a write of a controller names as its cause. */
export const causeRevisionsMax = 6;

/**
 * The number of keys that a controller reconciles at the same time: by default, in the garbage collector, and in the
 * node controller, which also assigns pod CIDRs. These are the upstream values.
 */
export const usualWorkers = 5;
export const garbageWorkers = 20;
export const nodeWorkers = 30;

/**
 * Rate limit for large reconciles: if one has read at least `pacedObjectsMin` objects, the next reconcile of its key is
 * delayed by `paceMsPerObject` for each of them. Otherwise every change of one pod would cause a scan of all pods of
 * its owner.
 */
export const pacedObjectsMin = 300;
export const paceMsPerObject = 0.2;

/**
 * A reconcile that writes once for this many objects that it has read is not delayed. Otherwise an owner of n pods
 * would get only one burst of further pods in a time that grows with n, so that its growth would take quadratic time.
 */
export const objectsPerWrite = 300;
