/**
 * The extension points of the scheduler. A plugin is an object with a name that implements one or more of them.
 * Extension points for many nodes have two steps: the first gets the pod once and returns the function that checks a
 * node. So a plugin can keep intermediate results in a closure, and needs no shared state.
 * Models kubernetes pkg/scheduler/framework/interface.go.
 * Deviates only in form: PreFilter and Filter are one method here, and so are PreScore, Score and NormalizeScore.
 */

import type { Random } from '../../base/random.ts';
import type { Flow } from '../../runtime/actor/flow.ts';
import type { ClusterEvent, ClusterEventType } from './cluster-event.ts';
import type { NodeInfo } from './node-info.ts';
import type { PluginStatus, Rejection } from './plugin-status.ts';
import type { PodInfo } from './pod-info.ts';
import type { Snapshot } from './snapshot.ts';
import type { Writer } from './writer.ts';

export interface Plugin {
  /** The plugin's name in Kubernetes, in configurations and in metrics. */
  readonly name: string;
  /** Types of events after which a pod that this plugin rejected may fit. Absent: all. */
  readonly events?: readonly ClusterEventType[];
  /** Tells whether `event` could help `pod`. Absent: each event of these types could. */
  mayHelp?(pod: PodInfo, event: ClusterEvent): boolean;
}

export interface QueueSortPlugin extends Plugin {
  /** Tells whether `left` is scheduled first. */
  isBefore(left: QueueItem, right: QueueItem): boolean;
}

/** A pod as queue sorting gets it. `order` increases with each pod that enters the queue. */
export interface QueueItem {
  readonly pod: PodInfo;
  readonly enqueuedAtMs: number;
  readonly order: number;
}

/**
 * The result of a filter's preparation. `skip`: the filter rejects no node. `rejected`: it rejects all nodes. `nodes`:
 * each node has to be checked; if `names` is not null, only these nodes are possible.
 */
export type Preparation =
  | { readonly type: 'skip' }
  | { readonly type: 'rejected'; readonly rejection: Rejection }
  | {
      readonly type: 'nodes';
      readonly names: ReadonlySet<string> | null;
      readonly judge: ((node: NodeInfo) => PluginStatus) | null;
    };

export const skip: { readonly type: 'skip' } = Object.freeze({ type: 'skip' });

export function judging(judge: (node: NodeInfo) => PluginStatus): Preparation {
  return { type: 'nodes', names: null, judge };
}

export interface FilterPlugin extends Plugin {
  prepare(pod: PodInfo, snapshot: Snapshot): Preparation;
}

/** Decides whether a pod may enter the active queue. It is called again whenever the pod changes. */
export interface PreEnqueuePlugin extends Plugin {
  preEnqueue(pod: PodInfo): PluginStatus;
}

/**
 * The result of a postFilter plugin. `nominated`: the pod fits on that node when the victims are gone. `helpless`:
 * preemption does not help, and an earlier nomination ends. `pending`: an earlier nomination is still valid.
 */
export type Nomination =
  | { readonly type: 'nominated'; readonly nodeName: string; readonly victims: readonly PodInfo[] }
  | { readonly type: 'helpless'; readonly message: string }
  | { readonly type: 'pending'; readonly message: string };

/** The input of postFilter plugins, for a pod without a feasible node. */
export interface DeadEnd {
  readonly pod: PodInfo;
  readonly snapshot: Snapshot;
  /** By node name, for all nodes that were checked. */
  readonly rejections: ReadonlyMap<string, Rejection>;
  readonly random: Random;
  /** Runs all filters for one node in the current snapshot, with the pods that are nominated to the node. */
  judge(node: NodeInfo): PluginStatus;
}

/**
 * Finds a way to make room for a pod without a feasible node, by preemption for example. It has to leave the snapshot
 * unchanged.
 */
export interface PostFilterPlugin extends Plugin {
  nominate(deadEnd: DeadEnd): Nomination;
}

