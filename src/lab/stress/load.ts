/**
 * Runs the clients of all workloads of a stress run for the configured time. Afterwards it can run the user's workloads
 * again, to see whether they recover from the faults.
 */
import type { Cluster } from '../../cluster/cluster.ts';
import { withinTime } from '../../runtime/fabric/deadline.ts';
import { poll } from '../common/attempt.ts';
import { runClient } from './clients.ts';
import { recoveryFindings, stillWaiting } from './core/evidence/recovery.ts';
import { type Finding, unknownFinding } from './core/verdict.ts';
import type { FaultTimes } from './fault-times.ts';
import type { MaintenanceWatch } from './maintenance-watch.ts';
import type { StressOptions } from './options.ts';
import { maxWaitMs, type Workload } from './workload.ts';
import { Own } from './workloads/own.ts';

interface LoadParts {
  /** Complete when the load starts. */
  readonly workloads: readonly Workload[];
  /** For each workload, its operations a second, or null without a limit. */
  readonly rates: readonly (number | null)[];
  readonly maintenance: MaintenanceWatch;
  readonly faultTimes: FaultTimes;
  readonly hasEnded: () => boolean;
}

const secondsDefault = 10;
const stepMs = 500;
const recoveryPauseMs = 50;
/** How long clients go on for rollouts and drains. That is longer than either waits for its pods. */
const overtimeMs = 360_000;

export class Load {
  /** It grows while a rollout or a drain is in progress. */
  durationMs: number;
  readonly #cluster: Cluster;
  readonly #settleMs: number;
  readonly #hasCheck: boolean;
  readonly #parts: LoadParts;
  /** Each resolves when the clients of its workload have ended. */
  readonly #working = new Map<Workload, Promise<void>>();
  /** The time until the last client of each workload had its reply. */
  readonly #workedMs = new Map<Workload, number>();

  constructor(cluster: Cluster, { seconds = secondsDefault, settleMs = 0, check }: StressOptions, parts: LoadParts) {
    this.#cluster = cluster;
    this.#parts = parts;
    this.#settleMs = settleMs;
    this.#hasCheck = check !== undefined;
    this.durationMs = seconds * 1_000;
  }

  /** The time that the user's code gets to recover. The backoff after an outage is about as long as the outage. */
  get recoveryMs(): number {
    return Math.max(maxWaitMs, this.#settleMs) + this.durationMs;
  }

  start(startMs: number): void {
    const { workloads, maintenance } = this.#parts;
    const endMs = (): number =>
      Math.max(startMs + this.durationMs, maintenance.isInProgress ? this.#cluster.nowMs() + stepMs : 0);
    const run = async (workload: Workload): Promise<void> => {
      await this.#runClients(workload, endMs);
      this.#workedMs.set(workload, this.#cluster.nowMs() - startMs);
    };
    for (const workload of workloads) this.#working.set(workload, run(workload));
  }

  /** Waits for the clients, whose time must be over. Resolves with a finding for each workload that has stuck ones. */
  async untilEnded(): Promise<readonly Finding[]> {
    const findings: Finding[] = [];
    for (const [{ name }, clients] of this.#working) {
      const ended = clients.then(() => true);
      if (!(await withinTime(this.#cluster.inspection.clock, ended, maxWaitMs, false)))
        findings.push(unknownFinding(name, 'its clients end', stillWaiting));
    }
    return findings;
  }

  /** Resolves when the time for faults is over. */
  async untilDue(): Promise<void> {
    const { maintenance, hasEnded } = this.#parts;
    await this.#cluster.sleep(this.durationMs);
    const longestMs = this.durationMs + overtimeMs;
    while (maintenance.isInProgress && !hasEnded() && this.durationMs < longestMs) {
      this.durationMs += stepMs;
      await this.#cluster.sleep(stepMs);
    }
  }

  workedMsOf(workload: Workload): number {
    return this.#workedMs.get(workload) ?? this.durationMs;
  }

  /**
   * Runs the workloads of the user again, until each has made progress since the last fault. Must be called after the
   * check of the final state, because a further operation can repair what a fault has damaged.
   * Resolves with null if they need not run again.
   */
  async recover(): Promise<readonly Finding[] | null> {
    const { workloads, faultTimes, hasEnded } = this.#parts;
    // Clients that are still waiting have a finding already.
    if (this.#workedMs.size < workloads.length) return null;
    const repeated = workloads.filter((each) => each instanceof Own).filter((each) => this.#isRepeated(each));
    const awaited = repeated.filter(({ progress }) => progress.hasBegun);
    faultTimes.sample();
    const healedMs = faultTimes.lastMs;
    const isOver = (): boolean =>
      hasEnded() || awaited.every(({ progress }) => progress.hasRecovered(healedMs) || progress.isIdle);
    const withinMs = this.recoveryMs;
    const fromMs = this.#cluster.nowMs();
    const resumes = !isOver();
    if (resumes) await this.#resume(repeated, isOver, withinMs);
    const stuck = resumes ? await this.untilEnded() : [];
    const time = { healedMs, fromMs, withinMs, isFaultInForce: faultTimes.isInForce(), hasCheck: this.#hasCheck };
    const stalls = awaited.flatMap(({ name, progress }) => recoveryFindings(name, progress, time));
    const findings = [...stalls, ...stuck.filter(({ about }) => !stalls.some((stall) => stall.about === about))];
    return resumes || findings.length > 0 ? findings : null;
  }

  /** All workloads resume, because one may need another. */
  async #resume(workloads: readonly Own[], isOver: () => boolean, withinMs: number): Promise<void> {
    const cluster = this.#cluster;
    const over = new AbortController();
    // A real clock advances between two readings, so it would never reach an end that is always the present.
    const endMs = (): number => (over.signal.aborted ? -Infinity : cluster.nowMs() + stepMs);
    for (const workload of workloads) workload.resume(over.signal);
    for (const workload of workloads) this.#working.set(workload, this.#runClients(workload, endMs));
    await poll(cluster, isOver, Boolean, withinMs, recoveryPauseMs).finally(() => over.abort());
  }

  /** A client with a single operation may be a script that cannot run twice. */
  #isRepeated(workload: Workload): boolean {
    return (workload.clients * 1_000) / (this.#rateOf(workload) ?? Infinity) < this.durationMs;
  }

  #rateOf(workload: Workload): number | null {
    return this.#parts.rates[this.#parts.workloads.indexOf(workload)] ?? null;
  }

  async #runClients(workload: Workload, endMs: () => number): Promise<void> {
    const { maintenance, hasEnded } = this.#parts;
    const { clients } = workload;
    const pace = { endMs, rate: this.#rateOf(workload) };
    // The clients of a run that has ended early do nothing more.
    const operate = (client: number): ReturnType<Workload['operate']> => {
      if (hasEnded()) return new Promise(() => {});
      const operation = workload.operate(client, workload.randomOf(client));
      if (workload.firstFailure !== undefined) maintenance.follow(workload, operation);
      return operation;
    };
    const run = (_: unknown, client: number): Promise<void> =>
      runClient(this.#cluster, () => operate(client), pace, { client, clients, arrivals: workload.arrivalsOf(client) });
    await Promise.all(Array.from({ length: clients }, run)).catch((error) => hasEnded() || Promise.reject(error));
  }
}
