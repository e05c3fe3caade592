/** The one way to retry a call that can fail for a while. */
import { backoffMs } from '../base/backoff.ts';
import type { Deadline } from './deadline.ts';

export interface RetryPolicy {
  /** Returns whether another attempt is safe and can succeed. `attempts` counts those that have failed. */
  readonly isRetryable: (error: unknown, attempts: number) => boolean;
  /** The first pause. */
  readonly minMs: number;
  /** The longest pause. Default: `minMs`, so that all pauses are equal. */
  readonly maxMs?: number;
  /** Default: 2. */
  readonly factor?: number;
}

/**
 * Calls `attempt` until it resolves. Rejects with its last error at the deadline, or at once if that is not retryable.
 * `attempt` runs at least once, and must end within the time that it is given.
 */
export async function retry<Result>(
  deadline: Deadline,
  attempt: (remainingMs: number) => Promise<Result>,
  { isRetryable, minMs, maxMs = minMs, factor }: RetryPolicy,
): Promise<Result> {
  for (let retries = 0; ; retries += 1) {
    try {
      return await attempt(Math.max(1, deadline.remainingMs));
    } catch (error) {
      if (deadline.hasPassed || !isRetryable(error, retries + 1)) throw error;
      await deadline.sleep(backoffMs(retries, minMs, maxMs, factor));
      if (deadline.hasPassed) throw error;
    }
  }
}
