/**
 * Generates variations of a saved failure whose exact run cannot be reproduced any more, for example because the code
 * has changed. The new trials (test runs) have the same kinds of faults, but other seeds, times and durations. If the
 * file says which requests the faults hit, the faults stay anchored to those kinds of requests.
 */
import type { Random } from '../../../base/random.ts';
import type { FaultDuration, FaultStep } from '../../../cluster/faults/core/plan.ts';
import { type CrashPoint, crashGrammar } from '../../controllers/core/crash-point.ts';
import { clusterFaults, type Trial } from '../../engine/core/trial.ts';
import type { Feedback, FuzzGenerator } from './feedback.ts';
import { msOf } from './timeouts.ts';

const seedMax = 2 ** 31;
/** The chance that a trial has the faults that are anchored to requests, and not those with the saved times. */
const anchoredChance = 0.7;

export class NearbyGenerator implements FuzzGenerator {
  readonly aims = [];
  readonly #saved: Trial;
  readonly #anchored: readonly FaultStep[];
  readonly #wider: FuzzGenerator | null;
  readonly #random: Random;
  readonly #ofWider = new Set<Trial>();
  #begun = 0;

  /**
   * Every second trial comes from the general generator `wider`, because a change of the test can move a bug far away.
   */
  constructor(saved: Trial, wider: FuzzGenerator | null, random: Random) {
    this.#saved = saved;
    this.#anchored = saved.anchored ?? clusterFaults(saved)?.steps ?? [];
    this.#wider = wider;
    this.#random = random;
  }

  next(): Trial {
    this.#begun += 1;
    if (this.#begun === 1 && this.#anchored.some(waitsForRequest)) return this.#longer();
    if (this.#wider === null || this.#begun % 2 === 1) return this.#nearby();
    const trial = this.#wider.next();
    this.#ofWider.add(trial);
    return trial;
  }

  learn(trial: Trial, feedback: Feedback): void {
    if (this.#ofWider.delete(trial)) this.#wider?.learn(trial, feedback);
  }

  /**
   * Returns the saved trial with longer faults, because after a small edit the same requests mostly come a bit later.
   */
  #longer(): Trial {
    const { seed, subject, module, options } = this.#saved;
    return { seed, subject, module, options, steps: this.#anchored.map((step) => lengthened(step, 1.25)) };
  }

  #nearby(): Trial {
    const saved = this.#saved;
    const { subject, module, options } = saved;
    // A fault that is repeated has more chances to hit its moment.
    const copies = this.#random.pick([1, 1, 3]);
    const isAnchored = saved.anchored === undefined || this.#random.chance(anchoredChance);
    const steps = isAnchored ? this.#anchored : (clusterFaults(saved)?.steps ?? []);
    const skips = new Map<string, number>();
    const faults = steps.flatMap((step) =>
      waitsForRequest(step)
        ? [this.#atOtherRequest(step, copies, skips)]
        : Array.from({ length: (step.at ?? step.message) === undefined ? 1 : copies }, () => this.#moved(step)),
    );
    const points = crashGrammar.faultsOf(saved).map((point) => this.#movedPoint(point));
    const seed = this.#random.integer(1, seedMax);
    return { seed, subject, module, options, steps: [...faults, ...crashGrammar.stepsOf(points)] };
  }

  /** Shifts a step in time and may lengthen it, because shrinking had cut the saved faults to the bare minimum. */
  #moved(step: FaultStep): FaultStep {
    const random = this.#random;
    const shift = 0.5 + 1.5 * random.fraction();
    return {
      ...step,
      ...(step.message === undefined ? {} : { message: Math.ceil(step.message * shift) }),
      ...(step.at === undefined ? {} : { at: scaled(step.at, shift) }),
      ...('for' in step && step.for !== undefined ? { for: scaled(step.for, random.pick([1, 1.5, 2])) } : {}),
    };
  }

  /**
   * Moves a step to another occurrence of its request. Steps that wait for the same occurrence form a sequence, so they
   * move together, and `skips` remembers where to.
   */
  #atOtherRequest(step: FaultStep, copies: number, skips: Map<string, number>): FaultStep {
    const random = this.#random;
    const { when, skip = 0, times = 1, at } = step;
    const isFirst = !skips.has(`${when} ${skip}`);
    const moved = skips.get(`${when} ${skip}`) ?? random.pick([skip, random.integer(0, skip + 2)]);
    skips.set(`${when} ${skip}`, moved);
    const shift = isFirst ? 1.5 * random.fraction() : 1 + 0.5 * random.fraction();
    const later = at === undefined ? {} : { at: scaled(at, random.pick([1, shift])) };
    return lengthened({ ...step, ...later, skip: moved, times: Math.max(times, copies) }, random.pick([1, 1.25, 1.5]));
  }

  #movedPoint(point: CrashPoint): CrashPoint {
    const reach = Math.ceil(Math.sqrt(this.#begun) / 2);
    return { ...point, number: this.#random.integer(Math.max(1, point.number - reach), point.number + reach) };
  }
}

function waitsForRequest({ when }: FaultStep): boolean {
  return when?.includes(' sends ') === true;
}

function lengthened(step: FaultStep, factor: number): FaultStep {
  if ('delay' in step && !('for' in step)) return { ...step, by: scaled(step.by, factor) };
  return 'for' in step && step.for !== undefined ? { ...step, for: scaled(step.for, factor) } : step;
}

function scaled(time: FaultDuration, factor: number): string {
  return `${Math.ceil(msOf(time) * factor)}ms`;
}
