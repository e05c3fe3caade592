/** Takes the results of a check that follows a run. */
export interface Claim {
  note(violation: string): void;
  /** Counts a case to which the check was not applied. */
  skip(reason: string): void;
}

/** The result of a rule that cannot judge a case, with the reason. */
export interface Skipped {
  readonly skipped: string;
}
