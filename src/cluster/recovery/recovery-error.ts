/** A recovery is refused. Nothing has changed. */

/** `hasQuorum`: a majority of the masters is left. `noSurvivor`: no master has a log that can be read. */
export type RecoveryErrorCode = 'hasQuorum' | 'noSurvivor';

export class RecoveryError extends Error {
  readonly code: RecoveryErrorCode;

  constructor(code: RecoveryErrorCode, message: string) {
    super(message);
    this.name = 'RecoveryError';
    this.code = code;
  }
}
