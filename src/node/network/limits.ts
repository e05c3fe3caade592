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

/** The time that kube-proxy needs to write its rules. */
export const ruleWriteMs = 20;
/** kube-proxy writes its rules at most once in this time, which is the default of its `minSyncPeriod`. */
export const minSyncPeriodMs = 1_000;
