/**
 * Evicts pods when the node runs out of memory: one after each measurement, until enough is available. While memory is
 * short, and for a while after, the node has MemoryPressure and admits no BestEffort pods. The order of the pods is
 * decided in eviction.ts.
 * Models kubernetes pkg/kubelet/eviction/eviction_manager.go.
 */
import { parseQuantity, valueOf } from '../../../kubernetes/api/quantity.ts';
import { qosClassOf } from '../../../kubernetes/kinds/pod/qos.ts';
import { tolerates } from '../../../kubernetes/kinds/pod/toleration.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { ResourceList } from '../../../kubernetes/kinds/resource-list.ts';
import type { KillPod } from '../admission/pod-admission.ts';
import type { Refusal } from '../allocation/admission.ts';
import type { SyncPass } from '../context/sync-pass.ts';
import type { KubeletLimits } from '../limits.ts';
import type { PodWorker } from '../pod/pod-worker.ts';
import { evictedFirst, evictionMessage } from './eviction.ts';

const pressureTaint = { key: 'node.kubernetes.io/memory-pressure', effect: 'NoSchedule' } as const;

export class MemoryEviction {
  readonly #limits: KubeletLimits;
  readonly #capacityBytes: number;
  readonly #killPod: KillPod;
  #hasPressure = false;
  /** When memory was last found to be short. */
  #shortAtMs = 0;

  /** Without a memory capacity nothing is ever short. */
  constructor(limits: KubeletLimits, capacity: ResourceList, killPod: KillPod) {
    const memory = parseQuantity(capacity['memory'] ?? '0');
    this.#limits = limits;
    this.#capacityBytes = memory === undefined ? 0 : valueOf(memory);
    this.#killPod = killPod;
  }

  get hasPressure(): boolean {
    return this.#hasPressure;
  }

  /** Takes what each pod uses, in bytes by uid; evicts one if that is too much. */
  measured(usedBytes: ReadonlyMap<string, number>, workers: Iterable<PodWorker>, pass: SyncPass): void {
    if (this.#capacityBytes === 0) return;
    const active = [...workers].filter(({ isActive }) => isActive);
    const candidates = active.map(({ pod, uid }) => ({ pod, uid, usedBytes: usedBytes.get(uid) ?? 0 }));
    const thresholdBytes = this.#limits.evictionMemoryBytes;
    const availableBytes = candidates.reduce((left, candidate) => left - candidate.usedBytes, this.#capacityBytes);
    if (availableBytes >= thresholdBytes) {
      this.#hasPressure &&= pass.nowMs < this.#shortAtMs + this.#limits.pressureTransitionMs;
      return;
    }
    this.#hasPressure = true;
    this.#shortAtMs = pass.nowMs;
    const first = evictedFirst(candidates);
    if (first === undefined) return;
    const message = evictionMessage(first, { availableBytes, thresholdBytes });
    pass.event('Warning', 'Evicted', message);
    this.#killPod(first.uid, { reason: 'Evicted', message, disruption: message }, 0, pass);
  }

  /** Returns why a pod is not admitted: it requests nothing while memory is short, and does not tolerate that. */
  refusalOf(pod: Pod): Refusal | null {
    if (!this.#hasPressure || qosClassOf(pod) !== 'BestEffort') return null;
    if ((pod.spec.tolerations ?? []).some((toleration) => tolerates(toleration, pressureTaint))) return null;
    return { reason: 'Evicted', message: 'The node had condition: [MemoryPressure]. ' };
  }
}
