/**
 * The scheduler as a pure state machine: it takes events of informers, and returns decisions. It owns the queue and the
 * snapshot, and ensures that a pod is in the queue or counted in the snapshot, never both.
 *
 * After a decision to bind, the pod is assumed to run on its node. The caller carries the decision out, and then calls
 * `bound` or `bindFailed`. In both cases the informer confirms where the pod is. After a decision to preempt, the pod
 * is nominated to the node, and is tried again when the victims are gone.
 * Models kubernetes pkg/scheduler/schedule_one.go and eventhandlers.go.
 */

import { assert, must } from '../../base/assert.ts';
import type { MonotonicMs } from '../../base/brand.ts';
import { mark } from '../../base/marks.ts';
import type { Random } from '../../base/random.ts';
import { nameOf, uidOf } from '../../kubernetes/api/object-meta.ts';
import type { Node } from '../../kubernetes/kinds/node/strategy.ts';
import { isTerminalPhase } from '../../kubernetes/kinds/pod/phase.ts';
import type { Pod } from '../../kubernetes/kinds/pod/types.ts';
import type { WriteCause } from '../../kubernetes/protocol/apiserver.ts';
import { exceptionEvent } from '../../kubernetes/protocol/contained-exception.ts';
import { type ClusterEvent, nodeChanges, placedPodChanges } from './cluster-event.ts';
import { SchedulingCycle } from './cycle.ts';
import { diagnosisMessage } from './diagnosis.ts';
import { type SchedulerLimits, schedulerLimits } from './limits.ts';
import type { Listers } from './listers.ts';
import type { Nomination, Plugin, Profile } from './plugin.ts';
import { type PluginStatus, type Rejection, success } from './plugin-status.ts';
import { type PodInfo, podInfoOf } from './pod-info.ts';
import { type QueuedPod, type QueuePlugins, type ReturnReason, SchedulingQueue } from './queue.ts';
import { Snapshot } from './snapshot.ts';

export interface BindDecision {
  readonly type: 'bind';
  readonly pod: PodInfo;
  readonly nodeName: string;
  readonly profile: Profile;
  /** The revisions of the pod and of the change that made it fit. */
  readonly because: WriteCause;
}

/** The change of a rejected pod's nomination. */
export type NominationChange =
  | { readonly type: 'keep' }
  | { readonly type: 'clear' }
  /** `victims` have to be deleted. `displaced` pods had been nominated to the same node, and lose their nomination. */
  | {
      readonly type: 'set';
      readonly nodeName: string;
      readonly victims: readonly PodInfo[];
      readonly displaced: readonly PodInfo[];
    };

export interface RejectDecision {
  readonly type: 'rejected';
  readonly pod: PodInfo;
  /** The reason of the condition PodScheduled. */
  readonly reason: 'Unschedulable' | 'SchedulerError';
  readonly message: string;
  readonly nomination: NominationChange;
  readonly because: WriteCause;
}

export type Decision = BindDecision | RejectDecision;

type OnException = (pod: Pod, error: unknown) => void;

export interface SchedulerOptions {
  /** One or more profiles with different names. The queueSort plugin of the first one orders all pods. */
  readonly profiles: readonly Profile[];
  readonly random: Random;
  readonly limits?: SchedulerLimits;
  readonly surroundings?: Listers;
  /** Receives an exception for one pod, which is then retried after its back-off. Default: it is thrown. */
  readonly onException?: OnException;
}

/** A profile, with its cycle and the plugins for the queue. */
interface Lane {
  readonly profile: Profile;
  readonly cycle: SchedulingCycle;
  readonly plugins: QueuePlugins;
}

const keep: NominationChange = { type: 'keep' };
const clear: NominationChange = { type: 'clear' };

export class Scheduler {
  readonly snapshot: Snapshot;
  readonly #lanes: ReadonlyMap<string, Lane>;
  readonly #queue: SchedulingQueue;
  readonly #limits: SchedulerLimits;
  readonly #onException: OnException;
  /** Decisions to bind that are not carried out yet, by uid of the pod. */
  readonly #binding = new Map<string, BindDecision>();
  /** Pods in `#binding` whose volumes or devices are being prepared. */
  readonly #preparing = new Set<string>();

