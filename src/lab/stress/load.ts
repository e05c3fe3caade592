/**
 * Runs the clients of all workloads of a stress run for the configured time. In the calm period, it runs the user's
 * workloads again, to see whether they have recovered from the faults.
 */
import type { Cluster } from '../../cluster/cluster.ts';
import { withinTime } from '../../runtime/fabric/deadline.ts';
import { poll } from '../common/attempt.ts';
import { runClient } from './clients.ts';
import { acceptable, evidenceClaims } from './core/evidence/rule.ts';
import { type CheckResult, type Finding, findingOf, unknownFinding } from './core/verdict.ts';
import type { IncidentLog } from './incident-log.ts';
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
  readonly log: IncidentLog;
  readonly hasEnded: () => boolean;
}

const secondsDefault = 10;
const stepMs = 500;
const recoveryPauseMs = 50;
/** How long clients go on for rollouts and drains. That is longer than either waits for its pods. */
const overtimeMs = 360_000;
/** At the end of the calm period, operations get this time to end before they are told to. */
const drainMs = 1_000;
/** After this time without a reply, `fetch` fails by itself. */
const fetchTimeoutMs = 300_000;
const progressClaim = 'it makes progress after the faults';
const stillWaiting =
  'some clients are still waiting for a response. A machine that loses power closes no connection, ' +
  'so give each request a timeout, such as signal: AbortSignal.timeout(1_000)';
const stoppedSending = {
  name: 'nothing is served after the faults',
  reason:
    'they have stopped sending requests, so none has shown that the service works after the faults. Let one go on',
};

export class Load {
  /** It grows while a rollout or a drain is in progress. */
  durationMs: number;
  readonly #cluster: Cluster;
  readonly #settleMs: number;
  readonly #parts: LoadParts;
  /** Each resolves when the clients of its workload have ended. */
  readonly #working = new Map<Workload, Promise<void>>();
  /** The time until the last client of each workload had its reply. */
  readonly #workedMs = new Map<Workload, number>();

