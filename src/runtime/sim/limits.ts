/** Limits of the simulator. */

/**
 * Calls from outside to a simulated cluster that are recorded, such as requests, faults and waits. With more calls, the
 * cluster cannot be forked.
 */
export const journalActsMax = 100_000;
