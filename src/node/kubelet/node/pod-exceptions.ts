/**
 * Isolates exceptions in the kubelet: if handling one pod throws, the error is recorded and that pod is retried with
 * backoff, while the other pods continue.
 */
import { backoffMs } from '../../../base/backoff.ts';
import type { MonotonicMs } from '../../../base/brand.ts';
import { TimerQueue } from '../../../base/timer-queue.ts';
import { uidOf } from '../../../kubernetes/api/object-meta.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { PodException } from '../context/kubelet-work.ts';
import { exceptionBackoffMaxMs, exceptionBackoffMinMs } from '../limits.ts';

interface Failing {
  pod: Pod;
  retries: number;
  isScheduled: boolean;
}

export class PodExceptions {
  /** By uid. A pod stays here until it is gone, because a retry can lead to its next exception much later. */
  readonly #failing = new Map<string, Failing>();
  readonly #timers = new TimerQueue<string>();
  #unreported: PodException[] = [];

  /** Runs work for a pod, and returns false if it throws. Until the retry, only the first exception is reported. */
  contain(pod: Pod, nowMs: MonotonicMs, work: () => void): boolean {
    try {
      work();
      return true;
    } catch (error) {
      const uid = uidOf(pod);
      const failing = this.#failing.get(uid) ?? { pod, retries: 0, isScheduled: false };
      this.#failing.set(uid, failing);
      failing.pod = pod;
      if (failing.isScheduled) return false;
      failing.isScheduled = true;
      const pauseMs = backoffMs(failing.retries, exceptionBackoffMinMs, exceptionBackoffMaxMs);
      this.#timers.add((nowMs + pauseMs) as MonotonicMs, uid);
      this.#unreported.push({ pod, error });
      return false;
    }
  }

  /** Cancels the retry of a pod that is gone. */
  forget(uid: string): void {
    this.#failing.delete(uid);
  }

  nextAtMs(): MonotonicMs | undefined {
    return this.#timers.nextAtMs();
  }

  /** Calls `retry` for each pod whose backoff has ended. It must run its work through `contain`. */
  retryDue(nowMs: MonotonicMs, retry: (pod: Pod) => void): void {
    for (let uid = this.#timers.takeDue(nowMs); uid !== undefined; uid = this.#timers.takeDue(nowMs)) {
      const failing = this.#failing.get(uid);
      if (failing === undefined) continue;
      failing.isScheduled = false;
      failing.retries += 1;
      retry(failing.pod);
    }
  }

  /** Returns the exceptions since the last call. */
  take(): readonly PodException[] {
    const taken = this.#unreported;
    this.#unreported = [];
    return taken;
  }
}
