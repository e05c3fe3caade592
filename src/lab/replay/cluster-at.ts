/**
 * Implements `Run.at` of `replay`: runs a saved trial (the seed, options and faults of one run) again on this thread,
 * and forks its cluster at a given time, so that the user can inspect that state.
 */

import type { Cluster } from '../../cluster/cluster.ts';
import { ForkError } from '../../cluster/lifecycle/fork-error.ts';
import { MessageInterceptor } from '../engine/core/interceptor.ts';
import type { RecordedDelays } from '../engine/core/recorded-delays.ts';
import type { Trial } from '../engine/core/trial.ts';
import { runTrial } from '../engine/run-trial.ts';

/** The fork comes after everything that happens at the moment itself. */
const afterMs = 1e-6;
/** While a fault begins or ends, a cluster cannot be forked. It is tried again after this time. */
const busyMs = 1;

/**
 * Resolves with the fork when the test has ended, so that nothing of the test runs beside it. A moment during the start
 * gives the cluster as it is after the start. Rejects with ForkError.
 */
export async function clusterAt(trial: Trial, delays: RecordedDelays | null, atMs: number): Promise<Cluster> {
  const forking: Promise<Cluster | Error>[] = [];
  const forkIn = (cluster: Cluster, delayMs: number): void => {
    const fork = (): Promise<Cluster | Error> =>
      cluster.inspection.fork(new MessageInterceptor(trial, delays)).catch((error: Error) => {
        if (error instanceof ForkError && error.code === 'busy') forkIn(cluster, busyMs);
        return error;
      });
    cluster.inspection.clock.after(delayMs, () => forking.push(fork()));
  };
  const onCluster = (cluster: Cluster): void => forkIn(cluster, Math.max(0, atMs - cluster.nowMs()) + afterMs);
  await runTrial(trial, { delays, onCluster });
  const fork = (await forking.at(-1)) ?? new ForkError('stopped', 'the cluster had stopped at that moment');
  if (fork instanceof Error) throw fork;
  return fork;
}