  constructor(cluster: Cluster, { seconds = secondsDefault, settleMs = 0 }: StressOptions, parts: LoadParts) {
    this.#cluster = cluster;
    this.#parts = parts;
    this.#settleMs = settleMs;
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
    const { clock, universe } = this.#cluster.inspection;
    for (const [workload, clients] of this.#working) {
      // A fault can leave a request without any reply. A simulation has the time to wait until `fetch` gives up.
      const isCutOff =
        workload instanceof Own &&
        !workload.isResumed &&
        workload.openRequests.size > 0 &&
        this.#parts.log.faults.lastMs > -Infinity;
      const withinMs = maxWaitMs + (isCutOff && universe !== null ? fetchTimeoutMs : 0);
      if (
        !(await withinTime(
          clock,
          clients.then(() => true),
          withinMs,
          false,
        ))
      )
        findings.push(unknownFinding(workload.name, 'its clients end', stillWaiting));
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
   * Runs the workloads of the user again, until each has had this many successes in a row. Must be called after the
   * check of the final state, because a further operation can repair what a fault has damaged.
   */
  async recover(successes: number): Promise<readonly CheckResult[]> {
    const cluster = this.#cluster;
    const { log, hasEnded } = this.#parts;
    // Clients that are still waiting have a finding already.
    if (this.#workedMs.size < this.#parts.workloads.length) return [];
    const repeated = this.#own.filter((each) => this.#isRepeated(each));
    // What fails without any fault has a finding already, and would only fail again.
    const failing = log.unexplained().filter(({ atMs }) => atMs < (log.faults.momentsMs[0] ?? Infinity));
    const isSound = ({ name }: Own): boolean =>
      !failing.some(({ topic, excuse }) => topic.about === name && excuse === 'fault');
    const awaited = repeated.filter((each) => each.progress.hasCompleted && isSound(each));
    // An endless operation may not bear a second call, but a workload that has failed can depend on it.
    const resumed = awaited.some(({ progress }) => progress.servedMs < log.faults.lastMs) ? repeated : awaited;
    const over = new AbortController();
    let isOver = false;
    // A real clock advances between two readings, so it would never reach an end that is always the present.
    const endMs = (): number => (isOver ? -Infinity : cluster.nowMs() + stepMs);
    for (const workload of resumed) workload.resume(over.signal, successes > 1);
    for (const workload of resumed) this.#working.set(workload, this.#runClients(workload, endMs));
    const needs = { successes, briefMs: log.recoveryMs, longMs: this.recoveryMs / 2 };
    const isBehind = ({ progress, replies }: Own): boolean =>
      !progress.hasRecovered({ nowMs: cluster.nowMs(), ...needs }) || this.#rejectionOf(replies) !== null;
    const until = (isDone: () => boolean): Promise<boolean> =>
      poll(cluster, () => hasEnded() || isDone(), Boolean, this.recoveryMs, recoveryPauseMs);
    await until(() => !awaited.some(isBehind)).finally(() => (isOver = true));
    const behind = awaited.filter(isBehind);
    const overMs = cluster.nowMs();
    const isWaiting = ({ openRequests }: Own): boolean => [...openRequests].some(({ startMs }) => startMs <= overMs);
    const isBusy = (each: Own): boolean => isWaiting(each) || (each.running > 0 && cluster.nowMs() < overMs + drainMs);
    if (behind.length === 0) await until(() => !awaited.some(isBusy));
    const stalls = awaited
      .filter((each) => behind.includes(each) || isWaiting(each))
      .flatMap((each) => this.#stallOf(each));
    over.abort();
    const stuck = await this.untilEnded();
    return [...stalls, ...stuck.filter(({ about }) => !stalls.some((stall) => stall.about === about))];
  }

  /** Returns a gap if nothing has been served since the last fault. Only HTTP shows whether a `check` has been. */
  unserved(check: { readonly exists: boolean; readonly wasServed: boolean }): readonly CheckResult[] {
    const { faults, accepted } = this.#parts.log;
    const usesHttp = this.#own.some(({ replies }) => replies.byKind.size > 0);
    const isServed =
      (usesHttp ? check.wasServed : check.exists) ||
      this.#own.some(({ progress }) => progress.servedMs >= faults.lastMs);
    const isTested = this.#own.some((each) => each.whyUntested() === null);
    const doubts = isTested && !isServed && !faults.isInForce() ? [stoppedSending] : [];
    return acceptable({ about: 'workloads', claim: evidenceClaims.service }, doubts, accepted);
  }

  get #own(): readonly Own[] {
    return this.#parts.workloads.filter((each) => each instanceof Own);
  }

  /** A request that is turned away counts only if a fault may have changed that. */
  #rejectionOf({ rejection }: Own['replies']): string | null {
    const { faults, accepted } = this.#parts.log;
    return rejection === null || faults.lastMs === -Infinity || accepted.includes(rejection) ? null : rejection;
  }

  #stallOf({ name, progress, replies }: Own): readonly CheckResult[] {
    const { faults, secrets } = this.#parts.log;
    const { failure } = progress;
    const after = `after ${Math.round(this.recoveryMs / 1_000)} s`;
    const rejection = this.#rejectionOf(replies);
    if (failure === null || failure.atMs < this.#cluster.nowMs() - this.recoveryMs / 2) {
      if (rejection === null) return [unknownFinding(name, progressClaim, stillWaiting)];
      const reason = `${rejection} ${after}, although it worked before the faults`;
      return acceptable({ about: name, claim: progressClaim }, [{ name: rejection, reason }]);
    }
    // The failures of a run without faults have a finding already.
    if (faults.lastMs === -Infinity) return [];
    const text = secrets.redact(failure.text);
    if (faults.isInForce())
      return [
        unknownFinding(name, progressClaim, `${text}, but a fault is still in force. Heal it before the run ends`),
      ];
    const finding = findingOf(name, progressClaim, [`it still fails ${after} without a fault: ${text}`]);
    return [{ ...finding, seen: [{ atMs: failure.atMs, names: [] }] }];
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
