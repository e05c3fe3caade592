/** Limits of the simulator. */

/**
 * The number of calls from outside, such as requests, faults and waits, that a simulated cluster records. A fork
 * replays them, so a cluster with more calls cannot be forked.
 */
export const journalActsMax = 100_000;
