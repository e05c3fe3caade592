/** The state of a hunt between its runs: which situations they have reached, and which test comes next. */
import type { Trial } from '../engine/failure.ts';
import type { Drawer, Experience } from '../engine/generator.ts';
import type { RunViolation } from '../engine/violation.ts';
import type { RareSituation } from './rare-situations.ts';

/** The result of one run. */
export interface TriedOut extends Omit<Experience, 'news' | 'hasFailed'> {
  readonly violations: readonly RunViolation[];
  readonly trace: string;
  readonly situations: readonly number[];
  readonly rare: readonly RareSituation[];
}

export class Search {
  /** The rare situations that the tests should reach. */
  readonly aims: readonly RareSituation[];
  readonly #drawer: Drawer;
  readonly #situations = new Set<number>();
  readonly #rare = new Set<RareSituation>();

  constructor(drawer: Drawer, aims: readonly RareSituation[]) {
    this.#drawer = drawer;
    this.aims = aims;
  }

  /** The number of different situations that all runs have reached. */
  get situations(): number {
    return this.#situations.size;
  }

  get rare(): ReadonlySet<RareSituation> {
    return this.#rare;
  }

  next(): Trial {
    return this.#drawer.next();
  }

  /** Takes the result of a test of `next`. Returns the number of new situations. */
  learn(test: Trial, { violations, situations, rare, messages, places, asked }: TriedOut): number {
    const before = this.#situations.size;
    for (const situation of situations) this.#situations.add(situation);
    for (const situation of rare) this.#rare.add(situation);
    const news = this.#situations.size - before;
    this.#drawer.learn(test, { messages, news, hasFailed: violations.length > 0, places, asked });
    return news;
  }
}
