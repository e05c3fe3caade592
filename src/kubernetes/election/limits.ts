/** Bounds of elections. */

/** The time limit of a request to a store replica. After this time, the next replica is used. */
export const electionAskTimeoutMs = 1_000;

/** The time for which a contender still takes the reply of one replica, while it asks the next ones. */
export const hedgedAskTimeoutMs = 30_000;

/** The pause after a failed attempt, and before a deposed leader campaigns again. */
export const electionRetryMs = 100;

/**
 * A follower reads the leadership at this interval, in case its watch reports nothing. If the watched replica is cut
 * off from the others, it ends the watch sooner.
 */
export const standbyPollMs = 5_000;

/** How long a write to the store that depends on a lock or a leadership is retried. */
export const heldWriteDeadlineMs = 30_000;
/** The longest timeout of one attempt. */
export const heldWriteTimeoutMsMax = 5_000;

/** A waiter for a lock reads the queue at this interval, in case its watch reports nothing. */
export const queueLookMs = 1_000;

/** The pause before a candidate subscribes to the leader again, if the stream ended although the leader is alive. */
export const lifelineRetryMs = 1_000;

/** The pause before the lease of a dead leader is revoked again, after a replica refused to do so. */
export const deadLeaseRetryMs = 10;

/** The number of renewals within the duration of a lease. */
export const renewalsPerLease = 4;

/**
 * If the store answers renewals slowly, or not in time, a leader doubles the duration of its lease, up to this limit.
 * The duration is reset when the store has been fast for a while, and when another candidate leads. On a busy machine,
 * a short lease would be lost repeatedly, and each start of a leader's work makes the machine busier.
 */
export const stretchedLeaseSecondsMax = 16;

/** After so many quick answers in a row, a leader returns from a longer lease to the usual one. */
export const calmRenewals = 30;

/**
 * The part of the lease after which a leader that could not renew it stops leading. This is before the store can let
 * another candidate lead.
 */
export const standDownShare = 0.9;

/** After a renewal that took this long, the leader of the controllers or of the scheduler probes its links. */
export const suspectRenewalMs = 200;

/** The number of requests with which a leader probes the link to each other master. */
export const linkProbes = 12;

/** A leader steps down for lossy links at most once in this time, because the links of all masters may be lossy. */
export const lossyStepDownEveryMs = 30_000;
