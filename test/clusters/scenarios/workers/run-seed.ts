/** The Piscina thread that runs one seed of a scenario in its own universe. */
import type { ScenarioResult } from '../scenario.ts';
import { scenarios } from '../scenarios.ts';

export interface SeedTask {
  readonly scenario: string;
  readonly seed: number;
}

export async function runSeed({ scenario, seed }: SeedTask): Promise<ScenarioResult> {
  const known = scenarios.get(scenario);
  if (known === undefined) throw new Error(`no scenario ${scenario}`);
  return known.run(seed);
}
