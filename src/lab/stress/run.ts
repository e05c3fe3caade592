/**
 * One run of `stress`. It runs the test's `setup`, then the workloads' clients and the faults at the same time. When
 * all faults have ended, a calm period follows. The run then applies the final checks and builds the verdict.
 */

import { randomInt } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { interval, Subscription } from 'rxjs';
import { diagnosePods } from '../../cluster/api/diagnose.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { FaultPlan } from '../../cluster/faults/core/plan.ts';
import type { FaultReport } from '../../cluster/faults/core/report.ts';
import { isOutageUnavoidable } from '../../cluster/faults/unavoidable-outage.ts';
import { hasFakeContainers } from '../../cluster/options/default-parts.ts';
import { workingMasters } from '../../cluster/topology/working-masters.ts';
import { prepareOutputFile } from '../../platform/io/files/output-file.ts';
import { unscoped } from '../../platform/nodejs/scopes/scope.ts';
import { exitBackoffMaxMs } from '../../runtime/actor/supervision.ts';
import { withinTime } from '../../runtime/fabric/deadline.ts';
import { ConvergenceCheck } from '../checks/convergence-check.ts';
import { auditClaims } from '../checks/core/claim.ts';
import { Exemptions, recoveryOf } from '../checks/core/exemptions.ts';
import { schedulerOf } from '../checks/invariants/clock.ts';
import { watchInvariants } from '../checks/invariants/watch-invariants.ts';
import { ModelCheck } from '../checks/model-check.ts';
import type { Attempt } from '../common/attempt.ts';
import { asError, attempt, kindOf } from '../common/attempt.ts';
import { type SubjectContext } from '../engine/subject.ts';
import { startObserving } from '../user-code/observe.ts';
import { sourceOf } from '../user-code/user-lines.ts';
import { actorCrashes, watchActorCrashes } from './actor-crashes.ts';
import { checkAndCalm } from './calm-period.ts';
import { idleSteps } from './core/evidence/plan.ts';
import { gapsOf } from './core/evidence/rule.ts';
import { LongestGap } from './core/longest-gap.ts';
import { withLostData } from './core/lost-data.ts';
import type { MeterReading } from './core/meter.ts';
import { comparedValues } from './core/names.ts';
import { notSimulatedResults } from './core/not-simulated.ts';
import { emptySurvey, isBlocked, obstaclesFinding, type Survey, withSurvey } from './core/obstacles.ts';
import {
  type CheckResult,
  type Finding,
  findingOf,
  type StressVerdict,
  unknownFinding,
  verdictOf,
  type WorkloadFigures,
  withAdvice,
} from './core/verdict.ts';
import { WorkloadInvariant } from './core/workload-invariant.ts';
import { Evidence } from './evidence.ts';
import { runFaults } from './faults.ts';
import { IncidentLog } from './incident-log.ts';
import { invariantFinding, invariantsOf, judgeInvariants } from './invariants.ts';
import { Load } from './load.ts';
import { MaintenanceWatch } from './maintenance-watch.ts';
import { lostData, surveyPods } from './obstacles.ts';
import { type CheckedWorkload, checkOptions, type StressOptions, type TestNames } from './options.ts';
import { PodCrashes, podCrashes } from './pod-crashes.ts';
import { PodRequests } from './pod-requests.ts';
import { runSetup } from './setup.ts';
import { SlowMasters } from './slow-masters.ts';
import { maxWaitMs, Workload } from './workload.ts';
import { Own } from './workloads/own.ts';

const progressMs = 500;
/** A single operation, such as a rollout, can take this long. */
const slowestMs = 5_000;
const teardownMs = 10_000;
const seedMax = 2 ** 32;

/** The settings that the lab's engine adds to a run, besides the user's options. */
export interface RunSettings extends Pick<SubjectContext, 'onFaultTime' | 'onOperation' | 'changesMessages'> {
  /** The faults of the trial, such as those that `fuzz` chose. They happen in addition to those of the options. */
  readonly trialFaults: FaultPlan | null;
  /** The first violation ends the run, as `end` does. The run leaves its objects behind. */
  readonly endsEarly: boolean;
  /** Leaves out the audit of the cluster's replies and commits. The run is the same otherwise. */
  readonly skipsAudit?: boolean;
}

