/** Runs many seeds of a scenario and adds up the results. */

import { setFlagsFromString } from 'node:v8';
import { runEach } from '../../../src/lab/engine/search.ts';
import { WorkerPool } from '../../../src/platform/io/pools/worker-pool.ts';
import { describeViolation, replayCommand, type Scenario, type ScenarioResult } from './scenario.ts';
import { Tally } from './tally.ts';
import type { SeedTask } from './workers/run-seed.ts';

export class SeedSummary {
  readonly injected = new Tally();
  readonly marks = new Tally();
  readonly operations = new Tally();
  readonly failures: ScenarioResult[] = [];
  seeds = 0;
  virtualMs = 0;

  add(result: ScenarioResult): void {
    this.seeds += 1;
    this.virtualMs += result.virtualMs;
    this.injected.addAll(result.injected);
    this.marks.addAll(result.marks);
    this.operations.addAll(result.operations);
    if (result.violations.length > 0) this.failures.push(result);
  }

  /** Marks that these seeds should have reached and did not. */
  missing(expected: readonly string[]): string[] {
    return expected.filter((mark) => this.marks.of(mark) === 0);
  }

  /** One text per failed seed. */
  describeFailures(): string[] {
    return this.failures.map(describeViolation);
  }
}

/**
 * New objects of a thread get so much room from the start: a short life has no time to grow it, and collects garbage
 * the more often.
 */
const youngMegabytes = 16;
/** Far longer than any seed takes on a machine that others use: one that takes as long does not end. */
const seedTimeoutMs = 600_000;

export interface SeedOptions {
  readonly seeds: readonly number[];
  /** Further seeds, which run only while a mark of the scenario is missing. */
  readonly spareSeeds?: readonly number[];
  /** Default: one. */
  readonly threads?: number;
  /** No seed is begun any more once so many have failed. Default: 3, which say enough. */
  readonly failuresMax?: number;
  /** Takes each result as it comes, when the summary has it already. */
  readonly onResult?: (result: ScenarioResult, summary: SeedSummary) => void;
}

/** The threads stay for a moment, so that the next scenario finds their code compiled. */
const pools = new Map<number, WorkerPool>();

/** Returns `count` seeds in a row. */
export function seedRange(from: number, count: number): number[] {
  return Array.from({ length: count }, (_, index) => from + index);
}

/** Returns enough seeds that a mark which none of them reaches is lost, and not just rare. */
export function spareSeedRange({ searchSeeds }: Scenario, from: number): number[] {
  return seedRange(from, 3 * searchSeeds);
}

/** Runs seeds of a scenario, each a universe of its own on one of the pool's threads. Rejects when a run throws. */
export async function runSeeds(
  { name: scenario, expectedMarks }: Scenario,
  options: SeedOptions,
): Promise<SeedSummary> {
  const { seeds, spareSeeds = [], threads = 1, failuresMax = 3, onResult } = options;
  // Holds for threads that start from now on.
  setFlagsFromString(`--min-semi-space-size=${youngMegabytes}`);
  const pool = pools.get(threads) ?? new WorkerPool('#workers/run-seed', threads);
  pools.set(threads, pool);
  const summary = new SeedSummary();
  const run = async (seed: number): Promise<void> => {
    const task = { scenario, seed };
    const result = await pool.run<SeedTask, ScenarioResult>('runSeed', task, seedTimeoutMs).catch((cause: Error) => {
      throw new Error(`${scenario}, seed ${seed}: ${cause.message}\n  replay: ${replayCommand(task)}`, { cause });
    });
    summary.add(result);
    onResult?.(result, summary);
  };
  const hasFailed = (): boolean => summary.failures.length >= failuresMax;
  await runEach(seeds, run, { threads, isOver: hasFailed });
  await runEach(spareSeeds, run, { threads, isOver: () => hasFailed() || summary.missing(expectedMarks).length === 0 });
  return summary;
}
