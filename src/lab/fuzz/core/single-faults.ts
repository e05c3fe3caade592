/**
 * The types with which `fuzz` reports its coverage of a user's test. Runs without faults reveal where a fault could
 * hit, and each such possibility is a single fault that the search should try.
 */

/** One fault at one place, with one duration. */
export interface SingleFault {
  /** A kind of request, such as `any pod sends POST /charges`, or a pod, an actor or a client. */
  readonly place: string;
  /** Such as `hold` or `kill the sender`. */
  readonly fault: string;
  /** Such as `brief` or `beyond 30s`. Empty for a fault without a duration. */
  readonly duration: string;
  /** The number of runs in which it broke the test, or happened for that long while no other fault was in effect. */
  readonly runs: number;
  /** The number of these runs in which it broke the test. */
  readonly failures: number;
}

export interface Covered {
  readonly singleFaults?: readonly SingleFault[];
  readonly runsLeft?: number;
}
