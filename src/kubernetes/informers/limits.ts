/** Bounds of informers and work queues. */

/** The number of keys in one work queue. */
export const workQueueKeysMax = 4 * 1024 * 1024;

/**
 * The first and the longest pause before a failed key is reconciled again, as in client-go's default rate limiter for
 * controllers.
 */
export const backoffMinMs = 5;
export const backoffMaxMs = 1_000_000;

/** The number of items that an API server may send before an informer has read them. */
export const watchCreditItems = 512;

/** If an API server has not replied to a watch after this time, the next one is used. */
export const watchOpenTimeoutMs = 5_000;

/** If a watch has delivered nothing for this time, not even a bookmark, it counts as dead. */
export const watchSilenceMs = 35_000;

/** The first and the longest pause after all API servers have refused a watch. */
export const reconnectMinMs = 50;
export const reconnectMaxMs = 2_000;

/** The factor up to which kubelets of a large cluster lengthen their pauses while all API servers refuse watches. */
export const spreadGrowthMax = 8;
