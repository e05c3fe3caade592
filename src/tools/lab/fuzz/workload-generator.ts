/**
 * Draws the tests of a hunt for workloads. All set-ups get about the same processor time, measured in messages, and
 * begin with short runs. Some tests are an earlier run that reached something new, with one more fault. The run is the
 * same up to the new fault, so its messages have known numbers.
 */
import { assert, must } from '../../../base/assert.ts';
import type { Random } from '../../../base/random.ts';
import type { Trial } from '../engine/failure.ts';
import type { Drawer, Experience } from '../engine/generator.ts';
import type { FaultStep } from '../faults/plan.ts';
import type { Place } from './coverage.ts';
import { drawFault, drawSteps, oneBehind } from './draw-faults.ts';

/** A kind of test, without seed and faults. */
export interface Setup extends Pick<Trial, 'module' | 'options'> {
  readonly members: readonly string[];
  /** The length of the longest runs. */
  readonly seconds: number;
}

/** A run that has ended. */
interface KnownRun {
  readonly test: Trial;
  readonly places: readonly Place[];
  /** The number of situations that no earlier run had reached. */
  readonly news: number;
  /** How often a test was drawn from this run. */
  draws: number;
}

/** The runs of one set-up. */
interface Line {
  readonly setup: Setup;
  known: KnownRun[];
  /** How often a fault was placed at each kind of message. */
  readonly tried: Map<string, number>;
  begun: number;
  ended: number;
  messages: number;
}

/** The chance that a test is a new one, and not an earlier run with one more fault. */
const freshChance = 0.6;
/** The first runs of a set-up are new ones, and have these shares of its length. Many bugs show at once. */
const firstShares = [0.125, 0.5, 1];
/** A short run with a light load has about this many messages. */
const messagesUsual = 3_000;
const stepsMax = 25;
const seedMax = 2 ** 31;
/** The number of runs of a set-up that are kept for further tests. */
const knownMax = 100;

export class WorkloadGenerator implements Drawer {
  readonly #random: Random;
  readonly #lines: readonly Line[];
  readonly #running = new Map<Trial, Line>();

  /** Earlier set-ups get their first runs sooner. */
  constructor(setups: readonly Setup[], random: Random) {
    assert(setups.length > 0, 'a hunt needs a set-up');
    this.#lines = setups.map((setup) => ({ setup, known: [], tried: new Map(), begun: 0, ended: 0, messages: 0 }));
    this.#random = random;
  }

  next(): Trial {
    const spent = this.#lines.map(spentBy);
    const line = this.#lines[spent.indexOf(Math.min(...spent))] as Line;
    line.begun += 1;
    const [best] = line.known.toSorted(byWorth);
    const isFresh = best === undefined || line.begun <= firstShares.length || this.#random.chance(freshChance);
    const test = isFresh ? this.#fresh(line) : this.#continued(line, best);
    this.#running.set(test, line);
    return test;
  }

  learn(test: Trial, { messages, news, hasFailed, places }: Experience): void {
    const line = must(this.#running.get(test), 'a test was drawn, and ends once');
    this.#running.delete(test);
    line.ended += 1;
    line.messages += messages;
    if (!hasFailed && places.length > 0) line.known.push({ test, places, news, draws: 0 });
    if (line.known.length > knownMax) line.known = line.known.toSorted(byWorth).slice(0, knownMax / 2);
  }

  #fresh({ setup, begun }: Line): Trial {
    const { module, options, members } = setup;
    const seconds = Math.ceil(setup.seconds * 10 * (firstShares[begun - 1] ?? 1)) / 10;
    // Many bugs need no failure, and failures would only keep the clients from their work.
    const steps = begun === 1 ? [oneBehind(seconds)] : drawSteps(members, seconds, this.#random);
    const seed = this.#random.integer(1, seedMax);
    return { seed, module, options: { ...options, seconds }, placed: { seed, steps }, changes: [], moments: [] };
  }

  #continued(line: Line, known: KnownRun): Trial {
    known.draws += 1;
    const { test, places } = known;
    const steps = test.placed?.steps ?? [];
    if (steps.length >= stepsMax) return this.#fresh(line);
    // A fault before an earlier one at a message would change which message that is.
    const last = Math.max(0, ...steps.map(({ message = 0 }) => message));
    const later = places.filter(({ number }) => number > last);
    if (later.length === 0) return this.#fresh(line);
    // The former steps keep their places in the plan, from which their random choices follow.
    return { ...test, placed: { ...test.placed, steps: [...steps, this.#stepAt(later, line.tried)] } };
  }

  /** Chooses a kind of message that had the fewest faults. Otherwise it would nearly always be a heartbeat. */
  #stepAt(places: readonly Place[], tried: Map<string, number>): FaultStep {
    const countOf = ({ kind }: Place): number => tried.get(kind) ?? 0;
    const fewest = Math.min(...places.map(countOf));
    const { number, kind, members } = this.#random.pick(places.filter((place) => countOf(place) === fewest));
    tried.set(kind, fewest + 1);
    return { message: number, ...drawFault(members, this.#random) };
  }
}

/** Returns the messages of a set-up so far, with an estimate for the runs that have not ended. */
function spentBy({ begun, ended, messages }: Line, index: number): number {
  return (ended === 0 ? messagesUsual : messages / ended) * begun + index;
}

/** Prefers runs that reached something new, and that were used less often. */
function byWorth(one: KnownRun, other: KnownRun): number {
  return worthOf(other) - worthOf(one);
}

function worthOf({ news, draws }: KnownRun): number {
  return (news + 1) / (draws + 1) ** 2;
}
