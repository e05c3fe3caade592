/**
 * The scheduling queue: pods that wait for a node. A pod is *active* (scheduled next, in the order of queue sort), in
 * *back-off* (failed recently, until a deadline) or *unschedulable* (until an event that could help, for five minutes
 * at most). A *gated* pod is held back by a preEnqueue plugin. A popped pod is *in flight* until it is deleted or given
 * back. A cycle is synchronous, so no event can be missed between the pop and the result.
 * Models kubernetes pkg/scheduler/backend/queue.
 */
import { assert } from '../../base/assert.ts';
import { backoffMs } from '../../base/backoff.ts';
import type { MonotonicMs } from '../../base/brand.ts';
import { Heap } from '../../base/heap.ts';
import { TimerQueue } from '../../base/timer-queue.ts';
import type { ClusterEvent } from './cluster-event.ts';
import type { SchedulerLimits } from './limits.ts';
import type { Plugin, PreEnqueuePlugin, QueueItem, QueueSortPlugin } from './plugin.ts';
import type { PodInfo } from './pod-info.ts';

const noRejectors: ReadonlySet<string> = new Set();

type Subqueue = 'active' | 'backoff' | 'unschedulable' | 'gated' | 'inFlight';

/** A popped pod. `attempts` counts how often it was popped. */
export interface QueuedPod extends QueueItem {
  readonly attempts: number;
  /** The revision of the change after which the pod was tried again; 0 if there was none. */
  readonly releasedBy: number;
}

interface Entry {
  pod: PodInfo;
  readonly enqueuedAtMs: MonotonicMs;
  order: number;
  subqueue: Subqueue;
  attempts: number;
  /** The end of its last back-off. */
  backoffUntilMs: MonotonicMs;
  /** When it became unschedulable. */
  parkedAtMs: MonotonicMs;
  rejectors: ReadonlySet<string>;
  releasedBy: number;
}

/** Why a cycle or a binding failed: plugins rejected the pod, or there was an error that may disappear with time. */
export type ReturnReason =
  { readonly type: 'rejected'; readonly rejectors: ReadonlySet<string> } | { readonly type: 'failed' };

/** The plugins of a pod's profile. */
export interface QueuePlugins {
  readonly preEnqueue: readonly PreEnqueuePlugin[];
  /** Plugins that can reject a pod, by name. */
  readonly rejecting: ReadonlyMap<string, Plugin>;
}

/**
 * An item of the active heap. It is a value of its own, so that its position in the heap stays valid when the entry
 * changes.
 */
interface QueueEntry extends QueueItem {
  readonly entry: Entry;
}

export class SchedulingQueue {
  readonly #limits: SchedulerLimits;
  readonly #pluginsOf: (pod: PodInfo) => QueuePlugins;
  readonly #entries = new Map<string, Entry>();
  /** Also contains stale items. An item counts only if its entry is still active and has the same `order`. */
  readonly #active: Heap<QueueEntry>;
  readonly #backoff = new TimerQueue<Entry>();
  readonly #unschedulable = new Set<Entry>();
  readonly #gated = new Set<Entry>();
  #lastOrder = 0;
  #activeCount = 0;

  constructor(queueSort: QueueSortPlugin, pluginsOf: (pod: PodInfo) => QueuePlugins, limits: SchedulerLimits) {
    this.#limits = limits;
    this.#pluginsOf = pluginsOf;
    this.#active = new Heap((left, right) => queueSort.isBefore(left, right));
  }

  /** The number of pods that can be popped now. */
  get activeCount(): number {
    return this.#activeCount;
  }

  placeOf(uid: string): Subqueue | undefined {
    return this.#entries.get(uid)?.subqueue;
  }

  /** Returns the last version of a pod that is in the queue or in flight. */
  podOf(uid: string): PodInfo | undefined {
    return this.#entries.get(uid)?.pod;
  }

