/** Computes figures from samples, and prints them as a table for people and as JSON for comparisons. */
import { quantile } from '../src/lab/reports/core/statistics.ts';

export { quantile };

export interface Figure {
  readonly name: string;
  readonly value: number;
  readonly unit: string;
  readonly note?: string;
}

export function median(samples: readonly number[]): number {
  return quantile(samples, 0.5);
}

/** Runs `measure` several times and returns the median of the results. */
export async function medianOf(runs: number, measure: () => Promise<number>): Promise<number> {
  const samples: number[] = [];
  for (let run = 0; run < runs; run += 1) samples.push(await measure());
  return median(samples);
}

/** Returns the processor time that all threads of this process use while `work` runs. */
export async function processorMsOf(work: () => Promise<unknown>): Promise<number> {
  const before = process.cpuUsage();
  await work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1_000;
}

export function printFigures(title: string, figures: readonly Figure[]): void {
  const width = Math.max(...figures.map(({ name }) => name.length));
  process.stdout.write(`\n${title}\n`);
  for (const { name, value, unit, note } of figures) {
    process.stdout.write(
      `  ${name.padEnd(width)}  ${format(value).padStart(12)} ${unit}${note === undefined ? '' : `   (${note})`}\n`,
    );
  }
}

function format(value: number): string {
  return value >= 100 ? Math.round(value).toLocaleString('en') : value.toPrecision(3);
}
