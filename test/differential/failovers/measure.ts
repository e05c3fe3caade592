/** Runs the rounds of a scenario, and finds the rows that differ from the recorded real ones. */
import type { ControlPlane, Layout } from './control-plane.ts';
import type { Findings } from './probe.ts';
import { recorded } from './records.ts';
import { agree, rowsOf, samplesOf } from './rows.ts';
import { runRound, type Scenario } from './scenarios.ts';

export type Start = (layout: Layout, round: number) => Promise<ControlPlane>;

export async function measure(start: Start, scenario: Scenario, count = scenario.rounds): Promise<readonly Findings[]> {
  const rounds: Findings[] = [];
  while (rounds.length < count) {
    await using plane = await start(scenario.layout, rounds.length);
    do rounds.push(await runRound(plane, scenario, rounds.length));
    while (rounds.length < count && scenario.isFinal !== true);
  }
  return rounds;
}

export function differingRows({ name }: Scenario, rounds: readonly Findings[]): readonly string[] {
  const real = recorded('real', name);
  return rowsOf(real, rounds).filter((row) => !agree(samplesOf(real, row), samplesOf(rounds, row)));
}
