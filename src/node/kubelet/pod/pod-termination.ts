/**
 * The termination of one pod: why the pod is being stopped, when its containers are killed, and its final phase. A pod
 * terminates when it is deleted, when it fails as a whole (refused, evicted, past its deadline), or when its containers
 * have finished. A terminated pod never starts again, and its final phase never changes. Models kubernetes
 * pkg/kubelet/pod_workers.go podSyncStatus and pkg/kubelet/active_deadline.go.
 */

import { assert } from '../../../base/assert.ts';
import type { MonotonicMs } from '../../../base/brand.ts';
import { isTerminalPhase, type TerminalPhase } from '../../../kubernetes/kinds/pod/phase.ts';
import type { Pod, PodStatus } from '../../../kubernetes/kinds/pod/types.ts';
import { gracePeriodMsOf } from '../container/grace-period.ts';
import type { SyncPass } from '../context/sync-pass.ts';

/** Why a pod as a whole has failed, as in its status. */
export interface PodFailure {
  readonly reason: string;
  readonly message: string;
  /** The message of the condition DisruptionTarget; absent when the pod itself is at fault. */
  readonly disruption?: string;
}

const leastGraceMs = 1_000;
const deadlineMessage = 'Pod was active on the node longer than the specified deadline';

export class PodTermination {
  /** When the pod started, on the monotonic clock. */
  readonly #startedAtMs: MonotonicMs;
  #cause: 'deleted' | 'failed' | 'finished' | null = null;
  #killAtMs = Number.POSITIVE_INFINITY;
  #drainingSinceMs = Number.NEGATIVE_INFINITY;
  #phase: TerminalPhase | null = null;
  #failure: PodFailure | null = null;
  #isRefused = false;

  /** `status`: as an earlier kubelet wrote it. */
  constructor(status: PodStatus | undefined, startedAtMs: MonotonicMs) {
    this.#startedAtMs = startedAtMs;
    const phase = status?.phase;
    if (!isTerminalPhase(phase)) return;
    this.#phase = phase;
    this.#isRefused = (status?.containerStatuses ?? []).length === 0;
  }

  get hasBegun(): boolean {
    return this.#cause !== null;
  }

  get isDeletion(): boolean {
    return this.#cause === 'deleted';
  }

  /**
   * When the containers are killed that still run. Only a deletion can move it to a later time, if the pod terminates
   * for another reason already.
   */
  get killAtMs(): number {
    return this.#killAtMs;
  }

  /** When a graceful deletion began to take the pod out of its Services. */
  get drainingSinceMs(): number {
    return this.#drainingSinceMs;
  }

  /** The final phase; null while the pod has none. */
  get phase(): TerminalPhase | null {
    return this.#phase;
  }

  get failure(): PodFailure | null {
    return this.#failure;
  }

  /** The node did not admit the pod, so it never ran. */
  get isRefused(): boolean {
    return this.#isRefused;
  }

  refuse(failure: PodFailure, pass: SyncPass): void {
    pass.event('Warning', failure.reason, failure.message);
    this.#isRefused = true;
    this.#fail({ ...failure, message: `Pod was rejected: ${failure.message}` }, pass.nowMs);
  }

  /** Lets the pod fail. If it is being stopped already, only its deadline changes, and only to an earlier one. */
  terminate(failure: PodFailure, killAtMs: number): void {
    if (this.#cause === null && this.#phase === null) this.#fail(failure, killAtMs);
    else if (this.#cause === null) this.#begin('finished', killAtMs);
    else this.#killAtMs = Math.min(this.#killAtMs, killAtMs);
  }

  #fail(failure: PodFailure, killAtMs: number): void {
    assert(this.#phase === null, 'the final phase of a pod never changes', { phase: this.#phase });
    this.#failure = failure;
    this.#phase = 'Failed';
    this.#begin('failed', killAtMs);
  }

  #begin(cause: 'deleted' | 'failed' | 'finished', killAtMs: number): void {
    this.#cause = cause;
    this.#killAtMs = killAtMs;
  }

  /**
   * Begins the termination if the pod was deleted, is past its deadline, or had finished before this kubelet started.
   */
  advance(pod: Pod, isRemoved: boolean, pass: SyncPass): void {
    if (pod.metadata.deletionTimestamp !== undefined || isRemoved) this.#delete(pod, pass.nowMs);
    else if (this.#cause !== null) return;
    else if (this.#phase !== null) this.#begin('finished', pass.nowMs + gracePeriodMsOf(pod));
    else this.#checkDeadline(pod, pass);
  }

  #delete(pod: Pod, nowMs: MonotonicMs): void {
    // Even a pod that was deleted without a grace period gets a moment to end.
    const graceMs = Math.max(leastGraceMs, gracePeriodMsOf(pod, pod.metadata.deletionGracePeriodSeconds));
    const killAtMs = nowMs + graceMs;
    if (this.#cause === null && pod.metadata.deletionGracePeriodSeconds !== 0) this.#drainingSinceMs = nowMs;
    this.#begin('deleted', this.#cause === 'deleted' ? Math.min(this.#killAtMs, killAtMs) : killAtMs);
  }

  #checkDeadline(pod: Pod, pass: SyncPass): void {
    const { activeDeadlineSeconds } = pod.spec;
    if (activeDeadlineSeconds === undefined) return;
    const deadlineMs = this.#startedAtMs + activeDeadlineSeconds * 1000;
    if (pass.nowMs < deadlineMs) {
      pass.wakeAt(deadlineMs);
      return;
    }
    pass.event('Normal', 'DeadlineExceeded', deadlineMessage);
    this.#fail({ reason: 'DeadlineExceeded', message: deadlineMessage }, pass.nowMs + gracePeriodMsOf(pod));
  }

  /** All containers have ended, and none will be restarted. */
  finish(phase: TerminalPhase, killAtMs: number): void {
    assert(this.#phase === null, 'a pod finishes once', { phase: this.#phase });
    this.#phase = phase;
    this.#begin('finished', killAtMs);
  }

  /** All containers are stopped: `phase` becomes the final phase, unless the pod has one. */
  complete(phase: TerminalPhase): void {
    this.#phase ??= phase;
  }
}