/**
 * The scores of nodes for one pod. `score` returns any number; higher is better. `normalize` then changes all scores to
 * the range 0 to 100. Without `normalize`, scores have to be in that range.
 */
export interface Scorer {
  score(node: NodeInfo): number;
  normalize?(scores: number[], nodes: readonly NodeInfo[]): void;
}

export interface ScorePlugin extends Plugin {
  /** Returns null if all nodes are equal for this pod. `nodes` are the feasible ones. */
  scorer(pod: PodInfo, nodes: readonly NodeInfo[], snapshot: Snapshot): Scorer | null;
}

export interface ReservePlugin extends Plugin {
  reserve(pod: PodInfo, nodeName: string, snapshot: Snapshot): PluginStatus;
  /** Reverts `reserve`. It is also called if `reserve` was not, and must do nothing then. */
  unreserve(pod: PodInfo, nodeName: string, snapshot: Snapshot): void;
  /**
   * Releases in the API what was reserved for a pod earlier, if that keeps the pod from fitting on any node; null if
   * there is nothing.
   */
  giveUp?(pod: PodInfo, snapshot: Snapshot, writer: Writer): Flow<void> | null;
}

export interface PermitPlugin extends Plugin {
  permit(pod: PodInfo, nodeName: string, snapshot: Snapshot): PluginStatus;
}

export interface PreBindPlugin extends Plugin {
  /** Prepares the binding of the pod; null if there is nothing to prepare. */
  preBind(pod: PodInfo, nodeName: string, snapshot: Snapshot, writer: Writer): Flow<PluginStatus> | null;
}

/** The result of a binding. */
export type BindOutcome =
  | { readonly type: 'bound' }
  /** The pod was not bound by this call. It may be gone or bound by another scheduler, which the informer will show. */
  | { readonly type: 'failed'; readonly message: string }
  /** Another scheduler is elected. */
  | { readonly type: 'deposed' };

export interface BindPlugin extends Plugin {
  /** Returns null to leave the pod to the next bind plugin. */
  bind(pod: PodInfo, nodeName: string, writer: Writer): Flow<BindOutcome> | null;
}

export interface PostBindPlugin extends Plugin {
  /** Is called when a pod was bound. */
  postBind(pod: PodInfo, nodeName: string): void;
}

/** A plugin that can implement any of the extension points. It implements those whose method it has. */
export type AnyPlugin = Plugin &
  Partial<
    QueueSortPlugin &
      PreEnqueuePlugin &
      FilterPlugin &
      PostFilterPlugin &
      ScorePlugin &
      ReservePlugin &
      PermitPlugin &
      PreBindPlugin &
      BindPlugin &
      PostBindPlugin
  >;

/** The plugins of each extension point, in their order. */
export interface Profile {
  readonly schedulerName: string;
  readonly queueSort: QueueSortPlugin;
  readonly preEnqueue: readonly PreEnqueuePlugin[];
  readonly filter: readonly FilterPlugin[];
  readonly postFilter: readonly PostFilterPlugin[];
  readonly score: readonly { readonly plugin: ScorePlugin; readonly weight: number }[];
  readonly reserve: readonly ReservePlugin[];
  readonly permit: readonly PermitPlugin[];
  readonly preBind: readonly PreBindPlugin[];
  readonly bind: readonly BindPlugin[];
  readonly postBind: readonly PostBindPlugin[];
  /**
   * The percentage of nodes that have to be found feasible before scoring, 1 to 100. With 0 it depends on the size of
   * the cluster.
   */
  readonly percentageOfNodesToScore: number;
}

/**
 * Changes scores so that the highest becomes 100, or 0 with `reverse`. If no score is above 0, all become 0, or 100
 * with `reverse`.
 */
export function normalizeByHighest(scores: number[], reverse = false): void {
  let highest = 0;
  for (const score of scores) highest = Math.max(highest, score);
  for (const [index, score] of scores.entries()) {
    const share = highest === 0 ? 0 : Math.floor((score * 100) / highest);
    scores[index] = reverse ? 100 - share : share;
  }
}
