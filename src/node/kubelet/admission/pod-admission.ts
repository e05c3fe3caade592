/**
 * Kubelet admission: decides whether the node accepts a pod that was newly bound to it. A rejected pod fails. A
 * critical pod that lacks only resources is admitted anyway: less important pods (its victims) are preempted, and it
 * starts when they have ended.
 * Models kubernetes pkg/kubelet/allocation/allocation_manager.go AddPod and pkg/kubelet/preemption/preemption.go.
 */
import { labelsOf, type StringMap, uidOf } from '../../../kubernetes/api/object-meta.ts';
import type { Node } from '../../../kubernetes/kinds/node/strategy.ts';
import type { Taint } from '../../../kubernetes/kinds/pod/scheduling-types.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { ResourceList } from '../../../kubernetes/kinds/resource-list.ts';
import { generalRefusalOf, missingResources, type Refusal, refusalOf } from '../allocation/admission.ts';
import { insufficientMessage, planPreemption, preemptionFailure } from '../allocation/preemption.ts';
import { sysctlRefusalOf } from '../allocation/sysctls.ts';
import { isCritical } from '../context/critical-pod.ts';
import { SyncPass } from '../context/sync-pass.ts';
import type { PodFailure } from '../pod/pod-termination.ts';
import type { ActivePods } from './active-pods.ts';
import type { ManagedPod } from './managed-pod.ts';

/** Marks a pod as failed and stops its containers within `graceMs`. */
export type KillPod = (uid: string, failure: PodFailure, graceMs: number, pass: SyncPass) => void;

/**
 * Returns why the node admits no such pod at the moment, even if it has enough resources; null if it does. As
 * PodAdmitHandler in pkg/kubelet/lifecycle.
 */
export type AdmitHandler = (pod: Pod) => Refusal | null;

export interface AdmissionOptions {
  readonly nodeName: string;
  readonly allocatable: ResourceList;
  /** The node's initial labels, used until `setNode` delivers the Node object from the API server. */
  readonly labels?: StringMap;
}

/** `victims`: uids of pods that have to end first. */
type Decision =
  | { readonly type: 'admitted'; readonly victims: readonly string[] }
  | { readonly type: 'refused'; readonly refusal: Refusal };

export class PodAdmission {
  readonly #options: AdmissionOptions;
  readonly #pods: ReadonlyMap<string, ManagedPod>;
  readonly #active: ActivePods;
  readonly #handlers: readonly AdmitHandler[];
  readonly #killPod: KillPod;
  #labels: StringMap;
  #taints: readonly Taint[] = [];

  constructor(
    options: AdmissionOptions,
    pods: ReadonlyMap<string, ManagedPod>,
    active: ActivePods,
    handlers: readonly AdmitHandler[],
    killPod: KillPod,
  ) {
    this.#options = options;
    this.#pods = pods;
    this.#active = active;
    this.#handlers = handlers;
    this.#killPod = killPod;
    this.#labels = options.labels ?? {};
  }

  /** Takes the labels and taints that the API shows. */
  setNode(node: Node): void {
    this.#labels = labelsOf(node);
    this.#taints = node.spec?.taints ?? [];
  }

  /** Decides about a pod, unless that was done before or the pod is being stopped anyway. */
  admit(managed: ManagedPod, pass: SyncPass): void {
    if (!managed.isNew) return;
    const { pod, isEnding } = managed.worker;
    const decision = isEnding || pod.metadata.deletionTimestamp !== undefined ? null : this.#decide(managed);
    // If the decision throws, the pod stays new and must not run.
    managed.isNew = false;
    if (decision === null) return;
    if (decision.type === 'refused') managed.worker.refuse(decision.refusal, pass);
    else this.#preempt(managed, decision.victims, pass);
  }

  /** Tells whether a pod still waits for its admission or its victims. A terminating pod does not wait. */
  mustWait(managed: ManagedPod): boolean {
    if (managed.isNew) return !managed.worker.isRemoved;
    if (managed.victims.length === 0) return false;
    const { isEnding, isRemoved, pod } = managed.worker;
    const isLeaving = isEnding || isRemoved || pod.metadata.deletionTimestamp !== undefined;
    if (!isLeaving && managed.victims.some((uid) => this.#pods.get(uid)?.worker.hasEnded === false)) return true;
    managed.victims = [];
    return false;
  }

  #decide(managed: ManagedPod): Decision {
    const { pod } = managed.worker;
    const forbidden = sysctlRefusalOf(pod);
    if (forbidden !== null) return { type: 'refused', refusal: forbidden };
    for (const handler of this.#handlers) {
      const refusal = handler(pod);
      if (refusal !== null) return { type: 'refused', refusal };
    }
    const { nodeName: name, allocatable } = this.#options;
    const others = this.#active.without(managed);
    const node = { name, allocatable, labels: this.#labels, taints: this.#taints };
    const refusal = isCritical(pod)
      ? generalRefusalOf(pod, others, node)
      : refusalOf(pod, others, node, (each) => this.#active.requestsOf(each));
    if (refusal !== null) return { type: 'refused', refusal };
    return isCritical(pod) ? this.#makeRoom(pod, others) : { type: 'admitted', victims: [] };
  }

  #makeRoom(pod: Pod, others: readonly Pod[]): Decision {
    const plan = planPreemption(pod, others, missingResources(pod, others, this.#options.allocatable));
    if (plan.type === 'victims') return { type: 'admitted', victims: plan.pods.map(uidOf) };
    return {
      type: 'refused',
      refusal: { reason: 'UnexpectedAdmissionError', message: insufficientMessage(plan.left) },
    };
  }

  #preempt(managed: ManagedPod, victims: readonly string[], { nowMs, wallMs }: SyncPass): void {
    managed.victims = victims;
    for (const uid of victims) {
      const pass = new SyncPass(nowMs, wallMs);
      const isEnding = this.#pods.get(uid)?.worker.isEnding;
      if (isEnding === false) pass.event('Warning', preemptionFailure.reason, preemptionFailure.message);
      this.#killPod(uid, preemptionFailure, Number.POSITIVE_INFINITY, pass);
    }
  }
}
