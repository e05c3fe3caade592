/**
 * The rows in which we may differ from the real programs, by scenario. docs/reference/profiles.md gives the reasons.
 */
export const listedRows: Readonly<Record<string, readonly string[]>> = {
  'the leader of the store restarts gracefully': ['gap in writes, ms'],
  'the active controllers and scheduler restart gracefully': ['until the scheduler acts, ms'],
  'a client at the leader, which is cut off': ['a read'],
  'a client at the leader, whose replica is killed': ['a read'],
  'two of three replicas are killed': ['a read'],
  'a quota of 8 MB, and updates of 200 kB': ['a new Lease'],
};
