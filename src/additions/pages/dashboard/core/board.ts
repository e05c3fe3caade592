/**
 * Maintains the board: the dashboard's view of the masters, nodes and pods. It is built from the status of a cluster
 * and from watch events for its Nodes and Pods. All pods are counted, but only the first pods of the first nodes are
 * listed by name.
 */

import type { ClusterStatus } from '../../../../cluster/reports/core/cluster-status.ts';
import type { KubeObject } from '../../../../kubernetes/api/object-meta.ts';
import type { ReplicaRole } from '../../../../lab/reports/core/picture/recording.ts';
import { nodesShownMax, podMarksMax } from './limits.ts';
import { isImpaired, masterView, staleness, whyObjectsAreStale } from './master-views.ts';
import { byName, orderNodes } from './member-order.ts';
import type {
  BoardView,
  ClusterView,
  MasterView,
  NodeOutage,
  NodeView,
  PodMark,
  PodsView,
  Staleness,
  Tally,
} from './messages.ts';

export interface ObjectEvent {
  /** `ADDED`, `MODIFIED`, `DELETED`, or `BOOKMARK` when all present objects have been reported. */
  readonly type: string;
  readonly object: KubeObject;
}

interface Condition {
  readonly type: string;
  readonly status: string;
  readonly reason?: string;
}

interface WithStatus {
  readonly metadata: { readonly deletionTimestamp?: unknown };
  readonly spec?: { readonly nodeName?: string };
  readonly status?: { readonly phase?: string; readonly conditions?: readonly Condition[] };
}

/** The node name under which unscheduled pods are kept. */
const nowhere = '';

export class Board {
  readonly #name: string;
  /** The reason why each node is not Ready. Empty if the node is Ready. */
  readonly #nodes = new Map<string, string>();
  readonly #nodeOfPod = new Map<string, string>();
  readonly #podsByNode = new Map<string, Map<string, PodMark>>();
  /**
   * The cached view of each node that has not changed since it was built, and whether that view lists its pods by name.
   */
  readonly #views = new Map<string, { readonly view: NodeView; readonly hasMarks: boolean }>();
  #outages: ReadonlyMap<string, { readonly outage: NodeOutage; readonly stale: Staleness | null }> = new Map();
  #masters: readonly MasterView[] = [];
  #latest: { readonly status: ClusterStatus; readonly nowMs: number } | null = null;
  #stale: Staleness | null = null;
  /** Whether the watch has reported something since it began. If there are no objects, this is a bookmark. */
  #knowsNodes = false;
  #knowsPods = false;

  /** `name` is the name of the cluster. */
  constructor(name: string) {
    this.#name = name;
  }