export class StressRun {
  readonly #cluster: Cluster;
  readonly #options: StressOptions;
  readonly #settings: RunSettings;
  readonly #checked: readonly CheckedWorkload[];
  readonly #seed: number;
  readonly #over = new AbortController();
  readonly #faultsOver = new AbortController();
  readonly #modelClaims = {
    agreement: this.#claim(auditClaims.agreement),
    deletions: this.#claim(auditClaims.deletions),
    changes: this.#claim(auditClaims.changes),
  };
  readonly #workloads: Workload[] = [];
  #model: ModelCheck | null = null;
  #startRevision = 0;
  readonly #findings: CheckResult[] = [];
  #hasFailedToConverge = false;
  readonly #slowMasters: SlowMasters;
  readonly #log: IncidentLog;
  readonly #podCrashes: PodCrashes;
  readonly #podRequests: PodRequests;
  readonly #evidence: Evidence;
  readonly #load: Load;
  readonly #uncaught = new WorkloadInvariant('test', 'it has no uncaught error', () => this.#cluster.nowMs());
  #hasSetupFailed = false;
  readonly #maintenance: MaintenanceWatch;
  readonly #subscriptions = new Subscription();
  #survey: Survey = emptySurvey;
  #hasEnded = false;
  #onEnd = (): void => {};
  readonly #ended = new Promise<undefined>((resolve) => {
    this.#onEnd = () => resolve(undefined);
  });

  /** Throws ClusterOptionsError for invalid options, and FaultPlanError for an invalid plan. */
  constructor(
    cluster: Cluster,
    options: StressOptions & TestNames,
    settings: RunSettings = { trialFaults: null, endsEarly: false },
  ) {
    this.#cluster = cluster;
    this.#slowMasters = new SlowMasters(cluster);
    this.#checked = checkOptions(options);
    this.#log = new IncidentLog(cluster, options);
    this.#podCrashes = new PodCrashes(cluster, this.#log, options.classifyCrash);
    this.#podRequests = new PodRequests(cluster, this.#log);
    this.#evidence = new Evidence(cluster, options);
    this.#options = options;
    this.#settings = settings;
    const plans = [options.faults, settings.trialFaults].flatMap((each) => (typeof each === 'object' && each) || []);
    this.#maintenance = new MaintenanceWatch(plans);
    this.#seed = options.seed ?? cluster.inspection.options.simulatedSeed ?? randomInt(seedMax);
    this.#load = new Load(cluster, options, {
      workloads: this.#workloads,
      rates: this.#checked.map(({ rate }) => rate),
      maintenance: this.#maintenance,
      log: this.#log,
      hasEnded: () => this.#hasEnded,
    });
  }

  async run(): Promise<StressVerdict> {
    const workloads = this.#workloads;
    const begun = Promise.race([this.#begin(), this.#ended]);
    const working = begun.then(() => (this.#hasEnded ? undefined : Promise.race([this.#work(), this.#ended])));
    let logs: readonly string[] = [];
    let lost: readonly string[] = [];
    const judging = working.then(async (result) => {
      this.#findings.push(...(await this.#incidentResults()));
      this.#findings.push(...notSimulatedResults(this.#cluster.inspection.options.notSimulated));
      const hasFailed = this.#findings.some(({ outcome }) => outcome === 'violated' || outcome === 'unknown');
      if (hasFailed) lost = await lostData(this.#cluster, this.#survey, this.#podCrashes);
      logs = await this.#logsOfPods();
      return result;
    });
    const report = await judging.finally(() =>
      this.#options.teardown === undefined ? this.#close() : this.#tearDown(),
    );
    this.#findings.push(...this.#uncaught.results().filter(({ outcome }) => outcome !== 'holds'));
    const verdict = verdictOf({
      seed: this.#seed,
      profile: this.#cluster.inspection.options.profile,
      seconds: this.#load.durationMs / 1_000,
      workloads: workloads.map((each) => figuresOf(each, each.meter.total(this.#load.workedMsOf(each)))),
      // All else that went wrong can follow from an obstacle.
      findings: isBlocked(this.#survey) ? [obstaclesFinding(this.#survey)] : withLostData(this.#findings, lost),
      slowMasters: this.#slowMasters.found(),
      faults: report,
      history: workloads.flatMap(({ histories }) => histories.kept),
    });
    // After a violation, the objects are kept, so that the user can inspect them.
    const mustClear = verdict.ok && !this.#settings.endsEarly && !this.#hasEnded;
    if (mustClear) for (const workload of workloads) await attempt(() => workload.clear());
    return withSurvey(
      logs.length === 0 ? verdict : withAdvice(verdict, logs.join('\n')),
      this.#survey,
      this.#options.accept,
    );
  }

  /** Also adds the obstacles that crashes have revealed to the survey. */
  async #incidentResults(): Promise<readonly CheckResult[]> {
    const { options, spawned } = this.#cluster.inspection;
    const log = this.#log;
    const { obstacles } = this.#podCrashes;
    const hasEndedSetup = this.#hasEnded && log.loadMs === Infinity && log.hasViolation;
    if (hasEndedSetup) this.#survey = await surveyPods(this.#cluster);
    if (!isBlocked(this.#survey))
      this.#survey = { ...this.#survey, obstacles: [...this.#survey.obstacles, ...obstacles] };
    if (!log.isEmpty) await log.readSecrets();
    const topics = [hasFakeContainers(options) ? [] : podCrashes, spawned().length === 0 ? [] : actorCrashes].flat();
    // A crash can be the cause of the violation that has ended the run.
    return log.results(topics).filter(({ outcome }) => !this.#hasEnded || outcome === 'violated');
  }

  /** A workload that fails without a fault leaves no trace, so the logs have to tell why. */
  async #logsOfPods(): Promise<readonly string[]> {
    const { observer, clock, options } = this.#cluster.inspection;
    const failing = new Set(
      this.#log.unexplained().flatMap(({ topic, excuse }) => (excuse === 'fault' ? topic.about : [])),
    );
    const isFailing = this.#workloads.some(
      (each) => each instanceof Own && (failing.has(each.name) || each.whyUntested() !== null),
    );
    return isFailing && !this.#hasEnded && !this.#settings.endsEarly && !hasFakeContainers(options)
      ? diagnosePods(observer.api, clock, true)
      : [];
  }

  /** Ends the run at once, with the findings so far. It does not wait for clients and faults, so stop the cluster. */
  end(): void {
    this.#hasEnded = true;
    this.#onEnd();
  }

  /** Takes an error that would end the process of the test, and that belongs to no client. */
  takeUncaught(thrown: unknown): void {
    const error = asError(thrown);
    const isViolation = kindOf(error) === 'failed';
    if (isViolation) this.#uncaught.note(String(error), { source: sourceOf(error), values: comparedValues(error) });
    else this.#uncaught.doubt ??= `the test must handle errors that a fault can cause, such as ${error}`;
    // `setup` has no time limit, and may be waiting for the callback that has failed.
    if (this.#log.loadMs === Infinity || (isViolation && this.#settings.endsEarly)) this.end();
  }

  /** Runs clients and faults, and then the checks. Resolves with the result of the faults. */
  async #work(): Promise<unknown> {
    const cluster = this.#cluster;
    const invariants = invariantsOf(cluster, this.#options);
    const watch = watchInvariants(cluster, invariants);
    this.#subscriptions.add(
      watch.violations$.subscribe({
        next: (violation) => this.#violated(invariantFinding(violation.invariant, [violation], invariants)),
        // The verdict reports it.
        error: () => {},
      }),
    );
    const startMs = cluster.nowMs();
    for (const workload of this.#workloads) workload.gap = new LongestGap(startMs);
    this.#log.loadMs = startMs;
    const progress = this.#reportProgress(startMs);
    this.#subscriptions.add(progress);
    const traffic = this.#evidence.watchTraffic();
    this.#subscriptions.add(traffic);
    this.#subscriptions.add(this.#podRequests.watch());
    this.#load.start(startMs);
    const { faults } = this.#options;
    this.#settings.onFaultTime?.(true);
    const failing = attempt(() => runFaults(faults, this.#settings.trialFaults, cluster, this.#faultsOver.signal));
    const due = this.#load.untilDue();
    if (typeof faults === 'function' || this.#settings.changesMessages)
      this.#log.faults.assumeUntil(this.#settings.changesMessages ? due : failing);
    await due;
    this.#maintenance.close();
    if (this.#hasEnded) return undefined;
    this.#over.abort();
    this.#settings.onFaultTime?.(false);
    this.#judgeService();
    if (this.#options.liveness === true) this.#add(...(await this.#convergence().results(true)));
    this.#faultsOver.abort();
    const report = await this.#finish(failing);
    progress.unsubscribe();
    traffic.unsubscribe();
    await this.#judge(report);
    if (!this.#hasEnded) this.#add(...(await judgeInvariants(invariants, watch)));
    return report;
  }

  /** Applies the checks that need the end of all clients and faults. */
  async #judge(report: unknown): Promise<void> {
    const cluster = this.#cluster;
    const { faults, zeroDowntime } = this.#options;
    const injected = typeof faults === 'function' ? null : ((report as FaultReport | undefined)?.faults ?? []);
    const planned = (report as Partial<FaultReport> | undefined)?.faults;
    if (Array.isArray(planned)) this.#log.faults.addStarts(planned);
    const checked = await checkAndCalm(cluster, this.#options, {
      log: this.#log,
      load: this.#load,
      crashes: this.#podCrashes,
      requests: this.#podRequests,
      evidence: this.#evidence,
      hasEnded: () => this.#hasEnded,
    });
    const exemptions = new Exemptions(injected, recoveryOf(cluster.inspection.options.timing));
    const listed = this.#settings.changesMessages ? null : injected;
    for (const workload of this.#workloads) {
      workload.exemptions = exemptions;
      if (zeroDowntime === true) this.#maintenance.judge(workload, listed);
      if (!this.#hasEnded) this.#add(...(await workload.results()));
    }
    this.#add(...checked);
    if (faults && this.#settings.trialFaults === null)
      this.#add(...gapsOf('plan', 'faults', idleSteps(typeof faults === 'function' ? null : faults, report)));
    if (zeroDowntime === true) this.#add(...gapsOf('check', 'zeroDowntime', this.#maintenance.gaps));
    const own = this.#workloads.filter((each) => each instanceof Own);
    const isPlanned = faults && this.#settings.trialFaults === null && Array.isArray(planned);
    if (!this.#findings.some(({ outcome }) => outcome === 'violated') && !this.#log.hasViolation)
      this.#add(...this.#evidence.findings(own, isPlanned ? planned : []));
    if (!this.#hasFailedToConverge) this.#add(...(await this.#convergence().results(false)));
    for (const claim of this.#settings.skipsAudit ? [] : Object.values(this.#modelClaims)) {
      claim.doubt = this.#model?.failure ?? null;
      if (this.#model === null) claim.skipAll('it needs a simulated cluster');
      this.#add(...claim.results());
    }
  }

  /** For workloads. A failure counts, even if the cluster converges later. */
  async #hasConverged(): Promise<boolean> {
    if (this.#hasFailedToConverge) return false;
    const results = await this.#convergence().results(false);
    this.#hasFailedToConverge = results.some(({ outcome }) => outcome === 'violated' || outcome === 'unknown');
    if (this.#hasFailedToConverge) this.#add(...results);
    return !this.#hasFailedToConverge;
  }

  /** After a long outage, controllers wait about as long again before their next attempt. */
  #convergence(): ConvergenceCheck {
    return new ConvergenceCheck({
      cluster: this.#cluster,
      model: this.#model?.failure === null ? this.#model : null,
      startRevision: this.#startRevision,
      maxWaitMs: maxWaitMs + this.#load.durationMs,
      isOver: () => this.#hasEnded,
    });
  }

  /** Closes the run after the user's hook, which may need the connections of the clients. */
  async #tearDown(): Promise<void> {
    this.#over.abort();
    this.#faultsOver.abort();
    this.#maintenance.close();
    const closing = attempt(async () => this.#options.teardown?.(this.#cluster));
    const outcome = await this.#inTime(closing, teardownMs).finally(() => this.#close());
    if (outcome?.type === 'done') return;
    const reason = outcome === null ? `it did not end within ${teardownMs / 1_000} s` : String(outcome.error);
    this.#add(unknownFinding('teardown', 'it ends without an error', reason));
  }

  #close(): void {
    this.#subscriptions.unsubscribe();
    this.#maintenance.close();
    this.#over.abort();
    this.#faultsOver.abort();
    this.#model?.close();
    for (const { subscriptions } of this.#workloads) subscriptions.unsubscribe();
  }

  #claim(text: string): WorkloadInvariant {
    return new WorkloadInvariant(
      'cluster',
      text,
      () => this.#cluster.nowMs(),
      (finding) => this.#violated(finding),
    );
  }

  /** Takes a violation that was noticed before its claim is judged. */
  #violated(finding: Finding): void {
    if (this.#settings.endsEarly) this.#add(finding);
  }

  #add(...findings: readonly CheckResult[]): void {
    if (this.#hasEnded) return;
    this.#findings.push(...findings);
    if (this.#settings.endsEarly && findings.some(({ outcome }) => outcome === 'violated')) this.end();
  }

  async #begin(): Promise<void> {
    const cluster = this.#cluster;
    const { historyFile = null, keepHistory = false } = this.#options;
    if (historyFile !== null) {
      prepareOutputFile(historyFile);
      writeFileSync(historyFile, '');
    }
    const { universe, options } = cluster.inspection;
    const isSimulated = universe !== null;
    // The name is unique: no other run on this cluster begins at the same revision.
    this.#startRevision = await cluster.store.revision();
    const run = `stress-${this.#startRevision}`;
    const confirmsReads = options.timing.raft.settings?.readMode !== 'lease';
    const audits = !this.#settings.skipsAudit;
    if (isSimulated) this.#model = new ModelCheck(universe, this.#modelClaims, { audits, confirmsReads });
    if (options.stages.manifests.length > 0) this.#model?.writers.customized.add('kubelet');
    if (options.scheduler?.modules.length) this.#model?.writers.customized.add('kube-scheduler');
    const log = this.#log;
    // The error of `setup` counts, and not what happens while its causes are collected.
    this.#subscriptions.add(log.watch(this.#settings.endsEarly ? () => this.#hasSetupFailed || this.end() : undefined));
    this.#subscriptions.add(watchActorCrashes(cluster.inspection, log));
    this.#subscriptions.add(this.#podCrashes.watch());
    this.#subscriptions.add(
      cluster.inspection.events$.subscribe((event) => this.#maintenance.take(event, cluster.nowMs())),
    );
    this.#subscriptions.add(this.#evidence.watchContainers());
    const { pods, ...survey } = await runSetup(cluster, this.#options, () => (this.#hasSetupFailed = true));
    if (this.#hasEnded) return;
    this.#survey = survey;
    if (isBlocked(survey)) return this.end();
    this.#evidence.formerPods = pods;
    await log.readSecrets();
    const history = { isSimulated, startMs: cluster.nowMs(), file: historyFile, keepsAll: keepHistory };
    const { onOperation } = this.#settings;
    const onViolation = (finding: Finding): void => this.#violated(finding);
    const hasConverged = () => this.#hasConverged();
    const explain = (violation: string) => this.#convergence().explain(violation);
    const shared = {
      cluster,
      log,
      seed: this.#seed,
      history,
      model: this.#model,
      signal: this.#over.signal,
      onViolation,
    };
    for (const [index, { make, name, clients }] of this.#checked.entries())
      this.#workloads.push(
        make({ name, clients, prefix: `${run}-${index}`, hasConverged, explain, onOperation, ...shared }),
      );
    if (this.#options.check !== undefined || this.#workloads.some((each) => each instanceof Own))
      this.#subscriptions.add(startObserving());
    for (const workload of this.#workloads) {
      // A feed that began late could miss a deleted object.
      await workload.catchUp();
      await workload.begin();
    }
  }

  #reportProgress(startMs: number): Subscription {
    const { onProgress } = this.#options;
    return interval(progressMs, schedulerOf(this.#cluster)).subscribe(() => {
      const workloads = this.#workloads.map((each) => figuresOf(each, each.meter.takeRecent(progressMs)));
      this.#log.faults.sample();
      if (this.#isOutageUnavoidable()) for (const { gap } of this.#workloads) gap?.exemption(progressMs);
      // A search only asks whether a run fails.
      if (!this.#settings.endsEarly) void this.#slowMasters.sample().catch(() => {});
      unscoped(() => onProgress?.({ seconds: (this.#cluster.nowMs() - startMs) / 1_000, workloads }));
    });
  }

  #isOutageUnavoidable(): boolean {
    const { faults, roster, options } = this.#cluster.inspection;
    const servers = workingMasters({ options, roster }, 'apiserver');
    return isOutageUnavoidable(faults, servers, options.etcd === null ? roster.voters() : null);
  }

  /**
   * Waits until clients and faults have ended and the cluster is ready again. Resolves with the result of the faults.
   */
  async #finish(failing: Promise<Attempt<unknown>>): Promise<unknown> {
    const faults = await this.#inTime(failing);
    const reason = faults === null ? 'they did not end in time' : 'error' in faults ? String(faults.error) : null;
    if (reason !== null) this.#add(unknownFinding('cluster', 'the faults ended without an error', reason));
    // A member that fails again and again keeps a cluster from being ready for ever.
    const backoffMs = exitBackoffMaxMs(this.#cluster.inspection.options.timing.restartBackoffMs ?? 0);
    const ready = await this.#inTime(
      attempt(() => this.#cluster.ready()),
      maxWaitMs + backoffMs,
    );
    if (ready?.type !== 'done') {
      const trouble = ready === null ? 'it was not ready in time' : ready.error.message;
      this.#add(unknownFinding('cluster', 'it is ready after the run', trouble));
    }
    this.#add(...(await this.#load.untilEnded()));
    return faults?.type === 'done' ? faults.value : undefined;
  }

  /**
   * Checks the downtime. A cluster that was mostly unavailable has proved nothing, unless the faults forced the outage.
   */
  #judgeService(): void {
    const { outageMaxMs } = this.#options;
    const nowMs = this.#cluster.nowMs();
    for (const { name, gap } of this.#workloads) {
      const gapMs = gap?.upTo(nowMs) ?? 0;
      const lasted = `nothing succeeded for ${Math.round(gapMs)} ms`;
      if (outageMaxMs !== undefined) {
        const claim = `it is never without service for more than ${outageMaxMs} ms`;
        this.#add(findingOf(name, claim, gapMs > outageMaxMs ? [lasted] : []));
      } else if ((gap?.avoidableUpTo(nowMs) ?? 0) > Math.max(this.#load.durationMs / 2, slowestMs)) {
        this.#add(
          ...gapsOf('service', name, [`${lasted}. Raise seconds, or set outageMaxMs to the downtime that you expect`]),
        );
      }
    }
  }

  /** Resolves with null if the promise takes too long. */
  #inTime<T>(promise: Promise<T>, withinMs = maxWaitMs): Promise<T | null> {
    return withinTime<T | null>(this.#cluster.inspection.clock, promise, withinMs, null);
  }
}

function figuresOf({ name, clients }: Workload, reading: MeterReading): WorkloadFigures {
  return { workload: name, clients, ...reading };
}
