/**
 * Checks whether a pod can run on a node: resources, node affinity, host ports, taints. The scheduler has checked the
 * same, but on older data, and pods can also be bound without it. Models kubernetes pkg/kubelet/lifecycle/predicate.go.
 */

import type { StringMap } from '../../../kubernetes/api/object-meta.ts';
import { requiredNodes } from '../../../kubernetes/kinds/pod/node-selector.ts';
import { type NanoAmounts, nanoAmountsOf, podRequests } from '../../../kubernetes/kinds/pod/requests.ts';
import type { Taint } from '../../../kubernetes/kinds/pod/scheduling-types.ts';
import { untoleratedTaint } from '../../../kubernetes/kinds/pod/toleration.ts';
import type { ContainerPort, Pod } from '../../../kubernetes/kinds/pod/types.ts';
import { isExtendedResource } from '../../../kubernetes/kinds/resource-checks.ts';
import type { ResourceList } from '../../../kubernetes/kinds/resource-list.ts';
import { isStatic } from '../context/critical-pod.ts';
import { hostPortsOf } from '../context/host-ports.ts';
import { podsPerNodeMax } from '../limits.ts';
import type { MissingResource } from './preemption.ts';
import { displayUnitOf, nanosPerUnit } from './resource-units.ts';

/** Why a node does not take a pod, as the pod's status has it. */
export interface Refusal {
  readonly reason: string;
  readonly message: string;
}

export interface AdmittingNode {
  readonly name: string;
  readonly labels: StringMap;
  readonly taints: readonly Taint[];
  readonly allocatable: ResourceList;
}

/** Returns why `pod` cannot run on the node beside `others`, which are the node's active pods; null if it can. */
export function refusalOf(
  pod: Pod,
  others: readonly Pod[],
  node: AdmittingNode,
  requestsOf: RequestsOf = podRequests,
): Refusal | null {
  return resourceRefusalOf(pod, others, node.allocatable, requestsOf) ?? generalRefusalOf(pod, others, node);
}

/** Returns the resources that a pod requests. */
export type RequestsOf = (pod: Pod) => NanoAmounts;

/** Returns why a pod cannot run on the node for reasons other than resources. */
export function generalRefusalOf(pod: Pod, others: readonly Pod[], node: AdmittingNode): Refusal | null {
  return affinityRefusalOf(pod, node) ?? portRefusalOf(pod, others) ?? taintRefusalOf(pod, node);
}

/** Returns an error message if a resized pod requests more CPU or memory than the whole node has, otherwise null. */
export function exceededCapacity(pod: Pod, allocatable: ResourceList): string | null {
  const capacity = nanoAmountsOf(allocatable);
  const requests = podRequests(pod);
  for (const name of ['memory', 'cpu']) {
    const requested = requests.get(name) ?? 0n;
    const most = capacity.get(name) ?? 0n;
    if (requested <= most) continue;
    const unit = displayUnitOf(name);
    return `Node didn't have enough capacity: ${name}, requested: ${requested / unit}, capacity: ${most / unit}`;
  }
  return null;
}

/** Returns why a pod cannot run on the node for want of resources; null if there are enough. */
export function resourceRefusalOf(
  pod: Pod,
  others: readonly Pod[],
  allocatable: ResourceList,
  requestsOf: RequestsOf = podRequests,
): Refusal | null {
  const [first] = insufficientResources(pod, others, allocatable, requestsOf);
  return first === undefined ? null : outOfResource(first);
}

/** Returns how much is missing of each resource that `others` leave too little of. */
export function missingResources(
  pod: Pod,
  others: readonly Pod[],
  allocatable: ResourceList,
): readonly MissingResource[] {
  return insufficientResources(pod, others, allocatable, podRequests).map(
    ({ resource, requested, used, capacity }) => ({
      resource,
      nanos: requested + used - capacity,
    }),
  );
}

/**
 * A resource of which a node has too little left, in billionths of a unit. `pods`, the number of pods, is one of them.
 */
