/**
 * Tracks the resources of one pod's containers during an in-place resize. *Desired* resources are those in the pod
 * spec, *allocated* ones are those that the kubelet has granted, and *actuated* ones are those that the runtime has
 * applied. A restarted kubelet recovers the allocation from the pod's status.
 * Models kubernetes pkg/kubelet/allocation/state.
 */
import { equalJson } from '../../../kubernetes/api/json/json.ts';
import { generationOf } from '../../../kubernetes/api/object-meta.ts';
import type { Container, ContainerStatus, Pod, ResourceRequirements } from '../../../kubernetes/kinds/pod/types.ts';

/** Resources by the name of the container. */
export type Allocation = ReadonlyMap<string, ResourceRequirements>;

/** A resize for which the node has not allocated the resources. */
export interface PendingResize {
  /** `Infeasible`: the resize can never succeed on this node. `Deferred`: there is no room for it at the moment. */
  readonly reason: 'Infeasible' | 'Deferred';
  readonly message: string;
  /** The generation of the pod's spec that asks for it. */
  readonly generation: number;
}

export class PodAllocation {
  #desired: Pod;
  #allocated: Allocation;
  #pending: PendingResize | null = null;
  /** A resize that the runtime does not support; it is not tried again until the spec asks for something else. */
  #refused: { readonly desired: Allocation; readonly message: string } | null = null;
  #isResized: boolean;
  /** Resources were allocated, and the containers do not all have them yet. */
  isUnderWay = false;

  constructor(pod: Pod) {
    this.#desired = pod;
    this.#allocated = allocationInStatus(pod);
    this.#isResized = !isEqual(this.#allocated, requestedBy(pod));
  }

  /** The pod as the API has it. */
  get desired(): Pod {
    return this.#desired;
  }

  /** If the spec has not changed, it stays the same object, so that what was computed from it can be kept. */
  set desired(pod: Pod) {
    const { spec } = this.#desired;
    const isSameSpec = equalJson(spec, pod.spec);
    this.#desired = isSameSpec ? { ...pod, spec } : pod;
    if (!isSameSpec) this.#isResized = !isEqual(this.#allocated, requestedBy(pod));
  }

  /** The pod with the allocated resources in its spec. */
  get allocated(): Pod {
    const { spec } = this.#desired;
    if (!this.isResized) return this.#desired;
    const withAllocated = (container: Container): Container => {
      const resources = this.#allocated.get(container.name);
      return resources === undefined ? container : { ...container, resources };
    };
    const { initContainers } = spec;
    const init = initContainers === undefined ? {} : { initContainers: initContainers.map(withAllocated) };
    return { ...this.#desired, spec: { ...spec, containers: spec.containers.map(withAllocated), ...init } };
  }

  /** The spec asks for other resources than are allocated. */
  get isResized(): boolean {
    return this.#isResized;
  }

  get pending(): PendingResize | null {
    return this.#pending;
  }

  /** Why the runtime does not support the current resize; null when it does, or was not asked yet. */
  get refusal(): string | null {
    const { desired, message } = this.#refused ?? {};
    return desired !== undefined && isEqual(desired, requestedBy(this.#desired)) ? (message ?? '') : null;
  }

  /** Allocates what the spec asks for. */
  allocate(): void {
    this.#allocated = requestedBy(this.#desired);
    this.#isResized = false;
    this.#pending = null;
    this.isUnderWay = true;
  }

  /** Drops the pending resize, because the spec matches the allocation again. */
  clearPending(): void {
    this.#pending = null;
  }

  /** Notes why a resize has to wait; returns false when that was known. */
  defer(reason: PendingResize['reason'], message: string): boolean {
    const next = { reason, message, generation: generationOf(this.#desired) };
    if (this.#pending !== null && equalJson(next, this.#pending)) return false;
    this.#pending = next;
    return true;
  }

  /** The runtime does not support the resize: the allocation becomes what the containers have, `actuated`. */
  revert(actuated: Allocation, message: string): void {
    this.#refused = { desired: requestedBy(this.#desired), message };
    this.#allocated = new Map([...this.#allocated].map(([name, resources]) => [name, actuated.get(name) ?? resources]));
    this.#isResized = !isEqual(this.#allocated, requestedBy(this.#desired));
    this.isUnderWay = false;
  }
}

/** Returns the containers that can be resized. */
function resizable({ spec }: Pod): readonly Container[] {
  const sidecars = (spec.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy === 'Always');
  return [...spec.containers, ...sidecars];
}

function requestedBy(pod: Pod): Allocation {
  return new Map(resizable(pod).map(({ name, resources = {} }) => [name, resources]));
}

function isEqual(left: Allocation, right: Allocation): boolean {
  return left === right || equalJson([...left], [...right]);
}

function allocationInStatus(pod: Pod): Allocation {
  const { containerStatuses = [], initContainerStatuses = [] } = pod.status ?? {};
  const statuses = [...containerStatuses, ...initContainerStatuses];
  return new Map(
    resizable(pod).map(({ name, resources = {} }) => {
      const status = statuses.find((each) => each.name === name);
      return [name, status?.resources === undefined ? resources : allocatedIn(status, resources)];
    }),
  );
}

/**
 * Returns the allocated resources of a container. Its status has the allocated requests, and the requests and limits
 * that the container has; limits that are allocated but not applied yet are those of the spec.
 */
function allocatedIn(
  { resources: actuated = {}, allocatedResources = {} }: ContainerStatus,
  spec: ResourceRequirements,
) {
  const isSame = (left: object = {}, right: object = {}): boolean => equalJson(left, right);
  if (isSame(allocatedResources, actuated.requests))
    return isSame(actuated.requests, spec.requests) && isSame(actuated, spec) ? spec : actuated;
  return isSame(allocatedResources, spec.requests) ? spec : { ...actuated, requests: allocatedResources };
}
