/**
 * Adds the overhead, node selector and tolerations of a pod's RuntimeClass to the pod. Refuses pods whose class does
 * not exist, and pods that contradict their class. Models kubernetes plugin/pkg/admission/runtimeclass.
 */

import type { Mutable } from '../../../kubernetes/api/json/json.ts';
import { type StringMap } from '../../../kubernetes/api/object-meta.ts';
import { compareQuantities, parseQuantity } from '../../../kubernetes/api/quantity.ts';
import type { StatusError } from '../../../kubernetes/api/status.ts';
import { forbidden } from '../../../kubernetes/api/status-errors.ts';
import { mergeTolerations } from '../../../kubernetes/kinds/pod/merge-tolerations.ts';
import type { Pod, PodSpec } from '../../../kubernetes/kinds/pod/types.ts';
import type { ResourceList } from '../../../kubernetes/kinds/resource-list.ts';
import type { RuntimeClass } from '../../../kubernetes/kinds/runtimeclass/strategy.ts';
import type { Flow } from '../../../runtime/actor/flow.ts';
import { readThrough } from '../objects/storage/read-through.ts';
import type { AdmissionEnvironment } from './environment.ts';
import { refusedName } from './refused-name.ts';

const podResource = { group: '', resource: 'pods' };
const classResource = { group: 'node.k8s.io', version: 'v1', resource: 'runtimeclasses' };

/** Completes a pod. Throws StatusError Forbidden if the class does not exist or the pod contradicts it. */
export function* admitRuntimeClass(environment: AdmissionEnvironment, pod: Pod): Flow<void> {
  const { runtimeClassName: name = '' } = pod.spec;
  const found = name === '' ? undefined : yield* readThrough(environment, classResource, '', name);
  if (name !== '' && found === undefined) {
    throw refusal(pod, `pod rejected: RuntimeClass ${JSON.stringify(name)} not found`);
  }
  applyRuntimeClass(pod, found as RuntimeClass | undefined);
}

/** Throws StatusError Forbidden if a valid pod has an overhead, but its class has none. */
export function* checkOverhead(environment: AdmissionEnvironment, pod: Pod): Flow<void> {
  const { runtimeClassName: name = '', overhead } = pod.spec;
  if (overhead === undefined) return;
  const found = name === '' ? undefined : yield* readThrough(environment, classResource, '', name);
  if ((found as RuntimeClass | undefined)?.overhead !== undefined) return;
  throw refusal(pod, 'pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead');
}
function applyRuntimeClass(pod: Pod, runtimeClass: RuntimeClass | undefined): void {
  const spec = pod.spec as Mutable<PodSpec>;
  const { overhead, scheduling } = runtimeClass ?? {};
  const own = spec.overhead ?? {};
  const hasOwn = Object.keys(own).length > 0;
  if (overhead === undefined) return addScheduling(pod, scheduling);
  const { podFixed = {} } = overhead;
  if (hasOwn && !areEqual(own, podFixed)) {
    throw refusal(pod, "pod rejected: Pod's Overhead doesn't match RuntimeClass's defined Overhead");
  }
  if (Object.keys(podFixed).length > 0) spec.overhead = { ...podFixed };
  return addScheduling(pod, scheduling);
}

function addScheduling(pod: Pod, scheduling: RuntimeClass['scheduling']): void {
  if (scheduling === undefined) return;
  const spec = pod.spec as Mutable<PodSpec>;
  const { nodeSelector = {}, tolerations = [] } = scheduling;
  const selector: StringMap = spec.nodeSelector ?? {};
  for (const [key, value] of Object.entries(nodeSelector)) {
    if (!Object.hasOwn(selector, key) || selector[key] === value) continue;
    const own = `pod.spec.nodeSelector[${key}] = ${selector[key]}`;
    const places = `runtimeClass.scheduling.nodeSelector[${key}] = ${value}; ${own}`;
    throw refusal(pod, `conflict: ${places}`);
  }
  if (Object.keys(nodeSelector).length > 0) spec.nodeSelector = { ...selector, ...nodeSelector };
  if (tolerations.length > 0) spec.tolerations = mergeTolerations(spec.tolerations ?? [], tolerations);
}

function areEqual(left: ResourceList, right: ResourceList): boolean {
  const names = Object.keys(left);
  if (names.length !== Object.keys(right).length) return false;
  return names.every((name) => Object.hasOwn(right, name) && isSameAmount(left[name], right[name]));
}

function isSameAmount(left = '', right = ''): boolean {
  const one = parseQuantity(left);
  const other = parseQuantity(right);
  return one !== undefined && other !== undefined && compareQuantities(one, other) === 0;
}

function refusal(pod: Pod, cause: string): StatusError {
  return forbidden(podResource, refusedName({ name: '', object: pod }), cause);
}
