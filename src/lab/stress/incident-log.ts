/**
 * The record of all that goes wrong in a run, and the findings that follow from it. `core/incidents.ts` has the rule
 * that decides which incidents have an explanation.
 */
import { Subscription } from 'rxjs';
import { diagnosisMs, logExcerpt, readSecretValues } from '../../cluster/api/pod-reports.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { hasFakeContainers } from '../../cluster/options/default-parts.ts';
import { SecretValues } from '../../kubernetes/api/secret-values.ts';
import { withoutOwnFrames } from '../../platform/system/stack-frames.ts';
import { Deadline } from '../../waiting/deadline.ts';
import { recoveryOf } from '../checks/core/exemptions.ts';
import { sourceOf } from '../user-code/user-lines.ts';
import { acceptAdvice, type Explanation, eventSlackMs, explain, type Incident, type Topic } from './core/incidents.ts';
import { namesInText } from './core/names.ts';
import type { CheckResult } from './core/verdict.ts';
import { WorkloadInvariant } from './core/workload-invariant.ts';
import { FaultTimes } from './fault-times.ts';

interface Judged {
  readonly incident: Incident;
  readonly explanation: Explanation | null;
}

/** The verdict describes this many kinds of incidents for each check. */
const kindsMax = 8;

export class IncidentLog {
  readonly faults: FaultTimes;
  /** The time without an incident after which the system has recovered. */
  readonly recoveryMs: number;
  readonly accepted: readonly string[];
  /** When `setup` ended. */
  loadMs = Infinity;
  /** They are hidden in the findings. */
  readonly secrets = new SecretValues();
  readonly #cluster: Cluster;
  readonly #startupMs: number;
  readonly #incidents: Incident[] = [];
  #onAdd = (_incident: Incident): void => {};

  constructor(cluster: Cluster, test: { readonly settleMs?: number; readonly accept?: readonly string[] }) {
    this.#cluster = cluster;
    this.faults = new FaultTimes(cluster);
    this.#startupMs = recoveryOf(cluster.inspection.options.timing)({ fromMs: 0, untilMs: 0 });
    this.recoveryMs = Math.max(this.#startupMs, test.settleMs ?? 0);
    this.accepted = test.accept ?? [];
  }

  /** Follows the faults until the result is unsubscribed. `onViolation` comes soon after a violation. */
  watch(onViolation?: () => void): Subscription {
    const { events$, clock } = this.#cluster.inspection;
    const watching = new Subscription();
    watching.add(events$.subscribe((event) => this.faults.take(event)));
    if (onViolation === undefined) return watching;
    this.#onAdd = (incident) => {
      const judge = (): void => void (this.unexplained().includes(incident) && onViolation());
      if (incident.topic.outcome === 'violated') watching.add(clock.after(eventSlackMs, judge));
    };
    return watching;
  }

  /** Learns the present values of the Secrets, which the errors and requests of real programs can have. */
  async readSecrets(): Promise<void> {
    const { options, observer, clock } = this.#cluster.inspection;
    if (options.kubernetes && !hasFakeContainers(options))
      await readSecretValues(observer.api, new Deadline(clock, diagnosisMs), this.secrets);
  }

  add(incident: Incident): void {
    this.faults.sample();
    this.#incidents.push(incident);
    this.#onAdd(incident);
  }

  /** Takes back an incident that a later one describes better. */
  remove(incident: Incident): void {
    this.#incidents.splice(this.#incidents.lastIndexOf(incident), 1);
  }

  /** Forgets the incidents, and keeps the times of the faults. */
  clear(): void {
    this.#incidents.length = 0;
  }

  isAllowed({ excuse, name }: Pick<Incident, 'excuse' | 'name'>): boolean {
    return excuse === 'allowed' || this.accepted.includes(name);
  }

  unexplained(): readonly Incident[] {
    return this.#judged().flatMap(({ incident, explanation }) => (explanation === null ? incident : []));
  }

  get isEmpty(): boolean {
    return this.#incidents.length === 0;
  }

  get hasViolation(): boolean {
    return this.unexplained().some(({ topic }) => topic.outcome === 'violated');
  }

  /** Returns a finding for each of these topics and each other one with an incident, and counts the explained ones. */
  results(topics: readonly Topic[]): readonly CheckResult[] {
    const byTopic = Map.groupBy(this.#judged(), ({ incident }) => incident.topic);
    return [...new Set([...topics, ...byTopic.keys()])].flatMap((topic) => {
      const invariant = new WorkloadInvariant(topic.about, topic.claim, () => this.#cluster.nowMs());
      const own = byTopic.get(topic) ?? [];
      const kinds = [...Map.groupBy(own, ({ incident, explanation }) => `${incident.name} ${explanation}`).values()];
      const explained = kinds.filter(([first]) => first?.explanation !== null);
      for (const [index, same] of explained.entries())
        invariant.skip(index < kindsMax ? this.#reasonOf(same[0] as Judged) : 'further kinds', same.length);
      const unexplained = kinds.filter(([first]) => first?.explanation === null).slice(0, kindsMax);
      const doubts = unexplained.map((same) => this.#report(invariant, same));
      if (topic.outcome === 'unknown' && doubts.length > 0) invariant.doubt = doubts.join('\n');
      return invariant.results();
    });
  }

  #judged(): readonly Judged[] {
    const incidents = this.#incidents.sort((one, other) => one.atMs - other.atMs);
    const { loadMs, recoveryMs, accepted } = this;
    const times = { faultsMs: this.faults.momentsMs, loadMs, recoveryMs, startupMs: this.#startupMs };
    const explanations = explain(incidents, { accepted, ...times });
    return incidents.map((incident, index) => ({ incident, explanation: explanations[index] ?? null }));
  }

  #linesOf({ error }: Incident): readonly string[] {
    return logExcerpt(withoutOwnFrames(error), this.secrets, 'first');
  }

  #reasonOf({ incident, explanation }: Judged): string {
    return [`${incident.name} ${explanation}`, ...this.#linesOf(incident).slice(0, 1)].join(': ');
  }

  /** Describes incidents of one kind without an explanation, and notes them if they are violations. */
  #report(invariant: WorkloadInvariant, same: readonly Judged[]): string {
    const { incident } = same[0] as Judged;
    const { topic, name, place, atMs, error, remedy } = incident;
    const [head, ...stack] = this.#linesOf(incident);
    const isViolation = topic.outcome === 'violated';
    const what = `${place === undefined ? '' : `${place}, `}${name}${isViolation ? '' : this.#when(incident, same.length)}`;
    const text = [
      head === undefined ? what : `${what}: ${head}`,
      ...stack,
      // A name is accepted only as it is, even if a Secret has a part of it as its value.
      remedy === undefined ? acceptAdvice(name) : this.secrets.redact(remedy(head ?? '')),
    ].join('\n');
    const names = [...new Set([place ?? [], namesInText(head ?? '')].flat())];
    if (isViolation) invariant.note(text, { atMs, names, source: sourceOf({ stack: error }) });
    return text;
  }

  #when({ atMs, excuse }: Incident, count: number): string {
    const often = count === 1 ? '' : ` ${count} times`;
    const faultMs = this.faults.momentsMs.findLast((each) => each <= atMs);
    if (excuse === 'none') return often;
    if (faultMs === undefined) return `${often} before any fault was injected`;
    return `${often}, ${Math.round((atMs - faultMs) / 1_000)} s after a fault from which the system had recovered`;
  }
}
