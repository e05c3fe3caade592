/** Records the crashes and the failed probes of containers that run real programs as incidents of a stress run. */
import { Subscription } from 'rxjs';
import { podName } from '../../cluster/api/pod-reports.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { hasFakeContainers } from '../../cluster/options/default-parts.ts';
import { isTerminalPhase } from '../../kubernetes/kinds/pod/phase.ts';
import { containersOf, statusesOf } from '../../kubernetes/kinds/pod/references.ts';
import type { Pod } from '../../kubernetes/kinds/pod/types.ts';
import type { ContainerEnd } from '../../kubernetes/protocol/container-end.ts';
import type { ProbeChange } from '../../kubernetes/protocol/probe-change.ts';
import { networkOutcomeInLog } from '../common/network-errors.ts';
import {
  exceptionOf,
  howOf,
  isCrash,
  isProgrammingError,
  lastErrorIn,
  obstacleIn,
  startupMs,
} from './core/container-ends.ts';
import { builtInPod } from './core/evidence/containers.ts';
import type { Incident, Topic } from './core/incidents.ts';
import type { Obstacle } from './core/obstacles.ts';
import type { IncidentLog } from './incident-log.ts';

/** A container that could not start, has ended by itself although it should not, or has failed a probe for good. */
export interface PodCrash {
  readonly namespace: string;
  /** The name of the pod, such as `web-0`. */
  readonly pod: string;
  readonly container: string;
  /** Null after a failed probe, and after an exception that it has survived. */
  readonly exitCode: number | null;
  /** What the container has logged in its last second. */
  readonly log: string;
  /** The uncaught exception or unhandled rejection, with its stack. Absent after any other crash. */
  readonly exception?: string;
}

type CrashClassifier = (crash: PodCrash) => 'expected' | 'violation' | undefined;

/** The end of a container that must come up again. `incident` is null for a kill. */
interface Downfall {
  readonly end: ContainerEnd;
  readonly atMs: number;
  readonly incident: Incident | null;
  readonly isRepeated: boolean;
}

/** What the probes of a running container have shown. */
interface Probed {
  hasPassed: boolean;
  /** The failure that can end it, and when it was last known to work. */
  failure: { readonly text: string; readonly healthyMs: number } | null;
}

export const podCrashes: Topic = { about: 'pods', claim: 'only faults crash them', outcome: 'violated' };
export const probeFailures: Topic = { about: 'pods', claim: 'only faults make their probes fail', outcome: 'unknown' };
const allowanceCharacters = 60;

export class PodCrashes {
  /** The crashes that say nothing about the program, because of a limit of the simulation or a missing file. */
  readonly obstacles: Obstacle[] = [];
  /** The pods whose crashes the test expects without any fault, as `namespace/name`. */
  readonly failingPods = new Set<string>();
  readonly #cluster: Cluster;
  readonly #log: IncidentLog;
  readonly #classify: CrashClassifier | undefined;
  /** These are by `keyOf`. A handler may see an exception first, and end the process only then. */
  readonly #thrown = new Map<string, Incident>();
  readonly #downfalls = new Map<string, Downfall>();
  /** What each container had logged when it was told to stop. */
  readonly #logsAtStop = new Map<string, string>();
  readonly #ended = new Set<string>();
  readonly #probed = new Map<string, Probed>();
  /** When each program last went down, unless it has completed since. By `programOf`. */
  readonly #downMs = new Map<string, number>();

  constructor(cluster: Cluster, log: IncidentLog, classify: CrashClassifier | undefined) {
    this.#cluster = cluster;
    this.#log = log;
    this.#classify = classify;
  }

