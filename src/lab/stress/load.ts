/** Runs the clients of all workloads: for the seconds of the test, during rollouts and drains, and until they recover. */
import type { Cluster } from '../../cluster/cluster.ts';
import { runClient } from './clients.ts';
import { type CheckResult, notApplied } from './core/verdict.ts';
import type { FaultTimes } from './fault-times.ts';
import type { MaintenanceWatch } from './maintenance-watch.ts';
import type { StressOptions } from './options.ts';
import { progressClaim, Recovery } from './recovery.ts';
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
/** How long clients go on for rollouts and drains. That is longer than either waits for its pods. */
const overtimeMs = 360_000;

export class Load {
  /** It grows while a rollout or a drain is in progress. */
  durationMs: number;
  readonly #cluster: Cluster;
  readonly #options: StressOptions;
  readonly #parts: LoadParts;
  readonly #recovery: Recovery;
  /** The time until the last client of each workload had its reply. */
  readonly #workedMs = new Map<Workload, number>();
  #repeated: readonly Own[] = [];

  constructor(cluster: Cluster, options: StressOptions, parts: LoadParts) {
    this.#cluster = cluster;
    this.#options = options;
    this.#parts = parts;
    this.#recovery = new Recovery(cluster, parts.faultTimes);
    this.durationMs = (options.seconds ?? secondsDefault) * 1_000;
  }

  /** Returns a promise for each workload, which resolves when its clients have ended. */
  start(startMs: number): readonly Promise<void>[] {
    const { workloads, rates } = this.#parts;
    // A client with a single operation may be a script that cannot run twice.
    const isRepeated = ({ clients }: Workload, index: number): boolean =>
      (clients * 1_000) / (rates[index] ?? Infinity) < this.durationMs;
    this.#repeated = workloads.filter(isRepeated).filter((each) => each instanceof Own);
    if (this.#options.liveness !== true)
      for (const { name, progress } of this.#repeated) this.#recovery.follow(name, progress);
    return workloads.map((workload, index) => this.#runClients(workload, rates[index] ?? null, startMs));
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

  /** Resolves when the clients may stop. If a workload has yet to recover, it first calls `heal`. */
  async recover(heal: () => Promise<unknown>): Promise<void> {
    if (!this.#recovery.isPending()) return;
    await heal();
    const { heldUntilMs } = this.#cluster.inspection.faults;
    const heldMs = Math.min(Math.max(0, heldUntilMs - this.#cluster.nowMs()), 2 * maxWaitMs);
    // The backoff after an outage is about as long as the outage.
    const withinMs = Math.max(maxWaitMs, this.#options.settleMs ?? 0) + this.durationMs + heldMs;
    await this.#recovery.wait(withinMs, this.#parts.hasEnded);
  }

  /** Judges the progress of the workloads. Must be called when their clients have ended. */
  results(): readonly CheckResult[] {
    return this.#repeated.flatMap(({ name }) =>
      this.#options.liveness === true
        ? notApplied(name, progressClaim, 'liveness keeps the faults in force until the clients have stopped')
        : this.#recovery.results(name),
    );
  }

  workedMsOf(workload: Workload): number {
    return this.#workedMs.get(workload) ?? this.durationMs;
  }

  async #runClients(workload: Workload, rate: number | null, startMs: number): Promise<void> {
    const { maintenance, hasEnded } = this.#parts;
    const { clients, signal } = workload;
    const endMs = (): number => {
      const nowMs = this.#cluster.nowMs();
      const dueMs = startMs + this.durationMs;
      const goesOn = maintenance.isInProgress || (nowMs >= dueMs && !signal.aborted && this.#recovery.isPending());
      return Math.max(dueMs, goesOn ? nowMs + stepMs : 0);
    };
    // The clients of a run that has ended early do nothing more.
    const operate = (client: number): ReturnType<Workload['operate']> => {
      if (hasEnded()) return new Promise(() => {});
      const operation = workload.operate(client, workload.randomOf(client));
      if (workload.firstFailure !== undefined) maintenance.follow(workload, operation);
      return operation;
    };
    const run = (_: unknown, client: number): Promise<void> =>
      runClient(
        this.#cluster,
        () => operate(client),
        { endMs, rate },
        { client, clients, arrivals: workload.arrivalsOf(client) },
      );
    await Promise.all(Array.from({ length: clients }, run)).catch((error) => hasEnded() || Promise.reject(error));
    this.#workedMs.set(workload, this.#cluster.nowMs() - startMs);
  }
}
