/**
 * Pods that are nominated to a node but not scheduled yet, because preemption makes room for them there. Other pods are
 * checked as if these already ran on the node, unless the others have a higher priority.
 * Models kubernetes pkg/scheduler/backend/queue/nominator.go.
 */
import { must } from '../../base/assert.ts';
import type { PodInfo } from './pod-info.ts';

const none: ReadonlyMap<string, PodInfo> = new Map();

export class Nominations {
  readonly #nodeOf = new Map<string, string>();
  readonly #byNode = new Map<string, Map<string, PodInfo>>();

  get size(): number {
    return this.#nodeOf.size;
  }

  nodeNameOf(uid: string): string | undefined {
    return this.#nodeOf.get(uid);
  }

  /** Returns the pods that are nominated to a node, by uid. */
  on(nodeName: string): ReadonlyMap<string, PodInfo> {
    return this.#byNode.get(nodeName) ?? none;
  }

  /** Nominates `pod` to a node, which replaces an earlier nomination. @internal */
  set(pod: PodInfo, nodeName: string): void {
    this.delete(pod.uid);
    this.#nodeOf.set(pod.uid, nodeName);
    this.#byNode.set(nodeName, (this.#byNode.get(nodeName) ?? new Map<string, PodInfo>()).set(pod.uid, pod));
  }

  /** @internal */
  delete(uid: string): void {
    const nodeName = this.#nodeOf.get(uid);
    if (nodeName === undefined) return;
    this.#nodeOf.delete(uid);
    const pods = must(this.#byNode.get(nodeName), 'a nominated pod is known at its node');
    pods.delete(uid);
    if (pods.size === 0) this.#byNode.delete(nodeName);
  }
}