  watch(): Subscription {
    const { containerEnds$, probeChanges$, options } = this.#cluster.inspection;
    const watching = new Subscription();
    watching.add(containerEnds$.subscribe((end) => builtInPod.test(end.pod) || this.#takeEnd(end)));
    if (!hasFakeContainers(options))
      watching.add(probeChanges$.subscribe((change) => builtInPod.test(change.pod) || this.#takeProbe(change)));
    return watching;
  }

  /** Returns whether each container that has crashed or was killed has stayed up since, or is not needed any more. */
  areUp(pods: readonly Pod[]): boolean {
    return this.#stillDown(pods).length === 0;
  }

  /** Returns whether a container has ended at any time after `setup`. */
  hasEnded({ metadata }: Pod, container: string): boolean {
    return this.#ended.has(`${metadata.namespace}/${metadata.name}/${container}`);
  }

  isFailing({ metadata }: Pod): boolean {
    return this.failingPods.has(`${metadata.namespace}/${metadata.name}`);
  }

  /** Takes back the explanation of the crashes after which a container has not come up, although it had the time. */
  giveUp(pods: readonly Pod[], sinceMs: number): void {
    const atMs = this.#cluster.nowMs();
    for (const { incident } of this.#stillDown(pods)) {
      if (incident === null || (incident.atMs < sinceMs && incident.excuse !== 'start')) continue;
      const how = this.#log.faults.lastMs === -Infinity ? 'never came up' : 'keeps crashing after the last fault';
      this.#log.add({ ...incident, place: `${incident.place} ${how}`, atMs, excuse: 'none' });
    }
  }

  #takeProbe(change: ProbeChange): void {
    const { namespace, pod, container, type, failure, isFirst, periodMs } = change;
    const probed = this.#probed.get(keyOf(change)) ?? { hasPassed: false, failure: null };
    const atMs = this.#cluster.nowMs();
    const healthyMs = atMs - periodMs;
    this.#probed.set(keyOf(change), probed);
    probed.hasPassed ||= failure === null && type !== 'liveness';
    if (type !== 'readiness') probed.failure = failure === null ? null : { text: failure, healthyMs };
    // A container fails its probes until it has started.
    if (failure === null || isFirst) return;
    const name = `container ${container} failed its ${type} probe`;
    const place = podName(namespace, pod);
    this.#log.add({ topic: probeFailures, name, place, error: failure, atMs, healthyMs, excuse: 'fault' });
  }

  #takeEnd(reported: ContainerEnd): void {
    const exception = exceptionOf(reported);
    const end = exception === undefined ? reported : { ...reported, exception };
    const key = keyOf(end);
    const incident = this.#incidentOf(end);
    if (end.type === 'stopping') this.#logsAtStop.set(key, end.log);
    else if (end.exitCode !== null) this.#logsAtStop.delete(key);
    const thrown = this.#thrown.get(key);
    if (thrown !== undefined && thrown.error === exception && end.type !== 'threw') this.#log.remove(thrown);
    if (incident !== null && end.type === 'threw') this.#thrown.set(key, incident);
    else if (end.exitCode !== null) this.#thrown.delete(key);
    if (incident !== null) this.#log.add(incident);
    const isAllowed = incident !== null && this.#log.isAllowed(incident);
    if (isAllowed && this.#log.faults.lastMs === -Infinity) this.failingPods.add(`${end.namespace}/${end.pod}`);
    const obstacle = incident === null || isAllowed ? null : obstacleIn(incident.error);
    if (obstacle !== null)
      this.obstacles.push({ where: `${incident?.place}, container ${end.container}`, text: obstacle, isFinal: true });
    if (end.exitCode !== null) this.#probed.delete(key);
    if (end.exitCode !== null && this.#log.loadMs < Infinity) this.#ended.add(key);
    if (incident !== null || end.type === 'killed') this.#downMs.set(programOf(end), this.#cluster.nowMs());
    else if (end.type === 'exited') this.#downMs.delete(programOf(end));
    if (isAllowed) this.#downfalls.delete(key);
    else if (end.type === 'killed' || (incident !== null && end.type !== 'threw'))
      this.#downfalls.set(key, { end, atMs: this.#cluster.nowMs(), incident, isRepeated: this.#downfalls.has(key) });
  }

  #incidentOf(end: ContainerEnd): Incident | null {
    const { namespace, pod, container, type, exception, uptimeMs, log } = end;
    const failure = type === 'unhealthy' ? this.#probed.get(keyOf(end))?.failure : undefined;
    const logged = type === 'unhealthy' ? '' : type === 'notStarted' ? log : lastErrorIn(log);
    const error = exception ?? failure?.text ?? logged;
    const network = type === 'unhealthy' ? undefined : networkOutcomeInLog(error);
    const isBug = network === undefined && isProgrammingError(error);
    // npm exits with 1 after SIGTERM, which an error that the program had already survived has not caused.
    const isOld = this.#logsAtStop.get(keyOf(end))?.includes(error.split('\n', 1).join()) === true;
    if (!isCrash(end, isBug && !isOld)) return null;
    const atMs = this.#cluster.nowMs();
    const startMs = atMs - uptimeMs;
    const wasUp = this.#wasUp(end, startMs);
    const isService = wasUp && end.isLongRunning;
    // Without a probe, `setup` cannot wait for a service that is still looking for its database.
    const isEarly = isService && !end.awaitsProbe && network === 'refused' && this.#log.faults.lastMs === -Infinity;
    const isStarting = network !== undefined && (!isService || isEarly);
    const isFatal = isBug || (exception !== undefined && type !== 'threw');
    // A connection can take minutes to time out, and a container that has not come up is still down.
    const workedMs = failure?.healthyMs ?? (network === undefined || isEarly ? atMs : startMs);
    return {
      topic: podCrashes,
      name: `container ${container} ${howOf(end)}`,
      place: podName(namespace, pod),
      error,
      atMs,
      healthyMs: wasUp ? workedMs : (this.#downMs.get(programOf(end)) ?? startMs),
      excuse: isStarting ? 'start' : isFatal ? 'none' : 'fault',
      ...(exception !== undefined && { remedy: (head) => allowanceOf(container, head) }),
      ...this.#rulingOn(end),
    };
  }

  /** A container without a probe is up when `setup` ends, or once it has run for a moment without any fault. */
  #wasUp(end: ContainerEnd, startMs: number): boolean {
    if (end.awaitsProbe) return this.#probed.get(keyOf(end))?.hasPassed === true;
    const { faults, loadMs } = this.#log;
    return (startMs < loadMs && loadMs < Infinity) || faults.longestCalmMs(startMs) >= startupMs;
  }

  #rulingOn({
    namespace,
    pod,
    container,
    exitCode,
    log,
    exception,
  }: ContainerEnd): Pick<Incident, 'excuse' | 'remedy'> | undefined {
    try {
      const ruling = this.#classify?.({ namespace, pod, container, exitCode, log, ...(exception && { exception }) });
      if (ruling === undefined) return undefined;
      if (ruling === 'expected') return { excuse: 'allowed' };
      if (ruling === 'violation') return { excuse: 'none', remedy: () => 'classifyCrash forbids this crash' };
      throw new TypeError(`it must return 'expected', 'violation' or undefined, but returned ${String(ruling)}`);
    } catch (error) {
      return { excuse: 'none', remedy: () => `classifyCrash failed: ${String(error)}` };
    }
  }

  #stillDown(pods: readonly Pod[]): readonly Downfall[] {
    const { clock } = this.#cluster.inspection;
    const byName = new Map(pods.map((pod) => [`${pod.metadata.namespace}/${pod.metadata.name}`, pod]));
    return [...this.#downfalls.values()].filter(({ end, atMs, incident, isRepeated }) => {
      const own = byName.get(`${end.namespace}/${end.pod}`);
      if (own === undefined) return false;
      const { status, spec } = own;
      const state = statusesOf(own).find(({ name }) => name === end.container)?.state;
      if (status?.phase === 'Failed' && incident?.excuse === 'start') return !pods.some((pod) => succeeds(pod, end));
      const isOver = isTerminalPhase(status?.phase) || (state?.terminated?.exitCode === 0 && !end.isLongRunning);
      if (state === undefined || isOver || spec.restartPolicy === 'Never') return false;
      // A status lags behind a crash, and its start time is rounded down to a second, on a clock that may be skewed.
      const upMs = Math.abs(clock.wallMs() - Date.parse(state.running?.startedAt ?? '')) - 1_000;
      // A container that has crashed after a restart must outlive that attempt.
      const neededMs = startupMs + (incident !== null && isRepeated ? end.uptimeMs : 0);
      return !(Math.min(upMs, clock.trueMs() - atMs) >= neededMs);
    });
  }
}

function keyOf({ namespace, pod, container }: ContainerEnd | ProbeChange): string {
  return `${namespace}/${pod}/${container}`;
}

/** Leaves out the pod, because the next attempt of a Job has another one. */
function programOf({ namespace, container, image }: ContainerEnd): string {
  return `${namespace} ${container} ${image}`;
}

/** Returns whether a pod has taken over from one that has failed, as the next pod of a Job does. */
function succeeds(pod: Pod, failed: ContainerEnd): boolean {
  const hasContainer = containersOf(pod).some(({ name }) => name === failed.container);
  const works = pod.status?.phase === 'Running' || pod.status?.phase === 'Succeeded';
  return pod.metadata.namespace === failed.namespace && hasContainer && works;
}

/** Shows how a test allows an exception, by the longest part of its first line that has no value of one run. */
function allowanceOf(container: string, head: string): string {
  const [longest = ''] = head.split(/\S*(?:\d|<redacted>)\S*/).toSorted((one, other) => other.length - one.length);
  const part = JSON.stringify(longest.slice(0, allowanceCharacters).trim());
  return `Handle the error, or allow the crash with classifyCrash: ({ container, exception }) => container === '${container}' && exception?.includes(${part}) ? 'expected' : undefined`;
}
