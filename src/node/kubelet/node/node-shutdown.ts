/**
 * Stops the pods of a node that is about to be shut down: the ordinary ones first, within their part of the grace
 * period, then the critical ones within the rest. New pods are refused from then on. Models kubernetes
 * pkg/kubelet/nodeshutdown/nodeshutdown_manager.go.
 */

import type { KillPod } from '../admission/pod-admission.ts';
import type { Refusal } from '../allocation/admission.ts';
import { isCritical } from '../context/critical-pod.ts';
import { SyncPass } from '../context/sync-pass.ts';
import type { PodWorker } from '../pod/pod-worker.ts';

/** As ShutdownGracePeriod and ShutdownGracePeriodCriticalPods of a kubelet's configuration. */
export interface ShutdownPlan {
  /** The whole grace period. */
  readonly graceMs: number;
  /** The part of it that is left for the critical pods. */
  readonly criticalMs: number;
}

const message = 'Pod was terminated in response to imminent node shutdown.';
const failure = { reason: 'Terminated', message, disruption: message };
const refusal: Refusal = { reason: 'NodeShutdown', message: 'Pod was rejected as the node is shutting down.' };

export class NodeShutdown {
  readonly #killPod: KillPod;
  #plan: ShutdownPlan | null = null;
  #criticalAtMs = Number.POSITIVE_INFINITY;
  #hasStoppedOrdinary = false;
  #hasStoppedCritical = false;

  constructor(killPod: KillPod) {
    this.#killPod = killPod;
  }

  get hasBegun(): boolean {
    return this.#plan !== null;
  }

  /** When the critical pods are stopped at the latest; infinite once they are, and while there is no shutdown. */
  get nextAtMs(): number {
    return this.#hasStoppedCritical ? Number.POSITIVE_INFINITY : this.#criticalAtMs;
  }

  /** Why no pod is admitted any more; null while there is no shutdown. */
  get refusal(): Refusal | null {
    return this.hasBegun ? refusal : null;
  }

  /** Begins the shutdown; a second request changes nothing. */
  begin(plan: ShutdownPlan, nowMs: number): void {
    if (this.#plan !== null) return;
    this.#plan = plan;
    this.#criticalAtMs = nowMs + Math.max(0, plan.graceMs - plan.criticalMs);
  }

  /** Stops those pods whose turn has come; to be called when time has passed and when a pod has changed. */
  advance(workers: Iterable<PodWorker>, { nowMs, wallMs }: Pick<SyncPass, 'nowMs' | 'wallMs'>): void {
    if (this.#plan === null) return;
    const active = [...workers].filter(({ isActive }) => isActive);
    const { pods, graceMs } = this.#due(active, this.#plan, nowMs);
    for (const { uid } of pods) this.#killPod(uid, failure, graceMs, new SyncPass(nowMs, wallMs));
  }

  #due(active: readonly PodWorker[], { graceMs, criticalMs }: ShutdownPlan, nowMs: number): DuePods {
    const ordinary = active.filter(({ pod }) => !isCritical(pod));
    if (!this.#hasStoppedOrdinary) {
      this.#hasStoppedOrdinary = true;
      if (ordinary.length > 0) return { pods: ordinary, graceMs: graceMs - criticalMs };
    }
    if (this.#hasStoppedCritical || (ordinary.length > 0 && nowMs < this.#criticalAtMs))
      return { pods: [], graceMs: 0 };
    this.#hasStoppedCritical = true;
    return { pods: active.filter(({ pod }) => isCritical(pod)), graceMs: criticalMs };
  }
}

/** Pods to be stopped now, and how long their containers get. */
interface DuePods {
  readonly pods: readonly PodWorker[];
  readonly graceMs: number;
}
