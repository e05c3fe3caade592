/**
 * The time limits and other bounds of locks and elections. A contender is one participant that competes for a lock or a
 * leadership (contender.ts).
 */

/** The time limit of a request to a store replica. After this time, the next replica is used. */
export const electionAskTimeoutMs = 1_000;

/** The time for which a contender still takes the reply of one replica, while it asks the next ones. */
export const hedgedAskTimeoutMs = 30_000;

/** The pause after a failed attempt, and before a deposed leader campaigns again. */
export const electionRetryMs = 100;

/**
 * A waiter reads the key ahead of it, in case its watch has lost a message. The interval doubles from the first value
 * up to the second.
 */
export const waiterPollMsMin = 1_000;
export const waiterPollMsMax = 5_000;

/** The first pause after a replica has refused a request of a contender. It doubles up to `electionRetryMs`. */
export const refusedRetryMs = 10;

/**
 * A spare lease (spare-lease.ts) is not used after this time, so a holder has at least 95 % of the shortest TTL
 * before it.
 */
export const spareLeaseAgeMsMax = 50;

/** A client takes spare leases once so many contenders have followed each other within that time. */
export const spareLeaseStreak = 8;

/** An unused spare lease stays until it expires, so only leases up to this lifetime are taken in advance. */
export const spareLeaseLifetimeMsMax = 60_000;

/** The number of renewals within the duration of a lease. */
export const renewalsPerLease = 4;

/**
 * If the store responds to renewals slowly, or not in time, a leader doubles the duration of its lease, up to this
 * limit. The duration is reset when the store has been fast for a while, and when another candidate leads. On a busy
 * machine, a short lease would be lost repeatedly, and each start of a leader's work makes the machine busier.
 */
export const stretchedLeaseSecondsMax = 16;

/** After so many quick replies in a row, a leader returns from a longer lease to the usual one. */
export const calmRenewals = 30;

/**
 * The part of the lease after which a leader that could not renew it stops leading. This is before the store can let
 * another candidate lead.
 */
export const standDownShare = 0.9;
