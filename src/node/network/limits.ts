/** Limits of connections to Services. */

/** Endpoints that are tried for one connection before it is refused. */
export const endpointAttemptsMax = 16;
/**
 * Clients of one Service whose endpoint is remembered for session affinity. Beyond this number the client with the
 * oldest connection is forgotten.
 */
export const affinityClientsMax = 10_000;
/** A port that another program uses is tried again after this time, and whenever the Services change. */
export const listenRetryMs = 5_000;
/** The pause before an event that could not be written is retried. */
export const eventRetryMs = 500;

/**
 * How long a node still routes to a pod that has left its Service. kube-proxy needs tens of milliseconds to write its
 * rules, and does so at most once in its `minSyncPeriod` of a second.
 */
export const endpointRemovalMs = { min: 20, max: 1_000 } as const;
