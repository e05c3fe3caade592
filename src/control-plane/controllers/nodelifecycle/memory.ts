/**
 * The node controller's state between reconciles, by its own monotonic clock: when each node last gave a heartbeat,
 * and since when each pod has been on a node that it does not tolerate. Clocks of nodes are never compared: a heartbeat
 * is a value that has changed. A new leader starts without this state, and gives every node its full grace period.
 */
import { assert } from '../../../base/assert.ts';
import type { MonotonicMs } from '../../../base/brand.ts';

interface Heartbeat {
  /** The last known Lease and heartbeat. */
  text: string;
  sinceMs: MonotonicMs;
}

export class NodeMemory {
  readonly #signs = new Map<string, Heartbeat>();
  #lastLookMs: MonotonicMs | null = null;
  #isDisrupted = false;
  /** The time since which each pod should be evicted, by node and by uid of the pod. */
  readonly #intolerant = new Map<string, Map<string, MonotonicMs>>();
  /** Assigned ranges by node. The caches may not show them yet. */
  readonly #ranges = new Map<string, string>();
  readonly #holders = new Map<string, string>();
  /** The number of the range at which the next search begins. */
  nextRange = 0;

  /** Notes the current heartbeat of a node and returns how long it has not changed. */
  silenceMs(node: string, text: string, nowMs: MonotonicMs): number {
    const known = this.#signs.get(node);
    assert(known === undefined || known.sinceMs <= nowMs, 'silence is never negative', { node, nowMs });
    if (known?.text === text) return nowMs - known.sinceMs;
    this.#signs.set(node, { text, sinceMs: nowMs });
    return 0;
  }

  /**
   * Notes a reconcile of any node. If the last one was `stalledMs` ago, this controller was stalled and not the nodes.
   * Then the silence of every node is counted from now.
   */
  noteLook(nowMs: MonotonicMs, stalledMs: number): void {
    if (this.#lastLookMs !== null && nowMs - this.#lastLookMs >= stalledMs) this.#restartSilences(nowMs);
    this.#lastLookMs = nowMs;
  }

  /**
   * Notes whether all nodes are silent. When that ends, nodes that are still silent get their full grace period again.
   */
  noteDisruption(isDisrupted: boolean, nowMs: MonotonicMs): void {
    if (this.#isDisrupted && !isDisrupted) this.#restartSilences(nowMs);
    this.#isDisrupted = isDisrupted;
  }

  #restartSilences(nowMs: MonotonicMs): void {
    for (const sign of this.#signs.values()) sign.sinceMs = nowMs;
  }

  /**
   * Returns since when the pod has been on a node that it does not tolerate. The first call returns the current time.
   */
  intolerantSince(node: string, podUid: string, nowMs: MonotonicMs): MonotonicMs {
    const pods = this.#intolerant.get(node) ?? new Map<string, MonotonicMs>();
    this.#intolerant.set(node, pods);
    const known = pods.get(podUid);
    if (known !== undefined) return known;
    pods.set(podUid, nowMs);
    return nowMs;
  }

  /** Forgets all pods of the node except `podUids`. */
  keepIntolerant(node: string, podUids: ReadonlySet<string>): void {
    const pods = this.#intolerant.get(node);
    if (pods === undefined) return;
    for (const uid of pods.keys()) if (!podUids.has(uid)) pods.delete(uid);
    if (pods.size === 0) this.#intolerant.delete(node);
  }

  rangeOf(node: string): string | undefined {
    return this.#ranges.get(node);
  }

  /** Returns the node that was last assigned a range. */
  holderOf(range: string): string | undefined {
    return this.#holders.get(range);
  }

  noteRange(node: string, range: string): void {
    this.#ranges.delete(this.#holders.get(range) ?? '');
    this.#holders.delete(this.#ranges.get(node) ?? '');
    this.#ranges.set(node, range);
    this.#holders.set(range, node);
  }
}
