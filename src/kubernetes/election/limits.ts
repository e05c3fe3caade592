/** Bounds of the elections of the controllers and the scheduler. */

/** The pause before a candidate subscribes to the leader again, if the stream ended although the leader is alive. */
export const lifelineRetryMs = 1_000;

/** After a renewal that took this long, the leader of the controllers or of the scheduler probes its links. */
export const suspectRenewalMs = 200;

/** The number of requests with which a leader probes the link to each other master. */
export const linkProbes = 12;

/** A leader steps down for lossy links at most once in this time, because the links of all masters may be lossy. */
export const lossyStepDownEveryMs = 30_000;
