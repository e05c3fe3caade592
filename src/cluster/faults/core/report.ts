/** The report with which `cluster.faults.run` resolves, and the progress that it passes to `onFault`. */
import type { FaultName } from './kinds.ts';

/** A fault that a plan injected or tried to inject. */
export interface InjectedFault {
  /** The index of its step in the plan, from 0. */
  readonly step: number;
  readonly fault: FaultName;
  /** The affected members or components, or the names of masters that joined or left. */
  readonly targets: readonly string[];
  /** When the fault began and ended, on the cluster's clock (`cluster.nowMs()`). */
  readonly fromMs: number;
  readonly untilMs: number;
  /** The reason why the fault was not injected, had no effect or was ended at once, or null. */
  readonly prevented: string | null;
  /** Present only if the fault was injected, but could not be healed: the reason. It may still be in effect. */
  readonly healError?: string;
  /** Present only if the fault could not reach the programs of some pods: which ones, why, and what to use instead. */
  readonly missed?: string;
}

/** A fault of a running plan. It is reported when the fault begins, and again when it has ended. */
export interface FaultProgress extends Omit<InjectedFault, 'untilMs'> {
  /** The number of the fault in this run, from 0. */
  readonly number: number;
  /** Null while the fault lasts. */
  readonly untilMs: number | null;
}

/** A fault of a plan that is in effect, and whose time is up at `untilMs`. */
export type LastingFault = Pick<InjectedFault, 'fault' | 'targets' | 'untilMs'>;

export interface FaultReport {
  readonly seed: number;
  readonly fromMs: number;
  readonly untilMs: number;
  /** True if the signal ended the plan early. */
  readonly isAborted: boolean;
  /** The faults, in the order in which they began. */
  readonly faults: readonly InjectedFault[];
}

/** Returns why a fault did not begin or did not end as planned, or null. */
export function faultProblem({ prevented, healError }: Pick<InjectedFault, 'prevented' | 'healError'>): string | null {
  return healError === undefined ? prevented : `not healed: ${healError}`;
}