  constructor({ profiles, random, limits = schedulerLimits, surroundings, onException = rethrow }: SchedulerOptions) {
    this.#onException = onException;
    this.snapshot = new Snapshot(surroundings);
    this.#limits = limits;
    this.#lanes = new Map(profiles.map((profile) => [profile.schedulerName, laneOf(profile, random, onException)]));
    assert(this.#lanes.size === profiles.length, 'two profiles have one name');
    const [first] = profiles;
    const { queueSort } = must(first, 'a scheduler has a profile');
    this.#queue = new SchedulingQueue(queueSort, (pod) => this.#laneOf(pod.pod).plugins, limits);
  }

  /** True if `next` has no decision now. The end of a back-off can change that. */
  get isIdle(): boolean {
    return this.#queue.activeCount === 0 || this.#isBusy;
  }

  /** Returns when `next` has to be called, even without an event; undefined if never. */
  nextAtMs(): MonotonicMs | undefined {
    return this.#queue.nextAtMs();
  }

  /** Takes a new or changed node. */
  nodeSet(node: Node, nowMs: MonotonicMs): void {
    const known = this.snapshot.node(nameOf(node));
    const changes = known === undefined ? (['nodeAdded'] as const) : nodeChanges(known.node, node);
    this.snapshot.setNode(node);
    const info = must(this.snapshot.node(nameOf(node)), 'a node that was set is known');
    const revision = revisionOf(node);
    for (const type of changes) this.happened({ type, node: info, revision }, nowMs);
    if (changes.length > 0) this.#retryNominated(info.name, nowMs);
  }

  nodeDeleted(name: string, nowMs: MonotonicMs): void {
    const known = this.snapshot.node(name);
    this.snapshot.removeNode(name);
    if (known !== undefined) this.happened({ type: 'nodeGone', node: known }, nowMs);
    this.#retryNominated(name, nowMs);
  }

  /**
   * Retries the pods that are nominated to a changed or deleted node. They would otherwise keep waiting for their
   * preemption victims, which never terminate on a node that is down.
   */
  #retryNominated(nodeName: string, nowMs: MonotonicMs): void {
    for (const uid of this.snapshot.nominations.on(nodeName).keys()) this.#queue.release(uid, nowMs);
  }

  /** Takes a new or changed pod. */
  podSet(pod: Pod, nowMs: MonotonicMs): void {
    const uid = uidOf(pod);
    if (isFinished(pod)) {
      this.#remove(pod, nowMs);
      return;
    }
    const waiting = this.#queue.podOf(uid);
    const info = podInfoOf(pod, this.snapshot.placementOf(uid)?.pod ?? waiting);
    const nodeName = pod.spec.nodeName ?? '';
    if (nodeName !== '') this.#placed(info, nodeName, nowMs);
    else if (info.isTerminating) this.#remove(pod, nowMs);
    else if (this.#lanes.has(pod.spec.schedulerName ?? '') && !this.snapshot.isAssumed(uid)) {
      // The API can show a pod without the node that it had, after the store was restored or from a server that lags
      // behind.
      this.snapshot.removePod(uid);
      this.#followNomination(info, waiting, nowMs);
      this.#queue.set(info, nowMs);
    }
  }

  podDeleted(pod: Pod, nowMs: MonotonicMs): void {
    this.#remove(pod, nowMs);
  }

  /** Moves the pods that `event` could help out of their wait. */
  happened(event: ClusterEvent, nowMs: MonotonicMs): void {
    this.#queue.happened(event, nowMs);
  }

  /** Decides about the next pod. Returns null if no pod is active or too many bindings are in progress. */
  next(nowMs: MonotonicMs): Decision | null {
    if (this.#isBusy) return null;
    const queued = this.#queue.pop(nowMs);
    if (queued === undefined) return null;
    const { pod } = queued;
    const { key, uid } = pod;
    assert(this.snapshot.placementOf(uid) === undefined, 'a pod is in the queue or counted, never both', { key });
    const because = causeOf(queued);
    try {
      return this.#decide(pod, because, nowMs);
    } catch (error) {
      this.#onException(pod.pod, error);
      this.snapshot.forget(uid);
      this.snapshot.volumePlans.delete(uid);
      this.snapshot.devicePlans.delete(uid);
      this.#queue.giveBack(uid, { type: 'failed' }, nowMs);
      const { message } = exceptionEvent('scheduler', error);
      return { type: 'rejected', pod, reason: 'SchedulerError', message, nomination: keep, because };
    }
  }

  #decide(pod: PodInfo, because: WriteCause, nowMs: MonotonicMs): Decision {
    const { profile, cycle, plugins } = this.#laneOf(pod.pod);
    const outcome = cycle.run(pod, this.snapshot);
    if (outcome.type === 'failed') {
      this.#queue.giveBack(pod.uid, { type: 'failed' }, nowMs);
      return { type: 'rejected', pod, reason: 'SchedulerError', message: outcome.message, nomination: keep, because };
    }
    if (outcome.type === 'unschedulable') {
      const { rejectors } = outcome.diagnosis;
      // Without nodes no plugin has rejected the pod. Then events for any of its filters matter.
      const concerned = rejectors.size > 0 ? rejectors : new Set(plugins.rejecting.keys());
      const nomination = this.#nominate(pod, outcome.nomination, nowMs);
      this.#queue.giveBack(pod.uid, { type: 'rejected', rejectors: concerned }, nowMs);
      const message = diagnosisMessage(outcome.diagnosis);
      return { type: 'rejected', pod, reason: 'Unschedulable', message, nomination, because };
    }
    return this.#settle({ type: 'bind', pod, nodeName: outcome.nodeName, profile, because }, nowMs);
  }

