/**
 * Decides when a step of an operator test has settled, so that the next one can begin. A run without faults has no
 * reference to compare with, so its step ends when the workloads are ready and nothing has happened for the whole time
 * that the operator may take. In later runs, a step ends as soon as the objects match those of the reference, or when
 * that time is over.
 */

import { allUnsettled, settlingResources } from '../../../kubernetes/kinds/unsettled.ts';
import { feedsCaughtUp } from '../../../lab/checks/invariants/feed.ts';
import { secondsText } from '../../../lab/reports/core/format.ts';
import { type Difference, isLasting, subjectOf } from '../core/difference.ts';
import type { Exemption } from '../core/omissions.ts';
import type { OperatorFault } from '../core/operator-fault.ts';
import type { OperatorGate } from './gate.ts';
import type { Replica } from './replica.ts';
import { type RunContext, startMs, until } from './run-context.ts';

/** A step in which new things happen all the time ends this long after the operator should be done. */
const stepMs = 180_000;
export const silence = `the operator sent no request to the cluster within ${startMs / 1_000} s`;

export class Pace {
  /** For each step, the longest time without progress before an object changed; see `Reference`. */
  readonly pausesMs: number[] = [];
  readonly #context: RunContext;
  readonly #gate: OperatorGate;
  /** The replicas and the companions. */
  readonly #members: readonly Replica[];
  readonly #faults: readonly OperatorFault[];
  /** Descriptions of workloads that have not become ready in an earlier step. */
  readonly #stuck = new Set<string>();
  /** Since when the operator can react to the last fault. */
  #disturbedMs = -Infinity;
  #compared: { readonly state: string; readonly differences: readonly Difference[] } | null = null;

  constructor(context: RunContext, gate: OperatorGate, members: readonly Replica[], faults: readonly OperatorFault[]) {
    this.#context = context;
    this.#gate = gate;
    this.#members = members;
    this.#faults = faults;
  }

  get #replicas(): readonly Replica[] {
    return this.#members.filter(({ number }) => number > 0);
  }

  /** Why differences in the current state are not held against the operator. */
  get exemptions(): readonly Exemption[] {
    const { setup, history } = this.#context;
    const found: Exemption[] = [];
    const all = setup.reference?.compare(history.changes, history.step, this.#faults, (each) => found.push(each)) ?? [];
    return all.length > this.differences.length ? [...found, 'noise'] : found;
  }

  /** How the objects differ from those after the same step without faults. */
  get differences(): readonly Difference[] {
    const { setup, history } = this.#context;
    const state = `${history.step} ${history.changes.length}`;
    if (this.#compared?.state !== state)
      this.#compared = {
        state,
        differences: setup.reference?.compare(history.changes, history.step, this.#faults) ?? [],
      };
    return this.#compared.differences.filter((difference) => !setup.reference?.noise.covers(subjectOf(difference)));
  }

  /** Whether nothing has happened for longer than ever in this step without faults. */
  get isQuiet(): boolean {
    return this.#idleMs >= this.#context.setup.quietMs + this.#usualPauseMs;
  }

  /**
   * Whether a fault still prevents the operator from reaching the usual state, so that the step only waits for the
   * cluster.
   */
  get isHindered(): boolean {
    return this.#gate.isHiding || this.#replicas.every(({ state }) => state === 'down');
  }

  /** Gives the operator its whole time to react to a fault, even if the objects look right. */
  disturb(): void {
    const { clock, activity } = this.#context;
    this.#disturbedMs = clock.nowMs;
    activity.begin(clock.nowMs);
  }

  /** Resolves when the step is over. Rejects if the operator does not come up. */
  async settle(): Promise<void> {
    const { setup, cluster, history, activity, warnings } = this.#context;
    const timeoutMs = stepMs + setup.settleMs + setup.probeMs;
    let isOver: boolean;
    do {
      isOver = await until(this.#context, () => this.#isOver(), timeoutMs);
      // The operator may have been silent only because the cluster was slow, so this waits for the cluster and checks
      // again.
      await feedsCaughtUp(cluster);
    } while (isOver && !this.isQuiet);
    if (!isOver) warnings.add(`step ${history.step} did not settle within ${secondsText(timeoutMs, 0)}`);
    this.pausesMs[history.step] = activity.pauseMs;
    if (setup.reference !== null) return;
    const unready = this.#unready();
    for (const text of unready) this.#stuck.add(text);
    if (unready.length > 0) warnings.add(`after step ${history.step} without faults, ${unready[0]}`);
  }

  get #idleMs(): number {
    return this.#context.clock.nowMs - this.#context.activity.activeMs;
  }

  get #usualPauseMs(): number {
    return this.#context.setup.reference?.pausesMs[this.#context.history.step] ?? 0;
  }

  #isOver(): boolean {
    const { setup, clock } = this.#context;
    const isComputing = (): boolean => this.#members.some((member) => member.isComputing);
    const mayRestart = (): boolean => this.#members.filter((member) => member.mayRestart()).length > 0;
    if (this.#replicas.some(({ state }) => state === 'starting')) {
      if (this.#disturbedMs >= 0) this.#disturbedMs = clock.nowMs;
      if (this.#idleMs > startMs && !isComputing() && !mayRestart()) throw new Error(`${silence} of starting`);
      return false;
    }
    if (!this.isQuiet || clock.nowMs - this.#disturbedMs < setup.settleMs) return false;
    const maxWaitMs = setup.quietMs + Math.max(setup.settleMs, 2 * this.#usualPauseMs);
    const isIdle = (): boolean => this.#isDone(this.#idleMs >= maxWaitMs) && !this.#gate.isBusy && !isComputing();
    return (this.#idleMs >= maxWaitMs + startMs || isIdle()) && !mayRestart();
  }

  #isDone(isTimeOver: boolean): boolean {
    if (this.#context.setup.reference === null) return isTimeOver && this.#unready().length === 0;
    if (isTimeOver) return true;
    return this.isHindered ? this.#unready().length === 0 : this.differences.every(isLasting);
  }

  #unready(): readonly string[] {
    // Objects from before the start of the operator, such as its own pod, are not its work.
    const { objects, changes } = this.#context.history;
    const prepared = new Set(changes.flatMap(({ step, key }) => (step < 0 ? [key] : [])));
    const work = objects.filter(({ key, isWritten }) => isWritten || !prepared.has(key));
    return settlingResources
      .flatMap((resource) => {
        const some = work.filter((each) => each.resource === resource && !each.object.apiVersion.includes('.'));
        return allUnsettled(
          resource,
          some.map(({ object }) => object),
          Infinity,
        );
      })
      .filter((text) => !this.#stuck.has(text));
  }
}
