/**
 * Finds the steps of a fault plan that had no effect. A stress run with such a step has not tested what the user meant,
 * so its outcome is `unknown` instead of `ok`.
 */
import { faultNames } from '../../../../cluster/faults/core/kinds.ts';
import type { FaultPlan, FaultStep } from '../../../../cluster/faults/core/plan.ts';
import { readyFaultPlans } from '../../../../cluster/faults/core/ready-plans.ts';
import { type FaultReport, faultProblem, type InjectedFault } from '../../../../cluster/faults/core/report.ts';

/** `plan` is null for a function, whose result is a report if it has run a plan. */
export function idleSteps(plan: FaultPlan | null, result: unknown): readonly string[] {
  const { faults } = (result ?? {}) as Partial<FaultReport>;
  if (!Array.isArray(faults)) return [];
  const hasHit = faults.some((fault) => problemOf(fault) === null);
  if (plan === null)
    return hasHit ? [] : faults.slice(0, 1).map((fault) => `no fault had an effect: ${problemOf(fault)}`);
  // A built-in plan has to suit runs of any length, and clusters of any shape.
  if (hasHit && Object.values(readyFaultPlans).some(({ description }) => description === plan.description)) return [];
  return plan.steps.flatMap((step, index) => {
    const reason = whyIdle(
      step,
      faults.filter((fault) => fault.step === index),
    );
    return reason === null ? [] : `step ${index + 1} (${faultNames.find((name) => name in step)}) ${reason}`;
  });
}

function whyIdle({ when }: FaultStep, faults: readonly InjectedFault[]): string | null {
  const [first] = faults;
  if (first === undefined) return 'had not begun when the run ended. Raise seconds, or let the step begin earlier';
  const unhealed = faults.find(({ healError }) => healError !== undefined);
  if (unhealed !== undefined) return `did not end: ${unhealed.healError}`;
  if (faults.some((fault) => problemOf(fault) === null)) return null;
  const suspect = when !== undefined && first.prevented?.startsWith(when) ? 'trigger' : 'target';
  return `had no effect: ${problemOf(first)}. Correct its ${suspect}, or remove the step`;
}

/** A fault of a node also hits its kubelet, but one of pods has no effect besides that on their programs. */
function problemOf(fault: InjectedFault): string | null {
  const isOfPods = fault.targets.every((target) => target.startsWith('pod/'));
  return faultProblem(fault) ?? (isOfPods && fault.missed !== undefined ? `it ${fault.missed}` : null);
}
