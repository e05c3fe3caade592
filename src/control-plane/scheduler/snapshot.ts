/**
 * The cluster as a scheduling cycle sees it: nodes, and the pods that run on them or are assumed to. It changes between
 * cycles. During a cycle it changes only for trials, which are reverted at once, so no copy is needed.
 *
 * A pod that has just been scheduled is *assumed* on its node until the informer shows it there (confirmed), or its
 * binding fails (forgotten). Otherwise the next cycle would use the same resources again.
 * Models kubernetes pkg/scheduler/backend/cache.
 */

import { assert, must } from '../../base/assert.ts';
import { labelsOf, nameOf, type StringMap } from '../../kubernetes/api/object-meta.ts';
import type { LabelSelector } from '../../kubernetes/api/selectors/label-selector.ts';
import type { Node } from '../../kubernetes/kinds/node/strategy.ts';
import { DevicePlans } from './device-plans.ts';
import { countedSelectorsMax } from './limits.ts';
import { emptyListers, type Listers } from './listers.ts';
import { type MatchCounts, MatchIndex, type MatchScope } from './match-index.ts';
import { NodeInfo } from './node-info.ts';
import { Nominations } from './nominations.ts';
import { type PodInfo, sharesSums } from './pod-info.ts';
import { Tally } from './tally.ts';
import { TermIndex } from './term-index.ts';
import { VolumePlans } from './volume-plans.ts';

export interface Placement {
  readonly pod: PodInfo;
  readonly nodeName: string;
  readonly isAssumed: boolean;
}

const zoneLabel = 'topology.kubernetes.io/zone';
const regionLabel = 'topology.kubernetes.io/region';

export class Snapshot {
  readonly surroundings: Listers;
  readonly terms = new TermIndex();
  readonly nominations = new Nominations();
  readonly volumePlans = new VolumePlans();
  readonly devicePlans = new DevicePlans();
  /** The number of nodes that have an image, by its name. */
  readonly imageNodes = new Tally();
  /** The number of scheduled pods that use a claim, by `namespace/name`. */
  readonly claimUsers = new Tally();
  readonly #nodes = new Map<string, NodeInfo>();
  readonly #placements = new Map<string, Placement>();
  /** Pods whose node does not exist (yet or any more), by node name. */
  readonly #strays = new Map<string, Set<PodInfo>>();
  readonly #matches: MatchIndex;
  #ordered: readonly NodeInfo[] | null = null;

  constructor(surroundings: Listers = emptyListers) {
    this.surroundings = surroundings;
    this.#matches = new MatchIndex(countedSelectorsMax, () => this.#pods());
  }

  get nodeCount(): number {
    return this.#nodes.size;
  }

  /** Returns all nodes, alternating between zones, so that any part of the list contains nodes of every zone. */
  nodes(): readonly NodeInfo[] {
    this.#ordered ??= interleaveZones([...this.#nodes.values()]);
    return this.#ordered;
  }

  node(name: string): NodeInfo | undefined {
    return this.#nodes.get(name);
  }

  /** Returns the last known placement of a pod; undefined if it has none. */
  placementOf(uid: string): Placement | undefined {
    return this.#placements.get(uid);
  }

  /** Returns the node that a pod runs on or is assumed on. */
  nodeNameOf(uid: string): string | undefined {
    return this.#placements.get(uid)?.nodeName;
  }

  isAssumed(uid: string): boolean {
    return this.#placements.get(uid)?.isAssumed ?? false;
  }

  /**
   * Counts the pods of `namespace` that match `selector`, per node name; `live` leaves out those that are being
   * deleted.
   */
  matchCounts(namespace: string, selector: LabelSelector, scope: MatchScope): MatchCounts {
    return this.#matches.counts(namespace, selector, scope);
  }

