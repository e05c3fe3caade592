/** Follows the rollouts and drains of a run, and says which failed operations only they can explain. */

import type { ClusterEvent } from '../../cluster/events.ts';
import { maintenanceFaults } from '../../cluster/faults/core/kinds.ts';
import { faultProblem, type InjectedFault } from '../../cluster/faults/core/report.ts';
import { unknownFaults } from '../checks/core/exemptions.ts';
import type { Sight } from './core/verdict.ts';
import type { WorkloadInvariant } from './core/workload-invariant.ts';
import { FirstFault } from './first-fault.ts';

export interface FailedOperation extends Pick<Sight, 'atMs' | 'source'> {
  readonly text: string;
}

export class MaintenanceWatch {
  readonly #firstOther = new FirstFault();
  #begun = 0;
  #ended = 0;

  get isInProgress(): boolean {
    return this.#begun > this.#ended;
  }

  take(event: ClusterEvent, nowMs: number): void {
    if (!('fault' in event && isMaintenance(event))) this.#firstOther.take(event, nowMs);
    else if (event.type === 'faultBegan') this.#begun += 1;
    else this.#ended += 1;
  }

  /** Judges the first failure of a workload for `zeroDowntime`. `faults` is null if no report lists them all. */
  judge(invariant: WorkloadInvariant, failure: FailedOperation | null, faults: readonly InjectedFault[] | null): void {
    if (faults === null) {
      if (failure !== null) invariant.doubt = `${failure.text}; ${unknownFaults}`;
      return;
    }
    const otherMs = this.#firstOther.atMs(faults.filter((each) => !isMaintenance(each)));
    const planned = faults.filter(isMaintenance);
    const first = planned.find(({ prevented, fromMs }) => prevented === null && fromMs < otherMs);
    const stuck = planned.find((each) => faultProblem(each) !== null);
    if (stuck !== undefined && otherMs === Infinity) invariant.doubt = `${stuck.fault}: ${faultProblem(stuck)}`;
    if (first === undefined) return invariant.skipAll('it needs a rollout or a drain before any other fault');
    if (failure === null) return;
    const { text, ...sight } = failure;
    if (failure.atMs < first.fromMs) invariant.doubt = `an operation failed before the ${first.fault} began: ${text}`;
    else if (failure.atMs < otherMs) invariant.note(text, sight);
    else invariant.skip('another fault had begun');
  }
}

function isMaintenance({ fault }: { readonly fault: unknown }): boolean {
  return maintenanceFaults.some((name) => name === fault);
}
