/**
 * How often the simulation agrees with the recorded real run of each drawn scenario. A window is one comparison: up to
 * five simulated rounds, with seeds that no other window has.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { recordedSeeds } from './records.ts';

export interface Agreement {
  readonly windows: number;
  /** By the seed of the scenario: the number of windows that agreed in every row. */
  readonly agreed: Readonly<Record<number, number>>;
}

const file = 'test/external/differential/failovers/recorded/agreement.json';

export function recordedAgreement(): Agreement {
  return JSON.parse(readFileSync(file, 'utf8'));
}

export function recordAgreement(agreement: Agreement): void {
  writeFileSync(file, `${JSON.stringify(agreement, null, 2)}\n`);
}

/** Returns the seeds of the scenarios that agreed in every recorded window. These are regression tests. */
export function reliableSeeds(): readonly number[] {
  const { windows, agreed } = recordedAgreement();
  return recordedSeeds().filter((seed) => agreed[seed] === windows);
}

/** Returns the share of the windows of these scenarios that agreed. */
export function rateOf({ windows, agreed }: Agreement, seeds: readonly number[]): number {
  return seeds.reduce((sum, seed) => sum + (agreed[seed] ?? 0), 0) / (seeds.length * windows);
}
