/** Ties the faults of a failed run to the requests that they hit, because edits move times and message numbers. */

import { faultNames } from '../../../cluster/faults/core/kinds.ts';
import type { FaultStep } from '../../../cluster/faults/core/plan.ts';
import type { FaultHit } from './request-log.ts';
import { at } from './tactics.ts';
import { msOf } from './timeouts.ts';

/** Returns the steps with requests as their triggers, or null if no step has a time or a number to replace. */
export function anchoredSteps(steps: readonly FaultStep[], hits: readonly FaultHit[]): readonly FaultStep[] | null {
  const anchored = steps.map((step): FaultStep => {
    const { message, at: time, ...rest } = step;
    if (step.when !== undefined || (message ?? time) === undefined) return step;
    const fault = faultNames.find((name) => name in step);
    const isLater = (hit: FaultHit): boolean =>
      message === undefined ? hit.atMs >= msOf(time ?? 0) - 1 : hit.message >= message;
    const hit = hits.find((each) => each.fault === fault && isLater(each));
    return hit?.request ? { ...at(hit.request, hit.atMs - hit.request.atMs), ...rest } : step;
  });
  return anchored.some((step, index) => step !== steps[index]) ? anchored : null;
}
