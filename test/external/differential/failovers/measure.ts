/** Runs the rounds of a scenario, and finds the rows that differ from the recorded real ones. */
import { isDeepStrictEqual } from 'node:util';
import type { ControlPlane, Layout } from './control-plane.ts';
import type { Findings } from './probe.ts';
import { recorded } from './records.ts';
import { agree, fits, rowsOf, samplesOf } from './rows.ts';
import { runRound, type Scenario } from './scenarios.ts';

export type Start = (layout: Layout, round: number) => Promise<ControlPlane>;

interface Extent {
  readonly count?: number | undefined;
  readonly ignored?: readonly string[];
}

/** Runs scenarios one after the other. */
export class Bench implements AsyncDisposable {
  readonly #start: Start;
  readonly #isReal: boolean;
  #plane: ControlPlane | undefined;

  constructor(start: Start, { isReal = false } = {}) {
    this.#start = start;
    this.#isReal = isReal;
  }

  /** Real programs take long to start, so they stay for the next scenario with the same layout. */
  isReadyFor({ layout }: Scenario): boolean {
    return this.#isReal && isDeepStrictEqual(this.#plane?.layout, layout);
  }

  /** Without a `count`, a drawn scenario has one real round, and ours end as soon as no row differs but `ignored`. */
  async measure(scenario: Scenario, { count, ignored = [] }: Extent = {}): Promise<readonly Findings[]> {
    const isDrawn = scenario.seed !== undefined;
    const rounds: Findings[] = [];
    while (rounds.length < (count ?? scenario.rounds)) {
      const canStay = this.isReadyFor(scenario) || (rounds.length > 0 && !isDrawn);
      if (scenario.isFinal || !canStay) await this[Symbol.asyncDispose]();
      this.#plane ??= await this.#start(scenario.layout, rounds.length);
      rounds.push(await runRound(this.#plane, scenario, rounds.length));
      if (!isDrawn || count !== undefined) continue;
      if (this.#isReal || differingRows(scenario, rounds).every((row) => ignored.includes(row))) break;
    }
    return rounds;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const plane = this.#plane;
    this.#plane = undefined;
    await plane?.[Symbol.asyncDispose]();
  }
}

export function differingRows({ name, seed }: Scenario, rounds: readonly Findings[]): readonly string[] {
  const real = recorded('real', name);
  return rowsOf(real, rounds).filter((row) => {
    const sides = [samplesOf(real, row), samplesOf(rounds, row)] as const;
    return !(seed === undefined ? agree(...sides) : fits(row, ...sides));
  });
}
