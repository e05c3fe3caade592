/**
 * Shrinks a fault plan that causes a failure, by delta debugging. The algorithm is a pure generator function that
 * yields candidate plans, and `../reduce.ts` runs them and reports back whether each one still fails.
 */
import { offset, timingFields } from '../../../cluster/faults/core/forms.ts';
import { faultKinds } from '../../../cluster/faults/core/kinds.ts';
import type { FaultTiming } from '../../../cluster/faults/core/plan.ts';

/** Yields smaller plans. The caller says whether each one still fails. */
type Reduction<Step> = Generator<readonly Step[], readonly Step[], boolean>;

type Fields = Readonly<Record<string, unknown>>;

/** The fields in which any kind of fault has a time. Other steps have theirs in a field that ends with `Ms`. */
const timeFields: ReadonlySet<string> = new Set(
  Object.values(faultKinds)
    .flatMap(({ needs, may, ofRequest }) => Object.entries({ ...timingFields, ...needs, ...may, ...ofRequest?.needs }))
    .flatMap(([name, { isTime }]) => (isTime ? name : [])),
);
/** The limit for shortened times. */
const shortestMs = 10;

/** Returns steps of which none can be left out, repeated less often, or have one of its times halved. */
export function* reduceSteps<Step extends object>(all: readonly Step[]): Reduction<Step> {
  if (all.length === 0 || (yield [])) return [];
  let steps = yield* withOneTrigger(yield* withFewerSteps(all));
  for (;;) {
    const smaller = yield* withFewerSteps(yield* withShorterSteps(yield* withFewerOccurrences(steps)));
    if (smaller === steps) return steps;
    steps = smaller;
  }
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

/**
 * Tries the steps of each trigger alone, with many more chances. If a fault must win a race, such as a kill between a
 * commit and its reply, other steps can seem necessary only because they shift the timing. Duplicates are left out,
 * because they multiply.
 */
function* withOneTrigger<Step extends object>(all: readonly Step[]): Reduction<Step> {
  const groups = [...Map.groupBy(all, occurrencesOf).values()];
  for (const group of groups.length > 1 ? groups.toReversed() : []) {
    const { when, every, within }: FaultTiming = group[0] ?? {};
    if (when === undefined || (every ?? within) !== undefined || group.some((step) => 'duplicate' in step)) continue;
    const alone = sweepOf(group, all.length);
    if (!(yield alone)) continue;
    const fewer = yield* withFewerSteps(alone);
    return fewer.length < all.length ? yield* withOneTrigger(fewer) : fewer;
  }
  return all;
}

/**
 * Returns a plan of at most `stepsMax` steps, which repeats the steps of one trigger at each occurrence up to their
 * last one. If they have a delay, the occurrences are divided into stretches with ever shorter delays.
 */
function sweepOf<Step extends object>(group: readonly Step[], stepsMax: number): readonly Step[] {
  const { skip = 0, times = 1 }: FaultTiming = group[0] ?? {};
  const total = skip + times;
  const count = group.some((step) => 'at' in step) ? Math.min(total, Math.floor(stepsMax / group.length)) : 1;
  const firstOf = (stretch: number): number => Math.floor((stretch * total) / count);
  const inStretch = ({ skip: _, ...step }: FaultTiming, stretch: number): FaultTiming => ({
    ...step,
    times: firstOf(stretch + 1) - firstOf(stretch),
    ...(stretch > 0 && { skip: firstOf(stretch) }),
    ...(stretch > 0 && step.at && { at: `${((1 - stretch / count) * offset.convert(step.at)).toFixed(1)}ms` }),
  });
  return Array.from({ length: count }, (_, stretch) => group.map((step) => inStretch(step, stretch) as Step)).flat();
}

function occurrencesOf({ when, skip, times }: FaultTiming): string {
  return [when, skip, times].join();
}

/** Bisects the occurrences of each trigger. Steps that wait for the same occurrences stay together. */
function* withFewerOccurrences<Step extends object>(all: readonly Step[]): Reduction<Step> {
  let steps = all;
  for (const group of Map.groupBy([...all.entries()], ([, step]) => occurrencesOf(step)).values()) {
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

/** Shrinks each step by itself: first its repetitions, and then each of its times. */
function* withShorterSteps<Step extends object>(all: readonly Step[]): Reduction<Step> {
  let steps = all;
  for (const [index, step] of all.entries()) {
    const times = Object.keys(step).filter((name) => timeFields.has(name) || name.endsWith('Ms'));
    for (const variantsOf of [withoutLastFaults, withoutFirstFaults, withoutRepetition, ...times.map(halvingsOf)]) {
      const known = steps;
      const variants = variantsOf(known[index] as Fields);
      steps = (yield* lastFailing(variants.map((variant) => known.with(index, variant as Step)))) ?? known;
    }
  }
  return steps;
}

/**
 * Bisects a list of ever smaller plans, and returns the last one that fails. It starts with the first plan instead of
 * the middle one, because usually even that one passes.
 */
function* lastFailing<Plan>(plans: readonly Plan[]): Generator<Plan, Plan | undefined, boolean> {
  let failing = -1;
  for (let passing = plans.length, next = 0; next > failing && next < passing; next = (failing + passing) >> 1) {
    if (yield plans[next] as Plan) failing = next;
    else passing = next;
  }
  return plans[failing];
}

function withoutLastFaults(step: Fields): readonly Fields[] {
  const times = Number(step['times'] ?? 1);
  return Array.from({ length: times - 1 }, (_, index) => ({ ...step, times: times - 1 - index }));
}

/**
 * Drops the first repetitions of a step, without moving the remaining ones in time. Repetitions with `within` happen at
 * random times, so they have no first ones to drop.
 */
function withoutFirstFaults(step: Fields): readonly Fields[] {
  const { times = 1, skip = 0, at = 0, every, within } = step as FaultTiming;
  const later = (count: number): FaultTiming =>
    every === undefined ? { skip: skip + count } : { at: `${offset.convert(at) + count * offset.convert(every)}ms` };
  const length = within === undefined ? times - 1 : 0;
  return Array.from({ length }, (_, index) => ({ ...step, ...later(index + 1), times: times - 1 - index }));
}

function withoutRepetition({ times, every, within, ...single }: Fields): readonly Fields[] {
  return times === 1 && (every ?? within) !== undefined ? [single] : [];
}

/** Returns the variants of a step in which one time field is halved repeatedly. It can be negative, or a range. */
function halvingsOf(name: string): (step: Fields) => readonly Fields[] {
  return (step) => {
    const value = step[name] ?? 0;
    const variants: Fields[] = [];
    const halved = (ends: readonly number[]): readonly number[] => ends.map((ms) => Math.trunc(ms / 2));
    const isLongEnough = (ms: number): boolean => Math.abs(ms) >= shortestMs;
    for (let ends = halved([value].flat().map(offset.convert)); ends.some(isLongEnough); ends = halved(ends)) {
      const written = ends.map((ms) => (timeFields.has(name) ? `${ms}ms` : ms));
      variants.push({ ...step, [name]: Array.isArray(value) ? written : written[0] });
    }
    return variants;
  };
}
