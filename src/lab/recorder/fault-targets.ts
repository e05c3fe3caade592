/**
 * Tracks which faults currently affect each pod and node, whether a fault plan or a method call has injected them.
 * `RunRecorder` draws them as lanes in the timeline chart of a run.
 */

import type { ClusterEvent } from '../../cluster/events.ts';
import { podTargetName } from '../../cluster/fabric/core/pod-reach.ts';
import type { KubernetesObject } from '../../kubernetes/api/kubernetes-object.ts';

/** `faults` is null for a pod that is gone. */
type Listener = (target: string, faults: readonly string[] | null) => void;

export class FaultTargets {
  readonly #faults = new Map<string, readonly string[]>();
  readonly #nodesByPod = new Map<string, string>();
  readonly #onChange: Listener;
  /** The members of the partition that a call has made. */
  #partitioned: readonly string[] = [];

  constructor(onChange: Listener) {
    this.#onChange = onChange;
  }

  /** Takes a change of a pod, which shares the faults of its node. */
  place({ metadata: { namespace = 'default', name = '' }, spec }: KubernetesObject, isDeleted: boolean): void {
    const pod = podTargetName({ namespace, name });
    if (isDeleted) {
      this.#nodesByPod.delete(pod);
      this.#faults.delete(pod);
      this.#onChange(pod, null);
    } else if (spec?.nodeName) {
      this.#nodesByPod.set(pod, spec.nodeName);
      this.#report(pod);
    }
  }

  take(event: ClusterEvent): void {
    if (event.type === 'faultBegan' || event.type === 'faultHealed') {
      const { type, fault } = event;
      const targets = event.targets.map((target) => (fault === 'deletePods' ? podOf(target) : target));
      if (type === 'faultBegan') this.#begin(fault, targets);
      if (type === 'faultHealed' || event.isInstant) this.#end(fault, targets);
    } else if (event.type === 'partitioned' || event.type === 'healed') {
      this.#end('partition', this.#partitioned);
      this.#partitioned = event.type === 'healed' ? [] : event.groups.flat();
      this.#begin('partition', this.#partitioned);
    } else if (event.type === 'killed') {
      this.#begin('kill', [event.name]);
      // The kubelet restarts a pod without an event.
      if (event.name.startsWith('pod/')) this.#end('kill', [event.name]);
    } else if (event.type === 'restarted') this.#end('kill', [event.name]);
    else if (event.type === 'paused') this.#begin('pause', [event.name]);
    else if (event.type === 'resumed') this.#end('pause', [event.name]);
  }

  #begin(fault: string, targets: readonly string[]): void {
    for (const target of targets)
      if (/^(pod\/|node-\d+$)/.test(target)) this.#set(target, [...(this.#faults.get(target) ?? []), fault]);
  }

  #end(fault: string, targets: readonly string[]): void {
    for (const target of targets) {
      const faults = this.#faults.get(target) ?? [];
      if (faults.includes(fault)) this.#set(target, faults.toSpliced(faults.indexOf(fault), 1));
    }
  }

  #set(target: string, faults: readonly string[]): void {
    this.#faults.set(target, faults);
    this.#report(target);
    for (const [pod, node] of this.#nodesByPod) if (node === target) this.#report(pod);
  }

  #report(target: string): void {
    const names = [target, this.#nodesByPod.get(target) ?? ''];
    this.#onChange(target, [...new Set(names.flatMap((name) => this.#faults.get(name) ?? []))]);
  }
}

/** Takes `NAMESPACE/NAME`. */
function podOf(key: string): string {
  const [namespace = '', name = ''] = key.split('/');
  return podTargetName({ namespace, name });
}