  /** @internal */
  setNode(node: Node): void {
    const name = nameOf(node);
    const known = this.#nodes.get(name);
    if (known === undefined) {
      const info = new NodeInfo(node);
      this.#countImages(info, 1);
      this.#nodes.set(name, info);
      for (const pod of this.#strays.get(name) ?? []) info.add(pod);
      this.#strays.delete(name);
      this.#ordered = null;
      return;
    }
    if (zoneOf(known.labels) !== zoneOf(labelsOf(node))) this.#ordered = null;
    this.#countImages(known, -1);
    known.replace(node);
    this.#countImages(known, 1);
  }

  /** @internal */
  removeNode(name: string): void {
    const known = this.#nodes.get(name);
    if (known === undefined) return;
    this.#nodes.delete(name);
    this.#countImages(known, -1);
    this.#ordered = null;
    if (known.pods.size > 0) this.#strays.set(name, new Set(known.pods.values()));
  }

  /** Takes a scheduled pod from the informer: confirms an assumed pod, or moves it to its actual node. @internal */
  setPod(pod: PodInfo, nodeName: string): void {
    assert(nodeName !== '', 'a placed pod has a node', { key: pod.key });
    const former = this.#placements.get(pod.uid);
    if (former !== undefined && this.#refresh(former, pod, nodeName)) return;
    if (former !== undefined) this.#take(pod.uid);
    this.#place({ pod, nodeName, isAssumed: false });
  }

  /** @internal */
  removePod(uid: string): void {
    if (this.#placements.has(uid)) this.#take(uid);
  }

  /** Counts `pod` on `nodeName` before it is bound there. @internal */
  assume(pod: PodInfo, nodeName: string): void {
    assert(!this.#placements.has(pod.uid), 'a placed pod is not assumed', { key: pod.key });
    assert(this.#nodes.has(nodeName), 'a pod is assumed on a known node', { nodeName });
    this.#place({ pod, nodeName, isAssumed: true });
  }

  /** Removes an assumed pod. Does nothing if the pod was confirmed or removed. @internal */
  forget(uid: string): void {
    if (this.isAssumed(uid)) this.#take(uid);
  }

  /**
   * Removes a scheduled pod for a trial, and returns its placement for `putBack`. The caller has to put it back in the
   * same cycle, so that nothing else sees the snapshot without the pod.
   */
  lift(uid: string): Placement {
    return this.#take(uid);
  }

  putBack(placement: Placement): void {
    this.#place(placement);
  }

  /** Runs `look` while these unscheduled pods count on `nodeName`. */
  withPods<Result>(pods: readonly PodInfo[], nodeName: string, look: () => Result): Result {
    const before = this.#placements.size;
    for (const pod of pods) this.assume(pod, nodeName);
    try {
      return look();
    } finally {
      for (const pod of pods) this.#take(pod.uid);
      assert(this.#placements.size === before, 'a trial leaves the snapshot as it was', { nodeName });
    }
  }

  *#pods(): Iterable<readonly [PodInfo, string]> {
    for (const { pod, nodeName } of this.#placements.values()) yield [pod, nodeName];
  }

  #place(placement: Placement): void {
    const { pod, nodeName } = placement;
    assert(!this.#placements.has(pod.uid), 'a pod has one place', { key: pod.key, nodeName });
    this.#placements.set(pod.uid, placement);
    const node = this.#nodes.get(nodeName);
    if (node === undefined) this.#strays.set(nodeName, (this.#strays.get(nodeName) ?? new Set()).add(pod));
    else node.add(pod);
    this.#matches.add(pod, nodeName);
    this.terms.add(pod, nodeName);
    for (const claim of pod.claims) this.claimUsers.change(`${pod.namespace}/${claim}`, 1);
  }

  /**
   * Replaces the object of a pod whose node and requests are the same. Returns false if indexes would have to change.
   */
  #refresh(former: Placement, pod: PodInfo, nodeName: string): boolean {
    const known = former.pod;
    if (former.nodeName !== nodeName || !sharesSums(known, pod) || known.isTerminating !== pod.isTerminating)
      return false;
    this.#placements.set(pod.uid, { pod, nodeName, isAssumed: false });
    const node = this.#nodes.get(nodeName);
    if (node !== undefined) node.refresh(pod);
    else this.#strays.get(nodeName)?.add(pod).delete(known);
    return true;
  }

  #countImages({ images }: NodeInfo, difference: number): void {
    for (const name of images.keys()) this.imageNodes.change(name, difference);
  }

  #take(uid: string): Placement {
    const placement = must(this.#placements.get(uid), 'a pod without a place is taken from it');
    const { pod, nodeName } = placement;
    this.#placements.delete(uid);
    this.#nodes.get(nodeName)?.remove(pod);
    const strays = this.#strays.get(nodeName);
    strays?.delete(pod);
    if (strays?.size === 0) this.#strays.delete(nodeName);
    this.#matches.remove(pod, nodeName);
    this.terms.remove(pod, nodeName);
    for (const claim of pod.claims) this.claimUsers.change(`${pod.namespace}/${claim}`, -1);
    return placement;
  }
}

function zoneOf(labels: StringMap): string {
  return `${labels[regionLabel] ?? ''}:${labels[zoneLabel] ?? ''}`;
}

function interleaveZones(nodes: readonly NodeInfo[]): readonly NodeInfo[] {
  const zones = new Map<string, NodeInfo[]>();
  for (const node of nodes) {
    const zone = zoneOf(node.labels);
    const members = zones.get(zone);
    if (members === undefined) zones.set(zone, [node]);
    else members.push(node);
  }
  if (zones.size <= 1) return nodes;
  const ordered: NodeInfo[] = [];
  for (let index = 0; ordered.length < nodes.length; index += 1) {
    for (const members of zones.values()) {
      const member = members[index];
      if (member !== undefined) ordered.push(member);
    }
  }
  return ordered;
}
