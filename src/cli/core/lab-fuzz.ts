/** The command line of `threemaster lab fuzz`, which searches for failures of a test. */
import type { Command } from 'commander';
import type { BugName } from '../../base/bugs.ts';
import { bugs, wholeNumber } from './option-flags.ts';

export interface FuzzRequest {
  readonly type: 'fuzz';
  /** A file that exports a test, or null for the built-in workloads. */
  readonly module: string | null;
  readonly minutes: number;
  readonly runs?: number;
  readonly threads?: number;
  /** The number of different failures after which the search ends, or null. */
  readonly failuresMax: number | null;
  readonly seed: number;
  /** Known bugs that the clusters have. */
  readonly bugs: readonly BugName[];
  readonly wholeCluster?: boolean;
  /** The file for the HTML report. */
  readonly report?: string;
}

interface Given {
  readonly minutes?: number;
  readonly runs?: number;
  readonly threads?: number;
  readonly failures?: number;
  readonly seed: number;
  readonly bugs?: readonly BugName[];
  readonly wholeCluster?: boolean;
  readonly report?: string;
}

/** Adds the command to `lab`. `take` is called with the parsed command. */
export function addFuzzCommand(lab: Command, take: (request: FuzzRequest) => void): void {
  lab
    .command('fuzz')
    .description('fuzz a test with random faults in simulation; exits with 0 only if all runs pass')
    .argument(
      '[module]',
      'a module that exports a test: { masters: 3, workloads: [buy] } or { controller, scenario, check } (default: built-in workloads)',
    )
    .option('--minutes <count>', 'how long to search (default: 5, or no limit with --runs)', wholeNumber(1, 100_000))
    .option('--runs <count>', 'the number of runs, however long they take', wholeNumber(1, 1_000_000_000))
    .option('--failures <count>', 'stop after this many distinct failures', wholeNumber(1, 1_000))
    .option(
      '--threads <count>',
      'worker threads; with 1, the search is deterministic (default: one for each CPU)',
      wholeNumber(1, 1_024),
    )
    .option('--seed <number>', 'the random seed of the search', wholeNumber(0, Number.MAX_SAFE_INTEGER), 1)
    .option(
      '--bug, --bugs <list>',
      'plant known bugs of `lab score`, separated by commas, to see whether they are found',
      bugs,
    )
    .option('--whole-cluster', 'use the whole cluster in each run, even if the test uses only the store')
    .option('--html, --report <file>', 'write an HTML report with a grid of the faults that were tried')
    .allowExcessArguments(false)
    .action(
      (
        module: string | undefined,
        { minutes, runs, threads, failures, seed, bugs: planted = [], wholeCluster, report }: Given,
      ) =>
        take({
          type: 'fuzz',
          module: module ?? null,
          ...(runs === undefined ? { minutes: minutes ?? 5 } : { minutes: minutes ?? Infinity, runs }),
          ...(threads === undefined ? {} : { threads }),
          failuresMax: failures ?? null,
          seed,
          bugs: planted,
          ...(wholeCluster === undefined ? {} : { wholeCluster }),
          ...(report === undefined ? {} : { report }),
        }),
    );
}
