/**
 * The last part of a stress run, after the faults and the first `check`. It lasts until the user's system has shown
 * that it is well: its delayed messages have arrived, its pods are ready, its workloads are served, its timers have
 * fired, its probes pass and its Jobs have ended. What has not happened in time becomes a finding.
 */
import type { Cluster } from '../../cluster/cluster.ts';
import { hasFakeContainers } from '../../cluster/options/default-parts.ts';
import { attempt, poll } from '../common/attempt.ts';
import { type IdleContainer, idleContainers, type Manifests } from './core/evidence/containers.ts';
import { type UnfinishedJob, unfinishedJobs } from './core/evidence/jobs.ts';
import { readinessClaim, type Unready, unreadyOwners } from './core/evidence/readiness.ts';
import { gapsOf } from './core/evidence/rule.ts';
import type { Topic } from './core/incidents.ts';
import { type CheckResult, type Finding, findingOf, unknownFinding } from './core/verdict.ts';
import { type Evidence, listManifests } from './evidence.ts';
import { FinalCheck, heldMaxMs } from './final-check.ts';
import type { IncidentLog } from './incident-log.ts';
import type { Load } from './load.ts';
import type { StressOptions } from './options.ts';
import { type PodCrashes, probeFailures } from './pod-crashes.ts';
import type { PodRequests } from './pod-requests.ts';
import { type FailedProbe, failingProbes } from './probe-pods.ts';
import { maxWaitMs } from './workload.ts';

interface CalmParts {
  readonly log: IncidentLog;
  readonly load: Load;
  readonly crashes: PodCrashes;
  readonly requests: PodRequests;
  readonly evidence: Evidence;
  readonly hasEnded: () => boolean;
}

interface PodState {
  readonly manifests: Manifests;
  readonly idle: readonly IdleContainer[];
  readonly unready: readonly Unready[];
  readonly jobs: readonly UnfinishedJob[];
  readonly probes: readonly FailedProbe[];
}

/** The time in which the receiver of a delayed message can act on it. */
const handlingMs = 1_000;
const jobFailures: Topic = { about: 'pods', claim: 'their Jobs complete', outcome: 'unknown' };

/** The operations and timers of the calm period change the state, so the check runs before and after it. */
export async function checkAndCalm(
  cluster: Cluster,
  test: StressOptions,
  parts: CalmParts,
): Promise<readonly CheckResult[]> {
  const { log, load, evidence, hasEnded } = parts;
  const check = new FinalCheck(cluster, test, { log, hasEnded, requestsMin: evidence.requestsMin });
  if (!(await check.run()) || hasEnded()) return check.results();
  const troubles = await new CalmPeriod(cluster, parts).run();
  if (!log.hasViolation && !troubles.some(({ outcome }) => outcome === 'violated')) await check.run();
  const unserved = load.unserved({ exists: test.check !== undefined, wasServed: check.wasServed });
  return [...check.results(), ...troubles, ...(troubles.length === 0 && !log.hasViolation ? unserved : [])];
}

class CalmPeriod {
  readonly #cluster: Cluster;
  readonly #parts: CalmParts;
  /** The Jobs that existed at the beginning, because a CronJob can always have one that is running. */
  #jobs: ReadonlySet<string | undefined> | undefined;

  constructor(cluster: Cluster, parts: CalmParts) {
    this.#cluster = cluster;
    this.#parts = parts;
  }

