/**
 * The types of the views that the dashboard draws. They are plain data, which the dashboard server or the worker of the
 * playground sends to the page as JSON.
 */

import type { InjectedFault } from '../../../../cluster/faults/core/report.ts';
import type { ActorInfo } from '../../../../cluster/reports/core/actor-tree.ts';
import type { LifeState, LogPositions } from '../../../../cluster/reports/core/cluster-status.ts';
import type { ReplicaRole } from '../../../../lab/reports/core/picture/recording.ts';

/** The masters, nodes and pods at one moment. */
export interface BoardView {
  /** The time of the cluster, from which ages are counted. */
  readonly nowMs: number;
  readonly cluster: ClusterView;
  /** In the order of their names. */
  readonly masters: readonly MasterView[];
  /** In the order of their names. If there are more than can be shown, those with problems come first. */
  readonly nodes: readonly NodeView[];
}

/** Why data may no longer be true. */
export interface Staleness {
  readonly reason: string;
  /** When the data was last current. Null if that was before the board began. */
  readonly sinceMs: number | null;
}

/** The state of the whole cluster. */
export interface ClusterView {
  readonly name: string;
  readonly ready: boolean;
  /** The first reason why the masters are not ready, or null. */
  readonly missing: string | null;
  /** The masters that are down, paused, cut off or not ready. The cluster can be ready without them. */
  readonly impaired: readonly string[];
  readonly leader: string | null;
  readonly term: number;
  /** Null until the first nodes are known, and likewise for pods. */
  readonly nodes: Tally | null;
  readonly pods: Tally | null;
  /** The pods that have no node yet. */
  readonly unscheduled: PodsView;
  /** Applies to all nodes and pods. */
  readonly stale: Staleness | null;
  readonly notes: readonly string[];
  readonly rollouts: readonly string[];
}

export interface Tally {
  readonly count: number;
  readonly ready: number;
}

export interface MasterView {
  readonly name: string;
  /** The role that its replica believes it has, so a partition can have two leaders. Null if that is unknown. */
  readonly role: ReplicaRole | null;
  readonly ready: boolean;
  /** The roles that this master leads: `store`, `controllers`, `scheduler`. */
  readonly leads: readonly string[];
  /** The parts that are down, paused or disconnected, in words, or an empty string. */
  readonly trouble: string;
  /** False if only some parts are paused, because each of those is resumed by its own path. */
  readonly isPaused: boolean;
  readonly isDown: boolean;
  readonly parts: readonly PartView[];
  /** The last positions that its replica has reported. */
  readonly log: LogPositions | null;
  /** Applies to the log. */
  readonly stale: Staleness | null;
}

export interface PartView {
  readonly path: string;
  /** Such as `API server`. */
  readonly title: string;
  readonly state: LifeState;
  /** Whether it leads the store, or holds the lease of its role. Null for a part that has no election. */
  readonly leads: boolean | null;
}

/** What keeps the actors of a node from running. */
export type NodeOutage = 'down' | 'paused';

export interface NodeView {
  readonly name: string;
  /** The condition of the Node object, which changes some time after an outage has begun. */
  readonly ready: boolean;
  readonly outage: NodeOutage | null;
  /** Applies to its pods, whose status nobody reports during an outage. */
  readonly stale: Staleness | null;
  /** The reason why the node is not ready, or an empty string. */
  readonly trouble: string;
  readonly pods: PodsView;
}

export interface PodsView extends Tally {
  /** The first few pods. Empty for nodes beyond `nodesShownMax`. */
  readonly marks: readonly PodMark[];
}

export interface PodMark {
  readonly namespace: string;
  readonly name: string;
  readonly state: 'ready' | 'pending' | 'not ready' | 'terminating';
}

/**
 * The entries that have changed since the last message: `now` (a number), `cluster` (a ClusterView), `master/NAME`
 * (MasterView) and `node/NAME` (NodeView). The first message has all entries.
 */
export interface BoardChange {
  readonly set: Readonly<Record<string, unknown>>;
  readonly gone: readonly string[];
}

/** An entry of the timeline. */
export interface TimelineRow {
  /** Ids ascend. */
  readonly id: number;
  readonly wallMs: number;
  readonly type: 'event' | 'leader' | 'log';
  /** The master or node that the entry is about, or one of its components. Empty for the whole cluster. */
  readonly about: string;
  readonly text: string;
}

/**
 * The number of messages from one actor to another within the last second or so. All nodes are counted together, as
 * `nodes/kubelet`.
 */
export interface MessageRate {
  readonly from: string;
  readonly to: string;
  readonly messagesPerSecond: number;
  readonly bytesPerSecond: number;
}

/** A fault of a plan that is in effect. */
export interface FaultView extends Pick<InjectedFault, 'fault' | 'targets'> {
  readonly leftSeconds: number;
}

/** A kind of objects, with its name for requests. */
export interface KindView {
  readonly resource: string;
  readonly kind: string;
  readonly group: string;
  readonly isNamespaced: boolean;
}

/** Why an object is in its current state. */
export interface WhyView {
  /** The state and its cause. */
  readonly headline: string;
  readonly steps: readonly {
    /** Seconds since the first step. */
    readonly after: string;
    readonly who: string;
    readonly what: string;
    readonly revision: string;
    /** The revisions that led to the step. */
    readonly because: string;
  }[];
  /** Where the time went; empty if that is not known. */
  readonly spent: string;
}

export interface LogView {
  readonly containers: readonly string[];
  /** The container of the lines. */
  readonly container: string;
  readonly text: string;
}

/** Objects in the columns of `kubectl get`. */
export interface TableView {
  readonly columns: readonly string[];
  readonly rows: readonly { readonly namespace: string; readonly name: string; readonly cells: readonly string[] }[];
  readonly isCut: boolean;
}

/** The tree of actors, grouped by the member (a master or a node) to which each belongs. */
export interface ActorsView {
  readonly members: readonly { readonly name: string; readonly actors: readonly ActorInfo[] }[];
  /** The number of actors that were left out, because there are too many. */
  readonly omitted: number;
}