  /** Returns the profile of a pod. */
  profileOf({ pod }: PodInfo): Profile {
    return this.#laneOf(pod).profile;
  }

  /** The volumes or devices of a pod are still being prepared. Other pods need not wait for that. */
  preparing(uid: string): void {
    if (this.#binding.has(uid)) this.#preparing.add(uid);
  }

  /** The API server accepted the binding; the informer will show the pod on its node. */
  bound(uid: string): void {
    const binding = this.#endBinding(uid);
    this.#queue.delete(uid);
    if (binding === undefined) return;
    this.snapshot.volumePlans.delete(uid);
    this.snapshot.devicePlans.delete(uid);
    for (const plugin of binding.profile.postBind) plugin.postBind(binding.pod, binding.nodeName);
  }

  /** The pod was certainly not bound. It is tried again after a back-off. */
  bindFailed(uid: string, nowMs: MonotonicMs): void {
    const binding = this.#endBinding(uid);
    if (binding === undefined) return;
    mark('bindingFailed');
    if (!this.snapshot.isAssumed(uid)) {
      this.#queue.delete(uid);
      this.#unreserve(binding);
      return;
    }
    this.snapshot.forget(uid);
    this.#unreserve(binding);
    this.#queue.giveBack(uid, { type: 'failed' }, nowMs);
    this.happened({ type: 'podGone', pod: binding.pod }, nowMs);
  }

  /** Tries a rejected pod again after its back-off, because its status or the deletion of a victim was not written. */
  tryAgain(uid: string, nowMs: MonotonicMs): void {
    this.#queue.release(uid, nowMs);
  }

  get #isBusy(): boolean {
    return this.#binding.size - this.#preparing.size >= this.#limits.bindingsMax;
  }

  #laneOf(pod: Pod): Lane {
    return must(this.#lanes.get(pod.spec.schedulerName ?? ''), 'a pod of no profile is queued');
  }