  async run(): Promise<readonly CheckResult[]> {
    const { log, load, crashes, requests, evidence } = this.#parts;
    const { options, timeouts } = this.#cluster.inspection;
    const hasPods = options.kubernetes && !hasFakeContainers(options);
    await this.#awaitDelayedMessages();
    const beganMs = this.#cluster.nowMs();
    const isReady = ({ idle, unready }: PodState): boolean =>
      idle.length > 0 ? idle.every(({ isFinal }) => isFinal) : unready.length === 0;
    const isWell = (state: PodState): boolean =>
      isReady(state) &&
      crashes.areUp(state.manifests.pods) &&
      state.probes.length + requests.failing.length === 0 &&
      !this.#awaitsJob(state);
    const first = hasPods ? await this.#awaitPods(isReady, false) : null;
    const isStuck = hasPods && (first === null || !isReady(first));
    const timers = [...(timeouts?.pending ?? [])].filter(({ dueMs }) => dueMs <= this.#cluster.nowMs() + maxWaitMs);
    const stalls = isStuck || this.#isOver() ? [] : await load.recover(evidence.requestsMin);
    const haveFired = (): boolean => !timers.some((each) => timeouts?.pending.has(each) && each.isAwaited());
    if (stalls.length === 0) await poll(this.#cluster, haveFired, (is) => is || this.#isOver(), maxWaitMs, 200);
    if (stalls.length === 0) await this.#awaitDelayedMessages();
    const last = hasPods && !isStuck ? await this.#awaitPods(isWell, true) : first;
    if (last !== null && !this.#isOver()) crashes.giveUp(last.manifests.pods, beganMs + log.recoveryMs);
    if (this.#isOver() || !hasPods) return stalls;
    if (last === null) return [...stalls, ...gapsOf('containers', 'pods', ['the API does not list the pods'])];
    if (last.idle.length === 0) this.#recordJobs(last);
    if (!isStuck && !log.faults.isInForce())
      for (const incident of requests.failing)
        log.add({ ...incident, error: 'it keeps failing after the faults', excuse: 'none' });
    return [...stalls, ...this.#podFindings(last), ...evidence.unusedNames(last.manifests)];
  }

  #isOver(): boolean {
    return this.#parts.hasEnded() || this.#parts.log.hasViolation;
  }

  /** A message that a fault has delayed can change the state after that fault has ended. */
  async #awaitDelayedMessages(): Promise<void> {
    const { faults, clock } = this.#cluster.inspection;
    const handledMs = faults.lastArrivalMs() + handlingMs;
    const isHandled = (): boolean => clock.trueMs() >= handledMs;
    await poll(this.#cluster, isHandled, (is) => is || this.#isOver(), heldMaxMs + handlingMs, 200);
  }

  /** Resolves with the last state, or with null if the API does not respond. */
  #awaitPods(isFinal: (state: PodState) => boolean, runsProbes: boolean): Promise<PodState | null> {
    const { inspection } = this.#cluster;
    const { crashes, evidence, load } = this.#parts;
    const read = async (): Promise<PodState | null> => {
      const listed = await attempt(() => listManifests(this.#cluster));
      if (listed.type !== 'done') return null;
      const manifests = listed.value;
      const exempt = crashes.failingPods;
      const jobs = unfinishedJobs(manifests, exempt);
      this.#jobs ??= new Set(jobs.map(({ uid }) => uid));
      return {
        manifests,
        jobs,
        idle: idleContainers(manifests, inspection.options.notSimulated.containers ?? []),
        unready: unreadyOwners(manifests, { former: evidence.formerPods, exempt, wallMs: inspection.clock.wallMs() }),
        probes: runsProbes ? await this.#probe(manifests) : [],
      };
    };
    return poll(this.#cluster, read, (state) => this.#isOver() || (state !== null && isFinal(state)), load.recoveryMs);
  }

  /** Resolves with the probes that fail, unless the test accepts that. */
  async #probe({ pods }: Manifests): Promise<readonly FailedProbe[]> {
    const { log, crashes } = this.#parts;
    const failed = await failingProbes(
      this.#cluster.inspection,
      pods.filter((pod) => !crashes.isFailing(pod)),
    );
    const since = { atMs: this.#cluster.nowMs(), healthyMs: -Infinity, excuse: 'fault' } as const;
    for (const { place, name, action, isDue } of failed)
      if (isDue) log.add({ topic: probeFailures, place, name, error: action, ...since });
    return failed.filter(({ name }) => !log.accepted.includes(name));
  }

  #awaitsJob({ jobs, idle }: PodState): boolean {
    const { accepted } = this.#parts.log;
    const isAwaited = ({ name, uid, failure, isOfCronJob }: UnfinishedJob): boolean =>
      (failure === null ? this.#jobs?.has(uid) === true : isOfCronJob) && !accepted.includes(name);
    return idle.length === 0 && jobs.some(isAwaited);
  }

  /** No fault explains that the work of a Job is never done, except for a CronJob that has not been due again. */
  #recordJobs({ jobs }: PodState): void {
    const { log } = this.#parts;
    const atMs = this.#cluster.nowMs();
    const lastFaultWallMs = this.#cluster.inspection.clock.wallMs() - (atMs - log.faults.lastMs);
    for (const { name, uid, failure, isOfCronJob, createdMs } of jobs) {
      if (failure === null && !this.#jobs?.has(uid)) continue;
      const isHit = isOfCronJob && failure !== null && createdMs <= lastFaultWallMs + log.recoveryMs;
      log.add({
        topic: jobFailures,
        name,
        error: failure ?? 'if it only needs more time, raise settleMs',
        atMs,
        healthyMs: -Infinity,
        excuse: isHit ? 'fault' : 'none',
      });
    }
  }

  #podFindings({ idle, unready, probes }: PodState): readonly Finding[] {
    const { log, load } = this.#parts;
    if (idle.length > 0) return gapsOf('containers', 'pods', [...new Set(idle.map(({ text }) => text))]);
    const textOf = ({ place, name, action }: FailedProbe): string => log.secrets.redact(`${place}, ${name}: ${action}`);
    const lost = [
      ...unready.flatMap(({ wasReady, text }) => (wasReady ? text : [])),
      ...probes.filter(({ isDue }) => isDue).map(textOf),
    ].map((text) => `after ${Math.round(load.recoveryMs / 1_000)} s, ${text}`);
    const early = [
      ...unready.map(({ text }) => `${text}. Let setup wait until it is ready`),
      ...probes.map((probe) => `${textOf(probe)}. Its initialDelaySeconds are not over, so raise seconds`),
    ];
    if (lost.length === 0) return gapsOf('containers', 'pods', early);
    return log.faults.isInForce()
      ? [unknownFinding('pods', readinessClaim, `${lost[0]}. A fault is still in force: heal it before the run ends`)]
      : [findingOf('pods', readinessClaim, lost)];
  }
}
