/** Compares simulated failovers with the records of the real programs. */
import { listedRows } from '../../../differential/failovers/listed.ts';
import { Bench, differingRows } from '../../../differential/failovers/measure.ts';
import { startOwnCluster } from '../../../differential/failovers/own-cluster.ts';
import type { Findings } from '../../../differential/failovers/probe.ts';
import type { Scenario } from '../../../differential/failovers/scenarios.ts';

/** Each topology, HAProxy, a lost Lease, and cuts inside a master. */
export const quickSeeds: readonly number[] = [6, 9, 12, 16, 35];

export function unlistedRows(scenario: Scenario, rounds: readonly Findings[]): readonly string[] {
  return differingRows(scenario, rounds).filter((row) => !listedRows(scenario).includes(row));
}

export async function simulatedDifferences(scenario: Scenario): Promise<readonly string[]> {
  await using bench = new Bench(startOwnCluster);
  return unlistedRows(scenario, await bench.measure(scenario, { ignored: listedRows(scenario) }));
}
