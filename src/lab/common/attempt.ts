/**
 * Helpers with which workloads and checks call a cluster under faults. `attempt` runs an operation and classifies its
 * outcome: `done`, `refused` (no effect), `conflict`, `unclear` (indeterminate), `late` (a wait timed out) or `failed`
 * (an error that no fault explains). The file also has helpers for polling and for concurrent attempts.
 */

import { inspect } from 'node:util';
import { StatusError } from '../../cluster/api/api-client.ts';
import { WaitTimeoutError } from '../../cluster/api/wait-timeout-error.ts';
import { Cluster } from '../../cluster/cluster.ts';
import type { Status } from '../../kubernetes/api/status.ts';
import { isNotFound } from '../../kubernetes/api/status-errors.ts';
import { isOutcomeUnknown } from '../../kubernetes/api/store-failures.ts';
import { AskFailedError, StreamEndedError } from '../../runtime/actor/failure.ts';
import { withinTime } from '../../runtime/fabric/deadline.ts';
import { StoreRequestError } from '../../store/client/store-request-error.ts';
import { Deadline, type WaitClock } from '../../waiting/deadline.ts';
import { waitUntil } from '../../waiting/wait-until.ts';
import type { OutcomeKind } from '../stress/core/meter.ts';
import { causesOf } from '../user-code/user-lines.ts';
import { networkOutcome } from './network-errors.ts';

export type Attempt<T> =
  | { readonly type: 'done'; readonly value: T }
  | { readonly type: Exclude<OutcomeKind, 'done' | 'seen'>; readonly error: Error };

const faultErrors: ReadonlySet<unknown> = new Set([
  'AskFailedError',
  'HeldWriteError',
  'StatusError',
  'StoreRequestError',
  'StreamEndedError',
]);

/**
 * Returns the outcome for an error of a cluster. An error that a cluster cannot cause under faults counts as a failure.
 */
export function kindOf(error: unknown): Exclude<OutcomeKind, 'done' | 'seen'> {
  if (error instanceof WaitTimeoutError) return 'late';
  if (error instanceof AskFailedError && isCausedByFault(error)) return error.failure.definite ? 'refused' : 'unclear';
  if (error instanceof StreamEndedError && isCausedByFault(error)) return 'unclear';
  if (error instanceof StoreRequestError) return error.definite ? 'refused' : 'unclear';
  const status = error instanceof StatusError ? error.status : statusOfClientNode(error);
  if (status === undefined) return networkOutcome(error) ?? 'failed';
  if (status.code === 409) return 'conflict';
  return isOutcomeUnknown(status) ? 'unclear' : 'refused';
}

/**
 * Returns whether a fault can explain an actor's error. It compares names, because errors lose their class in transit.
 */
export function isCausedByFault(error: unknown): boolean {
  return faultErrors.has(causesOf(error).at(-1)?.name);
}

/** Returns the status of an ApiException of @kubernetes/client-node, whose body is a Status or its text. */
function statusOfClientNode(error: unknown): Pick<Status, 'code' | 'message'> | undefined {
  if (!(error instanceof Error && 'code' in error && 'body' in error && 'headers' in error)) return undefined;
  const { code, body } = error;
  const [, message = ''] = /"message":"([^"]*)"/.exec(typeof body === 'string' ? body : JSON.stringify(body)) ?? [];
  return typeof code === 'number' ? { code, message } : undefined;
}

export async function attempt<T>(run: () => Promise<T>): Promise<Attempt<T>> {
  try {
    return { type: 'done', value: await run() };
  } catch (thrown) {
    const error = decisiveError(thrown);
    return { type: kindOf(error), error: asError(error) };
  }
}

/** If a block with `using` fails and so does its disposal, the block's error counts, unless only the other is a bug. */
function decisiveError(thrown: unknown): unknown {
  if (!(thrown instanceof Error && thrown.name === 'SuppressedError' && 'suppressed' in thrown && 'error' in thrown))
    return thrown;
  const ofBlock = decisiveError(thrown.suppressed);
  return kindOf(ofBlock) !== 'failed' && kindOf(thrown.error) === 'failed' ? thrown.error : ofBlock;
}

/** User code can throw any value, even one that `String` refuses. */
export function asError(thrown: unknown): Error {
  if (thrown instanceof Error) return thrown;
  const hasText = typeof thrown !== 'object' || thrown instanceof Object;
  return new Error(hasText ? String(thrown) : inspect(thrown));
}

export function hadNoEffect({ type }: Attempt<unknown>): boolean {
  return type === 'refused' || type === 'conflict';
}

/** Resolves with null if the object of a request does not exist. */
export function unlessAbsent<T>(reply: Promise<T>): Promise<T | null> {
  return reply.catch((error: unknown) => (isNotFound(error) ? null : Promise.reject(error)));
}

/** Makes several attempts at the same moment. Resolves with the results of those that succeed within a time. */
export async function atOnce<T>(
  cluster: Cluster,
  count: number,
  withinMs: number,
  run: (index: number) => Promise<T>,
): Promise<readonly T[]> {
  const results = [] as T[];
  const endMs = cluster.nowMs() + withinMs;
  const attempts = Array.from({ length: count }, async (_, index) => {
    const outcome = await attempt(() => run(index));
    if (outcome.type === 'done' && cluster.nowMs() < endMs) results.push(outcome.value);
  });
  await withinTime<unknown>(cluster.inspection.clock, Promise.all(attempts), withinMs, null);
  return [...results];
}

/** Returns the time of a cluster as its client sees it: a sleep also lasts while the client is paused. */
export function clockOf(cluster: Cluster): WaitClock {
  return { monotonicMs: () => cluster.nowMs(), sleep: (durationMs) => cluster.sleep(durationMs) };
}

/**
 * Calls `read` until its result is final or the time is over, and resolves with the last result. By default, each pause
 * is a quarter of the time waited, so that a long wait is cheap.
 */
export async function poll<T>(
  cluster: Cluster,
  read: () => T | Promise<T>,
  isFinal: (result: T) => boolean,
  withinMs: number,
  pauseMs?: number,
): Promise<T> {
  let result: T | undefined;
  const check = async (): Promise<boolean> => {
    result = await read();
    return isFinal(result);
  };
  await waitUntil(
    new Deadline(clockOf(cluster), withinMs),
    check,
    (elapsedMs) => pauseMs ?? Math.max(50, elapsedMs / 4),
  );
  return result as T;
}
