/** A master cannot join or leave. The message gives the reason in one line. */

/**
 * `noQuorum`: no majority of the masters is running. `lastMaster`: it is the only master. `tooMany`: the cluster has
 * the maximum number of masters. `timeout`: the change took too long; a join is rolled back, a removal continues in the
 * background. `failed`: any other error.
 */
export type MembershipErrorCode = 'noQuorum' | 'lastMaster' | 'tooMany' | 'timeout' | 'failed';

export class MembershipError extends Error {
  readonly code: MembershipErrorCode;

  constructor(code: MembershipErrorCode, message: string) {
    super(message);
    this.name = 'MembershipError';
    this.code = code;
  }
}
