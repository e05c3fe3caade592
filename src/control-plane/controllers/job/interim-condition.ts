/**
 * The type of a Job's interim condition. Kubernetes sets FailureTarget or SuccessCriteriaMet as soon as the outcome is
 * certain, and Failed or Complete only when all pods have ended. job-target.ts decides the condition, and tally.ts
 * needs it to count pods.
 */

/** The interim condition of a Job that is about to finish. */
export interface JobTarget {
  readonly type: 'FailureTarget' | 'SuccessCriteriaMet';
  readonly reason: string;
  readonly message: string;
}
