/**
 * Collects the crashes of containers that run real programs during a stress run, waits for them to come up again, and
 * reports those that no fault explains. `core/crash-rule.ts` decides which are explained.
 */
import { Subscription } from 'rxjs';
import { diagnosisMs, logExcerpt, podName, readSecretValues } from '../../cluster/api/pod-reports.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { hasFakeContainers } from '../../cluster/options/default-parts.ts';
import type { SecretValues } from '../../kubernetes/api/secret-values.ts';
import { isTerminalPhase } from '../../kubernetes/kinds/pod/phase.ts';
import { containersOf, statusesOf } from '../../kubernetes/kinds/pod/references.ts';
import type { Pod } from '../../kubernetes/kinds/pod/types.ts';
import type { ContainerEnd } from '../../kubernetes/protocol/container-end.ts';
import { withoutOwnFrames } from '../../platform/system/stack-frames.ts';
import { Deadline } from '../../waiting/deadline.ts';
import { recoveryOf } from '../checks/core/exemptions.ts';
import { attempt, poll } from '../common/attempt.ts';
import { networkOutcomeInLog } from '../common/network-errors.ts';
import { sourceOf } from '../user-code/user-lines.ts';
import {
  eventSlackMs,
  exceptionOf,
  isCrash,
  type JudgedCrash,
  judgeCrashes,
  keyOf,
  lastErrorIn,
  startupMs,
  type TimedEnd,
  whileServersStart,
} from './core/crash-rule.ts';
import { builtInPod } from './core/evidence/containers.ts';
import type { CheckResult } from './core/verdict.ts';
import { WorkloadInvariant } from './core/workload-invariant.ts';
import type { FaultTimes } from './fault-times.ts';
import { maxWaitMs } from './workload.ts';

/** A container that could not start, has ended with an error, or has failed its liveness or startup probe. */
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

const allowanceCharacters = 60;
/** A service can throw at each request. */
const survivedMax = 20;

export class PodCrashes {
  readonly #cluster: Cluster;
  readonly #classify: CrashClassifier | undefined;
  readonly #faults: FaultTimes;
  readonly #ends: TimedEnd[] = [];
  readonly #recoveryMs: number;
  /** The containers that did not come up again after the faults. */
  #looping: ReadonlySet<TimedEnd> = new Set();
  #classifyError: string | null = null;
  #loadMs = Infinity;

  constructor(cluster: Cluster, faults: FaultTimes, classify: CrashClassifier | undefined) {
    this.#cluster = cluster;
    this.#classify = classify;
    this.#faults = faults;
    this.#recoveryMs = recoveryOf(cluster.inspection.options.timing)({ fromMs: 0, untilMs: 0 });
  }

