/**
 * Generates the trials (the individual test runs) of `fuzz` for a controller test. Each trial repeats a run that has
 * passed, with one more fault at a later request or watch. The single faults of the first seed come first. Later runs
 * have other seeds, and up to three faults.
 *
 * The type of fault that was tried least often is next. So a fault that only another one makes possible is tried early,
 * such as a stale read after a restart.
 */

import { must } from '../../../base/assert.ts';
import type { Random } from '../../../base/random.ts';
import {
  type CrashPoint,
  crashGrammar,
  isCrash,
  pointsAfter,
  type RecordedRequests,
} from '../../controllers/core/crash-point.ts';
import type { Trial } from '../../engine/core/trial.ts';
import type { Feedback, FuzzGenerator } from './feedback.ts';

/** A trial that is waiting or running. */
interface Candidate {
  readonly seed: number;
  readonly points: readonly CrashPoint[];
  /** The requests and watches of the run without the last fault. Empty for a run without faults. */
  readonly before: RecordedRequests;
}

const noRequests: RecordedRequests = { requests: [], watches: [] };
const downtimesMs = [10, 100, 300, 3_000, 10_000];
const faultsMax = 3;
/** The number of faults of a run is one of these. Zero begins a new seed. */
const faultCounts = [0, 1, 1, 1, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 3, 3, 3, 3];
/** The number of candidates that are kept for each type and number of faults. */
const candidatesMax = 1_000;
const seedMax = 2 ** 31;

export class ControllerGenerator implements FuzzGenerator {
  readonly #given: Pick<Trial, 'module' | 'options'>;
  readonly #random: Random;
  /** The candidates by their number of faults, and by the type of their last fault. No list is empty. */
  readonly #waiting = Array.from({ length: faultsMax + 1 }, () => new Map<string, Candidate[]>());
  /** How often each type of fault was tried. */
  readonly #tried = new Map<string, number>();
  readonly #running = new Map<Trial, Candidate>();
  /** The number of single faults that still come first. Null until a run without faults has passed. */
  #singlesLeft: number | null = null;

  constructor(given: Pick<Trial, 'module' | 'options'>, random: Random) {
    this.#given = given;
    this.#random = random;
  }

  /** No run has these labels, so the report lists them as never tried. */
  get aims(): readonly string[] {
    return this.#singlesLeft
      ? [`${this.#singlesLeft} single faults at the requests and watches of the controller`]
      : [];
  }

  next(): Trial {
    const candidate = this.#take(this.#faultCount());
    const { seed, points } = candidate;
    const trial: Trial = { seed, subject: 'controller', ...this.#given, steps: crashGrammar.stepsOf(points) };
    this.#running.set(trial, candidate);
    return trial;
  }

  learn(trial: Trial, { hasFailed, requests }: Feedback): void {
    const { seed, points, before } = must(this.#running.get(trial), 'a trial was generated, and ends once');
    this.#running.delete(trial);
    if (hasFailed || requests === undefined || points.length === faultsMax) return;
    // With several threads, several runs without faults begin at once. One of them is enough for now.
    if (points.length === 0 && (this.#singlesLeft ?? 0) > 0) return;
    const further = pointsAfter(points, before, requests);
    const isFirst = this.#singlesLeft === null;
    this.#singlesLeft ??= further.length;
    for (const point of further)
      this.#keep(typeOf(point), {
        seed,
        points: [...points, isFirst ? point : this.#withDowntime(point)],
        before: requests,
      });
  }

  #withDowntime(point: CrashPoint): CrashPoint {
    if (!isCrash(point.type) || point.downMs !== undefined || this.#random.chance(0.5)) return point;
    return { ...point, downMs: this.#random.pick(downtimesMs) };
  }

  #faultCount(): number {
    if (this.#singlesLeft === null || this.#singlesLeft === 0) return this.#random.pick(faultCounts);
    this.#singlesLeft -= 1;
    return 1;
  }

  /** Returns a candidate with this number of faults, or with fewer if there is none. */
  #take(faults: number): Candidate {
    const lists = this.#waiting.slice(0, faults + 1).findLast(({ size }) => size > 0);
    if (lists === undefined) return { seed: this.#random.integer(1, seedMax), points: [], before: noRequests };
    const countOf = (type: string): number => this.#tried.get(type) ?? 0;
    const fewest = Math.min(...Array.from(lists.keys(), countOf));
    const [type, list] = this.#random.pick([...lists].filter(([each]) => countOf(each) === fewest));
    this.#tried.set(type, fewest + 1);
    const [candidate] = list.splice(this.#random.integer(0, list.length - 1), 1);
    if (list.length === 0) lists.delete(type);
    return must(candidate, 'no list of candidates is empty');
  }

  #keep(type: string, candidate: Candidate): void {
    const lists = must(this.#waiting[candidate.points.length], 'a run has at most three faults');
    const list = lists.get(type) ?? [];
    lists.set(type, list);
    if (list.length < candidatesMax) list.push(candidate);
    else list[this.#random.integer(0, candidatesMax - 1)] = candidate;
  }
}

/**
 * Returns the key by which faults are balanced: their type, how stale a read is, and whether a crash has a downtime.
 */
function typeOf({ type, behind = 0, downMs }: CrashPoint): string {
  return `${type} ${behind} ${downMs !== undefined}`;
}
