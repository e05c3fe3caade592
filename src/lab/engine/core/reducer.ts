/** Shrinks a fault plan that causes a failure, by delta debugging. */
import { parseDurationMs } from '../../../base/duration.ts';
import { groupBy } from '../../../base/group-by.ts';
import type { FaultTiming } from '../../../cluster/faults/core/plan.ts';

/** Yields smaller plans. The caller says whether each one still fails. */
type Reduction<Step> = Generator<readonly Step[], readonly Step[], boolean>;

/** The times of a step that can be shortened. */
const timesOfStep = ['for', 'at', 'within'] as const;
/** The limit for shortened times. */
const shortestMs = 10;

/** Returns steps of which none can be left out, repeated less often, or have one of its times halved. */
export function* reduceSteps<Step extends object>(all: readonly Step[]): Reduction<Step> {
  if (all.length === 0 || (yield [])) return [];
  let steps = all;
  let former: readonly Step[];
  do {
    former = steps;
    steps = yield* withShorterSteps(yield* withFewerOccurrences(yield* withFewerSteps(steps)));
  } while (steps !== former);
  return steps;
}

/** Leaves out each half, each quarter, and so on. Later steps go first, because that keeps more of a run as it was. */
function* withFewerSteps<Step>(all: readonly Step[]): Reduction<Step> {
  let steps = all;
  for (let size = Math.ceil(all.length / 2); size > 0; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let end = steps.length; end > 0; end -= size) {
      const fewer = steps.filter((_, index) => index < end - size || index >= end);
      if (fewer.length > 0 && (yield fewer)) steps = fewer;
    }
  }
  return steps;
}

/** Bisects the occurrences of each trigger. Steps that wait for the same occurrences stay together. */
function* withFewerOccurrences<Step extends object>(all: readonly Step[]): Reduction<Step> {
  const keyOf = ({ when, skip, times }: FaultTiming): string => [when, skip, times].join();
  let steps = all;
  for (const group of groupBy([...all.entries()], ([, step]) => keyOf(step)).values()) {
    const untried = halvesOf(group[0]?.[1] ?? {});
    for (let half = untried.shift(); half !== undefined; half = untried.shift()) {
      const fewer = steps.map((step, index) => (group.some(([own]) => own === index) ? { ...step, ...half } : step));
      if (!(yield fewer)) continue;
      steps = fewer;
      untried.splice(0, untried.length, ...halvesOf(half));
    }
  }
  return steps;
}

function halvesOf({ when, skip = 0, times = 1, every, within }: FaultTiming): FaultTiming[] {
  if (when === undefined || times === 1 || (every ?? within) !== undefined) return [];
  const first = Math.ceil(times / 2);
  return [
    { when, ...(skip > 0 && { skip }), times: first },
    { when, skip: skip + first, times: times - first },
  ];
}

function* withShorterSteps<Step extends object>(all: readonly Step[]): Reduction<Step> {
  let steps = all;
  for (const [index, step] of all.entries()) {
    const untried = smallerSteps(step);
    for (let smaller = untried.shift(); smaller !== undefined; smaller = untried.shift()) {
      const shorter = steps.with(index, smaller);
      if (!(yield shorter)) continue;
      steps = shorter;
      untried.splice(0, untried.length, ...smallerSteps(smaller));
    }
  }
  return steps;
}

function smallerSteps<Step extends object>(step: Step): Step[] {
  const fields = step as Readonly<Record<string, unknown>>;
  const times = Number(fields['times'] ?? 1);
  const fewer = times > 1 ? [...new Set([Math.floor(times / 2), times - 1])] : [];
  const shorter = timesOfStep.flatMap((name) => {
    const value = fields[name];
    const halfMs = Math.floor((typeof value === 'string' ? (parseDurationMs(value) ?? 0) : Number(value ?? 0)) / 2);
    return halfMs < shortestMs ? [] : [{ ...step, [name]: `${halfMs}ms` }];
  });
  return [...fewer.map((count) => ({ ...step, times: count })), ...shorter];
}
