/**
 * One probe of one container instance: decides when it is due, and counts results up to the thresholds.
 * container-probes.ts runs it.
 * Models kubernetes pkg/kubelet/prober/worker.go.
 */
import type { MonotonicMs } from '../../../base/brand.ts';
import type { Probe } from '../../../kubernetes/kinds/pod/types.ts';
import type { ProbeType } from '../../../kubernetes/protocol/probe-change.ts';

export type ProbeVerdict = 'unknown' | 'success' | 'failure';

export class ProbeWorker {
  readonly type: ProbeType;
  readonly probe: Probe;
  #verdict: ProbeVerdict;
  #dueAtMs: number;
  #isUnderWay = false;
  #lastReply: boolean | null = null;
  #repliesInRow = 0;

  /**
   * `initial` is the verdict until a threshold is reached. The first probe is due `initialDelaySeconds` after
   * `startedAtMs`.
   */
  constructor(type: ProbeType, probe: Probe, initial: ProbeVerdict, startedAtMs: MonotonicMs) {
    this.type = type;
    this.probe = probe;
    this.#verdict = initial;
    this.#dueAtMs = startedAtMs + (probe.initialDelaySeconds ?? 0) * 1000;
  }

  get verdict(): ProbeVerdict {
    return this.#verdict;
  }

  /** Whether the last probe has passed. Null before the first result. */
  get lastReply(): boolean | null {
    return this.#lastReply;
  }

  get periodMs(): number {
    return (this.probe.periodSeconds ?? 10) * 1000;
  }

  /** When the next probe is due; infinite while one is under way. */
  get dueAtMs(): number {
    return this.#isUnderWay ? Number.POSITIVE_INFINITY : this.#dueAtMs;
  }

  get timeoutMs(): number {
    return (this.probe.timeoutSeconds ?? 1) * 1000;
  }

  begin(nowMs: MonotonicMs): void {
    this.#isUnderWay = true;
    this.#dueAtMs = nowMs + this.periodMs;
  }

  /**
   * Takes a result, or null when the runtime did not respond, which does not count. Returns whether the verdict has
   * changed.
   */
  replied(isSuccessful: boolean | null): boolean {
    this.#isUnderWay = false;
    if (isSuccessful === null) return false;
    this.#repliesInRow = this.#lastReply === isSuccessful ? this.#repliesInRow + 1 : 1;
    this.#lastReply = isSuccessful;
    const threshold = isSuccessful ? (this.probe.successThreshold ?? 1) : (this.probe.failureThreshold ?? 3);
    const next: ProbeVerdict = isSuccessful ? 'success' : 'failure';
    if (this.#repliesInRow < threshold || this.#verdict === next) return false;
    this.#verdict = next;
    return true;
  }
}
