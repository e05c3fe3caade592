/**
 * Sets the priority of new pods by their PriorityClass, and refuses a second default class.
 * Models kubernetes plugin/pkg/admission/priority.
 */

import type { Mutable } from '../../../kubernetes/api/json/json.ts';
import { type KubeObject, nameOf } from '../../../kubernetes/api/object-meta.ts';
import { forbidden } from '../../../kubernetes/api/status-errors.ts';
import type { Pod, PodSpec } from '../../../kubernetes/kinds/pod/types.ts';
import type { PriorityClass } from '../../../kubernetes/kinds/priorityclass/strategy.ts';
import type { AdmissionEnvironment } from './environment.ts';
import { refusedName } from './refused-name.ts';

const podName = { group: '', resource: 'pods' };
const priorityClassName = { group: 'scheduling.k8s.io', version: 'v1', resource: 'priorityclasses' };

/**
 * Sets priority and preemption policy. Throws StatusError Forbidden if the class does not exist, or the pod has other
 * values.
 */
export function setPriority(environment: AdmissionEnvironment, pod: Pod): void {
  const spec = pod.spec as Mutable<PodSpec>;
  const name = spec.priorityClassName ?? '';
  const found = name === '' ? defaultClass(environment) : classOf(environment, name);
  const pods = refusedName({ name: '', object: pod });
  if (name !== '' && found === undefined) {
    throw forbidden(podName, pods, `no PriorityClass with name ${name} was found`);
  }
  const priority = found?.value ?? 0;
  if (spec.priority !== undefined && spec.priority !== priority) {
    const cause =
      `the integer value of priority (${spec.priority}) must not be provided in pod spec; ` +
      `priority admission controller computed ${priority} from the given PriorityClass name`;
    throw forbidden(podName, pods, cause);
  }
  const policy = found?.preemptionPolicy ?? 'PreemptLowerPriority';
  if (spec.preemptionPolicy !== undefined && spec.preemptionPolicy !== policy) {
    const cause =
      `the string value of PreemptionPolicy (${spec.preemptionPolicy}) must not be provided in pod spec; ` +
      `priority admission controller computed ${policy} from the given PriorityClass name`;
    throw forbidden(podName, pods, cause);
  }
  if (name === '' && found !== undefined) spec.priorityClassName = nameOf(found);
  spec.priority = priority;
  spec.preemptionPolicy = policy;
}

/** Throws StatusError Forbidden for a second default class. */
export function admitPriorityClass(environment: AdmissionEnvironment, priorityClass: PriorityClass): void {
  if (priorityClass.globalDefault !== true) return;
  const other = defaultClass(environment);
  if (other === undefined || nameOf(other) === nameOf(priorityClass)) return;
  const cause =
    `PriorityClass ${nameOf(other)} is already marked as default. ` +
    'Only one PriorityClass can be marked as globalDefault';
  throw forbidden(priorityClassName, refusedName({ name: '', object: priorityClass }), cause);
}

function classOf(environment: AdmissionEnvironment, name: string): PriorityClass | undefined {
  const { stored } = environment.catalog.mustServe(priorityClassName);
  return environment.cache.get(stored, '', name)?.object as PriorityClass | undefined;
}

/**
 * Returns the default class. If two API servers have admitted a default class at the same time, the class with the
 * lower value is used.
 */
function defaultClass(environment: AdmissionEnvironment): PriorityClass | undefined {
  const { stored } = environment.catalog.mustServe(priorityClassName);
  let best: PriorityClass | undefined;
  environment.cache.scanAll(stored, (entry) => {
    const candidate = entry.object as KubeObject as PriorityClass;
    if (candidate.globalDefault === true && (best === undefined || candidate.value < best.value)) best = candidate;
    return true;
  });
  return best;
}

/** Restores the priority that an update omits, so that a client can send the manifest of a pod again. */
export function keepPriority(pod: Mutable<Pod>, old: Pod): void {
  const { priority = old.spec.priority, preemptionPolicy = old.spec.preemptionPolicy } = pod.spec;
  if (priority !== undefined && pod.spec.priority === undefined) pod.spec = { ...pod.spec, priority };
  if (preemptionPolicy !== undefined && pod.spec.preemptionPolicy === undefined) {
    pod.spec = { ...pod.spec, preemptionPolicy };
  }
}