  #settle(decision: BindDecision, nowMs: MonotonicMs): Decision {
    const { pod, nodeName, because } = decision;
    this.#endNomination(pod.uid, nowMs, nodeName);
    this.snapshot.assume(pod, nodeName);
    const refusal = this.#reserve(decision);
    if (refusal === null) {
      this.#binding.set(pod.uid, decision);
      return decision;
    }
    this.snapshot.forget(pod.uid);
    this.#unreserve(decision);
    this.#queue.giveBack(pod.uid, refusal.return, nowMs);
    const reason = refusal.return.type === 'failed' ? 'SchedulerError' : 'Unschedulable';
    return { type: 'rejected', pod, reason, message: refusal.message, nomination: clear, because };
  }

  #nominate(pod: PodInfo, found: Nomination | null, nowMs: MonotonicMs): NominationChange {
    if (found === null || found.type === 'pending') return keep;
    const { nominations } = this.snapshot;
    if (found.type === 'helpless') {
      this.#endNomination(pod.uid, nowMs);
      return clear;
    }
    const { nodeName, victims } = found;
    mark('preemptionBegun');
    const displaced = [...nominations.on(nodeName).values()].filter(({ priority }) => priority < pod.priority);
    for (const { uid } of displaced) {
      this.#endNomination(uid, nowMs);
      this.#queue.release(uid, nowMs);
    }
    this.#endNomination(pod.uid, nowMs, nodeName);
    nominations.set(pod, nodeName);
    return { type: 'set', nodeName, victims, displaced };
  }

  /**
   * Ends a pod's nomination. Waiting pods are told that its reserved room is free, unless the pod is about to be placed
   * on or nominated to the same node (`nextNodeName`).
   */
  #endNomination(uid: string, nowMs: MonotonicMs, nextNodeName = ''): void {
    const { nominations } = this.snapshot;
    const nodeName = nominations.nodeNameOf(uid);
    if (nodeName === undefined) return;
    const pod = must(nominations.on(nodeName).get(uid), 'a nominated pod is known at its node');
    nominations.delete(uid);
    if (nodeName !== nextNodeName) this.happened({ type: 'podGone', pod }, nowMs);
  }

  /**
   * Takes the nomination in a pod's status. An earlier scheduler may have written it, or this one, whose own state may
   * be newer.
   */
  #followNomination(info: PodInfo, former: PodInfo | undefined, nowMs: MonotonicMs): void {
    const { nominations } = this.snapshot;
    const reported = info.pod.status?.nominatedNodeName ?? '';
    const reportedBefore = former?.pod.status?.nominatedNodeName ?? '';
    const nodeName = reported === reportedBefore ? (nominations.nodeNameOf(info.uid) ?? '') : reported;
    this.#endNomination(info.uid, nowMs, nodeName);
    if (nodeName !== '') nominations.set(info, nodeName);
  }

  #placed(info: PodInfo, nodeName: string, nowMs: MonotonicMs): void {
    const former = this.snapshot.placementOf(info.uid);
    this.#endNomination(info.uid, nowMs, nodeName);
    this.snapshot.setPod(info, nodeName);
    this.#queue.delete(info.uid);
    const isNew = former === undefined || former.isAssumed || former.nodeName !== nodeName;
    const changes = isNew ? (['podPlaced'] as const) : placedPodChanges(former.pod, info);
    const revision = revisionOf(info.pod);
    for (const type of changes) this.happened({ type, pod: info, revision }, nowMs);
  }

  /** `pod` is the version that shows that the pod needs no node any more. */
  #remove(pod: Pod, nowMs: MonotonicMs): void {
    const uid = uidOf(pod);
    const placement = this.snapshot.placementOf(uid);
    this.#endNomination(uid, nowMs);
    this.snapshot.removePod(uid);
    this.#queue.delete(uid);
    if (placement !== undefined) {
      this.happened({ type: 'podGone', pod: placement.pod, revision: revisionOf(pod) }, nowMs);
    }
  }

  #reserve(decision: BindDecision): { readonly return: ReturnReason; readonly message: string } | null {
    const { pod, nodeName, profile } = decision;
    for (const plugin of profile.reserve) {
      const verdict = plugin.reserve(pod, nodeName, this.snapshot);
      if (verdict.type !== 'success') return refusalOf(plugin, verdict);
    }
    for (const plugin of profile.permit) {
      const verdict: PluginStatus = plugin.permit(pod, nodeName, this.snapshot);
      if (verdict.type !== 'success') return refusalOf(plugin, verdict);
    }
    return null;
  }

  #unreserve({ pod, nodeName, profile }: BindDecision): void {
    for (const plugin of profile.reserve.toReversed()) plugin.unreserve(pod, nodeName, this.snapshot);
  }

  #endBinding(uid: string): BindDecision | undefined {
    const binding = this.#binding.get(uid);
    this.#binding.delete(uid);
    this.#preparing.delete(uid);
    return binding;
  }
}

function causeOf({ pod, releasedBy }: QueuedPod): WriteCause {
  const own = revisionOf(pod.pod);
  return { revisions: releasedBy === 0 || releasedBy === own ? [own] : [own, releasedBy] };
}

/** Returns the resourceVersion; 0 if the object has none. */
function revisionOf({ metadata }: Node | Pod): number {
  return Number(metadata.resourceVersion) || 0;
}

/**
 * Returns a profile's lane. The queue calls plugins for many pods in one loop, so an exception there is reported and
 * the pod is let through to its own scheduling cycle, without affecting the others.
 */
function laneOf(profile: Profile, random: Random, onException: OnException): Lane {
  const { filter, reserve, permit } = profile;
  const contain = <Result>({ pod }: PodInfo, ask: () => Result, instead: Result): Result => {
    try {
      return ask();
    } catch (error) {
      onException(pod, error);
      return instead;
    }
  };
  const rejecting = new Map<string, Plugin>();
  for (const plugin of [...profile.preEnqueue, ...filter, ...reserve, ...permit]) {
    const { name, events } = plugin;
    const mayHelp: Plugin['mayHelp'] = (pod, event) => contain(pod, () => plugin.mayHelp?.(pod, event) ?? true, true);
    rejecting.set(name, { name, mayHelp, ...(events && { events }) });
  }
  const preEnqueue = profile.preEnqueue.map((plugin) => ({
    name: plugin.name,
    preEnqueue: (pod: PodInfo) => contain(pod, () => plugin.preEnqueue(pod), success),
  }));
  return { profile, cycle: new SchedulingCycle(profile, random), plugins: { preEnqueue, rejecting } };
}

function rethrow(_pod: Pod, error: unknown): never {
  throw error;
}

function refusalOf(plugin: Plugin, { type, reasons }: Rejection): { return: ReturnReason; message: string } {
  const rejectors = new Set([plugin.name]);
  return {
    return: type === 'failed' ? { type: 'failed' } : { type: 'rejected', rejectors },
    message: reasons.join(', '),
  };
}

function isFinished(pod: Pod): boolean {
  return isTerminalPhase(pod.status?.phase);
}
