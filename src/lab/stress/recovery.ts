/** Keeps the clients at work after the faults, until each workload of the user has shown that it makes progress. */
import type { Cluster } from '../../cluster/cluster.ts';
import { poll } from '../common/attempt.ts';
import type { Progress } from './core/evidence/progress.ts';
import { gapsOf } from './core/evidence/rule.ts';
import { type CheckResult, findingOf, unknownFinding } from './core/verdict.ts';
import type { FaultTimes } from './fault-times.ts';

export const stillWaiting =
  'some clients are still waiting for a response. A machine that loses power closes no connection, ' +
  'so give each request a timeout, such as signal: AbortSignal.timeout(1_000)';

export const progressClaim = 'it makes progress after the faults';
const pauseMs = 100;

export class Recovery {
  readonly #cluster: Cluster;
  readonly #faults: FaultTimes;
  readonly #workloads = new Map<string, Progress>();
  /** The workloads that had succeeded when their time was up. The others are untested, or have one long operation. */
  #awaited: readonly Progress[] | undefined;
  #healedMs: number | undefined;
  #isOver = false;
  #expiredAfterMs: number | null = null;

  constructor(cluster: Cluster, faults: FaultTimes) {
    this.#cluster = cluster;
    this.#faults = faults;
  }

  follow(name: string, progress: Progress): void {
    this.#workloads.set(name, progress);
  }

  /** Returns whether the clients must go on although their time is up. After the first no, it always says no. */
  isPending(): boolean {
    if (this.#isOver) return false;
    this.#awaited ??= [...this.#workloads.values()].filter(({ hasBegun }) => hasBegun);
    const healedMs = this.#healedMs ?? (this.#faults.isInForce() ? Infinity : this.#faults.lastMs);
    this.#isOver = this.#awaited.every((progress) => progress.hasRecovered(healedMs));
    return !this.#isOver;
  }

  /** Waits for the workloads. Must be called when the faults have been healed. */
  async wait(withinMs: number, hasEnded: () => boolean): Promise<void> {
    this.#faults.look();
    this.#healedMs = this.#faults.lastMs;
    const isPending = (): boolean => !hasEnded() && this.isPending();
    if (await poll(this.#cluster, isPending, (pending) => !pending, withinMs, pauseMs)) this.#expiredAfterMs = withinMs;
    this.#isOver = true;
  }

  /** Must be called when the clients have ended, because their last operation can still succeed. */
  results(name: string): readonly CheckResult[] {
    const progress = this.#workloads.get(name);
    const withinMs = this.#expiredAfterMs;
    if (progress === undefined || withinMs === null || !this.#awaited?.includes(progress)) return [];
    const stall = progress.stallAfter(this.#cluster.nowMs() - withinMs);
    if (stall === null)
      return progress.isServedSince(this.#healedMs ?? Infinity)
        ? []
        : [unknownFinding(name, progressClaim, stillWaiting)];
    const { subject, text, fromMs, hasSucceeded } = stall;
    if (!hasSucceeded)
      return gapsOf('work', name, [`${subject} has failed: ${text}. Correct it, or send it from check`]);
    const failed = `${subject} still fails after ${Math.round(withinMs / 1_000)} s`;
    if (this.#faults.isInForce())
      return [
        unknownFinding(name, progressClaim, `${failed}, but a fault is still in force. Heal it before the run ends`),
      ];
    return [
      {
        ...findingOf(name, progressClaim, [`${failed} without a fault: ${text}`]),
        seen: [{ atMs: fromMs, names: [] }],
      },
    ];
  }
}
