/**
 * Builds the `status` of a FaultPlan object, which says which faults its run has injected, and when.
 * ../../plan-objects.ts writes it.
 */
import type { WallMs } from '../../../../base/brand.ts';
import { timestampMicros, timestampSeconds } from '../../../../base/time.ts';
import type { Condition } from '../../../../kubernetes/kinds/condition.ts';
import { type FaultProgress, type FaultReport, faultProblem } from '../report.ts';

export interface FaultPlanStatus {
  readonly startTime?: string;
  readonly completionTime?: string;
  readonly faults?: readonly FaultStatus[];
  readonly conditions?: readonly Condition[];
}

interface FaultStatus {
  readonly step: number;
  readonly fault: string;
  readonly targets: readonly string[];
  readonly startTime: string;
  readonly endTime?: string;
  readonly message?: string;
}

/** The number of faults that a status lists. An object in the store has a limited size. */
const faultsMax = 500;

/** Converts a time of the cluster into a time of day. */
export type ToWall = (clusterMs: number) => WallMs;

export function runningStatus(faults: readonly FaultProgress[], startMs: WallMs, toWall: ToWall): FaultPlanStatus {
  return {
    startTime: timestampSeconds(startMs),
    faults: faults.slice(-faultsMax).map((fault) => faultStatus(fault, toWall)),
    conditions: [
      { type: 'Finished', status: 'False', reason: 'Running', lastTransitionTime: timestampSeconds(startMs) },
    ],
  };
}

/** Returns the conditions of a plan that has ended. `Succeeded` is True only if every fault happened. */
export function finishedStatus({ faults, isAborted }: Ended, nowMs: WallMs): FaultPlanStatus {
  const odd = faults.find((fault) => faultProblem(fault) !== null);
  const message = odd === undefined ? '' : `step ${odd.step}, ${odd.fault}: ${faultProblem(odd)}`;
  if (isAborted) return endedStatus(nowMs, { reason: 'Aborted' }, { status: 'False', reason: 'Aborted', message });
  const failed =
    odd &&
    ({ status: 'False', reason: odd.prevented === null ? 'FaultNotHealed' : 'FaultPrevented', message } as const);
  return endedStatus(nowMs, { reason: 'Completed' }, failed ?? { status: 'True', reason: 'EveryFaultHappened' });
}

/** Returns the conditions of a plan that could not begin. */
export function refusedStatus(message: string, nowMs: WallMs): FaultPlanStatus {
  return endedStatus(nowMs, { reason: 'Refused', message }, { status: 'False', reason: 'Refused', message });
}

function endedStatus(nowMs: WallMs, finished: Partial<Condition>, succeeded: Omit<Condition, 'type'>): FaultPlanStatus {
  const lastTransitionTime = timestampSeconds(nowMs);
  return {
    completionTime: lastTransitionTime,
    conditions: [
      { type: 'Finished', status: 'True', ...finished, lastTransitionTime },
      { type: 'Succeeded', ...succeeded, lastTransitionTime },
    ],
  };
}

type Ended = Pick<FaultReport, 'faults' | 'isAborted'>;

function faultStatus({ step, fault, targets, fromMs, untilMs, ...rest }: FaultProgress, toWall: ToWall): FaultStatus {
  const message = faultProblem(rest) ?? rest.missed ?? null;
  return {
    step,
    fault,
    targets,
    startTime: timestampMicros(toWall(fromMs)),
    ...(untilMs === null ? {} : { endTime: timestampMicros(toWall(untilMs)) }),
    ...(message === null ? {} : { message }),
  };
}
