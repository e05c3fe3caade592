/**
 * `notSimulated`: the cluster runs on real threads. `stopped`: it has stopped. `busy`: a call is in progress that a
 * fork could not complete. `tooLong`: the cluster has received too many calls to repeat. `diverged`: the repeated
 * simulation differs from the original.
 */
export type ForkErrorCode = 'notSimulated' | 'stopped' | 'busy' | 'tooLong' | 'diverged';

/** The cluster cannot be forked. The original is unchanged. */
export class ForkError extends Error {
  readonly code: ForkErrorCode;

  constructor(code: ForkErrorCode, message: string) {
    super(message);
    this.name = 'ForkError';
    this.code = code;
  }
}