interface InsufficientResource {
  readonly resource: string;
  readonly requested: bigint;
  readonly used: bigint;
  readonly capacity: bigint;
}

function insufficientResources(
  pod: Pod,
  others: readonly Pod[],
  allocatable: ResourceList,
  requestsOf: RequestsOf,
): readonly InsufficientResource[] {
  const found: InsufficientResource[] = [];
  const amounts = nanoAmountsOf(allocatable);
  const podsMax = amounts.get('pods') ?? BigInt(podsPerNodeMax) * nanosPerUnit;
  const count = BigInt(others.length) * nanosPerUnit;
  if (count + nanosPerUnit > podsMax) {
    found.push({ resource: 'pods', requested: nanosPerUnit, used: count, capacity: podsMax });
  }
  const requests = [...requestsOf(pod)].filter(([, amount]) => amount > 0n);
  if (requests.length === 0) return found;
  const inUse = others.map(requestsOf);
  const served = servedByDevices(pod);
  for (const [resource, requested] of requests) {
    // Skip resources that DRA provides, and extended resources that the node does not list (they may be cluster-level).
    if (served.has(resource) || (!amounts.has(resource) && isExtendedResource(resource))) continue;
    const used = inUse.reduce((sum, each) => sum + (each.get(resource) ?? 0n), 0n);
    const capacity = amounts.get(resource) ?? 0n;
    if (used + requested > capacity) found.push({ resource, requested, used, capacity });
  }
  return found;
}

/** Returns the extended resources that the scheduler has backed with DRA devices. The node does not count these. */
function servedByDevices({ status }: Pod): ReadonlySet<string> {
  const mappings = status?.extendedResourceClaimStatus?.requestMappings ?? [];
  return new Set(mappings.map(({ resourceName }) => resourceName));
}

function outOfResource({ resource, requested, used, capacity }: InsufficientResource): Refusal {
  const unit = displayUnitOf(resource);
  const amounts = `requested: ${requested / unit}, used: ${used / unit}, capacity: ${capacity / unit}`;
  return { reason: `OutOf${resource}`, message: `Node didn't have enough resource: ${resource}, ${amounts}` };
}

function affinityRefusalOf(pod: Pod, node: AdmittingNode): Refusal | null {
  const isWanted = requiredNodes(pod);
  if (isWanted === null || isWanted(node)) return null;
  return failed('NodeAffinity', "node(s) didn't match Pod's node affinity/selector");
}

function portRefusalOf(pod: Pod, others: readonly Pod[]): Refusal | null {
  const wanted = hostPortsOf(pod);
  if (wanted.length === 0) return null;
  const taken = others.flatMap(hostPortsOf);
  const isTaken = wanted.some((port) => taken.some((other) => doCollide(port, other)));
  return isTaken ? failed('NodePorts', "node(s) didn't have free ports for the requested pod ports") : null;
}

/**
 * Only taints with the effect NoExecute count here: the others are for the scheduler. Static pods run whatever the
 * taints.
 */
function taintRefusalOf(pod: Pod, { taints }: AdmittingNode): Refusal | null {
  if (isStatic(pod) || untoleratedTaint(taints, pod.spec.tolerations ?? [], ['NoExecute']) === undefined) return null;
  return failed('TaintToleration', "node(s) had taints that the pod didn't tolerate");
}

function failed(predicate: string, description: string): Refusal {
  return { reason: predicate, message: `Predicate ${predicate} failed: ${description}` };
}

function doCollide(left: ContainerPort, right: ContainerPort): boolean {
  if (left.hostPort !== right.hostPort || (left.protocol ?? 'TCP') !== (right.protocol ?? 'TCP')) return false;
  const own = left.hostIP ?? '';
  const other = right.hostIP ?? '';
  return isAny(own) || isAny(other) || own === other;
}

function isAny(address: string): boolean {
  return address === '' || address === '0.0.0.0';
}
