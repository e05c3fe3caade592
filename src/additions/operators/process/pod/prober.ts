/**
 * Runs the startup probe and the liveness probe of one process, as a kubelet does. The first runs without faults only
 * find out which probes can pass at all, because the user may have started the program without its health endpoint.
 */

import type { MonotonicMs } from '../../../../base/brand.ts';
import type { Probe } from '../../../../kubernetes/kinds/pod/types.ts';
import { errorText } from '../../../../lab/reports/core/format.ts';
import { ProbeWorker } from '../../../../node/kubelet/probes/probe-worker.ts';
import { busyGraceMs, type ContainerProbe, windowMs } from '../../core/container-probes.ts';
import { type RunContext, startMs } from '../run-context.ts';

export interface Probed {
  /** Resolves with the reason for a failure, or with null. */
  attempt(probe: Probe, timeoutMs: number): Promise<string | null>;
  /** Whether the process computes, or waits for a CPU or for the cluster. */
  isBusy(): boolean;
  /** Whether a fault has paused the process. A pause models a frozen machine, whose kubelet does not probe either. */
  isPaused(): boolean;
  /** Ends the process, because a probe has reached its failure threshold. */
  fail(probe: ContainerProbe, problem: string): void;
}

interface Active extends ContainerProbe {
  readonly worker: ProbeWorker;
  openCount: number;
  last: { readonly atMs: number; readonly problem: string | null } | null;
}

/** For this long, a result stands for the health of the process. */
const freshMs = 500;

export class Prober {
  readonly #context: RunContext;
  readonly #process: Probed;
  readonly #startedMs: number;
  /** A startup probe is removed when it has passed. */
  #probes: readonly Active[];
  #hasPassed = false;
  #hasFailed = false;

  constructor(context: RunContext, planned: readonly ContainerProbe[], process: Probed) {
    const { setup, clock, probes } = context;
    this.#context = context;
    this.#process = process;
    this.#startedMs = clock.nowMs;
    for (const { name, blocker } of planned) if (blocker !== null) probes.set(name, blocker);
    const usable = planned.filter(
      ({ name, blocker }) => blocker === null && (setup.reference?.probes.has(name) ?? true),
    );
    const skipped = planned.find((each) => each.type === 'startup' && !usable.includes(each));
    this.#probes = usable.map((each) => {
      const { initialDelaySeconds = 0, periodSeconds = 10 } = each.probe;
      // The kubelet's first tick comes before the container runs.
      const delayMs = skipped ? windowMs(skipped.probe) : Math.max(0, periodSeconds - initialDelaySeconds) * 1_000;
      const worker = new ProbeWorker(each.type, each.probe, 'unknown', (clock.nowMs + delayMs) as MonotonicMs);
      return { ...each, worker, openCount: 0, last: null };
    });
    if (setup.reference !== null) void this.#schedule();
  }

  /**
   * Returns whether the process is unhealthy, so that a restart may follow, or whether that is not known yet. It makes
   * an additional attempt if the last one is old, whose failure does not count towards a threshold.
   */
  mayRestart(): boolean {
    const { setup, clock } = this.#context;
    if (this.#process.isPaused()) return false;
    const isUndecided = (active: Active): boolean => {
      const { last, openCount } = active;
      if (setup.reference !== null && last !== null && last.problem !== null) return true;
      if (last !== null && clock.nowMs - last.atMs < freshMs) return false;
      if (openCount === 0) void this.#attempt(active);
      return true;
    };
    return this.#hasFailed || this.#probes.filter(isUndecided).length > 0;
  }

  /** Must be called when the process has ended. */
  stop(): void {
    this.#probes = [];
    this.#hasFailed = false;
  }

  async #schedule(): Promise<void> {
    const { clock } = this.#context;
    for (let [active] = this.#probes; active !== undefined && !this.#hasFailed; [active] = this.#probes) {
      const { worker } = active;
      if (clock.nowMs >= worker.dueAtMs && !this.#process.isPaused()) await this.#count(active);
      await clock.tick();
    }
  }

  async #count(active: Active): Promise<void> {
    const { clock } = this.#context;
    const { worker } = active;
    // Many runs share the CPUs, so a program can take much longer to start than in its cluster.
    const isStarting = (): boolean =>
      !this.#hasPassed && clock.nowMs - this.#startedMs < startMs && this.#process.isBusy();
    const wasStarting = isStarting();
    worker.begin(clock.nowMs as MonotonicMs);
    const problem = await this.#attempt(active);
    if (!this.#probes.includes(active)) return;
    const isVoid = problem !== null && (wasStarting || isStarting() || this.#process.isPaused());
    worker.replied(isVoid ? null : problem === null);
    if (worker.verdict !== 'failure') return;
    this.#hasFailed = true;
    this.#process.fail(active, problem ?? '');
  }

  async #attempt(active: Active): Promise<string | null> {
    const { clock, probes } = this.#context;
    const { name, probe, worker } = active;
    const attempt = (timeoutMs: number) => this.#process.attempt(probe, timeoutMs).catch(errorText);
    const begunMs = clock.nowMs;
    active.openCount += 1;
    let problem = await attempt(worker.timeoutMs);
    const isSlow = problem !== null && clock.nowMs - begunMs >= worker.timeoutMs / 2;
    if (isSlow && this.#probes.includes(active) && this.#process.isBusy())
      problem = await attempt(worker.timeoutMs + busyGraceMs);
    active.openCount -= 1;
    active.last = { atMs: clock.nowMs, problem };
    this.#hasPassed ||= problem === null;
    if (problem === null && active.type === 'startup') this.#probes = this.#probes.filter((each) => each !== active);
    const remedy = probe.exec ? '' : '. Let the program listen on that port, or use {port:NUMBER} in its arguments';
    if (probes.get(name) !== null) probes.set(name, problem && `it never passed without faults: ${problem}${remedy}`);
    return problem;
  }
}
