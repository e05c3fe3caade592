/**
 * Catches the uncaught errors of a user's test code, so that the lab can report them as failures instead of the process
 * ending. A scope is the async context that says to which test or client the running code belongs.
 */
import type { Cluster } from '../../cluster/cluster.ts';
import { type Scope, scopes } from '../../platform/nodejs/scopes/scope.ts';
import { containTests } from '../../platform/nodejs/scopes/uncaught.ts';
import { setTimeout } from '../../waiting/real-timers.ts';

export { containTests };

type OnError = NonNullable<Scope['onUncaught']>;

/** Runs code in real time. Its uncaught errors go to `onError` while `containTests` is in effect. */
export function runContained<Result>(
  onError: OnError,
  work: () => Promise<Result>,
  scope: object = {},
): Promise<Result> {
  const release = containTests();
  return scopes.run({ ...scope, onUncaught: onError, onExit: onError }, work).finally(release);
}

/**
 * Reports what would otherwise end the process: an error without a scope, such as that of a subscriber, and an empty
 * event loop. A test runner with a listener of its own keeps these errors. Returns the function that stops it.
 */
export function takeFatalErrors(cluster: Cluster, onError: OnError, hasFailed: () => boolean): () => void {
  if (process.listenerCount('uncaughtException') > 0) return () => {};
  const onUncaught = (error: unknown): void => onError(error);
  const onIdle = (): void => onError(new Error('the test awaits a Promise, but nothing is left that could settle it'));
  const release = (): void => void process.off('uncaughtException', onUncaught);
  process.on('uncaughtException', onUncaught).once('beforeExit', onIdle);
  return () => {
    process.off('beforeExit', onIdle);
    // A subscriber that has failed does so until the cluster stops, and RxJS throws its errors from a timer.
    if (hasFailed()) cluster.inspection.events$.subscribe({ complete: () => setTimeout(release, 1) });
    else release();
  };
}
