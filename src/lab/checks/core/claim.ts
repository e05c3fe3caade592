/**
 * The interface through which a check that runs alongside a test reports its results. A claim is one invariant in the
 * verdict, such as "objects are deleted only for a reason".
 */
export interface Claim {
  note(violation: string): void;
  /** Counts a case to which the check was not applied. */
  skip(reason: string): void;
}

/** The result of a rule that cannot judge a case, with the reason. */
export interface Skipped {
  readonly skipped: string;
}

/** The claims of the audit, which compares what the cluster replies and commits with a model. */
export const auditClaims = {
  agreement: 'all replicas, answers and watches agree with the committed log',
  deletions: 'objects are deleted only for a reason',
  changes: 'no commit writes an impossible state',
} as const;
