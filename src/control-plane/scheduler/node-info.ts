/**
 * A node in the scheduler's snapshot: the object, and the sums over the pods that run on it or are assumed to. Plugins
 * only read it.
 * Models kubernetes pkg/scheduler/framework/types.go NodeInfo.
 */

import { assert } from '../../base/assert.ts';
import { labelsOf, nameOf, type StringMap } from '../../kubernetes/api/object-meta.ts';
import type { Node } from '../../kubernetes/kinds/node/strategy.ts';
import { normalizeImageName } from '../../kubernetes/kinds/pod/image-name.ts';
import type { Taint } from '../../kubernetes/kinds/pod/scheduling-types.ts';
import type { HostPort, PodInfo } from './pod-info.ts';
import { type Amounts, addAmounts, amountsOf } from './resources.ts';

const noTaints: readonly Taint[] = [];
const noImages: ReadonlyMap<string, number> = new Map();

export class NodeInfo {
  readonly name: string;
  #node: Node;
  #labels: StringMap;
  // Copied out of the Node, because a cycle reads them for hundreds of nodes, and following pointers would be slower.
  #taints: readonly Taint[];
  #isCordoned: boolean;
  #allocatable: Amounts;
  #images: ReadonlyMap<string, number>;
  readonly #pods = new Map<string, PodInfo>();
  readonly #requested = new Map<string, number>();
  readonly #scoringRequested = new Map<string, number>();
  readonly #ports = new Map<number, HostPort[]>();

  constructor(node: Node) {
    this.name = nameOf(node);
    this.#node = node;
    this.#labels = labelsOf(node);
    this.#taints = node.spec?.taints ?? noTaints;
    this.#isCordoned = node.spec?.unschedulable === true;
    this.#allocatable = allocatableOf(node);
    this.#images = imagesOf(node);
  }

  get node(): Node {
    return this.#node;
  }

  get labels(): StringMap {
    return this.#labels;
  }

  get taints(): readonly Taint[] {
    return this.#taints;
  }

  get isCordoned(): boolean {
    return this.#isCordoned;
  }

  /** The size in bytes of each image on the node, under each of its names. */
  get images(): ReadonlyMap<string, number> {
    return this.#images;
  }

  get allocatable(): Amounts {
    return this.#allocatable;
  }

  /** The sum of the requests of the node's pods. */
  get requested(): Amounts {
    return this.#requested;
  }

  /** The same, but pods without requests count with small amounts. */
  get scoringRequested(): Amounts {
    return this.#scoringRequested;
  }

  get pods(): ReadonlyMap<string, PodInfo> {
    return this.#pods;
  }

  /** Tells whether a pod on this node uses the host port `wanted`, at the same address or at all addresses. */
  hasPort(wanted: HostPort): boolean {
    return (this.#ports.get(wanted.port) ?? []).some(
      ({ protocol, address }) =>
        protocol === wanted.protocol &&
        (address === wanted.address || address === '0.0.0.0' || wanted.address === '0.0.0.0'),
    );
  }

  /** @internal */
  replace(node: Node): void {
    assert(nameOf(node) === this.name, 'a node keeps its name', { name: this.name });
    this.#node = node;
    this.#labels = labelsOf(node);
    this.#taints = node.spec?.taints ?? noTaints;
    this.#isCordoned = node.spec?.unschedulable === true;
    this.#allocatable = allocatableOf(node);
    this.#images = imagesOf(node);
  }

  /** Replaces a pod by a newer version with the same requests and labels. @internal */
  refresh(pod: PodInfo): void {
    assert(this.#pods.has(pod.uid), 'only a counted pod is refreshed', { key: pod.key });
    this.#pods.set(pod.uid, pod);
  }

  /** @internal */
  add(pod: PodInfo): void {
    assert(!this.#pods.has(pod.uid), 'a pod is counted once', { key: pod.key });
    this.#pods.set(pod.uid, pod);
    addAmounts(this.#requested, pod.requests);
    addAmounts(this.#scoringRequested, pod.scoringRequests);
    for (const port of pod.hostPorts) this.#ports.set(port.port, [...(this.#ports.get(port.port) ?? []), port]);
  }

  /** Removes a pod. `pod` must be the same value that was added. @internal */
  remove(pod: PodInfo): void {
    assert(this.#pods.get(pod.uid) === pod, 'only a counted pod is removed', { key: pod.key });
    this.#pods.delete(pod.uid);
    addAmounts(this.#requested, pod.requests, -1);
    addAmounts(this.#scoringRequested, pod.scoringRequests, -1);
    for (const port of pod.hostPorts) {
      const rest = (this.#ports.get(port.port) ?? []).filter((held) => held !== port);
      if (rest.length === 0) this.#ports.delete(port.port);
      else this.#ports.set(port.port, rest);
    }
  }
}

function imagesOf(node: Node): ReadonlyMap<string, number> {
  const images = node.status?.images ?? [];
  if (images.length === 0) return noImages;
  return new Map(
    images.flatMap(({ names = [], sizeBytes = 0 }) =>
      names.map((name) => [normalizeImageName(name), sizeBytes] as const),
    ),
  );
}

/**
 * Nodes of the same size share one `allocatable` object, so they also share its parsed amounts, which then stay in the
 * CPU cache during a cycle.
 */
const amountsByList = new WeakMap<object, Amounts>();

function allocatableOf({ status }: Node): Amounts {
  const list = status?.allocatable ?? {};
  const amounts = amountsByList.get(list) ?? amountsOf(list);
  amountsByList.set(list, amounts);
  return amounts;
}
