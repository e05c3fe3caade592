/**
 * Implements the option `zeroDowntime` of `stress`. It follows the rollouts and drains (the maintenance) of a run, and
 * reports a failed operation as a violation if no other fault can explain it.
 */

import type { ClusterEvent } from '../../cluster/events.ts';
import { maintenanceFaults } from '../../cluster/faults/core/kinds.ts';
import type { FaultPlan } from '../../cluster/faults/core/plan.ts';
import { faultProblem, type InjectedFault } from '../../cluster/faults/core/report.ts';
import { unknownFaults } from '../checks/core/exemptions.ts';
import type { Sight } from './core/verdict.ts';
import type { WorkloadInvariant } from './core/workload-invariant.ts';
import { FirstFault } from './first-fault.ts';

export interface FailedOperation extends Pick<Sight, 'atMs' | 'source'> {
  readonly text: string;
}

interface JudgedWorkload {
  readonly firstFailure: FailedOperation | null | undefined;
  invariant(text: string): WorkloadInvariant;
}

const claim = 'no operation fails during a rollout or a drain';

export class MaintenanceWatch {
  readonly #firstOther = new FirstFault();
  /** The workloads that have had an operation in flight during a rollout or a drain. */
  readonly #tested = new Set<object>();
  /** The number of rollouts and drains among the steps of the plans. */
  readonly #steps: number;
  #begun = 0;
  #ended = 0;
  #isClosed = false;
  #hasJudged = false;

  constructor(plans: readonly FaultPlan[]) {
    const steps = plans.flatMap((plan) => plan.steps);
    this.#steps = steps.filter((step) => maintenanceFaults.some((name) => name in step)).length;
  }

  get isInProgress(): boolean {
    return !this.#isClosed && this.#begun > this.#ended;
  }

  /** Says why `zeroDowntime` has judged no workload, if so. */
  get gaps(): readonly string[] {
    return this.#hasJudged
      ? []
      : [
          'no operation ran during a rollout or a drain, before any other fault. Add such a step to the plan, or use fuzz',
        ];
  }

  take(event: ClusterEvent, nowMs: number): void {
    if (!('fault' in event && isMaintenance(event))) return this.#firstOther.take(event, nowMs);
    if (this.#isClosed) return;
    if (event.type === 'faultBegan') this.#begun += 1;
    else this.#ended = Math.min(this.#ended + 1, this.#begun);
  }

  /** Must be called when an operation begins. */
  follow(workload: object, operation: Promise<unknown>): void {
    const endedBefore = this.#ended;
    const end = (): void => void (this.#begun > endedBefore && this.#tested.add(workload));
    operation.then(end, end);
  }

  /** Must be called when the clients stop. */
  close(): void {
    this.#isClosed = true;
  }

  /** Judges the first failure of a workload for `zeroDowntime`. `faults` is null if no report lists them all. */
  judge(workload: JudgedWorkload, faults: readonly InjectedFault[] | null): void {
    const { firstFailure: failure } = workload;
    if (failure === undefined) return;
    const invariant = workload.invariant(claim);
    this.#judge(invariant, workload, failure, faults);
    this.#hasJudged ||= invariant.isApplied || invariant.doubt !== null;
  }

  #judge(
    invariant: WorkloadInvariant,
    workload: object,
    failure: FailedOperation | null,
    faults: readonly InjectedFault[] | null,
  ): void {
    if (faults === null && failure !== null) {
      invariant.doubt = `${failure.text}; ${unknownFaults}`;
      return;
    }
    const otherMs = this.#firstOther.atMs((faults ?? []).filter((each) => !isMaintenance(each)));
    const planned = (faults ?? []).filter(isMaintenance);
    const first = planned.find(({ prevented, fromMs }) => prevented === null && fromMs < otherMs);
    if (otherMs === Infinity) invariant.doubt = this.#whyUntested(planned);
    if (faults === null ? this.#begun === 0 : first === undefined)
      return invariant.skipAll('it needs a rollout or a drain before any other fault');
    if (failure === null || first === undefined) {
      if (!this.#tested.has(workload)) invariant.skipAll('it had no operation during a rollout or a drain');
      return;
    }
    const { text, ...sight } = failure;
    if (failure.atMs < first.fromMs) invariant.doubt = `an operation failed before the ${first.fault} began: ${text}`;
    else if (failure.atMs < otherMs) invariant.note(text, sight);
    else invariant.skip('another fault had begun');
  }

  #whyUntested(planned: readonly InjectedFault[]): string | null {
    const stuck = planned.find((each) => faultProblem(each) !== null);
    if (stuck !== undefined) return `${stuck.fault}: ${faultProblem(stuck)}`;
    if (this.#begun < this.#steps) return 'the clients stopped before a rollout or a drain began: raise seconds';
    if (this.#begun > this.#ended) return 'the clients stopped before a rollout or a drain had ended: raise seconds';
    const isIdle = this.#begun > 0 && this.#tested.size === 0;
    return isIdle ? 'no operation ran during a rollout or a drain: raise the rate of the workloads' : null;
  }
}

function isMaintenance({ fault }: { readonly fault: unknown }): boolean {
  return maintenanceFaults.some((name) => name === fault);
}
