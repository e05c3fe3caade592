/**
 * Finds the steps of a fault plan that had no effect, or none on the load. A stress run with such a step has not tested
 * what the user meant, so its outcome is `unknown` instead of `ok`.
 */
import { faultNames } from '../../../../cluster/faults/core/kinds.ts';
import type { FaultPlan, FaultStep } from '../../../../cluster/faults/core/plan.ts';
import { readyFaultPlans } from '../../../../cluster/faults/core/ready-plans.ts';
import { type FaultReport, faultProblem, type InjectedFault } from '../../../../cluster/faults/core/report.ts';
import { nameOf } from '../../../../kubernetes/api/object-meta.ts';
import type { Pod } from '../../../../kubernetes/kinds/pod/types.ts';
import type { Doubt } from './rule.ts';

interface Use {
  /** The paths of the pods and actors that have talked to others during the load. Null if that is not known. */
  readonly talkers: ReadonlySet<string> | null;
  /** The pods when the load began. */
  readonly pods: readonly Pod[];
  readonly actors: readonly string[];
}

/** Returns a doubt if all faults have hit pods, nodes or actors that took no part in the load. */
export function unusedTargets(faults: readonly InjectedFault[], { talkers, pods, actors }: Use): readonly Doubt[] {
  const targets = new Set(faults.flatMap((fault) => (problemOf(fault) === null ? fault.targets : [])));
  if (talkers === null || targets.size === 0) return [];
  const usedPods = new Set([...talkers].flatMap((path) => /^pod\/(\S+)/.exec(path)?.[1] ?? []));
  const usedMembers = new Set([...talkers].map((path) => path.split('/')[0]));
  const areKnown = [...usedPods].every((name) => pods.some((pod) => nameOf(pod) === name));
  const isUnused = (target: string): boolean => {
    const [member = '', ...rest] = target.replace(/ in .*/, '').split('/');
    const pod = pods.find((each) => nameOf(each) === rest.at(-1));
    if (pod !== undefined) return !usedPods.has(nameOf(pod));
    if (actors.includes(member)) return !usedMembers.has(member);
    const hasUsedPod = pods.some((each) => each.spec.nodeName === member && usedPods.has(nameOf(each)));
    return member.startsWith('node-') && usedPods.size > 0 && areKnown && !hasUsedPod;
  };
  const reason = `the load has never used ${[...targets].join(', ')}. A Service chooses a pod for each connection, so send the header connection: close, or choose another target`;
  return [...targets].every(isUnused) ? [{ name: 'the faults miss the load', reason }] : [];
}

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