  /** Follows the containers until the result is unsubscribed. `onViolation` comes soon after a violation. */
  watch(onViolation: () => void): Subscription {
    const { containerEnds$, clock } = this.#cluster.inspection;
    const watching = new Subscription();
    const judge = (end: TimedEnd) => (): void => {
      if (this.#judged().some((each) => each.end === end && each.explanation === null)) onViolation();
    };
    const take = (reported: ContainerEnd): void => {
      // A handler may have seen an exception first, and have ended the process only then.
      const seen = this.#ends.findIndex(
        (each) => each.type === 'threw' && keyOf(each) === keyOf(reported) && each.exception === reported.exception,
      );
      if (seen >= 0) this.#ends.splice(seen, 1);
      const end = this.#timed(reported);
      if (end.type === 'threw' && (!isCrash(end) || this.#survivedLike(end) >= survivedMax)) return;
      this.#faults.sample();
      this.#ends.push(end);
      if (isCrash(end)) watching.add(clock.after(eventSlackMs, judge(end)));
    };
    watching.add(containerEnds$.subscribe((end) => builtInPod.test(end.pod) || take(end)));
    return watching;
  }

  /** Describes a crash whose cause is a limit of the simulation, if there was one. */
  get refusal(): string | null {
    const end = this.#ends.find(
      ({ exception, ruling }) => ruling === undefined && exception?.includes('ERR_NOT_SIMULATED'),
    );
    return end === undefined
      ? null
      : `${podName(end.namespace, end.pod)}, container ${end.container}: ${end.error.split('\n')[0]}`;
  }

  get hasViolation(): boolean {
    return this.#looping.size > 0 || this.#judged().some(({ explanation }) => explanation === null);
  }

  /** The pods that fail on purpose, as `namespace/name`: the test expects their crashes, and these need no fault. */
  get failingPods(): ReadonlySet<string> {
    const [firstFaultMs = Infinity] = this.#faults.momentsMs;
    const expected = this.#ends.filter(({ ruling, atMs }) => ruling === 'expected' && atMs < firstFaultMs);
    return new Set(expected.map(({ namespace, pod }) => `${namespace}/${pod}`));
  }

  /** Must be called when the clients start, and now and then while they work. */
  noteLoad(): void {
    this.#loadMs = Math.min(this.#loadMs, this.#cluster.inspection.clock.trueMs());
    this.#faults.sample();
  }

  /** Waits until the containers that have crashed or were killed stay up. Must be called after the last fault. */
  async awaitRecovery(isOver: () => boolean): Promise<void> {
    const isFinal = (down: readonly TimedEnd[]): boolean =>
      down.length === 0 || isOver() || this.#judged().some(({ explanation }) => explanation === null);
    const sinceMs = this.#cluster.inspection.clock.trueMs();
    const down = await poll(this.#cluster, () => this.#stillDown(), isFinal, maxWaitMs);
    if (isFinal(down)) return;
    const early = this.#earlyCrashes();
    this.#looping = new Set(down.filter((end) => end.atMs > sinceMs + this.#recoveryMs || early.has(end)));
  }

  /** Resolves with the violations, and with a count of each kind of crash that has an explanation. */
  async results(): Promise<readonly CheckResult[]> {
    const { options, observer, clock } = this.#cluster.inspection;
    if (this.#ends.length === 0 && hasFakeContainers(options)) return [];
    const invariant = new WorkloadInvariant('pods', 'only faults crash them', () => clock.trueMs());
    const crashes = this.#judged();
    if (crashes.length === 0) return invariant.results();
    const secrets = await readSecretValues(observer.api, new Deadline(clock, diagnosisMs));
    invariant.note(this.#classifyError);
    for (const { end, explanation } of crashes) {
      const [head, ...stack] = linesOf(end, secrets);
      const isLooping = this.#looping.has(end);
      if (explanation !== null && !isLooping) {
        invariant.skip(
          `container ${end.container} ${howOf(end)} ${explanation}${head === undefined ? '' : `: ${head}`}`,
        );
        continue;
      }
      const pod = podName(end.namespace, end.pod);
      const since = explanation === whileServersStart ? 'never came up' : 'keeps crashing after the last fault';
      const how = `${isLooping ? `${since}, and ` : ''}${howOf(end)}`;
      const title = `${pod}, container ${end.container}, ${how}${head === undefined ? '' : `: ${head}`}`;
      const text = [title, ...stack, ...allowanceOf(end, head)];
      const sight = { atMs: end.atMs, names: [pod, end.container], source: sourceOf({ stack: end.error }) };
      invariant.note(text.join('\n'), sight);
    }
    return invariant.results();
  }

  #survivedLike({ ruling }: TimedEnd): number {
    return this.#ends.filter((end) => end.type === 'threw' && end.ruling === ruling).length;
  }

  #judged(): readonly JudgedCrash[] {
    const { momentsMs: faultsMs } = this.#faults;
    return judgeCrashes({ ends: this.#ends, faultsMs, loadMs: this.#loadMs, recoveryMs: this.#recoveryMs });
  }

  /** Returns the crashes that only the order of the starts explains. */
  #earlyCrashes(): ReadonlySet<TimedEnd> {
    return new Set(this.#judged().flatMap(({ end, explanation }) => (explanation === whileServersStart ? end : [])));
  }

  #timed(reported: ContainerEnd): TimedEnd {
    const exception = exceptionOf(reported);
    const error = exception ?? (reported.type === 'notStarted' ? reported.log : lastErrorIn(reported.log));
    const atMs = this.#cluster.inspection.clock.trueMs();
    const end = {
      ...reported,
      ...(exception !== undefined && { exception }),
      atMs,
      error,
      network: networkOutcomeInLog(error),
    };
    return { ...end, ruling: isCrash(end) ? this.#rulingOn(end) : undefined };
  }

  #rulingOn({ namespace, pod, container, exitCode, log, exception }: ContainerEnd): TimedEnd['ruling'] {
    try {
      const ruling = this.#classify?.({ namespace, pod, container, exitCode, log, ...(exception && { exception }) });
      if (ruling === undefined || ruling === 'expected' || ruling === 'violation') return ruling;
      throw new TypeError(`it must return 'expected', 'violation' or undefined, but returned ${String(ruling)}`);
    } catch (error) {
      this.#classifyError ??= `classifyCrash failed: ${String(error)}`;
      return 'violation';
    }
  }

  /** Resolves with the last end of each container that the kubelet restarts, and that has not stayed up yet. */
  async #stillDown(): Promise<readonly TimedEnd[]> {
    const { observer, clock } = this.#cluster.inspection;
    const failures = this.#ends.filter((end) => end.type === 'killed' || (isCrash(end) && end.type !== 'threw'));
    const latest = [...new Map(failures.map((end) => [keyOf(end), end])).values()];
    const awaited = latest.filter(({ ruling }) => ruling !== 'expected');
    if (awaited.length === 0) return [];
    const listed = await attempt(() => observer.api.list<Pod>('pods', { namespace: '' }));
    if (listed.type !== 'done') return awaited;
    const early = this.#earlyCrashes();
    return awaited.filter((end) => {
      const own = listed.value.find(
        ({ metadata }) => metadata.name === end.pod && metadata.namespace === end.namespace,
      );
      if (own === undefined) return false;
      const { status, spec } = own;
      const state = statusesOf(own).find(({ name }) => name === end.container)?.state;
      if (status?.phase === 'Failed' && early.has(end)) return !listed.value.some((pod) => succeeds(pod, end));
      const isOver = isTerminalPhase(status?.phase) || state?.terminated?.exitCode === 0;
      if (state === undefined || isOver || spec.restartPolicy === 'Never') return false;
      // A status lags behind a crash, and its start time is rounded down to a second, on a clock that may be skewed.
      const upMs = Math.abs(clock.wallMs() - Date.parse(state.running?.startedAt ?? '')) - 1_000;
      // A container that has crashed after a restart must outlive that attempt.
      const isRepeated = isCrash(end) && failures.filter((other) => keyOf(other) === keyOf(end)).length > 1;
      return !(Math.min(upMs, clock.trueMs() - end.atMs) >= startupMs + (isRepeated ? end.uptimeMs : 0));
    });
  }
}

/** Returns whether a pod has taken over from one that has failed, as the next pod of a Job does. */
function succeeds(pod: Pod, failed: TimedEnd): boolean {
  const hasContainer = containersOf(pod).some(({ name }) => name === failed.container);
  const works = pod.status?.phase === 'Running' || pod.status?.phase === 'Succeeded';
  return pod.metadata.namespace === failed.namespace && hasContainer && works;
}

function howOf({ type, exitCode, isOutOfMemory }: TimedEnd): string {
  if (type === 'threw') return 'had an uncaught exception';
  if (type === 'notStarted') return 'could not start';
  if (type === 'unhealthy') return 'failed its liveness or startup probe';
  return isOutOfMemory ? 'ran out of memory' : `exited with code ${exitCode}`;
}

/** Shows how a test allows an exception. */
function allowanceOf({ container, exception, ruling }: TimedEnd, head = ''): readonly string[] {
  if (exception === undefined || ruling !== undefined) return [];
  const condition = `container === '${container}' && exception?.includes(${JSON.stringify(stablePartOf(head))})`;
  return [
    `Handle the error, or allow the crash with classifyCrash: ({ container, exception }) => ${condition} ? 'expected' : undefined`,
  ];
}

/** Returns the longest part of an error's first line that has no value which differs between runs. */
function stablePartOf(line: string): string {
  const [longest = ''] = line.split(/\S*(?:\d|<redacted>)\S*/).toSorted((one, other) => other.length - one.length);
  return longest.slice(0, allowanceCharacters).trim();
}

/** The last lines of a container that hangs say nothing about the cause. */
function linesOf({ type, error }: TimedEnd, secrets: SecretValues): readonly string[] {
  return type === 'unhealthy' ? [] : logExcerpt(withoutOwnFrames(error), secrets, 'first');
}
