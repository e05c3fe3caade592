/** The outcome of an operation, for the figures and for the checks. */
import type { OutcomeKind } from '../../src/tools/lab/stress/meter.ts';
import { StatusError } from '../cluster/api/api-client.ts';
import { StoreRequestError } from '../cluster/api/store-client.ts';
import { WaitTimeoutError } from '../cluster/api/waits.ts';

export type Attempt<T> =
  | { readonly type: 'done'; readonly value: T }
  | { readonly type: Exclude<OutcomeKind, 'done' | 'seen'>; readonly error: Error };

/**
 * Returns the outcome for an error of a cluster. An error that a cluster cannot cause under faults counts as a failure.
 */
function kindOf(error: unknown): Exclude<OutcomeKind, 'done' | 'seen'> {
  if (error instanceof WaitTimeoutError) return 'late';
  if (error instanceof StoreRequestError) return error.definite ? 'refused' : 'unclear';
  const code = error instanceof StatusError ? error.status.code : codeOfClientNode(error);
  if (code === undefined) return 'failed';
  if (code === 409) return 'conflict';
  // After a 504, the outcome is unknown. All other codes are answers, or mean that the request had no effect.
  return code === 504 ? 'unclear' : 'refused';
}

/** Returns the status of an ApiException of @kubernetes/client-node. */
function codeOfClientNode(error: unknown): number | undefined {
  if (!(error instanceof Error && 'code' in error && 'body' in error && 'headers' in error)) return undefined;
  return typeof error.code === 'number' ? error.code : undefined;
}

export async function attempt<T>(run: () => Promise<T>): Promise<Attempt<T>> {
  try {
    return { type: 'done', value: await run() };
  } catch (error) {
    return { type: kindOf(error), error: error instanceof Error ? error : new Error(String(error)) };
  }
}
