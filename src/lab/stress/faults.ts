/** Runs the faults of a stress run, which the user gives as a fault plan or as a function. */

import type { Cluster } from '../../cluster/cluster.ts';
import type { FaultPlan } from '../../cluster/faults/core/plan.ts';
import type { FaultReport } from '../../cluster/faults/core/report.ts';

/**
 * A fault plan, or a function that injects arbitrary faults. The function should return soon after the signal is
 * aborted, and resolve once all its faults have ended. The verdict contains its result.
 */
export type StressFaults = FaultPlan | ((cluster: Cluster, signal: AbortSignal) => Promise<unknown>);

/**
 * Starts the faults of the test's options, and the additional ones that the trial has, such as those that `fuzz` chose.
 * Resolves when all faults have ended, soon after the signal is aborted.
 */
export async function runFaults(
  faults: StressFaults | undefined,
  trialFaults: FaultPlan | null,
  cluster: Cluster,
  signal: AbortSignal,
): Promise<unknown> {
  const asked =
    typeof faults === 'function' ? faults(cluster, signal) : faults && cluster.faults.run(faults, { signal });
  if (trialFaults === null) return asked;
  const [report, more] = await Promise.all([asked, cluster.faults.run(trialFaults, { signal })]);
  return typeof faults === 'object' ? joined(report as FaultReport, more) : (report ?? more);
}

function joined(report: FaultReport, more: FaultReport): FaultReport {
  const faults = [...report.faults, ...more.faults].toSorted((left, right) => left.fromMs - right.fromMs);
  return { ...report, faults };
}
