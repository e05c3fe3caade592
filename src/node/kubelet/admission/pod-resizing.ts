/**
 * Handles in-place pod resizes for the kubelet: allocates the newly requested resources if the node has room for them.
 * A deferred resize is retried when another pod releases resources. So is the start of a critical pod that waits for
 * the pods it has preempted (its victims).
 * Models kubernetes pkg/kubelet/allocation/allocation_manager.go RetryPendingResizes and handlePodResourcesResize.
 */
import { generationOf } from '../../../kubernetes/api/object-meta.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { ResourceList } from '../../../kubernetes/kinds/resource-list.ts';
import { exceededCapacity, resourceRefusalOf } from '../allocation/admission.ts';
import type { PodAllocation } from '../allocation/pod-allocation.ts';
import { isStatic } from '../context/critical-pod.ts';
import { SyncPass } from '../context/sync-pass.ts';
import type { ActivePods } from './active-pods.ts';
import type { ManagedPod } from './managed-pod.ts';

/** Lets a pod's worker take the steps that are possible now. */
export type SyncPod = (uid: string, pass: SyncPass) => void;

export class PodResizing {
  readonly #allocatable: ResourceList;
  readonly #pods: ReadonlyMap<string, ManagedPod>;
  readonly #active: ActivePods;
  readonly #syncPod: SyncPod;

  constructor(allocatable: ResourceList, pods: ReadonlyMap<string, ManagedPod>, active: ActivePods, syncPod: SyncPod) {
    this.#allocatable = allocatable;
    this.#pods = pods;
    this.#active = active;
    this.#syncPod = syncPod;
  }

  /**
   * Passes the latest version of a pod to its worker, with the newly requested resources if they can be allocated, and
   * with the previously allocated ones otherwise.
   */
  resize(managed: ManagedPod, pass: SyncPass): void {
    const { worker, allocation } = managed;
    if (!worker.isActive) worker.update(allocation.allocated, allocation.pending);
    // A smaller pod leaves resources to others.
    else if (this.#update(managed, pass)) this.retryWaiting(pass);
  }

  /**
   * Checks a resize in progress: records an event when it has completed, or rolls it back if the runtime does not
   * support it. Returns true after a rollback, in which case the caller must advance the worker again.
   */
  follow(managed: ManagedPod, pass: SyncPass): boolean {
    const { allocation, worker } = managed;
    if (!allocation.isUnderWay) return false;
    const failure = worker.containers.resizeFailure;
    if (failure?.code === 'unsupported') {
      allocation.revert(worker.containers.actuated, failure.message);
      worker.containers.forgetFailures();
      this.#update(managed, pass);
      return true;
    }
    if (!worker.containers.areResizing) {
      allocation.isUnderWay = false;
      pass.event('Normal', 'ResizeCompleted', `Pod resize completed: ${describe(allocation, '')}`);
    }
    return false;
  }

  /** Tries again all pods that wait for resources. */
  retryWaiting({ nowMs, wallMs }: SyncPass): void {
    const waiting = [...this.#pods].filter(
      ([, { allocation, victims, worker }]) =>
        (victims.length > 0 || allocation.pending?.reason === 'Deferred') && !worker.hasEnded,
    );
    for (const [uid, managed] of waiting) {
      const pass = new SyncPass(nowMs, wallMs);
      if (this.#pods.has(uid)) this.resize(managed, pass);
      this.#syncPod(uid, pass);
    }
  }

  #update(managed: ManagedPod, pass: SyncPass): boolean {
    const { allocation, worker } = managed;
    const isAllocated = allocation.isResized && this.#allocate(managed, pass);
    if (!allocation.isResized && !isAllocated) allocation.clearPending();
    worker.update(allocation.allocated, allocation.pending);
    return isAllocated;
  }

  #allocate(managed: ManagedPod, pass: SyncPass): boolean {
    const { allocation } = managed;
    const { desired } = allocation;
    const infeasible = isStatic(desired)
      ? 'In-place resize of static-pods is not supported'
      : (allocation.refusal ?? exceededCapacity(desired, this.#allocatable));
    if (infeasible !== null) return defer(allocation, 'Infeasible', infeasible, pass);
    const others = this.#active.without(managed);
    const refusal = resourceRefusalOf(desired, others, this.#allocatable, (each) => this.#active.requestsOf(each));
    if (refusal !== null) return defer(allocation, 'Deferred', refusal.message, pass);
    allocation.allocate();
    pass.event('Normal', 'ResizeStarted', `Pod resize started: ${describe(allocation, '')}`);
    return true;
  }
}

function defer(allocation: PodAllocation, reason: 'Infeasible' | 'Deferred', message: string, pass: SyncPass): false {
  if (allocation.defer(reason, message)) {
    pass.event('Warning', `Resize${reason}`, `Pod resize ${reason}: ${describe(allocation, message)}`);
  }
  return false;
}

/** Returns the JSON that kubelet's events about a resize contain. */
function describe({ desired }: PodAllocation, error: string): string {
  const listOf = (containers: Pod['spec']['containers'] = []): object[] =>
    containers.map(({ name, resources = {} }) => ({ name, resources }));
  const { containers, initContainers = [] } = desired.spec;
  const sidecars = initContainers.filter(({ restartPolicy }) => restartPolicy === 'Always');
  return JSON.stringify({
    containers: listOf(containers),
    ...(sidecars.length === 0 ? {} : { initContainers: listOf(sidecars) }),
    generation: generationOf(desired),
    ...(error === '' ? {} : { error }),
  });
}
