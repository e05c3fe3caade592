/**
 * Builds the Kubernetes Events of a running FaultPlan object: about the plan, and about the nodes and pods that its
 * faults affect.
 */

import type { KubeObject } from '../../../../kubernetes/api/object-meta.ts';
import type { Occurrence } from '../../../../kubernetes/kinds/event/event-correlator.ts';
import { memberOf } from '../../../../runtime/actor/address.ts';
import { readPodChoice } from '../pod-targets.ts';
import { type FaultProgress, faultProblem } from '../report.ts';

/**
 * Returns what happened when a fault began, could not begin, or could not be healed. `nodes` are the names of all
 * nodes.
 */
export function eventsOf(plan: KubeObject, fault: FaultProgress, nodes: readonly string[]): readonly Occurrence[] {
  const { step, targets, prevented } = fault;
  const problem = faultProblem(fault);
  const failure = prevented === null ? 'FaultNotHealed' : 'FaultPrevented';
  const label = `step ${step} (${fault.fault})`;
  const about = (object: KubeObject, message: string): Occurrence => {
    const type = problem === null ? 'Normal' : 'Warning';
    return { object, fieldPath: '', type, reason: problem === null ? 'FaultBegan' : failure, message };
  };
  if (problem !== null) return [about(plan, `${label}: ${problem}`)];
  const concerned = targets.flatMap((target) => objectOf(fault, target, nodes));
  const message = `${fault.fault} by the fault plan ${plan.metadata.name}`;
  return [about(plan, `${label} of ${targets.join(', ')}`), ...concerned.map((object) => about(object, message))];
}

/** Returns the object that stands for a target in the API. Masters have none. */
function objectOf({ fault }: FaultProgress, target: string, nodes: readonly string[]): readonly KubeObject[] {
  if (fault === 'deletePods') {
    const [namespace = '', name = ''] = target.split('/');
    return [{ apiVersion: 'v1', kind: 'Pod', metadata: { name, namespace } }];
  }
  const pod = readPodChoice(target);
  if (pod?.name !== undefined)
    return [{ apiVersion: 'v1', kind: 'Pod', metadata: { name: pod.name, namespace: pod.namespace } }];
  const name = memberOf(target);
  // As in the events of kubelets, the uid of a node is its name.
  return nodes.includes(name) ? [{ apiVersion: 'v1', kind: 'Node', metadata: { name, uid: name } }] : [];
}
