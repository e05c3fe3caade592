/**
 * Lists the pods that currently occupy a node's resources, and caches their resource requests. The kubelet uses it to
 * decide whether a new or resized pod fits on the node.
 */
import { type NanoAmounts, podRequests } from '../../../kubernetes/kinds/pod/requests.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { ManagedPod } from './managed-pod.ts';

export class ActivePods {
  readonly #pods: ReadonlyMap<string, ManagedPod>;
  /** Cached by pod spec, because every admission sums the requests of all active pods. */
  readonly #requests = new WeakMap<Pod['spec'], NanoAmounts>();

  constructor(pods: ReadonlyMap<string, ManagedPod>) {
    this.#pods = pods;
  }

  /** Returns the admitted pods that have not ended, without `own`. */
  without(own: ManagedPod): readonly Pod[] {
    const others = [...this.#pods.values()].filter((each) => each !== own && !each.isNew && each.worker.isActive);
    return others.map(({ worker }) => worker.pod);
  }

  requestsOf(pod: Pod): NanoAmounts {
    const known = this.#requests.get(pod.spec);
    if (known !== undefined) return known;
    const requests = podRequests(pod);
    this.#requests.set(pod.spec, requests);
    return requests;
  }
}
