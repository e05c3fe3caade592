/**
 * Runs the option `check` of a stress test after the faults have ended, and retries it until it passes or `settleMs` is
 * over.
 */
import type { Cluster } from '../../cluster/cluster.ts';
import { withinTime } from '../../runtime/fabric/deadline.ts';
import { type Attempt, attempt, poll } from '../common/attempt.ts';
import { sourceOf } from '../user-code/user-lines.ts';
import { comparedValues } from './core/names.ts';
import type { CheckResult } from './core/verdict.ts';
import { WorkloadInvariant } from './core/workload-invariant.ts';
import type { StressOptions } from './options.ts';
import { maxWaitMs } from './workload.ts';

export async function runCheck(
  cluster: Cluster,
  { check, settleMs = maxWaitMs }: StressOptions,
  hasEnded: () => boolean,
): Promise<readonly CheckResult[]> {
  if (check === undefined || hasEnded()) return [];
  const { clock, faults } = cluster.inspection;
  const invariant = new WorkloadInvariant('check', 'the final state is right', () => cluster.nowMs());
  const failures: Error[] = [];
  const checkOnce = async (): Promise<Attempt<void> | null> => {
    const checking = attempt(async () => throwIfNegative(await check(cluster)));
    const outcome = await withinTime<Attempt<void> | null>(clock, checking, maxWaitMs, null);
    if (outcome?.type === 'failed') failures.push(outcome.error);
    return outcome;
  };
  // The time to settle begins when the last held request has arrived, unless that is held for good.
  const heldMs = Math.min(Math.max(0, faults.heldUntilMs - cluster.nowMs()), 2 * maxWaitMs);
  const outcome = await poll(cluster, checkOnce, (each) => each?.type === 'done' || hasEnded(), heldMs + settleMs);
  if (outcome === null) invariant.doubt = 'the check timed out';
  else if (outcome.type !== 'done')
    invariant.note(String(outcome.error), { source: sourceOf(outcome.error), values: comparedValues(outcome.error) });
  else invariant.skip(retryText, failures.length);
  return invariant.results();
}

const retryText =
  'it failed, and passed at a later attempt. Make sure that it does not use up the data that it compares';

function throwIfNegative(result: unknown): void {
  if (result instanceof Error) throw result;
  if (result === false) throw new Error('check has returned false');
}
