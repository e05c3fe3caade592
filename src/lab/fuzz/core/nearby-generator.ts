/**
 * Generates trials around a saved failure whose run cannot be repeated any more. They have the same kinds of faults,
 * but other seeds, moments and lengths.
 */
import { parseDurationMs } from '../../../base/duration.ts';
import type { Random } from '../../../base/random.ts';
import type { FaultStep } from '../../../cluster/faults/core/plan.ts';
import { clusterFaults, type Trial } from '../../engine/core/trial.ts';
import { type CrashPoint, crashGrammar } from '../../operators/core/crash-point.ts';
import type { Feedback, FuzzGenerator } from './feedback.ts';

const seedMax = 2 ** 31;

export class NearbyGenerator implements FuzzGenerator {
  readonly aims = [];
  readonly #saved: Trial;
  readonly #wider: FuzzGenerator | null;
  readonly #random: Random;
  readonly #ofWider = new Set<Trial>();
  #begun = 0;

  /** Every second trial is one of `wider`, because a change of the test can move a bug far away. */
  constructor(saved: Trial, wider: FuzzGenerator | null, random: Random) {
    this.#saved = saved;
    this.#wider = wider;
    this.#random = random;
  }

  next(): Trial {
    this.#begun += 1;
    if (this.#wider === null || this.#begun % 2 === 1) return this.#nearby();
    const trial = this.#wider.next();
    this.#ofWider.add(trial);
    return trial;
  }

  learn(trial: Trial, feedback: Feedback): void {
    if (this.#ofWider.delete(trial)) this.#wider?.learn(trial, feedback);
  }

  #nearby(): Trial {
    const saved = this.#saved;
    const { subject, module, options } = saved;
    // A fault that is repeated has more chances to hit its moment.
    const copies = this.#random.pick([1, 1, 3]);
    const faults = (clusterFaults(saved)?.steps ?? []).flatMap((step) =>
      Array.from({ length: (step.at ?? step.message) === undefined ? 1 : copies }, () => this.#moved(step)),
    );
    const points = crashGrammar.faultsOf(saved).map((point) => this.#movedPoint(point));
    const seed = this.#random.integer(1, seedMax);
    return { seed, subject, module, options, steps: [...faults, ...crashGrammar.stepsOf(points)] };
  }

  /** Saved faults were shortened until they only just caused the failure, so they become longer and later. */
  #moved(step: FaultStep): FaultStep {
    const random = this.#random;
    const scaled = (time: number | string, factor: number): string =>
      `${Math.ceil((typeof time === 'number' ? time : (parseDurationMs(time) ?? 0)) * factor)}ms`;
    const shift = 0.5 + 1.5 * random.fraction();
    return {
      ...step,
      ...(step.message === undefined ? {} : { message: Math.ceil(step.message * shift) }),
      ...(step.at === undefined ? {} : { at: scaled(step.at, shift) }),
      ...('for' in step && step.for !== undefined ? { for: scaled(step.for, random.pick([1, 1.5, 2])) } : {}),
    };
  }

  #movedPoint(point: CrashPoint): CrashPoint {
    const reach = Math.ceil(Math.sqrt(this.#begun) / 2);
    return { ...point, number: this.#random.integer(Math.max(1, point.number - reach), point.number + reach) };
  }
}
