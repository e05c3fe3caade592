/** The condition that tells how a Job will finish. `job-target.ts` decides it, and `tally.ts` counts pods by it. */

/** The interim condition of a Job that is about to finish. */
export interface JobTarget {
  readonly type: 'FailureTarget' | 'SuccessCriteriaMet';
  readonly reason: string;
  readonly message: string;
}