  /** Adds a pod that needs a node, or takes a new version of it. An unschedulable pod may fit after its change. */
  set(pod: PodInfo, nowMs: MonotonicMs): void {
    const known = this.#entries.get(pod.uid);
    if (known === undefined) {
      const entry = newEntry(pod, nowMs);
      this.#entries.set(pod.uid, entry);
      this.#activate(entry);
      return;
    }
    const mayFit = known.subqueue === 'unschedulable' && isSchedulingChange(known.pod, pod);
    known.pod = pod;
    if (known.subqueue === 'gated') this.#activate(known);
    else if (mayFit) this.#release(known, nowMs);
  }

  /** Moves an unschedulable pod out of its wait, although no event could help it. */
  release(uid: string, nowMs: MonotonicMs): void {
    const entry = this.#entries.get(uid);
    if (entry?.subqueue === 'unschedulable') this.#release(entry, nowMs);
  }

  /** Removes a pod that is gone or has a node. */
  delete(uid: string): void {
    const entry = this.#entries.get(uid);
    if (entry === undefined) return;
    this.#leave(entry);
    this.#entries.delete(uid);
  }

  /** Pops the next pod; undefined if none is active. The pod is in flight until `delete` or `giveBack` is called. */
  pop(nowMs: MonotonicMs): QueuedPod | undefined {
    this.advance(nowMs);
    for (;;) {
      const turn = this.#active.pop();
      if (turn === undefined) {
        assert(this.#activeCount === 0, 'each active pod has a turn', { activeCount: this.#activeCount });
        return undefined;
      }
      const { entry, order } = turn;
      if (entry.subqueue !== 'active' || entry.order !== order || this.#entries.get(entry.pod.uid) !== entry) continue;
      this.#activeCount -= 1;
      entry.subqueue = 'inFlight';
      entry.attempts += 1;
      const { pod, enqueuedAtMs, attempts, releasedBy } = entry;
      return { pod, enqueuedAtMs, order, attempts, releasedBy };
    }
  }

  /** Takes back a popped pod that got no node. Does nothing if the pod was deleted. */
  giveBack(uid: string, reason: ReturnReason, nowMs: MonotonicMs): void {
    const entry = this.#entries.get(uid);
    if (entry?.subqueue !== 'inFlight') return;
    entry.backoffUntilMs = (nowMs + this.#backoffMs(entry.attempts)) as MonotonicMs;
    if (reason.type === 'failed') {
      this.#backOff(entry);
      return;
    }
    entry.rejectors = reason.rejectors;
    this.#park(entry, nowMs);
  }

  /** Moves the pods that `event` could help out of their wait. */
  happened(event: ClusterEvent, nowMs: MonotonicMs): void {
    const { revision = 0 } = event;
    for (const entry of this.#unschedulable) {
      if (!this.#mayHelp(entry, event)) continue;
      entry.releasedBy = revision;
      this.#release(entry, nowMs);
    }
    // This iterates over a copy, because pods that are still gated are added to the set again.
    for (const entry of Array.from(this.#gated)) {
      if (!this.#mayHelp(entry, event)) continue;
      entry.releasedBy = revision;
      this.#activate(entry);
    }
  }

  /** Returns when `advance` has something to do; undefined if no pod waits for a time. */
  nextAtMs(): MonotonicMs | undefined {
    const [longest] = this.#unschedulable;
    const flushAtMs = longest === undefined ? undefined : longest.parkedAtMs + this.#limits.unschedulableMaxMs;
    const backoffAtMs = this.#backoff.nextAtMs();
    if (flushAtMs === undefined) return backoffAtMs;
    return Math.min(flushAtMs, backoffAtMs ?? flushAtMs) as MonotonicMs;
  }

  /** Activates pods whose back-off has ended, and those that were unschedulable for too long. */
  advance(nowMs: MonotonicMs): void {
    for (;;) {
      const entry = this.#backoff.takeDue(nowMs);
      if (entry === undefined) break;
      const isCurrent = this.#entries.get(entry.pod.uid) === entry && entry.subqueue === 'backoff';
      if (isCurrent && entry.backoffUntilMs <= nowMs) this.#activate(entry);
    }
    // Pods are sorted by the time at which they became unschedulable, so the first that has to stay ends the loop.
    for (const entry of this.#unschedulable) {
      if (entry.parkedAtMs + this.#limits.unschedulableMaxMs > nowMs) break;
      this.#release(entry, nowMs);
    }
  }

  /** Makes the pod active, unless a preEnqueue plugin holds it back. */
  #activate(entry: Entry): void {
    const { subqueue } = entry;
    assert(subqueue !== 'active' && subqueue !== 'inFlight', 'only a pod that waits becomes active', { subqueue });
    this.#leave(entry);
    for (const plugin of this.#pluginsOf(entry.pod).preEnqueue) {
      if (plugin.preEnqueue(entry.pod).type === 'success') continue;
      entry.subqueue = 'gated';
      entry.rejectors = new Set([plugin.name]);
      this.#gated.add(entry);
      return;
    }
    this.#lastOrder += 1;
    entry.subqueue = 'active';
    entry.order = this.#lastOrder;
    this.#activeCount += 1;
    const { pod, enqueuedAtMs, order } = entry;
    this.#active.push({ pod, enqueuedAtMs, order, entry });
  }

  #backOff(entry: Entry): void {
    this.#leave(entry);
    entry.subqueue = 'backoff';
    this.#backoff.add(entry.backoffUntilMs, entry);
  }

  #park(entry: Entry, nowMs: MonotonicMs): void {
    this.#leave(entry);
    entry.subqueue = 'unschedulable';
    entry.parkedAtMs = nowMs;
    this.#unschedulable.add(entry);
  }

  #release(entry: Entry, nowMs: MonotonicMs): void {
    if (entry.backoffUntilMs > nowMs) this.#backOff(entry);
    else this.#activate(entry);
  }

  #leave(entry: Entry): void {
    if (entry.subqueue === 'active') this.#activeCount -= 1;
    this.#unschedulable.delete(entry);
    this.#gated.delete(entry);
    assert(this.#activeCount >= 0, 'a pod leaves the active queue once', { key: entry.pod.key });
  }

  #mayHelp(entry: Entry, event: ClusterEvent): boolean {
    const { rejecting } = this.#pluginsOf(entry.pod);
    for (const name of entry.rejectors) {
      const plugin = rejecting.get(name);
      if (plugin === undefined || plugin.events?.includes(event.type) === false) continue;
      if (plugin.mayHelp?.(entry.pod, event) ?? true) return true;
    }
    return false;
  }

  #backoffMs(attempts: number): number {
    assert(attempts > 0, 'a pod backs off after an attempt', { attempts });
    const { backoffInitialMs, backoffMaxMs } = this.#limits;
    return backoffMs(attempts - 1, backoffInitialMs, backoffMaxMs);
  }
}

function newEntry(pod: PodInfo, nowMs: MonotonicMs): Entry {
  return {
    pod,
    enqueuedAtMs: nowMs,
    order: 0,
    subqueue: 'gated',
    attempts: 0,
    backoffUntilMs: nowMs,
    parkedAtMs: nowMs,
    rejectors: noRejectors,
    releasedBy: 0,
  };
}

/** Tells whether a new version of a pod has changes that matter to plugins. Changes of the status do not. */
function isSchedulingChange(old: PodInfo, next: PodInfo): boolean {
  return (
    JSON.stringify([old.pod.spec, old.labels, old.pod.metadata.annotations, old.pod.metadata.deletionTimestamp]) !==
    JSON.stringify([next.pod.spec, next.labels, next.pod.metadata.annotations, next.pod.metadata.deletionTimestamp])
  );
}