  /**
   * Updates the board from the status of the cluster (of which only the masters are used, not the nodes), from the
   * nodes that are down or paused, and from the Raft roles of the replicas.
   */
  takeStatus(
    status: ClusterStatus,
    nowMs: number,
    outages: ReadonlyMap<string, NodeOutage>,
    roles?: ReadonlyMap<string, ReplicaRole>,
  ): void {
    const formerMs = this.#latest?.nowMs ?? null;
    const formers = new Map(this.#masters.map((master) => [master.name, master]));
    this.#latest = { status, nowMs };
    this.#masters = status.masters.map((each) =>
      masterView(each, status, formers.get(each.name), formerMs, roles?.get(each.name) ?? null),
    );
    this.#stale = staleness(whyObjectsAreStale(status), this.#stale, formerMs);
    const before = this.#outages;
    for (const name of [...before.keys(), ...outages.keys()])
      if (before.get(name)?.outage !== outages.get(name)) this.#views.delete(name);
    this.#outages = new Map(
      Array.from(outages, ([name, outage]) => {
        return [name, { outage, stale: staleness(`it is ${outage}`, before.get(name)?.stale ?? null, formerMs) }];
      }),
    );
  }

  takeNode({ type, object }: ObjectEvent): void {
    const { name = '' } = object.metadata;
    this.#knowsNodes = true;
    if (type === 'BOOKMARK') return;
    this.#views.delete(name);
    if (type === 'DELETED') this.#nodes.delete(name);
    else this.#nodes.set(name, troubleOfNode(object as WithStatus));
  }

  takePod({ type, object }: ObjectEvent): void {
    const { name = '', namespace = '' } = object.metadata;
    this.#knowsPods = true;
    if (type === 'BOOKMARK') return;
    const key = `${namespace}/${name}`;
    const pod = object as WithStatus;
    this.#removePod(key);
    if (type === 'DELETED' || pod.status?.phase === 'Succeeded' || pod.status?.phase === 'Failed') return;
    const node = pod.spec?.nodeName ?? nowhere;
    const pods = this.#podsByNode.get(node) ?? new Map<string, PodMark>();
    this.#podsByNode.set(node, pods.set(key, { namespace, name, state: stateOfPod(pod) }));
    this.#nodeOfPod.set(key, node);
    this.#views.delete(node);
  }

  /** Returns null before the first status. The view of a node is the same object until the node changes. */
  view(): BoardView | null {
    if (this.#latest === null) return null;
    const { status, nowMs } = this.#latest;
    const states = Array.from(this.#nodes, ([name, trouble]) => {
      return { name, trouble, ready: trouble === '', outage: this.#outages.get(name)?.outage ?? null };
    });
    const nodes = orderNodes(states).map((state, index) => this.#nodeView(state, index < nodesShownMax));
    return { nowMs, cluster: this.#clusterView(status, nodes), masters: this.#masters.toSorted(byName), nodes };
  }

  #removePod(key: string): void {
    const node = this.#nodeOfPod.get(key);
    if (node === undefined) return;
    this.#nodeOfPod.delete(key);
    this.#views.delete(node);
    const pods = this.#podsByNode.get(node);
    pods?.delete(key);
    if (pods?.size === 0) this.#podsByNode.delete(node);
  }

  #nodeView(state: Omit<NodeView, 'pods' | 'stale'>, hasMarks: boolean): NodeView {
    const { name } = state;
    const known = this.#views.get(name);
    if (known?.hasMarks === hasMarks) return known.view;
    const view = { ...state, stale: this.#outages.get(name)?.stale ?? null, pods: this.#podsOf(name, hasMarks) };
    this.#views.set(name, { view, hasMarks });
    return view;
  }

  #podsOf(node: string, hasMarks: boolean): PodsView {
    const pods = [...(this.#podsByNode.get(node)?.values() ?? [])];
    const marks = hasMarks ? pods.toSorted(byName).slice(0, podMarksMax) : [];
    return { count: pods.length, ready: pods.filter(({ state }) => state === 'ready').length, marks };
  }

  #clusterView(status: ClusterStatus, nodes: readonly NodeView[]): ClusterView {
    const { ready, missing, leader, term, notes, rollouts = [] } = status;
    const withoutNode = [...this.#podsByNode.keys()].filter((node) => !this.#nodes.has(node));
    const tallies: Tally[] = [
      ...nodes.map(({ pods }) => pods),
      ...withoutNode.map((node) => this.#podsOf(node, false)),
    ];
    const readyPods = tallies.reduce((total, tally) => total + tally.ready, 0);
    return {
      name: this.#name,
      ready,
      missing,
      impaired: status.masters.filter((master) => isImpaired(master, status)).map(({ name }) => name),
      leader,
      term,
      nodes: this.#knowsNodes ? { count: nodes.length, ready: nodes.filter((node) => node.ready).length } : null,
      pods: this.#knowsPods ? { count: this.#nodeOfPod.size, ready: readyPods } : null,
      unscheduled: this.#podsOf(nowhere, true),
      stale: this.#stale,
      notes,
      rollouts,
    };
  }
}

function isReady(conditions: readonly Condition[] = []): boolean {
  return conditions.some(({ type, status }) => type === 'Ready' && status === 'True');
}

function stateOfPod({ metadata, status }: WithStatus): PodMark['state'] {
  if (metadata.deletionTimestamp !== undefined) return 'terminating';
  if (isReady(status?.conditions)) return 'ready';
  return (status?.phase ?? 'Pending') === 'Pending' ? 'pending' : 'not ready';
}

function troubleOfNode({ status }: WithStatus): string {
  if (isReady(status?.conditions)) return '';
  return status?.conditions?.find(({ type }) => type === 'Ready')?.reason ?? 'NotReady';
}
